import { Text } from "@mantine/core";
import type { FacilityClass } from "../../../../server/schemas/facilities.ts";
import type { Stop } from "../../../../server/schemas/outcomes.ts";
import { useApiQuery } from "../../../api/api.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { Section } from "../../../components/Section.tsx";
import { Loading } from "../../../components/States.tsx";
import { percentText, timesText } from "../../../format.ts";
import { createTokenFormatter, type Facts } from "../../../parts/tranche/explained.ts";
import { offerWords } from "./offerWords.ts";
import { saleIn, type Scenario } from "./stack.ts";
import { trancheName } from "../../../parts/tranche/trancheTexts.ts";
import { useTranche } from "../../../parts/tranche/useTranche.ts";

/** Says what becomes of this facility's GPUs in a scenario. */
export function useSaleText({ facility, language }: Facts, stops: readonly Stop[] = []) {
  const words = offerWords[language];
  const pool = useApiQuery("/v1/facilities/:address/pool", { params: { address: facility.address } }).data;
  return (scenario: Scenario) => {
    if (pool === undefined) return undefined;
    const { kind, bps } = saleIn(scenario, facility, pool.optionCount);
    const sale = stops.find((stop) => stop.scenario === scenario)?.sale;
    if (kind === "returned" || sale === null) return kind === "returned" ? words.returned : words.noSale;
    // A security agent can sell before an enforcement, or keep a lot beyond it.
    const delay = sale?.isForced && !facility.hasAgentPowers ? words.delay : "";
    return words[kind](percentText(bps, language, bps % 100 === 0 ? 0 : 1)) + delay;
  };
}

/** A tranche's result in every scenario, and what they all assume. */
export function Assumptions({ facts, of }: { facts: Facts; of: FacilityClass }) {
  const { facility, language } = facts;
  const words = offerWords[language];
  const { results, outcomes, isLoading } = useTranche(facts, of);
  const saleText = useSaleText(facts, outcomes?.stops);
  if (isLoading) return <Loading />;
  return (
    <Section title={words.resultsOf(trancheName(facility, of, language))}>
      <Figures perRow={2}>
        {Object.values(results).map(({ scenario, lossBps, multipleBps, yieldBps, unpaidAssets }) => {
          const back = multipleBps !== null && words.back(timesText(multipleBps, language));
          const notes = [
            saleText(scenario),
            unpaidAssets > 0n ? words.unpaid(createTokenFormatter(facts)(unpaidAssets)) : back,
          ];
          return (
            <Figure
              key={scenario}
              label={words.scenarios[scenario]}
              note={notes.filter(Boolean).join(" · ")}
              tone={lossBps > 0 ? "bad" : undefined}
            >
              {lossBps > 0 || yieldBps === null
                ? words.loss(percentText(lossBps, language, 1))
                : words.yearly(percentText(yieldBps, language, 1))}
            </Figure>
          );
        })}
      </Figures>
      <Text mt="md">{results.Default === undefined ? words.noOutcomes : words.assumed}</Text>
      {results.Default !== undefined && facility.hasAgentPowers && <Text mt="md">{words.agentAssumed}</Text>}
    </Section>
  );
}
