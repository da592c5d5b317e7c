import { ActionIcon, Table } from "@mantine/core";
import { useEffect, useRef, useState } from "react";
import { Link } from "wouter";
import { monthOf } from "../../../../server/protocol/calendar.ts";
import type { LotRecord, RecordRow, RecordRows } from "../../../../server/schemas/record.ts";
import { useApiQuery } from "../../../api/api.tsx";
import { Glyph } from "../../../components/Glyph.tsx";
import { Answered } from "../../../components/States.tsx";
import { countText, dateText, shortHex } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { Mark } from "../../../parts/fleet/Mark.tsx";
import { linkToRecord } from "../../../parts/fleet/RecordLink.tsx";
import { FigureCells, WholeRow } from "./cells.tsx";
import { countPartialDays, formatDownBriefly, formatEnds, isAmongWorst, spanEpochs, type Period } from "./figures.ts";
import { serviceWords } from "./serviceWords.ts";

/** The GPU that a search or a cell leads to. Each click makes a new object, so that it leads there again. */
export interface Choice {
  readonly deviceId: string;
}

interface GpuRowsProps {
  record: LotRecord;
  period: Period;
  gpu: RecordRow;
  otherLots: RecordRows["otherLots"];
  /** Given if it names this GPU. */
  choice: Choice | undefined;
  /** The row stands before the others, whatever their order. */
  isPinned?: boolean;
}

/** The choices that have taken the focus, which a row must not take again when the table is sorted. */
const followed = new WeakSet<Choice>();

function useMonths(lotId: string, deviceId: string) {
  return useApiQuery("/v1/lots/:lotId/record/gpus", { params: { lotId }, query: { deviceId, hasMonths: "true" } });
}

/** The rows of a chosen GPU that is not on the table's page. */
export function ChosenRows({ choice, ...shown }: Pick<GpuRowsProps, "record" | "period"> & { choice: Choice }) {
  const words = useWords(serviceWords);
  const answer = useMonths(shown.record.lotId, choice.deviceId);
  const gpu = answer.data?.items.find(({ month }) => month === null);
  if (gpu) return <GpuRows {...shown} gpu={gpu} otherLots={answer.data!.otherLots} choice={choice} isPinned />;
  return (
    <WholeRow>
      <Answered of={answer}>
        {() => (
          <div className="spread">
            <span className="warn">{words.noRow}</span>
            <RegistrationsLink deviceId={choice.deviceId} />
          </div>
        )}
      </Answered>
    </WholeRow>
  );
}

/** A GPU's row, which opens into its months. */
export function GpuRows({ record, period, gpu, otherLots = [], choice, isPinned = false }: GpuRowsProps) {
  const words = useWords(serviceWords);
  const { language } = useLanguage();
  const { name, deviceId, deviceIndex, nodeId, fromAt, untilAt, isReplacement, absentHourCount } = gpu;
  // A click on the row counts until the GPU is chosen anew.
  const [toggled, setToggled] = useState<{ isOpen: boolean; choice: Choice | undefined }>();
  const isOpen = toggled !== undefined && toggled.choice === choice ? toggled.isOpen : choice !== undefined;
  const toggle = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (choice === undefined || followed.has(choice)) return;
    followed.add(choice);
    toggle.current?.focus({ preventScroll: true });
    toggle.current?.scrollIntoView({ block: "center" });
  }, [choice]);
  const title = untilAt === null ? words.gpuName(deviceIndex) : words.formerGpu(deviceIndex);
  const others = otherLots.filter((lot) => lot.deviceId === deviceId);
  return (
    <>
      <Table.Tr data-row="gpu" data-gpu={deviceId} data-open={isOpen}>
        <Table.Td className="service-name">
          <b>{title}</b> <span className="dim">{words.inHost(nodeId)}</span>{" "}
          {isPinned && <Mark tone="plain">{words.chosen}</Mark>}{" "}
          {isReplacement && <Mark tone="news">{words.putIn(dateText(fromAt, language))}</Mark>}{" "}
          {absentHourCount !== undefined && (
            <Mark tone="warn">{words.awayFor(countText(absentHourCount, language))}</Mark>
          )}{" "}
          {untilAt !== null && <Mark tone="plain">{words.takenOut(dateText(untilAt, language))}</Mark>}
          <small className="mono" title={name}>
            {shortHex(name, 12)}
          </small>
        </Table.Td>
        <FigureCells figures={gpu} of={{ lotId: record.lotId, deviceId }} isBad={isAmongWorst(gpu, record.downtime)} />
        <Table.Td className="end">
          {others.length === 0 && <span className="dim">{words.noneFound}</span>}
          {others.map((lot) => (
            <OtherLot key={lot.lotId} lot={lot} />
          ))}
        </Table.Td>
        <Table.Td className="service-toggle">
          <ActionIcon
            ref={toggle}
            variant="subtle"
            aria-label={words.monthsOf(title)}
            aria-expanded={isOpen}
            onClick={() => setToggled({ isOpen: !isOpen, choice })}
          >
            <Glyph name={isOpen ? "up" : "down"} />
          </ActionIcon>
        </Table.Td>
      </Table.Tr>
      {isOpen && <Months lotId={record.lotId} period={period} gpu={gpu} hasOtherLots={others.length > 0} />}
    </>
  );
}

/** When a GPU was in another lot, and how it served there. Any attested lot can list a GPU that it does not have. */
function OtherLot({ lot }: { lot: NonNullable<RecordRows["otherLots"]>[number] }) {
  const words = useWords(serviceWords);
  const { language } = useLanguage();
  const { lotId, deviceId, untilAt, service, waitingSec, absentHourCount } = lot;
  const { fromAt, untilAt: endAt } = spanEpochs(lot)!;
  const from = dateText(fromAt, language);
  const down = (sec: string) => formatDownBriefly(sec, language);
  return (
    <div>
      <Link href={linkToRecord(lotId, deviceId)}>{words.lotName(lotId)}</Link>
      <small>{words.from(from)}</small>
      <small>{untilAt === null ? words.stillListed : words.to(dateText(endAt - 1, language))}</small>
      {service && (
        <small>{service.availableSec === "0" ? words.neverServed : words.downThere(down(service.downSec))}</small>
      )}
      {waitingSec !== undefined && service?.availableSec !== "0" && <small>{words.ofWaiting(down(waitingSec))}</small>}
      {absentHourCount !== undefined && <small>{words.awayThere(countText(absentHourCount, language))}</small>}
    </div>
  );
}

interface MonthsProps extends Pick<GpuRowsProps, "period" | "gpu"> {
  lotId: string;
  hasOtherLots: boolean;
}

function Months({ lotId, period, gpu, hasOtherLots }: MonthsProps) {
  const words = useWords(serviceWords);
  const { language } = useLanguage();
  const { name, deviceId, fromAt, untilAt, absences = [] } = gpu;
  const answer = useMonths(lotId, deviceId);
  const day = (at: string) => dateText(at, language);
  return (
    <>
      {answer.data?.items.map(({ month, ...figures }) => {
        if (month === null) return null;
        const dayCount = countPartialDays(month, gpu, period);
        return (
          <Table.Tr key={month} data-row="month" data-open>
            <Table.Td>
              {dateText(monthOf(month).fromAt, language, "month")}
              {dayCount !== undefined && <span className="dim"> · {words.days(countText(dayCount, language))}</span>}
            </Table.Td>
            <FigureCells figures={figures} of={{ lotId, deviceId }} isMonth />
            <Table.Td colSpan={2} />
          </Table.Tr>
        );
      })}
      <WholeRow isOpen>
        <Answered of={answer}>{() => null}</Answered>
        <div className="spread">
          <small>
            <span className="mono">{name}</span>
            {untilAt === null ? words.since(lotId, day(fromAt)) : words.between(lotId, day(fromAt), day(untilAt))}{" "}
            {absences.length > 0 &&
              words.absent(absences.map((hours) => words.span(...formatEnds(hours, language))).join(words.comma))}{" "}
            {hasOtherLots && words.notAdded} {gpu.service?.longestOutage && words.clickOutage}
          </small>
          <RegistrationsLink deviceId={deviceId} />
        </div>
      </WholeRow>
    </>
  );
}

function RegistrationsLink({ deviceId }: Choice) {
  const words = useWords(serviceWords);
  return (
    <Link className="link" href={`/audit/search?anchor=${deviceId}`}>
      {words.registrations}
      <Glyph name="arrow" />
    </Link>
  );
}
