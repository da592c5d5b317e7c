import { dataSlice } from "ethers";

import type { Lender } from "../../model/financing/advance.ts";
import { lacksWorkout } from "../../older/marks.ts";
import { sum } from "../../protocol/bigints.ts";
import { answerOr } from "../../protocol/contracts.ts";
import { ltvBpsOf } from "../../protocol/cover.ts";
import { lotValueOf } from "../../protocol/lotValue.ts";
import { counted } from "../../protocol/plural.ts";
import type { ActionContext, Call, Effect } from "../action.ts";
import { amount, figureText, percent, price, type Figure, type Text } from "../figures.ts";
import { lendersOf } from "../operator/lenders.ts";
import { pledgedLots } from "../pledgedLots.ts";
import { folded } from "../ranks.ts";
import { unitOf } from "../stablecoin/wallet.ts";
import { whatIf } from "./whatIf.ts";

// What a new input of the valuation does to each facility. Both sides are fresh appraisals at the same block.

/** A facility's exit values. A figure is null where the contracts have none. */
export interface Marks {
  readonly valueAssets: bigint;
  readonly ltvBps: bigint | null;
  readonly lotsAssets: readonly (bigint | null)[];
  readonly pricesWad: readonly (bigint | null)[];
}

export interface Impact {
  readonly facility: string;
  /** The lots of `lotsAssets`. */
  readonly lotIds: readonly bigint[];
  readonly before: Marks;
  readonly after: Marks;
}

/** Each lot that is shown is valued a second time, and a node limits the gas of one request. */
const SHOWN_LOT_COUNT = 10;

const WORDS = {
  lot: (lotId: bigint) => ({ en: `Value of lot ${lotId}`, ja: `ロット${lotId}の評価額` }),
  value: (name: string) => ({ en: `Collateral value of ${name}`, ja: `${name}の担保価値` }),
  ltv: (limit: string) => ({
    en: `Loan to value after haircuts (limit ${limit})`,
    ja: `掛目後のLTV（上限${limit}）`,
  }),
  freeLtv: { en: "Loan to value (no limit)", ja: "LTV（上限なし）" },
  price: (symbol: string) => ({ en: `Value of one ${symbol} after haircuts`, ja: `${symbol}の掛目後の評価単価` }),
  noPrice: { en: "no price", ja: "価格なし" },
  none: {
    en: "This concerns no pledged lot, so no facility's value changes today.",
    ja: "担保提供中のロットには関係しないため、現時点で案件の評価額は変わりません。",
  },
  unknown: (name: string) => ({
    en: `The effect on ${name} is not known, because the node could not simulate the change. Try again with a node that has state overrides for eth_call.`,
    ja: `ノードが変更を試算できなかったため、${name}への影響は不明です。eth_callの状態上書きに対応したノードで再度お試しください。`,
  }),
  more: (name: string, count: number) => ({
    en: `The table shows ${SHOWN_LOT_COUNT} of the ${counted(count, "lot")} concerned in ${name}. Its other figures include all of them.`,
    ja: `${name}の対象ロット${count}件のうち${SHOWN_LOT_COUNT}件を表示しています。他の数値はすべてのロットを含みます。`,
  }),
  breach: (name: string) => ({
    en: `${name} would be above its limit on loan to value. That traps its cash, and allows early amortisation after the cure period.`,
    ja: `${name}はLTVの上限を超えます。資金が留保され、治癒期間の後は早期償還が可能になります。`,
  }),
};

/** The effect of a call on every facility that has a lot which it concerns. */
export async function impactOf(context: ActionContext, change: Call, concerns: (lotId: bigint) => Promise<boolean>) {
  const [impacts, effects, warnings]: [Impact[], Effect[], Text[]] = [[], [], []];
  for (const lender of await lendersOf(context)) {
    const pledgedIds = await pledgedLots(context.contracts)(lender.address);
    const areConcerned = await Promise.all(pledgedIds.map(concerns));
    const lotIds = pledgedIds.filter((_, index) => areConcerned[index]);
    if (lotIds.length === 0) continue;
    const impact = await impactOn(context, lender, change, pledgedIds, lotIds.slice(0, SHOWN_LOT_COUNT));
    if (impact === undefined) {
      warnings.push(WORDS.unknown(lender.name));
      continue;
    }
    const { maxLtvBps } = await context.contracts.facility(lender.address).covenants();
    const isBreach = maxLtvBps > 0n && (impact.after.ltvBps === null || impact.after.ltvBps > maxLtvBps);
    impacts.push(impact);
    effects.push(...(await effectsOf(context, lender, impact, maxLtvBps)));
    if (isBreach) warnings.push(WORDS.breach(lender.name));
    if (lotIds.length > SHOWN_LOT_COUNT) warnings.push(WORDS.more(lender.name, lotIds.length));
  }
  return { impacts, effects, warnings: impacts.length + warnings.length === 0 ? [WORDS.none] : warnings };
}

async function impactOn(
  context: ActionContext,
  { address, asset }: Lender,
  change: Call,
  pledgedIds: bigint[],
  shownIds: bigint[],
): Promise<Impact | undefined> {
  const { valuation, vault } = context.contracts;
  const facility = context.contracts.facility(address);
  // The first version values no single lot, and has no price of 0.
  const lotValue = await answerOr(lotValueOf(valuation), undefined);
  const lotIds = lotValue === undefined ? [] : shownIds;
  const priceOf = lotValue === undefined ? valuation.classPriceWad : valuation.exitPriceWad;
  const valueLot = vault !== undefined && (await lacksWorkout("vault", vault)) ? "appraise" : "appraiseBeforeFixedFees";
  const classes = Array.from({ length: Number(await facility.classCount()) }, (_, index) => index);
  const blockTag = await context.provider.getBlockNumber();
  const owedAssets = sum(await Promise.all(classes.map((index) => facility.owedAssets(index, { blockTag }))));
  const appraising = await valuation.appraise.populateTransaction(address, pledgedIds);
  const reads = await Promise.all([
    valuation.getFunction("valueOf").populateTransaction(address),
    ...classes.map((index) => priceOf.populateTransaction(address, index)),
    ...lotIds.map((lotId) => lotValue![valueLot].populateTransaction(address, asset, [lotId])),
  ]);
  const marksAfter = async (writes: Call[]): Promise<Marks | undefined> => {
    const results = await whatIf(context, blockTag, [...writes, ...reads]);
    if (results === undefined || results.slice(0, writes.length + 1).includes(null)) return undefined;
    const [value, ...others] = results.slice(writes.length);
    const valueAssets = wordOf(value!, 0)!;
    const ltvBps = owedAssets === 0n ? 0 : ltvBpsOf(owedAssets, valueAssets);
    return {
      valueAssets,
      ltvBps: ltvBps === null ? null : BigInt(ltvBps),
      pricesWad: others.slice(0, classes.length).map((result) => wordOf(result, 0)),
      // The exit value is the second field of `Worth`.
      lotsAssets: others.slice(classes.length).map((result) => wordOf(result, 1)),
    };
  };
  const [before, after] = await Promise.all([marksAfter([appraising]), marksAfter([change, appraising])]);
  return before && after && { facility: address, lotIds, before, after };
}

function wordOf(result: string | null, index: number): bigint | null {
  return result === null ? null : BigInt(dataSlice(result, 32 * index, 32 * (index + 1)));
}

async function effectsOf(
  context: ActionContext,
  { address, asset, name }: Lender,
  { lotIds, before, after }: Impact,
  maxLtvBps: bigint,
): Promise<Effect[]> {
  const { facility, classToken } = context.contracts;
  const unit = await unitOf(context, asset);
  const symbols = await Promise.all(
    after.pricesWad.map(async (_, index) => classToken(await facility(address).classToken(index)).symbol()),
  );
  const row = (
    label: Text,
    of: (marks: Marks) => bigint | null,
    shown: (value: bigint) => Figure,
    none: Figure = null,
  ) => {
    const [old, next] = [of(before), of(after)];
    return { label, before: old === null ? none : shown(old), after: next === null ? none : shown(next) };
  };
  const money = (assets: bigint) => amount(assets, unit, 2);
  const tone = after.valueAssets < before.valueAssets ? "bad" : undefined;
  return [
    { ...row(WORDS.value(name), (marks) => marks.valueAssets, money), tone },
    ...folded(...lotIds.map((lotId, index) => row(WORDS.lot(lotId), (marks) => marks.lotsAssets[index]!, money))),
    row(maxLtvBps === 0n ? WORDS.freeLtv : WORDS.ltv(figureText(percent(maxLtvBps))), (marks) => marks.ltvBps, percent),
    ...folded(
      ...symbols.map((symbol, index) =>
        row(
          WORDS.price(symbol),
          (marks) => marks.pricesWad[index]!,
          (wad) => price(wad, unit),
          WORDS.noPrice,
        ),
      ),
    ),
  ];
}
