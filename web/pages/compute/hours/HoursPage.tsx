import { Button } from "@mantine/core";
import { Link } from "wouter";
import { useIsOlderSystem } from "../../../api/olderSystem.ts";
import { PageHead } from "../../../components/PageHead.tsx";
import { Empty } from "../../../components/States.tsx";
import { useWords } from "../../../language.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { computeWords } from "../../../parts/compute/computeWords.ts";
import { InMarket } from "../../../parts/compute/formatter.tsx";
import { AllocationsPart } from "./AllocationsPart.tsx";
import { hoursWords } from "../../../parts/compute/hoursWords.ts";
import { BidsPart, KeptPart, ListingsPart, OrdersPart, RefundsPart } from "./OwnLists.tsx";
import { PaymentsPart } from "./PaymentsPart.tsx";
import { RightsPart } from "./RightsPart.tsx";

/** What the connected account has in the compute market. */
export default function HoursPage() {
  const market = useWords(computeWords);
  const words = useWords(hoursWords);
  const { account } = useWallet();
  const isOlderSystem = useIsOlderSystem();
  return (
    <>
      <PageHead
        title={market.yourHours}
        lead={words.lead}
        actions={
          !isOlderSystem && (
            <Button component={Link} href="/compute" variant="default">
              {words.find}
            </Button>
          )
        }
      />
      {account === undefined ? (
        <Empty title={words.connect} />
      ) : (
        <InMarket key={account}>
          <KeptPart />
          <RightsPart address={account} />
          <AllocationsPart address={account} />
          <ListingsPart address={account} />
          <OrdersPart address={account} />
          <BidsPart address={account} />
          <RefundsPart address={account} />
          <PaymentsPart address={account} />
        </InMarket>
      )}
    </>
  );
}
