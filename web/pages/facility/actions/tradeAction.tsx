import { tradePlan } from "../../../../server/actions/trading/fills.ts";
import { subscribe } from "../../../../server/actions/shares/shares.ts";
import type { Wish } from "../../../../server/actions/trading/skippedOrders.ts";
import { tradedIn } from "../../../../server/actions/trading/traded.ts";
import type { Action } from "../../../action/action.tsx";
import { plannedInClass } from "../../../action/planned.tsx";
import { fullName } from "../../../parts/tranche/trancheTexts.ts";
import { buyWords } from "../../../parts/tranche/buyWords.ts";
import { Ending, type Trade } from "./Ending.tsx";

/** The dialog of a trade with the book, or of a subscription of `assets`. It ends with what the receipts say. */
export function tradeAction(trade: Trade, wish: Wish, assets = 0n): Action {
  const { facts, of, side } = trade;
  const place = { facility: facts.facility.address, classIndex: BigInt(of.classIndex), token: of.token };
  const title = buyWords[facts.language][side](fullName(facts, of));
  const action = plannedInClass(
    title,
    { ...place, decimalCount: facts.facility.assetDecimalCount },
    (context, mined) =>
      side === "subscribe"
        ? subscribe.plan(context, { class: place, amount: assets })
        : tradePlan(context, place, wish, mined),
  );
  return {
    title,
    plan: async (chain, mined) => ({
      ...(await action.plan(chain, mined)),
      ending: (receipts) => (
        <Ending {...trade} traded={tradedIn(receipts, chain.account, chain.deployment.addresses.exchange, place)} />
      ),
    }),
  };
}
