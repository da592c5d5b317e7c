import { useSearchParams } from "wouter";
import { tradeRefusalOf } from "../../../../server/protocol/financing/offering.ts";
import { Fold } from "../../../components/Fold.tsx";
import { useWords } from "../../../language.tsx";
import type { TrancheProps } from "../../../parts/tranche/useTranche.ts";
import { BookTables } from "./BookTables.tsx";
import { OwnOrders } from "../../../parts/tranche/trade/OwnOrders.tsx";
import { Trades } from "./Trades.tsx";
import { tradeWords } from "../../../parts/tranche/trade/tradeWords.ts";

/** A tranche's order book and trades, and the visitor's orders, which stay valid also where it is not traded. */
export function OrdersPart({ facts, of }: TrancheProps) {
  const words = useWords(tradeWords);
  const [search] = useSearchParams();
  const { facility } = facts;
  return (
    <>
      {tradeRefusalOf(facility, of) === undefined && (
        <Fold id="orders" title={words.book} lead={words.bookLead} isSection isOpen={search.get("form") === "order"}>
          <BookTables facts={facts} of={of} />
          <Trades facility={facility} of={of} />
        </Fold>
      )}
      <OwnOrders facility={facility} of={of} />
    </>
  );
}
