import { Stack } from "@mantine/core";
import { earlyExitClause } from "../../../../server/wording/earlyExit.ts";
import { gradeText } from "../../../../server/wording/ratingScale.ts";
import { useApiQuery } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { Glyph } from "../../../components/Glyph.tsx";
import { useExitFormatter } from "../../../components/LeaseTerm.tsx";
import { Loading, Problem } from "../../../components/States.tsx";
import { percentText } from "../../../format.ts";
import { minuteWords } from "../../../parts/tranche/minuteWords.ts";
import { mainRiskOf } from "./mainRisk.ts";
import { offerWords } from "./offerWords.ts";
import { chanceOf } from "./stack.ts";
import { trancheName } from "../../../parts/tranche/trancheTexts.ts";
import { useTranche, type TrancheProps } from "../../../parts/tranche/useTranche.ts";

/** A facility's main risk, short performance deposits, and the grade of the lessee whose default the loss assumes. */
export function Risk({ facts, of }: TrancheProps) {
  const { facility, language } = facts;
  const words = offerWords[language];
  const asked = { params: { address: facility.address } };
  const { data: pool, problem, retry } = useApiQuery("/v1/facilities/:address/pool", asked);
  const { outcomes, results } = useTranche(facts, of);
  const format = useExitFormatter(facility.asset);
  if (pool === undefined) return problem ? <Problem problem={problem} onRetry={retry} /> : <Loading lineCount={1} />;
  const { lesseeCount, shortBondCount, earlyExit } = pool;
  const defaulter = outcomes?.defaulter;
  const leftBps = (earlyExit && results.Leaving?.lossBps) ?? 0;
  const left = of.kind === "Senior" ? words.leftOfOwed : words.leftOfPrice;
  const percent = (bps: number) => percentText(bps, language, 0);
  const sentences = {
    ...words.risks,
    exit: earlyExit ? earlyExitClause(earlyExit, format)[language] : "",
    related: words.related(percent(facility.relatedPartyBps)),
    lessees: words.lessees(lesseeCount, defaulter && lesseeCount > 1 ? percent(defaulter.rentBps) : undefined),
  };
  const chance = defaulter?.isOverdue === false && chanceOf(defaulter);
  return (
    <div className="caution">
      <Glyph name="warn" />
      <Stack gap={6} miw={0}>
        <p>
          <b>{words.risk + sentences[mainRiskOf(facts, pool)]}</b>
          {leftBps > 0 && left(trancheName(facility, of, language), percentText(leftBps, language, 1))}
          {earlyExit && defaulter && words.notInChance}
          {defaulter && words.canBeWorse}
        </p>
        {shortBondCount > 0 && <p className="warn">{minuteWords[language].bondRisk(shortBondCount)}</p>}
        {defaulter && (
          <Fold title={words.aboutLargest}>
            <p data-testid="grade">
              {words.largest}
              <AddressText value={defaulter.lessee} />
              <br />
              {chance
                ? words.graded(percentText(chance.bps, language), gradeText(chance.bucket)[language]) +
                  words.gradedBy[chance.setBy]
                : words.overdue}
            </p>
          </Fold>
        )}
      </Stack>
    </div>
  );
}
