import { Button } from "@mantine/core";
import { Link } from "wouter";
import type { HourUse, LastHour } from "../../server/schemas/lastHour.ts";
import { efficiencyNote } from "../../server/wording/efficiency.ts";
import { Glyph } from "../components/Glyph.tsx";
import { countText, numberText, percentText, shortHex } from "../format.ts";
import { useLanguage, useWords } from "../language.tsx";
import { countDueGpus, hasSilentGpus, proofHref, type Cell, type Measures } from "./cells.ts";
import { gpuWords } from "./gpuWords.ts";

/** Writes the figures of a GPU, or of a meter. Those of a meter with silent GPUs are lower bounds. */
export function useTexts() {
  const words = useWords(gpuWords);
  const { language } = useLanguage();
  return ({ useBps, activityBps, energyWh, perMWh }: Measures, meter?: HourUse, unknown = words.notKnown) => {
    const { reportingCount = 1, gpuCount = 1 } = meter ?? {};
    const bound = (text: string) => (meter !== undefined && hasSilentGpus(meter) ? words.atLeast(text) : text);
    const share = (bps?: number) => (bps === undefined ? unknown : bound(percentText(bps, language, 1)));
    return {
      reported: words.of(countText(reportingCount, language), countText(gpuCount, language)),
      use:
        meter !== undefined || useBps === undefined ? share(useBps) : words.minutes(Math.ceil((useBps * 60) / 10_000)),
      activity: share(activityBps),
      energy: energyWh === undefined ? unknown : bound(`${numberText(energyWh / 1000, language, meter ? 1 : 2)} kWh`),
      perMWh: perMWh === undefined ? unknown : countText(perMWh, language),
    };
  };
}

interface ReadingProps {
  cell: Cell;
  report: NonNullable<LastHour["report"]>;
  /** A GPU's figures are then the two sides of its efficiency. */
  isEfficiency: boolean;
  /** Shows the GPUs of the cell's lot. */
  onOpen: (() => void) | undefined;
  hasProofButton: boolean;
}

/** The figures of one cell. Nothing is verified here, so it never says "proven". */
export function Reading({ cell, report, isEfficiency, onOpen, hasProofButton }: ReadingProps) {
  const words = useWords(gpuWords);
  const { lot, index, leaf, kind } = cell;
  const isLot = index === undefined;
  const { language } = useLanguage();
  const unknown = kind === "sealed" ? words.sealed : words.notKnown;
  const { activityBps, siteWh } = cell;
  const texts = {
    ...useTexts()(cell, isLot ? lot : undefined, unknown),
    computing: activityBps === undefined ? unknown : words.hours(numberText(activityBps / 10_000, language, 3)),
    siteEnergy: siteWh === undefined ? unknown : `${numberText(siteWh / 1000, language, 3)} kWh`,
  };
  const names =
    isEfficiency && !isLot
      ? (["computing", "siteEnergy", "perMWh"] as const)
      : ([...(isLot ? (["reported"] as const) : []), "activity", "use", "energy", "perMWh"] as const);
  const labels = {
    ...words,
    ...(!isLot && { use: words.useTime }),
    ...(isEfficiency && { perMWh: words.efficiency }),
    ...(cell.isFromEngine === true && { activity: words.engine, computing: words.engine }),
  };
  if (countDueGpus(lot) === 0)
    return (
      <div className="gpu-reading gpu-early">
        <div>
          <h3>{words.lot(lot.lotId)}</h3>
          <small>{lot.modelName}</small>
        </div>
        <b>{words.kinds.early}</b>
        <small>{words.emptyHint}</small>
        {kind === "doubted" && <small className="warn">{words.doubts[lot.doubt!]}</small>}
      </div>
    );
  const note = isLot ? efficiencyNote(lot, language) : undefined;
  const isSigned = isLot ? lot.reportingCount > 0 : leaf !== undefined;
  const action =
    isSigned || kind === "unread" ? (leaf === undefined ? words.proveOne : words.prove) : words.proveAbsence;
  return (
    <div className="gpu-reading">
      <div>
        <h3>{isLot ? words.lot(lot.lotId) : `GPU ${index}`}</h3>
        <small>
          {isLot ? lot.modelName : words.lot(lot.lotId)}
          {leaf !== undefined && `${words.host(leaf.nodeId)} · ${shortHex(leaf.device.deviceId)}`}
        </small>
      </div>
      <dl className="facts">
        {names.flatMap((name) => [<dt key={name}>{labels[name]}</dt>, <dd key={`${name} value`}>{texts[name]}</dd>])}
      </dl>
      {note !== undefined && <small>{`${words.perMWh}: ${note}`}</small>}
      {lot.doubt === null && isSigned && kind !== "down" ? (
        <small>
          {!isLot && words.signed(report.signerCount)}
          {words.states[report.state]}
        </small>
      ) : (
        <small className="warn">{lot.doubt === null ? words.kinds[kind] : words.doubts[lot.doubt]}</small>
      )}
      {onOpen !== undefined && <Button onClick={onOpen}>{words.open}</Button>}
      {onOpen === undefined && hasProofButton && (
        <Button component={Link} href={proofHref(cell, report.epoch)} px="xs" rightSection={<Glyph name="arrow" />}>
          {action}
        </Button>
      )}
    </div>
  );
}
