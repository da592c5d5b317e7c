import { Stack } from "@mantine/core";
import type { Market } from "../../../server/schemas/markets.ts";
import { AddressText } from "../../components/AddressText.tsx";
import { Fact } from "../../components/Fact.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Fold } from "../../components/Fold.tsx";
import { Section } from "../../components/Section.tsx";
import { When } from "../../components/When.tsx";
import { bpsOfWad } from "../../format.ts";
import type { MarketFormatter } from "./marketFormatter.tsx";
import { MarketHistory } from "./MarketHistory.tsx";
import { MarketLists } from "./MarketLists.tsx";

/** The market as a whole: its size and rates, its other loans, and its terms. */
export function MarketFolds({ market, formatter }: { market: Market; formatter: MarketFormatter }) {
  const { words, percent, short } = formatter;
  const { params, worthAssets, backedAssets, totalBorrowAssets, priceScaled } = market;
  return (
    <>
      <Fold title={words.size} isSection>
        <Stack gap="lg">
          <Figures>
            {!market.isWindingUp && (
              <Figure label={words.borrowRate} note={words.aYear}>
                {percent(market.borrowRateBps, 2)}
              </Figure>
            )}
            <Figure label={words.worth} note={words.suppliers(market.supplierCount)}>
              {short(worthAssets === null ? null : BigInt(worthAssets))}
            </Figure>
            <Figure
              label={backedAssets === totalBorrowAssets ? words.borrowed : words.backed}
              note={words.borrowers(market.borrowerCount)}
            >
              {short(backedAssets === null ? null : BigInt(backedAssets))}
            </Figure>
            <Figure label={words.cash}>{short(BigInt(market.cashAssets))}</Figure>
            {!market.isWindingUp && (
              <Figure label={words.utilization} note={words.utilizationNote}>
                {percent(market.utilizationBps)}
              </Figure>
            )}
          </Figures>
          {!market.isWindingUp && <MarketHistory market={market} />}
        </Stack>
      </Fold>
      <Fold title={words.others} isSection>
        <MarketLists market={market} formatter={formatter} />
        <Section title={words.terms} lead={words.termsLead}>
          <dl className="facts">
            <Fact label={words.lltv}>{percent(bpsOfWad(params.lltv))}</Fact>
            <Fact label={words.lendingPrice}>
              {priceScaled === null ? words.noPrice : formatter.price(BigInt(priceScaled))}
            </Fact>
            <Fact label={words.fee}>{percent(market.feeBps, 2)}</Fact>
            {(["loanToken", "collateralToken", "oracle", "irm"] as const).map((name) => (
              <Fact key={name} label={words.contracts[name]}>
                <AddressText value={params[name]} />
              </Fact>
            ))}
            <Fact label={words.opened}>
              <When at={market.createdAt} isDateOnly />
            </Fact>
          </dl>
        </Section>
      </Fold>
    </>
  );
}
