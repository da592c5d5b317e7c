import type { Facility } from "../../../../server/schemas/api.ts";
import { useApiQuery } from "../../../api/api.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { whyNotOffered } from "./stack.ts";

/** The chosen tranche, or else the first offered one that the visitor holds, or else the first offered one. */
export function useChosenTranche(facility: Facility, chosen: Facility["classes"][number] | undefined) {
  const { viewer } = useWallet();
  const asked = viewer ? { params: { address: viewer.address } } : null;
  const positions = useApiQuery("/v1/accounts/:address/portfolio", asked).data?.positions ?? [];
  const held = new Map(positions.map((one) => [one.token, BigInt(one.shares) + BigInt(one.postedShares)]));
  const offered = facility.classes.filter((one) => whyNotOffered(facility, one) === undefined);
  const of = chosen ?? offered.find(({ token }) => held.get(token)) ?? offered[0] ?? facility.classes[0]!;
  return { offered, of, heldShares: held.get(of.token) ?? 0n };
}
