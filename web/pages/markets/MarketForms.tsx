import { SegmentedControl, Slider, Stack, Tabs, Text } from "@mantine/core";
import { calmMostOf, MARKET_TITLES, marketPlan, movedOf, OPENING_VERBS } from "../../../server/actions/markets.ts";
import {
  effectOf,
  mostOf,
  owedAssets,
  suppliedAssets,
  type MarketEffect,
  type MarketVerb,
} from "../../../server/model/market.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { assetFacts } from "../../../server/wording/refusals/telling.ts";
import { shownSum } from "../../../server/wording/shownAmounts.ts";
import { ActionButton } from "../../action/action.tsx";
import { Hint } from "../../components/Hint.tsx";
import { IfOpen } from "../../components/IfOpen.tsx";
import { AmountField, type AmountInput } from "../../components/AmountField.tsx";
import { clearing } from "../../components/clearing.ts";
import { useRefusalSentence } from "../../action/refusal.ts";
import { planned } from "../../action/planned.tsx";
import { percentText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { marketOf, placeOf, type OwnMarket } from "./marketNow.ts";
import type { MarketFormatter } from "./marketFormatter.tsx";

const TABS = [
  { name: "borrow", verbs: ["borrow"] },
  { name: "repay", verbs: ["repay"] },
  { name: "collateral", verbs: ["supplyCollateral", "withdrawCollateral"] },
  { name: "lend", verbs: ["supply", "withdraw"] },
] as const satisfies readonly { name: string; verbs: readonly MarketVerb[] }[];

/** The action that a market opens with: that of the tab which a link names, or else the account's next step. */
export function firstVerb(tabName: string | null, own: OwnMarket | undefined): MarketVerb {
  const named = TABS.find(({ name }) => name === tabName);
  if (named !== undefined) return named.verbs[0];
  if (own !== undefined && own.position.collateralShares > 0n) return "borrow";
  return own !== undefined && own.position.supplyShares > 0n ? "supply" : "supplyCollateral";
}

/** A verb with its amount. */
export interface Ask {
  verb: MarketVerb;
  asked: bigint | "all";
}

interface MarketFormsProps {
  market: Market;
  own: OwnMarket | undefined;
  input: AmountInput;
  verb: MarketVerb;
  onVerb: (verb: MarketVerb) => void;
  formatter: MarketFormatter;
}

/** The actions in a market: the visitor chooses one, types an amount and sees its effect. */
export function MarketForms({ market, own, input, verb, onVerb, formatter }: MarketFormsProps) {
  const { words } = formatter;
  const tab = TABS.find(({ verbs }) => verbs.some((one) => one === verb))!.name;
  const choose = (to: MarketVerb) => {
    input.set("");
    onVerb(to);
  };
  const form = <VerbForm market={market} own={own} input={input} verb={verb} formatter={formatter} />;
  const opening = market.isInDeployment ? <IfOpen module="lending">{form}</IfOpen> : <Hint>{words.onlyExits}</Hint>;
  const titles = {
    borrow: words.borrowTab,
    repay: words.repayTab,
    collateral: words.collateralTab,
    lend: words.lendTab,
  };
  return (
    <Tabs
      value={tab}
      onChange={(name) => {
        const found = TABS.find((one) => one.name === name);
        if (found === undefined) return;
        choose(found.verbs[0]);
      }}
      keepMounted={false}
    >
      <Tabs.List grow mb="md">
        {TABS.map(({ name }) => (
          <Tabs.Tab key={name} value={name} px={6}>
            {titles[name]}
          </Tabs.Tab>
        ))}
      </Tabs.List>
      {TABS.map(({ name, verbs }) => (
        <Tabs.Panel key={name} value={name}>
          <Stack gap="md">
            {verbs.length > 1 && (
              <SegmentedControl
                fullWidth
                size="xs"
                aria-label={titles[name]}
                value={verb}
                onChange={(value) => choose(value)}
                data={verbs.map((value, place) => ({ value, label: place === 0 ? words.in : words.out }))}
              />
            )}
            {OPENING_VERBS.includes(verb) ? opening : form}
          </Stack>
        </Tabs.Panel>
      ))}
    </Tabs>
  );
}

function VerbForm({ market, own, input, verb, formatter }: Omit<MarketFormsProps, "onVerb">) {
  const { words, coin } = formatter;
  const isOfShares = verb === "supplyCollateral" || verb === "withdrawCollateral";
  const most = own === undefined ? undefined : mostFor(verb, market, own);
  const calm = own === undefined ? 0n : mostFor(verb, market, own, calmMostOf);
  const all = most !== undefined && calm < most ? shownSum([calm], coin.decimalCount) : most;
  const ask = own === undefined ? undefined : askOf(verb, input, market, own);
  const refusal = ask === undefined || own === undefined ? undefined : outcomeOf(ask, market, own).refusal;
  const { language } = useLanguage();
  const title = MARKET_TITLES[verb][language];
  const action = planned(`${title} · ${market.symbol}`, (context) =>
    marketPlan(context, placeOf(market), verb, ask?.asked ?? 0n),
  );
  const isPaused = verb === "borrow" && market.isBorrowingPaused;
  return (
    <>
      <AmountField
        isLarge
        label={isOfShares ? words.shares : words.amount}
        input={input}
        unit={isOfShares ? market.symbol : coin.unit}
        most={most}
        all={all}
        hint={all === most ? undefined : words.keepsRoom}
        {...(verb === "borrow" ? { mostLabel: words.mayBorrow } : {})}
      />
      {verb === "borrow" && all !== undefined && all > 0n && (
        <div>
          <Text size="sm" c="dimmed" mb={4}>
            {words.partOfMost}
          </Text>
          <Slider
            value={Math.min(100, Number(((input.units ?? 0n) * 100n) / all))}
            onChange={(part) => input.fill((all * BigInt(part)) / 100n)}
            thumbLabel={words.partOfMost}
            label={(part) => percentText(100 * part, language, 0)}
            marks={[25, 50, 75].map((value) => ({ value }))}
          />
        </div>
      )}
      {refusal !== undefined && <RefusalLine refusal={refusal} coin={coin} />}
      <ActionButton action={clearing(action, input)} disabled={ask === undefined || isPaused} size="md" fullWidth>
        {title}
      </ActionButton>
    </>
  );
}

function RefusalLine({ refusal, coin }: { refusal: Refusal; coin: MarketFormatter["coin"] }) {
  const facts = { ...refusal.facts, ...assetFacts({ symbol: coin.unit, decimalCount: coin.decimalCount }) };
  return (
    <Text size="sm" className="bad" role="alert" style={{ wordBreak: "break-word" }}>
      {useRefusalSentence({ code: refusal.code, facts }) ?? refusal.message}
    </Text>
  );
}

/** The highest amount for an action that the market and the wallet allow. */
export function mostFor(verb: MarketVerb, market: Market, own: OwnMarket, limitOf = mostOf): bigint {
  const { totals, price } = marketOf(market);
  const ofMarket = limitOf(verb, totals, own.position, price);
  const held = verb === "supplyCollateral" ? own.walletShares : own.cashAssets;
  if (ofMarket === null) return held;
  return verb === "repay" && held < ofMarket ? held : ofMarket;
}

/**
 * The action that the form describes; undefined without an amount. All of a debt or of a loan is given in shares, not
 * in assets.
 */
export function askOf(verb: MarketVerb, input: AmountInput, market: Market, own: OwnMarket): Ask | undefined {
  if (input.units === undefined) return undefined;
  const { totals } = marketOf(market);
  const { borrowShares, supplyShares } = own.position;
  const wholeAssets =
    verb === "repay"
      ? owedAssets(totals, borrowShares)
      : verb === "withdraw"
        ? suppliedAssets(totals, supplyShares)
        : undefined;
  const isAll = input.isMost && wholeAssets !== undefined && wholeAssets <= mostFor(verb, market, own);
  return { verb, asked: isAll ? "all" : input.units };
}

/** The effect of an action by the figures on the page, or the reason why it would be refused. */
export function outcomeOf(
  ask: Ask,
  market: Market,
  own: OwnMarket,
): { effect: MarketEffect; refusal?: undefined } | { effect?: undefined; refusal: Refusal } {
  const { totals, price } = marketOf(market);
  try {
    return { effect: effectOf(ask.verb, movedOf(ask.verb, ask.asked, own.position), totals, own.position, price) };
  } catch (error) {
    if (error instanceof Refusal) return { refusal: error };
    throw error;
  }
}
