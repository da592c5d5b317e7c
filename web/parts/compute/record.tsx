import type { LotRecord } from "../../../server/schemas/compute/series.ts";
import type { Column } from "../../components/DataTable.tsx";
import { countText, percentText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { useFormatter } from "./formatter.tsx";

// How a lot has delivered, wherever its hours are offered.

const WEEK_HOUR_COUNT = 168;

export function useRecordTexts() {
  const { words, cash } = useFormatter();
  const { language } = useLanguage();
  return {
    available: ({ availabilityBps }: LotRecord["week"]) =>
      availabilityBps === null ? "—" : percentText(availabilityBps, language),
    over: ({ hourCount }: LotRecord["week"]) => words.overHours(countText(hourCount, language)),
    burned: ({ burnedAssets }: LotRecord) => words.burned(cash(burnedAssets)),
  };
}

export function useRecordColumns(): Column<{ lotRecord: LotRecord }>[] {
  const { words } = useFormatter();
  const { available, over, burned } = useRecordTexts();
  return [
    {
      key: "measured",
      title: words.measured,
      isFigure: true,
      cell: ({ lotRecord: { isSilent, week, fourWeeks } }) => (
        <>
          {`${available(week)} / ${available(fourWeeks)}`}
          {fourWeeks.hourCount < 4 * WEEK_HOUR_COUNT && <small>{over(fourWeeks)}</small>}
          {isSilent && <div className="bad">{words.silent}</div>}
        </>
      ),
      sortBy: ({ lotRecord }) => lotRecord.week.availabilityBps ?? -1,
    },
    {
      key: "complaints",
      title: words.complaints,
      isFigure: true,
      cell: ({ lotRecord }) => (
        <>
          {lotRecord.complaintCount}
          {lotRecord.complaintCount > 0 && <div className="warn">{burned(lotRecord)}</div>}
        </>
      ),
      sortBy: ({ lotRecord }) => BigInt(lotRecord.burnedAssets),
    },
  ];
}

/** Whether a bastion lets the buyer in, and the size of the hosts that are sold. */
export function AccessText({ hasBastion, hostGpuCount }: { hasBastion: boolean; hostGpuCount: number }) {
  const { words } = useFormatter();
  return (
    <>
      {hasBastion ? words.byBastion : <span className="warn">{words.noBastion}</span>}
      {hostGpuCount > 1 && <small>{words.hostsOf(String(hostGpuCount))}</small>}
    </>
  );
}
