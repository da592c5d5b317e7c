import { id, ZeroAddress, ZeroHash } from "ethers";

import { DAY_COUNTS } from "../../protocol/calendar.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { PRINCIPAL_KINDS, STEP_KINDS } from "../../protocol/deal.ts";
import type { Addresses } from "../../protocol/deployment.ts";
import { listedTerms, type Listing } from "../../protocol/financing/listing.ts";
import { countryBytes } from "../../protocol/leaseTerms.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import { amountOf, symbolOf, type Deal } from "../dealFile.ts";
import type { ClassTerms, FacilityTerms, Step } from "../types.ts";
import { lettingRulesOf } from "./letting.ts";

/** How long the value curve of a GPU model is valid. Risk governance renews it before. */
const CURVE_SEC = 400 * DAY_SEC;
const FIXED = { indexId: ZeroHash, floorBps: 0n, capBps: 0n };

/** A deal, and what its facility needs besides. */
export interface Creation {
  readonly deal: Deal;
  readonly terms: FacilityTerms;
  readonly addresses: Addresses;
  readonly sponsor: string;
  /** The operator that borrows in a loan; by default the sponsor. */
  readonly borrower?: string | undefined;
  readonly raiseUntilAt: number;
  /** The token of the deal's currency; by default the deployment's dollar token. */
  readonly asset?: string | undefined;
  /** That token's decimals; by default those of the deal. */
  readonly assetDecimalCount?: number | undefined;
  /** The number in the symbols of the class tokens. Without one, a symbol is the name of its class. */
  readonly facilityNumber?: number | undefined;
  /** The lots and leases that the facility lists; none by default. */
  readonly listings?: readonly Listing[];
}

/** The call to the factory. */
export function creationOf(creation: Creation): string {
  const { addresses, deal, terms, asset = addresses.asset, listings = [] } = creation;
  const code = deal.currency?.code ?? "USD";
  if (code !== "USD" && asset.toLowerCase() === addresses.asset.toLowerCase())
    throw new Error(
      `the deal is in ${code}, but its token is the dollar token; name a token that is listed for ${code}`,
    );
  const { facilities } = INTERFACES;
  const settings = settingsOf(creation);
  const listed = listedTerms(addresses.bonds, listings, terms.datesAt, deal.letting && lettingRulesOf(deal.letting));
  const isPurchase = terms.ownership === "purchase";
  const borrower = isPurchase ? ZeroAddress : (creation.borrower ?? creation.sponsor);
  return facilities.encodeFunctionData("createWithOwnership", [
    settings,
    listed,
    debtTermsOf(creation),
    isPurchase,
    borrower,
  ]);
}

/**
 * The calls that add GPU models of a deal. A curve comes first, so that an interruption leaves no model without one. It
 * follows the index from its model's day in `referenceDaysAt`, if there is one (see `referenceDayOf`).
 */
export function modelCallsOf(
  addresses: Addresses,
  deal: Deal,
  models: readonly string[],
  nowAt: number,
  referenceDaysAt?: ReadonlyMap<string, number>,
): { name: string; to: string; data: string }[] {
  const { registry, valuation } = INTERFACES;
  return models.flatMap((model) => {
    const { tdpW, residualBps } = deal.lots.find((lot) => lot.model === model)!;
    const dayAt = referenceDaysAt?.get(model) ?? 0;
    const curve = valuation.encodeFunctionData("setCurve", [id(model), nowAt, CURVE_SEC, dayAt, residualBps]);
    return [
      { name: `curve ${model}`, to: addresses.valuation, data: curve },
      { name: `model ${model}`, to: addresses.registry, data: registry.encodeFunctionData("addModel", [model, tdpW]) },
    ];
  });
}

function debtTermsOf(creation: Creation) {
  const { classes, reserveBps = 0n, reserveFloorAssets = 0n, cutOffDayCount = 0 } = creation.terms;
  const floating = classes.slice(0, -1).map((one) => one.floating ?? FIXED);
  return {
    floating: floating.every((one) => one === FIXED) ? [] : floating,
    reserveBps,
    reserveFloorAssets: inToken(creation, reserveFloorAssets),
    cutOffDayCount,
  };
}

/** An amount of the terms in base units of the token. It is exact, since a deal's amounts have at most six decimals. */
function inToken({ deal, assetDecimalCount }: Creation, assets: bigint): bigint {
  return assetDecimalCount === undefined ? assets : (assets * 10n ** BigInt(assetDecimalCount)) / amountOf(deal, "1");
}

/** The settings of a facility as the factory takes them. */
function settingsOf(creation: Creation) {
  const { deal, terms, addresses, asset = addresses.asset, sponsor, raiseUntilAt, facilityNumber } = creation;
  const unitsOf = (assets: bigint) => inToken(creation, assets);
  const names = [...deal.classes.map(({ name }) => name), "Residual"];
  const classOf = (one: ClassTerms) => ({
    ...one,
    kind: one.kind === "Senior" ? 0 : 1,
    principalKind: PRINCIPAL_KINDS.indexOf(one.principalKind),
    dayCount: DAY_COUNTS.indexOf(one.dayCount),
    targetAssets: unitsOf(one.targetAssets),
    minimumAssets: unitsOf(one.minimumAssets),
    balloonAssets: unitsOf(one.balloonAssets),
    scheduledWad: [...one.scheduledWad],
  });
  const stepOf = ({ kind, subjectIndex }: Step) => ({ kind: STEP_KINDS.indexOf(kind), subjectIndex });
  return {
    asset,
    sponsor,
    leases: addresses.leases,
    registry: addresses.registry,
    gate: addresses.gate,
    appraisal: addresses.valuation,
    raiseUntilAt,
    firstPaymentAt: terms.firstPaymentAt,
    anticipatedRepaymentAt: terms.anticipatedRepaymentAt,
    callableAt: terms.callableAt,
    advanceBps: deal.advanceBps,
    minEvidenceClass: Math.min(...deal.lots.map(({ evidenceClass }) => evidenceClass)),
    reserveTargetAssets: unitsOf(terms.reserveTargetAssets),
    initialReserveAssets: unitsOf(terms.initialReserveAssets),
    classes: terms.classes.map((one, index) => ({
      name: `${deal.title} ${names[index]!}`,
      symbol: facilityNumber === undefined ? names[index]!.toUpperCase() : symbolOf(deal, index, facilityNumber),
      terms: classOf(one),
    })),
    fees: terms.fees.map((fee) => ({
      ...fee,
      fixedAssets: unitsOf(fee.fixedAssets),
      capAssets: unitsOf(fee.capAssets),
    })),
    covenants: {
      ...terms.covenants,
      countries: deal.covenants.countries.map(countryBytes),
    },
    ratchet: terms.ratchet.map((row) => ({ ...row })),
    auction: terms.auction,
    performingSteps: terms.performingSteps.map(stepOf),
    amortisationSteps: terms.amortisationSteps.map(stepOf),
    enforcementSteps: terms.enforcementSteps.map(stepOf),
  };
}
