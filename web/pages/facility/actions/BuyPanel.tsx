import { Stack } from "@mantine/core";
import { Link, useSearchParams } from "wouter";
import { depthOf } from "../../../../server/model/spending.ts";
import { TRADE_REFUSAL_WORDS, tradeRefusalOf } from "../../../../server/protocol/financing/offering.ts";
import { useIsOlderSystem } from "../../../api/olderSystem.ts";
import type { AmountInput } from "../../../components/AmountField.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { dealWords } from "../../../words/deal.ts";
import { OrderForm } from "../trade/OrderForm.tsx";
import { tradeWords } from "../../../parts/tranche/trade/tradeWords.ts";
import { trancheName } from "../../../parts/tranche/trancheTexts.ts";
import { tradeHref } from "../../../parts/tranche/tradeHref.ts";
import { useOrders, useTranche, type TrancheProps } from "../../../parts/tranche/useTranche.ts";
import { BuyForm } from "./BuyForm.tsx";
import { textsOf } from "./figureTexts.ts";
import { SellForm } from "./SellForm.tsx";
import { useSide } from "./useSide.tsx";

/** The card in which a tranche is bought, sold or subscribed to. The page holds the amount to invest. */
export function BuyPanel({ facts, of, input }: TrancheProps & { input: AmountInput }) {
  const { facility, language } = facts;
  const { words, roughly } = textsOf(facts);
  const { account = "" } = useWallet();
  const isOlderSystem = useIsOlderSystem();
  const { isBuying, isLinked, control } = useSide();
  const [search, setSearch] = useSearchParams();
  const tranche = useTranche(facts, of, input.units);
  if (facility.state === "Closed") return <p className="card">{dealWords[language].stateHint.Closed}</p>;
  const { availableAssets, asks } = tranche;
  const [isRaising, isRefunding] = [facility.state === "Raising", facility.state === "Refunding"];
  const isClosedRaise = isRaising && isOlderSystem;
  const isBorrower = facility.borrower?.toLowerCase() === account.toLowerCase();
  const refusal = isRaising && isBorrower ? undefined : tradeRefusalOf(facility, of);
  const isTraded = !isRaising && !isRefunding && refusal === undefined;
  const isOrdering = search.get("form") === "order" && !isRefunding && refusal === undefined;
  const switchForm = () =>
    setSearch({ ...Object.fromEntries(search), form: isOrdering ? "now" : "order" }, { replace: true });
  const isSelling = isTraded && !isBuying;
  const offered = depthOf(asks).allAssets > availableAssets ? words.offeredAtBest : words.offered;
  return (
    <Stack component="section" id="buy" className="card" aria-label={of.symbol} style={{ boxShadow: "var(--lift)" }}>
      <div className="spread" id="subscribe">
        <div>
          <h2>{trancheName(facility, of, language)}</h2>
          <small>
            {of.symbol}
            {availableAssets > 0n &&
              refusal === undefined &&
              !isSelling &&
              !isClosedRaise &&
              offered(roughly(availableAssets))}
          </small>
        </div>
        {(isTraded || isOrdering) && control}
      </div>
      {isTraded && !isOrdering && search.has("order") && <ChosenOrder facts={facts} of={of} isBuying={isBuying} />}
      {isRefunding ? (
        <p>{words.refundLead}</p>
      ) : refusal !== undefined ? (
        <p className="dim">{isRaising ? words.reserved : TRADE_REFUSAL_WORDS[refusal][language]}</p>
      ) : isOrdering ? (
        <OrderForm key={of.token} facts={facts} of={of} isBuying={isBuying} />
      ) : isSelling ? (
        <SellForm key={of.token} facts={facts} of={of} isFocused={isLinked} />
      ) : isClosedRaise ? (
        <p>{words.noSubscriptions}</p>
      ) : (
        <BuyForm {...{ facts, of, input, tranche }} />
      )}
      {(isTraded || isOrdering) && (
        <button type="button" className="link" style={{ alignSelf: "start" }} onClick={switchForm}>
          {tradeWords[language][isOrdering ? "now" : "ownPrice"]}
        </button>
      )}
    </Stack>
  );
}

function ChosenOrder({ facts, of, isBuying }: TrancheProps & { isBuying: boolean }) {
  const { chosen, unchoose } = tradeWords[facts.language];
  if (!useOrders(facts, of, isBuying ? "sell" : "buy").isChosen) return null;
  const side = isBuying ? "buy" : "sell";
  return (
    <small role="status">
      {chosen} <Link href={tradeHref(facts.facility.address, of.classIndex, { side })}>{unchoose}</Link>
    </small>
  );
}
