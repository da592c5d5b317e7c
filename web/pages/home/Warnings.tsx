import { callCautions, plantingCautions } from "../../../server/protocol/financing/cautions.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { FacilityPool } from "../../../server/schemas/pool.ts";
import { coverText } from "../../../server/wording/ratios.ts";
import { dateText, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { dealWords } from "../../words/deal.ts";
import { homeWords } from "../../words/home.ts";
import { listingWords } from "../../parts/tranche/listingWords.ts";

/** One line with all that speaks against a facility. Its page explains each point. */
export function Warnings({ facility, pool }: { facility: Facility; pool?: FacilityPool | undefined }) {
  const words = useWords(homeWords);
  const { mark, trigger } = useWords(dealWords);
  const titles = useWords(listingWords);
  const { language } = useLanguage();
  const { cautions, dscrBps, relatedPartyBps } = facility;
  const evidenceClass = pool?.lowestEvidenceClass ?? facility.evidenceClass;
  const warnings = [
    pool?.earlyExit && words.mayLeave(dateText(pool.earlyExit.exitAt, language, "month")),
    facility.unwoundAt && mark.unwound,
    facility.unwindableAt && mark.unwindable,
    facility.paidOffAt && mark.paidOff,
    facility.standstill?.untilAt && mark.standstill,
    facility.lowDscr && mark.lowDscr,
    ...facility.breaches.map((breach) => words.broken(trigger[breach.trigger])),
    dscrBps !== null && dscrBps < facility.covenants.trapDscrBps && `${words.dscr} ${coverText(dscrBps, language)}`,
    ...[...plantingCautions(facility), ...cautions, ...callCautions(facility)].map(({ code }) => titles[code]),
    (evidenceClass === 0 || evidenceClass === 1) && words.weak[`c${evidenceClass}`],
    relatedPartyBps > 0 && words.related(percentText(relatedPartyBps, language, 1)),
    facility.state === "Raising" && (pool?.listingWarningCount ?? 0) > 0 && words.changed,
  ].filter(Boolean);
  return warnings.length > 0 && <small className="warn">{[...new Set(warnings)].join(" · ")}</small>;
}
