import { Group } from "@mantine/core";
import { useState } from "react";
import { Link } from "wouter";
import type { BasisMethod, Portfolio } from "../../../server/schemas/money.ts";
import { useAnswer } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { Fold } from "../../components/Fold.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { portfolioWords } from "./portfolioWords.ts";
import { ComingSection } from "./ComingSection.tsx";
import { EarnedSection } from "./EarnedSection.tsx";
import { FlowsTable } from "./FlowsTable.tsx";
import { TaxSection } from "./TaxSection.tsx";
import { WealthSection } from "./WealthSection.tsx";

/** What the connected account has, what it has earned, and what comes next. */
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
  const params = { address: account };
  // The usual answer stands in while that of another method loads, so that the page keeps its place.
  const usual = useAnswer("/v1/accounts/:address/portfolio", { params });
  const chosen = useAnswer(
    "/v1/accounts/:address/portfolio",
    method === "fifo" ? { params } : { params, query: { method } },
  );
  return (
    <>
      <PageHead
        title={words.title}
        lead={
          <>
            {words.of} <AddressText value={account} />
          </>
        }
      />
      <Answered of={chosen.isLoading ? usual : chosen}>
        {(portfolio) => (
          <>
            <WealthSection portfolio={portfolio} />
            {portfolio.wealth.length > 0 && (
              <>
                <EarnedSection portfolio={portfolio} />
                <ComingSection portfolio={portfolio} />
                <TaxSection portfolio={portfolio} method={method} onMethod={setMethod} />
              </>
            )}
            {portfolio.positions.length > 0 && (
              <>
                <Fold title={words.history} isSection>
                  <FlowsTable account={account} method={method} portfolio={portfolio} />
                </Fold>
                <Fold title={words.reports} isSection>
                  <ReportLinks positions={portfolio.positions} />
                </Fold>
              </>
            )}
          </>
        )}
      </Answered>
    </>
  );
}

function ReportLinks({ positions }: Pick<Portfolio, "positions">) {
  return (
    <Group>
      {[...new Map(positions.map((one) => [one.facility, one.facilityName]))].map(([address, name]) => (
        <Link key={address} href={`/facilities/${address}#/reports`}>
          {name}
        </Link>
      ))}
    </Group>
  );
}
