import { MaxUint256 } from "ethers";

import { INTERFACES } from "./contracts.ts";
import type { Addresses } from "./deployment.ts";

// The bonds hold an oracle's money only once it is a signer, so it can give notice until the block of its appointment.
// After `setConfig`, nobody can give notice for any part of a bond that is short. So the access manager posts a trifle to
// each new oracle's bond and gives notice for it, and the whole transaction fails if that bond does not stand.

/** Notice is given for one base unit. Two are posted, because the shares of a slashed bond are rounded. */
export const CHECK_ASSETS = 2n;

type Places = Pick<Addresses, "asset" | "bonds">;

interface Call {
  readonly to: string;
  readonly data: string;
}

/** The access manager's allowance for all checks. The bonds take money only from their caller. */
export function buildCheckApproval({ asset, bonds }: Places): Call {
  return { to: asset, data: INTERFACES.classToken.encodeFunctionData("approve", [bonds, MaxUint256]) };
}

export function buildBondCheck({ bonds }: Places, bondId: string): Call[] {
  return [
    { to: bonds, data: INTERFACES.bonds.encodeFunctionData("post", [bondId, CHECK_ASSETS]) },
    { to: bonds, data: INTERFACES.bonds.encodeFunctionData("startUnbonding", [bondId, 1n]) },
  ];
}

/** Whether a call is exactly one of those above. */
export function isBondCheck(places: Places, call: Call): boolean {
  const bondId = `0x${call.data.slice(10, 74)}`;
  if (bondId.length < 66 || (call.to !== places.asset && call.to !== places.bonds)) return false;
  return [buildCheckApproval(places), ...buildBondCheck(places, bondId)].some((one) => isSameCall(one, call));
}

export function isSameCall(one: Call, other: Call): boolean {
  return one.to === other.to && one.data === other.data;
}
