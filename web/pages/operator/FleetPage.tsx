import { Button } from "@mantine/core";
import { useState, type ReactNode } from "react";
import { Link } from "wouter";
import type { Fleet, FleetLot } from "../../../server/schemas/fleet.ts";
import { useApiQuery, useList, type ListAnswer } from "../../api/api.tsx";
import { useProfile } from "../../api/profiles.ts";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { PageHead } from "../../components/PageHead.tsx";
import { Answered, Empty, Loading } from "../../components/States.tsx";
import { countText, dateText, shortHex, timeText } from "../../format.ts";
import { HOUR_SEC } from "../../gpus/cells.ts";
import { GpuMap, useIsOld } from "../../gpus/GpuMap.tsx";
import { gpuWords } from "../../gpus/gpuWords.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { shortModelOf } from "../../parts/tranche/offerList.ts";
import { AlertsPart, useAttention } from "./AlertsPart.tsx";
import { LienBreaches, useBreached } from "./LienBreaches.tsx";
import { Details } from "./fleet/Details.tsx";
import { HourTotals } from "./fleet/HourTotals.tsx";
import { LotsTable } from "./fleet/LotsTable.tsx";
import { lotWords } from "./fleet/lotWords.ts";
import { EnergyEfficiency, Uptime } from "./fleet/MeterVitals.tsx";
import { MoneyVitals } from "./fleet/MoneyVitals.tsx";
import { vitalWords } from "./fleet/vitalWords.ts";
import { fleetWords } from "../../parts/fleet/fleetWords.ts";
import { Mark } from "../../parts/fleet/Mark.tsx";
import { ROW_COUNT } from "./way/useUnfinished.ts";
import { useIsOwn, useWhose } from "../../parts/fleet/whose.ts";
import { WhoseSwitch } from "./WhoseSwitch.tsx";
import "./fleet/fleet.css";

/** An operator's hardware: what it earns and owes, how it runs, and what each lot needs next. */
export default function FleetPage() {
  const words = useWords(fleetWords);
  const { account } = useWallet();
  const isOlderSystem = useIsOlderSystem();
  const { isMine, operator, choose } = useWhose();
  const fleet = useApiQuery("/v1/fleet", { query: { operator } });
  const lots = useList("/v1/fleet/lots", "after", { query: { operator, limit: ROW_COUNT } });
  const isEmpty = lots.data?.length === 0;
  const register = !isOlderSystem && (
    <Button component={Link} href="/operator/register" variant={isEmpty ? "filled" : "default"}>
      {words.register}
    </Button>
  );
  const actions = (
    <>
      {account !== undefined && <WhoseSwitch words={words} isMine={isMine} onChoose={choose} />}
      {!isEmpty && register}
    </>
  );
  if (fleet.data !== undefined && lots.data !== undefined && !isEmpty)
    return <Lots key={operator} fleet={fleet.data} lots={lots} operator={operator} actions={actions} />;
  return (
    <>
      <PageHead title={words.title} actions={actions} />
      <section className="card">
        <Answered
          of={lots}
          loading={<Loading lineCount={8} />}
          empty={
            <Empty title={words.noLots}>
              {isMine ? !isOlderSystem && words.noLotsHint : words.noLotsAnyone}
              <div className="fleet-start">{register}</div>
            </Empty>
          }
        >
          {() => (
            <Answered of={fleet} loading={<Loading lineCount={8} />}>
              {() => null}
            </Answered>
          )}
        </Answered>
      </section>
    </>
  );
}

interface LotsProps {
  fleet: Fleet;
  lots: ListAnswer<FleetLot>;
  operator: string | undefined;
  actions: ReactNode;
}

function Lots({ fleet, lots, operator, actions }: LotsProps) {
  const words = useWords(fleetWords);
  const heads = useWords(lotWords);
  const { lastReport } = useWords(gpuWords);
  const { today } = useWords(vitalWords);
  const { language } = useLanguage();
  const isOwn = useIsOwn()(operator ?? fleet.operator ?? undefined);
  // The first choice stays, so that a lot is still shown after its retirement, with the button that frees its bond.
  const [lotId, choose] = useState(lots.data![0]!.lotId);
  const [askedCount, setAskedCount] = useState(0);
  const attention = useAttention(operator, lots.data);
  const holders = fleet.liens.map(({ holder }) => holder);
  const isBreached = useBreached(holders).length > 0;
  const hour = useApiQuery("/v1/last-hour", { query: { operator, isRunning: "true" } });
  const isOld = useIsOld(hour);
  const { report, total } = hour.data ?? {};
  const count = (value: number) => countText(value, language);

  const badgeOf = () => {
    if (attention.isAlarming || isBreached) return <Mark tone="bad">{words.alertsTitle}</Mark>;
    if (!report || total === undefined || total.gpuCount === 0) return undefined;
    if (isOld) return <Mark tone="warn">{lastReport(timeText((Number(report.epoch) + 1) * HOUR_SEC, language))}</Mark>;
    const silentCount = total.gpuCount - total.reportingCount;
    if (silentCount > 0) return <Mark tone="bad">{heads.silent(count(silentCount), count(total.gpuCount))}</Mark>;
    return <Mark tone="good">{heads.allReport(count(total.gpuCount))}</Mark>;
  };
  const newestDay = fleet.days.at(-1);
  const lastDay = isOld && newestDay ? dateText(newestDay.dayAt, language, "day") : today;
  return (
    <>
      <PageHead title={words.title} badge={badgeOf()} lead={<Lead fleet={fleet} isOwn={isOwn} />} actions={actions} />
      <LienBreaches holders={holders} />
      <AlertsPart attention={attention} hasMoreLots={lots.hasMore} />
      <Answered of={lots}>
        {() => (
          <>
            <section className="card section vitals" data-stale={isOld}>
              <MoneyVitals fleet={fleet} isOwn={isOwn} />
              <Uptime fleet={fleet} lastDay={lastDay} />
              <EnergyEfficiency fleet={fleet} lastDay={lastDay} />
            </section>
            <LotsTable
              lots={lots}
              asset={fleet.rents[0]?.asset}
              onOpen={(asked) => {
                choose(asked);
                setAskedCount(askedCount + 1);
              }}
            />
          </>
        )}
      </Answered>
      {fleet.gpuCounts.Running > 0 && <GpuMap operator={operator} Totals={HourTotals} />}
      <Details onChoose={choose} operator={operator} lots={lots} lotId={lotId} askedCount={askedCount} />
    </>
  );
}

/** How many GPUs there are, and how far they have come. */
function Lead({ fleet, isOwn }: { fleet: Fleet; isOwn: boolean }) {
  const words = useWords(lotWords);
  const { language } = useLanguage();
  const { operator, modelName, silentGpuCount = 0, noRoomGpuCount = 0 } = fleet;
  const gpuCounts = {
    ...fleet.gpuCounts,
    Running: fleet.gpuCounts.Running - silentGpuCount,
    Silent: silentGpuCount,
    Starting: fleet.gpuCounts.Starting - noRoomGpuCount,
    NoRoom: noRoomGpuCount,
  };
  const profile = useProfile(operator ?? "");
  const stages = (["Running", "Silent", "Starting", "NoRoom", "Unattested", "Planned"] as const).filter(
    (stage) => gpuCounts[stage] > 0,
  );
  const { uncountedLotCount = 0 } = fleet;
  const rest = uncountedLotCount > 0 ? words.uncounted(countText(uncountedLotCount, language)) : "";
  if (stages.length === 0) return rest;
  // Anyone can declare any name, so that of another account stands with its address.
  const named = profile ? (isOwn ? profile.name : `${profile.name} · ${shortHex(operator!)}`) : undefined;
  const who =
    operator === null
      ? words.operators(fleet.operatorCount)
      : isOwn && named === undefined
        ? words.you
        : words.named(named ?? shortHex(operator));
  const allCount = stages.reduce((sum, stage) => sum + gpuCounts[stage], 0);
  const lead = words.lead(
    who,
    countText(allCount, language),
    modelName === null ? "" : (shortModelOf([modelName]) ?? modelName),
    stages.map((stage) => words[stage](countText(gpuCounts[stage], language))),
  );
  return `${lead}${language === "ja" ? "" : " "}${rest}`.trimEnd();
}
