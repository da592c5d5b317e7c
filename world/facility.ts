import type { ContractTransactionResponse, TransactionReceipt } from "ethers";

import { facilityCalls } from "../server/deploy/handover.ts";
import { INTERFACES, send, type Contracts } from "../server/protocol/contracts.ts";
import type { Addresses } from "../server/protocol/deployment.ts";
import type { Cast } from "./cast.ts";
import { DEAL } from "./catalogue.ts";

// Makes the settings of a facility from the catalogue's deal.

/** The settings that differ from one facility to the next. */
export interface Offering {
  readonly name: string;
  readonly symbol: string;
  readonly seniorAssets: bigint;
  /** The cost of all lots. The residual class pays the part that the senior class does not. */
  readonly costAssets: bigint;
  /** The part of the reserve that is funded at closing; none by default. The residual class pays it too. */
  readonly initialReserveAssets?: bigint;
  /** The senior fee that pays the operator's budget; none by default. */
  readonly operatingFee?: { readonly collectionsBps: number; readonly capAssets: bigint } | undefined;
  readonly raiseUntilAt: number;
  readonly firstPaymentAt: number;
}

export const COUNTRY = "0x5553"; // US
const NONE = 0;
const [FEE, INTEREST, RESERVE, PRINCIPAL, , TRAP, FEE_EXCESS, RESIDUAL] = [0, 1, 2, 3, 4, 5, 6, 7] as const;
/**
 * The priority of payments. In early amortisation and enforcement nothing is kept back: the steps for reserve and trap
 * are left out.
 */
function stepsOf(feeCount: number) {
  const ofFees = (kind: number) => Array.from({ length: feeCount }, (_, subjectIndex) => ({ kind, subjectIndex }));
  const performingSteps = [
    ...ofFees(FEE),
    { kind: INTEREST, subjectIndex: 0 },
    { kind: RESERVE, subjectIndex: 0 },
    { kind: PRINCIPAL, subjectIndex: 0 },
    { kind: TRAP, subjectIndex: 0 },
    ...ofFees(FEE_EXCESS),
    { kind: RESIDUAL, subjectIndex: 1 },
  ];
  const passingSteps = performingSteps.filter(({ kind }) => kind !== RESERVE && kind !== TRAP);
  return { performingSteps, amortisationSteps: passingSteps, enforcementSteps: passingSteps };
}

/** Fixed coupons, a reserve that does not shrink, and no cut-off for rent. */
export const PLAIN_DEBT = { floating: [], reserveBps: 0, reserveFloorAssets: 0n, cutOffDayCount: 0 };

/** The reserve's target: some months of interest and fees. */
export function reserveTargetOf(seniorAssets: bigint): bigint {
  const monthlyInterest = (seniorAssets * DEAL.couponBps) / 120_000n;
  const monthlyFees = (seniorAssets * (DEAL.trusteeFeeBps + DEAL.servicerFeeBps)) / 10_000n;
  return DEAL.reserveMonths * (monthlyInterest + monthlyFees);
}

/** The settings for the factory. */
export function facilitySettings(addresses: Addresses, cast: Cast, offering: Offering) {
  const { name, symbol, seniorAssets, costAssets, initialReserveAssets = 0n, raiseUntilAt, firstPaymentAt } = offering;
  const feesOf = (bps: bigint) => (seniorAssets * bps) / 10_000n;
  const feeOf = (fixedAssets: bigint) => ({ fixedAssets, capAssets: fixedAssets });
  const fees = [
    { payee: cast.trustee.address, collectionsBps: 0, ...feeOf(feesOf(DEAL.trusteeFeeBps)) },
    { payee: cast.servicer.address, collectionsBps: 0, ...feeOf(feesOf(DEAL.servicerFeeBps)) },
  ];
  if (offering.operatingFee) fees.push({ payee: cast.operator.address, fixedAssets: 0n, ...offering.operatingFee });
  const classOf = (kind: 0 | 1, targetAssets: bigint) => ({
    kind,
    principalKind: 0,
    dayCount: 0,
    targetAssets,
    minimumAssets: targetAssets,
    callPremiumBps: 0,
    balloonAssets: 0n,
    scheduledWad: [] as bigint[],
    couponBps: kind === 0 ? DEAL.couponBps : 0n,
    termMonthCount: kind === 0 ? DEAL.termMonths : 0n,
  });
  return {
    asset: addresses.asset,
    sponsor: cast.sponsor.address,
    leases: addresses.leases,
    registry: addresses.registry,
    gate: addresses.gate,
    appraisal: addresses.valuation,
    anticipatedRepaymentAt: NONE,
    callableAt: NONE,
    raiseUntilAt,
    firstPaymentAt,
    advanceBps: 10_000,
    minEvidenceClass: 2,
    initialReserveAssets,
    reserveTargetAssets: reserveTargetOf(seniorAssets),
    classes: [
      { name: `${name} Senior A`, symbol: `${symbol}A`, terms: classOf(0, seniorAssets) },
      {
        name: `${name} Residual`,
        symbol: `${symbol}R`,
        terms: classOf(1, costAssets + initialReserveAssets - seniorAssets),
      },
    ],
    fees,
    covenants: { ...DEAL.covenants, countries: [...DEAL.covenants.countries] },
    ratchet: [],
    auction: DEAL.auction,
    ...stepsOf(fees.length),
  };
}

/** Waits for a facility's creation, and has the administrator give its restricted functions their roles. */
export async function openFacility(
  { authority, released }: Pick<Contracts, "authority" | "released">,
  creation: Promise<ContractTransactionResponse>,
): Promise<{ facility: string; classTokens: string[] }> {
  const created = createdIn(await send(creation));
  await send(authority.multicall(facilityCalls(created.facility, created.classTokens, released !== undefined)));
  return created;
}

/** The facility that a transaction created, and its class tokens. */
export function createdIn(receipt: TransactionReceipt): { facility: string; classTokens: string[] } {
  for (const log of receipt.logs) {
    const event = INTERFACES.facilities.parseLog(log);
    if (event?.name !== "FacilityCreated") continue;
    const [facility, classTokens] = event.args.toArray() as [string, string[]];
    return { facility, classTokens: [...classTokens] };
  }
  throw new Error("the factory announced no facility");
}
