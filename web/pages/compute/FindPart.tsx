import { Button, Checkbox, Group, NativeSelect, Stack, Text, TextInput } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { useState } from "react";
import { useSearchParams } from "wouter";
import type { Match } from "../../../server/schemas/compute/match.ts";
import { min } from "../../../server/protocol/bigints.ts";
import { INTERCONNECTS } from "../../../server/protocol/compute/names.ts";
import { AHEAD_HOUR_COUNT } from "../../../server/protocol/compute/sale.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { BPS } from "../../../server/protocol/units.ts";
import { countryCodesOf } from "../../../server/wording/countries.ts";
import { typedCount } from "../../../server/wording/typedAmount.ts";
import { useApiQuery } from "../../api/api.tsx";
import { AmountField, useAmountInput } from "../../components/AmountField.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Fold } from "../../components/Fold.tsx";
import { Hint } from "../../components/Hint.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { Buying } from "./Buying.tsx";
import { hoursFacts } from "../../parts/compute/facts.ts";
import { CountField, Fields, HourField, unitsOr, useCount, useHour } from "../../parts/compute/fields.tsx";
import { AccessText, useRecordColumns } from "../../parts/compute/record.tsx";
import { SeriesLink } from "../../parts/compute/SeriesLink.tsx";
import { useFormatter } from "../../parts/compute/formatter.tsx";

type Query = Record<string, string | number | undefined>;

const TYPING_MS = 400;
const MAX_GPU_COUNT = 99_999;
const PERCENT_DIGIT_COUNT = 2;

/** A request for hours, the purchases that the API matches it with, and the button that buys them. */
export function FindPart({ model, allowsSilent }: { model: string; allowsSilent: boolean }) {
  const formatter = useFormatter();
  const { words, money, nextAt } = formatter;
  const [search] = useSearchParams();
  const gpus = useCount(typedCount(search.get("gpus") ?? "", 1, MAX_GPU_COUNT) ?? 1, MAX_GPU_COUNT);
  const hours = useCount(4, AHEAD_HOUR_COUNT);
  const start = useHour(nextAt, nextAt + (AHEAD_HOUR_COUNT - (hours.count ?? 1)) * HOUR_SEC);
  const limit = useAmountInput(money.decimalCount);
  const efficiency = useCount("", 1_000_000);
  const availability = useAmountInput(PERCENT_DIGIT_COUNT);
  const leastBps = unitsOr(availability, 0n);
  const isPercent = leastBps !== undefined && leastBps <= BPS;
  const { account } = useWallet();
  const [values, setValues] = useState({
    countries: "",
    interconnect: "Ethernet",
    evidence: "1",
    isHosted: false,
    isOneSite: false,
    isUnbroken: false,
  });
  const countries = countryCodesOf(values.countries)?.join(",");
  const isComplete =
    gpus.count !== undefined &&
    hours.count !== undefined &&
    countries !== undefined &&
    !efficiency.isMalformed &&
    isPercent &&
    unitsOr(limit, 0n) !== undefined;
  const query: Query = {
    model,
    gpuCount: gpus.count,
    hourCount: hours.count,
    fromAt: start.at === nextAt ? undefined : start.at,
    maxPriceAssets: unitsOr(limit)?.toString(),
    countries: countries === "" ? undefined : countries,
    minInterconnect: values.interconnect,
    minEvidenceClass: values.evidence,
    minGpuHoursPerMWh: efficiency.count,
    isOneSite: String(values.isOneSite),
    isUnbroken: String(values.isUnbroken),
    minAvailabilityBps: leastBps?.toString(),
    isHosted: String(values.isHosted),
    allowsSilent: String(allowsSilent),
    buyer: account,
  };
  const typed = isComplete ? JSON.stringify(query) : "";
  const [asked] = useDebouncedValue(typed, TYPING_MS);
  const answer = useApiQuery("/v1/compute/match", asked === "" ? null : { query: JSON.parse(asked) as Query });
  const match = asked === typed ? answer.data : undefined;
  // If single GPUs are not on offer, the form starts with the smallest host. A count that was given is never changed.
  const [mayPropose, setMayPropose] = useState(!search.has("gpus"));
  if (mayPropose && (match !== undefined || gpus.count !== 1)) {
    setMayPropose(false);
    if (gpus.count === 1 && match?.isMatched === false && match.hostGpuCounts.length > 0)
      gpus.set(String(Math.min(...match.hostGpuCounts)));
  }

  return (
    <Section title={words.find} lead={words.findLead}>
      <Stack data-testid="find">
        <Fields>
          <CountField label={words.gpus} input={gpus} />
          <CountField label={words.hourCount} input={hours} />
          <HourField label={words.start} input={start} />
          <AmountField label={words.maxPrice} input={limit} unit={money.unit} hint={words.optional} />
        </Fields>
        <Fold title={words.conditions}>
          <Fields>
            <TextInput
              label={words.countries}
              placeholder="US, CA"
              value={values.countries}
              onChange={(event) => setValues({ ...values, countries: event.currentTarget.value })}
              error={countries === undefined && words.countriesHint}
            />
            <NativeSelect
              label={words.minInterconnect}
              data={[...INTERCONNECTS]}
              value={values.interconnect}
              onChange={(event) => setValues({ ...values, interconnect: event.currentTarget.value })}
            />
            <NativeSelect
              label={words.minEvidence}
              data={["1", "2", "3", "4"]}
              value={values.evidence}
              onChange={(event) => setValues({ ...values, evidence: event.currentTarget.value })}
            />
            <CountField label={words.efficiency} input={efficiency} />
            <AmountField
              label={words.minAvailability}
              input={availability}
              unit="%"
              hint={<span className={isPercent ? "" : "bad"}>0 – 100</span>}
            />
            <Checkbox
              label={words.hosted}
              checked={values.isHosted}
              onChange={(event) => setValues({ ...values, isHosted: event.currentTarget.checked })}
            />
            <Checkbox
              label={words.oneSite}
              checked={values.isOneSite}
              onChange={(event) => setValues({ ...values, isOneSite: event.currentTarget.checked })}
            />
            <Checkbox
              label={words.unbroken}
              checked={values.isUnbroken}
              onChange={(event) => setValues({ ...values, isUnbroken: event.currentTarget.checked })}
            />
          </Fields>
        </Fold>
        {isComplete && (
          <Answered of={{ ...answer, data: match }}>
            {(found) => <Found match={found} gpuCount={gpus.count!} onCount={(count) => gpus.set(String(count))} />}
          </Answered>
        )}
        <Buying
          purchases={purchasesOf(model, match, limit.units)}
          isHosted={match?.isMatched === true && match.purchases.every(({ hasBastion }) => hasBastion)}
        >
          {match?.isMatched === true && (
            <Text fw={500} size="xl" me="auto" className="figures" role="status">
              {words.total}: {formatter.cash(match.totalAssets)}
            </Text>
          )}
        </Buying>
      </Stack>
    </Section>
  );
}

function Found({ match, gpuCount, onCount }: { match: Match; gpuCount: number; onCount: (count: number) => void }) {
  const { words, localTime, price, cash } = useFormatter();
  const { isMatched, seriesCount, mostGpuCount, silentSeriesCount } = match;
  const unevenCount = match.hostGpuCounts.find((count) => gpuCount % count !== 0);
  const columns: Column<Match["purchases"][number]>[] = [
    { key: "series", title: words.series, cell: (row) => <SeriesLink of={row} /> },
    { key: "gpus", title: words.gpus, isFigure: true, cell: (row) => row.gpuCount },
    {
      key: "hours",
      title: words.hours,
      cell: ({ fromAt, untilAt }) => (
        <>
          {localTime(fromAt)}&nbsp;–
          <br />
          {localTime(untilAt)}
        </>
      ),
    },
    { key: "price", title: words.price, isFigure: true, cell: (row) => price(row.maxPriceAssets) },
    { key: "total", title: words.total, isFigure: true, cell: (row) => cash(row.assets) },
    ...useRecordColumns(),
    { key: "access", title: words.access, cell: (row) => <AccessText {...row} /> },
  ];
  const wholeCount = unevenCount === undefined ? gpuCount : Math.ceil(gpuCount / unevenCount) * unevenCount;
  const notes = [
    ...(match.purchases.some(({ hasBastion }) => !hasBastion) ? [words.noBastionHint] : []),
    ...(silentSeriesCount > 0 ? [words.silentHint(String(silentSeriesCount))] : []),
    ...(isMatched && !match.isOptimal ? [words.notProven] : []),
  ];
  const lack = mostGpuCount < gpuCount ? words.tooFewHint(String(mostGpuCount)) : words.limitedHint;
  return (
    <>
      <DataTable
        caption={words.purchases}
        columns={columns}
        rows={match.purchases}
        rowKey={({ seriesId, fromAt, untilAt }) => `${seriesId} ${fromAt} ${untilAt}`}
        empty={<Empty title={words.noMatch}>{seriesCount === 0 ? words.noSeriesHint : lack}</Empty>}
      />
      {unevenCount !== undefined && (
        <Group gap="xs">
          <Text size="sm">{words.hostsHint(String(unevenCount))}</Text>
          <Button size="compact-sm" variant="default" onClick={() => onCount(wholeCount)}>
            {words.askFor(String(wholeCount))}
          </Button>
        </Group>
      )}
      {notes.map((note) => (
        <Hint key={note}>{note}</Hint>
      ))}
    </>
  );
}

/** A limit is approved in full, so only the visitor names one. Without it, the chain's present price is the limit. */
function purchasesOf(modelName: string, match: Match | undefined, limitAssets: bigint | undefined) {
  return (match?.purchases ?? []).map((one) => ({
    ...hoursFacts(one),
    series: { ...one, modelName },
    maxPriceAssets: limitAssets && min(BigInt(one.maxPriceAssets), limitAssets),
  }));
}
