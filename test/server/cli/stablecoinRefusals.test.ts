import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { MaxUint256, ZeroHash, type Wallet } from "ethers";

import { checkTokens, withTokenCause } from "../../../server/actions/stablecoin/tokenRefusals.ts";
import { readTokenStatus } from "../../../server/actions/stablecoin/tokenStatus.ts";
import { answerOrRefusal, contractsAt, send } from "../../../server/protocol/contracts.ts";
import type { Refusal } from "../../../server/protocol/refusal.ts";
import { causeOf, waitText } from "../../../server/protocol/waits.ts";
import { runHere } from "../../worlds/commands.ts";
import { ISSUERS, issuedBy, type Issuer } from "../../worlds/issuers.ts";
import { FIRST_PAYMENT_AT, advanceTo, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

// The real commands on stand-ins for Tether's and Circle's tokens. Tether reverts without a reason and Circle with a
// string, and a trial took both for a missing approval: the dry run passed, and the run failed after its approval.

const USD = 10n ** 6n;
const DAY_SEC = 86_400;

describe("Finding: a stablecoin's refusal was unexplained, and came after the approval", function () {
  let world: RunningWorld, snapshot: unknown;
  let holder: Wallet, buyer: Wallet, lessee: Wallet, facility: string;
  let token: Awaited<ReturnType<typeof issuedBy>>;
  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const use = async (issuer: Issuer) => {
    token = await issuedBy(issuer, world.deployment.addresses.asset, world.cast.keeper.connect(world.provider));
  };
  const run = (by: Wallet | undefined, line: string) => {
    const key = by && { RACKBOND_GAS_KEY: `plain:${by.privateKey}` };
    const settings = { RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: world.rpcUrl, ...key };
    return runHere(world.folder, settings, line.split(" "));
  };
  const done = async (by: Wallet, line: string) => {
    const { code, out, said } = await run(by, line);
    expect(code, `${line}: ${out}${said}`).to.equal(0);
    return out + said;
  };
  /** The command fails with these words, and sends nothing. */
  const refused = async (by: Wallet | undefined, line: string, ...words: string[]) => {
    const blockNumber = await world.provider.getBlockNumber();
    const { code, out, said } = await run(by, line);
    for (const word of words) expect(out + said, line).to.include(word);
    expect([code, await world.provider.getBlockNumber()], line).to.deep.equal([1, blockNumber]);
  };
  const payments = (): [Wallet, string][] => [
    [lessee, "lessee pay --lease 1"],
    [lessee, "lessee prepay --lease 1 --amount 10"],
    [world.cast.operator, "operator bond --lot 1 --amount 10"],
    [buyer, "invest supply --amount 10"],
    [buyer, "invest fill --order sell.json --side buy --class 0 --shares 10 --limit-price 1 --accept-price"],
  ];

  before(async () => {
    world = await startWorld({ isPurchase: true });
    const { cast, deployment, provider } = world;
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(deployment));
    [holder, buyer] = cast.investors as [Wallet, Wallet];
    [lessee, facility] = [cast.lessees[0]!, deployment.facilities[0]!.address];
    await use("Circle");
    for (const wallet of [holder, buyer, lessee, cast.operator]) await send(token.mint(wallet, 1_000_000n * USD));
    await send(token.mint(facility, 1_000n * USD));
    await send(as(cast.keeper).facility(facility).sync());
    // The first invoice is paid from the advance, and the second one stays open.
    await advanceTo(provider, FIRST_PAYMENT_AT + 63 * DAY_SEC);
    const { leases } = as(cast.keeper);
    for (const period of [0, 1]) await send(leases.settle(1, period));
    for (let date = 0; date < 2; date++) await send(as(cast.keeper).facility(facility).distribute());
    await send(token.connect(lessee.connect(provider)).approve(leases, 0));
    await done(buyer, "invest supply --amount 100");
    const order = "invest order --class 0 --shares 20 --price-per-share 1 --days 7 --accept-price";
    await done(holder, `${order} --side sell --out sell.json`);
    snapshot = await provider.send("evm_snapshot", []);
  });
  afterEach(async () => {
    await world.provider.send("evm_revert", [snapshot]);
    snapshot = await world.provider.send("evm_snapshot", []);
  });
  after(() => world.stop());

  for (const issuer of ISSUERS) {
    describe(`on a token like ${issuer}'s`, function () {
      beforeEach(() => use(issuer));

      it("pays, trades and claims while the issuer has done nothing to these accounts", async () => {
        await send(token.setBlocklisted(world.cast.saver, true));
        for (const [by, line] of payments()) expect(await done(by, line)).not.to.include("The issuer");
        await done(holder, "invest claim --class 0");
      });

      it("names a pause before the approval: in a dry run, a run, a file for a Safe and the exit", async () => {
        await send(token.setPaused(true));
        for (const [by, line] of payments()) await refused(by, line, "has paused all its transfers", "Token_Paused");
        await refused(lessee, "lessee pay --lease 1 --dry-run", "Token_Paused");
        await refused(undefined, `lessee pay --lease 1 --as ${lessee.address} --session safe.json`, "Token_Paused");
        expect(existsSync(join(world.folder, "safe.json"))).to.equal(false);
        await refused(holder, "invest claim --class 0", "Token_Paused");
        await refused(buyer, "invest withdraw --amount 10", "Token_Paused");
        await refused(lessee, "exit settle --yes --lease 1", "Token_Paused");
        await refused(buyer, "exit close --yes", "Token_Paused");
      });

      it("names a pause if the allowance is there already, and lets calls pass that move no money", async () => {
        await send(
          token.connect(lessee.connect(world.provider)).approve(world.deployment.addresses.leases, MaxUint256),
        );
        await send(token.setPaused(true));
        await refused(lessee, "lessee pay --lease 1", "Token_Paused");
        await done(holder, `invest transfer --class 0 --shares 1 --to ${buyer.address}`);
        await done(holder, "invest supply-collateral --shares 10");
      });

      it("names a blocklisted payer", async () => {
        for (const [by, line] of payments()) {
          await send(token.setBlocklisted(by, true));
          await refused(by, line, `blocklisted your account ${by.address}`, "Token_Blocklisted");
        }
      });

      it("names a blocklisted contract that would pay", async () => {
        const { markets } = world.deployment.addresses;
        for (const address of [facility, markets]) await send(token.setBlocklisted(address, true));
        await refused(holder, "invest claim --class 0", `blocklisted the facility ${facility}`, "Token_Blocklisted");
        await refused(buyer, "invest withdraw --amount 10", `the markets contract ${markets}`, "Token_Blocklisted");
      });

      const intoListed = issuer === "Circle" ? "Token_Blocklisted" : "Token_RecipientBlocklisted";

      it("pays nothing into a blocklisted wallet: no claim, and no price for its order", async () => {
        await send(token.setBlocklisted(holder, true));
        await refused(holder, "invest claim --class 0", holder.address, intoListed);
        await refused(
          buyer,
          "invest fill --order sell.json --side buy --class 0 --shares 10 --limit-price 1 --accept-price",
          holder.address,
          intoListed,
        );
        await send(token.setBlocklisted(buyer, true));
        await refused(buyer, "exit close --yes", buyer.address, intoListed);
      });

      it("puts no deposit into a blocklisted contract", async () => {
        await send(token.setBlocklisted(world.deployment.addresses.markets, true));
        await refused(buyer, "invest supply --amount 10", "the markets contract", intoListed);
      });

      it("names the cause in the keeper's log", async () => {
        await done(lessee, "lessee pay --lease 1");
        const { leases } = world.deployment.addresses;
        await send(token.setBlocklisted(leases, true));
        const { said } = await run(world.cast.keeper, "keeper --once");
        expect(said).to.include(
          `collect ${facility}: The issuer of tUSD has blocklisted the leases contract ${leases}`,
        );
        expect(said).not.to.match(/execution reverted|argument0/);
      });
    });
  }

  it("lets a lessee pay into leases that Tether blocklists, with a warning, because it would default otherwise", async () => {
    await use("Tether");
    await send(token.setBlocklisted(world.deployment.addresses.leases, true));
    expect(await done(lessee, "lessee pay --lease 1")).to.include("the issuer can destroy it");
    expect((await as(lessee).leases.receivable(1, 1)).assets).to.equal(0n);
  });

  it("warns of a pause before a bid is signed, and signs no offer whose price Tether would freeze", async () => {
    await use("Tether");
    const order = "invest order --class 0 --shares 30 --price-per-share 1 --days 7 --accept-price";
    await send(token.setPaused(true));
    expect(await done(buyer, `${order} --side buy --out bid.json`)).to.include("has paused all its transfers");
    await send(token.setBlocklisted(holder, true));
    await refused(holder, `${order} --side sell --out frozen.json`, "Token_RecipientBlocklisted");
  });

  it("names Tether's fee before the approval and after it, and warns that a claim arrives short", async () => {
    await use("Tether");
    await send(token.setFee(10, 20n * USD));
    await refused(lessee, "lessee pay --lease 1", "transfer fee of up to 0.1 %", "Token_TransferFee");
    await send(token.connect(lessee.connect(world.provider)).approve(world.deployment.addresses.leases, MaxUint256));
    await refused(lessee, "lessee pay --lease 1", "transfer fee of up to 0.1 %", "Settlement_WrongAmount");
    expect(await done(holder, "invest claim --class 0")).to.include("arrives less the fee");
  });

  it("checks the calls that this world cannot make: a subscription, a payoff, a bid, hours and power", async () => {
    await use("Circle");
    await send(token.setBlocklisted(buyer, true));
    const contracts = as(buyer);
    const { id } = world.deployment.facilities[0]!.markets[0]!;
    const [loanToken, collateralToken, oracle, irm, lltv] = await contracts.markets.idToMarketParams(id);
    const market = { loanToken, collateralToken, oracle, irm, lltv };
    const calls = await Promise.all([
      contracts.facility(facility).subscribe.populateTransaction(0, 1),
      contracts.facility(facility).payOff.populateTransaction(1),
      contracts.facility(facility).buySeen.populateTransaction(1, 1, false, ZeroHash),
      contracts.markets.settleLoan.populateTransaction(market, buyer),
      contracts.markets.repay.populateTransaction(market, 1, 0, buyer, "0x"),
      contracts.markets.repayAndWithdraw.populateTransaction(market, 1, buyer, buyer),
      contracts.markets.collect.populateTransaction(market, buyer, buyer),
      contracts.compute!.buy.populateTransaction([]),
      contracts.compute!.buyListed.populateTransaction(1, 1, 1),
      contracts.power!.reclaim.populateTransaction(1, buyer),
    ]);
    const view = { ...world, contracts };
    for (const call of calls)
      expect(await checkTokens(view, buyer.address, [call]).catch(String), call.data).to.include("Token_Blocklisted");
  });

  it("gives the portal its refusal in Japanese, and a wait of the keeper the meaning of Circle's string", async () => {
    await use("Circle");
    await send(token.setPaused(true));
    const contracts = as(holder);
    const claim = contracts.classToken(world.deployment.facilities[0]!.classTokens[0]!).claim.staticCall(holder);
    const refusal = (await answerOrRefusal(claim)) as Refusal;
    expect(waitText({ cause: causeOf(refusal) })).to.include("the token's issuer has paused it");
    const { facts } = (await withTokenCause({ ...world, contracts }, refusal)) as Refusal;
    expect(facts["ja"]).to.include("tUSDの発行者がすべての送金を停止しています");
  });

  describe("the token's status", function () {
    const statusOf = (reader: Parameters<typeof readTokenStatus>[0], address = world.deployment.addresses.asset) =>
      readTokenStatus(reader, address, [holder.address, buyer.address]);

    it("takes one request, and is the same on a node without state overrides", async () => {
      await use("Tether");
      await send(token.setBlocklisted(buyer, true));
      const { provider } = world;
      const expected = { isPaused: false, blocklisted: [buyer.address], refusedRoles: ["sender"], feeBps: 0n };
      const call = () => Promise.reject(new Error("a second request"));
      expect(await statusOf({ send: (...asked) => provider.send(...asked), call })).to.deep.equal(expected);
      expect(await statusOf({ call: (request) => provider.call(request) })).to.deep.equal(expected);
    });

    it("is unknown for a token without such views, and an error if the node fails", async () => {
      const unknown = { isPaused: undefined, blocklisted: undefined, refusedRoles: [], feeBps: undefined };
      expect(await statusOf(world.provider, world.deployment.facilities[0]!.classTokens[0])).to.deep.equal(unknown);
      const down = () => Promise.reject(new Error("node down"));
      expect(await statusOf({ send: down, call: down }).catch(String)).to.equal("Error: node down");
    });
  });
});
