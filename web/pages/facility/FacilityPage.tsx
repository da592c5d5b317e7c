import { Tabs } from "@mantine/core";
import { useParams } from "wouter";
import { useHashLocation } from "wouter/use-hash-location";
import type { Facility } from "../../../server/schemas/api.ts";
import { useApiQuery } from "../../api/api.tsx";
import { ArrearsAlert } from "../../components/Arrears.tsx";
import { InMoney } from "../../components/Money.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Answered } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { Breaches } from "../../parts/servicing/Breaches.tsx";
import { FacilityHead } from "./FacilityHead.tsx";
import { facilityWords } from "../../parts/servicing/facilityWords.ts";
import { CollateralTab } from "./collateral/CollateralTab.tsx";
import { CostAlert } from "./energy/CostAlert.tsx";
import { HoldersTab } from "./HoldersTab.tsx";
import { Cautions } from "./listing/Cautions.tsx";
import { OverviewTab } from "./OverviewTab.tsx";
import { PaymentsTab } from "./PaymentsTab.tsx";
import { AcceptedRisks, MissingProspectus } from "./prospectus/ProspectusSection.tsx";
import { VendorTies } from "./prospectus/VendorTies.tsx";
import { ReportsTab } from "../../parts/servicing/ReportsTab.tsx";
import { UseTab } from "./UseTab.tsx";
import { HolderNotes } from "../../parts/servicing/HolderNotes.tsx";
import { ScheduledCalls } from "../../parts/servicing/ScheduledCalls.tsx";
import { WaitingRaise } from "./WaitingRaise.tsx";
import { WorkoutSection } from "./workout/WorkoutSection.tsx";

const TABS = [
  ["overview", OverviewTab],
  ["payments", PaymentsTab],
  ["collateral", CollateralTab],
  ["use", UseTab],
  ["reports", ReportsTab],
  ["holders", HoldersTab],
] as const;

/** The page of one facility, for investors. */
export default function FacilityPage() {
  const words = useWords(facilityWords);
  const { address = "" } = useParams();
  const facility = useApiQuery("/v1/facilities/:address", { params: { address } });
  return (
    <>
      {facility.data === undefined && <PageHead title={words.address} />}
      <Answered of={facility}>{(shown) => <Shown key={address} facility={shown} />}</Answered>
    </>
  );
}

function Shown({ facility }: { facility: Facility }) {
  const words = useWords(facilityWords);
  const [hash, navigate] = useHashLocation();
  const { viewer } = useWallet();
  const readsHolders =
    viewer?.address === facility.sponsor || viewer?.roles.some((role) => role === "auditor" || role === "compliance");
  const hidden: Partial<Record<(typeof TABS)[number][0], boolean>> = {
    collateral: facility.state === "Raising" && facility.listedLotIds.length === 0,
    use: facility.state === "Raising" || facility.state === "Refunding",
    // Its address shows everyone the concentration, and how to sign in for the accounts.
    holders: !readsHolders && hash !== "/holders",
  };
  const tabs = TABS.filter(([name]) => !hidden[name]);
  const tab = tabs.find(([name]) => hash === `/${name}`)?.[0] ?? "overview";
  return (
    <InMoney of={{ decimalCount: facility.assetDecimalCount, unit: facility.assetSymbol }}>
      <FacilityHead facility={facility} />
      {facility.state !== "Closed" && <AcceptedRisks facility={facility} />}
      {facility.arrears !== null && <ArrearsAlert arrears={facility.arrears} classes={facility.classes} />}
      <ScheduledCalls facility={facility} />
      <HolderNotes facility={facility} />
      <CostAlert facility={facility} />
      <Breaches facility={facility} />
      <Cautions facility={facility} />
      <VendorTies facility={facility} />
      {facility.state === "Raising" && <MissingProspectus facility={facility} />}
      {facility.state === "Raising" && <WaitingRaise facility={facility} />}
      <WorkoutSection facility={facility} />
      <Tabs value={tab} onChange={(chosen) => navigate(`/${chosen ?? "overview"}`)} keepMounted={false}>
        <Tabs.List mb="var(--pad)" aria-label={words.tabs}>
          {tabs.map(([name]) => (
            <Tabs.Tab key={name} value={name}>
              {words[name]}
            </Tabs.Tab>
          ))}
        </Tabs.List>

        {tabs.map(([name, Tab]) => (
          <Tabs.Panel key={name} value={name}>
            <Tab facility={facility} />
          </Tabs.Panel>
        ))}
      </Tabs>
    </InMoney>
  );
}
