import { Checkbox, Stack, Tabs, Text } from "@mantine/core";
import { useState } from "react";
import { BID, ORDER } from "../../../../server/actions/compute/buying.ts";
import { GPUS } from "../../../../server/actions/compute/fields.ts";
import { firstText } from "../../../../server/actions/fields.ts";
import type { Series } from "../../../../server/schemas/compute/series.ts";
import { AHEAD_HOUR_COUNT } from "../../../../server/protocol/compute/sale.ts";
import { DAY_SEC, HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import { planned } from "../../../action/planned.tsx";
import { AmountField, useAmountInput } from "../../../components/AmountField.tsx";
import { clearing } from "../../../components/clearing.ts";
import { Section } from "../../../components/Section.tsx";
import { useWords } from "../../../language.tsx";
import { Buying } from "../Buying.tsx";
import { seriesFacts } from "../../../parts/compute/facts.ts";
import { CountField, Fields, HourField, KeyField, useCount, useHour, useKey } from "../../../parts/compute/fields.tsx";
import { Form } from "../../../parts/compute/Form.tsx";
import { useFormatter } from "../../../parts/compute/formatter.tsx";
import { seriesWords } from "../../../parts/compute/seriesWords.ts";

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
  const { words, nextAt } = useFormatter();
  const lastAt = Math.min(Number(series.endAt), nextAt + AHEAD_HOUR_COUNT * HOUR_SEC);
  const gpus = useCount(series.hosting?.hostGpuCount ?? firstText(GPUS), series.gpuCount);
  const start = useHour(Math.max(nextAt, Number(series.fromAt)), lastAt - HOUR_SEC);
  const end = useHour(start.at + HOUR_SEC, lastAt);
  const isUpcoming = series.state === "Upcoming";
  const hours = { fromAt: BigInt(start.at), untilAt: BigInt(end.at) };
  const purchases =
    gpus.count === undefined || isUpcoming
      ? []
      : [{ series: seriesFacts(series), ...hours, gpuCount: BigInt(gpus.count) }];
  return (
    <Stack>
      <Fields>
        <CountField label={words.gpus} input={gpus} />
        <HourField label={words.start} input={start} />
        <HourField label={words.end} input={end} />
      </Fields>
      <Buying purchases={purchases} isHosted={(series.hosting?.bastion ?? null) !== null}>
        {isUpcoming && <Text size="sm">{words.states.Upcoming}</Text>}
      </Buying>
    </Stack>
  );
}

function OrderForm({ series }: { series: Series }) {
  const { words: market, money, nextAt } = useFormatter();
  const words = useWords(seriesWords);
  const gpus = useCount(series.hosting?.hostGpuCount ?? firstText(GPUS), series.gpuCount);
  const hours = useCount(firstText(ORDER.fields.hours), AHEAD_HOUR_COUNT);
  const limit = useAmountInput(money.decimalCount);
  const firstAt = Math.max(nextAt, Number(series.fromAt));
  const expiry = useHour(firstAt, Number(series.endAt), firstAt + DAY_SEC);
  const key = useKey();
  const [isAllOrNone, setAllOrNone] = useState(false);
  const action = planned(ORDER.title, (context) =>
    ORDER.plan(context, {
      series: seriesFacts(series),
      gpus: BigInt(gpus.count!),
      hours: BigInt(hours.count!),
      price: limit.units!,
      key: key.key!,
      expires: BigInt(expiry.at),
      allOrNone: isAllOrNone,
    }),
  );
  return (
    <Form
      action={clearing(action, limit)}
      disabled={[gpus.count, hours.count, limit.units, key.key].includes(undefined)}
    >
      <Text size="sm">{words.orderLead}</Text>
      <Fields>
        <CountField label={market.gpus} input={gpus} />
        <CountField label={market.hourCount} input={hours} />
        <AmountField label={market.maxPrice} input={limit} unit={money.unit} />
        <HourField label={words.expires} input={expiry} />
      </Fields>
      <KeyField input={key} />
      {series.hosting?.bastion && <Text size="sm">{words.uncheckedOrder}</Text>}
      <Checkbox label={words.allOrNone} checked={isAllOrNone} onChange={() => setAllOrNone(!isAllOrNone)} />
    </Form>
  );
}

function BidForm({ series, auction }: { series: Series; auction: NonNullable<Series["auction"]> }) {
  const { words: market, money, nowAt, price, time } = useFormatter();
  const words = useWords(seriesWords);
  const hostGpuCount = series.hosting?.hostGpuCount ?? 1;
  const leastCount = Math.ceil(auction.gpuCount / BOOK_BID_COUNT / hostGpuCount) * hostGpuCount;
  const gpus = useCount(leastCount, auction.gpuCount, leastCount);
  const offered = useAmountInput(money.decimalCount);
  const action = planned(BID.title, (context) =>
    BID.plan(context, { series: seriesFacts(series), gpus: BigInt(gpus.count!), price: offered.units! }),
  );
  const isClosed = !auction.isOpen || nowAt >= Number(auction.closesAt);
  return (
    <Form
      action={clearing(action, offered)}
      disabled={isClosed || gpus.count === undefined || offered.units === undefined}
    >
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
    </Form>
  );
}
