import { Failure } from "../../base/failure.ts";
import { SETTINGS } from "../../base/settings.ts";
import { readPrivateFile } from "../../keys/secrets.ts";

/** The key of an S3 store. A temporary one has a session token. */
export interface BucketKey {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
}

const LIMIT_BYTES = 1 << 16;

/** Reads `ACCESS_KEY_ID:SECRET`, or the JSON of `aws configure export-credentials` or `aws sts assume-role`. */
export function readBucketKey(file: string | undefined): BucketKey {
  const { env, description } = SETTINGS.archiveKeyFile;
  const text = file === undefined ? "" : readPrivateFile(file, env, LIMIT_BYTES).toString().trim();
  const fields = text.startsWith("{") ? fieldsOfJson(text) : (/^([^:]+):(.+)$/.exec(text)?.slice(1) ?? []);
  const [accessKeyId, secretAccessKey, sessionToken] = fields;
  if (isWord(accessKeyId) && isWord(secretAccessKey) && (sessionToken === undefined || isWord(sessionToken)))
    return { accessKeyId, secretAccessKey, sessionToken };
  throw new Failure("Config_Missing", `set ${env}: ${description}`);
}

function isWord(value: unknown): value is string {
  return typeof value === "string" && /^\S+$/.test(value);
}

function fieldsOfJson(text: string): unknown[] {
  try {
    const json = JSON.parse(text) as Record<string, unknown>;
    const { AccessKeyId, SecretAccessKey, SessionToken } = (json["Credentials"] ?? json) as typeof json;
    return [AccessKeyId, SecretAccessKey, SessionToken ?? undefined];
  } catch {
    return []; // the parser's message would quote the secret
  }
}
