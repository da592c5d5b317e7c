import { Select, Switch } from "@mantine/core";
import { useState } from "react";
import { askingOnce } from "../../../../server/actions/askingOnce.ts";
import { firstText } from "../../../../server/actions/fields.ts";
import { amountsAt, order, orderPlan } from "../../../../server/actions/trading/orders.ts";
import { withReturns } from "../../../../server/actions/shares/returns.ts";
import { ActionButton } from "../../../action/action.tsx";
import { plannedInClass } from "../../../action/planned.tsx";
import { AmountField, useAmountInput } from "../../../components/AmountField.tsx";
import { clearing } from "../../../components/clearing.ts";
import { useWords } from "../../../language.tsx";
import { useOwn } from "../../../own.ts";
import { fullName } from "../../../parts/tranche/trancheTexts.ts";
import type { TrancheProps } from "../../../parts/tranche/useTranche.ts";
import { WAD_DECIMALS } from "../../../parts/tranche/trade/tradeFormatter.tsx";
import { tradeWords } from "../../../parts/tranche/trade/tradeWords.ts";

const LIVES_DAYS = [1, 7, 30];
const { fields } = order;

/** The form for a limit order, which waits in the book. */
export function OrderForm({ facts, of, isBuying }: TrancheProps & { isBuying: boolean }) {
  const words = useWords(tradeWords);
  const { facility } = facts;
  const place = { facility: facility.address, classIndex: of.classIndex };
  const amount = useAmountInput(facility.assetDecimalCount);
  const price = useAmountInput(WAD_DECIMALS);
  const held = useOwn(["trade", of.token], (chain) => chain.contracts.classToken(of.token).balanceOf(chain.account));
  const [days, setDays] = useState(firstText(fields.days));
  const [hasAccrued, setAccrued] = useState(firstText(fields.withAccrued) !== "");
  const named = {
    ...place,
    classIndex: BigInt(of.classIndex),
    token: of.token,
    decimalCount: facility.assetDecimalCount,
  };
  const placing = plannedInClass(words.placeTitle(fullName(facts, of)), named, async (asker) => {
    const context = askingOnce(asker);
    const placement = {
      shareToken: of.token,
      asset: await context.contracts.facility(facility.address).asset(),
      ...amountsAt(amount.units ?? 0n, price.units ?? 0n, !isBuying, hasAccrued),
      dayCount: BigInt(days),
      maxFeeBps: await fields.maxFee.read(firstText(fields.maxFee), context, {} as never),
    };
    const plan = await orderPlan(context, placement);
    return isBuying ? await withReturns(context, { ...place, dirtyWad: plan.dirtyWad }, plan) : plan;
  });
  return (
    <>
      <AmountField isLarge label={words.shares} input={amount} unit={of.symbol} most={isBuying ? undefined : held} />
      <AmountField label={words.orderPrice} input={price} unit={facility.assetSymbol} hint={words.orderPriceHint} />
      <Select
        label={words.expires}
        data={LIVES_DAYS.map((count) => ({ value: String(count), label: words.days(count) }))}
        value={days}
        onChange={(value) => setDays(value ?? days)}
        allowDeselect={false}
      />
      <Switch
        label={words.accrued}
        description={words.accruedHint}
        checked={hasAccrued}
        onChange={(event) => setAccrued(event.currentTarget.checked)}
      />
      <ActionButton
        action={clearing(placing, amount, price)}
        disabled={amount.units === undefined || price.units === undefined}
        size="md"
      >
        {words.later}
      </ActionButton>
    </>
  );
}
