import { Group, NativeSelect, Stack, Tabs, Text } from "@mantine/core";
import { useState } from "react";
import {
  BOND,
  BOND_TITLES,
  FLOOR,
  MAINTENANCE,
  REASON_NAMES,
  RECLAIM,
  takeBackPlan,
} from "../../../../server/actions/compute/selling.ts";
import { firstText } from "../../../../server/actions/fields.ts";
import type { Series } from "../../../../server/schemas/compute/series.ts";
import { seriesName } from "../../../../server/protocol/compute/book.ts";
import { MAINTENANCE_REASONS } from "../../../../server/protocol/leasing/maintenance.ts";
import { DAY_SEC, HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { textOfAmount } from "../../../amount.ts";
import { fetchAnswer } from "../../../api/api.tsx";
import { AmountField, useAmountInput } from "../../../components/AmountField.tsx";
import { clearing } from "../../../components/clearing.ts";
import { spanText } from "../../../format.ts";
import { forgetKept } from "../../../kept.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { ChosenPanel } from "../../../parts/compute/Chosen.tsx";
import { seriesFacts } from "../../../parts/compute/facts.ts";
import { Fields, HourField, useHour } from "../../../parts/compute/fields.tsx";
import { Form } from "../../../parts/compute/Form.tsx";
import { seriesWords } from "../../../parts/compute/seriesWords.ts";
import { useFormatter } from "../../../parts/compute/formatter.tsx";
import { HostingForm } from "./HostingForm.tsx";
import { HourlyPowerFields, PowerPriceField, usePowerPrices } from "./PowerPrices.tsx";
import { sellingWords } from "./sellingWords.ts";

/** What a seller can change of a series. */
export function ManageForms({ series }: { series: Series }) {
  const words = useWords(sellingWords);
  const named = useWords(seriesWords);
  const forms = [
    ["floor", named.floor, FloorForm],
    ...(series.hosting === null ? [] : [["hosting", words.hosting, HostingForm] as const]),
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
        {forms.map(([name, , OneForm]) => (
          <Tabs.Panel key={name} value={name}>
            <OneForm series={series} />
          </Tabs.Panel>
        ))}
      </Tabs>
    </ChosenPanel>
  );
}

function FloorForm({ series }: { series: Series }) {
  const { floor } = series;
  const { money } = useFormatter();
  const words = useWords(sellingWords);
  const keptAs = `floor/${series.seriesId}`;
  const present = textOfAmount(BigInt(floor.minAssets), money.decimalCount);
  const least = useAmountInput(money.decimalCount, present, `${keptAs}/least`);
  const power = usePowerPrices(floor.centsPerMWh, `${keptAs}/power`);
  const action = planned(FLOOR.title, (context) =>
    FLOOR.plan(context, {
      series: seriesFacts(series),
      price: least.units!,
      powerPrice: power.centsPerMWh!.map(BigInt),
    }),
  );
  return (
    <Form
      action={{ ...action, onDone: () => forgetKept(keptAs) }}
      disabled={least.units === undefined || power.centsPerMWh === undefined}
    >
      <Fields>
        <AmountField label={words.leastPrice} input={least} unit={money.unit} />
        <PowerPriceField input={power} />
      </Fields>
      <HourlyPowerFields input={power} />
    </Form>
  );
}

function BondForm({ series }: { series: Series }) {
  const { money, cash } = useFormatter();
  const words = useWords(sellingWords);
  const amount = useAmountInput(money.decimalCount);
  const freeAssets = BigInt(series.funds.bondAssets) - BigInt(series.funds.lockedAssets);
  const moving = (way: keyof typeof BOND_TITLES) =>
    planned(BOND_TITLES[way], (context) => BOND.plan(context, { series: seriesFacts(series), [way]: amount.units! }));
  return (
    <Stack>
      <Fields>
        <AmountField label={words.amount} input={amount} unit={money.unit} hint={words.unlocked(cash(freeAssets))} />
      </Fields>
      <Group>
        <ActionButton action={clearing(moving("add"), amount)} disabled={amount.units === undefined} />
        <ActionButton
          action={clearing(moving("withdraw"), amount)}
          variant="default"
          disabled={amount.units === undefined}
        />
      </Group>
    </Stack>
  );
}

function MaintenanceForm({ series }: { series: Series }) {
  const formatter = useFormatter();
  const words = useWords(sellingWords);
  const { language } = useLanguage();
  const { service } = series;
  const endAt = Number(series.endAt);
  const start = useHour(Math.max(formatter.nextAt + DAY_SEC, Number(series.fromAt)), endAt - HOUR_SEC);
  const lastAt = Math.min(endAt, start.at + Math.floor(service.maintenanceSec / HOUR_SEC) * HOUR_SEC);
  const end = useHour(start.at + HOUR_SEC, lastAt, lastAt);
  const [reason, setReason] = useState(
    MAINTENANCE_REASONS.findIndex((name) => name === firstText(MAINTENANCE.fields.reason)),
  );
  const leftCount = service.maintenanceCount - series.maintenance.length;
  const action = planned(MAINTENANCE.title, (context) =>
    MAINTENANCE.plan(context, {
      series: seriesFacts(series),
      from: BigInt(start.at),
      until: BigInt(end.at),
      reason: BigInt(reason),
    }),
  );
  return (
    <Form action={action} disabled={leftCount === 0 || start.at >= endAt}>
      <Text size="sm">{words.maintenanceLead(String(leftCount))}</Text>
      <Fields>
        <HourField label={formatter.words.start} input={start} />
        <HourField label={formatter.words.end} input={end} />
        <NativeSelect
          label={words.reason}
          data={MAINTENANCE_REASONS.map((name, place) => ({
            value: String(place),
            label: REASON_NAMES[name][language],
          }))}
          value={String(reason)}
          onChange={(event) => setReason(Number(event.currentTarget.value))}
        />
      </Fields>
    </Form>
  );
}

function TakeBackForm({ series }: { series: Series }) {
  const { seriesId, fromAt, endAt, service } = series;
  const { nextAt } = useFormatter();
  const words = useWords(sellingWords);
  const { language } = useLanguage();
  const noticedAt = nextAt + Math.ceil(service.noticeSec / HOUR_SEC) * HOUR_SEC;
  const start = useHour(Math.max(nextAt, Number(fromAt)), Number(endAt) - HOUR_SEC, noticedAt);
  const action = planned(RECLAIM.title, async (context) => {
    const { items } = await fetchAnswer("/v1/compute/series/:seriesId/hours", { params: { seriesId } });
    const soldUnits = items.reduce((sum, hour) => sum + (Number(hour.hourAt) >= start.at ? hour.soldGpuCount : 0), 0);
    return await takeBackPlan(context, seriesFacts(series), BigInt(start.at), BigInt(soldUnits));
  });
  return (
    <Form action={action} color="red" disabled={start.at >= Number(endAt)}>
      <Text size="sm">{words.takeBackLead(spanText(service.noticeSec, language))}</Text>
      <Fields>
        <HourField label={words.takeBackFrom} input={start} />
      </Fields>
    </Form>
  );
}
