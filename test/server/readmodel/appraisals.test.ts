import { expect } from "chai";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getAddress } from "ethers";
import { insertBlocks, insertEvents } from "../../../server/chain/events.ts";
import type { Contracts } from "../../../server/protocol/contracts.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { Json } from "../../../server/protocol/eventJson.ts";
import { appraisedBefore, openPastPrices } from "../../../server/readmodel/facility/appraisals.ts";
import { viewsOf } from "../../../server/readmodel/views.ts";
import type { Store } from "../../../server/store/store.ts";
import type { ToldArgs } from "./told.ts";
import { openStoreIn } from "../../worlds/database.ts";

const word = (n: number): Hex => `0x${n.toString(16).padStart(64, "0")}`;
const account = (n: number) => getAddress(`0x${n.toString(16).padStart(40, "0")}`);
const [FACILITY, SENIOR, RESIDUAL] = [account(1), account(2), account(3)];

describe("prices of past appraisals", () => {
  let folder: string;
  let store: Store;
  /** The blocks whose states the chain node has. */
  let states: number[];
  let askedCount: number;

  const tell = async (block: number, contract: "facilities" | "valuation", name: string, args: object) => {
    await insertBlocks(store.db, [{ number: BigInt(block), hash: word(block), time: BigInt(block) * 3600n }]);
    const place = { block: BigInt(block), logIndex: 0, txHash: word(block), address: account(9) };
    await insertEvents(store.db, [{ ...place, contract, name, args: args as Record<string, Json> }]);
  };
  const appraise = (block: number) => {
    const appraisal = { computedAt: "1", heldUntilAt: "0", exitAssets: "1", entryAssets: "1" };
    const args = { facility: FACILITY, appraisal } satisfies ToldArgs<"valuation", "Appraised">;
    return tell(block, "valuation", "Appraised", args);
  };

  /** A program that was started now: it remembers nothing but the database. */
  const start = () => {
    const view = viewsOf(store);
    const contractsAfter = ({ hash }: { hash: Hex }) => {
      const block = Number(hash);
      const answer = <T>(value: T) => {
        askedCount += 1;
        const late = Object.assign(new Error("no such state"), { code: "Chain_NoAnswer" });
        return states.includes(block) ? Promise.resolve(value) : Promise.reject(late);
      };
      const [exitAssets, entryAssets] = [BigInt(block) * 10n, BigInt(block) * 11n];
      const facilityValue = { exitAssets, entryAssets, computedAt: 5n, maxAgeSec: 6n, heldUntilAt: 0n };
      return {
        valuation: {
          facilityValue: () => answer(facilityValue),
          classValue: () => answer({ exitAssets, entryAssets }),
        },
        classToken: () => ({ totalSupply: () => answer(10n) }),
      } as unknown as Contracts;
    };
    const prices = openPastPrices({ db: store.db, view, contractsAfter });
    const shown = async () => {
      const found = await view((now) => appraisedBefore(now, FACILITY, { limit: 10 }));
      const appraisals = await prices.appraisals(FACILITY, found!);
      return appraisals.map(({ blockNumber, exitAssets }) => `${blockNumber}: ${exitAssets}`);
    };
    return { ...prices, shown };
  };

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-appraisals-"));
    store = await openStoreIn(join(folder, "data"));
    const created = { facility: FACILITY, classTokens: [SENIOR, RESIDUAL], settings: {} };
    await tell(1, "facilities", "FacilityCreated", created satisfies ToldArgs<"facilities", "FacilityCreated">);
    await appraise(2);
    await appraise(3);
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });
  beforeEach(() => {
    askedCount = 0;
  });

  it("are unknown as long as the node has not the newest state, and are asked for once a block", async () => {
    states = [];
    const program = start();
    await program.storeNew();
    expect(await program.shown()).to.deep.equal(["3: null", "2: null"]);
    askedCount = 0;
    await program.storeNew();
    expect(askedCount).to.equal(0);

    states = [2, 3];
    await insertBlocks(store.db, [{ number: 4n, hash: word(4), time: 14_400n }]);
    await program.storeNew();
    states = [];
    expect(await start().shown()).to.deep.equal(["3: 30", "2: 20"]);
  });

  it("stay after the node deleted the states, and are asked for once", async () => {
    states = [];
    expect(await start().shown()).to.deep.equal(["3: 30", "2: 20"]);
    await start().storeNew();
    expect(askedCount).to.equal(0);
  });

  it("are stored for each new appraisal, down to the oldest state that the node has", async () => {
    await appraise(5);
    await appraise(6);
    await appraise(7);
    states = [6, 7];
    await start().storeNew();
    states = [];
    expect(await start().shown()).to.deep.equal(["7: 70", "6: 60", "5: null", "3: 30", "2: 20"]);
  });
});
