import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { ZeroHash, id, toBeHex, toQuantity } from "ethers";

import { codeOf } from "../../../server/base/failure.ts";
import { openCompleteness, type Mended } from "../../../server/chain/completeness.ts";
import { insertBlocks, insertEvents, type EventRow } from "../../../server/chain/events.ts";
import { finalNumber, finalityOf } from "../../../server/chain/finality.ts";
import { startFollower } from "../../../server/chain/follow.ts";
import type { LogRequest, RpcLog } from "../../../server/chain/logs.ts";
import { rebuild } from "../../../server/chain/rebuild.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { DEPLOYMENT, LACKING, at } from "../../worlds/scripted.ts";

const { registry, classToken } = INTERFACES;

/** A node whose chain has a block every 12 seconds, and a new site in each of the blocks `siteBlocks`. */
function openNode() {
  const node = {
    headNumber: 5,
    siteBlocks: [3],
    /** The blocks from this one on are of a second branch. */
    forkNumber: Infinity,
    /** The holder whose balance is not the stored one. */
    richer: "",
    isAnswering: true,
    onLogs: (logs: RpcLog[]) => logs,
    onHeader: (header: object, _number: number): object | null => header,
    hashOf: (number: number) => id(`${number} ${number >= node.forkNumber}`) as Hex,
    send: (method: string, [first]: unknown[]) => Promise.resolve().then(() => answerOf(method, first)),
  };
  const logOf = (number: number): RpcLog => ({
    ...registry.encodeEventLog("SiteRegistered", [number, at("operator"), "0x5553", ZeroHash]),
    address: at("registry"),
    blockNumber: toQuantity(number),
    blockHash: node.hashOf(number),
    logIndex: "0x0",
    transactionHash: node.hashOf(number),
  });
  const answerOf = (method: string, first: unknown): unknown => {
    if (method === "eth_chainId") return DEPLOYMENT.chainId;
    if (method === "eth_getCode") return "0x";
    if (method === "eth_getLogs") {
      const { fromBlock, toBlock, blockHash } = first as LogRequest;
      const isAsked = (one: number) =>
        node.hashOf(one) === blockHash || (one >= Number(fromBlock) && one <= Number(toBlock));
      return node.onLogs(node.siteBlocks.filter(isAsked).map(logOf));
    }
    if (method === "eth_call") {
      const { data } = first as { data: string };
      if (!node.isAnswering) throw new Error("no answer");
      if (data === registry.encodeFunctionData("siteCount")) return toBeHex(node.siteBlocks.length, 32);
      if (node.richer !== "" && data === classToken.encodeFunctionData("balanceOf", [node.richer]))
        return toBeHex(9, 32);
      throw LACKING;
    }
    const number = first === "latest" ? node.headNumber : Number(first);
    const header = {
      number: toQuantity(number),
      hash: node.hashOf(number),
      parentHash: node.hashOf(number - 1),
      timestamp: toQuantity(12 * number),
    };
    return number > node.headNumber ? null : node.onHeader(header, number);
  };
  return node;
}

describe("the limits of the follower", () => {
  let folder: string;
  let store: Store;
  let node: ReturnType<typeof openNode>;
  const deployment = { ...DEPLOYMENT, startBlock: 1, facilities: [] };

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-follow-"));
    store = await openStoreIn(folder);
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });
  beforeEach(async () => {
    node = openNode();
    await store.db.query("delete from blocks");
  });

  const outcomeOf = (work: Promise<unknown>) => work.then(() => "ok", codeOf);

  describe("with a node that errs", () => {
    const followerOf = (options = {}) => startFollower({ store, provider: node, deployment, ...options });
    const storedHashes = async () =>
      (
        await store.db.query<{ hash: string }>("select '0x' || encode(tx_hash, 'hex') hash from events order by block")
      ).rows.map(({ hash }) => hash);

    for (const [what, changes, code] of [
      ["that was removed", { removed: true }, "Follow_StrayLog"],
      ["from before the range", { blockNumber: "0x0" }, "Follow_StrayLog"],
      ["from after the range", { blockNumber: "0x6" }, "Follow_StrayLog"],
      ["of another contract", { address: at("stranger") }, "Follow_StrayLog"],
      ["that the contract does not have", { topics: [ZeroHash] }, "Follow_UnknownEvent"],
      ["of a block with another hash", { blockHash: ZeroHash }, "Follow_ChainMoves"],
    ] as const)
      it(`stores no event ${what}, and is not current then`, async () => {
        node.siteBlocks = [2, 3];
        node.onLogs = (logs) => logs.with(1, { ...logs[1]!, ...changes } as RpcLog);
        const follower = followerOf();
        expect([await outcomeOf(follower.catchUp()), follower.isCurrent(), await storedHashes()]).to.deep.equal([
          code,
          false,
          [],
        ]);
      });

    it("stores no event of another hash for the one next block either", async () => {
      const follower = followerOf();
      await follower.catchUp();
      Object.assign(node, { headNumber: 6, siteBlocks: [3, 6] });
      node.onLogs = (logs) => logs.map((log) => ({ ...log, blockHash: ZeroHash }));
      expect([await outcomeOf(follower.catchUp()), follower.isCurrent()]).to.deep.equal(["Follow_ChainMoves", false]);
      expect(await storedHashes()).to.deep.equal([node.hashOf(3)]);
    });

    it("refuses the header of another block, and a chain that ends before the deployment", async () => {
      expect(await outcomeOf(followerOf({ deployment: { ...deployment, startBlock: 9 } }).catchUp())).to.equal(
        "Follow_NoStart",
      );
      node.onHeader = (header, number) => (number === 3 ? { ...header, number: "0x2" } : header);
      expect(await outcomeOf(followerOf().catchUp())).to.equal("Follow_OtherBlock");
    });

    it("reads a range again in the same turn if its end is replaced meanwhile", async () => {
      node.onLogs = (logs) => {
        Object.assign(node, { forkNumber: 4, siteBlocks: [3, 4] });
        return logs;
      };
      await followerOf({ isOwnChain: true }).turn(1_000);
      expect(await storedHashes()).to.deep.equal([3, 4].map(node.hashOf));
    });

    it("forgets no block that a node of a public chain lacks", async () => {
      const follower = followerOf({ canShrink: false });
      await follower.catchUp();
      Object.assign(node, {
        headNumber: 9,
        onHeader: (header: object, number: number) => (number === 5 ? null : header),
      });
      expect([await outcomeOf(follower.catchUp()), await storedHashes()]).to.deep.equal([
        "Follow_NodeLate",
        [node.hashOf(3)],
      ]);
    });

    it("mends no hole with an event of another branch", async () => {
      await followerOf().catchUp();
      await store.db.query("delete from events");
      node.onLogs = (logs) => logs.map((log) => ({ ...log, blockHash: ZeroHash }));
      expect([await outcomeOf(followerOf().catchUp()), await storedHashes()]).to.deep.equal(["Follow_Incomplete", []]);
    });

    for (const [what, added] of Object.entries({
      vault: { vaults: [{ address: at("yenVault"), startBlock: 4 }] },
      Faults: { replacedFaults: [{ address: at("oldFaults"), untilBlock: 4 }] },
    }))
      it(`reads again from the first block of a ${what} that is new in the deployment file`, async () => {
        node.siteBlocks = [3, 4];
        await followerOf().catchUp();
        await store.db.query("delete from events");
        await followerOf({ deployment: { ...deployment, ...added }, isOwnChain: true }).catchUp();
        expect(await storedHashes()).to.deep.equal([node.hashOf(4)]);
      });

    it("reads no further for a waiting caller while an event is missing", async () => {
      const follower = followerOf();
      node.onLogs = () => [];
      expect(await outcomeOf(follower.catchUp())).to.equal("Follow_Incomplete");
      Object.assign(node, { headNumber: 6, siteBlocks: [3, 6], onLogs: (logs: RpcLog[]) => logs });
      await follower.extraTurn();
      expect([await storedHashes(), follower.isCompleteAt(1n)]).to.deep.equal([[], false]);
    });

    it("is complete up to the time of the compared block, and no further", async () => {
      const follower = followerOf();
      await follower.catchUp();
      expect([60n, 61n].map((timeAt) => follower.isCompleteAt(timeAt))).to.deep.equal([true, false]);
    });
  });

  describe("when it rebuilds beside a server that has read newer blocks", () => {
    beforeEach(async () => {
      node.headNumber = 7;
      node.siteBlocks = [3, 7];
      await startFollower({ store, provider: node, deployment }).catchUp();
      node.headNumber = 5;
    });
    const rebuilt = async (siteBlocks: number[], isDry = false) => {
      node.siteBlocks = siteBlocks;
      const { missingCount, strayCount, wrongSumCount, isReplaced } = await rebuild({
        store,
        provider: node,
        deployment,
        isDry,
      });
      const { rows } = await store.db.query<{ block: bigint }>("select block from events order by block");
      return [missingCount, strayCount, wrongSumCount, isReplaced, rows.map(({ block }) => Number(block))];
    };

    it("keeps their events if the older ones agree", async () => {
      expect(await rebuilt([3])).to.deep.equal([0, 0, 0, false, [3, 7]]);
    });

    it("replaces all for one missing event, also in the last block that it has read", async () => {
      expect(await rebuilt([3, 5])).to.deep.equal([1, 0, 0, true, [3, 5]]);
    });

    it("replaces all for one event that is not on the chain, unless it only compares", async () => {
      expect(await rebuilt([], true)).to.deep.equal([0, 1, 0, false, [3, 7]]);
      expect(await rebuilt([])).to.deep.equal([0, 1, 0, true, []]);
    });

    it("replaces all for one wrong balance", async () => {
      await store.db.query("insert into class_balances (token, account, shares) values ($1, $2, 1)", [
        at("senior"),
        at("me"),
      ]);
      expect(await rebuilt([3])).to.deep.equal([0, 0, 1, true, [3]]);
      expect(await rebuilt([3])).to.deep.equal([0, 0, 0, true, [3]]);
    });
  });

  describe("when it compares the events with the contracts", () => {
    const NOTHING: Mended = { readCount: 0, addedCount: 0, hasNewContract: false };
    let ranges: string[];
    let mend: (from: bigint, to: bigint) => Mended | Promise<Mended>;
    beforeEach(() => {
      node.siteBlocks = [];
      [ranges, mend] = [[], () => NOTHING];
    });
    const open = () =>
      openCompleteness({
        store,
        provider: node,
        deployment,
        mend: async (from, to) => {
          ranges.push(`${from}-${to}`);
          return await mend(from, to);
        },
        log: () => undefined,
      });
    const addBlock = (number: number, time: number) =>
      insertBlocks(store.db, [{ number: BigInt(number), hash: node.hashOf(number), time: BigInt(time) }]);
    const addEvents = (block: number, contract: string, name: string, all: object[]) =>
      insertEvents(
        store.db,
        all.map(
          (args, logIndex) =>
            ({
              block: BigInt(block),
              logIndex,
              txHash: ZeroHash,
              address: at(contract),
              contract,
              name,
              args,
            }) as EventRow,
        ),
      );

    it("compares the first block of every ten minutes", async () => {
      const completeness = open();
      const agreed = [];
      for (const [number, time] of [600, 1_199, 1_200].entries()) {
        await addBlock(number, time);
        await completeness.demand(1_000);
        agreed.push(completeness.agreedAt());
      }
      expect(agreed).to.deep.equal([600n, 600n, 1_200n]);
    });

    it("compares again at once after a re-org", async () => {
      const completeness = open();
      await addBlock(1, 600);
      await completeness.demand(1_000);
      await store.db.query("delete from blocks");
      Object.assign(node, { forkNumber: 1, siteBlocks: [1] });
      await addBlock(1, 601);
      expect([await outcomeOf(completeness.demand(1_000)), completeness.agreedAt()]).to.deep.equal([
        "Follow_Incomplete",
        0n,
      ]);
    });

    it("keeps a known gap while the node does not answer", async () => {
      const completeness = open();
      node.siteBlocks = [1];
      await addBlock(1, 600);
      await outcomeOf(completeness.demand());
      node.isAnswering = false;
      await addBlock(2, 1_200);
      expect([await outcomeOf(completeness.demand()), completeness.agreedAt()]).to.deep.equal([
        "Follow_Incomplete",
        0n,
      ]);
    });

    for (const everyMs of [undefined, 1_000])
      it(`reaches the second page of 51 holders ${everyMs ? "within six turns" : "when it catches up again"}`, async () => {
        const holders = Array.from({ length: 51 }, (_, place) => `0x${String(place + 10).padStart(40, "0")}`);
        await addBlock(0, 0);
        await addEvents(
          0,
          "classToken",
          "Transfer",
          holders.map((to) => ({ from: `0x${"0".repeat(40)}`, to, value: "1" })),
        );
        node.richer = holders.at(-1)!;
        const completeness = open();
        await completeness.demand(everyMs);
        const outcomes = [];
        for (let number = 1; number <= (everyMs ? 6 : 1); number++) {
          await addBlock(number, 600 * number);
          outcomes.push(await outcomeOf(completeness.demand(everyMs)));
        }
        expect(outcomes).to.deep.equal([...Array<string>(everyMs ? 5 : 0).fill("ok"), "Follow_Incomplete"]);
        expect(completeness.gap()).to.contain(node.richer);
      });

    describe("and finds a difference", () => {
      beforeEach(async () => {
        node.siteBlocks = [1];
        await addBlock(9_000, 600);
      });

      it("searches backwards, and leaves out no block down to the deployment's", async () => {
        expect(await outcomeOf(open().demand())).to.equal("Follow_Incomplete");
        expect(ranges).to.deep.equal(["8001-9000", "6001-8000", "2001-6000", "1-2000"]);
      });

      it("searches past the event that it found, until it reads one that was stored", async () => {
        mend = async (_, to) => {
          if (to !== 9_000n) return to === 8_000n ? NOTHING : { ...NOTHING, readCount: 1 };
          await addEvents(9_000, "registry", "SiteRegistered", [{ siteId: "1" }]);
          return { ...NOTHING, readCount: 1, addedCount: 1 };
        };
        const completeness = open();
        await completeness.demand();
        expect([ranges.length, completeness.agreedAt()]).to.deep.equal([3, 600n]);
      });

      it("begins again at the head after it has found a facility", async () => {
        mend = () => ({ ...NOTHING, hasNewContract: ranges.length === 2 });
        await outcomeOf(open().demand());
        expect(ranges.slice(0, 3)).to.deep.equal(["8001-9000", "6001-8000", "8001-9000"]);
      });

      it("reads as far as a node has its history, and names what is left", async () => {
        mend = (from) => (from > 7_000n ? NOTHING : Promise.reject(new Error("pruned")));
        const completeness = open();
        await outcomeOf(completeness.demand());
        expect(ranges).to.include("7001-8000");
        expect(completeness.gap()).to.contain("no node gives blocks 6001 to 7000: pruned");
      });
    });
  });

  it("counts a block as final by its confirmations, or by the chain's tag up to the head", async () => {
    const tagged = (number: string | null) => ({ send: () => Promise.resolve(number && { number }) });
    const safe = { confirmationCount: 12, finalTag: "safe" } as const;
    expect(await finalNumber(tagged("0x1"), 100, { confirmationCount: 12 })).to.equal(89);
    const numbers = await Promise.all(["0x50", "0x70", null].map((number) => finalNumber(tagged(number), 100, safe)));
    expect(numbers).to.deep.equal([80, 100, 89]);
    expect(await outcomeOf(finalNumber({ send: () => Promise.reject(LACKING) }, 100, safe))).to.equal("CALL_EXCEPTION");
    const unset = { confirmationCount: undefined, finality: undefined };
    expect([2_000, 6_000].map((blockMs) => finalityOf(blockMs, unset))).to.deep.equal([
      { confirmationCount: 75, finalTag: "safe" },
      { confirmationCount: 12, finalTag: undefined },
    ]);
  });
});
