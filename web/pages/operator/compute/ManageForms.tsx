import { Group, NativeSelect, Stack, Tabs, Text } from "@mantine/core";
import { useState } from "react";
import type { Series } from "../../../../server/protocol/api/compute/series.ts";
import { seriesName } from "../../../../server/protocol/compute/book.ts";
import { MAINTENANCE_REASONS } from "../../../../server/protocol/leasing/maintenance.ts";
import { DAY_SEC, HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import { ActionButton } from "../../../action/action.tsx";
import { textOfAmount } from "../../../amount.ts";
import { ask } from "../../../api/api.tsx";
import { AmountField, useAmountInput } from "../../../components/AmountField.tsx";
import { clearing } from "../../../components/clearing.ts";
import { countText, spanText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { ChosenPanel } from "../../compute/Chosen.tsx";
import { Fields, HourField, useHour } from "../../compute/fields.tsx";
import { marketAction } from "../../compute/marketAction.ts";
import { seriesWords } from "../../compute/series/seriesWords.ts";
import { useFormatter } from "../../compute/formatter.tsx";
import { HourlyPowerFields, PowerPriceField, usePowerPrices } from "./PowerPrices.tsx";
import { sellingWords } from "./sellingWords.ts";

/** What a seller can change of a series. */
export function ManageForms({ series }: { series: Series }) {
  const words = useWords(sellingWords);
  const named = useWords(seriesWords);
  const forms = [
    ["floor", named.floor, FloorForm],
    ["bond", named.bond, BondForm],
    ["maintenance", named.maintenance, MaintenanceForm],
    ["takeBack", words.takeBack, TakeBackForm],
  ] as const;
  return (
    <ChosenPanel title={named.title(seriesName(BigInt(series.seriesId)))} isGone={false}>
      <Tabs defaultValue="floor" keepMounted={false}>
        <Tabs.List mb="md">
          {forms.map(([name, title]) => (
            <Tabs.Tab key={name} value={name}>
              {title}
            </Tabs.Tab>
          ))}
        </Tabs.List>
        {forms.map(([name, , Form]) => (
          <Tabs.Panel key={name} value={name}>
            <Form series={series} />
          </Tabs.Panel>
        ))}
      </Tabs>
    </ChosenPanel>
  );
}

function FloorForm({ series: { seriesId, floor } }: { series: Series }) {
  const formatter = useFormatter();
  const { money, price } = formatter;
  const words = useWords(sellingWords);
  const least = useAmountInput(money.decimalCount, textOfAmount(BigInt(floor.minAssets), money.decimalCount));
  const power = usePowerPrices(floor.centsPerMWh);
  const action = marketAction(formatter, words.setFloor, (market) => ({
    transaction: market.setFloor.populateTransaction(seriesId, {
      minAssets: least.units!,
      centsPerMWh: power.centsPerMWh!,
    }),
    effects: [
      { label: words.leastPrice, before: price(floor.minAssets), after: price(least.units!) },
      { label: words.powerPrice, after: power.rangeText },
    ],
    warnings: [words.floorWarning],
  }));
  return (
    <Stack>
      <Fields>
        <AmountField label={words.leastPrice} input={least} unit={money.unit} />
        <PowerPriceField input={power} />
      </Fields>
      <HourlyPowerFields input={power} />
      <Group>
        <ActionButton action={action} disabled={least.units === undefined || power.centsPerMWh === undefined}>
          {words.setFloor}
        </ActionButton>
      </Group>
    </Stack>
  );
}

function BondForm({ series: { seriesId, funds } }: { series: Series }) {
  const formatter = useFormatter();
  const { money, cash } = formatter;
  const words = useWords(sellingWords);
  const { bond } = useWords(seriesWords);
  const amount = useAmountInput(money.decimalCount);
  const bondAssets = BigInt(funds.bondAssets);
  const freeAssets = bondAssets - BigInt(funds.lockedAssets);
  const moved = (paidAssets: bigint) => ({
    paidAssets,
    effects: [{ label: bond, before: cash(bondAssets), after: cash(bondAssets + paidAssets) }],
  });
  const posting = marketAction(formatter, words.postBond, (market) => ({
    ...moved(amount.units!),
    transaction: market.postBond.populateTransaction(seriesId, amount.units!),
  }));
  const withdrawing = marketAction(formatter, words.withdrawBond, (market, { account }) => ({
    ...moved(-amount.units!),
    transaction: market.withdrawBond.populateTransaction(seriesId, amount.units!, account),
  }));
  return (
    <Stack>
      <Fields>
        <AmountField label={words.amount} input={amount} unit={money.unit} hint={words.unlocked(cash(freeAssets))} />
      </Fields>
      <Group>
        <ActionButton action={clearing(posting, amount)} disabled={amount.units === undefined}>
          {words.postBond}
        </ActionButton>
        <ActionButton action={clearing(withdrawing, amount)} variant="default" disabled={amount.units === undefined}>
          {words.withdrawBond}
        </ActionButton>
      </Group>
    </Stack>
  );
}

function MaintenanceForm({ series }: { series: Series }) {
  const formatter = useFormatter();
  const words = useWords(sellingWords);
  const { reasons } = useWords(seriesWords);
  const { service } = series;
  const endAt = Number(series.endAt);
  const start = useHour(Math.max(formatter.nextAt + DAY_SEC, Number(series.fromAt)), endAt - HOUR_SEC);
  const lastAt = Math.min(endAt, start.at + Math.floor(service.maintenanceSec / HOUR_SEC) * HOUR_SEC);
  const end = useHour(start.at + HOUR_SEC, lastAt, lastAt);
  const [reason, setReason] = useState(0);
  const leftCount = service.maintenanceCount - series.maintenance.length;
  const action = marketAction(formatter, words.announce, (market) => ({
    transaction: market.announce.populateTransaction(series.seriesId, start.at, end.at, reason),
    effects: [
      { label: formatter.period({ fromAt: start.at, untilAt: end.at }), after: reasons[MAINTENANCE_REASONS[reason]!] },
    ],
  }));
  return (
    <Stack>
      <Text size="sm">{words.maintenanceLead(String(leftCount))}</Text>
      <Fields>
        <HourField label={formatter.words.start} input={start} />
        <HourField label={formatter.words.end} input={end} />
        <NativeSelect
          label={words.reason}
          data={MAINTENANCE_REASONS.map((name, place) => ({ value: String(place), label: reasons[name] }))}
          value={String(reason)}
          onChange={(event) => setReason(Number(event.currentTarget.value))}
        />
      </Fields>
      <Group>
        <ActionButton action={action} disabled={leftCount === 0 || start.at >= endAt}>
          {words.announce}
        </ActionButton>
      </Group>
    </Stack>
  );
}

function TakeBackForm({ series: { seriesId, fromAt, endAt, service } }: { series: Series }) {
  const formatter = useFormatter();
  const { nextAt, time } = formatter;
  const words = useWords(sellingWords);
  const { language } = useLanguage();
  const noticedAt = nextAt + Math.ceil(service.noticeSec / HOUR_SEC) * HOUR_SEC;
  const start = useHour(Math.max(nextAt, Number(fromAt)), Number(endAt) - HOUR_SEC, noticedAt);
  const action = marketAction(formatter, words.takeBackHours, async (market) => {
    const { items } = await ask("/v1/compute/series/:seriesId/hours", { params: { seriesId } });
    const soldUnits = items.reduce((sum, hour) => sum + (Number(hour.hourAt) >= start.at ? hour.soldGpuCount : 0), 0);
    return {
      transaction: market.reclaim.populateTransaction(seriesId, start.at),
      effects: [
        { label: formatter.words.end, before: time(endAt), after: time(start.at) },
        { label: words.soldUnits, before: countText(soldUnits, language), after: 0 },
      ],
      warnings: [words.takeBackWarning],
    };
  });
  return (
    <Stack>
      <Text size="sm">{words.takeBackLead(spanText(service.noticeSec, language))}</Text>
      <Fields>
        <HourField label={words.takeBackFrom} input={start} />
      </Fields>
      <Group>
        <ActionButton action={action} color="red" disabled={start.at >= Number(endAt)}>
          {words.takeBackHours}
        </ActionButton>
      </Group>
    </Stack>
  );
}
