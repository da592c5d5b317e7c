import { expect } from "chai";

import { recentBlock } from "../../../server/agent/evidenceBlock.ts";
import { messageOf } from "../../../server/base/failure.ts";

type Oracle = (asked: string | null) => object | undefined;

const blockOf = (blockNumber: string, byte = "ab") => ({
  blockNumber,
  blockHash: `0x${byte.repeat(32)}`,
  blockAt: "9",
});
const honest =
  (own: string): Oracle =>
  (asked) =>
    blockOf(asked ?? own);
const chosenBy = (...oracles: Oracle[]) =>
  recentBlock([...oracles.keys()].map(String), (oracle, path) => {
    const answer = oracles[Number(oracle)]!(new URLSearchParams(path.split("?")[1]).get("blockNumber"));
    return Promise.resolve({
      status: answer === undefined ? 400 : 200,
      body: Buffer.from(JSON.stringify(answer ?? {})),
    });
  });

describe("the block that an agent makes its evidence after", () => {
  const three = [honest("200"), honest("204"), honest("208")];

  it("is a recent one of the chain, whatever one oracle of four says, wherever it stands", async () => {
    const lies = [blockOf("900000000000000000"), blockOf("1"), blockOf("202", "cd"), blockOf("200", "cd"), { a: 1 }];
    for (const lie of lies)
      for (let place = 0; place < 4; place++) {
        const block = await chosenBy(...three.toSpliced(place, 0, () => lie));
        expect(Number(block.blockNumber)).to.be.within(200, 208);
        expect(block).to.deep.equal(blockOf(block.blockNumber));
      }
  });

  it("is the one that an oracle named, if the others do not answer for it", async () => {
    const silent = three.map((oracle) => (asked: string | null) => (asked === null ? oracle(null) : undefined));
    expect(await chosenBy(...silent)).to.deep.equal(blockOf("204"));
  });

  it("is none if the oracles are evenly split", async () => {
    expect(await chosenBy(honest("5"), () => blockOf("5", "cd")).catch(messageOf)).to.contain("disagree");
  });
});
