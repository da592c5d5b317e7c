import { id, toBeHex } from "ethers";
import { NO_CLAUSES } from "../../server/protocol/lease.ts";
import { DAY, RENT } from "../contracts/capitalStage.ts";
import type { Signer } from "../contracts/capitalValues.ts";
import { domainOf, STEPPED_TYPES, TERMS_TYPES, type RentStep, type Terms } from "../contracts/leasesStage.ts";
import { placeOf } from "./chain/contracts.ts";
import type { System } from "./system.ts";

// The terms of leases, and their signing.

/** A lease that was opened, with what its parties promised. */
export interface Signed {
  readonly leaseId: bigint;
  readonly terms: Terms;
  readonly steps?: readonly RentStep[];
}

/** The base rents of the months from one period up to another. */
export function rentsOf({ terms, steps = [] }: Signed, fromIndex: bigint, untilIndex: bigint): bigint[] {
  return Array.from({ length: Number(untilIndex - fromIndex) }, (_, i) => {
    const step = steps.findLast(({ fromPeriodIndex }) => fromPeriodIndex <= Number(fromIndex) + i);
    return (terms.baseRentAssets * BigInt(step?.rentBps ?? 10_000)) / 10_000n;
  });
}

export const PAYMENT = { ...NO_CLAUSES.payment, dueSec: BigInt(10 * DAY), cureSec: BigInt(5 * DAY) };
/** The honest tenant's service level. */
export const SLA = { availabilityBps: 9_500, creditBps: 1_000 };

/** Returns a function that signs and opens a take-or-pay lease. It pays the lot's lien holder, or else the operator. */
export async function leaseOpener({ leases, registry, asset, clock, today }: System, operator: Signer) {
  const domain = await domainOf(leases);
  return async (
    lotId: number,
    lessee: Signer,
    changed: Partial<Terms> = {},
    steps: RentStep[] = [],
  ): Promise<Signed> => {
    const holder = await registry.lienHolder(lotId);
    const terms = {
      ...NO_CLAUSES,
      lotId: BigInt(lotId),
      lessee: lessee.address,
      payee: BigInt(holder) === 0n ? operator.address : holder,
      asset: placeOf(asset),
      startAt: today() + DAY,
      periodCount: 12,
      pricing: 0,
      baseRentAssets: RENT,
      gpuHourRateAssets: 0n,
      payment: PAYMENT,
      documentHash: id("contract"),
      salt: toBeHex(clock.now() + clock.sent(), 32),
      ...changed,
    };
    const own = leases.connect(operator);
    if (steps.length === 0) await own.open(terms, await lessee.signTypedData(domain, TERMS_TYPES, terms));
    else await own.openWithSteps(terms, steps, await lessee.signTypedData(domain, STEPPED_TYPES, { terms, steps }));
    return { leaseId: await leases.leaseOf(lotId), terms, steps };
  };
}
