import { Stack, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { buyingQuote, maturityOf, resultsOf, type TrancheResult } from "../../../../server/model/buying.ts";
import { worstAt } from "../../../../server/model/call/worst.ts";
import { WORST_WORDS, worstStory, yieldText } from "../../../../server/model/call/worstWords.ts";
import { isCallablePurchase } from "../../../../server/protocol/financing/cautions.ts";
import { WAD } from "../../../../server/protocol/units.ts";
import type { FacilityClass } from "../../../../server/schemas/facilities.ts";
import { rateBpsOf } from "../../../../server/wording/debtTerms.ts";
import { useAnswer } from "../../../api/api.tsx";
import { Amount } from "../../../components/Amount.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { Loading, Problem } from "../../../components/States.tsx";
import { amountText, percentText, timesText, timeText, withSigns } from "../../../format.ts";
import { useWords } from "../../../language.tsx";
import type { Facts } from "../minute/explained.ts";
import "./offer.css";
import { offerWords } from "./offerWords.ts";
import { useQuote } from "./useQuote.ts";

interface TrancheProps {
  facts: Facts;
  of: FacilityClass;
  /** Shown between the figures and the folded scenarios. */
  children?: ReactNode;
}

/** A tranche's price, its yield at that price, and its loss if the largest lessee stops paying. */
export function TrancheFigures({ facts, of, children }: TrancheProps) {
  const words = useWords(offerWords);
  const { facility, language } = facts;
  const { quote, isLoading, isFailed } = useQuote(facts, of);
  const answer = useAnswer("/v1/facilities/:address/outcomes", { params: { address: facility.address } });
  if (isLoading || answer.isLoading) return <Loading lineCount={3} />;
  const results = resultsOf(facility, of, answer.data, quote?.dirtyWad);
  const { Base: base, Default: stopped, Downturn: downturn } = results;
  const isSenior = of.kind === "Senior";
  const isCallable = !isSenior && isCallablePurchase(facility);
  const shares = BigInt(facility.state === "Raising" ? of.targetAssets : of.totalShares);
  const worst = isCallable ? worstAt(answer.data, (shares * (quote?.dirtyWad ?? 0n)) / WAD) : undefined;
  const perShare = (assets: bigint) =>
    `${amountText((assets * WAD) / shares, 18, language, 4)} ${facility.assetSymbol}`;
  const percent = (bps: number | null = null, digitCount = 2) =>
    bps === null ? "—" : percentText(bps, language, digitCount);
  const priceNotes = [
    isSenior && quote !== undefined && words.ofPar(percent(quote.ofParBps)),
    quote === undefined || quote.shares === 0n
      ? words.notOffered
      : words.offered(amountText(quote.shares, facility.assetDecimalCount, language, 0)),
  ];
  const lossNotes = [
    stopped === undefined ? words.noOutcomes : isSenior ? unpaidText(facts, stopped) : words.ofPrice,
    // No loss in one scenario must not read as no risk.
    stopped?.lossBps === 0 && (downturn === undefined ? words.canLose : words.inDownturn(percent(downturn.lossBps, 1))),
  ];
  return (
    <Stack gap="xs" mb="xl" className="offer">
      <Figures perRow={isCallable ? 4 : 3}>
        <Figure
          label={quote?.basis === "mark" ? words.value : words.price}
          note={isFailed ? words.noBook : priceNotes.filter(Boolean).join(" · ")}
        >
          {quote === undefined ? (
            "—"
          ) : (
            <Amount assets={quote.cleanWad} decimalCount={18} unit={facility.assetSymbol} digitCount={4} />
          )}
        </Figure>
        <Figure label={isSenior ? words.yield : words.baseYield} note={yieldNote(facts, of)}>
          {isSenior
            ? percent(quote?.yieldBps)
            : base?.multipleBps === 0
              ? words.totalLoss
              : percent(base?.yieldBps, isCallable ? 2 : 1)}
        </Figure>
        {isCallable && (
          <Figure
            label={WORST_WORDS.title[language]}
            note={withSigns((worst ? worstStory(worst, perShare) : WORST_WORDS.notComputed)[language], facts.signs)}
            tone={worst !== undefined && worst.lowest.rate < 0 ? "bad" : "warn"}
          >
            {worst === undefined ? words.unknown : yieldText(worst)[language].replace(" %", "%")}
          </Figure>
        )}
        <Figure label={words.defaultLoss} note={lossNotes.filter(Boolean).join(" ")} tone={toneOf(stopped)}>
          {stopped === undefined ? words.unknown : percent(stopped.lossBps, 1)}
        </Figure>
      </Figures>
      {answer.problem !== undefined && <Problem problem={answer.problem} onRetry={answer.retry} />}
      {children}
      {stopped !== undefined && (
        <Fold title={words.showScenarios}>
          <Scenarios facts={facts} results={Object.values(results)} />
        </Fold>
      )}
    </Stack>
  );
}

/** The appraised value of a share, by which an order can be priced. Nothing is shown without a valid one. */
export function Appraised({ facts, of }: TrancheProps) {
  const words = useWords(offerWords);
  const quote = buyingQuote(facts, of, []);
  if (quote?.basis !== "mark") return null;
  return (
    <Text size="sm" mb="xs">
      {words.value}:{" "}
      <Amount assets={quote.cleanWad} decimalCount={18} unit={facts.facility.assetSymbol} digitCount={4} />
    </Text>
  );
}

function Scenarios({ facts, results }: { facts: Facts; results: TrancheResult[] }) {
  const words = useWords(offerWords);
  const { language } = facts;
  return (
    <>
      <Figures perRow={4}>
        {results.map((result) => {
          const { scenario, lossBps, multipleBps, yieldBps } = result;
          const note = multipleBps === null ? unpaidText(facts, result) : words.back(timesText(multipleBps, language));
          return (
            <Figure
              key={scenario}
              label={words.names[scenario]}
              note={`${words.scenarios[scenario]} ${note}`}
              tone={toneOf(result)}
            >
              {lossBps > 0 || yieldBps === null
                ? words.loss(percentText(lossBps, language, 1))
                : words.yearly(percentText(yieldBps, language, 1))}
            </Figure>
          );
        })}
      </Figures>
      <Text size="xs" c="dimmed" mt="xs">
        {words.assumptions}
      </Text>
    </>
  );
}

function toneOf(result: TrancheResult | undefined) {
  return result === undefined ? "warn" : result.lossBps > 0 ? "bad" : undefined;
}

function unpaidText({ facility, language, signs }: Facts, { unpaidAssets }: TrancheResult): string {
  const amount = `${amountText(unpaidAssets, facility.assetDecimalCount, language, 0)} ${facility.assetSymbol}`;
  return unpaidAssets === 0n ? "" : withSigns(offerWords[language].unpaid(amount), signs);
}

function yieldNote({ facility, calendar, language }: Facts, of: FacilityClass): string {
  const words = offerWords[language];
  if (of.kind !== "Senior") return words.equityLead;
  if (facility.state === "Enforcement") return words.noYield;
  const maturityAt = maturityOf(calendar, of.classIndex);
  if (maturityAt === undefined) return words.noSchedule(percentText(rateBpsOf(of, facility.marginBps), language));
  return words.asScheduled(timeText(maturityAt, language, true));
}
