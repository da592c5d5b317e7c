import { answerOrRefusal, send, type Contracts } from "../protocol/contracts.ts";
import { FACILITY_STATES } from "../protocol/deal.ts";
import { Refusal } from "../protocol/refusal.ts";
import type { Turn } from "./action.ts";

/**
 * Books a facility's money: what waits in the leases, and what was sent to it directly, such as a slashed bond. An older
 * facility collects nothing after its close, and would pay what `sync` finds to the residual class.
 */
export function moneyKeeper(contracts: Contracts, dustAssets: (token: string) => Promise<bigint>) {
  return async (address: string, isOlder: boolean, { act }: Turn): Promise<void> => {
    const facility = contracts.facility(address);
    const asset = await facility.asset();
    if (isOlder && FACILITY_STATES[Number(await facility.state())] === "Closed") return;
    if ((await contracts.leases.collectableAssets(address, asset)) > 0n)
      await act({ verb: "collect", subject: address }, () => send(facility.collect()));
    if (isOlder) return;
    // The ledger is read last: money that is booked in between is then not taken for a surplus.
    const heldAssets = await contracts.classToken(asset).balanceOf(address); // only its ERC-20 functions are used
    if (heldAssets - (await facility.ledgerAssets()) < (await dustAssets(asset))) return;
    if ((await answerOrRefusal(facility.sync.staticCall())) instanceof Refusal) return; // not in this state
    await act({ verb: "sync", subject: address }, () => send(facility.sync()));
  };
}
