import { Button } from "@mantine/core";
import { Link } from "wouter";
import { SIGNING_DELAY_SEC } from "../../../../server/actions/action.ts";
import { mostChargedAssets, spendableAssets } from "../../../../server/actions/trading/fills.ts";
import { priceWad } from "../../../../server/model/book.ts";
import { ofParBps } from "../../../../server/model/buying.ts";
import { depthOf } from "../../../../server/model/spending.ts";
import { min } from "../../../../server/protocol/bigints.ts";
import { RAISE_WORDS } from "../../../../server/wording/raiseWords.ts";
import { upToCents } from "../../../../server/wording/shownAmounts.ts";
import { Amount } from "../../../components/Amount.tsx";
import { AmountField, type AmountInput } from "../../../components/AmountField.tsx";
import { Fact } from "../../../components/Fact.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { clearing } from "../../../components/clearing.ts";
import { Loading, Problem } from "../../../components/States.tsx";
import { deadlineText, percentText, priceText } from "../../../format.ts";
import { useOwn } from "../../../own.ts";
import { Review } from "../../../parts/tranche/Review.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { tradeHref } from "../../../parts/tranche/tradeHref.ts";
import type { Tranche, TrancheProps } from "../../../parts/tranche/useTranche.ts";
import { useProspectusTitle } from "../prospectus/ProspectusSection.tsx";
import { YieldAndLoss } from "./YieldAndLoss.tsx";
import { anchorOn, textsOf } from "./figureTexts.ts";
import { tradeAction } from "./tradeAction.tsx";

/** Invests an amount of money: in the sell orders of the book, or in a raise. It never leaves an order behind. */
export function BuyForm({ facts, of, input, tranche }: TrancheProps & { input: AmountInput; tranche: Tranche }) {
  const { facility, language } = facts;
  const { words, coin, count, money, date } = textsOf(facts);
  const { isNamed } = useWallet();
  const prospectusTitle = useProspectusTitle(facility);
  const own = useOwn(["buyer", of.token], async ({ contracts, account, signer }) => {
    const [cashAssets, mayHold, isSlow] = await Promise.all([
      contracts.classToken(facility.asset).balanceOf(account),
      contracts.classToken(of.token).canReceive(account),
      isNamed || signer.isContract(),
    ]);
    return { cashAssets, mayHold, signingDelaySec: isSlow ? SIGNING_DELAY_SEC : undefined };
  });
  if (tranche.isLoading) return <Loading lineCount={8} />;
  const { quote, asks, purchase, shares, payments, isBookFailed, problem } = tranche;
  const [isRaising, isSenior, assets] = [facility.state === "Raising", of.kind === "Senior", input.units ?? 0n];
  const offeredAssets = isRaising ? tranche.availableAssets : upToCents(depthOf(asks).allAssets, coin.decimalCount);
  const most = own && min(offeredAssets, spendableAssets(own, own.cashAssets, asks, coin.decimalCount));
  const limitAssets = mostChargedAssets(own ?? {}, purchase.fills);
  const cleanWad = purchase.shares > 0n ? priceWad({ assets: purchase.priceAssets, shares }) : quote?.cleanWad;
  const price = cleanWad === undefined ? "—" : priceText(cleanWad, language);
  const isAsked = purchase.shares > 0n || quote?.basis === "ask";
  const parBps = isSenior && isAsked && cleanWad !== undefined ? ofParBps(cleanWad, of) : null;
  const [isOffered, first, last] = [offeredAssets > 0n || isBookFailed, payments[0], payments.at(-1)];
  const action = tradeAction(
    { facts, of, outcomes: tranche.outcomes, side: isRaising ? "subscribe" : "buy" },
    { offers: asks, choose: tranche.choose },
    assets,
  );
  const notes = [
    isSenior && limitAssets > purchase.totalAssets && words.atMost(money(upToCents(limitAssets, coin.decimalCount))),
    isRaising && RAISE_WORDS.refund[language],
    isSenior && last !== undefined ? words.leaveBefore(date(last.dueAt, "month")) : words.leave,
    words.mayLoseAll,
  ];
  return (
    <>
      {isOffered ? (
        <AmountField
          isLarge
          label={isRaising ? words.subscribed : words.invested}
          input={input}
          unit={coin.unit}
          most={own?.mayHold && !isBookFailed ? most : undefined}
          hint={own && words.balance(count(own.cashAssets))}
        />
      ) : (
        <p>{!isRaising ? words.noAsks : quote?.shares === 0n ? words.full : words.over}</p>
      )}
      {offeredAssets > 0n && assets > offeredAssets && <p className="warn">{words.thin(money(offeredAssets))}</p>}
      <YieldAndLoss facts={facts} of={of} figures={isOffered ? tranche : { ...tranche, shares: 0n }} />
      {tranche.worstStory !== undefined && <small>{tranche.worstStory}</small>}
      <dl className="facts" aria-live="polite">
        {isOffered && shares > 0n ? (
          <>
            <Fact label={(purchase.fills.length > 1 ? words.sharesAtAverage : words.sharesAt)(price)}>
              {count(shares)}
            </Fact>
            {isSenior && !isRaising && (
              <Fact label={words.accrued}>
                <Amount assets={purchase.accruedAssets} {...coin} />
              </Fact>
            )}
            {first !== undefined && (
              <Fact
                label={(isSenior ? words.first : words.firstInBase)(
                  date(first.dueAt, isRaising || !isSenior ? "date" : "day"),
                )}
              >
                <Amount assets={first.assets} {...coin} />
              </Fact>
            )}
          </>
        ) : (
          <Fact label={quote?.basis === "mark" ? words.value : words.price}>
            {quote?.basis === "mark" ? priceText(quote.dirtyWad, language) : price}
          </Fact>
        )}
      </dl>
      {isRaising && <p>{RAISE_WORDS.waiting(deadlineText(facility.raiseUntilAt, language))[language]}</p>}
      {problem !== undefined && <Problem problem={problem} onRetry={tranche.retry} />}
      {isOffered ? (
        <Review
          action={clearing(action, input)}
          mayHold={own?.mayHold}
          disabled={isBookFailed || shares === 0n || assets > (most ?? offeredAssets)}
        >
          {isBookFailed ? words.noBook : isRaising ? words.reviewSubscription : words.reviewPurchase}
        </Review>
      ) : (
        !isRaising &&
        facility.state !== "Closed" && (
          <Button component={Link} href={tradeHref(facility.address, of.classIndex, { form: "order" })} size="md">
            {words.order}
          </Button>
        )
      )}
      {parBps !== null && (
        <Fold title={<small>{words.aboutPrice}</small>}>
          <small>{words.ofPar(percentText(parBps, language), priceText(of.poolFactorWad, language))}</small>
        </Fold>
      )}
      <small>
        {notes.filter(Boolean).join(language === "ja" ? "" : " ")}{" "}
        <a href={anchorOn(facility.address, "prospectus")}>{prospectusTitle}</a>
      </small>
    </>
  );
}
