import { Button, Group, UnstyledButton } from "@mantine/core";
import { useState } from "react";
import { Link } from "wouter";
import type { Facility } from "../../../../server/schemas/api.ts";
import type { FleetLot } from "../../../../server/schemas/fleet.ts";
import { efficiencyNote } from "../../../../server/wording/efficiency.ts";
import { feedExample } from "../../../../server/wording/feedExample.ts";
import { shownName } from "../../../../server/wording/givenNames.ts";
import { percentExactText } from "../../../../server/wording/ratios.ts";
import { useApiQuery, type ListAnswer } from "../../../api/api.tsx";
import { useCoins } from "../../../api/coins.ts";
import { useIsOlderSystem } from "../../../api/olderSystem.ts";
import { Amount } from "../../../components/Amount.tsx";
import { Glyph } from "../../../components/Glyph.tsx";
import { Hint } from "../../../components/Hint.tsx";
import { Section } from "../../../components/Section.tsx";
import { amountText, countText, dateText } from "../../../format.ts";
import { gpuWords } from "../../../gpus/gpuWords.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { isSealedLot } from "../../../sealed/SealedNote.tsx";
import { sealedWords } from "../../../sealed/sealedWords.ts";
import { partsWords } from "../../../words/parts.ts";
import { CopyBlock } from "../../../parts/fleet/CopyBlock.tsx";
import { fleetWords } from "../../../parts/fleet/fleetWords.ts";
import { Mark } from "../../../parts/fleet/Mark.tsx";
import { RecordLink } from "../../../parts/fleet/RecordLink.tsx";
import { useIsOwn } from "../../../parts/fleet/whose.ts";
import { lenderOf, LOT_STEPS, lotStepsOf, nextActionOf, type LotStep } from "./lotSteps.ts";
import { lotWords } from "./lotWords.ts";
import { vitalWords } from "./vitalWords.ts";

interface LotsTableProps {
  lots: ListAnswer<FleetLot>;
  /** The token that the head of the column of rents names. */
  asset: string | undefined;
  /** Shows a lot's hours. */
  onOpen: (lotId: string) => void;
}

/** Each lot with its five steps, three figures and one next action. On a narrow screen a row is a card. */
export function LotsTable({ lots, asset, onOpen }: LotsTableProps) {
  const words = useWords(lotWords);
  const fleet = useWords(fleetWords);
  const vital = useWords(vitalWords);
  const { more } = useWords(partsWords);
  const { coinOf, facilities = [] } = useCoins();
  const feed = useApiQuery("/v1/deployment").data?.addresses.lotFeed;
  const rows = lots.data ?? [];
  const titles = [words.rent(coinOf(asset).unit), vital.uptime, vital.shortEfficiency];
  return (
    <Section
      className="fleet-lots"
      title={fleet.lotsTitle}
      actions={<small>{words.scope}</small>}
      footer={feed !== undefined && <Feed address={feed} lotId={rows[0]?.lotId ?? "1"} />}
    >
      <table aria-label={fleet.lotsTitle}>
        <thead>
          <tr>
            <th scope="col">{fleet.lot}</th>
            {LOT_STEPS.map((step) => (
              <th key={step} scope="col" className="fleet-step">
                {words.steps[step]}
              </th>
            ))}
            {[...titles, words.nextAction].map((title) => (
              <th key={title} scope="col" className="end">
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((lot) => (
            <Row
              key={lot.lotId}
              lender={lenderOf(lot, facilities)}
              lot={lot}
              asset={asset}
              titles={titles}
              onOpen={onOpen}
            />
          ))}
        </tbody>
      </table>
      {lots.hasMore && (
        <Button variant="default" size="xs" my="sm" loading={lots.isLoadingMore} onClick={lots.more}>
          {more}
        </Button>
      )}
    </Section>
  );
}

interface RowProps extends Omit<LotsTableProps, "lots"> {
  lot: FleetLot;
  lender: Facility | undefined;
  /** Of the three figures, for the card. */
  titles: readonly string[];
}

function Row({ lot, lender, asset, titles, onOpen }: RowProps) {
  const words = useWords(lotWords);
  const fleet = useWords(fleetWords);
  const gpus = useWords(gpuWords);
  const sealed = useWords(sealedWords);
  const { language } = useLanguage();
  const { coinOf } = useCoins();
  const isOwn = useIsOwn()(lot.operator);
  const { lotId, stage, lease, availabilityBps, activeGpuHoursPerMWh } = lot;
  const count = (value: number | string) => countText(value, language);
  const steps = lotStepsOf(lot);
  // On an older deployment, a lot that no facility holds or lists gets neither a lease nor a loan.
  const isAtItsEnd = useIsOlderSystem() && lot.lienHolder === null && lender === undefined && steps.reporting === "met";
  const action = nextActionOf(lot, lender, isOwn && !isAtItsEnd);

  const turn = isAtItsEnd ? "\u00a0" : isOwn ? words.ownTurn : words.operatorTurn;
  const lenderName = lender === undefined ? words.pledged : shownName(lender.name, language);
  const facts: Record<LotStep, string | false> = {
    registered: stage === "Planned" ? words.onOrder : lot.hostCount > 0 && words.hosts(count(lot.hostCount)),
    attested:
      steps.attested === "fault"
        ? words[lot.isFrozen ? "frozen" : "lapsed"]
        : steps.attested === "next"
          ? words.auditorTurn
          : lot.evidenceClass > 0 && words.level(lot.evidenceClass),
    reporting:
      lot.noRoom !== undefined
        ? words.noRoom[lot.noRoom]
        : ["met", "fault"].includes(steps.reporting) && words.of(count(lot.reportingCount), count(lot.gpuCount)),
    leased:
      lease !== null &&
      (lease.isInDefault ? words.inDefault : lease.hasBegun ? words.pricings[lease.pricing] : words.signed),
    financed:
      lot.lienHolder !== null
        ? lenderName
        : lender !== undefined && words[lender.state === "Raising" ? "raising" : "funding"],
  };
  const about = [
    words.gpus(count(lot.gpuCount)),
    isSealedLot(lot) && sealed.meaning,
    stage === "Planned" && dateText(lot.commissionedAt, language, "month"),
    lot.isCounted === false && stage !== "Retired" && words.notCounted,
  ];

  const dash = <span className="dim">–</span>;
  const unknown = stage === "Running" ? <span className="dim">{gpus.notKnown}</span> : dash;
  const rentAssets = lease?.rentAssets ?? null;
  const coin = coinOf(lease?.asset);
  // The row says "sealed" already, and the leading figure says what that hides.
  const note = efficiencyNote({ efficiencyBasis: { ...lot.efficiencyBasis, sealedCount: 0 } }, language);
  const figures = [
    rentAssets === null ? (
      dash
    ) : (
      <b>
        {lease!.asset === asset ? (
          amountText(rentAssets, coin.decimalCount, language, 0)
        ) : (
          <Amount assets={rentAssets} {...coin} digitCount={0} />
        )}
      </b>
    ),
    availabilityBps === null ? (
      unknown
    ) : (
      <b className={lease?.hasBegun === true && availabilityBps < (lease.promisedBps ?? 0) ? "bad" : ""}>
        {percentExactText(availabilityBps)}
      </b>
    ),
    activeGpuHoursPerMWh === null ? (
      unknown
    ) : (
      <>
        <b>{count(activeGpuHoursPerMWh)}</b>
        {note !== undefined && <small>{note}</small>}
      </>
    ),
  ];
  return (
    <tr data-lot={lotId} data-bare={stage !== "Running" && rentAssets === null}>
      <th scope="row">
        <Group gap={8}>
          <UnstyledButton className="name" aria-label={fleet.showLot(lotId)} onClick={() => onOpen(lotId)}>
            {gpus.lot(lotId)}
          </UnstyledButton>
          {stage === "Planned" && <Mark tone="news">{words.planned}</Mark>}
          {stage === "Retired" && <Mark tone="plain">{words.retired}</Mark>}
        </Group>
        <small>{about.filter(Boolean).join(words.comma)}</small>
        {stage !== "Planned" && (
          <small>
            <RecordLink lotId={lotId} />
          </small>
        )}
      </th>
      {LOT_STEPS.map((step) => (
        <td key={step} className="fleet-step" data-state={steps[step]} data-title={words.steps[step]}>
          <span className="fleet-mark" role="img" aria-label={words.states[steps[step]]}>
            {steps[step] === "met" && <Glyph name="check" size={12} />}
            {steps[step] === "fault" && <Glyph name="close" size={12} />}
          </span>
          <small>{facts[step] || (steps[step] === "next" ? turn : "\u00a0")}</small>
        </td>
      ))}
      {titles.map((title, place) => (
        <td key={title} className="end fleet-figure" data-title={title}>
          {figures[place]}
        </td>
      ))}
      <td className="end">
        {action?.isOwnTurn === true && (
          <Button component={Link} href={action.href}>
            {words.actions[action.name]}
          </Button>
        )}
        {action?.isOwnTurn === false && (
          <Link className="link" href={action.href}>
            {words.actions[action.name]}
            <Glyph name="arrow" />
          </Link>
        )}
      </td>
    </tr>
  );
}

function Feed({ address, lotId }: { address: string; lotId: string }) {
  const words = useWords(lotWords);
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <div className="spread fleet-feed">
        <small className="row">
          <svg width={16} height={16} viewBox="0 0 16 16" aria-hidden="true">
            <path d="M5.5 4.5L2 8l3.5 3.5M10.5 4.5L14 8l-3.5 3.5" />
          </svg>
          {words.feed}
        </small>
        <button type="button" className="link" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {words.feedHow}
          <Glyph name={isOpen ? "up" : "arrow"} />
        </button>
      </div>
      {isOpen && (
        <div className="fleet-example">
          <Hint>{words.feedLead}</Hint>
          <CopyBlock title="Solidity" text={feedExample(address, lotId)} />
        </div>
      )}
    </>
  );
}
