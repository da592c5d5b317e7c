import { expect } from "chai";

import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { countQuorum, describeAbsence, describeDeadline } from "../../../server/status/quorum.ts";
import { casesOf } from "../../worlds/scripted.ts";

describe("the quorum of a network", () => {
  /** A letter is an oracle with that methodology, "?" one that was not checked, and "-" one that is out. */
  const count = (oracles: string) =>
    countQuorum(
      oracles.split("").map((one) => ({ isOut: one === "-", methodologyHash: one === "?" ? undefined : one })),
    );

  for (const [oracles, consequence] of Object.entries({
    "aaa-": "Reports go on while the others vote, but stop if 1 more oracle fails",
    "aa?b": "Reports go on while the others vote, but stop if 1 more oracle fails",
    "???-": "Reports go on while the others vote, but stop if 1 more oracle fails",
    "aaaaaa-": "Reports go on while the others vote, but stop if 2 more oracles fail",
    "aa--": "The quorum is lost, so no report is made",
    "aab-": "The quorum is lost, so no report is made",
    "aaaa---": "The quorum is lost, so no report is made",
    "----": "The quorum is lost, so no report is made",
  }))
    it(`of ${oracles}: ${consequence}`, () => expect(describeAbsence(count(oracles))).to.equal(consequence));
});

describe("the deadline of the next report", () => {
  const endAt = Date.UTC(2027, 0, 1, 12) / 1000;
  const usual = {
    "telemetry.lastEpoch": BigInt(endAt / HOUR_SEC - 2),
    "telemetry.resolvedAt": 0n,
    "telemetry.maxDelaySec": BigInt(3 * DAY_SEC),
    timeAt: endAt,
  };
  const check = casesOf(usual, async ({ contracts, answers }) => [
    await describeDeadline({ contracts, head: { timeAt: answers["timeAt"] } } as never),
  ]);
  check("counts from the end of the first missing hour", {}, /by 2027-01-04 12:00 UTC, in 3 days,/);
  check("counts from the end of a halt", { "telemetry.resolvedAt": BigInt(endAt + DAY_SEC) }, /by 2027-01-05 12:00/);
  check("is not over in its own second", { timeAt: endAt + 3 * DAY_SEC }, /^Unless reports resume/);
  check("is over after it", { timeAt: endAt + 3 * DAY_SEC + 1 }, /^The deadline passed at 2027-01-04 12:00 UTC/);
  check("is unknown if the node fails", { "telemetry.lastEpoch": new Error("away") }, /^The deadline is not known/);
});
