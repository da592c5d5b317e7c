import { answerOr, type Contracts } from "../contracts.ts";
import { vaultsOf, withVault } from "../currencies.ts";
import type { Deployment } from "../deployment.ts";

// Reads tables of call prices from the chain (docs/rules/deal.md#call-prices).

/** The table of a facility's class; empty unless that is the equity, and has one. A senior class's table is its schedule. */
export async function readCallTable(
  contracts: Pick<Contracts, "facility">,
  address: string,
  classIndex?: bigint,
): Promise<bigint[]> {
  const facility = contracts.facility(address);
  const equityIndex = (await facility.classCount()) - 1n;
  if (classIndex !== undefined && classIndex !== equityIndex) return [];
  return [...(await facility.classAt(equityIndex)).terms.scheduledWad];
}

/** Why no vault may hold equity that has a table. */
export const VAULT_RISK =
  "a call can pay more than the vault's price for those shares, so whoever deposits just before one takes a part of the other depositors' gain";

export const VAULT_REMEDY =
  "Have the guardian pause that vault; then sell the shares, and end the listing with the vault's closeClass";

/** The equity with a table that any vault of a deployment lists, each with a sentence that names it. */
export async function findHeldCallTables(contracts: Contracts, deployment: Deployment) {
  const found: { classToken: string; text: string }[] = [];
  for (const place of vaultsOf(deployment)) {
    const { vault } = withVault(contracts, place);
    // A vault that lacks this view is older than any table.
    if (await answerOr(vault.isSeniorOnly(), true)) continue;
    for (const classToken of await vault.classTokens()) {
      const { facility, classIndex } = await vault.holdingOf(classToken);
      if ((await readCallTable(contracts, facility, classIndex)).length === 0) continue;
      const text = `the ${place.code} vault lists the equity ${classToken} of ${facility}, which has a table of call prices: ${VAULT_RISK}`;
      found.push({ classToken, text });
    }
  }
  return found;
}
