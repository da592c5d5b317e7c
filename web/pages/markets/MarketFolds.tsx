import { Stack } from "@mantine/core";
import { liquidAssets } from "../../../server/model/market.ts";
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
import { marketOf } from "../../parts/loans/marketNow.ts";

/** The market as a whole: its size and rates, its other loans, and its terms. */
export function MarketFolds({ market, formatter }: { market: Market; formatter: MarketFormatter }) {
  const { words, percent, short } = formatter;
  const { totals } = marketOf(market);
  const { params } = market;
  return (
    <>
      <Fold title={words.size} isSection>
        <Stack gap="lg">
          <Figures>
            <Figure label={words.borrowRate} note={words.aYear}>
              {percent(market.borrowRateBps, 2)}
            </Figure>
            <Figure label={words.supplied} note={words.suppliers(market.supplierCount)}>
              {short(totals.totalSupplyAssets)}
            </Figure>
            <Figure label={words.borrowed} note={words.borrowers(market.borrowerCount)}>
              {short(totals.totalBorrowAssets)}
            </Figure>
            <Figure label={words.liquid}>{short(liquidAssets(totals))}</Figure>
            <Figure label={words.utilization} note={words.utilizationNote}>
              {percent(market.utilizationBps)}
            </Figure>
          </Figures>
          <MarketHistory market={market} />
        </Stack>
      </Fold>
      <Fold title={words.others} isSection>
        <MarketLists market={market} formatter={formatter} />
        <Section title={words.terms} lead={words.termsLead}>
          <dl className="facts">
            <Fact label={words.lltv}>{percent(bpsOfWad(params.lltv))}</Fact>
            <Fact label={words.bonus}>{percent(bpsOfWad(market.fullBonusWad), 2)}</Fact>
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
