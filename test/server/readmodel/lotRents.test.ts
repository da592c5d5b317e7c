import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { toBeHex } from "ethers";

import type { EventName } from "../../../server/chain/eventFields.ts";
import { headBlock, insertBlocks, insertEvents, type EventRow } from "../../../server/chain/events.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { ContractName } from "../../../server/protocol/contracts.ts";
import type { Created } from "../../../server/readmodel/facility/deals.ts";
import { dateReceiptsOf, lotRentsOf } from "../../../server/readmodel/facility/lotRents.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";
import type { ToldArgs } from "./told.ts";

const DAY = 86_400;
const [payee, asset] = [toBeHex(1, 20), toBeHex(2, 20)];
const at = (day: number) => String(day * DAY);

// Three lots have a month that ends on day 30. The date of day 32 is run on day 50, and that of day 62 on its day.
describe("the rent of a payment date by lot", () => {
  let folder: string;
  let store: Store;
  let [block, logIndex] = [0n, 0];

  const on = async (day: number) => {
    block = BigInt(day);
    await insertBlocks(store.db, [{ number: block, hash: toBeHex(day, 32) as Hex, time: BigInt(at(day)) }]);
  };
  const tell = <Name extends ContractName, Event extends EventName<Name>>(
    contract: Name,
    name: Event,
    args: ToldArgs<Name, Event>,
  ) => {
    const place = { block, logIndex: logIndex++, txHash: toBeHex(block, 32) as Hex, address: payee };
    return insertEvents(store.db, [{ ...place, contract, name, args: args as EventRow["args"] }]);
  };
  const pay = (leaseId: string, paidAssets: string, lateFeeAssets = "0") =>
    tell("leases", "Paid", { leaseId, periodIndex: "0", reduction: { payee, paidAssets, lateFeeAssets } });
  const run = async (paymentIndex: string, day: number) => {
    await tell("facility", "CoverTested", { paymentIndex });
    await tell("facility", "PaymentMade", { paymentIndex, dueAt: at(day) });
  };
  const rentsOf = async (index: bigint, cutOffDayCount = "0") => {
    const created = { address: payee, settings: { asset }, debtTerms: { cutOffDayCount } } as Created;
    const rents = await lotRentsOf({ db: store.db, head: (await headBlock(store.db))! }, created, index);
    return rents.map(({ lotId, assets, epoch }) => `lot ${lotId}: ${assets} until hour ${epoch}`);
  };

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-rents-"));
    store = await openStoreIn(join(folder, "data"));
    await on(31);
    for (const [lotId, dueDayCount, paidAssets] of [
      ["1", 5, "1000"],
      ["2", 5, "0"],
      ["3", 30, "0"],
    ] as const) {
      await tell("leases", "Opened", { leaseId: lotId, lotId, terms: { asset, payment: { dueSec: at(dueDayCount) } } });
      const payment = { paidAssets, dueAt: at(31 + dueDayCount) };
      await tell("leases", "Invoiced", { leaseId: lotId, periodIndex: "0", payee, untilAt: at(30), payment });
    }
    await tell("registry", "LienTaken", { lotId: "4", holder: payee });
    await tell("leases", "RentCapped", { lotId: "4", payee, assets: "3" });
    for (const lotId of ["4", "5"])
      await tell("leases", "Remitted", { lotId, payee, asset, category: "2", assets: "10", dayAt: at(20) });
    await on(36);
    await pay("2", "200");
    await on(37);
    await pay("2", "50", "1");
    await on(49);
    await pay("3", "30");
    await on(50);
    await run("0", 32);
    await pay("3", "4");
    await on(62);
    await run("1", 62);
  });

  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it("has punctual rent, and what a pledged lot's hours brought as rent", async () => {
    expect(await rentsOf(0n)).to.deep.equal([
      "lot 1: 1000 until hour 719",
      "lot 2: 200 until hour 719",
      "lot 3: 30 until hour 719",
      "lot 4: 7 until hour 479",
    ]);
  });

  it("is made of single payments, each with its invoice or its category", async () => {
    const created = { address: payee, settings: { asset }, debtTerms: null } as Created;
    const receipts = await dateReceiptsOf({ db: store.db, head: (await headBlock(store.db))! }, created, 0n);
    expect(
      receipts.map(({ lotId, assets, invoiceId, categoryIndex }) => [lotId, assets, invoiceId, categoryIndex]),
    ).to.deep.equal([
      ["1", 1000n, 31_000_001n, null],
      ["4", 7n, null, 2],
      ["2", 200n, 31_000_003n, null],
      ["3", 30n, 31_000_005n, null],
    ]);
  });

  it("leaves late rent, and rent that came after the date was run, to the next date", async () => {
    expect(await rentsOf(1n)).to.deep.equal(["lot 2: 51 until hour 719", "lot 3: 4 until hour 719"]);
  });

  it("leaves rent behind a cut-off to the next date", async () => {
    expect(await rentsOf(0n, "3")).to.deep.equal(["lot 4: 7 until hour 479"]);
    expect(await rentsOf(1n, "3")).to.include("lot 2: 251 until hour 719");
  });
});
