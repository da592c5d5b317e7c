import { Stack, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { equityReturn } from "../../../../server/model/buying.ts";
import { BPS } from "../../../../server/protocol/units.ts";
import { useAnswer } from "../../../api/api.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { Answered, Loading } from "../../../components/States.tsx";
import { percentText, priceText, timesText } from "../../../format.ts";
import { useWords } from "../../../language.tsx";
import type { Facts } from "../minute/explained.ts";
import { offerWords } from "./offerWords.ts";
import { useQuote } from "./useQuote.ts";

/** What the equity returns in each scenario at the price that can be bought. `children` appear only with that. */
export function EquityOutcomes({ facts, children }: { facts: Facts; children?: ReactNode }) {
  const words = useWords(offerWords);
  const { facility, language } = facts;
  const equity = facility.classes.at(-1)!;
  const { quote, isLoading } = useQuote(facts, equity);
  const answer = useAnswer("/v1/facilities/:address/outcomes", { params: { address: facility.address } });
  const shares = BigInt(facility.state === "Raising" ? equity.targetAssets : equity.totalShares);
  if (isLoading) return <Loading lineCount={3} />;
  return (
    <Answered of={answer}>
      {({ outcomes, asOfAt }) => (
        <Stack gap="xs" mb="xl">
          {quote === undefined || outcomes.length === 0 ? (
            <Text size="sm">
              {words.equityLead} {words.noOutcomes}
            </Text>
          ) : (
            <>
              <Text size="sm">
                {words.equityLead} {words.at[quote.basis](priceText(quote.cleanWad, language))}
              </Text>
              <Figures perRow={4}>
                {outcomes.map((outcome) => {
                  const { scenario, payments, seniorLossAssets } = outcome;
                  const { multipleBps, yieldBps } = equityReturn(outcome, shares, quote.dirtyWad, BigInt(asOfAt));
                  const notes = [
                    multipleBps !== null && words.back(timesText(multipleBps, language)),
                    seniorLossAssets !== "0" && words.seniorLoss,
                  ];
                  return (
                    <Figure
                      key={scenario}
                      label={words.scenarios[scenario]}
                      note={notes.filter(Boolean).join(" · ")}
                      tone={multipleBps !== null && multipleBps < BPS ? "bad" : undefined}
                    >
                      {payments.length === 0
                        ? words.totalLoss
                        : yieldBps === null
                          ? "—"
                          : words.yearly(percentText(yieldBps, language, 1))}
                    </Figure>
                  );
                })}
              </Figures>
              <Text size="xs" c="dimmed">
                {words.assumptions}
              </Text>
            </>
          )}
          {children}
        </Stack>
      )}
    </Answered>
  );
}
