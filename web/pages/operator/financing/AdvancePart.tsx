import { Alert, Anchor, Group, List, Radio, Stack, Text } from "@mantine/core";
import { useState } from "react";
import { Link } from "wouter";
import { countryWarnings, drawOnLot } from "../../../../server/actions/operator/financing.ts";
import { offerWarnings } from "../../../../server/actions/operator/selling.ts";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import type { Advance } from "../../../../server/schemas/operators.ts";
import { OBSTACLE_WORDS, obstacleText, type AnyObstacle } from "../../../../server/wording/obstacleWords.ts";
import { shownName } from "../../../../server/wording/givenNames.ts";
import { ActionButton } from "../../../action/action.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { Amount } from "../../../components/Amount.tsx";
import { AmountField, useAmountInput } from "../../../components/AmountField.tsx";
import { StateBadge } from "../../../components/Badges.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { Section } from "../../../components/Section.tsx";
import { Step } from "../../../components/Step.tsx";
import { percentText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import type { Money } from "../../../parts/fleet/money.ts";
import { useFormatter } from "../../../parts/fleet/useFormatter.ts";
import { useIsOwn } from "../../../parts/fleet/whose.ts";
import { financingActions } from "./financingActions.ts";
import { financingWords } from "../../../parts/servicing/financingWords.ts";
import { PricePart } from "./PricePart.tsx";
import { usePriceFormatter } from "../../../parts/servicing/usePriceFormatter.ts";

interface AdvancePartProps {
  lot: LotDetail;
  advance: Advance;
  money: Money;
}

/** One facility and one lot: what it would advance and why, and the steps from the offer to the release. */
export function AdvancePart({ lot, advance, money }: AdvancePartProps) {
  const words = useWords(financingWords);
  const { language } = useLanguage();
  const isOwn = useIsOwn();
  const format = { ...useFormatter(money), amount: usePriceFormatter(money).amount };
  const { stage, state, allowedCountries } = advance;
  const sentencesOf = (obstacles: readonly AnyObstacle[]) =>
    obstacles.map((one) => obstacleText(one, { ...format, words: OBSTACLE_WORDS[language] }));
  const isDrawnOut =
    stage === "Pledged" && advance.obstacles.some(({ code }) => code === "AllDrawn" || code === "FundingOver");
  const missing = isDrawnOut ? [] : sentencesOf([...advance.obstacles, ...advance.covenantObstacles]);
  const cautions = countryWarnings(lot.country, allowedCountries).map((warning) => warning[language]);
  const actions = financingActions(words, lot, advance);
  const isSale = advance.ownership === "purchase";
  const losses = offerWarnings(advance, lot.operator, format.amount).map((warning) => warning[language]);
  const isKept = isSale && state !== "Refunding";
  const isOperator = isOwn(lot.operator);
  const amount = (assets: string) => <Amount assets={assets} {...money} />;
  return (
    <div data-testid={`advance-${advance.facility}`}>
      <Section
        title={shownName(advance.name, language)}
        lead={
          <>
            <StateBadge state={state} /> {words.sponsor}: <AddressText value={advance.sponsor} /> ·{" "}
            <Anchor component={Link} href={`/facilities/${advance.facility}`} fz="inherit">
              {words.toFacility}
            </Anchor>
          </>
        }
      >
        <Stack gap="lg">
          {losses.length > 0 && (
            <Alert color="yellow" role="note" data-testid="ownership" style={{ overflowWrap: "anywhere" }}>
              {losses.join(" ")}
            </Alert>
          )}
          <Figures perRow={4}>
            <Figure
              label={words.limit}
              note={
                advance.bookAssets === null
                  ? words.limitNote(percentText(advance.advanceBps, language), format.amount(advance.costAssets))
                  : words.bookNote
              }
            >
              {amount(advance.limitAssets)}
            </Figure>
            <Figure label={words.drawn}>{amount(advance.drawnAssets)}</Figure>
            <Figure
              label={words.escrow}
              note={advance.keptAssets === "0" ? undefined : words.keptNote(format.amount(advance.keptAssets))}
            >
              {amount(advance.escrowAssets)}
            </Figure>
            <Figure
              label={missing.length === 0 ? words.advanceNow : words.advanceLater}
              tone={isDrawnOut ? undefined : missing.length === 0 ? "good" : "warn"}
              note={words.advanceNote}
            >
              {amount(isDrawnOut ? "0" : advance.advanceAssets)}
            </Figure>
          </Figures>
          {stage !== "Pledged" && !isSale && <PricePart lotId={lot.lotId} advance={advance} money={money} />}
          <Stack gap="md">
            <Step place={1} title={words.offerStep} state={stage === "Open" ? "waiting" : "done"}>
              <Lines lines={[words.offerHint(String(advance.minEvidenceClass)), ...cautions]} />
              <Group gap="xs">
                {isOperator && stage === "Open" && (
                  <ActionButton variant="default" mt="xs" action={actions.offer}>
                    {isSale ? words.sell : words.offer}
                  </ActionButton>
                )}
                {isOperator && stage === "Offered" && (
                  <ActionButton variant="default" mt="xs" action={actions.withdrawOffer}>
                    {words.withdrawOffer}
                  </ActionButton>
                )}
              </Group>
            </Step>
            <Step
              place={2}
              title={isSale ? words.saleStep : words.drawStep}
              state={stage === "Pledged" ? "done" : "waiting"}
            >
              <Text size="sm" role="status">
                {missing.length > 0
                  ? words.missing
                  : stage === "Pledged"
                    ? words[isSale ? "sold" : "financed"](format.amount(advance.drawnAssets))
                    : words.ready[stage]}
              </Text>
              {missing.length > 0 && (
                <List size="sm" data-testid="obstacles">
                  {missing.map((line) => (
                    <List.Item key={line}>{line}</List.Item>
                  ))}
                </List>
              )}
              {isOwn(advance.sponsor) && stage !== "Open" && state === "Funding" && (
                <DrawForm lot={lot} advance={advance} money={money} />
              )}
            </Step>
            <Step place={3} title={isKept ? words.auctionStep : words.releaseStep} state="waiting">
              <Lines
                lines={[isSale ? words.auctionHint : words.releaseHint, ...sentencesOf(advance.releaseObstacles)]}
              />
              <Group>
                {stage === "Pledged" && advance.releaseObstacles.length === 0 && (
                  <ActionButton action={actions.release}>{words.release}</ActionButton>
                )}
              </Group>
            </Step>
          </Stack>
        </Stack>
      </Section>
    </div>
  );
}

function Lines({ lines }: { lines: readonly string[] }) {
  return lines.map((line) => (
    <Text key={line} size="sm" c="dimmed">
      {line}
    </Text>
  ));
}

/** The sponsor's draw. */
function DrawForm({ lot, advance, money }: AdvancePartProps) {
  const words = useWords(financingWords);
  const input = useAmountInput(money.decimalCount);
  const { language } = useLanguage();
  const [payee, setPayee] = useState("");
  const { label, choices, choiceLabels } = drawOnLot.fields.pay;
  const isOwn = lot.operator === advance.sponsor;
  const most = BigInt(advance.advanceAssets);
  const { draw } = financingActions(words, lot, advance);
  const action = { ...draw(input.units ?? 0n, payee === "operator"), onDone: () => input.set("") };
  return (
    <Stack gap="xs" maw={420} mt="xs">
      <AmountField label={words.drawAmount} input={input} unit={money.unit} most={most} />
      {!isOwn && (
        <Radio.Group label={label[language]} value={payee} onChange={setPayee}>
          {choices!.map((choice, index) => (
            <Radio key={choice} mt="xs" value={choice} label={choiceLabels[index]![language]} />
          ))}
        </Radio.Group>
      )}
      <Group>
        <ActionButton
          action={action}
          disabled={
            input.units === undefined || input.units > most || advance.obstacles.length > 0 || (!isOwn && payee === "")
          }
        >
          {words.draw}
        </ActionButton>
      </Group>
    </Stack>
  );
}
