import { Stack } from "@mantine/core";
import { useElementSize } from "@mantine/hooks";
import { useSearchParams } from "wouter";
import type { Facility } from "../../../server/schemas/api.ts";
import { AddressText } from "../../components/AddressText.tsx";
import { useAmountInput } from "../../components/AmountField.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Fold } from "../../components/Fold.tsx";
import { GpuMap } from "../../gpus/GpuMap.tsx";
import { useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { OrdersPart } from "./trade/OrdersPart.tsx";
import { OwnOrders } from "../../parts/tranche/trade/OwnOrders.tsx";
import { BuyPanel } from "./actions/BuyPanel.tsx";
import { OwnShares } from "./actions/OwnShares.tsx";
import { CallPricesPart } from "./CallPricesPart.tsx";
import { ClassesSection } from "./ClassesSection.tsx";
import { CodeFigures } from "./CodeFigures.tsx";
import { ComingPayments, EXAMPLE_AMOUNT } from "./coming/ComingPayments.tsx";
import { CovenantsSection } from "./CovenantsSection.tsx";
import { DebtTermsSection } from "./DebtTermsSection.tsx";
import { facilityWords } from "../../parts/servicing/facilityWords.ts";
import { HardwareSection } from "./hardware/HardwareSection.tsx";
import { KnownIssues } from "./listing/KnownIssues.tsx";
import { ListingSection } from "./listing/ListingSection.tsx";
import type { Facts } from "../../parts/tranche/explained.ts";
import { InAMinute } from "./minute/InAMinute.tsx";
import { WithFacts } from "../../parts/tranche/WithFacts.tsx";
import { Assumptions } from "./offer/Assumptions.tsx";
import { CapitalStack } from "./offer/CapitalStack.tsx";
import { useChosenTranche } from "./offer/useChosenTranche.ts";
import "./overview.css";
import { ProspectusSection } from "./prospectus/ProspectusSection.tsx";
import { useAnchor } from "../../parts/servicing/useAnchor.ts";
import { AuctionsSection } from "./workout/AuctionsSection.tsx";

/** What an investor decides on, beside the panel that buys the chosen tranche. */
export function OverviewTab({ facility }: { facility: Facility }) {
  const own = (
    <>
      <OwnShares facility={facility} />
      {facility.classes.map((of) => (
        <OwnOrders key={of.token} facility={facility} of={of} />
      ))}
    </>
  );
  return (
    <WithFacts facility={facility} without={own}>
      {(facts) => <Overview facts={facts} />}
    </WithFacts>
  );
}

function Overview({ facts }: { facts: Facts }) {
  const words = useWords(facilityWords);
  const { facility } = facts;
  const { state, classes } = facility;
  const [query, setQuery] = useSearchParams();
  const input = useAmountInput(facility.assetDecimalCount, String(EXAMPLE_AMOUNT));
  const { ref, height } = useElementSize<HTMLDivElement>();
  const isSponsor = useWallet().account?.toLowerCase() === facility.sponsor.toLowerCase();
  useAnchor();
  const wanted = classes.find(({ classIndex }) => String(classIndex) === query.get("tranche"));
  const { offered, of } = useChosenTranche(facility, wanted);
  const hardware = <HardwareSection facts={facts} />;
  return (
    <div className="overview">
      <CapitalStack
        facts={facts}
        chosen={of}
        onChoose={(index) => setQuery({ ...Object.fromEntries(query), tranche: String(index) }, { replace: true })}
      />
      {/* A panel that is higher than the window sticks by its lower edge, so that its button can be reached. */}
      <div className="overview-side" ref={ref} style={{ top: `min(24px, 100vh - ${height + 24}px)` }}>
        <BuyPanel facts={facts} of={of} input={input} />
        <OwnShares facility={facility} />
      </div>
      <div>
        {facility.lotIds.length > 0 ? <GpuMap facility={facility.address} /> : hardware}
        {state === "Enforcement" ? (
          <AuctionsSection facility={facility} />
        ) : (
          offered.includes(of) && <ComingPayments facts={facts} of={of} assets={input.units} />
        )}
        {facility.lotIds.length > 0 && hardware}
        <div>
          {state === "Raising" && <ListingSection facts={facts} />}
          <OrdersPart facts={facts} of={of} />
          <CallPricesPart facility={facility} isOpen={of.kind !== "Senior"} />
          {facility.unwoundAt === null && (
            <Fold id="assumptions" title={words.folds.risks} isSection>
              {offered.length > 0 && <Assumptions facts={facts} of={offered.includes(of) ? of : offered[0]!} />}
              <InAMinute facts={facts} />
            </Fold>
          )}
          <KnownIssues facility={facility} />
          <Fold title={words.folds.terms} isSection>
            <ClassesSection facility={facility} />
            <DebtTermsSection facility={facility} />
            <CovenantsSection facility={facility} />
          </Fold>
          <Fold id="prospectus" title={words.folds.parties} isSection isOpen={isSponsor}>
            <Stack gap="lg" mb="lg">
              <Figures perRow={2}>
                {(["sponsor", "borrower", "address"] as const).map(
                  (party) =>
                    facility[party] !== null && (
                      <Figure key={party} label={words[party]} isText>
                        <AddressText value={facility[party]} />
                      </Figure>
                    ),
                )}
              </Figures>
              <CodeFigures address={facility.address} />
            </Stack>
            <ProspectusSection facility={facility} />
          </Fold>
        </div>
      </div>
    </div>
  );
}
