import { Checkbox, Group, Stack, Tabs, Text } from "@mantine/core";
import { useState } from "react";
import type { Series } from "../../../../server/protocol/api/compute/series.ts";
import { AHEAD_HOUR_COUNT } from "../../../../server/protocol/compute/sale.ts";
import { DAY_SEC, HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import { ActionButton } from "../../../action/action.tsx";
import { AmountField, useAmountInput } from "../../../components/AmountField.tsx";
import { clearing } from "../../../components/clearing.ts";
import { Section } from "../../../components/Section.tsx";
import { useWords } from "../../../language.tsx";
import { CountField, Fields, HourField, KeyField, useCount, useHour, useKey } from "../fields.tsx";
import { marketAction, unitsOf } from "../marketAction.ts";
import { useFormatter } from "../formatter.tsx";
import { seriesWords } from "./seriesWords.ts";

const BOOK_BID_COUNT = 64;

/** The three ways to buy from a series. */
export function TradePart({ series }: { series: Series }) {
  const words = useWords(seriesWords);
  const { auction } = series;
  return (
    <Section title={words.trade}>
      <Tabs defaultValue={auction?.isOpen === true ? "bid" : "spot"} keepMounted={false}>
        <Tabs.List mb="md">
          <Tabs.Tab value="spot">{words.spot}</Tabs.Tab>
          <Tabs.Tab value="order">{words.order}</Tabs.Tab>
          {auction !== null && <Tabs.Tab value="bid">{words.bid}</Tabs.Tab>}
        </Tabs.List>
        <Tabs.Panel value="spot">
          <SpotForm series={series} />
        </Tabs.Panel>
        <Tabs.Panel value="order">
          <OrderForm series={series} />
        </Tabs.Panel>
        {auction !== null && (
          <Tabs.Panel value="bid">
            <BidForm series={series} auction={auction} />
          </Tabs.Panel>
        )}
      </Tabs>
    </Section>
  );
}

function SpotForm({ series }: { series: Series }) {
  const formatter = useFormatter();
  const { words, nextAt, period, price, cash } = formatter;
  const lastAt = Math.min(Number(series.endAt), nextAt + AHEAD_HOUR_COUNT * HOUR_SEC);
  const gpus = useCount(1, series.gpuCount);
  const start = useHour(Math.max(nextAt, Number(series.fromAt)), lastAt - HOUR_SEC);
  const end = useHour(start.at + HOUR_SEC, lastAt);
  const action = marketAction(formatter, words.buyHours, async (market) => {
    const hours = { seriesId: series.seriesId, fromAt: start.at, untilAt: end.at, gpuCount: gpus.count! };
    const { priceAssets } = await market.quote(series.seriesId, start.at, end.at);
    const paidAssets = unitsOf(hours, hours.gpuCount) * priceAssets;
    return {
      transaction: market.buy.populateTransaction([{ ...hours, maxPriceAssets: priceAssets }]),
      paidAssets,
      effects: [
        { label: period(hours), after: words.gpusAt(String(hours.gpuCount), price(priceAssets)) },
        { label: words.total, after: cash(paidAssets) },
      ],
      warnings: [words.buyWarning],
    };
  });
  return (
    <Stack>
      <Fields>
        <CountField label={words.gpus} input={gpus} />
        <HourField label={words.start} input={start} />
        <HourField label={words.end} input={end} />
      </Fields>
      <Group>
        <ActionButton action={action} disabled={gpus.count === undefined || series.state === "Upcoming"}>
          {series.state === "Upcoming" ? words.states.Upcoming : words.buyHours}
        </ActionButton>
      </Group>
    </Stack>
  );
}

function OrderForm({ series }: { series: Series }) {
  const formatter = useFormatter();
  const { words: market, money, nextAt, price, cash, time } = formatter;
  const words = useWords(seriesWords);
  const gpus = useCount(1, series.gpuCount);
  const hours = useCount(1, AHEAD_HOUR_COUNT);
  const limit = useAmountInput(money.decimalCount);
  const firstAt = Math.max(nextAt, Number(series.fromAt));
  const expiry = useHour(firstAt, Number(series.endAt), firstAt + DAY_SEC);
  const key = useKey();
  const [isAllOrNone, setAllOrNone] = useState(false);
  const { capAssets } = series.pricing;
  const action = marketAction(formatter, words.placeOrder, (contract) => {
    const [gpuCount, hourCount, maxPriceAssets] = [gpus.count!, hours.count!, limit.units!];
    const terms = { seriesId: series.seriesId, gpuCount, hourCount, maxPriceAssets, expiresAt: expiry.at, isAllOrNone };
    const paidAssets = BigInt(gpuCount * hourCount) * maxPriceAssets;
    return {
      transaction: contract.placeOrder.populateTransaction(terms, key.key!),
      paidAssets,
      effects: [
        { label: market.gpus, after: gpuCount },
        { label: market.hourCount, after: hourCount },
        { label: market.maxPrice, after: price(maxPriceAssets) },
        { label: words.expires, after: time(expiry.at) },
        { label: words.held, after: cash(paidAssets) },
      ],
      warnings: [words.orderWarning, ...(maxPriceAssets > BigInt(capAssets) ? [words.aboveCap(price(capAssets))] : [])],
    };
  });
  return (
    <Stack>
      <Text size="sm">{words.orderLead}</Text>
      <Fields>
        <CountField label={market.gpus} input={gpus} />
        <CountField label={market.hourCount} input={hours} />
        <AmountField label={market.maxPrice} input={limit} unit={money.unit} />
        <HourField label={words.expires} input={expiry} />
      </Fields>
      <KeyField input={key} />
      <Checkbox label={words.allOrNone} checked={isAllOrNone} onChange={() => setAllOrNone(!isAllOrNone)} />
      <Group>
        <ActionButton
          action={clearing(action, limit)}
          disabled={[gpus.count, hours.count, limit.units, key.key].includes(undefined)}
        >
          {words.placeOrder}
        </ActionButton>
      </Group>
    </Stack>
  );
}

function BidForm({ series, auction }: { series: Series; auction: NonNullable<Series["auction"]> }) {
  const formatter = useFormatter();
  const { words: market, money, nowAt, period, price, cash, time } = formatter;
  const words = useWords(seriesWords);
  const leastCount = Math.ceil(auction.gpuCount / BOOK_BID_COUNT);
  const gpus = useCount(leastCount, auction.gpuCount, leastCount);
  const offered = useAmountInput(money.decimalCount);
  const action = marketAction(formatter, words.placeBid, (contract) => {
    const paidAssets = unitsOf(series, gpus.count!) * offered.units!;
    return {
      transaction: contract.bid.populateTransaction(series.seriesId, gpus.count!, offered.units!),
      paidAssets,
      effects: [
        { label: period(series), after: market.gpusAt(String(gpus.count), price(offered.units!)) },
        { label: words.held, after: cash(paidAssets) },
      ],
      warnings: [words.bidWarning],
    };
  });
  const isClosed = !auction.isOpen || nowAt >= Number(auction.closesAt);
  return (
    <Stack>
      <Text size="sm">{words.bidLead(time(auction.closesAt))}</Text>
      <Fields>
        <CountField label={market.gpus} input={gpus} />
        <AmountField
          label={market.price}
          input={offered}
          unit={money.unit}
          hint={words.between(price(series.floor.dayAssets), price(series.pricing.capAssets))}
        />
      </Fields>
      <Group>
        <ActionButton
          action={clearing(action, offered)}
          disabled={isClosed || gpus.count === undefined || offered.units === undefined}
        >
          {words.placeBid}
        </ActionButton>
      </Group>
    </Stack>
  );
}
