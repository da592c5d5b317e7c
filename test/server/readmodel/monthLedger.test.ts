import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { toBeHex } from "ethers";

import type { EventName } from "../../../server/chain/eventFields.ts";
import { headBlock, insertBlocks, insertEvents, type EventRow } from "../../../server/chain/events.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { ContractName } from "../../../server/protocol/contracts.ts";
import type { Created } from "../../../server/readmodel/facility/deals.ts";
import { monthLedgerOf } from "../../../server/readmodel/facility/monthLedger.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";
import type { ToldArgs } from "./told.ts";

const [dollar, yen] = [toBeHex(1, 20), toBeHex(2, 20)];

// Each test has a facility of its own, and each month is one block.
describe("what moved a facility's accounts in a month", () => {
  let folder: string;
  let store: Store;
  let address: string;
  let [block, logIndex] = [0n, 0];

  async function beginMonth(): Promise<void> {
    block += 1n;
    await insertBlocks(store.db, [{ number: block, hash: toBeHex(block, 32) as Hex, time: block }]);
  }
  const emit = <Name extends ContractName, Event extends EventName<Name>>(
    contract: Name,
    name: Event,
    args: ToldArgs<Name, Event>,
  ) => {
    const place = { block, logIndex: logIndex++, txHash: toBeHex(block, 32) as Hex, address };
    return insertEvents(store.db, [{ ...place, contract, name, args: args as EventRow["args"] }]);
  };
  /** The newest month's moves that are not zero. They must explain the whole change of the balances. */
  async function readMoves() {
    const view = { db: store.db, head: (await headBlock(store.db))! };
    const { accounts, moves } = await monthLedgerOf(
      view,
      { address, settings: { asset: dollar } } as Created,
      block - 1n,
    );
    expect(sum(Object.values(moves))).to.equal(sum(Object.values(accounts.end)) - sum(Object.values(accounts.start)));
    return Object.fromEntries(Object.entries(moves).filter(([, assets]) => assets !== 0n));
  }

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-ledger-"));
    store = await openStoreIn(join(folder, "data"));
  });
  beforeEach(async () => {
    await beginMonth();
    address = toBeHex(100n + block, 20);
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it("takes the refunds and the returned draws of a failed raise back, in their own month", async () => {
    await emit("facility", "Subscribed", { assets: "1000" });
    await emit("facility", "Drawn", { assets: "300", escrowAssets: "700" });
    expect(await readMoves()).to.deep.equal({ raised: 1000n, drawn: -300n });
    await beginMonth();
    await emit("facility", "DrawsUndone", { assets: "300" });
    await emit("facility", "RefundingStarted", {});
    await emit("facility", "Refunded", { assets: "600" });
    expect(await readMoves()).to.deep.equal({ raised: -600n, drawn: 300n });
  });

  it("tells a lost lot's price, found money and a refinancing from rent", async () => {
    await emit("facility", "LossSettled", { priceAssets: "100", collectionsAssets: "100" });
    await emit("facility", "SurplusBooked", { assets: "20", collectionsAssets: "120" });
    await emit("facility", "Redeemed", { priceAssets: "3000", collectionsAssets: "3120" });
    expect(await readMoves()).to.deep.equal({ lostLots: 100n, surplus: 20n, payOff: 3000n });
  });

  it("counts a lot's other income once it is collected, and only in the facility's token", async () => {
    const remit = (asset: string, assets: string) =>
      emit("leases", "Remitted", { lotId: "1", payee: address, asset, category: "2", assets, dayAt: "0" });
    await emit("registry", "LienTaken", { lotId: "1", holder: address });
    await remit(dollar, "10");
    await remit(yen, "7");
    await emit("facility", "Collected", { assets: "100", rentAssets: "100", collectionsAssets: "100" });
    await remit(dollar, "5");
    expect(await readMoves()).to.deep.equal({ rent: 90n, income: 10n });
    await beginMonth();
    await emit("facility", "Collected", { assets: "5", rentAssets: "5", collectionsAssets: "105" });
    expect(await readMoves()).to.deep.equal({ income: 5n });
  });
});
