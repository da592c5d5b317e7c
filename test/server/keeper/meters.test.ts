import { expect } from "chai";
import { makeError, toBeHex } from "ethers";

import { KEPT_FILING_COUNT, openRecorder } from "../../../server/keeper/meters.ts";
import { prepareTogether, recordTogether } from "../../../server/keeper/metersTogether.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { emptyMeter, packMeter } from "../../../server/protocol/telemetry/meter.ts";
import { hashFiling, meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { lotsOf } from "../../worlds/crowded.ts";
import { DAY, HOUR, NOW, casesOf, refused, scripted, type Scripted } from "../../worlds/scripted.ts";

const MIDNIGHT = NOW - 2n * DAY;
const EPOCH = MIDNIGHT / HOUR - 1n;
const NOT_RECORDED = INTERFACES.telemetry.encodeErrorResult("Telemetry_NotRecorded", [1, EPOCH]);

/** A telemetry whose reports name so many lots, and are Final. Nothing is recorded. */
function reporting(lotCount: number) {
  const meters = lotsOf(1, lotCount).map((lot) => packMeter(BigInt(lot), 700n, emptyMeter(1n)));
  const filing = { reportHash: toBeHex(1, 32) as Hex, submittedAt: NOW - DAY, meters };
  return {
    "telemetry.lastEpoch": EPOCH + 24n,
    "telemetry.startEpoch": 1n,
    "telemetry.haltedFromEpoch": 0n,
    "telemetry.challengeSec": DAY,
    "telemetry.commitments": hashFiling(filing),
    "telemetry.Submitted": [{ args: { ...filing, report: { meterWords: meterWordsOf(meters) } } }],
    "telemetry.meterAt": makeError("reverted", "CALL_EXCEPTION", { data: NOT_RECORDED } as never),
  };
}

/** Each record that was sent, as its hour after the midnight and its number of meters. */
const listRecords = ({ turn }: Scripted) =>
  turn.actions.map(({ subject }) => `${BigInt(subject.split(" ").at(-1)!) - EPOCH}: ${subject.split(",").length - 1}`);

describe("the meters that a turn needs", () => {
  const need = (lotCount: number, at = MIDNIGHT) => lotsOf(1, lotCount).map((lot) => ({ lotId: BigInt(lot), at }));
  const check = casesOf({ ...reporting(350), needed: need(3) }, async (chain) => {
    await recordTogether(openRecorder(chain.contracts), chain.answers["needed"] as never, chain.turn);
    return [...listRecords(chain), ...chain.said.filter((line) => line.startsWith("failed"))];
  });

  check("are recorded by the hour", { needed: [...need(2, MIDNIGHT + HOUR), ...need(3), ...need(2)] }, "0: 3, 1: 2");
  check(
    "are split, because 350 need more gas than a transaction has",
    { needed: need(350) },
    "0: 100, 0: 100, 0: 100, 0: 50",
  );
  check("are left to their call if a lot has the hour alone", { needed: need(1) }, "");
  check("are left to their call if the report lacks the lot", reporting(2), "0: 2");
  check("are not recorded again", { "telemetry.meterAt": 0n }, "");
  check("wait until they are Final", { "telemetry.challengeSec": DAY + 1n }, "");
  check("wait until they are reported", { "telemetry.lastEpoch": EPOCH - 1n }, "");
  check("wait during a halt", { "telemetry.haltedFromEpoch": EPOCH }, "");
  check(
    "are not asked for one by one while no meter of their hour is recorded",
    { "telemetry.newestRecordedEpoch": EPOCH - 1n, "telemetry.meterAt": new Error("asked") },
    "0: 3",
  );
});

describe("the meters that several calls ask for", () => {
  /** Each call asks for two hours of its lot, one after the other. */
  const check = casesOf({ ...reporting(3), lastAt: MIDNIGHT + HOUR }, async (chain) => {
    const { answers, turn } = chain;
    const calls = lotsOf(1, 3).map((lotId) => ({
      lastAt: answers["lastAt"] as bigint,
      ask() {
        const doneCount = answers["isEndless"] === true ? 0 : turn.actions.length;
        const missing = refused("Telemetry_NotRecorded", { lotId, epoch: EPOCH + BigInt(doneCount) });
        return doneCount < 2 ? Promise.reject(missing) : Promise.resolve();
      },
    }));
    await prepareTogether(openRecorder(chain.contracts), calls, turn);
    return listRecords(chain);
  });

  check("are recorded by the hour", {}, "0: 3, 1: 3");
  check("wait until the calls' last hour is Final", { lastAt: NOW }, "");
  check("are recorded once, even if the calls ask again", { isEndless: true }, "0: 3");
});

describe("the filings that a keeper remembers", () => {
  it("are only those that it has used last", async () => {
    const usual = reporting(1);
    let searchCount = 0;
    const search = () => (searchCount++, usual["telemetry.Submitted"]);
    const recorder = openRecorder(scripted({ ...usual, "telemetry.Submitted": search }).contracts);
    const countSearches = async (...backCounts: number[]) => {
      searchCount = 0;
      for (const count of backCounts) await recorder.filingOf(EPOCH - BigInt(count));
      return searchCount;
    };
    const all = lotsOf(1, KEPT_FILING_COUNT);
    expect([await countSearches(...all), await countSearches(...all)]).to.deep.equal([KEPT_FILING_COUNT, 0]);
    expect([await countSearches(0), await countSearches(2), await countSearches(1)]).to.deep.equal([1, 0, 1]);
  });
});
