import { expect } from "chai";
import { BrowserProvider, JsonRpcSigner, toQuantity } from "ethers";
import { marketKeeper } from "../../../server/keeper/capital.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { HOUR } from "../../contracts/capital-stage.ts";
import { issuedBy } from "../../worlds/issuers.ts";
import { template } from "./capital-world.ts";
import { GUARDED, lending, type Opened, type World } from "./lending-world.ts";

// Dave runs the shipped keeper as the bidder of a market at 50 %.

/** Returns a function that takes one turn, and gives what the keeper did and why it waits. */
async function keeperOf(w: World, { marketId: id, params }: Opened) {
  const { provider } = w.ethers;
  const addresses = { markets: w.markets.target, valuation: w.valuation.target, leases: w.leases.target } as never;
  const markets = [{ id, ...params, lltv: String(params.lltv) }];
  const deployment = {
    chainId: 31337,
    startBlock: await provider.getBlockNumber(),
    addresses,
    facilities: [{ markets }],
  };
  // The product's own signer adds a margin to each estimate too.
  const request = async ({ method, params: given }: { method: string; params?: unknown[] }) => {
    const answer: unknown = await provider.send(method, given);
    return method === "eth_estimateGas" ? toQuantity(2n * BigInt(answer as string)) : answer;
  };
  const signer = new JsonRpcSigner(new BrowserProvider({ request }, undefined, { cacheTimeout: -1 }), w.dave.address);
  const keep = marketKeeper(contractsAt(addresses, signer), deployment as never, w.dave.address);
  return async () => {
    const said: string[] = [];
    await keep({
      nowAt: BigInt(await w.time.latest()),
      isDryRun: false,
      actions: [],
      async act({ verb }, sending) {
        await sending();
        said.push(verb);
      },
      isolate: (_, work) => work(),
      defer: ({ cause }) => void said.push("code" in cause ? cause.code : cause.kind),
    });
    return said;
  };
}

describe("Findings: the keeper as a market's bidder", function () {
  this.timeout(3_600_000);
  let w: World;
  let market: Opened;
  let turn: () => Promise<string[]>;
  let back: () => Promise<void>;
  before(async () => {
    w = await lending(template(), 6);
    market = await w.open(GUARDED);
    back = await w.mark();
  });
  beforeEach(async () => {
    turn = await keeperOf(w, market);
  });
  afterEach(() => back());

  /** The index falls by 47 % and the lessee fails, which takes a loan of 499,000 far above its limit. */
  const fall = async () => {
    expect(await market.borrow()).to.equal("ok");
    await w.lowerIndex([170, 145, 124, 106]);
    await w.fail();
  };
  const debtShares = async () => (await w.markets.position(market.marketId, w.alice)).borrowShares;

  it("buys nothing from a holder who takes all cash at the limit after a fire, and passes it by interest", async () => {
    const { params, shares, part } = market;
    w.facts.offAt = await w.time.latest();
    const limitAssets = (shares * (await w.oracle.price())) / 10n ** 36n / 2n - 1n;
    await w.markets.connect(w.erin).withdraw(params, part(1_000_000n) - limitAssets, 0, w.erin, w.erin);
    await w.markets.connect(w.alice).borrow(params, limitAssets, 0, w.alice, w.alice);
    await w.time.increase(60);
    expect(await turn()).to.deep.equal(["flag", "NearLimit"]);
    await w.wait(13 * HOUR);
    expect(await turn()).to.include("NearLimit");
    expect(await w.token.balanceOf(w.dave)).to.equal(0n);
  });

  it("starts no auction while the token is paused, and starts it afterwards", async () => {
    await fall();
    const token = await issuedBy("Circle", w.market.loanToken, w.admin);
    await token.setPaused(true);
    expect(await turn()).to.deep.equal(["Token_Paused"]);
    await token.setPaused(false);
    expect(await turn()).to.include("flag");
  });

  it("liquidates although the register of holders is full, and leaves its shares in the market", async () => {
    await fall();
    const rule = { homeCountry: "0x5553", homeLockUpSec: 0, abroadLockUpSec: 0, freeCategory: 0 };
    await w.gate.ruleClass(w.token, { ...rule, maxHolderCount: await w.token.holderCount() });
    for (let hour = 0; hour < 25 && (await debtShares()) > 0n; hour++) {
      await turn();
      await w.time.increase(HOUR);
    }
    expect(await debtShares()).to.equal(0n);
    expect((await w.markets.position(market.marketId, w.dave)).collateralShares).to.be.above(0n);
  });
});
