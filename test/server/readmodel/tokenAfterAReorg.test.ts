import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { ZeroAddress, ZeroHash } from "ethers";

import type { Hex } from "../../../server/protocol/bytes.ts";
import { openTokens } from "../../../server/readmodel/tokens.ts";

describe("Finding: the API keeps the symbol of a class token whose address a re-org gave to another", () => {
  it("asks the token again after a while", async () => {
    let symbol = "FIRST-A";
    const classToken = () => ({ decimals: () => Promise.resolve(6n), symbol: () => Promise.resolve(symbol) });
    const tokens = openTokens(() => ({ classToken }) as never, {} as never, 5);
    const read = async () => (await tokens.factsOf(ZeroAddress, { hash: ZeroHash as Hex })).symbol;
    expect(await read()).to.equal("FIRST-A");
    symbol = "SECOND-A";
    await sleep(20);
    expect(await read()).to.equal("SECOND-A");
  });
});
