import type { TransactionReceipt } from "ethers";

import type { PlainEvent } from "../../protocol/plainEvent.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import type { ActionContext, Call, Effect, Plan } from "../action.ts";
import { amount, figureText, type Figure, type Text } from "../figures.ts";
import { listEvents } from "../receipts.ts";
import { shownPrice } from "../../wording/shownAmounts.ts";
import { period } from "../quantities.ts";
import { approvalSteps, demandHeld, holdingOf, walletEffect } from "../stablecoin/wallet.ts";

// What the plans of the compute market have in common: paying, and the figures of hours.

export const LABELS = {
  gpus: { en: "GPUs", ja: "GPU数" },
  hourCount: { en: "Hours", ja: "時間数" },
  period: { en: "Period", ja: "期間" },
  start: { en: "Start", ja: "開始" },
  end: { en: "End", ja: "終了" },
  price: { en: "Price per GPU-hour", ja: "GPU時間あたりの価格" },
  maxPrice: { en: "Highest price per GPU-hour", ja: "GPU時間あたりの上限価格" },
  penalty: { en: "Penalty", ja: "違約金" },
  allocation: { en: "Allocation", ja: "割り当て" },
  accessKey: { en: "Public SSH key", ja: "SSH公開鍵" },
} as const;

const MARKET = { en: "the compute market", ja: "GPU時間市場" };

interface Draft extends Omit<Plan, "steps"> {
  /** None of them depends on another. */
  readonly calls: readonly Call[];
  /** What the calls take from the wallet; below zero, what they pay into it. */
  readonly paidAssets?: bigint;
  /** The most that they may take, if the price can move. */
  readonly mostAssets?: bigint;
  /** The parts of a call that pays for them one by one. Without an approval, a trial of the whole ends at the first. */
  readonly parts?: readonly Call[];
}

/** The plan for some calls, with the approval that they need. */
export async function marketPlan(context: ActionContext, title: Text, draft: Draft): Promise<Plan> {
  const { calls, paidAssets = 0n, mostAssets = paidAssets, parts = calls, ...plan } = draft;
  const held = await holdingOf(context);
  demandHeld(held, paidAssets, "Compute_NoMoney");
  const approvals = await approvalSteps(context, held, mostAssets, context.deployment.addresses.compute!, MARKET);
  return {
    ...plan,
    effects: paidAssets === 0n ? plan.effects : [...plan.effects, walletEffect(held, -paidAssets)],
    steps: [...approvals, ...calls.map(({ to, data }, at) => ({ label: numbered(title, at, calls), to, data }))],
    trials: approvals.length === 0 ? calls : parts,
  };
}

/** A text for the item at a place in a list. It has a number if there are several. */
export function numbered({ en, ja }: Text, place: number, { length }: readonly unknown[]): Text {
  const number = length === 1 ? "" : `${place + 1}. `;
  return { en: number + en, ja: number + ja };
}

/** The arguments of the market's events of one name. */
export function eventsIn<Name extends PlainEvent<"compute">["name"]>(
  context: ActionContext,
  receipts: readonly TransactionReceipt[],
  name: Name,
) {
  const events = listEvents(context, receipts, "compute").filter((event) => event.name === name);
  return events.map(({ args }) => args) as Extract<PlainEvent<"compute">, { name: Name }>["args"][];
}

interface Hours {
  readonly fromAt: bigint;
  readonly untilAt: bigint;
}

/** The GPU-hours of so many GPUs. */
export function unitsOf({ fromAt, untilAt }: Hours, gpuCount: bigint): bigint {
  return ((untilAt - fromAt) / HOUR_SEC) * gpuCount;
}

/** The price of a GPU-hour, which needs more digits than other amounts. */
export function hourPrice({ asset }: Pick<ActionContext, "asset">, assets: bigint): Figure {
  return amount(shownPrice(assets, asset.decimalCount), asset, 4);
}

/** So many GPUs for some hours at a price. */
export function hoursEffect(context: ActionContext, hours: Hours, gpuCount: bigint, priceAssets: bigint): Effect {
  const each = figureText(hourPrice(context, priceAssets));
  return { label: period(hours), after: { en: `${gpuCount} × ${each}`, ja: `${gpuCount}基 × ${each}` } };
}
