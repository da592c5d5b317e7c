// Caps on the gas of the lots' feed, calldata included, with the counters of 10,000 GPUs after a year.
import { expect } from "chai";
import type { ContractTransactionResponse } from "ethers";
import { filingCall } from "../../../server/protocol/telemetry/report.ts";
import { deploy, endOf, lastEpochOf, openFeed } from "../feedWorld.ts";
import { hashOf, later, registerLots } from "../reports.ts";
import { yearOld } from "../telemetryYear.ts";

async function gasOf(sent: ContractTransactionResponse | Promise<ContractTransactionResponse>): Promise<number> {
  return Number((await (await sent).wait())!.gasUsed);
}

async function measure(lotCount: number) {
  const { pen, readings, telemetry, registry, operator, stranger } = await yearOld(1, lotCount);
  await registerLots(registry, operator, 1);
  await registry.attest(1, 4, endOf(80), hashOf("evidence"));
  const feed = await openFeed(telemetry, stranger);
  const filings = [filingCall(pen.prior)];
  const passDay = async () => {
    const hours = 24n * BigInt(filings.length - 1);
    for (let hour = 1n; hour <= 24n; ++hour) await pen.file(readings.map((lot) => later(lot, hours + hour)));
    filings.push(filingCall(pen.prior));
  };
  const lotIds = readings.map(({ lotId }) => lotId);
  const update = (day: number, ids = lotIds) => gasOf(feed.send(endOf(day), filings[day - 1], filings[day], ids));
  await passDay();
  await passDay();
  const first = await update(1);
  await passDay();
  const daily = await update(2);
  await passDay();
  // More than about 200 lots cannot be recorded in one transaction.
  const record = await gasOf(telemetry.record(lastEpochOf(3), filings[3]!, [...lotIds.keys()].slice(0, 100)));
  const afterRecord = await update(3);
  await passDay();
  const oneLot = await update(4, [1n]);
  const covenant = await deploy("UptimeCovenant", stranger, feed.contract, 1);
  const adapter = await deploy("FigureFeed", stranger, feed.contract, 1, 0, 24);
  expect((await covenant.getFunction("covenant")()) as boolean[]).to.deep.equal([true, false]);
  return {
    first,
    daily,
    afterRecord,
    record,
    oneLot,
    latest: (await gasOf(feed.contract.getFunction("latest").send(1))) - 21_000,
    covenant: (await gasOf(covenant.getFunction("covenant").send())) - 21_000,
    round: (await gasOf(adapter.getFunction("latestRoundData").send())) - 21_000,
  };
}

describe("LotFeed: gas", () => {
  for (const [lotCount, cap] of [
    [1, 80_000],
    [10, 275_000],
    [100, 2_600_000],
    [350, 10_500_000],
  ] as const) {
    it(`update, ${lotCount} lots: at most ${cap} gas a day, whether or not their meters are recorded`, async () => {
      const gas = await measure(lotCount);
      expect(Math.max(gas.daily, gas.afterRecord)).to.be.at.most(cap);
      expect(gas.first).to.be.at.most(1.7 * cap);
      expect(gas.oneLot).to.be.at.most(75_000 + 5500 * lotCount);
      if (lotCount <= 100) expect(gas.daily).to.be.below(gas.record);
      expect(gas.latest).to.be.at.most(20_000);
      expect(Math.max(gas.covenant, gas.round)).to.be.at.most(25_000);
    });
  }
});
