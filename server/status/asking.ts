import type { Static, TSchema } from "typebox";

import { Failure } from "../base/failure.ts";
import { sendOutbound, outboundUrl } from "../base/outbound.ts";
import { MAX_CARD_LIST_BYTES } from "../protocol/oracleCards.ts";
import { knownPartOf } from "../schemas/status.ts";

// One try of a request, limited in time and size. The server may be anybody's, so its answers are checked.

export const TIMEOUT_MS = 10_000;
const LIMIT_BYTES = 8 * MAX_CARD_LIST_BYTES;
const DETAIL_LENGTH = 200;

export interface Server {
  /** The answer's JSON; undefined if the server has nothing at this path. */
  json(path: string): Promise<unknown>;
  /** The same, as far as a schema knows it. */
  get<Schema extends TSchema>(path: string, schema: Schema): Promise<Static<Schema> | undefined>;
}

export function serverAt(address: string, what: string, isPrivateAllowed: boolean): Server {
  const base = outboundUrl(address.replace(/\/*$/, "/"), what);
  const strange = (path: string) =>
    new Failure("Api_NotJson", `${base.host} does not answer ${path} like a Rackbond server; check ${what}`);

  const json = async (path: string): Promise<unknown> => {
    const url = new URL(path.slice(1), base);
    const { status, body } = await sendOutbound(url, {
      timeoutMs: TIMEOUT_MS,
      limitBytes: LIMIT_BYTES,
      isPrivateAllowed,
    });
    if (status === 404) return undefined;
    const given = parsed(body);
    if (status === 200 && given !== undefined) return given;
    if (status === 200) throw strange(path);
    const { detail } = Object(given) as { detail?: unknown };
    const said = typeof detail === "string" ? ` and ${JSON.stringify(detail.slice(0, DETAIL_LENGTH))}` : "";
    throw new Error(`${base.host} answers ${path} with status ${status}${said}`);
  };

  return {
    json,
    async get(path, schema) {
      const given = await json(path);
      const known = given === undefined ? undefined : knownPartOf(schema, given);
      if (given !== undefined && known === undefined) throw strange(path);
      return known;
    },
  };
}

function parsed(body: Buffer): unknown {
  try {
    return JSON.parse(body.toString()) as unknown;
  } catch {
    return undefined;
  }
}
