import { expect } from "chai";
import { id, makeError, type Wallet } from "ethers";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import { demandFeeWithin } from "../../../server/keys/gasSigner.ts";
import { Gate__factory } from "../../../types/factories/compliance/Gate__factory.ts";
import { MockToken__factory } from "../../../types/factories/mocks/MockToken__factory.ts";
import { contractsAt, releasedInterfaces, send } from "../../../server/protocol/contracts.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { domainOf, structOf } from "../../../server/protocol/typed.ts";
import { waitText } from "../../../server/protocol/waits.ts";
import { actorsOf } from "../../../world/actors.ts";
import { fund } from "../../../world/seed.ts";
import { fixDay } from "../../../world/quotes.ts";
import { makePicky } from "../picky.ts";
import { FIRST_EPOCH, FIRST_PAYMENT_AT, readingOf, startStage, wire, type Stage } from "../../worlds/withOracles.ts";

const HOUR_SEC = 3600;
const DAY_SEC = 86_400;
const LAST = FIRST_EPOCH + 743n;
const FEBRUARY_AT = Date.UTC(2026, 1, 1) / 1000;

describe("keeper of the markets", function () {
  let stage: Stage;
  let world: Stage["world"];
  let provider: Stage["provider"];
  let snapshot: string;
  // January's last hour is reported, and the index fixed for its last day.
  before(async () => {
    stage = await startStage(LAST);
    ({ world, provider } = stage);
    const oracles = await stage.startOracles();
    const readings = [0, 1, 2].map((n) => wire(readingOf(stage, n, LAST)));
    await Promise.all(oracles.map((oracle) => oracle.ingest(readings, BigInt(FEBRUARY_AT))));
    await stage.close(oracles);
    await stage.stopOracles();
    await fixDay(stage.contracts.computeIndex, world.cast.publishers, stage.fleet, FEBRUARY_AT - DAY_SEC);
    snapshot = (await provider.send("evm_snapshot", [])) as string;
  });
  after(() => stage.stop());
  afterEach(async () => {
    await provider.send("evm_revert", [snapshot]);
    snapshot = (await provider.send("evm_snapshot", [])) as string;
  });

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(provider));
  const nowAt = async () => (await provider.getBlock("latest"))!.timestamp;
  const keeperOf = (isDryRun = false) =>
    startKeeper(as(world.cast.keeper), world.deployment, { isDryRun, capital: world.cast.keeper.address });
  /** What waited in the last turn, except payment dates. */
  let waits: string[];
  const run = async (keeper = keeperOf()) => {
    const { actions, waiting } = await keeper.run(BigInt(await nowAt()));
    waits = waiting.filter(({ payment }) => payment === undefined).map(waitText);
    return actions.map(({ verb, subject }) => `${verb} ${subject}`);
  };
  const place = () => world.deployment.facilities[0]!;

  it("values the lots anew after a payment date", async () => {
    await stage.advanceTo(FIRST_PAYMENT_AT);
    // What would be settled brings rent that is not there yet: the payment date waits for it.
    expect((await run(keeperOf(true))).map((action) => action.split(" ")[0])).to.deep.equal([
      "record",
      "settle",
      "settle",
      "observe",
      "observe",
      "appraise",
      "update",
    ]);
    await run();
    await actorsOf(world, stage.fleet, provider).payRent();
    expect((await run(keeperOf(true))).map((action) => action.split(" ")[0])).to.deep.equal([
      "collect",
      "distribute",
      "appraise",
    ]);
    expect((await run()).slice(-2)).to.deep.equal([`distribute ${place().address}`, `appraise ${place().address}`]);
  });

  it("flags a position that owes too much, and liquidates as far as its own money goes", async () => {
    const { cast, deployment } = world;
    const { addresses } = deployment;
    const params = marketParams();
    const keeper = keeperOf();
    await run(keeper);
    const [borrower] = cast.investors as [Wallet];
    const debt = await borrow(borrower);
    expect(await run(keeper)).to.deep.equal([]);

    await devalue();
    const subject = `${borrower.address} in market ${params.id}`;
    const tooDear = `${subject}: buying the collateral would cost more than it is worth`;
    // At first the asked price is above what the shares would fetch.
    expect(await run(keeper)).to.deep.equal([`appraise ${place().address}`, `flag ${subject}`]);
    expect(waits).to.deep.equal([tooDear]);
    // The keeper may not hold shares, so it only takes steps.
    expect(await stepUntilFair()).to.deep.equal([`step ${subject}`]);
    expect(waits).to.deep.equal([
      `${subject}: the keeper's account is not allowed to hold the collateral; tell the bidder, or have it approved`,
    ]);
    await admit(cast.keeper.address);
    expect(await run(keeper)).to.deep.equal([]);
    expect(waits).to.deep.equal([
      `${subject}: the keeper's account has too little money to repay the loan; tell the bidder, or fund it`,
    ]);
    // An older market knows no stored price, so there the keeper goes by the entry price of the moment.
    const own = as(cast.keeper);
    const dear = (address: string) =>
      new Proxy(own.classPrice(address), {
        get: (target, name) =>
          name === "entryPrice" ? () => Promise.resolve(10n ** 40n) : (Reflect.get(target, name) as unknown),
      });
    const capital = cast.keeper.address;
    const unknown = Object.assign(makeError("reverted", "CALL_EXCEPTION"), { data: "0x" });
    const runner = { provider, call: () => Promise.reject(unknown) };
    const released = { runner, interface: releasedInterfaces().markets };
    const older = new Proxy(Object.create(null) as typeof own.markets, {
      get: (_, name) => Reflect.get(name in released ? released : own.markets, name) as unknown,
    });
    for (const markets of [own.markets, older]) {
      expect(await run(startKeeper({ ...own, markets, classPrice: dear }, deployment, { capital }))).to.deep.equal([]);
      expect(waits.includes(tooDear)).to.equal(markets === older);
    }
    const coin = as(cast.keeper).classToken(addresses.asset);
    await fund({ provider, addresses }, cast.keeper, addresses.markets, debt / 20n);
    const funded: unknown = await provider.send("evm_snapshot", []);
    const { data } = await new MockToken__factory().getDeployTransaction(6);
    await provider.send("anvil_setCode", [addresses.asset, await provider.call({ data })]);
    await send(MockToken__factory.connect(addresses.asset, cast.keeper.connect(provider)).setPaused(true));
    expect(await run(keeper)).to.deep.equal([]);
    expect(waits).to.deep.equal([
      `${subject}: the token's issuer has paused it; it goes on when the pause ends (Token_Paused)`,
    ]);
    await provider.send("evm_revert", [funded]);
    // Some of an older allowance is left, and the token is like USDT.
    await send(coin.approve(addresses.markets, 1n));
    await makePicky(provider, cast.keeper.connect(provider), addresses.asset);
    expect(await run(keeper)).to.deep.equal([`liquidate ${subject}`]);
    expect(await as(cast.keeper).classToken(params.collateralToken).balanceOf(cast.keeper.address)).to.be.above(0n);
    expect(await coin.balanceOf(cast.keeper.address)).to.be.below(debt / 1000n);
  });

  it("goes on to the next borrower after a liquidation that is above the fee cap", async () => {
    const { cast, deployment } = world;
    await run();
    const [dear, next] = cast.investors as [Wallet, Wallet];
    await borrow(dear);
    const debt = await borrow(next);
    await devalue();
    await run();
    await stepUntilFair();
    await admit(cast.keeper.address);
    await fund({ provider, addresses: deployment.addresses }, cast.keeper, deployment.addresses.markets, debt / 20n);
    const wallet = cast.keeper.connect(provider);
    const sign = wallet.signTransaction.bind(wallet);
    wallet.signTransaction = (request) => {
      if (request.data!.includes(dear.address.slice(2).toLowerCase())) demandFeeWithin("the transaction", 2n, 1n);
      return sign(request);
    };
    const failures: string[] = [];
    const keeper = startKeeper(contractsAt(deployment.addresses, wallet), deployment, {
      capital: wallet.address,
      onFailure: (_, error) => failures.push((error as Refusal).code),
    });
    expect(await run(keeper)).to.deep.equal([`liquidate ${next.address} in market ${marketParams().id}`]);
    expect(failures).to.deep.equal(["Send_FeesTooHigh"]);
  });

  it("skips and reports a borrower that a contract refuses, and liquidates the next, with a node that takes small ranges", async () => {
    const { cast, deployment } = world;
    const { id: marketId } = marketParams();
    await run();
    const [refused, next] = cast.investors as [Wallet, Wallet];
    await borrow(refused);
    const debt = await borrow(next);
    await devalue();
    await run();
    await stepUntilFair();
    await admit(cast.keeper.address);
    await fund({ provider, addresses: deployment.addresses }, cast.keeper, deployment.addresses.markets, debt / 20n);

    const own = as(cast.keeper);
    const { markets } = own;
    const replaced: Partial<Record<string | symbol, unknown>> = {
      liquidate: (...given: Parameters<typeof markets.liquidate>) =>
        given[1] === refused.address
          ? Promise.reject(new Refusal("Market_MayNotSend", { borrower: refused.address }))
          : markets.liquidate(...given),
      queryFilter: (filter: Parameters<typeof markets.queryFilter>[0], from: number, until: number) =>
        until - from < 7 ? markets.queryFilter(filter, from, until) : Promise.reject(new Error("range too large")),
    };
    const narrow = new Proxy(markets, {
      get: (target, name) => replaced[name] ?? (Reflect.get(target, name) as unknown),
    });
    const contracts = { ...own, markets: narrow };
    const failures: string[] = [];
    const onFailure = (subject: string, error: unknown) => failures.push(`${subject}: ${(error as Refusal).code}`);
    const capital = cast.keeper.address;
    const keeper = startKeeper(contracts, deployment, { capital, onFailure });
    const [first, second] = [refused, next].map(({ address }) => `${address} in market ${marketId}`);
    expect(await run(keeper)).to.deep.equal([`liquidate ${second}`]);
    expect(failures).to.deep.equal([`${first}: Market_MayNotSend`]);
    // Without `onFailure`, the refusal ends the turn.
    const strict = startKeeper(contracts, deployment, { capital });
    const ending = await run(strict).then(
      () => undefined,
      (error: unknown) => error,
    );
    expect(ending).to.be.instanceOf(Refusal).with.property("code", "Market_MayNotSend");
  });

  /** Runs a turn each hour, until no collateral is too dear. Returns the actions of the last one. */
  async function stepUntilFair(): Promise<string[]> {
    for (let hour = 0; hour < 24; hour++) {
      await stage.advanceTo((await nowAt()) + HOUR_SEC);
      const actions = await run();
      if (!waits.some((wait) => wait.includes("more than it is worth"))) return actions;
    }
    throw new Error("the asked price did not reach the exit price in 24 steps");
  }

  function marketParams() {
    const [market] = place().markets;
    return { ...market!, lltv: BigInt(market!.lltv) };
  }

  /** Posts a tenth of an account's shares and borrows nearly the limit. Returns the debt. */
  async function borrow(borrower: Wallet): Promise<bigint> {
    const params = marketParams();
    const own = as(borrower);
    const token = own.classToken(params.collateralToken);
    const shares = (await token.balanceOf(borrower.address)) / 10n;
    await send(token.approve(world.deployment.addresses.markets, shares));
    await send(own.markets.supplyCollateral(params, shares, borrower.address, "0x"));
    const price = await own.classPrice(params.oracle).price();
    const debt = (((shares * price) / 10n ** 36n) * 75n) / 100n;
    await send(own.markets.borrow(params, debt, 0n, borrower.address, borrower.address));
    return debt;
  }

  /** Lowers the hardware's value to six tenths, and ends all lessees' ratings. */
  async function devalue(): Promise<void> {
    const admin = as(world.cast.admin);
    const asOfAt = await nowAt();
    const [{ model }] = stage.fleet as [(typeof stage.fleet)[number]];
    await send(admin.valuation.setCurve(id(model.name), asOfAt, 400 * DAY_SEC, 0, [6_000]));
    for (const { address } of world.cast.lessees)
      await send(admin.valuation.rate(address, { asOfAt, maxAgeSec: 0, lesseeBucket: 0 }));
  }

  /** A credential, so that an account may hold shares. */
  async function admit(holder: string): Promise<void> {
    const { cast, deployment } = world;
    const gate = Gate__factory.connect(deployment.addresses.gate, cast.admin.connect(provider));
    const { types } = structOf(Gate__factory.abi, "present", "credential");
    const credential = {
      holder,
      provider: cast.kycProvider.address,
      country: "0x5553",
      category: 3,
      issuedAt: await nowAt(),
      expiresAt: (await nowAt()) + 100 * DAY_SEC,
    };
    const domain = domainOf(await gate.eip712Domain());
    await send(gate.present(credential, await cast.kycProvider.signTypedData(domain, types, credential)));
  }
});
