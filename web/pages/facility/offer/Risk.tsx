import { Stack } from "@mantine/core";
import { gradeText } from "../../../../server/wording/ratingScale.ts";
import { useAnswer } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { Glyph } from "../../../components/Glyph.tsx";
import { Loading, Problem } from "../../../components/States.tsx";
import { percentText } from "../../../format.ts";
import type { Facts } from "../minute/explained.ts";
import { minuteWords } from "../minute/minuteWords.ts";
import { mainRiskOf } from "./mainRisk.ts";
import { offerWords } from "./offerWords.ts";
import { chanceOf } from "./stack.ts";

/** A facility's main risk, short performance deposits, and the grade of the lessee whose default the loss assumes. */
export function Risk({ facts }: { facts: Facts }) {
  const { facility, language } = facts;
  const words = offerWords[language];
  const asked = { params: { address: facility.address } };
  const pool = useAnswer("/v1/facilities/:address/pool", asked);
  const defaulter = useAnswer("/v1/facilities/:address/outcomes", asked).data?.defaulter;
  const { lesseeCount = 0, shortBondCount = 0 } = pool.data ?? {};
  const risk = mainRiskOf(facts, lesseeCount);
  if (pool.data === undefined && risk === "noLease")
    return pool.problem ? <Problem problem={pool.problem} onRetry={pool.retry} /> : <Loading lineCount={1} />;
  const percent = (bps: number) => percentText(bps, language, 0);
  const sentences = {
    ...words.risks,
    related: words.related(percent(facility.relatedPartyBps)),
    lessees: words.lessees(lesseeCount, defaulter && lesseeCount > 1 ? percent(defaulter.rentBps) : undefined),
  };
  const chance = defaulter?.isOverdue === false && chanceOf(defaulter);
  return (
    <div className="caution">
      <Glyph name="warn" />
      <Stack gap={6} miw={0}>
        <p>
          <b>{words.risk + sentences[risk]}</b>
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
