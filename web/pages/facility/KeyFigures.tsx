import type { Facility } from "../../../server/schemas/api.ts";
import { EvidenceText } from "../../components/Badges.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Money } from "../../components/Money.tsx";
import { When } from "../../components/When.tsx";
import { countText, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { facilityWords } from "./facilityWords.ts";
import { usePaymentWait } from "./paymentWait.ts";

/** The figures that follow the explained ones. */
export function KeyFigures({ facility }: { facility: Facility }) {
  const words = useWords(facilityWords);
  const { language } = useLanguage();
  const { covenants, coverageBps, nextPaymentAt, paymentCount } = facility;
  const paymentWait = usePaymentWait(facility);
  return (
    <Figures perRow={4}>
      <Figure
        label={words.coverage}
        note={
          covenants.minCoverageBps === 0
            ? words.untested
            : words.coverageNote(percentText(covenants.minCoverageBps, language, 0))
        }
        tone={coverageBps !== null && coverageBps < covenants.minCoverageBps ? "bad" : undefined}
      >
        {coverageBps === null ? "—" : percentText(coverageBps, language)}
      </Figure>
      <Figure label={words.evidence} note={<EvidenceNote evidenceClass={facility.evidenceClass} />}>
        {facility.evidenceClass ?? "—"}
      </Figure>
      <Figure label={words.related} note={words.relatedNote}>
        {percentText(facility.relatedPartyBps, language, 1)}
      </Figure>
      {facility.trappedAssets === "0" ? (
        <Figure
          label={words.nextPayment}
          note={paymentWait ?? words.nextPaymentNote(countText(paymentCount, language))}
          isText
        >
          <When at={nextPaymentAt} isDateOnly />
        </Figure>
      ) : (
        <Figure label={words.trapped} note={words.trappedNote} tone="warn">
          <Money assets={facility.trappedAssets} isShort />
        </Figure>
      )}
    </Figures>
  );
}

function EvidenceNote({ evidenceClass }: { evidenceClass: number | null }) {
  return <EvidenceText evidenceClass={evidenceClass} isWordOnly />;
}
