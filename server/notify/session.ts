import { SINGLE_TRY, apiAt, type ApiClient } from "../base/apiClient.ts";
import { readJsonFile } from "../base/jsonFile.ts";
import type { Session } from "../schemas/session.ts";
import type { Notice } from "./notice.ts";
import type { Watched } from "./settings.ts";

// Requests for credentials and their answers are private. They are watched with the sign-in that a command has kept.

export const SIGNED_OUT: Notice = {
  id: "failed/session",
  subject: "Unwatched",
  severity: "notice",
  text: 'Requests for credentials and their answers are not watched, because "sessionFile" cannot be read or has no valid sign-in for this account and portal. Sign in with: rackbond credential status',
  page: "",
};

/** The API as the watched account; undefined without a valid sign-in. The file is read each time, as commands renew it. */
export async function signedInApi({
  api,
  link = api.href,
  account,
  sessionFile,
}: Watched): Promise<ApiClient | undefined> {
  const cookie = sessionFile && cookieIn(sessionFile, link);
  if (cookie === undefined) return undefined;
  const client = apiAt(link, SINGLE_TRY, '"api"', cookie);
  const { viewer } = await client.request<Session>("GET", "v1/session");
  return viewer !== null && viewer.address === account ? client : undefined;
}

function cookieIn(file: string, portal: string): string | undefined {
  try {
    return (readJsonFile(file) as { signIns: Record<string, { cookie?: string }> }).signIns[portal]?.cookie;
  } catch {
    return undefined; // the parser's message could quote a cookie
  }
}
