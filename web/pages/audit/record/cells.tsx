import { Table } from "@mantine/core";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { HOUR_SEC } from "../../../../server/protocol/seconds.ts";
import type { LotRecord, RecordRow } from "../../../../server/schemas/record.ts";
import { Glyph } from "../../../components/Glyph.tsx";
import { countText, dateText, numberText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import {
  formatDown,
  formatDownBriefly,
  formatHours,
  formatService,
  linkToOutage,
  subtractShown,
  type Figures,
} from "./figures.ts";
import { serviceWords } from "./serviceWords.ts";

// The cells of the service record's table. A row has a name, three cells of service, three of load, and two more.

function End({ span = 1, children }: { span?: number; children?: ReactNode }) {
  return (
    <Table.Td className="end" colSpan={span}>
      {children}
    </Table.Td>
  );
}

/** A row with one cell across the table. */
export function WholeRow({ isOpen = false, children }: { isOpen?: boolean; children: ReactNode }) {
  return (
    <Table.Tr data-row="note" data-open={isOpen}>
      <Table.Td colSpan={9}>{children}</Table.Td>
    </Table.Tr>
  );
}

interface FigureCellsProps {
  figures: Figures & Pick<RecordRow, "formerHosts" | "absentHourCount">;
  /** The GPU whose outage can be proven. A lot's totals have none. */
  of?: { lotId: string; deviceId: string };
  isMonth?: boolean;
  isBad?: boolean;
}

/** The six figures of a GPU, of one of its months, or of the lot. */
export function FigureCells({ figures, of, isMonth = false, isBad = false }: FigureCellsProps) {
  const words = useWords(serviceWords);
  const { language } = useLanguage();
  const { service, isSealed, load, unknownHourCount, waitingSec, absentHourCount, formerHosts = [] } = figures;
  if (service === null)
    return (
      <End span={6}>
        <span className="warn">{words.noFigures}</span>
      </End>
    );
  const outage = service.longestOutage;
  const fromAt = Number(outage?.fromEpoch) * HOUR_SEC;
  const length = outage && words.shortHours(countText(outage.hourCount, language));
  const text =
    length && isMonth
      ? words.outageFrom(length, dateText(fromAt, language, "day"), dateText(fromAt, language, "clock"))
      : length;
  return (
    <>
      <End>
        {formatService(service.availableSec, language)}
        {unknownHourCount > 0 && <small className="warn">{words.partlyKnown}</small>}
      </End>
      <End>
        {isMonth ? (
          formatDown(service.downSec, language)
        ) : (
          <b className={isBad ? "bad" : ""}>{formatDown(service.downSec, language)}</b>
        )}
        {formerHosts.map(({ nodeId, downSec }) => (
          <small key={nodeId}>{words.inFormerHost(formatDownBriefly(downSec, language), nodeId)}</small>
        ))}
        {waitingSec !== undefined && <small>{words.ofWaiting(formatDownBriefly(waitingSec, language))}</small>}
        {absentHourCount !== undefined && (
          <small className="warn">{words.unknownAway(countText(absentHourCount, language))}</small>
        )}
      </End>
      <End>
        {outage === null && <span className="dim">{words.none}</span>}
        {outage && of ? <Link href={linkToOutage(of.lotId, of.deviceId, outage)}>{text}</Link> : text}
        {outage && of && !isMonth && <small>{dateText(fromAt, language)}</small>}
      </End>
      {isSealed ? (
        <End span={3}>
          <span className="dim">
            <Glyph name="lock" size={14} /> {of && !isMonth ? words.sealedRow : words.sealed}
          </span>
        </End>
      ) : (
        <LoadCells load={load} />
      )}
    </>
  );
}

function LoadCells({ load }: Pick<Figures, "load">) {
  const words = useWords(serviceWords);
  const { language } = useLanguage();
  const { activeSec = null, energyWh = null, activeGpuHoursPerMWh: perMWh = null } = load ?? {};
  const unmeasured = <span className="dim">{words.notMeasured}</span>;
  return (
    <>
      <End>{activeSec === null ? unmeasured : formatHours(activeSec, language)}</End>
      <End>{energyWh === null ? unmeasured : numberText(Number(energyWh) / 1000, language, 0)}</End>
      <End>{perMWh === null ? <span className="dim">{words.notKnown}</span> : countText(perMWh, language)}</End>
    </>
  );
}

/** The sums of the GPUs that the page does not show, with which the rows add up to the totals. */
export function RestCells({ total, shown }: { total: Figures; shown: readonly Figures[] }) {
  const { language } = useLanguage();
  const { availableSec, downSec, activeSec, energyWh } = subtractShown(total, shown);
  return (
    <>
      <End>{availableSec === null ? null : formatService(availableSec, language)}</End>
      <End>{downSec === null ? null : formatDown(downSec, language)}</End>
      <End />
      <End>{activeSec === null ? null : formatHours(activeSec, language)}</End>
      <End>{energyWh === null ? null : numberText(energyWh / 1000, language, 0)}</End>
      <End span={3} />
    </>
  );
}

/** The lot's totals on the chain. They say nothing about a single GPU, and the row says so. */
export function MeterRow({ record: { meter, isSameAsMeter } }: { record: LotRecord }) {
  const words = useWords(serviceWords);
  const { language } = useLanguage();
  const state = isSameAsMeter === null ? "warn" : isSameAsMeter ? "good" : "bad";
  return (
    <Table.Tr data-row="meter" className={state}>
      <Table.Td className="service-name">
        <Glyph name={isSameAsMeter ? "check" : "warn"} /> {words.meter[state]}
        <small>{words.meterHint}</small>
      </Table.Td>
      <End>{meter && formatService(meter.availableSec, language)}</End>
      <End span={2} />
      {meter?.load ? <LoadCells load={meter.load} /> : <End span={3} />}
      <End span={2} />
    </Table.Tr>
  );
}
