import type { Interface } from "ethers";

import type { SettingsStructOutput } from "../../../types/facility/Facilities.ts";
import { Failure } from "../../base/failure.ts";
import { demandCallPrices } from "../../older/callPrices.ts";
import { answerOr, INTERFACES } from "../../protocol/contracts.ts";
import { readCallTable, VAULT_RISK } from "../../protocol/financing/callTable.ts";
import { Refusal } from "../../protocol/refusal.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import { contractBy } from "./names.ts";

// The calls of an office that a table of call prices rules out.

/** Refuses a table that the factory cannot take, and equity with a table for a vault. */
export async function demandSafeCallPrices(governance: Governance, call: OfficeCall): Promise<void> {
  const creation = parseCallTo("facilities", governance, call);
  if (creation?.name.startsWith("create") === true) {
    const equity = [...(creation.args[0] as SettingsStructOutput).classes].at(-1)?.terms;
    await demandCallPrices(governance.contracts, equity?.kind === 1n ? equity.scheduledWad : []).catch(
      (error: unknown) => {
        throw error instanceof Refusal && "en" in error.facts
          ? new Failure(error.code, String(error.facts["en"]))
          : error;
      },
    );
  }
  const facility = await findAdmittedTable(governance, call);
  if (facility !== undefined)
    throw new Failure(
      "Govern_CallPricesInVault",
      `the equity of ${facility} has a table of call prices, and no vault may hold it: ${VAULT_RISK}; choose a senior tranche`,
    );
}

/** The same for whoever reads a vault's call that somebody else has made. */
export async function warnOfAdmittedTable(governance: Governance, call: OfficeCall): Promise<string | undefined> {
  const facility = await findAdmittedTable(governance, call);
  return (
    facility &&
    `The equity of ${facility} has a table of call prices, and no vault may hold it: ${VAULT_RISK}. Do not sign this call, and cancel its proposal.`
  );
}

/** The facility whose equity with a table a call would list in a vault, or buy for it. */
async function findAdmittedTable(governance: Governance, call: OfficeCall): Promise<string | undefined> {
  const { contracts } = governance;
  const parsed = parseCallTo("vault", governance, call);
  if (parsed === null || !["list", "subscribe", "buy"].includes(parsed.name)) return undefined;
  const [first, second] = parsed.args as unknown as [string | { shareToken: string }, bigint];
  const named = typeof first === "string" ? first : first.shareToken;
  // The vault itself refuses what is no facility or no tranche.
  if ((await governance.provider.getCode(named)) === "0x") return undefined;
  const facility = parsed.name === "list" ? named : await answerOr(contracts.classToken(named).facility(), undefined);
  if (facility === undefined) return undefined;
  const table = await answerOr(readCallTable(contracts, facility), []);
  if (table.length === 0) return undefined;
  const equityIndex = (await contracts.facility(facility).classCount()) - 1n;
  const isEquity =
    parsed.name === "list"
      ? second === equityIndex
      : named === (await contracts.facility(facility).classToken(equityIndex));
  return isEquity ? facility : undefined;
}

function parseCallTo(kind: "facilities" | "vault", { deployment }: Governance, { to, data }: OfficeCall) {
  const code: Interface = INTERFACES[kind];
  try {
    return contractBy(deployment, to)?.kind === kind ? code.parseTransaction({ data }) : null;
  } catch {
    // The chain refuses malformed arguments.
    return null;
  }
}
