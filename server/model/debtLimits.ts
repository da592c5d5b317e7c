import { max, min, minus, sum } from "../protocol/bigints.ts";
import { counted } from "../protocol/plural.ts";
import { Refusal } from "../protocol/refusal.ts";
import { DAY_SEC, YEAR_SEC } from "../protocol/seconds.ts";
import { BPS } from "../protocol/units.ts";
import { dateAt } from "./dates.ts";
import { MIN_AUCTION_DAYS, MIN_FLOOR_BPS } from "./deal/sale.ts";
import { countDates, deductFees, discountTo, measureGap, type Gap, type GapInputs } from "./loanGap.ts";
import { dayText, wholeText } from "./risk/figureWords.ts";
import { ceilDiv, leftAfter, scheduleOf } from "./schedule.ts";
import type { FacilityTerms } from "./types.ts";

// The limits on a new deal's debt that no contract can enforce. A deal file and a call to the factory are both judged
// here, so each way of creating a facility refuses the same deals.

export const [MAX_LTV_BPS, MAX_CURE_DAYS] = [12_000, 120];
/** The largest debt that passes is found to this many parts of the written one, and shown with three digits. */
const PART_COUNT = 2n ** 16n;

/** A lot of a new deal. Amounts are base units of the deal's token. */
export interface OfferedLot {
  readonly bookAssetsAt: (timeAt: bigint) => bigint;
  /** The months that its listed lease must pay, after the largest credits. */
  readonly rents: GapInputs["rents"];
  /** All months for which that lease can keep the lot from a buyer, with its renewal. */
  readonly boundMonths: GapInputs["rents"];
  readonly isRated: boolean;
  /** The price of that lease's option, without any rent that `rents` has too. */
  readonly optionAssets: bigint | undefined;
}

/** A deal before its raise. */
export interface Offer {
  readonly terms: FacilityTerms;
  readonly isLoan: boolean;
  readonly fundedAt: bigint;
  readonly lots: readonly OfferedLot[];
  /** The longest time that a listed lease allows for paying and curing an invoice. */
  readonly unpaidSec: bigint;
  /** By senior class: the rate that is expected of its floating index; 0 for a fixed coupon. */
  readonly indexBps: readonly bigint[];
  readonly currency: { readonly code: string; readonly decimalCount: number };
}

/** What is wrong with the debt of a new deal. The facts `en` and `ja` give the figure that fails, and what would pass. */
export function judgeDebt(offer: Offer, acceptedGapAssets = 0n): Refusal[] {
  if (!offer.isLoan) return judgeListedRent(offer);
  return [...judgeDelays(offer), ...judgeGap(offer, acceptedGapAssets)];
}

/** The largest gap of a new loan, if its tranches, their balloons and its reserve were so many parts of their size. */
export function measureOfferedGap(offer: Offer, partCount = PART_COUNT): Gap {
  const { terms, fundedAt, lots } = offer;
  return measureGap({
    terms,
    fromAt: fundedAt,
    nextIndex: 0,
    ...scaleDebt(terms, partCount),
    ...sumSecurity(terms, lots),
  });
}

/** What lots give a loan's lenders. */
export function sumSecurity(
  terms: FacilityTerms,
  lots: readonly OfferedLot[],
): Pick<GapInputs, "bookAssetsAt" | "rents"> {
  const rents = lots.map((lot) => (lot.isRated ? lot.rents : []));
  return {
    bookAssetsAt: (saleAt) => sum(lots.map((lot, index) => countHardware(terms, lot, rents[index]!, saleAt))),
    rents: rents.flat(),
  };
}

/**
 * What a lot brings in a sale, beside the `firm` rent, which is counted already. Its listed lessee chooses what is least:
 * it can leave the lot, take it at its option's price, or keep it from the buyer until any month of the lease.
 */
function countHardware(terms: FacilityTerms, lot: OfferedLot, firm: OfferedLot["rents"], saleAt: bigint): bigint {
  const discount = discountTo(terms, saleAt);
  const netBps = minus(BPS, sum(terms.fees.map(({ collectionsBps }) => collectionsBps)));
  const firmUntilAt = firm.at(-1)?.endAt ?? 0n;
  const bookAssets = lot.bookAssetsAt(saleAt);
  let leastAssets = min(bookAssets, lot.optionAssets ?? bookAssets);
  let rentAssets = -sum(firm.map(({ endAt, assets }) => (endAt > saleAt ? discount(assets, endAt) : 0n)));
  for (const { endAt, assets } of lot.boundMonths) {
    if (endAt <= saleAt) continue;
    rentAssets += discount(assets, endAt);
    if (endAt < firmUntilAt) continue;
    leastAssets = min(leastAssets, discount(lot.bookAssetsAt(endAt), endAt) + (rentAssets * netBps) / BPS);
  }
  return leastAssets;
}

/** The largest debt of a loan's shape that has no gap, rounded down; 0 if there is none. */
export function findGaplessDebt(offer: Offer): bigint {
  return findLargestDebt(offer, (partCount) => measureOfferedGap(offer, partCount).assets <= 0n);
}

/** What a gap means for the lenders. `amount` is its size in words. */
export function describeGap(amount: string): { en: string; ja: string } {
  return {
    en: `This loan has a gap of up to ${amount}. If the borrower stops paying or diverts its revenue, the lenders can lose that much, even if the hardware is sold at book value. They lose more in a weak market. No covenant prevents this.`,
    ja: `この融資には最大${amount}の担保不足があります。借り手が支払いを止めるか収入を流用した場合、ハードウェアを簿価で売却できても、貸し手はこの額を失うことがあります。市況が悪ければ損失はさらに大きくなります。コベナンツでは防げません。`,
  };
}

/** The gap's time until a sale holds only within these limits. */
function judgeDelays({ terms: { covenants, auction }, unpaidSec }: Offer): Refusal[] {
  const unpaidDays = Math.ceil(Number(unpaidSec) / DAY_SEC);
  const [ltv, cureDays] = [Number(covenants.maxLtvBps) / 100, Math.ceil(Number(covenants.covenantCureSec) / DAY_SEC)];
  const most = MAX_LTV_BPS / 100;
  const [floor, auctionDays] = [Number(auction.floorBps) / 100, Math.ceil(Number(auction.durationSec) / DAY_SEC)];
  return [
    (ltv === 0 || ltv > most) &&
      new Refusal("Deal_LtvLimit", {
        en: `The loan ${ltv === 0 ? "has no limit on its loan to value" : `may reach a loan to value of ${ltv}%`}, so the agent could not enforce it in time while its hardware loses value. Set covenants.maxLtv to ${most}% or less, but not to 0.`,
        ja: `この融資は${ltv === 0 ? "LTVの上限がない" : `LTVの上限が${ltv}%である`}ため、ハードウェアの価値が下がっても担保エージェントの実行が間に合いません。covenants.maxLtvを${most}%以下（0以外）にしてください。`,
      }),
    cureDays > MAX_CURE_DAYS &&
      new Refusal("Deal_LongCure", {
        en: `The borrower has ${cureDays} days to cure a breach, in which the agent cannot enforce the loan. Set covenants.covenantCureDays to ${MAX_CURE_DAYS} or less.`,
        ja: `コベナンツ違反の是正期間が${cureDays}日あり、その間は担保エージェントが実行できません。covenants.covenantCureDaysを${MAX_CURE_DAYS}以下にしてください。`,
      }),
    unpaidDays > MAX_CURE_DAYS &&
      new Refusal("Deal_LongLeaseCure", {
        en: `A listed lessee has ${unpaidDays} days to pay and to cure an invoice, so it could keep its lot from a buyer without paying. List a lease whose dueDays and cureDays are ${MAX_CURE_DAYS} or less together.`,
        ja: `対象リースの支払期限と是正期間が合計${unpaidDays}日あり、リース先は支払わないままロットを買い手に渡さずにおけます。dueDaysとcureDaysの合計が${MAX_CURE_DAYS}以下のリースを対象にしてください。`,
      }),
    (auction.durationSec > MIN_AUCTION_DAYS * DAY_SEC || auction.floorBps > MIN_FLOOR_BPS) &&
      new Refusal("Deal_SlowAuction", {
        en: `The agent could lower an auction's price only to ${floor}% in ${counted(auctionDays, "day")}, so the price would trail the ageing hardware while the lenders wait. Set auction.days to ${MIN_AUCTION_DAYS} and auction.floorBps to ${MIN_FLOOR_BPS / 100}%, or leave both out.`,
        ja: `担保エージェントはオークションの価格を${auctionDays}日間で${floor}%までしか下げられず、価格がハードウェアの減価に追いつきません。auction.daysを${MIN_AUCTION_DAYS}、auction.floorBpsを${MIN_FLOOR_BPS / 100}%にするか、どちらも省いてください。`,
      }),
  ].filter((refusal) => refusal !== false);
}

function judgeGap(offer: Offer, acceptedAssets: bigint): Refusal[] {
  const gap = measureOfferedGap(offer);
  if (gap.assets <= acceptedAssets) return [];
  const money = (assets: bigint) => showUp(offer, assets);
  const [amount, day] = [money(gap.assets), dayText(gap.at)];
  const dayCount = Number(gap.saleSec / BigInt(DAY_SEC));
  const owed = money(gap.debtAssets + gap.interestAssets);
  const cover = money(minus(gap.debtAssets + gap.interestAssets, gap.assets));
  const field = `"acceptedGap": "${ceilDiv(gap.assets, unitOf(offer))}"`;
  const lower = describeLowerDebt(offer, findGaplessDebt(offer));
  const isUnrated = offer.lots.some(({ rents, isRated }) => !isRated && rents.length > 0);
  const isFloating = offer.terms.classes.some(({ floating }) => floating !== undefined);
  const others = [
    isUnrated && {
      en: " Or have the lessees rated, so that their rent counts.",
      ja: "リース先が格付けを取得すれば、その賃料も算入されます。",
    },
    isFloating && {
      en: " A floating coupon counts at its cap, so a lower floating.cap helps too.",
      ja: "変動金利は上限で計算するため、floating.capを下げることも有効です。",
    },
  ].filter((remedy) => remedy !== false);
  const remedy = (language: "en" | "ja") => [lower, ...others].map((one) => one[language]).join("");
  return [
    new Refusal("Deal_Gap", {
      en: `The loan has a gap of ${amount}${acceptedAssets > 0n ? `, but only ${money(acceptedAssets)} is accepted` : ""}. If the borrower stops paying on ${day}, it owes ${owed} at a sale ${counted(dayCount, "day")} later, and the reserve, the hardware and rated lessees' listed rent cover ${cover}. ${remedy("en")} To go on with the gap, write ${field} into the deal file and submit it as an application; its prospectus then states the gap first.`,
      ja: `この融資には${amount}の担保不足があります${acceptedAssets > 0n ? `が、承諾済みの額は${money(acceptedAssets)}です` : ""}。借り手が${day}に支払いを止めると、${dayCount}日後の売却時の債務は${owed}となり、準備金、ハードウェア、格付けのあるリース先の対象賃料で賄えるのは${cover}です。${remedy("ja")}担保不足のまま進めるには、案件ファイルに${field}と記載して申請してください。目論見書の冒頭に担保不足が記載されます。`,
    }),
  ];
}

function judgeListedRent(offer: Offer): Refusal[] {
  const unpaidAssets = measureUnpaid(offer, PART_COUNT);
  if (unpaidAssets === 0n) return [];
  const amount = showUp(offer, unpaidAssets);
  const largestAssets = findLargestDebt(offer, (partCount) => measureUnpaid(offer, partCount) === 0n);
  const remedy = largestAssets === 0n ? describeLongerLeases(offer) : describeLowerDebt(offer, largestAssets);
  return [
    new Refusal("Deal_UnlistedRent", {
      en: `The purchase's debt needs rent that no listed lease promises: the listed rent and the reserve leave ${amount} unpaid, even if the hardware pays the last instalment as far as it can. ${remedy.en}`,
      ja: `この買取の債務は、対象リースにない賃料を必要とします。最終回の元本にハードウェアの価値を充てても、対象賃料と準備金では${amount}が未払いになります。${remedy.ja}`,
    }),
  ];
}

/** The equity keeps what a date does not need, so no smaller debt helps the dates after the last rent. */
function describeLongerLeases({ terms, lots, fundedAt }: Offer): { en: string; ja: string } {
  const rentUntil = dayText(lots.flatMap(({ rents }) => rents.map(({ endAt }) => endAt)).reduce(max, fundedAt));
  const debtUntil = dayText(dateAt(terms, countDates(terms) - 1));
  return {
    en: `The firm rent ends on ${rentUntil}, and the debt on ${debtUntil}. List leases that pay more than the fees until then, or shorten the debt's term.`,
    ja: `確定した賃料は${rentUntil}に終わりますが、債務は${debtUntil}まで続きます。その日まで手数料を上回る賃料があるリースを対象にするか、返済期間を短くしてください。`,
  };
}

/**
 * What the senior classes are still owed after their term and all listed rent. Each date pays what the schedules ask,
 * with any arrears, and the equity keeps the rest. The hardware counts only for the last instalments.
 */
function measureUnpaid({ terms, fundedAt, lots, indexBps }: Offer, partCount: bigint): bigint {
  const { seniors, reserveAssets } = scaleDebt(terms, partCount);
  const debts = seniors.map(({ outstandingAssets }) => outstandingAssets);
  const dateCount = countDates(terms);
  let rents = lots.flatMap((lot) => lot.rents);
  for (let index = 0, fromAt = fundedAt; index < dateCount || rents.length > 0; index++) {
    const dueAt = dateAt(terms, index);
    let cashAssets = max(0n, deductFees(terms, sum(rents.map(({ endAt, assets }) => (endAt <= dueAt ? assets : 0n)))));
    rents = rents.filter(({ endAt }) => endAt > dueAt);
    for (const [place, { schedule }] of seniors.entries()) {
      const yearly = debts[place]! * (terms.classes[place]!.couponBps + (indexBps[place] ?? 0n));
      const owedAssets = debts[place]! + (yearly * minus(dueAt, fromAt)) / (BPS * BigInt(YEAR_SEC));
      const paidAssets = min(cashAssets, minus(owedAssets, leftAfter(schedule, index)));
      debts[place] = owedAssets - paidAssets;
      cashAssets -= paidAssets;
    }
    fromAt = dueAt;
  }
  const lastAssets = sum(seniors.map(({ schedule }) => leftAfter(schedule, schedule.leftAssets.length - 2)));
  const hardwareAssets = sum(lots.map((lot) => countHardware(terms, lot, lot.rents, dateAt(terms, dateCount - 1))));
  return minus(sum(debts), reserveAssets + min(lastAssets, hardwareAssets));
}

function scaleDebt(terms: FacilityTerms, partCount: bigint): Pick<GapInputs, "seniors" | "reserveAssets"> {
  const scale = (assets: bigint) => (assets * partCount) / PART_COUNT;
  return {
    seniors: terms.classes.slice(0, -1).map((one) => ({
      outstandingAssets: scale(one.targetAssets),
      schedule: scheduleOf(one, scale(one.targetAssets)),
    })),
    reserveAssets: scale(terms.initialReserveAssets),
  };
}

/** A reserve shrinks with the debt here. If a file states its amount, the same debt passes all the more. */
function findLargestDebt(offer: Offer, passes: (partCount: bigint) => boolean): bigint {
  let [low, high] = [0n, PART_COUNT + 1n];
  while (high - low > 1n) {
    const middle = (low + high) / 2n;
    [low, high] = passes(middle) ? [middle, high] : [low, middle];
  }
  const debtAssets = sum(scaleDebt(offer.terms, low).seniors.map(({ outstandingAssets }) => outstandingAssets));
  const step = unitOf(offer) * 10n ** BigInt(Math.max(0, String(debtAssets / unitOf(offer)).length - 3));
  return debtAssets - (debtAssets % step);
}

function describeLowerDebt(offer: Offer, debtAssets: bigint): { en: string; ja: string } {
  if (debtAssets === 0n)
    return {
      en: "No smaller debt of this shape passes, so shorten its term or lower the fixed fees.",
      ja: "同じ返済条件では債務を減らしても基準を満たしません。期間を短くするか、固定手数料を下げてください。",
    };
  const amount = showUp(offer, debtAssets);
  return {
    en: `Lower the debt to ${amount}, with each tranche and balloon in proportion.`,
    ja: `各トランシェとバルーンを比例して減らし、債務を${amount}にしてください。`,
  };
}

function unitOf({ currency }: Offer): bigint {
  return 10n ** BigInt(currency.decimalCount);
}

/** An amount in whole tokens, rounded up. */
export function showUp(offer: Offer, assets: bigint): string {
  return wholeText(Number(ceilDiv(assets, unitOf(offer))), offer.currency.code);
}
