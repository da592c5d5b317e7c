import { Option, type Command } from "commander";

import { Failure } from "../../failure.ts";
import { ask, outboundUrl, type OutboundAnswer } from "../../outbound.ts";
import type { Facility, Problem } from "../../protocol/api/api.ts";
import { allItems, type ReadPath } from "../../protocol/audit/servedLots.ts";

// The API behind a portal, as the auditor's commands ask it. The auditor names its address itself, so it may be one of a
// private network.

const TIMEOUT_MS = 600_000;
const LIMIT_BYTES = 256 << 20;

export interface ApiOptions {
  readonly api: string;
  readonly json?: boolean;
}

export interface PortalApi {
  readonly read: ReadPath;
  /** The answer at a path. Throws a `Failure` with the API's own code and words if it refuses. */
  get(path: string): Promise<OutboundAnswer>;
  json<T>(path: string): Promise<T>;
  put(path: string, body: unknown): Promise<void>;
}

/** Adds the option that names the API. */
export function withApi(command: Command): Command {
  return command.addOption(
    new Option("--api <url>", "address of the portal, or of an API of your own").makeOptionMandatory(),
  );
}

export function openApi({ api }: ApiOptions): PortalApi {
  const base = outboundUrl(api.endsWith("/") ? api : `${api}/`, "--api");
  const limits = { timeoutMs: TIMEOUT_MS, limitBytes: LIMIT_BYTES, isPrivateAllowed: true };
  const urlOf = (path: string) => new URL(path.slice(1), base);
  const accepted = (answer: OutboundAnswer) => {
    if (answer.status === 200) return answer;
    const { code = "Api_Failed", detail = `the status is ${answer.status}; is this the portal's address?` } =
      problemIn(answer);
    throw new Failure(code, `${base.host}: ${detail}`);
  };
  const get = async (path: string) => accepted(await ask(urlOf(path), limits));
  return {
    get,
    json: async <T>(path: string) => JSON.parse((await get(path)).body.toString()) as T,
    async read(path) {
      const answer = await ask(urlOf(path), limits);
      // A list that is missing is no empty list: the address is not that of an API.
      const isAbsent = answer.status === 404 && !["Route_Unknown", undefined].includes(problemIn(answer).code);
      return isAbsent ? undefined : accepted(answer).body.toString();
    },
    async put(path, body) {
      const headers = { "content-type": "application/json" };
      accepted(await ask(urlOf(path), { ...limits, method: "PUT", headers, body: JSON.stringify(body) }));
    },
  };
}

function problemIn({ body }: OutboundAnswer): Partial<Problem> {
  try {
    return (JSON.parse(body.toString()) as Partial<Problem> | null) ?? {};
  } catch {
    return {};
  }
}

/** The facility with this address or name. Without either, the only one that there is. */
export async function facilityNamed(api: PortalApi, given: string | undefined): Promise<Facility> {
  const all = await allItems<Facility>(api.read, "/v1/facilities");
  const wanted = given?.toLowerCase();
  const byAddress = all.filter(({ address }) => address.toLowerCase() === wanted);
  const found =
    byAddress.length > 0 ? byAddress : all.filter(({ name }) => wanted === undefined || name.toLowerCase() === wanted);
  if (found.length === 1) return found[0]!;
  const choices = (found.length === 0 ? all : found).slice(0, 20).map(({ name, address }) => `${address} (${name})`);
  const why = found.length === 0 ? "there is no such facility" : "several facilities fit";
  throw new Failure(
    "Config_Facility",
    `${why}; name one by its address: ${choices.join(", ") || "there are none yet"}`,
  );
}
