import { Button } from "@mantine/core";
import { Link } from "wouter";
import { claimAllPlan, type Claimable } from "../../../server/actions/shares/claimAll.ts";
import { tradeRefusalOf } from "../../../server/protocol/financing/offering.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import type { Position } from "../../../server/schemas/money.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useCoins } from "../../api/coins.ts";
import { useModules } from "../../api/modules.ts";
import { useWords } from "../../language.tsx";
import { tradeHref } from "../../parts/tranche/tradeHref.ts";
import { ownShares, type Loan } from "./figures.ts";
import { listDebtFree } from "./holdings.ts";
import { portfolioWords } from "./portfolioWords.ts";

interface TrancheProps {
  position: Position;
  /** The markets that take the tranche as collateral, and the account's positions in them. */
  markets: Market[];
  loans: Loan[];
  hasClaim: boolean;
}

/** Claim, Sell and Borrow, as far as they are possible with a tranche. */
export function TrancheActions({ position, markets, loans, hasClaim }: TrancheProps) {
  const words = useWords(portfolioWords);
  const { token, symbol, shares, classIndex, valueState } = position;
  const facility = useCoins().facilityOf(token);
  const isLending = useModules().isOpen("lending");
  const isLive = facility !== undefined && facility.state !== "Closed" && valueState !== "Escrow";
  const canSell = isLive && shares !== "0" && tradeRefusalOf(facility, facility.classes[classIndex]!) === undefined;
  const offered = markets.filter(({ isInDeployment, isWindingUp }) => isInDeployment && !isWindingUp);
  const canBorrow = isLive && isLending && offered.length > 0 && ownShares(position) > 0n;
  return (
    <>
      {hasClaim && <ClaimButton symbol={symbol} of={{ positions: [position], loans: listDebtFree(loans) }} />}
      {canSell && <To href={tradeHref(facility.address, classIndex, { side: "sell" })} text={words.sell} />}
      {canBorrow && <To href={offered.length === 1 ? `/markets/${offered[0]!.id}` : "/markets"} text={words.borrow} />}
      {facility?.state === "Refunding" && <To href={`/facilities/${facility.address}`} text={words.refund} />}
    </>
  );
}

function ClaimButton({ symbol, of }: { symbol: string; of: Claimable }) {
  const words = useWords(portfolioWords);
  const title = words.claimTitle(symbol);
  return (
    <ActionButton
      action={planned(title, (context) => claimAllPlan(context, of))}
      size="xs"
      variant="default"
      aria-label={title}
    >
      {words.claim}
    </ActionButton>
  );
}

/** A button in a row that leads to another page. */
export function To({ href, text }: { href: string; text: string }) {
  return (
    <Button component={Link} href={href} size="xs" variant="default">
      {text}
    </Button>
  );
}
