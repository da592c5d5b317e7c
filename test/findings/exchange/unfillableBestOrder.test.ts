import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Wallet, ZeroAddress, ZeroHash, id } from "ethers";

import type { ActionContext } from "../../../server/actions/action.ts";
import { exchangeApproval } from "../../../server/actions/trading/orderAllowance.ts";
import { chooseFills } from "../../../server/actions/trading/skippedOrders.ts";
import { apiAt } from "../../../server/base/apiClient.ts";
import type { Program } from "../../../server/local.ts";
import { offerOf, termsOf } from "../../../server/model/offers.ts";
import { purchaseOf } from "../../../server/model/spending.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { signOrder, type Order } from "../../../server/protocol/order.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import type { OrderRecord } from "../../../server/schemas/exchange.ts";
import { MockToken__factory } from "../../../types/factories/mocks/MockToken__factory.ts";
import { fund, presentCredential } from "../../../world/seed.ts";
import { runHere } from "../../worlds/commands.ts";
import { startRunning, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

// The real API and the real commands. A good bid at 0.99 and a good ask at 1.00 stand behind each test's better orders.

const ONE = 10n ** 6n;

describe("Finding: one order that cannot be filled stops every trade behind it", function () {
  this.timeout(600_000);
  let world: RunningWorld, program: Program, seller: Wallet, buyer: Wallet, token: string;
  let walletCount = 0;
  const makers: Wallet[] = [];
  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const fuel = ({ address }: Wallet) => world.provider.send("anvil_setBalance", [address, "0xde0b6b3a7640000"]);
  /** It has every role before the hand-over. */
  const admin = () => as(world.cast.admin);

  const contextOf = (wallet: Wallet): ActionContext => {
    const { deployment, provider } = world;
    return {
      deployment,
      provider,
      contracts: as(wallet),
      account: wallet.address,
      asset: { symbol: "", decimalCount: 6 },
    };
  };

  const invest = async (by: Wallet, line: string) => {
    await program.follow();
    const settings = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
    };
    return await runHere(world.folder, settings, ["invest", ...line.split(" "), "--api", program.apiUrl, "--json"]);
  };
  /** Trades 10 shares. Returns the average price in thousandths, and the causes of what was skipped. */
  const trade = async (by: Wallet, line: string) => {
    const { code, out, said } = await invest(by, `${line} --class 0 --shares 10`);
    expect(code, said).to.equal(0);
    const { preview } = JSON.parse(out) as { preview: { pricePerShareWad: string; skipped?: { cause: string }[] } };
    return [Number(preview.pricePerShareWad) / 1e15, ...(preview.skipped ?? []).map(({ cause }) => cause)];
  };
  const sell = () => trade(seller, "sell --limit-price 0.95");
  const buy = () => trade(buyer, "buy --limit-price 1.05");

  const post = async (by: Wallet, isSell: boolean, count: bigint, thousandths: bigint, more: Partial<Order> = {}) => {
    const nowAt = BigInt((await world.provider.getBlock("latest"))!.timestamp);
    const order = {
      maker: by.address,
      taker: ZeroAddress,
      shareToken: token,
      asset: world.deployment.addresses.asset,
      isSell,
      shares: count * ONE,
      assets: (count * ONE * thousandths) / 1000n,
      maxAccruedAssets: 0n,
      maxFeeBps: 100n,
      expiresAt: nowAt + 89n * 86_400n,
      nonce: 0n,
      salt: ZeroHash,
      ...more,
    };
    const signature = await signOrder(by, domainOf(await as(by).exchange.eip712Domain()), order);
    await program.follow();
    const answer = await fetch(`${program.apiUrl}/v1/orders`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ order: termsOf(order), signature }),
    });
    return answer.status;
  };
  const offer = async (...given: Parameters<typeof post>) => void expect(await post(...given)).to.equal(201);
  const listed = async ({ address }: Wallet, status = "all") => {
    await program.follow();
    const answer = await fetch(`${program.apiUrl}/v1/orders?maker=${address}&status=${status}`);
    return ((await answer.json()) as { items: OrderRecord[] }).items;
  };
  const states = async (maker: Wallet) => (await listed(maker)).map((one) => `${one.status} ${one.fillableShares}`);

  const pay = (wallet: Wallet, assets: bigint) =>
    fund(
      { provider: world.provider, addresses: world.deployment.addresses },
      wallet,
      world.deployment.addresses.exchange,
      assets,
    );
  const allow = (wallet: Wallet, coin: string, units: bigint) =>
    send(as(wallet).classToken(coin).approve(world.deployment.addresses.exchange, units));
  const admit = async ({ address }: Wallet) =>
    await presentCredential(world, admin(), address, (await world.provider.getBlock("latest"))!.timestamp);
  /** A new account that may hold shares, with so many tokens and shares. The exchange may take them. */
  const maker = async (tokenCount: bigint, shareCount = 0n) => {
    const wallet = new Wallet(id(`maker ${walletCount++}`));
    makers.push(wallet);
    await fuel(wallet);
    await admit(wallet);
    await pay(wallet, tokenCount * ONE);
    if (shareCount > 0n)
      await send(
        as(seller)
          .classToken(token)
          .transfer(wallet.address, shareCount * ONE),
      );
    await allow(wallet, token, shareCount * ONE);
    return wallet;
  };
  const limitHolders = (maxHolderCount: bigint) => {
    const rules = { homeCountry: "0x5553", homeLockUpSec: 0, abroadLockUpSec: 0, freeCategory: 0 };
    return send(admin().gate.ruleClass(token, { ...rules, maxHolderCount }));
  };

  before(async () => {
    world = await startWorld({ isPurchase: true });
    program = await startRunning(world, join(world.folder, "data"));
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    [seller, buyer] = world.cast.investors as [Wallet, Wallet];
    token = world.deployment.facilities[0]!.classTokens[0]!;
    await Promise.all([world.cast.admin, world.cast.kycProvider].map(fuel));
    await pay(buyer, 10_000n * ONE);
    await allow(seller, token, 10_000n * ONE);
    await offer(buyer, false, 1000n, 990n);
    await offer(seller, true, 1000n, 1000n);
  });
  afterEach(async () => {
    for (const one of makers.splice(0)) await send(as(one).exchange.cancelBelow(1));
    await limitHolders(0n);
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  it("the book refuses the bid of a stranger without a credential", async () => {
    const stranger = new Wallet(id("no credential"));
    await fuel(stranger);
    await pay(stranger, ONE);
    expect(await post(stranger, false, 1n, 999n)).to.equal(422);
    expect(await sell()).to.deep.equal([990]);
  });

  it("the book hides a bid whose credential was revoked, until its maker may hold shares again", async () => {
    const { equity, kycProvider } = world.cast;
    await pay(equity, 5n * ONE);
    await offer(equity, false, 5n, 995n);
    await send(as(kycProvider).gate.revoke(equity.address));
    expect([await states(equity), await listed(equity, "open")]).to.deep.equal([["MayNotTransfer 0"], []]);
    expect(await sell()).to.deep.equal([990]);
    await world.provider.send("evm_increaseTime", [60]);
    await world.provider.send("evm_mine", []);
    await admit(equity);
    expect(await states(equity)).to.deep.equal([`Open ${5n * ONE}`]);
    await send(as(equity).exchange.cancelBelow(1));
  });

  it("an approval for a new order also covers a hidden one, which can revive", async () => {
    const holder = await maker(0n, 10n);
    await offer(holder, true, 6n, 1010n);
    await allow(holder, token, 6n * ONE);
    await send(
      admin()
        .classToken(token)
        .setFrozenTokens(holder.address, 10n * ONE),
    );
    await program.follow();
    const api = apiAt(program.apiUrl);
    const context = { ...contextOf(holder), api };
    const held = { token, units: 10n * ONE, symbol: "A", decimalCount: 6 };
    for (const { to, data } of (await exchangeApproval(context, held, 4n * ONE, "order")).steps)
      await send(holder.connect(world.provider).sendTransaction({ to, data }));
    const { exchange } = world.deployment.addresses;
    expect(await as(holder).classToken(token).allowance(holder.address, exchange)).to.equal(10n * ONE);
  });

  it("a frozen seller's ask is hidden, and a partly frozen one's is filled as far as it is free", async () => {
    const [frozen, partly] = [await maker(0n, 5n), await maker(0n, 10n)];
    await offer(frozen, true, 5n, 980n);
    await offer(partly, true, 10n, 990n);
    await send(admin().gate.freeze(frozen.address, true));
    await send(
      admin()
        .classToken(token)
        .setFrozenTokens(partly.address, 5n * ONE),
    );
    expect([await states(frozen), await states(partly)]).to.deep.equal([["MayNotTransfer 0"], [`Open ${5n * ONE}`]]);
    expect(await buy()).to.deep.equal([995]);
  });

  it("a seller with frozen shares can sell the others, and is told if it asks for more", async () => {
    const holder = await maker(0n, 30n);
    await send(
      admin()
        .classToken(token)
        .setFrozenTokens(holder.address, 15n * ONE),
    );
    expect(await trade(holder, "sell --limit-price 0.95")).to.deep.equal([990]);
    const { out, said } = await invest(holder, "sell --limit-price 0.95 --class 0 --shares 10");
    expect(out + said)
      .to.include("shares that are not frozen")
      .and.include("Invest_NotFillable");
  });

  it("orders that share one balance are filled once", async () => {
    const bidder = await maker(5n);
    for (const salt of [id("1"), id("2")]) await offer(bidder, false, 5n, 1000n, { salt });
    expect(await sell()).to.deep.equal([995, "MakerShort"]);
  });

  it("a bid that its maker's money limits leaves room for the interest until its block", async () => {
    const bidder = await maker(5n);
    await offer(bidder, false, 10n, 1000n, { maxAccruedAssets: ONE });
    expect((await sell()).slice(1)).to.deep.equal(["MakerShort"]);
    expect(await as(bidder).classToken(world.deployment.addresses.asset).balanceOf(bidder.address)).to.be.within(
      1n,
      ONE / 100n,
    );
  });

  it("a sale adds holders only up to the limit, and says why the rest is too little", async () => {
    const [first, second] = [await maker(5n), await maker(5n)];
    await offer(first, false, 5n, 1000n);
    await offer(second, false, 5n, 999n);
    await limitHolders((await as(seller).classToken(token).holderCount()) + 1n);
    expect(await sell()).to.deep.equal([995, "HolderLimit"]);
    const { out, said } = await invest(seller, "sell --limit-price 0.995 --class 0 --shares 5");
    expect(out + said)
      .to.include("Invest_NotFillable")
      .and.include("no room for another holder");
    expect(await sell()).to.deep.equal([990, "HolderLimit"]);
  });

  it("an amount of money is spent on the next orders if the book was read before the best ones failed", async () => {
    const [frozen, short, gone] = [await maker(0n, 5n), await maker(0n, 5n), await maker(0n, 5n)];
    for (const one of [frozen, short, gone]) await offer(one, true, 5n, 990n);
    const offers = (await Promise.all([frozen, short, gone, seller].map((one) => listed(one)))).flat().map(offerOf);
    await send(admin().gate.freeze(frozen.address, true));
    await allow(short, token, 0n);
    await send(as(gone).exchange.cancel(offers[2]!.order));
    const wish = {
      offers,
      choose: (left: readonly (typeof offers)[0][]) => purchaseOf(left, 20n * ONE, buyer.address, 1n),
    };
    const { shares, skipped } = await chooseFills(contextOf(buyer), wish, () => 0n);
    expect([shares, ...skipped.map(({ cause }) => cause)]).to.deep.equal([
      20n * ONE,
      "MakerNotAllowed",
      "MakerShort",
      "Ended",
    ]);
  });

  it("a maker on the token's blocklist is skipped at once, and then hidden", async () => {
    const { asset } = world.deployment.addresses;
    const signer = world.cast.admin.connect(world.provider);
    // The token keeps its balances, and gets the code of one with a blocklist.
    const { contractAddress } = await send(
      signer.sendTransaction(await new MockToken__factory().getDeployTransaction(6)),
    );
    await world.provider.send("anvil_setCode", [asset, await world.provider.getCode(contractAddress!)]);
    const listedOne = await maker(5n, 5n);
    await offer(listedOne, false, 5n, 995n);
    await offer(listedOne, true, 5n, 996n);
    await send(MockToken__factory.connect(asset, signer).setBlacklisted(listedOne.address, true));
    // The book keeps the token's answer for half a minute, which a slow machine may use up.
    expect(await sell()).to.be.deep.oneOf([[990, "MakerBlocklisted"], [990]]);
    expect(await post(listedOne, true, 4n, 996n)).to.equal(422);
    expect(await states(listedOne)).to.deep.equal(["MayNotTransfer 0", "MayNotTransfer 0"]);
    const line = "order --class 0 --side sell --shares 1 --price-per-share 1 --out order.json";
    const { out, said } = await invest(listedOne, line);
    expect(out + said).to.include("has blocklisted your account");
    expect(await buy()).to.deep.equal([1000]);
  });

  it("the book hides the bids of a KYC provider's holders once it is delisted", async () => {
    await send(admin().gate.listProvider(world.cast.kycProvider.address, false));
    expect(await states(buyer)).to.deep.equal(["MayNotTransfer 0"]);
    const { out, said } = await invest(buyer, "buy --limit-price 1.05 --class 0 --shares 1");
    expect(out + said)
      .to.match(/^rackbond: .*credential/m)
      .and.include("Invest_NotFillable")
      .and.not.match(/Skipped/);
  });
});
