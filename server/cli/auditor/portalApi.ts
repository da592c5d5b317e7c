import type { Command } from "commander";
import type { JsonRpcProvider } from "ethers";

import { apiAt, printable, type ApiClient } from "../../base/apiClient.ts";
import { Failure, codeOf } from "../../base/failure.ts";
import type { Facility } from "../../schemas/api.ts";
import type { ReadPath } from "../../audit/servedLots.ts";
import { apiBeside } from "../apiBeside.ts";
import { apiOption } from "../apiOption.ts";

// The API behind a portal, as the auditor's commands ask it.

/** Working papers take long to make, and the identities of a lot can be large. */
const LIMITS = { timeoutMs: 600_000, limitBytes: 256 << 20 };

export interface ApiOptions {
  readonly api: string;
  readonly json?: boolean;
}

export interface PortalApi extends ApiClient {
  readonly read: ReadPath;
}

/** Adds the option that names the API. */
export function withApi(command: Command): Command {
  return command.addOption(apiOption("or of an API of your own").makeOptionMandatory());
}

/** With the command's node, the API has to read that node's newest block before it may refuse something. */
export function openApi({ api }: ApiOptions, provider?: JsonRpcProvider): PortalApi {
  const client = provider === undefined ? apiAt(api, LIMITS) : apiBeside(api, provider, LIMITS);
  const read: ReadPath = async (path) => {
    try {
      return (await client.answer("GET", path)).body.toString();
    } catch (error) {
      if (codeOf(error) === "File_Unknown" || codeOf(error) === "Device_Unknown") return undefined;
      throw error;
    }
  };
  return { ...client, read };
}

/** The facility with this address or name. Without either, the only one that there is. */
export async function facilityNamed(api: PortalApi, given: string | undefined): Promise<Facility> {
  const all = await api.list<Facility>("/v1/facilities", "after");
  const wanted = given?.toLowerCase();
  const byAddress = all.filter(({ address }) => address.toLowerCase() === wanted);
  const found =
    byAddress.length > 0 ? byAddress : all.filter(({ name }) => wanted === undefined || name.toLowerCase() === wanted);
  if (found.length === 1) return found[0]!;
  const choices = (found.length === 0 ? all : found)
    .slice(0, 20)
    .map(({ name, address }) => `${address} (${printable(name)})`);
  const why = found.length === 0 ? "there is no such facility" : "several facilities fit";
  throw new Failure(
    "Config_Facility",
    `${why}; name one by its address: ${choices.join(", ") || "there are none yet"}`,
  );
}
