import { SegmentedControl } from "@mantine/core";
import { useState } from "react";
import type { BasisMethod, Portfolio } from "../../../server/schemas/money.ts";
import { useAnswer } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { InMoney, Money } from "../../components/Money.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { portfolioWords } from "./portfolioWords.ts";
import { FlowsSection } from "./FlowsSection.tsx";
import { PositionsSection } from "./PositionsSection.tsx";
import { TaxSection } from "./TaxSection.tsx";
import { LoansSection, VaultSection, WealthFigures } from "./WealthSection.tsx";

/** The connected account's shares in facilities and in the vault, and its loans. */
export default function PortfolioPage() {
  const words = useWords(portfolioWords);
  const { account } = useWallet();
  return account === undefined ? (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <Empty title={words.noWallet}>{words.noWalletHint}</Empty>
    </>
  ) : (
    <Own account={account} />
  );
}

function Own({ account }: { account: string }) {
  const words = useWords(portfolioWords);
  const [method, setMethod] = useState<BasisMethod>("fifo");
  const portfolio = useAnswer("/v1/accounts/:address/portfolio", { params: { address: account }, query: { method } });
  return (
    <>
      <PageHead
        title={words.title}
        lead={
          <>
            {words.of} <AddressText value={account} />
          </>
        }
        actions={
          portfolio.data !== undefined && (
            <SegmentedControl
              size="xs"
              aria-label={words.method}
              value={method}
              onChange={setMethod}
              data={[
                { value: "fifo", label: words.fifo },
                { value: "average", label: words.average },
              ]}
            />
          )
        }
      />
      <Answered of={portfolio}>
        {(shown) => (
          <>
            <WealthFigures portfolio={shown} />
            <PositionsSection portfolio={shown} />
            <Totals portfolio={shown} />
            <VaultSection portfolio={shown} />
            <LoansSection portfolio={shown} />
            <FlowsSection account={account} method={method} portfolio={shown} />
            <TaxSection account={account} method={method} portfolio={shown} />
          </>
        )}
      </Answered>
    </>
  );
}

function Totals({ portfolio }: { portfolio: Portfolio }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  return portfolio.totals.map((total) => (
    <InMoney key={total.asset} of={{ decimalCount: total.assetDecimalCount, unit: total.assetSymbol }}>
      <div style={{ marginBottom: 32 }}>
        <Figures perRow={3}>
          <Figure label={words.xirr} note={words.xirrNote}>
            {total.xirrBps === null ? "—" : percentText(total.xirrBps, language)}
          </Figure>
          <Figure label={words.interest} note={words.interestNote}>
            <Money assets={total.interestAssets} />
          </Figure>
          <Figure label={words.paidIn}>
            <Money assets={total.paidInAssets} />
          </Figure>
          <Figure label={words.paidOut}>
            <Money assets={total.paidOutAssets} />
          </Figure>
          <Figure label={words.cost}>
            <Money assets={total.costAssets} />
          </Figure>
          <Figure label={words.realised}>
            <Money assets={total.realisedAssets} />
          </Figure>
        </Figures>
      </div>
    </InMoney>
  ));
}
