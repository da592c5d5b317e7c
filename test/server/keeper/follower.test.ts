import { expect } from "chai";
import { ZeroAddress, type Provider } from "ethers";

import { openFollower } from "../../../server/keeper/follower.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import type { PlainEvent } from "../../../server/protocol/plainEvent.ts";
import { DEPLOYMENT, at } from "../../worlds/scripted.ts";

/** A follower of a public chain. Each event carries a number, whose tens are its block and whose units are its index. */
function following() {
  const chain = {
    headNumber: 5,
    events: [30],
    /** The blocks from this one on are of a second branch. */
    forkNumber: Infinity,
    ranges: [] as string[],
    onLogs: (): unknown => undefined,
  };
  const hashOf = (number: number) => `${number} ${number >= chain.forkNumber}`;
  const provider = {
    getBlockNumber: () => Promise.resolve(chain.headNumber),
    getBlock(tag: number | "latest") {
      const number = tag === "latest" ? chain.headNumber : tag;
      return Promise.resolve({ number, hash: hashOf(number), parentHash: hashOf(number - 1) });
    },
    getLogs({ fromBlock, toBlock }: Record<"fromBlock" | "toBlock", number>) {
      chain.ranges.push(`${fromBlock}-${toBlock}`);
      const logs = chain.events.map((mark) => ({
        ...INTERFACES.currencies.encodeEventLog("CurrencyListed", [at("yen"), "0x4a5059", 6, ZeroAddress, mark, 0]),
        address: at("currencies"),
        blockNumber: Math.floor(mark / 10),
        index: mark % 10,
      }));
      chain.onLogs();
      return Promise.resolve(logs.filter(({ blockNumber }) => blockNumber >= fromBlock && blockNumber <= toBlock));
    },
  } as unknown as Provider;
  const open = () => {
    const marks: number[] = [];
    const add = ({ name, args }: PlainEvent<"currencies">) => {
      if (name === "CurrencyListed") marks.push(Number(args.maxAgeSec));
    };
    return { marks, add };
  };
  const follow = openFollower(provider, { ...DEPLOYMENT, chainId: 1, startBlock: 2 }).follow({
    names: ["currencies"],
    open,
  });
  /** The book at a time, after the chain has changed. */
  const readAt = async (nowAt: number, changes: Partial<typeof chain> = {}, isQuiet = false) => {
    Object.assign(chain, changes);
    return (await follow(BigInt(nowAt), () => isQuiet))!.marks.join(" ");
  };
  return { chain, readAt };
}

describe("the events that the keeper follows", () => {
  const GROWN = { headNumber: 8, events: [30, 60, 61] };
  let chain: ReturnType<typeof following>["chain"];
  let readAt: ReturnType<typeof following>["readAt"];
  beforeEach(async () => {
    ({ chain, readAt } = following());
    expect([await readAt(1_000), ...chain.ranges]).to.deep.equal(["30", "2-5"]);
  });

  it("are added once each, in their order, although each range is read twice", async () => {
    expect(await readAt(1_600, GROWN)).to.equal("30 60 61");
    expect(await readAt(2_200, { headNumber: 9 })).to.equal("30 60 61");
    expect(chain.ranges).to.deep.equal(["2-5", "2-8", "6-9"]);
  });

  it("include the rest of an answer that was cut off", async () => {
    await readAt(1_600, { ...GROWN, events: [30, 60] });
    expect(await readAt(2_200, { ...GROWN, headNumber: 9 })).to.equal("30 60 61");
  });

  it("are not read again from blocks that a node may have pruned, but no new block is left out", async () => {
    await readAt(1_600, { headNumber: 5_004 });
    await readAt(2_200, { headNumber: 20_000 });
    expect(chain.ranges).to.deep.equal(["2-5", "4-5004", "5005-20000"]);
  });

  it("are read up to a block that was seen 90 seconds ago", async () => {
    expect([await readAt(1_599, GROWN), await readAt(1_688), await readAt(1_689)]).to.deep.equal([
      "30",
      "30",
      "30 60 61",
    ]);
  });

  it("are read every half hour while the book is quiet", async () => {
    expect([await readAt(2_799, GROWN, true), await readAt(2_800, {}, true)]).to.deep.equal(["30", "30 60 61"]);
  });

  it("are read at once if the chain's time goes back", async () => {
    expect(await readAt(999, GROWN, true)).to.equal("30 60 61");
  });

  it("are all read anew after a re-org", async () => {
    expect(await readAt(1_600, { forkNumber: 2, headNumber: 6, events: [20] })).to.equal("20");
  });

  it("stay as they are for a node that is late", async () => {
    expect([await readAt(1_600, { headNumber: 4 }), ...chain.ranges]).to.deep.equal(["30", "2-5"]);
  });

  it("are left to the next turn if the chain changes while they are read", async () => {
    const onLogs = () => Object.assign(chain, { forkNumber: 6, events: [30, 70] });
    expect([await readAt(1_600, { ...GROWN, onLogs }), await readAt(1_601)]).to.deep.equal(["30", "30 70"]);
  });
});
