import { mock } from "node:test";

import { expect } from "chai";
import { id, toBeHex } from "ethers";

import { awaitsFirstReport } from "../../../server/actions/due/firstReport.ts";
import { warnOfDarkWeek, warnOfFirstTests } from "../../../server/actions/operator/firstTests.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { emptyMeter, packMeter } from "../../../server/protocol/telemetry/meter.ts";
import { hashFiling, meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { DAY, HOUR, LACKING, NOW, argumentsOf, at, casesOf, scripted, type Answers } from "../../worlds/scripted.ts";
import { USD } from "../../worlds/scriptedLoan.ts";

// A facility in Japan has raised 1,000 dollars, and drawn 800 on a lot of ten GPUs. Its reserve is 100, and it owes 700.

const LAST_EPOCH = NOW / HOUR - 1n;
const JAPAN = "0x4a50";
const midnight = (dayCount: number) => LAST_EPOCH - 24n * BigInt(dayCount);

/** Reports in which so many GPUs reported at each midnight, the newest first. Null leaves the lot out. */
function reporting(...counts: (number | null)[]) {
  const filingAt = (epoch: bigint) => {
    const [count = 10] = counts.slice(Number(LAST_EPOCH - epoch) / 24);
    const meter = { ...emptyMeter(10n), availableGpuSec: 1n, reportingCount: BigInt(count ?? 0) };
    return {
      reportHash: id(`${epoch}`) as Hex,
      submittedAt: NOW,
      meters: count === null ? [] : [packMeter(1n, 700n, meter)],
    };
  };
  const filings = Array.from({ length: 8 }, (_, dayCount) => filingAt(midnight(dayCount)));
  return {
    "telemetry.commitments": (epoch: bigint) => hashFiling(filingAt(epoch)),
    "telemetry.Submitted": filings.map((one) => ({
      args: { ...one, report: { meterWords: meterWordsOf(one.meters) } },
    })),
  };
}
const covenants = (minCoverageBps: bigint, maxLtvBps: bigint) => ({
  "facility.covenants": { minCoverageBps, maxLtvBps },
});
const commissioned = (commissionedAt: bigint, gpuCount = 10n) => ({ "registry.lot": { gpuCount, commissionedAt } });
/** What an appraisal finds for the lot, and for the rent that its lessee owes. */
const worth = (exitAssets: bigint, owedAssets = 0n) => ({
  "lotValue.appraise(address,address,uint64[])": [0n, exitAssets, 0n, 0n, 0n, 0n, 0n, owedAssets, 0n, 0n, 0n],
});
const CREATED = argumentsOf(INTERFACES.facilities.getEvent("FacilityCreated").inputs, {
  facility: at("facility"),
  initialReserveAssets: 100n * USD,
  countries: [JAPAN],
});
const USUAL = {
  ...reporting(),
  ...covenants(9_000n, 7_000n),
  ...commissioned(NOW - 30n * DAY),
  ...worth(800n * USD),
  events: [["facilities", "FacilityCreated", CREATED]],
  "facilities.isFacility": true,
  "facility.lotCount": 1n,
  "facility.isPledged": true,
  "facility.paymentCount": 0n,
  "facility.classCount": 2n,
  "facility.capitalAssets": 200n * USD,
  "facility.escrowAssets": 200n * USD,
  "facility.totalDrawnAssets": 800n * USD,
  "facility.owedAssets": (index: number) => (index === 0 ? 700n * USD : 0n),
  "registry.lotCount": 1n,
  "registry.country": JAPAN,
  "registry.evidenceClass": 1n,
  "leases.leaseOf": 0n,
  "telemetry.firstEpoch": 1n,
  "telemetry.lastEpoch": LAST_EPOCH,
  "telemetry.reportedUntilAt": NOW,
  "telemetry.skipped": false,
  "valuation.lotValue": at("lotValue"),
};
const attestedAgain = (level: bigint) => ({ "registry.Attested": [{ args: { level } }] });
const NEW_LOT = { ...reporting(null), ...attestedAgain(1n), "telemetry.firstEpoch": 0n };

describe("the covenants that a facility would break if its funding ended now", () => {
  const check = casesOf(USUAL, async ({ context }) =>
    (await warnOfFirstTests(context, at("facility"), context.asset)).map(({ en }) => en),
  );
  const UNCHECKED = /^It could not be checked[^,]*$/;
  check("are none at the limits", reporting(9, 9, 9, 9, 9, 9, 9, 9), "");
  check("are unknown if the node fails", { "facility.escrowAssets": new Error("away") }, UNCHECKED);
  check("are unknown for a stranger's contract", { "facilities.isFacility": false }, UNCHECKED);
  check("are none without lots", { ...worth(0n), "facility.lotCount": 0n }, "");
  check("are none in an older facility", { ...worth(0n), "facility.principalAssets": LACKING }, "");

  for (const event of ["telemetry.Submitted", "registry.Attested"])
    it(`are unknown if a slow node does not give ${event} soon`, async () => {
      let searchCount = 0;
      const { context } = scripted({ ...USUAL, ...NEW_LOT, [event]: () => (searchCount++, []) });
      mock.method(context.provider, "getBlockNumber", () => Promise.resolve(10_000_000));
      const clock = mock.method(performance, "now", () => 10_000 * searchCount);
      const found = await warnOfFirstTests(context, at("facility"), context.asset).finally(() => clock.mock.restore());
      expect([searchCount, UNCHECKED.test(found[0]!.en)]).to.deep.equal([2, true]);
    });

  describe("for the value", () => {
    // 100 of the escrow go back, and take a tenth of the debt with them.
    check("leave out the escrow that goes back", worth(799n * USD), /counts for 899\.00 USD, .* needs 900\.00 USD/);
    check("count the rent that is owed", worth(799n * USD, USD), "");
    const drawn = { "facility.escrowAssets": 50n * USD, "facility.capitalAssets": 50n * USD };
    check("keep an escrow below the reserve", drawn, /counts for 850\.00 USD, .* needs 1,000\.00 USD/);
    check("are none without that covenant", { ...worth(0n), ...covenants(9_000n, 0n) }, "");
    check("are none with an older valuation", { ...worth(0n), "valuation.lotValue": LACKING }, "");
  });

  describe("for a lot", () => {
    const BREAKS = /^Lot 1 can break a covenant[^]*$/;
    const abroad = { "registry.country": toBeHex(0x5553) };
    check("name too few GPUs in the newest report", reporting(8), BREAKS);
    check("leave those out without a reporting covenant", { ...reporting(0), ...covenants(0n, 0n) }, "");
    check("name another country even then", { ...abroad, ...covenants(0n, 0n) }, BREAKS);
    check(
      "name the hour of its first report",
      NEW_LOT,
      /^Lot 1 is in no report yet\. .* soon after [^.]*01:00[^]*report\.$/,
    );
    const fresh = { ...NEW_LOT, nowAt: NOW - 1n };
    check("name no hour that is reported already", fresh, /soon after [^.]*01:00/);
    check("name a later hour if reports are late", { ...NEW_LOT, nowAt: NOW + 2n * HOUR }, /soon after [^.]*03:00/);
    check("do not await it without a reporting covenant", { ...NEW_LOT, ...covenants(0n, 0n) }, "");
    check("excuse it in its first week", { ...NEW_LOT, ...commissioned(NOW + HOUR - 7n * DAY + 1n) }, "");
    check("excuse it from its first second", { ...NEW_LOT, ...commissioned(NOW) }, "");
    check("do not if that week ends first", { ...NEW_LOT, ...commissioned(NOW + HOUR - 7n * DAY) }, /in no report yet/);
    check("do not before its first day", { ...NEW_LOT, ...commissioned(NOW + 1n) }, /in no report yet/);
    check("name its country while it waits", { ...NEW_LOT, ...abroad }, /^Lot 1 can break .*, Lot 1 is in no report/);
    check("do not await a lot for which no report has room", { ...NEW_LOT, ...commissioned(NOW, 2n ** 31n) }, BREAKS);
  });

  describe("for a week", () => {
    const checkWeek = casesOf(USUAL, async ({ context }) =>
      (await warnOfDarkWeek(context, at("facility"), 1n)).map(
        ({ en }) => /, ([\d.]+%) .* needs ([\d.]+%)/.exec(en)?.slice(1) ?? en,
      ),
    );
    const DARK = "[88.57% 90%]";
    const darkAt = (dayCount: number) => reporting(...Array<number>(dayCount).fill(10), 2);
    checkWeek("take a week at the limit", reporting(3), "");
    checkWeek("count the newest midnight", darkAt(0), DARK);
    checkWeek("count the eighth, while the newest may not be Final", darkAt(7), DARK);
    checkWeek("do not count both in one week", reporting(3, 10, 10, 10, 10, 10, 10, 3), "");
    const serving = (request: () => Promise<object>) => ({ api: { request } });
    const items = [{ epoch: String(midnight(2)), meter: { reportingCount: 2 } }];
    checkWeek(
      "take the midnights that an API has",
      serving(() => Promise.resolve({ items })),
      DARK,
    );
    checkWeek("read the others from the chain", { ...darkAt(0), ...serving(() => Promise.reject(new Error())) }, DARK);
    checkWeek("count a lot that a report lacks as dark", reporting(null), "[85.71% 90%]");
    checkWeek("count the lot's first hour", { ...darkAt(3), "telemetry.firstEpoch": midnight(3) }, DARK);
    checkWeek("count no midnight before it", { ...darkAt(3), "telemetry.firstEpoch": midnight(3) + 1n }, "");
    checkWeek("count none of a lot without a report", { ...darkAt(3), "telemetry.firstEpoch": 0n }, "");
    checkWeek(
      "count no skipped hour",
      { ...darkAt(3), "telemetry.skipped": (epoch: bigint) => epoch === midnight(3) },
      "",
    );
    checkWeek("end at a midnight during the day", { ...darkAt(7), "telemetry.lastEpoch": LAST_EPOCH + 23n }, DARK);
    checkWeek("are unknown if a report cannot be found", { "telemetry.Submitted": [] }, UNCHECKED);
  });
});

describe("the wait for a lot's first report", () => {
  const check = casesOf({ ...USUAL, ...NEW_LOT }, ({ contracts }) => awaitsFirstReport(contracts, at("facility"), 1n));
  check("lasts while its attestation is newer than the reports", {}, "true");
  check("lasts while there is no report", { "telemetry.reportedUntilAt": 0n, "registry.Attested": [] }, "true");
  for (const [what, changes] of Object.entries<Answers>({
    "a report that names it": { "telemetry.firstEpoch": 1n },
    "a report that could have": { "registry.Attested": [] },
    "such a report, although a higher level is new": attestedAgain(2n),
    "the first payment date": { "facility.paymentCount": 1n },
    "the loss of its evidence": { "registry.evidenceClass": 0n },
  }))
    check(`ends with ${what}`, changes, "false");
});
