import { Group, Stack } from "@mantine/core";
import { MARKET_TITLES } from "../../../server/actions/lending/markets.ts";
import { claimAllPlan, repayableLoans, repayAllPlan } from "../../../server/actions/shares/claimAll.ts";
import { debtsIn, netValueOf, ownProspectOf } from "../../../server/model/netValue.ts";
import type { Portfolio, Wealth } from "../../../server/schemas/money.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useCoins } from "../../api/coins.ts";
import { Amount } from "../../components/Amount.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { InMoney, Money } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { amountText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useOwn } from "../../own.ts";
import { useSentence } from "../../signs.tsx";
import { knownSum } from "./figures.ts";
import { LoansTable } from "./LoansTable.tsx";
import { portfolioWords } from "./portfolioWords.ts";
import { PositionsTable } from "./PositionsTable.tsx";
import { ProspectPair } from "../../parts/tranche/ProspectPair.tsx";
import { useProspects, type Prospects } from "./useProspects.ts";

/** All that the account has and owes: the sums in each token, its positions and its loans. */
export function WealthSection({ portfolio }: { portfolio: Portfolio }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const { currencies = [] } = useCoins();
  const prospects = useProspects(portfolio);
  const { wealth, loans } = portfolio;
  const [repay, canRepay] = [MARKET_TITLES.repayFromIncome[language], repayableLoans(loans).length > 0];
  const claims = wealth.some(({ claimableAssets }) => claimableAssets !== "0") && (
    <Group gap="xs">
      {canRepay && <ActionButton action={planned(repay, (context) => repayAllPlan(context, loans))} />}
      <ActionButton
        action={planned(words.claimAll, (context) => claimAllPlan(context, portfolio))}
        variant={canRepay ? "default" : "filled"}
      />
    </Group>
  );
  return (
    <Section title={words.have} actions={claims}>
      <Stack gap="xl">
        {wealth.map((one) => (
          <InMoney key={one.asset} of={{ decimalCount: one.assetDecimalCount, unit: one.assetSymbol }}>
            <WealthFigures of={one} />
            <OwnProspect of={one} portfolio={portfolio} prospects={prospects} />
          </InMoney>
        ))}
        {currencies.map((one) => wealth.every(({ asset }) => asset !== one.asset) && <Cash key={one.asset} of={one} />)}
        <PositionsTable portfolio={portfolio} prospects={prospects} />
        <LoansTable portfolio={portfolio} prospects={prospects} />
        {wealth.length > 0 && <small>{words.notCounted}</small>}
      </Stack>
    </Section>
  );
}

/** The sums in one token. */
function WealthFigures({ of }: { of: Wealth }) {
  const words = useWords(portfolioWords);
  const parts = [
    [words.invested, knownSum([of.classAssets, of.vaultAssets], of.assetDecimalCount)],
    [words.claimable, of.claimableAssets],
    [words.lent, of.lentAssets],
    [words.debt, knownSum([of.debtAssets, of.facilityDebtAssets], of.assetDecimalCount) || "0"],
  ] as const;
  const shown = parts.filter(([, assets]) => assets !== "0");
  return (
    <Figures perRow={shown.length === parts.length ? 3 : 5}>
      <Figure label={words.net} note={of.classAssets === null ? words.noValue : words.netNote} isLarge>
        <Money assets={netValueOf(of, of.assetDecimalCount)} />
      </Figure>
      {shown.map(([label, assets]) => (
        <Figure key={label} label={label}>
          <Money assets={assets} />
        </Figure>
      ))}
      <Figure label={words.assets} note={words.cashNote}>
        <Money assets={of.cashAssets} />
      </Figure>
    </Figures>
  );
}

/** The cash in a token in which nothing is invested. */
function Cash({ of }: { of: Pick<Wealth, "asset" | "assetSymbol" | "assetDecimalCount"> }) {
  const words = useWords(portfolioWords);
  const assets = useOwn(["cash", of.asset], (chain) => chain.contracts.classToken(of.asset).balanceOf(chain.account));
  if (assets === undefined || assets === 0n) return null;
  return (
    <Figures perRow={6}>
      <Figure label={words.assets} note={words.cashNote}>
        <Amount assets={assets} decimalCount={of.assetDecimalCount} unit={of.assetSymbol} />
      </Figure>
    </Figures>
  );
}

/** The yield and the loss of the account's own money in one token. */
function OwnProspect({ of, portfolio, prospects }: { of: Wealth; portfolio: Portfolio; prospects: Prospects }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const sentence = useSentence();
  const holdings = [...prospects.values()].filter(({ asset }) => asset === of.asset);
  if (holdings.length === 0) return null;
  const own = ownProspectOf(holdings, debtsIn(portfolio, of.asset));
  const money = (assets: bigint | null) =>
    assets === null
      ? words.unknown
      : sentence(`${amountText(assets, of.assetDecimalCount, language)} ${of.assetSymbol}`);
  const isOwing = own.ownAssets !== null && own.ownAssets <= 0n;
  const notes = {
    loss: words.loss,
    yieldNote: isOwing ? words.noOwnMoney : words.yieldNote(money(own.ownAssets)),
    lossNote: (isOwing ? words.owingLossNote : words.lossNote)(money(own.lostAssets)),
  };
  return <ProspectPair of={holdings.some(({ isLoading }) => isLoading) ? undefined : own} words={notes} />;
}
