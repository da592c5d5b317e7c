import { Stack, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { equityReturn } from "../../../../server/model/buying.ts";
import { BPS } from "../../../../server/protocol/units.ts";
import { useAnswer } from "../../../api/api.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { Answered, Loading } from "../../../components/States.tsx";
import { amountText, percentText, priceText, timesText } from "../../../format.ts";
import { useWords } from "../../../language.tsx";
import { useSentence } from "../../../signs.tsx";
import type { Facts } from "../minute/explained.ts";
import { offerWords } from "./offerWords.ts";
import { useQuote } from "./useQuote.ts";

/** What the equity returns in each scenario at the price that can be bought. `children` wait for that answer or its failure. */
export function EquityOutcomes({ facts, children }: { facts: Facts; children?: ReactNode }) {
  const words = useWords(offerWords);
  const sentence = useSentence();
  const { facility, language } = facts;
  const equity = facility.classes.at(-1)!;
  const { quote, isLoading, isFailed } = useQuote(facts, equity);
  const answer = useAnswer("/v1/facilities/:address/outcomes", { params: { address: facility.address } });
  const shares = BigInt(facility.state === "Raising" ? equity.targetAssets : equity.totalShares);
  const whole = (units: bigint | string) => amountText(units, facility.assetDecimalCount, language, 0);
  if (isLoading || answer.isLoading) return <Loading lineCount={3} />;
  return (
    <Stack gap="xs" mb="xl">
      <Answered of={answer}>
        {({ outcomes, asOfAt }) =>
          quote === undefined || outcomes.length === 0 ? (
            <Text size="sm">
              {words.equityLead} {isFailed && words.noBook} {words.noOutcomes}
            </Text>
          ) : (
            <>
              <Text size="sm">
                {words.equityLead}{" "}
                {words[`${quote.basis}Outcomes`](priceText(quote.cleanWad, language), whole(quote.shares))}
              </Text>
              <Figures perRow={4}>
                {outcomes.map((outcome) => {
                  const { scenario, payments, seniorLossAssets } = outcome;
                  const { multipleBps, yieldBps } = equityReturn(outcome, shares, quote.dirtyWad, BigInt(asOfAt));
                  const lossBps = Number(BPS) - (multipleBps ?? Number(BPS));
                  const gain = yieldBps === null ? "—" : words.yearly(percentText(yieldBps, language, 1));
                  const notes = [
                    words.scenarios[scenario],
                    multipleBps !== null && lossBps <= 0 && words.back(timesText(multipleBps, language)),
                    seniorLossAssets !== "0" && words.seniorLoss(`${whole(seniorLossAssets)} ${facility.assetSymbol}`),
                  ];
                  return (
                    <Figure
                      key={scenario}
                      label={words.names[scenario]}
                      note={sentence(notes.filter(Boolean).join(" "))}
                      tone={lossBps > 0 ? "bad" : undefined}
                    >
                      {payments.length === 0
                        ? words.totalLoss
                        : lossBps > 0
                          ? words.loss(percentText(lossBps, language, 1))
                          : gain}
                    </Figure>
                  );
                })}
              </Figures>
              <Text size="xs" c="dimmed">
                {words.assumptions}
              </Text>
            </>
          )
        }
      </Answered>
      {children}
    </Stack>
  );
}
