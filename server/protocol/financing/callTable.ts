import type { Contracts } from "../contracts.ts";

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
