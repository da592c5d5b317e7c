import { id } from "ethers";

import { renewLease } from "../../../server/actions/lessee/renewal.ts";
import { listUnallocatedStops } from "../../../server/actions/operator/unallocated.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { emptyMeter, packMeter } from "../../../server/protocol/telemetry/meter.ts";
import { hashFiling, meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { DAY, HOUR, NOW, at, casesOf, outlineOf } from "../../worlds/scripted.ts";

const LAST_EPOCH = NOW / HOUR - 1n;
/** The hours that a GPU was active and allocated. */
type Use = readonly [active: number, allocated: number];
const IDLE: Use = [0, 0];

/** Reports of one GPU that was always available: in the last day, in the six days before it, and earlier. */
function report(day: Use, week: Use = IDLE, earlier: Use | null = IDLE) {
  const fileAt = (hoursAgo: bigint, uses: readonly (Use | null)[]) => {
    const sumSec = (place: 0 | 1) =>
      BigInt(Math.round(uses.reduce((sum, use) => sum + 3_600 * (use?.[place] ?? 0), 0)));
    const availableGpuSec = ((earlier === null ? 168n : 1_000n) - hoursAgo) * HOUR;
    const meter = { ...emptyMeter(1n), availableGpuSec, smActiveGpuSec: sumSec(0), allocatedGpuSec: sumSec(1) };
    const meters = availableGpuSec === 0n ? [] : [packMeter(1n, 700n, meter)];
    return [LAST_EPOCH - hoursAgo, { reportHash: id(`${hoursAgo}`) as Hex, submittedAt: NOW, meters }] as const;
  };
  const filings = new Map([fileAt(0n, [earlier, week, day]), fileAt(24n, [earlier, week]), fileAt(168n, [earlier])]);
  return {
    "telemetry.commitments": (epoch: bigint) => hashFiling(filings.get(epoch)!),
    "telemetry.Submitted": [...filings.values()].map((one) => ({
      args: { ...one, report: { meterWords: meterWordsOf(one.meters) } },
    })),
  };
}

const USUAL = { ...report([20, 0]), "telemetry.firstEpoch": 1n, "telemetry.lastEpoch": LAST_EPOCH, pricing: 1n };

describe("an hourly lease of a lot that is active but never allocated", () => {
  const check = casesOf(USUAL, async ({ contracts, answers }) => {
    const stops = await listUnallocatedStops(contracts, [{ lotId: 1n, pricing: answers["pricing"] as bigint }]);
    return stops.map(({ loss, en }) => `${loss}: ${en}`);
  });
  const STOPPED = /^unallocated: Recent reports of lot 1 .* Kubernetes or job labels.* --allocation dedicated/;
  check("is stopped, with the remedy", {}, STOPPED);
  check("is stopped if its rent follows the index", { pricing: "IndexLinked" }, STOPPED);
  check("is stopped if the lot has been idle since its work", report(IDLE, [20, 0]), STOPPED);
  check("is stopped if the lot lost its labels a day ago", report([20, 0], [100, 120]), STOPPED);
  check("is stopped if the lot is younger than a week", report(IDLE, [20, 0], null), STOPPED);
  check("is stopped just above 1 % of activity", report([0.241, 0]), STOPPED);
  check("is stopped if the node gives no report", { "telemetry.Submitted": [] }, /^unallocated: The chain's node/);
  check("goes on at 1 % of activity", report([0.24, 0]), "");
  check("goes on once the labels are switched on", report([20, 1], [100, 0]), "");
  check("goes on if the lot is idle after allocated work", report(IDLE, [100, 120]), "");
  check("goes on if a burn-in is over a week old", report(IDLE, IDLE, [500, 0]), "");
  check("goes on if the lot is idle", report(IDLE), "");
  check("goes on if the lot has no report", { "telemetry.firstEpoch": 0n, "telemetry.Submitted": [] }, "");
  check("is no concern of a fixed rent", { pricing: 0n }, "");

  const renewal = casesOf(USUAL, async ({ context, answers }) => {
    const exit = { renewalPeriodCount: 6n, renewalRentBps: 10_000n };
    const rent = { asset: at("asset"), baseRentAssets: 0n, pricing: answers["pricing"] };
    const terms = { lotId: 1n, startAt: NOW - DAY, periodCount: 12n, exit, ...rent };
    Object.assign(answers, { "leases.lease": { terms, status: { periodCount: 12n, endAt: 0n } } });
    return outlineOf(await renewLease.plan(context, { lease: 7n }));
  });
  renewal("is renewed, because the operator could else end the lessee's option", {}, "renew(7), asks");
});
