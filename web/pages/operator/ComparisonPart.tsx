import { SegmentedControl, Text } from "@mantine/core";
import { useState } from "react";
import type { ComparedLot } from "../../../server/schemas/operators.ts";
import { countryName } from "../../../server/wording/countries.ts";
import { EFFICIENCY_NAME, efficiencyNote } from "../../../server/wording/efficiency.ts";
import { percentDownText } from "../../../server/wording/ratios.ts";
import { useApiQuery } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { Amount } from "../../components/Amount.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Hint } from "../../components/Hint.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { countText, numberText } from "../../format.ts";
import { gpuWords } from "../../gpus/gpuWords.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { fleetWords } from "../../parts/fleet/fleetWords.ts";
import { Mark } from "../../parts/fleet/Mark.tsx";
import type { Money } from "../../parts/fleet/money.ts";

const DAY_COUNTS = ["1", "7", "30", "90"];
const E4 = 10_000;

/** A lot beside all lots of the same GPU model. */
export function ComparisonPart({ lotId, money }: { lotId: string; money: Money }) {
  const words = useWords(fleetWords);
  const { language } = useLanguage();
  const { notKnown } = useWords(gpuWords);
  const [dayCount, setDayCount] = useState("30");
  const comparison = useApiQuery("/v1/lots/:lotId/comparison", { params: { lotId }, query: { dayCount } });
  const share = (key: "availabilityBps" | "allocationBps" | "smActiveBps", title: string): Column<ComparedLot> => ({
    key,
    title,
    isFigure: true,
    sortBy: (lot) => lot[key],
    cell: (lot) => (lot.basis?.[key] === "absent" ? "—" : percentDownText(lot[key])),
  });
  const span = (
    <SegmentedControl
      size="xs"
      aria-label={words.span}
      value={dayCount}
      onChange={setDayCount}
      data={DAY_COUNTS.map((value) => ({ value, label: words.days(value) }))}
    />
  );
  return (
    <Section title={words.comparisonTitle(lotId)} lead={words.comparisonLead} actions={span}>
      <Answered of={comparison} isEmpty={({ lots }) => lots.length === 0} empty={<Empty title={words.noComparison} />}>
        {({ lots, modelName }) => (
          <div data-testid="comparison">
            {!lots.some((lot) => lot.lotId === lotId) && <Hint>{words.notCompared}</Hint>}
            <DataTable<ComparedLot>
              caption={modelName}
              rows={lots.toSorted((one, other) => Number(other.lotId === lotId) - Number(one.lotId === lotId))}
              rowKey={(lot) => lot.lotId}
              columns={[
                {
                  title: words.lot,
                  cell: (lot) => (
                    <>
                      {lot.lotId} {lot.lotId === lotId && <Mark tone="news">{words.thisLot}</Mark>}
                    </>
                  ),
                },
                { title: words.operator, cell: (lot) => <AddressText value={lot.operator} /> },
                { title: words.country, cell: (lot) => countryName(lot.country, language) },
                { title: words.gpus, isFigure: true, cell: (lot) => countText(lot.gpuCount, language) },
                share("availabilityBps", words.available),
                share("allocationBps", words.allocated),
                share("smActiveBps", words.smActive),
                {
                  title: words.pue,
                  isFigure: true,
                  sortBy: ({ pueE4 }) => pueE4,
                  cell: ({ pueE4 }) => (pueE4 === 0 ? "—" : numberText(pueE4 / E4, language)),
                },
                {
                  title: EFFICIENCY_NAME[language],
                  isFigure: true,
                  sortBy: (lot) => BigInt(lot.activeGpuHoursPerMWh ?? -1),
                  cell: (lot) => (
                    <>
                      {lot.activeGpuHoursPerMWh === null ? notKnown : countText(lot.activeGpuHoursPerMWh, language)}
                      <Text size="xs" c="dimmed" style={{ whiteSpace: "normal" }}>
                        {efficiencyNote(lot, language)}
                      </Text>
                    </>
                  ),
                },
                {
                  title: words.earnings,
                  isFigure: true,
                  sortBy: ({ gpuHourAssets }) => BigInt(gpuHourAssets ?? 0),
                  cell: ({ gpuHourAssets }) =>
                    gpuHourAssets === null ? "—" : <Amount assets={gpuHourAssets} {...money} digitCount={4} />,
                },
              ]}
            />
          </div>
        )}
      </Answered>
    </Section>
  );
}
