import { ZeroAddress } from "ethers";

import { minus } from "../../protocol/bigints.ts";
import { answerOr } from "../../protocol/contracts.ts";
import { demand } from "../../protocol/refusal.ts";
import { stepOf, type ActionContext, type Plan } from "../action.ts";
import { addressField, optional, textField } from "../fields.ts";
import { coveringHolding, finalEffect, inCents, namedUnitOf, typedAssets } from "./amounts.ts";

// No contract makes a sponsor pay the hardware's vendor. A Safe's batch that draws and pays does both or neither.

const WORDS = {
  vendor: { en: "Vendor", ja: "販売元" },
  pay: { en: "Pay the vendor", ja: "販売元に支払う" },
  own: { en: "Of that, your own money", ja: "うち自己資金" },
  unpaid: {
    en: "This is not the lot's first draw, so the vendor is paid nothing. If an earlier attempt ended before it paid the vendor, transfer that amount yourself.",
    ja: "このロットの最初の引き出しではないため、販売元には支払われません。前回が支払いの前に中断された場合は、その額をご自身で送金してください。",
  },
};

export const VENDOR_FIELDS = {
  vendor: optional(addressField(WORDS.vendor, "address of the hardware's vendor, to pay with the lot's first draw")),
  vendorAmount: optional(
    textField(WORDS.pay, "amount to pay the vendor; your own money pays what the draw lacks", "amount"),
  ),
};

interface Draw {
  readonly facility: string;
  readonly asset: string;
  /** What this run draws, and what was drawn on the lot before. */
  readonly assets: bigint;
  readonly drawnAssets: bigint;
  readonly pay: string | undefined;
}

/** Adds the vendor's payment to the plan of a draw. Only a lot's first draw pays, so that no second run pays again. */
export async function addVendorPayment(
  context: ActionContext,
  plan: Plan,
  draw: Draw,
  { vendor, vendorAmount }: { readonly vendor?: string | undefined; readonly vendorAmount?: string | undefined },
): Promise<Plan> {
  if (vendor === undefined && vendorAmount === undefined) return plan;
  demand(vendor !== undefined && vendorAmount !== undefined && draw.pay === undefined, "Config_BadValue", {
    en: "Give --vendor and --vendor-amount together, and without --pay.",
    ja: "--vendor と --vendor-amount は、--pay なしで両方を指定してください。",
  });
  const unit = await namedUnitOf(context, draw.asset);
  const paidAssets = typedAssets(vendorAmount, unit);
  const isOther = ![ZeroAddress, draw.facility, draw.asset].some((one) => one.toLowerCase() === vendor.toLowerCase());
  demand(paidAssets > 0n && isOther, "Config_BadValue", {
    en: "Give the vendor's own address, and an amount above zero.",
    ja: "販売元自身のアドレスと、0より大きい金額を指定してください。",
  });
  if (draw.assets === 0n || draw.drawnAssets > 0n)
    return { ...plan, warnings: [...(plan.warnings ?? []), WORDS.unpaid] };
  const facility = context.contracts.facility(draw.facility);
  demand((await answerOr(facility.missingLotCount(), 0n)) <= 1n, "Operator_CannotDraw", {
    en: "The facility pays nothing until all its listed lots are drawn on. Pay the vendor with the draw on the last one.",
    ja: "すべての対象ロットで引き出すまで、案件は支払いません。最後のロットの引き出しと同時に販売元へ支払ってください。",
  });
  const ownAssets = minus(paidAssets, draw.assets + (await facility.claimableAssets(context.account)));
  await coveringHolding(context, draw.asset, ownAssets);
  const payment = context.contracts.classToken(draw.asset).transfer.populateTransaction(vendor, paidAssets);
  return {
    ...plan,
    steps: [...plan.steps, await stepOf(WORDS.pay, payment)],
    effects: [
      ...plan.effects,
      { label: WORDS.vendor, after: vendor },
      finalEffect(WORDS.pay, paidAssets, unit),
      { label: WORDS.own, after: inCents(ownAssets, unit) },
    ],
    outcome: async (receipts) => ({ ...(await plan.outcome?.(receipts)), paidAssets }),
  };
}
