import { rejects } from "node:assert/strict";

import { expect } from "chai";
import { dataLength } from "ethers";
import { network } from "hardhat";

import { send } from "../../../server/protocol/contracts.ts";
import { CALL_DATA_BYTES, TRANSACTION_GAS } from "../../../server/protocol/gasLimit.ts";
import { MAX_REPLACED_LOTS, MAX_REPORTED_LOTS } from "../../../server/protocol/telemetry/lotList.ts";
import { filingCall, reportCall } from "../../../server/protocol/telemetry/report.ts";
import { Pen, START_AT, deployTelemetry, idle, later, oracleWallets } from "../../contracts/reports.ts";
import { registerLots, type Reading } from "../../contracts/reports.ts";

// Why the oracles limit a report to 350 lots, and why they must do so before a longer one is filed.

/** Arbitrum's limit on a transaction, less its envelope. */
const ARBITRUM_BYTES = 95_000 - 150;
const linesOf = (count: number) => Array.from({ length: count }, (_, i) => later(idle(BigInt(i + 1))));

describe("The lots of a report, of 600 that are registered", function () {
  this.timeout(300_000);
  let w: Awaited<ReturnType<typeof start>>;
  async function start() {
    const override = { initialDate: START_AT, blockGasLimit: 60_000_000 };
    const { ethers, networkHelpers } = await network.create({ override });
    const world = await deployTelemetry(ethers, 1);
    await registerLots(world.registry, world.operator, 600);
    return { ...world, networkHelpers, mark: await networkHelpers.takeSnapshot() };
  }
  before(async () => (w = await start()));
  afterEach(() => w.mark.restore());

  async function penOf(faulty: number) {
    await w.telemetry.setConfig(oracleWallets(faulty), faulty, 2n ** 63n);
    return new Pen(w.telemetry, oracleWallets(faulty), w.networkHelpers.time);
  }
  /** The size and gas of the next report. It is not filed. */
  async function costOf(pen: Pen, lines: Reading[]) {
    const mark = await w.networkHelpers.takeSnapshot();
    const report = await pen.report(lines);
    await pen.reach();
    const args = [reportCall(report), filingCall(pen.prior), ...(await pen.sign(report))] as const;
    const sent = await w.telemetry.submit(...args, { gasLimit: 30_000_000 });
    const cost = { bytes: dataLength(sent.data), gas: (await send(Promise.resolve(sent))).gasUsed };
    await mark.restore();
    return cost;
  }

  it("fit the gas with 256 oracles if they are 350 and all new, but not if they are 380", async () => {
    const pen = await penOf(85);
    expect((await costOf(pen, linesOf(MAX_REPORTED_LOTS))).gas).to.be.at.most(TRANSACTION_GAS);
    expect((await costOf(pen, linesOf(380))).gas).to.be.above(TRANSACTION_GAS);
  });

  it("fit the gas with 256 oracles if all leave and 100 others enter", async () => {
    const pen = await penOf(85);
    await pen.file(linesOf(MAX_REPORTED_LOTS));
    for (let lotId = 1; lotId <= MAX_REPORTED_LOTS; lotId++) await w.registry.connect(w.operator).retireLot(lotId);
    const entering = linesOf(MAX_REPORTED_LOTS + MAX_REPLACED_LOTS).slice(MAX_REPORTED_LOTS);
    expect((await costOf(pen, entering)).gas).to.be.at.most(TRANSACTION_GAS);
  });

  it("fit a transaction of Arbitrum if they are 350, but not if they are 380", async () => {
    const pen = await penOf(1);
    await pen.file(linesOf(MAX_REPORTED_LOTS));
    expect((await costOf(pen, linesOf(MAX_REPORTED_LOTS))).bytes).to.be.at.most(ARBITRUM_BYTES);
    await pen.file(linesOf(380));
    expect((await costOf(pen, linesOf(380))).bytes).to.be.above(ARBITRUM_BYTES);
  });

  it("can reach 600 in two reports, after which no report fits and none may be shorter", async () => {
    const pen = await penOf(1);
    await pen.file(linesOf(10));
    for (const count of [380, 600]) {
      const { bytes, gas } = await costOf(pen, linesOf(count));
      expect([bytes <= CALL_DATA_BYTES, gas <= TRANSACTION_GAS]).to.deep.equal([true, true]);
      await pen.file(linesOf(count));
    }
    expect((await costOf(pen, linesOf(600))).bytes).to.be.above(CALL_DATA_BYTES);
    await rejects(pen.file(linesOf(MAX_REPORTED_LOTS)), /Telemetry_LotMissing/);
  });

  it("can be joined late by one in their middle, but with one hour's counters only", async () => {
    const pen = await penOf(1);
    const [one, two, three] = linesOf(3) as [Reading, Reading, Reading];
    for (let hour = 0; hour < 3; hour++) await pen.file([one, three]);
    await rejects(pen.file([one, later(two), three]), /Telemetry_TimeBound/);
    const { epoch } = await pen.file([one, two, three]);
    expect(await w.telemetry.firstEpoch(2)).to.equal(epoch);
  });
});
