import { expect } from "chai";
import { AbiCoder, keccak256, concat } from "ethers";

import { FACILITY_STATES } from "../../../server/protocol/deal.ts";
import { filingCall } from "../../../server/protocol/telemetry/report.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { Pen, idle, later, oracleWallets, pack } from "../../contracts/reports.ts";
import { keeperWorld, type KeeperWorld } from "./keeperWorld.ts";

// The guarded template with the real keeper. All GPUs work, and the lessee pays each invoice at once. The report of each
// midnight is signed and submitted; the hours between them are written into the telemetry's storage.

const [HEAD_SLOT, COMMITMENTS_SLOT] = [260, 263];
/** The first midnight of the third month. */
const EVENT_DAY = 59;
const hashOf = (types: string[], values: unknown[]) => keccak256(AbiCoder.defaultAbiCoder().encode(types, values));

async function play(w: KeeperWorld) {
  const { facility, leases, telemetry, time } = w;
  const { networkHelpers } = w.connection;
  const pen = new Pen(telemetry, oracleWallets(1), time);
  const { gpuCount, tdpW } = await w.registry.lot(1);
  const firstEpoch = BigInt(Math.floor((await time.latest()) / 3600));
  const readingAt = (epoch: bigint) => later({ ...idle(1n, gpuCount), tdpW }, epoch - firstEpoch + 1n);
  const jumpTo = async (epoch: bigint) => {
    pen.epoch = epoch;
    pen.prior = { ...pen.prior, meters: epoch === firstEpoch ? [] : [pack(readingAt(epoch - 1n))] };
    const { reportHash, submittedAt, meterWords } = filingCall(pen.prior);
    const word = hashOf(["bytes32", "bytes32", "uint64"], [reportHash, keccak256(concat(meterWords)), submittedAt]);
    await networkHelpers.setStorageAt(
      w.addresses.telemetry,
      hashOf(["uint64", "uint256"], [epoch - 1n, COMMITMENTS_SLOT]),
      word,
    );
    const head = BigInt(await w.ethers.provider.getStorage(telemetry, HEAD_SLOT)) & ~((2n ** 64n - 1n) << 128n);
    await networkHelpers.setStorageAt(w.addresses.telemetry, HEAD_SLOT, head | ((epoch - 1n) << 128n));
  };
  const file = async (epoch: bigint, afterSec: bigint) => {
    await jumpTo(epoch);
    const report = await pen.report([readingAt(epoch)]);
    await pen.reach(afterSec);
    await pen.note(report);
  };
  await file(firstEpoch, 130n);

  const turn = await w.keeper();
  const states = new Set<string>();
  let failedTurns = 0;
  const firstDay = Math.floor((Number(firstEpoch) * 3600 - w.startAt) / DAY) + 1;
  for (let day = firstDay; day <= EVENT_DAY + 40; day++) {
    const midnightAt = w.startAt + day * DAY;
    const epoch = BigInt(midnightAt / 3600 - 1);
    if (day === EVENT_DAY) {
      const [before, prior] = [await w.mark(), pen.prior];
      await file(epoch, 130n);
      await turn();
      await before.restore(); // the block is replaced, and the same report is mined twelve seconds later
      pen.prior = prior;
    }
    await file(epoch, 142n);
    if (![1, 3, 17].includes(new Date(midnightAt * 1000).getUTCDate())) continue;
    await time.increase(3600);
    if ((await turn()).failures.includes("lease 1")) failedTurns++;
    const { owedAssets } = (await leases.lease(1)).status;
    for (let period = 0; owedAssets > 0n && period < 36; period++) {
      const { assets } = await leases.receivable(1, period);
      if (assets > 0n) await leases.connect(w.lessee).pay(1, period, assets);
    }
    states.add(FACILITY_STATES[Number(await facility.state())]!);
  }
  return { invoiceCount: Number((await leases.lease(1)).status.settledCount), failedTurns, states: [...states] };
}

describe("Finding: the keeper remembers a report's time from before a re-org, and never invoices again", function () {
  this.timeout(600_000);

  it("invoices each month although the report of a month's last hour has moved to another block", async () => {
    const w = await keeperWorld();
    await w.perform();
    expect(await play(w)).to.deep.equal({ invoiceCount: 3, failedTurns: 0, states: ["Performing"] });
  });
});
