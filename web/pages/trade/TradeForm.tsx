import { SegmentedControl, Select, Stack, Switch, Text } from "@mantine/core";
import { Fragment, useState } from "react";
import { useSearchParams } from "wouter";
import { fillsPlan } from "../../../server/actions/fills.ts";
import { amountsAt, orderPlan } from "../../../server/actions/orders.ts";
import { planOf, priceWad, type Book, type Plan } from "../../../server/model/book.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import { sum } from "../../../server/model/waterfall.ts";
import { roundedParts } from "../../../server/wording/shownAmounts.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { AmountField, useAmountInput, type AmountInput } from "../../components/AmountField.tsx";
import { clearing } from "../../components/clearing.ts";
import { amountText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { useOwn } from "../../own.ts";
import { useWallet } from "../../wallet/wallet.tsx";
import type { SignedOffer } from "../../../server/model/offers.ts";
import { WAD_DECIMALS, type TradeFormatter } from "./tradeFormatter.tsx";
import { withResults } from "../facility/offer/purchase.ts";

const LIVES_DAYS = [1, 7, 30] as const;
const NOBODY = `0x${"00".repeat(20)}`;

interface FormProps {
  book: Book<SignedOffer>;
  formatter: TradeFormatter;
  facility: Facility;
  isBuying: boolean;
}

/** The form to buy and sell: from the book now, or by an order that waits. */
export function TradeForm({ book, formatter, facility, isBuying }: FormProps) {
  const { words, of } = formatter;
  const [search] = useSearchParams();
  const [isNow, setNow] = useState(true);
  const amount = useAmountInput(of.coin.decimalCount);
  const price = useAmountInput(WAD_DECIMALS);
  const own = useOwn(["trade", of.token], async ({ contracts, account }) => {
    const [heldShares, feeBps] = await Promise.all([
      contracts.classToken(of.token).balanceOf(account),
      contracts.exchange.feeBps(),
    ]);
    return { heldShares, feeBps };
  });
  return (
    <Stack>
      <SegmentedControl
        fullWidth
        size="xs"
        aria-label={`${words.now} / ${words.later}`}
        value={isNow ? "now" : "later"}
        onChange={(value) => setNow(value === "now")}
        data={[
          { value: "now", label: words.now },
          { value: "later", label: words.later },
        ]}
      />
      <AmountField
        label={words.amount}
        input={amount}
        unit={of.symbol}
        most={isBuying ? undefined : own?.heldShares}
        isFocused={search.has("side")}
      />
      <AmountField
        label={isNow ? words.limitPrice : words.orderPrice}
        input={price}
        unit={of.coin.unit}
        hint={isNow ? words.limitHint : words.orderPriceHint}
      />
      {isNow ? (
        <FromBook {...{ book, formatter, facility, amount, price, isBuying, own }} />
      ) : (
        <Place {...{ formatter, facility, amount, price, isBuying }} />
      )}
    </Stack>
  );
}

interface FromBookProps extends FormProps {
  amount: AmountInput;
  price: AmountInput;
  own: { feeBps: bigint } | undefined;
}

function FromBook({ book, formatter, facility, amount, price, isBuying, own }: FromBookProps) {
  const { words, of } = formatter;
  const { language } = useLanguage();
  const { account } = useWallet();
  const side = isBuying ? book.asks : book.bids;
  const plan = planOf(side, amount.units ?? 0n, price.units ?? null, own?.feeBps ?? 0n, account ?? NOBODY);
  const title = (isBuying ? words.buyTitle : words.sellTitle)(of.symbol);
  const averageWad = () => priceWad({ assets: plan.priceAssets, shares: plan.shares });
  const filling = planned(title, async (context) => {
    const filled = await fillsPlan(context, plan.fills, formatter.quote);
    return isBuying ? await withResults(filled, facility, of.token, averageWad()) : filled;
  });
  const missing = `${amountText(plan.missingShares, of.coin.decimalCount, language)} ${of.symbol}`;
  return (
    <>
      {amount.units !== undefined && (
        <div aria-live="polite">
          {plan.shares > 0n && (
            <dl className="pairs">
              <dt>{words.averagePrice}</dt>
              <dd>{formatter.price(averageWad())}</dd>
              <Total {...{ plan, formatter, isBuying }} />
            </dl>
          )}
          {plan.missingShares > 0n && (
            <Text size="sm" className="warn" mt={4}>
              {words.missing(missing)}
            </Text>
          )}
        </div>
      )}
      <ActionButton
        action={clearing(filling, amount, price)}
        disabled={plan.shares === 0n || (price.units === undefined && price.text.trim() !== "")}
        fullWidth
      >
        {title}
      </ActionButton>
    </>
  );
}

/** What a trade costs or brings, with its parts. The book lacks accrued interest, so the exchange is asked, as in the dialog. */
function Total({ plan, formatter, isBuying }: Pick<FormProps, "formatter" | "isBuying"> & { plan: Plan<SignedOffer> }) {
  const { words, of, cash } = formatter;
  const taken = plan.fills.map(({ offer, fillShares }) => `${offer.orderHash} ${fillShares}`);
  const accruedAssets = useOwn(["accrued", ...taken], async ({ contracts: { exchange } }) => {
    const quotes = await Promise.all(
      plan.fills.map(({ offer, fillShares }) => exchange.quote(offer.order, fillShares)),
    );
    return sum(quotes.map((quote) => quote.accruedAssets));
  });
  const parts = roundedParts(
    [plan.priceAssets, accruedAssets ?? 0n, ...(isBuying ? [] : [-plan.feeAssets])],
    of.coin.decimalCount,
  );
  const labels = [words.priceAssets, words.accruedAssets, ...(isBuying ? [words.pays] : [words.fee, words.gets])];
  return [...parts, sum(parts)].map((assets, place) => (
    <Fragment key={labels[place]}>
      <dt>{labels[place]}</dt>
      <dd>{place > 0 && accruedAssets === undefined ? "—" : cash(assets)}</dd>
    </Fragment>
  ));
}

function Place({ formatter, facility, amount, price, isBuying }: Omit<FromBookProps, "book" | "own">) {
  const { words, of } = formatter;
  const [days, setDays] = useState<number>(LIVES_DAYS[1]);
  const [hasAccrued, setAccrued] = useState(true);
  const placing = planned(words.placeTitle(of.symbol), async (context) => {
    const placement = {
      shareToken: of.token,
      asset: of.asset,
      ...amountsAt(amount.units ?? 0n, price.units ?? 0n, !isBuying, hasAccrued),
      dayCount: BigInt(days),
      maxFeeBps: await context.contracts.exchange.MAX_FEE_BPS(),
    };
    const order = await orderPlan(context, placement, { quoter: formatter.quote });
    return isBuying ? await withResults(order, facility, of.token, price.units ?? 0n) : order;
  });
  return (
    <>
      <Select
        label={words.expires}
        data={LIVES_DAYS.map((count) => ({ value: String(count), label: words.days(count) }))}
        value={String(days)}
        onChange={(value) => setDays(Number(value ?? LIVES_DAYS[1]))}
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
        fullWidth
      >
        {words.later}
      </ActionButton>
    </>
  );
}
