import type { Contracts } from "../../protocol/contracts.ts";
import { shortOracleBondsOf } from "../../protocol/oracleBonds.ts";

export async function warnOfOracleBonds({ contracts }: { readonly contracts: Contracts }): Promise<string[]> {
  const short = await shortOracleBondsOf(contracts);
  for (const { warning } of short) process.stderr.write(`Warning: ${warning}\n`);
  return short.map(({ signer }) => signer);
}
