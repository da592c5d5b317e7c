import { Button, Tabs } from "@mantine/core";
import { useState } from "react";
import { Link } from "wouter";
import { useAnswer, useList } from "../../api/api.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { GpuMap } from "../../gpus/GpuMap.tsx";
import { useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { WhoseSwitch } from "./WhoseSwitch.tsx";
import { fleetWords } from "./fleetWords.ts";
import { AlertsPart } from "./AlertsPart.tsx";
import { BondsPart } from "./BondsPart.tsx";
import { ComparisonPart } from "./ComparisonPart.tsx";
import { LotsPart } from "./LotsPart.tsx";
import { CorrectionsPart } from "./corrections/CorrectionsPart.tsx";
import { useMoney } from "./money.ts";
import { NodesPart } from "./NodesPart.tsx";
import { SitesPart } from "./SitesPart.tsx";
import { TelemetryPart } from "./TelemetryPart.tsx";
import { ROW_COUNT } from "./way/useFleet.ts";
import { useIsOwn, useWhose } from "./whose.ts";

/** An operator's hardware: what there is, what it reports, and what needs attention. */
export default function FleetPage() {
  const words = useWords(fleetWords);
  const { account } = useWallet();
  const { isMine, operator, choose } = useWhose();
  const [chosenLotId, chooseLot] = useState<string>();
  const [tab, setTab] = useState<string | null>("telemetry");
  const lots = useList("/v1/lots", "after", { query: { operator, limit: ROW_COUNT } });
  const isOwn = useIsOwn();
  const money = useMoney();
  const firstLot = lots.data?.find(({ isRetired }) => !isRetired) ?? lots.data?.[0];
  // The first choice stays, so that a lot is still shown after its retirement, with the button that frees its bond.
  if (chosenLotId === undefined && firstLot !== undefined) chooseLot(firstLot.lotId);
  const lotId = chosenLotId ?? firstLot?.lotId ?? "";
  const lot = useAnswer("/v1/lots/:lotId", lotId === "" ? null : { params: { lotId } }).data;
  const panels = Object.entries({
    telemetry: <TelemetryPart lotId={lotId} />,
    comparison: money && <ComparisonPart lotId={lotId} money={money} />,
    changes: money && lot && isOwn(lot.operator) && (
      <CorrectionsPart key={lotId} lot={lot} money={money} onCorrected={chooseLot} />
    ),
    nodes: <NodesPart operator={operator} />,
    deposits: <BondsPart operator={operator} />,
    sites: <SitesPart operator={operator} />,
  }).filter(([, panel]) => panel !== false);
  const register = (
    <Button component={Link} href="/operator/register">
      {words.register}
    </Button>
  );
  return (
    <>
      <PageHead
        title={words.title}
        lead={words.lead}
        actions={
          <>
            {account !== undefined && (
              <WhoseSwitch
                words={words}
                isMine={isMine}
                onChoose={(isOwnChosen) => {
                  choose(isOwnChosen);
                  chooseLot(undefined);
                }}
              />
            )}
            {register}
          </>
        }
      />
      <Answered
        of={lots}
        empty={
          <>
            <Section title={words.lotsTitle}>
              <Empty title={words.noLots}>{isMine ? words.noLotsHint : words.noLotsAnyone}</Empty>
            </Section>
            <SitesPart operator={operator} />
          </>
        }
      >
        {() => (
          <>
            <AlertsPart operator={operator} lots={lots} />
            <GpuMap operator={operator} />
            <LotsPart lots={lots} query={{ operator }} chosenLotId={lotId} onChoose={chooseLot} />
            <Tabs
              value={panels.some(([name]) => name === tab) ? tab : "telemetry"}
              onChange={setTab}
              keepMounted={false}
            >
              <Tabs.List mb="lg" aria-label={words.title}>
                {panels.map(([name]) => (
                  <Tabs.Tab key={name} value={name} miw={{ base: "30%", xs: 0 }}>
                    {words.tabs[name as keyof typeof words.tabs]}
                  </Tabs.Tab>
                ))}
              </Tabs.List>
              {panels.map(([name, panel]) => (
                <Tabs.Panel key={name} value={name}>
                  {panel}
                </Tabs.Panel>
              ))}
            </Tabs>
          </>
        )}
      </Answered>
    </>
  );
}
