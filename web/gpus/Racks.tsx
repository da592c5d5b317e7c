import { Button } from "@mantine/core";
import { useQueries } from "@tanstack/react-query";
import { useRef, useState, type CSSProperties, type KeyboardEvent, type MouseEvent, type ReactNode } from "react";
import { flushSync } from "react-dom";
import { Link } from "wouter";
import type { LastHour } from "../../server/schemas/lastHour.ts";
import { askFile, useApiQuery } from "../api/api.tsx";
import { Glyph } from "../components/Glyph.tsx";
import { Answered } from "../components/States.tsx";
import { useWords } from "../language.tsx";
import {
  countDueGpus,
  KINDS,
  leavesIn,
  lotCell,
  measuresOf,
  MOST_GPU_COUNT,
  proofHref,
  TRAY_COUNT,
  traysOf,
  type Cell,
  type Kind,
} from "./cells.ts";
import { gpuWords } from "./gpuWords.ts";
import { Reading, useTexts } from "./Reading.tsx";

const MARKS = {
  used: "",
  idle: "",
  sealed: <Glyph name="lock" size={13} />,
  early: "–",
  absent: "×",
  unknown: "?",
  down: "↓",
  doubted: "!",
  unread: "",
};
const ALWAYS_EXPLAINED = new Set<Kind>(["used", "idle", "absent"]);

interface RacksProps {
  query: Record<string, string | undefined>;
  hour: LastHour;
  report: NonNullable<LastHour["report"]>;
  /** Each GPU has a cell. Otherwise each lot has one, and a small lot opens into its GPUs. */
  isSmall: boolean;
  isCompact: boolean;
  /** The height of a cell is its efficiency. */
  isEfficiency: boolean;
  /** Without it, a tap on a cell leads to its proof at once. */
  hasProofButton: boolean;
  /** Stands beside the legend. */
  children: ReactNode;
}

const keyOf = ({ lot, index }: Cell) => `${lot.lotId} ${index ?? ""}`;

/** The cells, with their legend and the reading of the chosen one. */
export function Racks(props: RacksProps) {
  const { query, hour, report: firstReport, isSmall, isCompact, isEfficiency, hasProofButton, children } = props;
  const words = useWords(gpuWords);
  const textsOf = useTexts();
  const root = useRef<HTMLDivElement>(null);
  const isTouched = useRef(false);
  const [askedIndex, setPageIndex] = useState(0);
  const [openId, setOpenId] = useState<string>();
  const [chosenKey, choose] = useState<string>();
  const pageIndex = Math.min(askedIndex, hour.pageCount - 1);
  const page = useApiQuery("/v1/last-hour", { query: { ...query, pageIndex: pageIndex || undefined } });
  const report = page.data?.report ?? firstReport;
  const lots = page.data?.lots ?? [];
  const opened = lots
    .filter(({ lotId }) => isSmall || lotId === openId)
    .sort((one, other) => Number(one.lotId) - Number(other.lotId));
  const leaves = useQueries({
    queries: opened.map((lot) => ({
      queryKey: ["leaves", report.reportHash, lot.lotId],
      queryFn: async () =>
        leavesIn(await (await askFile(`/v1/epochs/${report.epoch}/lots/${lot.lotId}/proof`)).text(), lot),
      enabled: lot.reportingCount > 0,
      staleTime: Infinity,
      retry: 1,
    })),
  });
  // No GPU of a lot can report without an attestation, or before a report names the lot, so one cell stands for all.
  const racks = opened.map((lot, at) =>
    !isCompact && (lot.doubt === "Unattested" || countDueGpus(lot) === 0) && lot.reportingCount === 0
      ? [[lotCell(lot)]]
      : traysOf(lot, leaves[at]!.data),
  );
  const isByLot = opened.length === 0;
  const cells = isByLot ? lots.map(lotCell) : racks.flat(2);
  const chosen = cells.find((cell) => keyOf(cell) === chosenKey) ?? cells[0];
  const bestPerMWh = Math.max(1, ...cells.map(({ perMWh = 0 }) => perMWh));
  const kindOf = ({ kind, perMWh }: Cell) =>
    isEfficiency && kind === "used" && perMWh === undefined ? "unknown" : kind;
  const usedText = isEfficiency
    ? words.byEfficiency(cells.some(({ perMWh }) => perMWh) ? textsOf({ perMWh: bestPerMWh }).perMWh : undefined)
    : isByLot
      ? words.byUse
      : words.kinds.used;
  const doubts = new Set(cells.flatMap(({ kind, lot }) => (kind === "doubted" ? words.doubts[lot.doubt!] : [])));
  const legend = {
    ...words.kinds,
    ...(doubts.size === 1 && { doubted: [...doubts].join() }),
    used: usedText,
    ...(isByLot && { absent: words.someAbsent, idle: words.noUse }),
    // The first page has room only for a word.
    ...(isCompact && { idle: words.idle, sealed: words.private }),
  };

  const open = (lotId: string | undefined) => {
    flushSync(() => {
      setOpenId(lotId);
      choose(`${lotId ?? openId} `);
    });
    root.current?.querySelector<HTMLElement>(".gpu-cell[tabindex='0']")?.focus();
  };
  const openerOf = ({ lot }: Cell) =>
    isByLot && countDueGpus(lot) > 0 && lot.gpuCount <= MOST_GPU_COUNT ? () => open(lot.lotId) : undefined;
  const onClick = (event: MouseEvent, cell: Cell) => {
    // A finger cannot hover, so its tap only fills the panel.
    const isTap = isTouched.current && event.detail > 0;
    const panel = isTap && hasProofButton ? root.current?.querySelector(".gpu-reading") : undefined;
    const instead = panel ? () => panel.scrollIntoView({ block: "nearest" }) : openerOf(cell);
    choose(keyOf(cell));
    if (instead !== undefined) event.preventDefault();
    instead?.();
  };
  const drawn = (cell: Cell) => {
    const { lot, index, useBps = 0, activityBps = 0, perMWh = 0 } = cell;
    const [kind, texts] = [kindOf(cell), textsOf(cell, isByLot ? lot : undefined)];
    const load = isEfficiency ? perMWh / bestPerMWh : (isByLot ? useBps : activityBps) / 10_000;
    const shown = isEfficiency ? "perMWh" : isByLot ? "use" : "activity";
    const state =
      kind === "used"
        ? `${words[shown]} ${texts[shown]}`
        : isByLot && kind === "absent"
          ? `${words.reported} ${texts.reported}`
          : legend[kind];
    const label = [words.lot(lot.lotId), ...(index === undefined ? [] : [`GPU ${index}`]), state].join(" · ");
    const shared = {
      className: "gpu-cell",
      "data-kind": kind,
      "aria-label": label,
      title: isCompact ? label : undefined,
      tabIndex: cell === chosen ? 0 : -1,
      onFocus: () => choose(keyOf(cell)),
      onMouseMove: () => choose(keyOf(cell)),
      onKeyDown: moveFocus,
      children: (
        <>
          {MARKS[kind]}
          {isByLot && <small>{words.lot(lot.lotId)}</small>}
        </>
      ),
    };
    // There is nothing to prove of a lot that no report names.
    if (countDueGpus(lot) === 0) return <span key={keyOf(cell)} role="img" {...shared} />;
    return (
      <Link
        key={keyOf(cell)}
        {...shared}
        href={proofHref(cell, report.epoch)}
        style={{ "--load": `${load * 100}%` } as CSSProperties}
        onPointerDown={({ pointerType }) => (isTouched.current = pointerType === "touch")}
        onClick={(event) => onClick(event, cell)}
      />
    );
  };
  const hostsOf = (trays: Cell[][]) => (
    <div
      className="gpu-hosts"
      style={{ "--across": Math.min(TRAY_COUNT, Math.max(...trays.map(({ length }) => length))) } as CSSProperties}
    >
      {trays.map((tray) => (
        <div key={keyOf(tray[0]!)}>{tray.map(drawn)}</div>
      ))}
    </div>
  );
  const named = opened.map((lot, at) => {
    const texts = textsOf(measuresOf(lot), lot);
    const first = racks[at]![0]![0]!;
    const isDue = countDueGpus(lot) > 0;
    const isWhole = leaves[at]!.data?.length === lot.gpuCount;
    return (
      <div key={lot.lotId} style={{ "--hosts": Math.min(3, racks[at]!.length) } as CSSProperties}>
        <small className="spread">
          <span>
            <b>{words.lot(lot.lotId)}</b> · {words.gpus(lot.gpuCount)}
            {isEfficiency ? (
              <>
                {words.lotEfficiency}
                <b>{texts.perMWh}</b>
              </>
            ) : lot.isSealed ? (
              words.sealedLot
            ) : (
              isWhole && words.inHosts(racks[at]!.length)
            )}
            {lot.doubt !== null && (
              <span className={first.kind === "early" ? undefined : "warn"}> · {words.doubts[lot.doubt]}</span>
            )}
          </span>
          {lot.reportingCount === 0 ? words.kinds[isDue ? "absent" : "early"] : !isEfficiency && words.inUse(texts.use)}
        </small>
        {first.index === undefined ? drawn(first) : hostsOf(racks[at]!)}
      </div>
    );
  });
  const turn = (step: number) => setPageIndex((pageIndex + step + hour.pageCount) % hour.pageCount);

  return (
    <div className="gpu-racks" ref={root}>
      <div
        className="gpu-lots"
        role="group"
        aria-label={words.keys}
        aria-busy={leaves.some(({ isLoading }) => isLoading)}
      >
        <Answered of={{ ...page, isStale: page.isStale && pageIndex > 0 }}>
          {() =>
            isByLot ? <div className="gpu-tiles">{cells.map(drawn)}</div> : isCompact ? hostsOf(racks.flat()) : named
          }
        </Answered>
        {leaves.some(({ isError }) => isError) && (
          <div className="spread warn" role="alert">
            {words.failed}
            <Button
              size="xs"
              variant="default"
              onClick={() => leaves.forEach((one) => one.isError && void one.refetch())}
            >
              {words.retry}
            </Button>
          </div>
        )}
        {!isSmall && !isByLot && (
          <Button size="xs" variant="default" me="auto" onClick={() => open(undefined)}>
            {words.allLots}
          </Button>
        )}
        {isByLot && hour.pageCount > 1 && (
          <div className="spread">
            <Button size="xs" variant="default" onClick={() => turn(-1)}>
              {words.previous}
            </Button>
            <small role="status">{words.page(pageIndex + 1, hour.pageCount)}</small>
            <Button size="xs" variant="default" onClick={() => turn(1)}>
              {words.next}
            </Button>
          </div>
        )}
      </div>
      <div className="gpu-key spread">
        <ul className="legend">
          {KINDS.filter((kind) => ALWAYS_EXPLAINED.has(kind) || cells.some((cell) => kindOf(cell) === kind)).map(
            (kind) => (
              <li key={kind}>
                <i className="gpu-cell" data-kind={kind} aria-hidden="true">
                  {MARKS[kind]}
                </i>
                {legend[kind]}
              </li>
            ),
          )}
        </ul>
        {children}
      </div>
      {!isCompact && chosen !== undefined && (
        <Reading
          cell={chosen}
          report={report}
          isEfficiency={isEfficiency}
          onOpen={openerOf(chosen)}
          hasProofButton={hasProofButton}
        />
      )}
    </div>
  );
}

/** Arrow keys, Home and End. Up and down go by the cells' places on the screen, since trays wrap. */
function moveFocus(event: KeyboardEvent<HTMLElement>): void {
  if (event.altKey || event.metaKey) return;
  const cells = [...event.currentTarget.closest(".gpu-lots")!.querySelectorAll<HTMLElement>(".gpu-cell")];
  const [at, from] = [cells.indexOf(event.currentTarget), event.currentTarget.getBoundingClientRect()];
  const nearest = (sign: number) => {
    const distances = cells.map((cell) => {
      const { x, y } = cell.getBoundingClientRect();
      return (y - from.y) * sign > 1 ? Math.abs(y - from.y) * 100 + Math.abs(x - from.x) : Infinity;
    });
    return distances.some(Number.isFinite) ? distances.indexOf(Math.min(...distances)) : at;
  };
  const to = {
    ArrowLeft: at - 1,
    ArrowRight: at + 1,
    ArrowUp: nearest(-1),
    ArrowDown: nearest(1),
    Home: 0,
    End: cells.length - 1,
  }[event.key];
  if (to === undefined) return;
  event.preventDefault();
  cells[to]?.focus();
}
