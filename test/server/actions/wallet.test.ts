import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

import { expect } from "chai";
import { Contract, JsonRpcProvider, toBeHex } from "ethers";
import { network } from "hardhat";

import type { ActionContext } from "../../../server/actions/action.ts";
import { approvalSteps, unitOf } from "../../../server/actions/stablecoin/wallet.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";

const ALLOW = "Allow the market to use your USD";

describe("an approval", () => {
  it("clears what is left of an older one only in a token that demands it, as USDT does", async () => {
    const { ethers } = await network.create();
    const [owner, spender] = (await ethers.getSigners()) as [
      Awaited<ReturnType<typeof ethers.getSigner>>,
      Awaited<ReturnType<typeof ethers.getSigner>>,
    ];
    for (const [token, leftUnits, labels] of [
      [await ethers.deployContract("MockPicky", [6]), 0n, [ALLOW]],
      [await ethers.deployContract("MockPicky", [6]), 1n, [`${ALLOW} (0)`, ALLOW]],
      [await ethers.deployContract("MockPicky", [6]), 7n, []],
      [await ethers.deployContract("TestStable"), 1n, [ALLOW]],
    ] as const) {
      await token.approve(spender, leftUnits);
      const context = {
        account: owner.address,
        provider: ethers.provider,
        contracts: { classToken: () => token },
      };
      const held = { token: await token.getAddress(), symbol: "USD" };
      const steps = await approvalSteps(context as never, held, 7n, spender.address, { en: "the market", ja: "市場" });
      expect(steps.map(({ label }) => label.en)).to.deep.equal(labels);
      for (const { to, data } of steps) await owner.sendTransaction({ to, data });
      expect(await token.allowance(owner, spender)).to.equal(7n);
    }
  });
});

describe("the unit of a token", () => {
  const TOKEN = `0x${"11".repeat(20)}`;
  const ABI = INTERFACES.classToken;
  const SIX = { result: toBeHex(6, 32) };
  const USD = { result: ABI.encodeFunctionResult("symbol", ["USD"]) };
  const REVERTED = { error: { code: -32000, message: "execution reverted" } };
  const BUSY = { error: { code: -32005, message: "too many requests" } };

  /** Asks a node that has these answers. */
  async function unitWith(symbol: object, decimals: object) {
    const node = createServer((request, response) => {
      void json(request).then((body) => {
        const { id, params } = body as { id: number; params: [{ data: string }] };
        const answer = params[0].data === ABI.encodeFunctionData("symbol") ? symbol : decimals;
        response.end(JSON.stringify({ jsonrpc: "2.0", id, ...answer }));
      });
    }).listen(0, "127.0.0.1");
    await once(node, "listening");
    const url = `http://127.0.0.1:${(node.address() as AddressInfo).port}`;
    const provider = new JsonRpcProvider(url, 1, { staticNetwork: true, batchMaxCount: 1 });
    try {
      const contracts = { classToken: (at: string) => new Contract(at, ABI, provider) };
      return await unitOf({ contracts } as unknown as ActionContext, TOKEN);
    } finally {
      provider.destroy();
      node.close();
    }
  }

  it("has its decimals with or without a symbol, and is the base unit without decimals", async () => {
    expect(await unitWith(USD, SIX)).to.deep.equal({ symbol: "USD", decimalCount: 6 });
    expect(await unitWith(REVERTED, SIX)).to.deep.equal({ symbol: `units of ${TOKEN}`, decimalCount: 6 });
    for (const none of [REVERTED, { result: "0x" }])
      expect(await unitWith(USD, none)).to.deep.equal({ symbol: `base units of ${TOKEN}`, decimalCount: 0 });
  });

  it("is not guessed when the node fails, because typed amounts are read in it", async () => {
    expect(await unitWith(USD, BUSY).catch(() => "failed")).to.equal("failed");
  });
});
