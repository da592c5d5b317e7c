import { residualAt } from "../../model/financing/loanValue.ts";
import {
  INDEX_FALL_BPS,
  safeCoverBps,
  STRESS_FEES_SEC,
  STRESS_SEC,
  stressedCoverBps,
  stressedValue,
} from "../../model/lendingStress.ts";
import { PREMISES, SALE_SEC } from "../../model/premises.ts";
import { min, sum } from "../../protocol/bigints.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import { convertedAssets, rateRayOf } from "../../protocol/currencies.ts";
import { FACILITY_STATES } from "../../protocol/deal.ts";
import type { PublicDeployment } from "../../protocol/deployment.ts";
import { BPS, DAY_SEC, WAD } from "../../protocol/units.ts";
import { DOWNTURN } from "../../wording/lossWords.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import { readAgreedClass } from "../due/doubt.ts";
import { effectText, figureText, percent, type Text } from "../figures.ts";
import type { MarketLoss } from "./lendersLoss.ts";
import type { MarketPlace } from "./marketNow.ts";
import { listedLots, pledgedLots } from "../pledgedLots.ts";

// What depositors and borrowers must know about the deal behind a market's collateral.

type Source = Pick<ActionContext, "contracts" | "deployment" | "provider">;
type FacilityPlace = PublicDeployment["facilities"][number];

/** Above this part of a tranche, the deal's own parties hold most of it. */
export const INSIDER_LIMIT_BPS = 5_000;
/** Monthly dates fill `STRESS_FEES_SEC` with no more than this. */
const MOST_DATES = 13;

const percentText = (bps: number) => figureText(percent(BigInt(bps), 1));
const FALL = figureText(percent(BigInt(INDEX_FALL_BPS), 0));
const lossText = (bps: number) => effectText(percent(BigInt(bps), 1));
const BID = lossText(Math.round(10_000 * PREMISES.Downturn.resale * PREMISES.Downturn.bid));
const SALE_DAY_COUNT = SALE_SEC / DAY_SEC;

const joined = (one: Text, other: Text): Text => ({ en: `${one.en} ${other.en}`, ja: one.ja + other.ja });

const WORDS = {
  unrated: (leaseIds: readonly bigint[], canLapse: boolean) => ({
    en: `These leases of the deal have no rated, independent lessee: ${leaseIds.join(", ")}. The shares' value rests on the hardware alone, so ${canLapse ? "expired evidence or " : ""}a lower price index can liquidate a loan although all rent is paid.`,
    ja: `この案件の次のリースには、格付けのある独立したリース先がいません：${leaseIds.join(", ")}。持分の価値はハードウェアだけに依存するため、賃料がすべて支払われていても、${canLapse ? "証拠の失効や" : ""}価格指数の下落で貸付が清算されることがあります。`,
  }),
  downturn: ({ trancheBps }: MarketLoss) => ({
    en: `If ${DOWNTURN.en}, these shares would lose ${lossText(trancheBps)}. That assumes that all rent stops today, and that the GPUs sell for ${BID} of their depreciated cost, at the latest ${SALE_DAY_COUNT} days after enforcement.`,
    ja: `${DOWNTURN.ja}した場合、この持分の損失率は${lossText(trancheBps)}です。本日すべての賃料が止まり、担保権実行の${SALE_DAY_COUNT}日後までにGPUを減価償却後の価額の${BID}で売却する想定です。`,
  }),
  depositors: ({ depositsBps, atLimitBps }: MarketLoss) => ({
    en: `Depositors would lose ${lossText(depositsBps)} with today's loans, and ${lossText(atLimitBps)} of a loan at the limit.`,
    ja: `貸し手の損失率は、現在の貸付では${lossText(depositsBps)}、上限いっぱいの貸付では${lossText(atLimitBps)}です。`,
  }),
  appraised: (coverBps: number) => ({
    en: `If GPU prices fell by ${FALL} and all lessees defaulted, these shares would keep about ${percentText(coverBps)} of their claim as appraised, before any sale. A forced sale can bring much less: the facility's page in the portal gives that loss.`,
    ja: `GPU価格が${FALL}下落し、すべてのリース先が債務不履行になった場合、この持分の売却前の評価額は債権額の約${percentText(coverBps)}になります。強制売却ではこれを大きく下回ることがあり、その損失率はポータルの案件ページにあります。`,
  }),
  weak: (safeBps: number) => ({
    en: `A loan at the limit and the liquidator's bonus need ${percentText(safeBps)} of the claim. Its borrower could lose all posted shares, and lenders could lose money.`,
    ja: `上限まで借りた貸付と清算ボーナスを賄うには債権額の${percentText(safeBps)}が必要です。借り手は差し入れた持分をすべて失い、貸し手にも損失が生じるおそれがあります。`,
  }),
  liquidated: { en: "Your loan could then be liquidated.", ja: "その場合、この借入は清算されるおそれがあります。" },
  insiders: (bps: number) => ({
    en: `The deal's sponsor, operators and lessees hold ${percentText(bps)} of this tranche. They can borrow against it and then stop the rent or remove the hardware, at the lenders' cost. Ask the guardian to pause borrowing in this market.`,
    ja: `この案件のスポンサー、GPU事業者、リース先が、このトランシェの${percentText(bps)}を保有しています。持分を担保に借り入れた後で賃料を止めたりハードウェアを持ち出したりすると、損失は貸し手が負います。ガーディアンにこの市場の借入停止を依頼してください。`,
  }),
  noCover: {
    en: "It is not known what these shares would be worth in a downturn, because the deal is not funded yet or its hardware has no current value. Check again when the shares have a price.",
    ja: "案件の資金調達が完了していないか、ハードウェアに現在の評価額がないため、市況悪化時の持分の価値は不明です。持分に価格が付いてから再確認してください。",
  },
  notChecked: {
    en: "The deal behind these shares could not be checked for unrated lessees, weak collateral or holdings of its own parties. Look at its facility in the portal, or try again with another node.",
    ja: "この持分の案件について、格付けのないリース先、担保の不足、当事者による保有を確認できませんでした。ポータルで案件を確認するか、別のノードで再試行してください。",
  },
};

/**
 * The warnings for a deposit or a loan in a market of the deployment file. A borrower gives its loan to value. Against a
 * senior tranche it is then warned of the stress if its own loan would not stand it, whatever the largest one does.
 * The figures are those of the facility's `downturn`, which ends in a sale. Without it, only the appraisal is known.
 */
export async function lendingWarnings(
  source: Source,
  { params }: MarketPlace,
  loanToValueBps?: number,
  downturn: MarketLoss | null = null,
): Promise<Text[]> {
  const place = source.deployment.facilities.find(({ classTokens }) => classTokens.includes(params.collateralToken));
  if (place === undefined) return [WORDS.notChecked];
  const classIndex = place.classTokens.indexOf(params.collateralToken);
  const read = async () => {
    const { contracts } = source;
    const [drawn, nowAt] = await Promise.all([lotsOf(contracts, place.address), chainTimeAt(source)]);
    const leaseIds = drawn.lots.map(({ leaseId }) => leaseId);
    // A lapse is named if it cannot be ruled out.
    const mayLapse = () =>
      findLapsingLots(contracts, place.address, drawn).then(
        (lotIds) => lotIds.length > 0,
        () => true,
      );
    const unrated = unratedLeaseIds(contracts, leaseIds, nowAt);
    return await Promise.all([
      unrated,
      unrated.then((ids) => ids.length > 0 && mayLapse()),
      coverBpsOf(contracts, place.address, classIndex, drawn, Number(nowAt)),
      insiderBps(contracts, place, classIndex, drawn),
    ]);
  };
  // The oldest contracts lack some of these views, and their markets must stay usable.
  const found = await read().catch(() => undefined);
  if (found === undefined) return [WORDS.notChecked];
  const [unratedIds, canLapse, coverBps, heldBps] = found;
  const safeBps = safeCoverBps(params.lltv);
  const isOwn = loanToValueBps !== undefined && classIndex < place.classTokens.length - 1;
  // The appraisal decides whether a loan is liquidated, and the sale what the depositors lose.
  const stress = (bps: number) => {
    const scene = downturn === null ? WORDS.appraised(bps) : WORDS.downturn(downturn);
    if (isOwn) return BigInt(loanToValueBps) * WAD > BigInt(bps) * params.lltv && joined(scene, WORDS.liquidated);
    if (downturn === null) return bps < safeBps && joined(scene, WORDS.weak(safeBps));
    if (loanToValueBps !== undefined) return bps < safeBps && joined(scene, WORDS.liquidated);
    return downturn.atLimitBps + downturn.depositsBps > 0 && joined(scene, WORDS.depositors(downturn));
  };
  return [
    unratedIds.length > 0 && WORDS.unrated(unratedIds, canLapse),
    coverBps === null ? WORDS.noCover : stress(coverBps),
    heldBps > INSIDER_LIMIT_BPS && WORDS.insiders(heldBps),
  ].filter((warning) => warning !== false);
}

/** A facility's lots with more than the agreed evidence. A lapse of it lowers the shares' price, and does not suspend it. */
export async function findLapsingLots(contracts: Contracts, address: string, known?: Drawn): Promise<bigint[]> {
  const [{ lots }, agreedClass] = await Promise.all([
    known ?? lotsOf(contracts, address),
    readAgreedClass(contracts, address),
  ]);
  const classes = await Promise.all(lots.map(({ lotId }) => contracts.registry.evidenceClass(lotId)));
  return lots.filter((_, place) => classes[place]! > agreedClass).map(({ lotId }) => lotId);
}

/** The leases whose lessee is related or has no current rating. An id of 0 is no lease. */
export async function unratedLeaseIds(
  { leases, valuation }: Contracts,
  leaseIds: readonly bigint[],
  nowAt: bigint,
): Promise<bigint[]> {
  const areUnrated = await Promise.all(
    leaseIds.map(async (leaseId) => {
      if (leaseId === 0n) return false;
      const { lessee, isRelated } = await leases.standing(leaseId);
      const { asOfAt, maxAgeSec } = await valuation.ratingOf(lessee);
      return isRelated || asOfAt + maxAgeSec < nowAt;
    }),
  );
  return leaseIds.filter((_, index) => areUnrated[index]);
}

/** The part of a tranche that the deal's sponsor, operators and lessees hold or have posted as collateral. */
export async function insiderBps(
  contracts: Contracts,
  { address, classTokens, markets }: Pick<FacilityPlace, "address" | "classTokens" | "markets">,
  classIndex: number,
  known?: { readonly lots: readonly { leaseId: bigint; lot: { operator: string } }[] },
): Promise<number> {
  const [facility, token] = [contracts.facility(address), contracts.classToken(classTokens[classIndex]!)];
  const { lots } = known ?? (await lotsOf(contracts, address));
  const lessees = lots
    .filter(({ leaseId }) => leaseId !== 0n)
    .map(async ({ leaseId }) => (await contracts.leases.standing(leaseId)).lessee);
  const [totalShares, ...parties] = await Promise.all([
    token.totalSupply(),
    facility.sponsor(),
    answerOr(facility.borrower(), undefined),
    ...lessees,
  ]);
  const own = markets.filter(({ collateralToken }) => collateralToken === classTokens[classIndex]);
  const accounts = new Set([...parties, ...lots.map(({ lot }) => lot.operator)].filter((one) => one !== undefined));
  const held = [...accounts].flatMap((account) => [
    token.balanceOf(account),
    ...own.map(async ({ id }) => (await contracts.markets.position(id, account)).collateralShares),
  ]);
  const heldShares = sum(await Promise.all(held));
  return totalShares === 0n ? 0 : Number((heldShares * BPS) / totalShares);
}

type Drawn = Awaited<ReturnType<typeof lotsOf>>;

/** A facility's pledged lots with their leases. Until its draws are over, those that it lists. */
async function lotsOf(contracts: Contracts, address: string) {
  const state = FACILITY_STATES[Number(await contracts.facility(address).state())];
  const isDrawn = state !== "Raising" && state !== "Funding";
  const lotIds = await (isDrawn ? pledgedLots : listedLots)(contracts)(address);
  const read = async (lotId: bigint) => {
    const [lot, leaseId] = await Promise.all([contracts.registry.lot(lotId), contracts.leases.leaseOf(lotId)]);
    return { lotId, lot, leaseId };
  };
  return { isDrawn, lots: await Promise.all(lotIds.map(read)) };
}

/** A tranche's stressed cover today; null before the draws are over, and while a lot's hardware has no value. */
async function coverBpsOf(
  contracts: Contracts,
  address: string,
  classIndex: number,
  { isDrawn, lots }: Drawn,
  nowAt: number,
): Promise<number | null> {
  if (!isDrawn) return null;
  const facility = contracts.facility(address);
  const [claimAssets, couponE7, capitalAssets, fees, dateCount, rateRay, values] = await Promise.all([
    facility.claimAssets(classIndex),
    facility.couponE7(classIndex),
    facility.capitalAssets(),
    facility.fees(),
    dateCountUntil(facility, nowAt + STRESS_FEES_SEC),
    facility.asset().then((asset) => rateRayOf(contracts, asset)),
    Promise.all(lots.map((one) => agedHardwareAssets(contracts, one, nowAt))),
  ]);
  if (claimAssets === 0n) return 10_000;
  if (!values.every((assets) => assets !== null)) return null;
  const value = stressedValue({
    capital: Number(capitalAssets),
    hardware: Number(convertedAssets(sum(values), rateRay)),
    fixedFees: dateCount * Number(sum(fees.map(({ terms }) => min(terms.fixedAssets, terms.capAssets)))),
  });
  const classAssets = await facility.enforcementAssets(BigInt(Math.floor(value)));
  return stressedCoverBps(Number(classAssets[classIndex]), Number(claimAssets), couponE7);
}

/** The number of payment dates from the next one to the first that is not before a time. */
async function dateCountUntil(facility: ReturnType<Contracts["facility"]>, untilAt: number): Promise<number> {
  const nextIndex = Number(await facility.paymentCount());
  const datesAt = await Promise.all(
    Array.from({ length: MOST_DATES }, (_, index) => facility.paymentAt(nextIndex + index)),
  );
  return 1 + datesAt.filter((dateAt) => dateAt < untilAt).length;
}

/** The exit value of a lot's hardware at the end of the stress, in dollars; null if it has no current value. */
async function agedHardwareAssets({ valuation }: Contracts, { lotId, lot }: Drawn["lots"][number], nowAt: number) {
  const [{ exitAssets, entryAssets }, curve] = await Promise.all([
    valuation.lotAssets(lotId),
    valuation.curve(lot.modelId),
  ]);
  if (entryAssets === 0n) return null;
  const ageing = { commissionedAt: Number(lot.commissionedAt), residualBps: [...curve.residualBps].map(Number) };
  const leftPart = residualAt(ageing, nowAt + STRESS_SEC) / residualAt(ageing, nowAt);
  return BigInt(Math.floor(Number(exitAssets) * leftPart));
}
