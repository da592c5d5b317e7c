import { findDepositWorth } from "../../../server/model/depositWorth.ts";
import { findDepositCash } from "../../../server/model/market.ts";
import { projectDeposit } from "../../../server/model/marketOutlook.ts";
import { minus } from "../../../server/protocol/bigints.ts";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Section } from "../../components/Section.tsx";
import { Loading } from "../../components/States.tsx";
import type { OwnProps } from "./OwnLoan.tsx";
import { useMarketFigures, useOutlook } from "./useMarket.ts";

/** What the visitor's deposit can take now, and when the rest comes. In a wind-up, also what it has collected. */
export function OwnDeposit({ market, own: { position }, formatter }: OwnProps) {
  const { lend: words, loan, cash, date } = formatter;
  const { totals, state } = useMarketFigures(market);
  const read = useOutlook(market);
  if (position.supplyShares === 0n) return null;
  const cashAssets = findDepositCash(totals, position, state);
  const outlook = read?.outlook && projectDeposit(read.outlook, totals, position, state);
  const unknown = outlook === undefined ? <Loading lineCount={1} /> : loan.unknown;
  if (market.isWindingUp)
    return (
      <Section title={words.yours} id="own-deposit">
        <Figures perRow={4}>
          <Figure label={words.collected}>{cash(position.collectedAssets)}</Figure>
          <Figure label={words.collectable}>{cash(cashAssets)}</Figure>
          <Figure label={words.expected} note={outlook ? words.expectedNote : undefined}>
            {outlook ? cash(outlook.expectedAssets) : unknown}
          </Figure>
        </Figures>
      </Section>
    );
  const unbackedAssets =
    market.backedAssets === null ? null : minus(totals.totalBorrowAssets, BigInt(market.backedAssets));
  const worthAssets = findDepositWorth(totals, position, unbackedAssets);
  const findEnd = (repaidAt: bigint | null) => (repaidAt === null ? words.notAll : date(repaidAt, "month"));
  return (
    <Section title={words.yours} id="own-deposit">
      <Figures perRow={4}>
        <Figure label={words.worth} note={unbackedAssets ? words.worthNote : undefined}>
          {cash(worthAssets)}
        </Figure>
        <Figure label={words.takeNow} note={words.takeNote}>
          {cash(cashAssets)}
        </Figure>
        {!market.isOlder && (worthAssets === null || worthAssets > cashAssets) && (
          <Figure label={words.restBy} note={words.restNote}>
            {outlook ? findEnd(outlook.repaidAt) : unknown}
          </Figure>
        )}
      </Figures>
    </Section>
  );
}
