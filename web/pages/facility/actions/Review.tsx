import { Button } from "@mantine/core";
import { Link } from "wouter";
import { tradePlan } from "../../../../server/actions/trading/fills.ts";
import { subscribe } from "../../../../server/actions/shares/shares.ts";
import type { Wish } from "../../../../server/actions/trading/skippedOrders.ts";
import { tradedIn } from "../../../../server/actions/trading/traded.ts";
import { ActionButton, type Action } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { demoWords } from "../../../demo/demoWords.ts";
import { TryRole } from "../../../demo/TryRole.tsx";
import { useMayTry } from "../../../demo/useDemo.ts";
import { useWords } from "../../../language.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { fullName } from "../../../parts/tranche/trancheTexts.ts";
import { buyWords } from "../../../parts/tranche/buyWords.ts";
import { Ending, type Trade } from "./Ending.tsx";

/** The dialog of a trade with the book, or of a subscription of `assets`. It ends with what the receipts say. */
export function tradeAction(trade: Trade, wish: Wish, assets = 0n): Action {
  const { facts, of, side } = trade;
  const place = { facility: facts.facility.address, classIndex: BigInt(of.classIndex), token: of.token };
  const title = buyWords[facts.language][side](fullName(facts, of));
  const action = planned(title, (context, mined) =>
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

interface ReviewProps {
  action: Action;
  disabled: boolean;
  mayHold?: boolean | undefined;
  children: string;
}

/** The button that opens a trade's dialog. Without a wallet or a permission, it leads to that step instead. */
export function Review({ mayHold = true, ...button }: ReviewProps) {
  const words = useWords(buyWords);
  const { tryIt } = useWords(demoWords);
  const { account } = useWallet();
  const mayTry = useMayTry("investor");
  if (account !== undefined && mayHold) return <ActionButton size="md" {...button} />;
  if (mayTry)
    return (
      <TryRole of="investor" size="md">
        {account === undefined ? tryIt : undefined}
      </TryRole>
    );
  return (
    <Button component={Link} href="/start" size="md">
      {account === undefined ? words.connect : words.getPermission}
    </Button>
  );
}
