import { Skeleton } from "@mantine/core";
import type { Facility } from "../../../server/schemas/api.ts";
import { useAnswer } from "../../api/api.tsx";
import { EvidenceText } from "../../components/Badges.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Money } from "../../components/Money.tsx";
import { When } from "../../components/When.tsx";
import { countText, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { facilityWords } from "./facilityWords.ts";
import { usePaymentWait } from "./paymentWait.ts";

/** The figures that follow the four explained ones. */
export function KeyFigures({ facility }: { facility: Facility }) {
  const words = useWords(facilityWords);
  const { language } = useLanguage();
  const { data: value, isLoading } = useAnswer("/v1/facilities/:address/value", {
    params: { address: facility.address },
  });
  const { covenants, coverageBps, nextPaymentAt, paymentCount } = facility;
  const paymentWait = usePaymentWait(facility);
  const ltvBps = value?.computedAt === null ? null : (value?.ltvBps ?? null);
  return (
    <Figures perRow={5}>
      <Figure
        label={words.ltv}
        note={covenants.maxLtvBps === 0 ? words.untested : words.ltvNote(percentText(covenants.maxLtvBps, language, 0))}
        tone={covenants.maxLtvBps > 0 && ltvBps !== null && ltvBps > covenants.maxLtvBps ? "bad" : undefined}
      >
        {isLoading ? <Pending /> : ltvBps === null ? "—" : percentText(ltvBps, language, 1)}
      </Figure>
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

/** A grey line that is shown while a figure is loading. */
function Pending() {
  return <Skeleton component="span" display="inline-block" height={18} width={72} aria-busy="true" />;
}

function EvidenceNote({ evidenceClass }: { evidenceClass: number | null }) {
  return <EvidenceText evidenceClass={evidenceClass} isWordOnly />;
}
