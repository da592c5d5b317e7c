import { Type, type Static, type TSchema } from "typebox";
import { Value } from "typebox/value";

import { Failure } from "../../base/failure.ts";
import { outboundUrl, type Outbound, type OutboundAnswer } from "../../base/outbound.ts";
import { askPatiently } from "../../base/retryAfter.ts";
import { ObjectIdSchema, ProgramSchema, quoted, type OpenAdrProgram } from "../../protocol/power/openAdr.ts";
import type { OpenAdrReport } from "../../protocol/power/openAdrReport.ts";

// A client (VEN) of an OpenADR 3.1 server (VTN). It polls: it opens no port, and takes no subscriptions.

export interface VenSettings {
  /** The address below which the server has /programs, /events and /reports. */
  readonly url: string;
  /** Where tokens are issued, if that is not at the server's own origin. */
  readonly tokenUrl?: string | undefined;
  readonly clientId: string;
  readonly clientSecret: string;
  readonly scope?: string | undefined;
  /** The targets that the server has granted to this client; without them it shows only objects for everybody. */
  readonly targets?: readonly string[] | undefined;
  readonly isPrivateAllowed: boolean;
  /** For one request. */
  readonly timeoutMs: number;
}

export interface Ven {
  /** The program with this id or name. */
  program(idOrName: string): Promise<OpenAdrProgram>;
  /** A program's events that are not over. Only their ids are checked, so that one bad event does not hide the others. */
  events(programId: string): Promise<{ id: string }[]>;
  /** An event, also one that is over. */
  event(eventId: string): Promise<{ id: string }>;
  /** Posts a report, unless the server has one of this client with that event and name. Says whether it was new. */
  report(report: OpenAdrReport): Promise<{ reportId: string; isNew: boolean }>;
}

/** The longest page that OpenADR allows. */
const PAGE_SIZE = 50;
const MAX_OBJECT_COUNT = 1000;
const MAX_ANSWER_BYTES = 4 * 1024 * 1024;
const MAX_LIST_BYTES = 16 * 1024 * 1024;

const WithId = Type.Object({ id: ObjectIdSchema });
const ListedReport = Type.Object({
  id: ObjectIdSchema,
  eventID: Type.String(),
  clientName: Type.String(),
  reportName: Type.Optional(Type.Unknown()),
});
const AuthServer = Type.Object({ tokenURL: Type.String() });
const Token = Type.Object({ access_token: Type.String({ pattern: "^[!-~]{1,4096}$" }) });

export function openVen(settings: VenSettings): Ven {
  const { clientId, clientSecret, scope, isPrivateAllowed, timeoutMs } = settings;
  const base = outboundUrl(settings.url, "the OpenADR server's address");
  const limits = { isPrivateAllowed, timeoutMs, limitBytes: MAX_ANSWER_BYTES };
  const targets = (settings.targets ?? []).map((target): [string, string] => ["targets", target]);
  let token: string | undefined;

  const urlOf = (path: string, query: [string, string][] = []) => {
    const url = new URL(`${base.origin}${base.pathname.replace(/\/$/, "")}${path}`);
    url.search = new URLSearchParams(query).toString();
    return url;
  };

  /** The checked body of a good answer. No error shows the secret or the token, even if the server repeats them. */
  const bodyOf = <T extends TSchema>(url: URL, { status, body }: OutboundAnswer, schema: T): Static<T> => {
    const where = `${url.origin}${url.pathname}`;
    const json = jsonIn(body);
    if (status < 200 || status > 299) {
      const why = [clientSecret, token ?? clientSecret].reduce(
        (text, one) => text.replaceAll(one, "…"),
        reasonIn(json),
      );
      const isAccess = status === 401 || status === 403 || url.href === tokenUrl?.href;
      const remedy = isAccess ? "check the client's id, secret and scope" : "check the address, or try again later";
      throw new Failure("OpenAdr_Refused", `${where} answered ${status} ${quoted(why, 200)}; ${remedy}`);
    }
    if (Value.Check(schema, json)) return json;
    const [first] = Value.Errors(schema, json);
    const fault = json === undefined ? "it is not JSON" : `${first?.instancePath || "it"} ${first?.message}`;
    throw new Failure("OpenAdr_BadAnswer", `${where} did not answer as OpenADR 3.1 does: ${fault}; check the address`);
  };

  let tokenUrl = settings.tokenUrl === undefined ? undefined : outboundUrl(settings.tokenUrl, "the token's address");

  /** The server may name where tokens are issued, but the secret goes to another origin only if the user names it. */
  const findTokenUrl = async (): Promise<URL> => {
    const url = urlOf("/auth/server");
    const answer = await askPatiently(url, limits);
    if ([404, 501].includes(answer.status)) return urlOf("/auth/token");
    const { tokenURL } = bodyOf(url, answer, AuthServer);
    const named = URL.parse(tokenURL, url.href);
    if (named?.origin === base.origin) return named;
    throw new Failure(
      "OpenAdr_OtherIssuer",
      `${base.origin} wants the client's secret sent to ${quoted(tokenURL, 200)}; if that is right, give it as --token-url`,
    );
  };

  const newToken = async (): Promise<string> => {
    tokenUrl ??= await findTokenUrl();
    const form = new URLSearchParams({
      grant_type: "client_credentials",
      client_id: clientId,
      client_secret: clientSecret,
    });
    if (scope !== undefined) form.set("scope", scope);
    const headers = { "content-type": "application/x-www-form-urlencoded", accept: "application/json" };
    const answer = await askPatiently(tokenUrl, { ...limits, method: "POST", headers, body: form.toString() });
    return bodyOf(tokenUrl, answer, Token).access_token;
  };

  /** Asks with the token. A token that has run out is renewed once. */
  const askSignedIn = async (url: URL, body?: object): Promise<OutboundAnswer> => {
    const once = async () => {
      token ??= await newToken();
      const headers = { authorization: `Bearer ${token}`, accept: "application/json" };
      const outbound: Outbound = { ...limits, headers };
      if (body === undefined) return await askPatiently(url, outbound);
      const posted = { ...headers, "content-type": "application/json" };
      return await askPatiently(url, { ...outbound, method: "POST", headers: posted, body: JSON.stringify(body) });
    };
    const answer = await once();
    if (answer.status !== 401) return answer;
    token = undefined;
    return await once();
  };

  /** All pages of a list. A server may send shorter pages than were asked for, so only an empty one ends it. */
  const list = async <T extends TSchema>(path: string, query: [string, string][], schema: T): Promise<Static<T>[]> => {
    const all: Static<T>[] = [];
    for (let byteCount = 0, pageCount = 0; ; pageCount++) {
      if (all.length > MAX_OBJECT_COUNT || byteCount > MAX_LIST_BYTES || pageCount > (5 * MAX_OBJECT_COUNT) / PAGE_SIZE)
        throw new Failure(
          "OpenAdr_TooMany",
          `${urlOf(path).href} lists more than ${MAX_OBJECT_COUNT} objects, 100 pages or ${MAX_LIST_BYTES} bytes; ask its operator for a program or a target of your own`,
        );
      const url = urlOf(path, [...query, ["skip", String(all.length)], ["limit", String(PAGE_SIZE)]]);
      const answer = await askSignedIn(url);
      const page: Static<T>[] = bodyOf(url, answer, Type.Array(schema, { maxItems: PAGE_SIZE }));
      if (page.length === 0) return all;
      all.push(...page);
      byteCount += answer.body.length;
    }
  };

  return {
    async program(idOrName) {
      const programs = await list("/programs", targets, ProgramSchema);
      const found = programs.find(({ id }) => id === idOrName) ?? programs.find((one) => one.programName === idOrName);
      if (found !== undefined) return found;
      const names = programs.slice(0, 10).map(({ programName }) => quoted(programName));
      throw new Failure(
        "OpenAdr_NoProgram",
        `${base.origin} shows this client no program ${quoted(idOrName)}; it shows ${names.join(", ") || "none"}; give one of them with --program`,
      );
    },

    async event(eventId) {
      const url = urlOf(`/events/${eventId}`);
      return bodyOf(url, await askSignedIn(url), WithId);
    },
    async events(programId) {
      const events = await list("/events", [["programID", programId], ["active", "true"], ...targets], WithId);
      // An event that is added between two pages moves another one onto both.
      return [...new Map(events.map((event) => [event.id, event])).values()];
    },

    async report(report) {
      const { eventID, clientName, reportName } = report;
      const known = await list("/reports", Object.entries({ eventID, clientName }), ListedReport);
      const same = known.find(
        (one) => one.eventID === eventID && one.clientName === clientName && one.reportName === reportName,
      );
      if (same !== undefined) return { reportId: same.id, isNew: false };
      const url = urlOf("/reports");
      return { reportId: bodyOf(url, await askSignedIn(url, report), WithId).id, isNew: true };
    },
  };
}

function jsonIn(body: Buffer): unknown {
  try {
    return JSON.parse(body.toString("utf8"));
  } catch {
    return undefined;
  }
}

/** The reason in a problem (RFC 9457) or in an error of OAuth. */
function reasonIn(json: unknown): string {
  const { detail, title, error_description: description, error } = (json ?? {}) as Record<string, unknown>;
  return [detail, title, description, error].find((text) => typeof text === "string") ?? "";
}
