import type { Contracts } from "./contracts.ts";

/**
 * The oracles whose standing bond is short. A request to withdraw never expires, so an oracle
 * that makes one before it is appointed can leave with its bond while its last reports can still be challenged.
 */
export async function shortOracleBondsOf({ bonds, telemetry }: Contracts, signers?: readonly string[]) {
  const requiredAssets = await bonds.requiredOracleAssets();
  const short: { signer: string; warning: string }[] = [];
  for (const signer of signers ?? (await telemetry.signers())) {
    const bondId = await bonds.oracleBondId(signer);
    const standingAssets = await bonds.standingAssets(bondId);
    if (standingAssets >= requiredAssets) continue;
    const cause =
      (await bonds.slashableAssets(bondId)) > standingAssets
        ? "has asked to withdraw its bond, and can take it as soon as it is removed. Have it cancel that request, or replace it"
        : "has less than the required bond. Have it post the rest, or replace it";
    short.push({ signer, warning: `The oracle ${signer} ${cause}.` });
  }
  return short;
}
