import type { Interface } from "ethers";

import type { DealTermsStructOutput, SettingsStructOutput } from "../../../types/facility/Facilities.ts";
import { E7_A_BPS } from "../../model/dates.ts";
import {
  demandNoRefusal,
  judgeTerms,
  readAcceptedGap,
  refuseLooseRent,
  refuseUnlisted,
} from "../../model/deal/refusals.ts";
import { amountOf, type Deal } from "../../model/dealFile.ts";
import { judgeDebt, type Offer, type OfferedLot } from "../../model/debtLimits.ts";
import { residualAt } from "../../model/financing/loanValue.ts";
import { offerLeasedLot } from "../../model/financing/offeredLot.ts";
import { lettingOf } from "../../model/financing/price.ts";
import { termsOf, withDebtTerms, type DebtTermsJson, type SettingsJson } from "../../model/settings.ts";
import { max, min, minus } from "../../protocol/bigints.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { convertedAssets, DOLLAR, listingOf, rateRayOf } from "../../protocol/currencies.ts";
import { jsonFields } from "../../protocol/eventJson.ts";
import { MAX_LISTED_COUNTS, type Listing } from "../../protocol/financing/listing.ts";
import { readInPages } from "../../protocol/pages.ts";
import { counted } from "../../protocol/plural.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { BPS } from "../../protocol/units.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import { unratedLeaseIds } from "../lending/lendingRisks.ts";
import { listUnallocatedStops } from "../operator/unallocated.ts";
import { unitOf } from "../stablecoin/wallet.ts";
import { listDefaultStops } from "./defaultedParties.ts";
import { listKeptRentStops } from "./keptRent.ts";
import { judgeLetting } from "./lotChecks.ts";
import { judgeLots, type Filing } from "./lotDifferences.ts";

// The review that all ways to a facility share. It judges a call to the factory by the lots, leases and ratings that the
// chain has, and compares them with the deal file. This is asked before the creation, because terms cannot be changed.

type Chain = Pick<ActionContext, "contracts" | "deployment" | "provider">;

const FACTORY: Interface = INTERFACES.facilities;
const CREATION = FACTORY.getFunction("createWithOwnership")!;
const BY_THE_CHAIN = {
  en: "The deal is judged by the lots, leases and ratings on the chain. ",
  ja: "案件はチェーン上のロット、リース、格付けで判定されます。",
};

export function isCreation({ deployment }: Chain, { to, data }: { to: string; data: string }): boolean {
  return to.toLowerCase() === deployment.addresses.facilities.toLowerCase() && data.startsWith(CREATION.selector);
}

/**
 * Refuses a creation that is unsafe, must fail, or lists other lots and leases than its file has. Only with that file is
 * a gap accepted, or a table judged. `lotIds` gives the order in which an application named the lots.
 */
export async function demandSoundCreation(
  chain: Chain,
  data: string,
  filing?: Filing,
  lotIds?: readonly bigint[],
): Promise<void> {
  demandNoRefusal(filing === undefined ? [] : judgeTerms(filing.deal));
  demandNoRefusal(await judgeCreation(chain, data, filing, lotIds));
}

export async function judgeCreation(
  chain: Chain,
  data: string,
  filing?: Filing,
  lotIds?: readonly bigint[],
): Promise<Refusal[]> {
  const { settings, listings, borrower } = decodeCreation(data);
  const unfit = await judgeListings(chain, listings, borrower);
  const listedIds = lotIds ?? listings.map(({ lotId }) => lotId);
  const differing = filing && listings.length > 0 ? await judgeLots(chain, filing, listedIds, settings.asset) : [];
  if (unfit.length > 0) return [...unfit, ...differing];
  const deal = filing?.deal;
  const offer = await readOffer(chain, data, deal);
  const acceptedAssets =
    deal && (readAcceptedGap(deal) * 10n ** BigInt(offer.currency.decimalCount)) / amountOf(deal, "1");
  return [
    ...differing,
    ...(deal ? await judgeLetting(chain, deal, listedIds) : []),
    ...markAsChains(judgeDebt(offer, acceptedAssets)),
  ];
}

/**
 * Stops a creation whose sponsor, borrower or lessee is in default elsewhere, whose seller could keep rent, or whose
 * hourly leases would earn nothing.
 */
export async function listCreationStops(chain: Chain, data: string, deal?: Deal) {
  const { settings, listings, borrower } = decodeCreation(data);
  const { leases } = chain.contracts;
  const found = await readInPages(listings, async ({ lotId }) => {
    const leaseId = await leases.leaseOf(lotId);
    return leaseId === 0n ? [] : [(await leases.lease(leaseId)).terms];
  });
  const lettings = found.flat();
  const lessees = lettings.map(({ lessee }) => lessee);
  return [
    ...(await listDefaultStops(chain, [settings.sponsor, ...(borrower ? [borrower] : []), ...lessees])),
    ...(await listUnallocatedStops(chain.contracts, lettings)),
    // A loan's equity, which would lose the rent, is the borrower's own.
    ...(borrower ? [] : await listKeptRentStops(chain, settings, listings, deal)),
  ];
}

/** Says that refusals rest on the chain, because the check of the deal file may have passed. */
export function markAsChains(refusals: readonly Refusal[]): Refusal[] {
  return refusals.map(({ code, facts: { en, ja } }, index) => {
    const opening = index === 0 ? BY_THE_CHAIN : { en: "", ja: "" };
    return new Refusal(code, { en: opening.en + String(en), ja: opening.ja + String(ja) });
  });
}

function decodeCreation(data: string) {
  const values = FACTORY.decodeFunctionData(CREATION, data);
  const [settings, terms, , isPurchase, borrower] = values as unknown as [
    SettingsStructOutput,
    DealTermsStructOutput,
    unknown,
    boolean,
    string,
  ];
  const [listings, datesAt] = [[...terms.listings], [...terms.datesAt]];
  return { values, settings, listings, datesAt, borrower: isPurchase ? undefined : borrower };
}

/** What a call to the factory offers to its subscribers today. */
export async function readOffer(chain: Chain, data: string, deal?: Deal): Promise<Offer> {
  const { values, settings, listings, datesAt, borrower } = decodeCreation(data);
  const json = jsonFields(CREATION.inputs, values) as unknown as { settings: SettingsJson; debtTerms: DebtTermsJson };
  const terms = {
    ...withDebtTerms(termsOf(json.settings), json.debtTerms),
    ...(datesAt.length > 0 && { datesAt }),
  };
  const { contracts, deployment } = chain;
  const { asset, raiseUntilAt: fundedAt } = settings;
  const [nowAt, { decimalCount }] = [await chainTimeAt(chain), await unitOf(chain, asset)];
  const unpaidSecs = await readInPages(listings, async ({ leaseId }) => {
    if (leaseId === 0n) return 0n;
    const { dueSec, cureSec } = (await contracts.leases.lease(leaseId)).terms.payment;
    return dueSec + cureSec;
  });
  return {
    terms,
    isLoan: borrower !== undefined,
    fundedAt,
    lots: await readInPages(listings, (listing) => readOfferedLot(chain, listing, { asset, fundedAt, nowAt }, deal)),
    unpaidSec: unpaidSecs.reduce(max, 0n),
    indexBps: await readInPages(terms.classes, async ({ floating }) => {
      if (floating === undefined) return 0n;
      const { rateE7 } = await contracts.referenceRates!.rateBefore(floating.indexId, nowAt + 1n);
      return min(max(rateE7 / E7_A_BPS, floating.floorBps), floating.capBps);
    }),
    currency: { code: (await listingOf(contracts, deployment, asset))?.code ?? DOLLAR, decimalCount },
  };
}

/** `borrower` is undefined in a purchase. */
async function judgeListings(
  { contracts }: Chain,
  listings: readonly Listing[],
  borrower?: string,
): Promise<Refusal[]> {
  const most = MAX_LISTED_COUNTS[borrower === undefined ? "purchase" : "loan"];
  if (listings.length === 0) return [refuseUnlisted()];
  if (listings.length > most)
    return [
      new Refusal("Deal_TooManyLots", {
        en: `The facility would list ${counted(listings.length, "lot")}, but only ${most} fit into its creation. Use larger lots, or a second facility.`,
        ja: `対象ロットが${listings.length}件ありますが、案件の作成に含められるのは${most}件までです。ロットを大きくまとめるか、別の案件を使ってください。`,
      }),
    ];
  if (borrower === undefined) {
    const names = await readInPages(listings, async ({ lotId, leaseId }) =>
      leaseId !== 0n && (await contracts.leases.standing(leaseId)).creditBps === 0n ? [] : [`lot ${lotId}`],
    );
    return names.flat().length === 0 ? [] : [refuseLooseRent(names.flat())];
  }
  for (const { lotId } of listings) {
    const { operator } = await contracts.registry.lot(lotId);
    if (operator.toLowerCase() !== borrower.toLowerCase())
      return [
        new Refusal("Config_Borrower", {
          en: `A loan's borrower must operate all its lots. The borrower is ${borrower}, but ${operator} operates lot ${lotId}. Make one loan for each operator.`,
          ja: `融資の借り手は、すべてのロットのGPU事業者でなければなりません。借り手は${borrower}ですが、ロット${lotId}のGPU事業者は${operator}です。GPU事業者ごとに融資を分けてください。`,
        }),
      ];
  }
  return [];
}

/** What a listed lot and its lease bring from `fundedAt` on. */
export async function readOfferedLot(
  { contracts }: Pick<Chain, "contracts">,
  { lotId, leaseId }: Listing,
  { asset, fundedAt, nowAt }: { asset: string; fundedAt: bigint; nowAt: bigint },
  deal?: Deal,
): Promise<OfferedLot> {
  const { registry, valuation, leases } = contracts;
  const [lot, rateRay] = await Promise.all([registry.lot(lotId), rateRayOf(contracts, asset)]);
  const curveBps = [...(await valuation.curve(lot.modelId)).residualBps].map(Number);
  // A model without a curve gets that of the deal before the facility is created. Without either, it has no value.
  const { name } = await registry.models(lot.modelId);
  const residualBps =
    curveBps.length > 0 ? curveBps : (deal?.lots.find((one) => one.model === name)?.residualBps ?? [0]);
  const aging = { commissionedAt: Number(lot.commissionedAt), residualBps };
  const byCurve = Number(lot.costAssets) * residualAt(aging, Number(nowAt));
  const hasBook = curveBps.length > 0 && byCurve > 0;
  const lease = leaseId === 0n ? undefined : await lettingOf(contracts, lotId, asset);
  const isListed = lease?.isFixed === true && (await leases.isIntact(lotId, leaseId));
  const collateral = {
    ...aging,
    cost: Number(convertedAssets(lot.costAssets, rateRay)),
    indexFactor: hasBook ? Number(await valuation.bookAssets(lotId)) / byCurve : 1,
    firmPart: isListed ? Number(minus(BPS, (await leases.standing(leaseId)).creditBps)) / 10_000 : 0,
  };
  const isRated = isListed && (await unratedLeaseIds(contracts, [leaseId], nowAt)).length === 0;
  return offerLeasedLot(collateral, isListed ? lease : undefined, isRated, fundedAt);
}
