import { Group, Text } from "@mantine/core";
import { useState } from "react";
import { Link } from "wouter";
import type { Facility } from "../../../server/schemas/api.ts";
import type { FlowSource, FlowUse, PaymentFlow } from "../../../server/schemas/paymentFlow.ts";
import { useApiQuery } from "../../api/api.tsx";
import { Fold } from "../../components/Fold.tsx";
import { DataTable } from "../../components/DataTable.tsx";
import { Money } from "../../components/Money.tsx";
import { countText, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { dealWords } from "../../words/deal.ts";
import { trancheName } from "../tranche/trancheTexts.ts";
import { bandsOf, layOut, payeeOf, POOL_PX, roundingOf, sumOf, type Band, type Ribbon } from "./bands.ts";
import { flowWords } from "./flowWords.ts";

interface FlowProps {
  facility: Facility;
  flow: PaymentFlow;
}

/** Where each column's ribbons begin, start to bend, and end, in per cent of the width. They overlap to leave no seam. */
const SPANS = { source: [0, 0, 27], use: [27, 27, 52], payee: [51.8, 84, 100] } as const;

const unpaidOf = ({ uses }: Band) => sumOf(uses, "unpaidAssets");

/** One payment date, from each lot's rent through the steps to each tranche. */
export function FlowPicture({ facility, flow }: FlowProps) {
  const words = useWords(flowWords);
  const names = useNames(facility);
  const rounded = roundingOf(flow, facility.assetDecimalCount);
  const [key, choose] = useState<string>();
  const { allAssets, height, placed, ribbons } = layOut(bandsOf(flow));
  const chosen = placed.find((band) => band.key === key);
  if (placed.length === 0) return <Text c="dimmed">{words.nothing}</Text>;
  const isLit = (band: Band) => band === chosen || (band.column === "use" && chosen?.uses.includes(band.uses[0]!));
  // A band that is no lot's leads to the lot that paid most.
  const lot = [...(chosen?.sources ?? []), ...flow.sources].find(({ kind }) => kind === "Lot");
  return (
    <>
      <div className="flow-heads">
        <small>{words.cameIn(facility.assetSymbol)}</small>
        <small>{words.column.use}</small>
        <small>{words.column.payee}</small>
      </div>
      <div className="flow" style={{ height }} role="group" aria-label={words.title}>
        <svg viewBox={`0 0 100 ${height}`} preserveAspectRatio="none" aria-hidden="true">
          {ribbons.map((ribbon) => (
            <path
              key={`${ribbon.band.key} ${ribbon.fromY}`}
              d={pathOf(ribbon)}
              className={`${toneOf(facility, ribbon.band)} ${isLit(ribbon.band) ? "lit" : ""}`}
              onClick={() => choose(ribbon.band.key)}
            />
          ))}
          {allAssets > 0n && <rect x={SPANS.use[0]} y={(height - POOL_PX) / 2} width={0.7} height={POOL_PX} />}
        </svg>
        {placed.map((band) => (
          <button
            key={band.key}
            type="button"
            className={`${band.column} ${toneOf(facility, band)}`}
            style={{ top: band.top + band.height / 2 }}
            aria-pressed={band === chosen}
            onClick={() => choose(band.key)}
          >
            {band.column !== "use" && <i style={{ height: band.height }} />}
            <span>
              {band.column === "use" && `${flow.uses.indexOf(band.uses[0]!) + 1}. `}
              {names.band(band)}
              {band.sources.length === 1 && <LotSize lotId={band.sources[0]!.lotId} />}
            </span>{" "}
            <b className={unpaidOf(band) > 0n ? "bad" : ""}>
              <Money assets={band.assets} rounded={rounded(...band.sources, ...band.uses)} />
            </b>
          </button>
        ))}
      </div>
      <div aria-live="polite">
        {chosen && <Chosen facility={facility} flow={flow} band={chosen} allAssets={allAssets} />}
      </div>
      <Group gap="4px 24px" mt="xs" justify="space-between">
        <small>{words.earned}</small>
        {lot !== undefined && (
          <Link
            className="link"
            href={`/audit?lot=${lot.lotId}&epoch=${lot.epoch}&facility=${facility.address}&date=${flow.paymentIndex}`}
          >
            {words.prove}
          </Link>
        )}
      </Group>
      {chosen && (
        <Fold title={words.table}>
          <DataTable
            caption={words.title}
            rows={bandsOf(flow, Infinity)}
            rowKey={(band) => band.key}
            columns={[
              { title: words.band, cell: names.band },
              { title: words.part, cell: ({ column }) => words.column[column] },
              {
                title: words.amount,
                isFigure: true,
                cell: (band) => <Money assets={band.assets} rounded={rounded(...band.sources, ...band.uses)} />,
              },
              { title: words.unpaid, isFigure: true, cell: (band) => <Money assets={unpaidOf(band)} /> },
            ]}
          />
        </Fold>
      )}
    </>
  );
}

function LotSize({ lotId }: Pick<FlowSource, "lotId">) {
  const { language } = useLanguage();
  const lot = useApiQuery("/v1/lots/:lotId", lotId === null ? null : { params: { lotId } }).data;
  return lot && <em> · {flowWords[language].gpus(countText(lot.gpuCount, language))}</em>;
}

/** The figures of the chosen band. */
function Chosen({ facility, flow, band, allAssets }: FlowProps & { band: Band; allAssets: bigint }) {
  const words = useWords(flowWords);
  const names = useNames(facility);
  const rounded = roundingOf(flow, facility.assetDecimalCount);
  const { language } = useLanguage();
  const parts = [
    ...band.sources.map((source) => ({ name: names.source(source), part: source })),
    ...band.uses.map((use) => ({ name: names.step(use), part: use })),
  ];
  return (
    <div className="surface" style={{ marginTop: 8, padding: 12 }}>
      <Group gap="2px 16px">
        <b>
          {names.band(band)} · <Money assets={band.assets} rounded={rounded(...band.sources, ...band.uses)} />
        </b>
        {allAssets > 0n && words.share(percentText((band.assets * 10_000n) / allAssets, language, 1))}
      </Group>
      <Group gap="2px 16px">
        {parts.length > 1 &&
          parts.map(({ name, part }) => (
            <span key={name}>
              {name} · <Money assets={part.assets} rounded={rounded(part)} />
            </span>
          ))}
        {unpaidOf(band) > 0n && (
          <span className="bad">
            {words.unpaid} · <Money assets={unpaidOf(band)} />
          </span>
        )}
        {band.sources[0]?.kind === "Lot" && (
          <a href={`/facilities/${facility.address}#/collateral`}>{words.invoices}</a>
        )}
      </Group>
    </div>
  );
}

function useNames({ classes }: Facility) {
  const words = useWords(flowWords);
  const steps = { ...useWords(dealWords).step, ...words.use };
  const { language } = useLanguage();
  const nameOf = (classIndex: number) => trancheName({ classes }, classes[classIndex]!, language);
  const source = ({ kind, lotId }: FlowSource) => (kind === "Lot" ? words.lot(lotId ?? "") : words.source[kind]);
  const step = ({ kind, classIndex }: FlowUse) =>
    classIndex === null || kind === "Residual" ? steps[kind] : words.step(nameOf(classIndex), steps[kind]);
  const band = ({ column, sources, uses }: Band) => {
    if (column === "source") return sources.length > 1 ? words.moreLots(sources.length) : source(sources[0]!);
    if (column === "use") return step(uses[0]!);
    const payee = payeeOf(uses[0]!);
    return typeof payee === "number" ? words.holders(nameOf(payee)) : words.payee[payee];
  };
  return { source, step, band };
}

function toneOf({ classes }: Facility, { uses }: Band): string {
  const classIndex = uses[0]?.classIndex ?? null;
  if (classIndex === null) return "";
  return classes[classIndex]?.kind === "Residual" ? "equity" : classIndex % 2 === 0 ? "senior" : "junior";
}

function pathOf({ band, fromY, toY, height }: Ribbon): string {
  const [start, left, right] = SPANS[band.column];
  const middle = (left + right) / 2;
  const back = `C${middle},${toY + height} ${middle},${fromY + height} ${left},${fromY + height}`;
  return `M${start},${fromY}H${left}C${middle},${fromY} ${middle},${toY} ${right},${toY}v${height}${back}H${start}Z`;
}
