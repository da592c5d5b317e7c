import type { NamedEvent } from "../../../server/chain/eventFields.ts";
import { powerBookOf } from "../../../server/model/power/book.ts";
import type { PowerSources } from "../../../server/readmodel/power/sources.ts";

// One programme with one event, for which one lot was paid.

const [contract, ids] = ["power", { programmeId: "1", eventId: "1", commitmentId: "1", lotId: "1" }] as const;
const programme = {
  siteId: "1",
  kind: "0",
  minEvidenceClass: "3",
  toleranceBps: "2000",
  utcOffsetSec: "-21600",
  capAssetsPerMWh: "5000000000",
};
const event = { ...ids, fromAt: "1764000000", untilAt: "1764007200", wantedWh: "20000", assetsPerMWh: "1000000000" };
const measurement = {
  sameDayWh: "16000",
  likeDaysWh: "12000",
  likeDayCount: "10",
  usedWh: "2000",
  deliveredWh: "10000",
  isFlagged: true,
};
const payer = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed";
const EVENTS: NamedEvent<"power">[] = [
  { contract, name: "ProgrammeOpened", args: { ...ids, siteId: "1", payer, terms: programme, name: "Summer peak" } },
  { contract, name: "HoursAllowed", args: { leaseId: "1", hourCount: "38" } },
  { contract, name: "EventAnnounced", args: { ...ids, terms: event, escrowAssets: "20000000", name: "event-1" } },
  { contract, name: "LotCommitted", args: { ...ids, offeredWh: "15000", freeGpuCount: "0" } },
  { contract, name: "CommitmentSettled", args: { ...ids, measurement, paidWh: "10000", assets: "10000000" } },
];

export function samplePower(): PowerSources {
  const book = powerBookOf(EVENTS, 1_764_200_000n);
  return {
    powerProgrammes: () => Promise.resolve([...book.programmes]),
    powerEvents: () => Promise.resolve([...book.events]),
    powerCommitments: () => Promise.resolve([...book.commitments]),
    powerAllowances: () => Promise.resolve([...book.allowances]),
  };
}
