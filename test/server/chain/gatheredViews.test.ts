import { expect } from "chai";
import { concat, toBeHex } from "ethers";

import { connectChain } from "../../../server/chain/provider.ts";
import type { SwitchingProvider } from "../../../server/chain/rpc.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { gatheredViews } from "../../../server/protocol/gatheredViews.ts";
import { startEmptyChain } from "../../worlds/chain.ts";

/** One returns its argument, one the block's number, one reverts, and one uses all gas. */
const CODES = { echo: "0x60043560005260206000f3", block: "0x4360005260206000f3", revert: "0x60006000fd", burn: "0xfe" };
const addressOf = (name: string) => toBeHex(0x1000 + Object.keys(CODES).indexOf(name), 20);
const VIEW = INTERFACES.registry.getFunction("isRetired").selector;

describe("views that are called together", () => {
  let site: Awaited<ReturnType<typeof startEmptyChain>>;
  let provider: SwitchingProvider;

  const call = (name: keyof typeof CODES, value = 0, blockTag?: number, selector = VIEW) =>
    provider
      .call({ to: addressOf(name), data: concat([selector, toBeHex(value, 32)]), blockTag })
      .then(Number, () => "failed");
  const numbers = (length: number) => Array.from({ length }, (_, place) => place);
  const callCount = () => provider.requestCounts().get("eth_call");

  before(async () => {
    site = await startEmptyChain({ genesisAt: 1_800_000_000 });
    for (const [name, code] of Object.entries(CODES))
      await site.provider.send("anvil_setCode", [addressOf(name), code]);
    await site.provider.send("anvil_mine", [3]);
  });
  after(() => site.stop());
  beforeEach(async () => (provider = await connectChain(site.chain.url, site.chain.chainId, { gathersViews: true })));
  afterEach(() => provider.destroy());

  it("cost one call for each 50, and a view that reverts is sent by itself", async () => {
    const answers = await Promise.all([call("revert"), ...numbers(349).map((value) => call("echo", value))]);
    expect(answers).to.deep.equal(["failed", ...numbers(349)]);
    expect(callCount()).to.equal(8);
  });

  it("are each read at their own block", async () => {
    const blocks = numbers(40).map((place) => 1 + (place % 2));
    expect(await Promise.all(blocks.map((block) => call("block", 0, block)))).to.deep.equal(blocks);
    expect(callCount()).to.equal(2);
  });

  it("are sent again by themselves if one has used the others' gas", async () => {
    const answers = await Promise.all([call("burn"), ...numbers(20).map((value) => call("echo", value))]);
    expect(answers).to.deep.equal(["failed", ...numbers(20)]);
    expect(callCount()).to.equal(22);
  });

  it("do not include a function that changes something", async () => {
    const { selector } = INTERFACES.registry.getFunction("registerSite");
    await Promise.all(numbers(20).map((value) => call("echo", value, undefined, selector)));
    expect(callCount()).to.equal(20);
  });

  it("are not offered again at once to a node that takes no state override", async () => {
    let refusedCount = 0;
    const ethCall = gatheredViews(
      (params) =>
        params.length > 2 ? Promise.reject(new Error(`${++refusedCount}`)) : provider.send("eth_call", params),
      { leastCount: 2, soon: setImmediate },
    );
    const echo = (value: number) =>
      ethCall([{ to: addressOf("echo"), data: concat([VIEW, toBeHex(value, 32)]) }, "latest"]);
    for (let turn = 0; turn < 2; turn++)
      expect((await Promise.all(numbers(5).map(echo))).map(Number)).to.deep.equal(numbers(5));
    expect(refusedCount).to.equal(1);
  });
});
