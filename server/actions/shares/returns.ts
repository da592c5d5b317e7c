import { returnsOf } from "../../model/buying.ts";
import { WORST_WORDS } from "../../model/call/worstWords.ts";
import { BPS } from "../../protocol/units.ts";
import type { Facility } from "../../schemas/api.ts";
import type { CalendarDate } from "../../schemas/facilities.ts";
import type { EquityOutcomes } from "../../schemas/outcomes.ts";
import type { FacilityValue } from "../../schemas/values.ts";
import { LOSS_WORDS } from "../../wording/lossWords.ts";
import { RAISE_WORDS } from "../../wording/raiseWords.ts";
import type { ActionContext, Effect, Plan } from "../action.ts";
import { earlyExitWarnings } from "../earlyExit.ts";
import { figureText, percent, price, time, type Text } from "../figures.ts";

// Tells whoever buys or subscribes the yield and the loss at their price. A buyer also learns what the shares will
// be valued at, and a subscriber the wait.

/** A value that is at least so far below the price gets a sentence. */
const FALL_BPS = 100n;

const WORDS = {
  yield: { en: "Yield a year, compounded", ja: "年利回り（複利）" },
  waited: { en: "Yield if the raise lasts until its deadline", ja: "申込期限まで募集が続く場合の年利回り" },
  unwaited: { en: "Yield without the wait", ja: "募集期間を除いた年利回り" },
  baseWaited: { en: "Base case if the raise lasts until its deadline", ja: "申込期限まで募集が続く場合の想定年率" },
  canLose: {
    en: "A lower price for the GPUs can still bring a loss.",
    ja: "GPUの売却価格が想定を下回れば、損失が生じることがあります。",
  },
  today: {
    en: "Unless they name the deadline, the equity's figures assume that the raise ends today. Nothing is promised.",
    ja: "劣後持分の数値は、特に記載がなければ本日募集が終了する前提であり、保証されません。",
  },
  value: { en: "Value of a share in Portfolio", ja: "ポートフォリオでの評価単価" },
  fall: (part: string) => ({
    en: `Portfolio will show these shares ${part} below your price. It values shares after safety discounts.`,
    ja: `ポートフォリオでは、この持分は購入価格より${part}低く表示されます。評価単価は掛目後の値です。`,
  }),
  drawn: {
    en: "Once the money is drawn, Portfolio values these shares after safety discounts, which can be far below your price.",
    ja: "資金の引出後、ポートフォリオではこの持分を掛目後の値で評価するため、購入価格を大きく下回ることがあります。",
  },
  askPortal: {
    en: "Add --api to see the deadline, the yield with this wait, and the loss.",
    ja: "--api を指定すると、申込期限、募集期間を含む利回り、損失率を表示します。",
  },
};

interface Bought {
  readonly facility: string;
  readonly classIndex: number;
  /** The price of one share with accrued interest. */
  readonly dirtyWad: bigint;
  readonly isSubscription?: boolean;
}

/** A figure that the portal does not give is shown as unknown, and does not prevent the purchase. */
export async function withReturns({ api }: Pick<ActionContext, "api">, bought: Bought, plan: Plan): Promise<Plan> {
  const read = async <Answer>(part: string) =>
    await api?.request<Answer>("GET", `v1/facilities/${bought.facility}${part}`).catch(() => undefined);
  const [facility, value, dates, outcomes] = await Promise.all([
    read<Partial<Facility>>(""),
    read<FacilityValue>("/value"),
    read<{ items: CalendarDate[] }>("/calendar"),
    read<EquityOutcomes>("/outcomes"),
  ]);
  const of = facility?.classes?.[bought.classIndex];
  const isEquity = of?.kind === "Residual";
  const waits = bought.isSubscription === true || facility?.state === "Raising";
  const warnings = [...(plan.warnings ?? []), ...(bought.isSubscription ? [waitText(facility?.raiseUntilAt)] : [])];
  if (api === undefined) return { ...plan, warnings: [...warnings, WORDS.askPortal] };

  const market = value && dates && { facility: facility as Facility, value, calendar: dates.items };
  const returns = of && market && returnsOf(market, of, outcomes, bought.dirtyWad);
  const { Base: base, Default: stopped, Leaving: left } = returns?.results ?? {};
  const digitCount = isEquity ? 1 : 2;
  const rows: Effect[] = [];
  if (waits) rows.push(rowOf(isEquity ? WORDS.baseWaited : WORDS.waited, returns?.waitedYieldBps, digitCount));
  // The plan for a callable purchase has the base yield already, beside its yield to worst.
  if (!plan.effects.some(({ label }) => label === WORST_WORDS.base)) {
    const label = isEquity ? WORST_WORDS.base : waits ? WORDS.unwaited : WORDS.yield;
    rows.push(rowOf(label, base?.multipleBps === 0 ? -base.lossBps : returns?.yieldBps, digitCount));
  }
  rows.push({
    ...rowOf(LOSS_WORDS.Default, stopped && -stopped.lossBps, 1),
    tone: stopped?.lossBps === 0 ? undefined : "bad",
  });
  if (of !== undefined) {
    const unit = { symbol: facility!.assetSymbol!, decimalCount: facility!.assetDecimalCount! };
    const exits = await earlyExitWarnings(api, bought.facility, unit);
    warnings.unshift(...exits);
    if (exits.length > 0 && left !== undefined && left.lossBps > 0)
      rows.push({ ...rowOf(isEquity ? LOSS_WORDS.Leaving : LOSS_WORDS.leavingOfOwed, -left.lossBps, 1), tone: "bad" });
  }
  if (waits && isEquity) warnings.push(WORDS.today);
  if (bought.isSubscription === true && isEquity) warnings.push(WORDS.drawn);
  if (!waits) {
    const worth = value?.classes[bought.classIndex];
    const exitWad = worth?.isUsable === true && worth.exitPriceWad !== null ? BigInt(worth.exitPriceWad) : undefined;
    const symbol = facility?.assetSymbol ?? "";
    rows.push({ label: WORDS.value, after: exitWad === undefined ? WORST_WORDS.unknown : price(exitWad, { symbol }) });
    const fallBps = exitWad === undefined || bought.dirtyWad === 0n ? 0n : BPS - (exitWad * BPS) / bought.dirtyWad;
    if (fallBps >= FALL_BPS) warnings.push(WORDS.fall(figureText(percent(fallBps, 1))));
  }
  // No loss in one scenario must not read as no risk.
  if (stopped?.lossBps === 0) warnings.push(WORDS.canLose);
  const wait = { raiseUntilAt: facility?.raiseUntilAt ?? null, waitedYieldBps: returns?.waitedYieldBps ?? null };
  return { ...plan, effects: [...plan.effects, ...rows], warnings, preview: { ...plan.preview, ...(waits && wait) } };
}

export function waitText(raiseUntilAt: string | undefined): Text {
  const { en, ja } = RAISE_WORDS.waiting(raiseUntilAt && figureText(time(BigInt(raiseUntilAt))));
  return { en: `${en} ${RAISE_WORDS.refund.en}`, ja: ja + RAISE_WORDS.refund.ja };
}

function rowOf(label: Text, bps: number | null | undefined, digitCount: number): Effect {
  return { label, after: typeof bps === "number" ? percent(BigInt(bps), digitCount) : WORST_WORDS.unknown };
}
