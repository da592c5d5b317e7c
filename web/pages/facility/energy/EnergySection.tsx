import { Code, Group, NativeSelect, Stack, Text } from "@mantine/core";
import { useState } from "react";
import { roundedParts, shownSum } from "../../../../server/wording/shownAmounts.ts";
import { HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import type { EnergyComparison } from "../../../../server/schemas/energy.ts";
import { pueText, tenthsOfKWh } from "../../../../server/wording/energyLines.ts";
import { useApiQuery } from "../../../api/api.tsx";
import { DataTable } from "../../../components/DataTable.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { Hint } from "../../../components/Hint.tsx";
import { Money, useMoney } from "../../../components/Money.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { amountText, countText, dateText, percentText, timeText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useAmountText } from "../../../signs.tsx";
import { energyWords } from "./energyWords.ts";

/** A month of the operating budget beside the meters and the fee. */
export function EnergySection({ facility: { address } }: { facility: Facility }) {
  const words = useWords(energyWords);
  const { language } = useLanguage();
  const [chosen, choose] = useState<string>();
  const energy = useApiQuery("/v1/facilities/:address/energy", { params: { address }, query: { month: chosen } });
  const reports = useApiQuery("/v1/facilities/:address/reports", { params: { address } }).data?.items ?? [];
  return (
    <Section
      title={words.title}
      lead={words.lead}
      actions={
        reports.length > 1 && (
          <NativeSelect
            size="xs"
            aria-label={words.month}
            value={chosen ?? energy.data?.month ?? ""}
            onChange={(event) => choose(event.currentTarget.value)}
            data={reports.map(({ month }) => ({
              value: month,
              label: dateText(Date.parse(month) / 1000, language, "month"),
            }))}
          />
        )
      }
    >
      <Answered of={energy} isEmpty={({ lots }) => lots.length === 0} empty={<Empty title={words.noLots} />}>
        {({ lots, comparison }) => (
          <Stack gap="md">
            {(["TripleNet", "NoBudget"] as const).map((basis) => {
              const lotIds = lots.filter((lot) => lot.basis === basis).map(({ lotId }) => lotId);
              return (
                lotIds.length > 0 && (
                  <Text key={basis} size="sm">
                    {words[basis](lotIds.join(", "))}
                  </Text>
                )
              );
            })}
            {comparison !== null && <Compared comparison={comparison} />}
          </Stack>
        )}
      </Answered>
    </Section>
  );
}

function Compared({ comparison }: { comparison: EnergyComparison }) {
  const words = useWords(energyWords);
  const { language } = useLanguage();
  const amount = useAmountText(useMoney());
  const { decimalCount } = useMoney();
  const { budgeted, metered, feeAssets, feeBps, rentAssets, isInvoiced, fromAt, untilAt } = comparison;
  const unmeasuredHours = Math.round(Number(comparison.unmeasuredGpuSec) / (HOUR_SEC / 10)) / 10;
  const atBudget = Object.entries({
    [words.unmeasured(countText(unmeasuredHours, language))]: comparison.unmeasuredPowerAssets,
    [words.colocation]: comparison.colocationAssets,
    [words.other]: comparison.otherAssets,
  }).filter(([, assets]) => assets !== "0");
  const costs = roundedParts(
    atBudget.map(([, assets]) => assets),
    decimalCount,
    BigInt(metered.powerAssets),
  );
  const [load = 0n, pue = 0n] = roundedParts(
    [comparison.loadVarianceAssets, comparison.pueVarianceAssets],
    decimalCount,
    BigInt(budgeted.powerAssets),
  );
  return (
    <>
      <Figures perRow={4}>
        <Figure label={words.cost} note={`${words.ofBudget}: ${amount(budgeted.costAssets)}`}>
          <Money assets={metered.costAssets} />
        </Figure>
        <Figure
          label={words.fee}
          note={feeBps === 0 ? undefined : words.feeNote(percentText(feeBps, language), amount(rentAssets), isInvoiced)}
        >
          <Money assets={feeAssets} />
        </Figure>
        <Figure label={words.left} note={words.leftNote} tone={comparison.isOverFee ? "bad" : undefined}>
          <Money assets={shownSum([feeAssets, -BigInt(metered.costAssets)], decimalCount)} />
        </Figure>
        <Figure label={words.pueTenth} note={words.pueTenthNote}>
          <Money assets={comparison.pueTenthAssets} />
        </Figure>
      </Figures>
      <SidesTable comparison={comparison} />
      <Text size="sm">{words.variances(signed(load, amount), signed(pue, amount))}</Text>
      {atBudget.length > 0 && (
        <Stack gap={4} maw={520}>
          <Text size="sm" fw={600}>
            {words.atBudget}
          </Text>
          {atBudget.map(([item, assets], place) => (
            <Group key={item} justify="space-between" wrap="nowrap" fz="sm">
              {item} <Money assets={assets} rounded={costs[place]} />
            </Group>
          ))}
        </Stack>
      )}
      <Text size="sm">{words.paid(amount(comparison.feePaidAssets))}</Text>
      <Hint isSmall>
        {words.source(timeText(fromAt, language), timeText(untilAt, language), comparison.prospectusVersion)}{" "}
        <Code c="var(--mantine-color-text)">rackbond auditor energy</Code>
      </Hint>
    </>
  );
}

function SidesTable({ comparison: { budgeted, metered, mwhPriceAssets } }: { comparison: EnergyComparison }) {
  const words = useWords(energyWords);
  const { language } = useLanguage();
  const amount = useAmountText(useMoney());
  const { decimalCount } = useMoney();
  const kWh = (tenths: bigint) => `${amountText(tenths, 1, language, 1)} kWh`;
  const rowsOf = (
    item: string,
    field: keyof typeof metered,
    text: (value: bigint) => string,
    shown = (value: bigint) => value,
  ) => {
    if (budgeted[field] === null || metered[field] === null) return [];
    const [planned, found] = [shown(BigInt(budgeted[field])), shown(BigInt(metered[field]))];
    return [{ item, ofBudget: text(planned), metered: text(found), difference: signed(found - planned, text) }];
  };
  return (
    <DataTable
      caption={words.title}
      rows={[
        ...rowsOf(words.servers, "itEnergyWh", kWh, tenthsOfKWh),
        ...rowsOf("PUE", "pueE4", (pueE4) => pueText(Number(pueE4))),
        ...rowsOf(words.site, "facilityEnergyWh", kWh, tenthsOfKWh),
        ...rowsOf(words.power(amount(mwhPriceAssets)), "powerAssets", amount, (assets) =>
          shownSum([assets], decimalCount),
        ),
      ]}
      rowKey={({ item }) => item}
      columns={(["item", "ofBudget", "metered", "difference"] as const).map((key) => ({
        key,
        title: words[key],
        cell: (row: Record<typeof key, string>) => row[key],
        isFigure: key !== "item",
        wraps: key === "item",
      }))}
    />
  );
}

/** A difference with its sign, unless it is too small to show. */
function signed(value: bigint, text: (value: bigint) => string): string {
  const size = text(value < 0n ? -value : value);
  return size === text(0n) ? size : `${value < 0n ? "−" : "+"}${size}`;
}
