import { expect } from "chai";
import { BrowserProvider, Wallet, dataLength, toQuantity } from "ethers";
import { network } from "hardhat";

import { feedKeeper } from "../../../server/keeper/feed.ts";
import { openRecorder } from "../../../server/keeper/meters.ts";
import type { KeeperAction, Turn } from "../../../server/keeper/action.ts";
import type { Contracts } from "../../../server/protocol/contracts.ts";
import { LotFeed__factory } from "../../../types/factories/telemetry/LotFeed__factory.ts";
import { endOf, lastEpochOf } from "../../contracts/feedWorld.ts";
import {
  CHALLENGE_SEC,
  GPUS,
  HOUR_SEC,
  Pen,
  START_AT,
  deployTelemetry,
  hashOf,
  idle,
  later,
  registerLots,
  type Reading,
} from "../../contracts/reports.ts";
import { lotsOf } from "../../worlds/crowded.ts";

/** A telemetry with its feed. The first three lots have evidence. */
async function staged(lotCount = 3) {
  const connection = await network.create({ override: { initialDate: START_AT } });
  const { ethers, networkHelpers } = connection;
  const { time } = networkHelpers;
  const { telemetry, registry, operator, oracles } = await deployTelemetry(ethers, 1);
  await registerLots(registry, operator, lotCount);
  const attest = (lotId: number) => registry.attest(lotId, 1, endOf(80), hashOf("evidence"));
  for (const lotId of [1, 2, 3]) await attest(lotId);
  // Like the keeper's own, this provider decodes a contract's errors, and its wallet estimates the gas.
  const provider = new BrowserProvider(connection.provider, undefined, { cacheTimeout: -1 });
  const wallet = new Wallet(hashOf("keeper"), provider);
  await networkHelpers.setBalance(wallet.address, 10n ** 20n);
  const lotFeed = await new LotFeed__factory(wallet).deploy(telemetry);
  const contracts = { lotFeed, telemetry, registry } as Contracts;
  const pen = new Pen(telemetry, oracles, time);
  let lots = Array.from({ length: lotCount }, (_, place) => idle(BigInt(place + 1)));
  const start = (lotIds?: bigint[]) => {
    const keep = feedKeeper(contracts, openRecorder(contracts), lotIds);
    return async () => {
      const actions: KeeperAction[] = [];
      const act: Turn["act"] = async (action, sending) => {
        await sending();
        actions.push(action);
      };
      await keep({ nowAt: BigInt(await time.latest()), act } as Turn);
      return actions.map(({ subject }) => subject);
    };
  };
  return {
    ethers,
    networkHelpers,
    time,
    telemetry,
    lotFeed,
    attest,
    start,
    /** Passes a day with one report, after its other hours were skipped. */
    async passDay(hour: ((lot: Reading) => Reading) | "skipped" = later) {
      for (let count = 0; count < 23; count++) await pen.fileSkip();
      if (hour === "skipped") await pen.fileSkip();
      else await pen.file((lots = lots.map((lot) => hour(lot))));
    },
    final: () => time.increaseTo(pen.prior.submittedAt + CHALLENGE_SEC),
    dayOf: async (lotId: number) => (await lotFeed.latest(lotId)).updatedAt,
  };
}

describe("the keeper and the telemetry feed", () => {
  it("stores each day once it is Final, for all lots at once, and a new keeper repeats nothing", async () => {
    const s = await staged();
    const keep = s.start();
    await s.passDay();
    expect(await keep()).to.deep.equal([]);
    await s.passDay();
    expect(await keep()).to.deep.equal(["the feed of 3 lots from 1 to 3, for 2030-01-01"]);
    expect(await s.start()()).to.deep.equal([]);
    await s.final();
    expect(await keep()).to.deep.equal(["the feed of 3 lots from 1 to 3, for 2030-01-02"]);
    expect(await Promise.all([1, 2, 3].map(s.dayOf))).to.deep.equal([endOf(2), endOf(2), endOf(2)]);
  });

  it("keeps to the chosen lots, and records nothing if there are none", async () => {
    const s = await staged();
    await s.passDay();
    await s.final();
    expect(await s.start([])()).to.deep.equal([]);
    expect(await s.telemetry.newestRecordedEpoch()).to.equal(lastEpochOf(0));
    expect(await s.start([2n])()).to.deep.equal(["the feed of lot 2, for 2030-01-01"]);
    expect(await s.start()()).to.deep.equal(["the feed of 2 lots from 1 to 3, for 2030-01-01"]);
  });

  for (const [context, hour] of [
    ["skipped", "skipped"],
    ["curtailed", (lot: Reading) => ({ ...lot, curtailedGpuSec: lot.curtailedGpuSec + GPUS })],
  ] as const)
    it(`replaces a good day by one that was ${context}, once`, async () => {
      const s = await staged();
      await s.passDay();
      await s.passDay(hour);
      await s.start()();
      await s.final();
      expect(await s.start()()).to.have.length(1);
      await expect(s.dayOf(1)).to.be.revertedWithCustomError(s.lotFeed, "Feed_NoRecentDay");
      expect(await s.start()()).to.deep.equal([]);
    });

  it("takes a lot without evidence along, and sends nothing more for it", async () => {
    const s = await staged(4);
    await s.passDay();
    await s.passDay();
    await s.start()();
    await s.final();
    expect(await s.start()()).to.deep.equal(["the feed of 4 lots from 1 to 4, for 2030-01-02"]);
    expect(await s.start()()).to.deep.equal([]);
    await s.attest(4);
    expect(await s.dayOf(4)).to.equal(endOf(2));
  });

  it("makes no hour permanent during a halt", async () => {
    const s = await staged();
    await s.passDay();
    await s.passDay();
    await s.telemetry.halt(lastEpochOf(2));
    expect(await s.start()()).to.deep.equal([]);
    expect(await s.telemetry.newestRecordedEpoch()).to.equal(lastEpochOf(0));
  });

  it("stores a day again within an hour, if a re-org has removed it", async () => {
    const s = await staged();
    const keep = s.start();
    await s.passDay();
    await s.final();
    const before = await s.networkHelpers.takeSnapshot();
    await keep();
    await before.restore();
    await s.time.increase(HOUR_SEC);
    expect(await keep()).to.have.length(1);
    expect(await s.dayOf(1)).to.equal(endOf(1));
  });

  for (const [blockGas, sizes] of [
    [7_000_000, [60, 60]],
    [4_000_000, [50, 50, 20]],
  ] as const)
    it(`splits 120 lots into ${sizes.join(", ")} for blocks of ${blockGas} gas`, async () => {
      const s = await staged(120);
      await s.passDay();
      await s.final();
      await s.ethers.provider.send("evm_setBlockGasLimit", [toQuantity(blockGas)]);
      await s.networkHelpers.mine();
      expect((await s.start()()).map((subject) => Number(/of (\d+) lots/.exec(subject)![1]))).to.deep.equal(sizes);
      const events = await s.lotFeed.queryFilter(s.lotFeed.filters.Updated());
      expect(events.map(({ args }) => Number(args.lotId))).to.deep.equal(lotsOf(1, 120));
    });

  it("keeps each batch of 350 lots within Arbitrum's 95,000 bytes", async () => {
    const s = await staged(350);
    await s.passDay();
    await s.passDay();
    await s.final();
    expect(await s.start()()).to.have.length(3);
    const events = await s.lotFeed.queryFilter(s.lotFeed.filters.Updated());
    expect(events).to.have.length(350);
    for (const event of [events[0]!, events[200]!])
      expect(dataLength((await event.getTransaction()).data)).to.be.within(90_000, 94_850);
  });
});
