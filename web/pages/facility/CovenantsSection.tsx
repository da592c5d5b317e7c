import { BPS } from "../../../server/protocol/units.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import { coverLimitText, coverText, percentExactText } from "../../../server/wording/ratios.ts";
import { useApiQuery } from "../../api/api.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Hint } from "../../components/Hint.tsx";
import { Section } from "../../components/Section.tsx";
import { percentText, spanText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { facilityWords } from "../../parts/servicing/facilityWords.ts";

interface Test {
  name: string;
  limit: string;
  now: string;
  /** Undefined if it is not tested or the figure is not known. */
  holds: boolean | undefined;
  /** A breach of it is open on the chain, whatever the figure says now. */
  isBreached?: boolean;
}

/** The covenants of a facility, and whether they hold. */
export function CovenantsSection({ facility }: { facility: Facility }) {
  const words = useWords(facilityWords);
  const { language } = useLanguage();
  const value = useApiQuery("/v1/facilities/:address/value", { params: { address: facility.address } }).data;
  const { covenants, cover, dscrBps, coverageBps } = facility;
  const ltvBps = value?.computedAt === null ? null : (value?.ltvBps ?? null);
  const percent = (bps: number | null) => (bps === null ? "—" : percentText(bps, language));
  const atLeast = (name: string, now: number | null, least: number, nowText: string, leastText: string): Test => ({
    name,
    limit: least === 0 ? words.untested : `≥\u00a0${leastText}`,
    now: nowText,
    holds: least === 0 || now === null ? undefined : now >= least,
  });
  const times = cover === null ? "—" : coverText(cover.ratioBps, language);
  // Before the covenant has all its dates, the figure is shown, but nothing is met or broken.
  const dscr = dscrBps === null && cover !== null ? words.soFar(times) : times;
  const { trapDscrBps, amortiseDscrBps, minCoverageBps } = covenants;
  const isOpen = (name: string) => facility.breaches.some(({ trigger }) => trigger === name);
  const tests: Test[] = [
    atLeast(words.trapTest, dscrBps, trapDscrBps, dscr, coverLimitText(trapDscrBps, language)),
    atLeast(words.amortiseTest, dscrBps, amortiseDscrBps, dscr, coverLimitText(amortiseDscrBps, language)),
    {
      name: words.ltvTest,
      limit: covenants.maxLtvBps === 0 ? words.untested : `≤\u00a0${percent(covenants.maxLtvBps)}`,
      now: percent(ltvBps),
      holds: covenants.maxLtvBps === 0 || ltvBps === null ? undefined : ltvBps <= covenants.maxLtvBps,
      isBreached: isOpen("Ltv"),
    },
    // The covenant tests each lot over several days, so it can be broken while all lots together report enough.
    {
      ...atLeast(words.coverage, coverageBps, minCoverageBps, percent(coverageBps), percent(minCoverageBps)),
      isBreached: isOpen("Coverage"),
    },
  ];
  const columns: Column<Test>[] = [
    { title: words.covenant, cell: ({ name }) => name },
    { title: words.threshold, isFigure: true, cell: ({ limit }) => limit },
    { title: words.now, isFigure: true, cell: ({ now }) => now },
    {
      title: words.state,
      cell: ({ holds, isBreached = false }) => {
        if (isBreached || holds === false) return <span className="bad">{words.broken}</span>;
        return holds === undefined ? "—" : <span className="good">{words.holds}</span>;
      },
    },
  ];
  const cure = spanText(covenants.covenantCureSec, language);
  return (
    <Section
      title={words.covenants}
      footer={tests.some(({ holds, isBreached }) => holds && isBreached) && <small>{words.curePending}</small>}
      lead={`${words.covenantsLead}${words.cure(cure)}${facility.hasWorkout ? "" : ` ${words.noDscrCure}`}`}
    >
      <DataTable caption={words.covenants} columns={columns} rows={tests} rowKey={({ name }) => name} />
      {covenants.maxLtvBps > BPS && <Hint isSmall>{words.ltvAbove(percentExactText(covenants.maxLtvBps))}</Hint>}
    </Section>
  );
}
