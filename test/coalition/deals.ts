import type { Ownership } from "../../server/protocol/deal.ts";
import { DAY, PARTS, UNIT } from "../contracts/capitalStage.ts";
import type { Signer } from "../contracts/capitalValues.ts";
import { at, FEE, FEE_EXCESS, INTEREST, PRINCIPAL, RESERVE, RESIDUAL, TRAP } from "../contracts/facilityWorld.ts";
import { AUCTION_SEC } from "./agent/auctions.ts";
import { assignRoles } from "./agent/office.ts";
import { placeOf } from "./chain/contracts.ts";
import { INDEX_ID } from "./rates.ts";
import type { System } from "./system.ts";
import type { Signed } from "./terms.ts";

// The terms of the two facilities. The first has two senior classes, the second has one.

export const FIRST_PAYMENT_AT = at("2027-01-31");
export const ADVANCE_BPS = 8_000n;
/** An auction starts at a lot's cost, and is as short and as steep as the factory allows. */
export const AUCTION = { startBps: 10_000, floorBps: 5_000, durationSec: AUCTION_SEC };
/** The most that a payment date pays the servicer before the senior classes. */
export const FEE_CAP = 5_000n * UNIT;
const COUPONS_BPS = [[1_000, 1_400], [1_200]];
export const NO_RULES = { minRentBps: 0, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 };
export const LETTING_RULES = { minRentBps: 5_000, minPurchaseBps: 8_500, maxMonthCount: 24, maxUnpaidSec: 30 * DAY };

export interface Offer {
  /** The index of the facility. */
  readonly deal: number;
  readonly letting?: typeof NO_RULES;
  /** The leases that the facility lists, with their lots. */
  readonly listed?: readonly Signed[];
  readonly reserveAssets?: bigint;
  /** Whether the coupons float and the reserve shrinks. */
  readonly hasDebtTerms?: boolean;
  /** By default a loan. */
  readonly ownership?: Ownership | undefined;
}

const step = (kind: number, subjectIndex = 0) => ({ kind, subjectIndex });

const FLOATING = { indexId: INDEX_ID, floorBps: 100, capBps: 600 };
const DEBT_TERMS = { reserveBps: 250, reserveFloorAssets: 5_000n * UNIT, cutOffDayCount: 10 };
export const NO_DEBT_TERMS = { floating: [], reserveBps: 0, reserveFloorAssets: 0n, cutOffDayCount: 0 };
const EQUAL_PARTS = Array.from({ length: 24 }, (_, i) => (10n ** 18n * BigInt(23 - i)) / 24n);

function classesOf({ deal, hasDebtTerms = false }: Offer) {
  return PARTS[deal]!.map((targetAssets, i) => {
    const couponBps = COUPONS_BPS[deal]![i];
    const symbol = `F${deal + 1}${couponBps === undefined ? "R" : "AB"[i]!}`;
    const terms = {
      kind: couponBps === undefined ? 1 : 0,
      principalKind: 0,
      dayCount: 1,
      couponBps: couponBps ?? 0,
      termMonthCount: couponBps === undefined ? 0 : 24,
      callPremiumBps: 0,
      targetAssets,
      minimumAssets: targetAssets,
      balloonAssets: 0n,
      scheduledWad: [],
    };
    if (!hasDebtTerms || couponBps === undefined) return { name: symbol, symbol, terms };
    const floating = { principalKind: 1, dayCount: 2 + i, couponBps: couponBps - 300, scheduledWad: EQUAL_PARTS };
    return { name: symbol, symbol, terms: { ...terms, ...floating } };
  });
}

/** Creates a facility, and gives its functions their roles. */
export async function createDeal(system: System, sponsor: Signer, servicer: Signer, offer: Offer) {
  const { ethers, facilities } = system;
  const { deal, letting = NO_RULES, listed = [], reserveAssets = 0n } = offer;
  const isPurchase = offer.ownership === "purchase";
  const classes = classesOf(offer);
  const seniors = [...COUPONS_BPS[deal]!.keys()];
  const [interest, principal] = [seniors.map((i) => step(INTEREST, i)), seniors.map((i) => step(PRINCIPAL, i))];
  const reserve = reserveAssets > 0n ? [step(RESERVE)] : [];
  const residual = step(RESIDUAL, seniors.length);
  const strict = seniors.flatMap((i) => [interest[i]!, principal[i]!]);
  const settings = {
    asset: placeOf(system.asset),
    sponsor: sponsor.address,
    leases: placeOf(system.leases),
    registry: placeOf(system.registry),
    gate: placeOf(system.gate),
    appraisal: placeOf(system.valuation),
    raiseUntilAt: at("2026-12-20"),
    firstPaymentAt: FIRST_PAYMENT_AT,
    anticipatedRepaymentAt: 0,
    callableAt: 0,
    advanceBps: ADVANCE_BPS,
    minEvidenceClass: 2,
    reserveTargetAssets: reserveAssets,
    initialReserveAssets: reserveAssets,
    classes,
    fees: [{ payee: servicer.address, collectionsBps: 100, fixedAssets: 500n * UNIT, capAssets: FEE_CAP }],
    covenants: {
      trapDscrBps: 0,
      amortiseDscrBps: 0,
      dscrPeriodCount: 0,
      maxLtvBps: 9_000,
      minCoverageBps: 0,
      covenantCureSec: 30 * DAY,
      interestCureSec: 5 * DAY,
      countries: [],
    },
    ratchet: [],
    auction: AUCTION,
    performingSteps: [step(FEE), ...interest, ...reserve, ...principal, step(FEE_EXCESS), step(TRAP), residual],
    amortisationSteps: [step(FEE), ...interest, ...principal, step(FEE_EXCESS), residual],
    enforcementSteps: [step(FEE), ...strict, step(FEE_EXCESS), residual],
  };
  const listings = listed.map(({ leaseId, terms }) => ({ lotId: terms.lotId, leaseId }));
  const terms = { letting, listings, datesAt: [], bonds: ethers.ZeroAddress };
  const debt = offer.hasDebtTerms === true ? { ...DEBT_TERMS, floating: seniors.map(() => FLOATING) } : NO_DEBT_TERMS;
  await facilities.createWithOwnership(settings, terms, debt, isPurchase, isPurchase ? ethers.ZeroAddress : sponsor);
  const facility = await system.newestFacility();
  await assignRoles(system, placeOf(facility));
  const tokens = [];
  for (const i of classes.keys()) tokens.push(await ethers.getContractAt("ClassToken", await facility.classToken(i)));
  return { facility, tokens, listed, reserveAssets, isPurchase };
}

export type Deal = Awaited<ReturnType<typeof createDeal>>;
