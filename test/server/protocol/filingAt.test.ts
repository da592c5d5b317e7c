import { expect } from "chai";
import type { ContractRunner, Filter } from "ethers";
import { network } from "hardhat";

import { codeOf } from "../../../server/base/failure.ts";
import { filingAt } from "../../../server/protocol/filingAt.ts";
import { scanEvents } from "../../../server/protocol/history.ts";
import {
  deployTelemetry,
  idle,
  later,
  NEVER_AT,
  Pen,
  registerLots,
  START_AT,
  START_EPOCH,
} from "../../contracts/reports.ts";

const { ethers, networkHelpers } = await network.create({ override: { initialDate: START_AT } });

describe("the filing of an epoch", () => {
  it("is the one that stands after a rollback, and its search does not go on to the newest block", async () => {
    const { telemetry, registry, operator, oracles } = await deployTelemetry(ethers, 1);
    await registerLots(registry, operator, 1);
    const pen = new Pen(telemetry, oracles, networkHelpers.time);
    const after = (hourCount: bigint) => later(idle(1n), hourCount);
    const kept = await pen.file([after(1n)]);
    for (const hourCount of [2n, 3n, 4n, 5n]) await pen.file([after(hourCount)]);
    await telemetry.halt(START_EPOCH + 1n);
    await networkHelpers.mine(200);
    await telemetry.resolve(true);
    await telemetry.setConfig(oracles, 1, NEVER_AT);
    [pen.epoch, pen.prior] = [START_EPOCH + 1n, kept.filing];
    const standing = [kept, await pen.fileSkip(), await pen.fileSkip(), await pen.file([after(2n)])];
    await networkHelpers.mine(1_000_000);

    let lastBlock = 0;
    const node = ethers.provider;
    const provider = {
      getBlock: (number: number) => node.getBlock(number),
      getBlockNumber: () => node.getBlockNumber(),
      getLogs(filter: Filter) {
        lastBlock = Math.max(lastBlock, Number(filter.toBlock));
        return node.getLogs(filter);
      },
    };
    const watched = telemetry.connect({ provider, call: node.call.bind(node) } as unknown as ContractRunner);
    for (const { epoch, filing } of standing) expect(await filingAt(watched, epoch)).to.deep.equal(filing);
    expect(await filingAt(watched, START_EPOCH + 4n).catch(codeOf)).to.equal("Telemetry_NotFiled");
    expect((await filingAt(watched, START_EPOCH - 1n)).meters).to.deep.equal([]);
    expect(lastBlock).to.be.within(200, 1_000);
  });
});

describe("a scan of events", () => {
  it("asks about each block once, in ranges that double", async () => {
    const ranges = [];
    for await (const range of scanEvents([10, 300], (from, to) => Promise.resolve([`${from} ${to}`])))
      ranges.push(range);
    expect(ranges).to.deep.equal(["10 73", "74 201", "202 300"]);
  });
});
