import type { Review } from "./call.ts";

/** Collects what waits for a facility in the leases. An older facility collects nothing after its close. */
export async function collect({ address, contracts, facility, isOlder, state, amount, call }: Review): Promise<void> {
  if (isOlder && state === "Closed") return;
  const asset = await facility.asset();
  const assets = await contracts.leases.collectableAssets(address, asset);
  if (assets > 0n) await call("collect", [], { text: `collect ${amount?.(assets, asset) ?? assets} for ${address}` });
}

/** Books what was sent directly, such as a slashed bond. An older facility would pay it to the residual class. */
export async function sync({ address, contracts, facility, isOlder, dustAssets, call }: Review): Promise<void> {
  if (isOlder) return;
  const asset = await facility.asset();
  // The ledger is read last: money that is booked in between is then not taken for a surplus.
  const heldAssets = await contracts.classToken(asset).balanceOf(address); // only its ERC-20 functions are used
  if (heldAssets - (await facility.ledgerAssets()) < (await dustAssets(asset))) return;
  await call("sync", [], { text: `book the money that was sent to ${address}`, notDue: ["Facility_NoSurplus"] });
}
