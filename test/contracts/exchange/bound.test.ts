import { expect } from "chai";
import {
  BOUND_MARK,
  BOUND_ORDER,
  boundSignature,
  PAID_MARK,
  PAID_ORDER,
  signPaidOrder,
  type Order,
} from "../../../server/protocol/order.ts";
import { USD } from "../facilityWorld.ts";
import { ethers, networkHelpers, PRICE, SHARES, stage, STATUS, type Stage } from "../exchangeWorld.ts";
import { signedDigest } from "../signedDigest.ts";

const { MaxUint256 } = ethers;

describe("ShareExchange: orders bound to what was paid", () => {
  let s: Stage;
  let buying: Order;
  beforeEach(async () => {
    s = await networkHelpers.loadFixture(stage);
    buying = { ...s.buying, maxAccruedAssets: 0n };
  });

  const refused = async (order: Order, signature: string, status: bigint) => {
    await expect(s.fill(order, {}, signature))
      .to.be.revertedWithCustomError(s.exchange, "ShareExchange_NotFillable")
      .withArgs(s.hash(order), status);
    expect(await s.exchange.statusOf(order, signature, ethers.ZeroAddress)).to.deep.equal([status, 0n]);
  };
  const appendLimit = (signature: string, maxPaidRay: bigint) => boundSignature(signature, maxPaidRay, PAID_MARK);
  /// A payment that repays some principal of the senior class. Returns the principal and income paid per share.
  const repay = async () => {
    const before = await s.senior.principalPerShareRay();
    await s.pay(100_000n * USD);
    const after = await s.senior.principalPerShareRay();
    expect(after).to.be.greaterThan(before);
    return after + (await s.senior.interestPerShareRay());
  };
  const settle = async (sell: Order, buy: Order, buySignature: string) =>
    s.exchange.connect(s.mallory).settle(sell, await s.sign(sell), buy, buySignature, SHARES);

  it("is refused one unit above the sum of principal and income", async () => {
    const { exchange, senior, carol, domain } = s;
    expect([await exchange.PAID_ORDER_TYPEHASH(), await exchange.PAID_MARK()]).to.deep.equal([
      PAID_ORDER.typeHash,
      PAID_MARK,
    ]);
    const paidRay = await repay();
    const repaidRay = await senior.principalPerShareRay();
    for (const maxRay of [repaidRay - 1n, repaidRay, paidRay - 1n])
      await refused(buying, await signPaidOrder(carol, domain, buying, maxRay), STATUS.Repaid);
    const signature = await signPaidOrder(carol, domain, buying, paidRay);
    const inner = signedDigest(domain, buying, signature);
    expect(inner.maxPaidRay).to.equal(paidRay);
    await expect(s.fill(buying, {}, signature)).to.changeTokenBalance(ethers, senior, carol, SHARES);
  });

  it("an order with an older exchange's limit on principal is not filled, with or without that limit", async () => {
    const signature = await s.carol.signTypedData(s.domain, BOUND_ORDER.types, { ...buying, maxRepaidRay: 0n });
    const forms = [boundSignature(signature, 0n, BOUND_MARK), appendLimit(signature, 0n), signature];
    for (const form of forms) await refused(buying, form, STATUS.BadSignature);
    await repay();
    for (const form of forms) await refused(buying, form, STATUS.BadSignature);
  });

  it("a signature with a limit on all payments is refused under the older mark", async () => {
    const { signature } = signedDigest(s.domain, buying, await s.bind(buying, 0n));
    await refused(buying, boundSignature(signature, 0n, BOUND_MARK), STATUS.BadSignature);
  });

  describe("before a repayment", () => {
    it("is filled as a plain one is, and known by the same hash", async () => {
      const { exchange, senior, asset, alice, carol } = s;
      const signature = await s.bind(buying, 0n);
      expect(await exchange.statusOf(buying, signature, alice)).to.deep.equal([STATUS.Open, SHARES]);
      const call = await s.fill(buying, { shares: SHARES / 2n }, signature);
      await expect(call).to.changeTokenBalance(ethers, senior, carol, SHARES / 2n);
      await expect(call).to.changeTokenBalance(ethers, asset, alice, PRICE / 2n);
      expect(await exchange.filledShares(s.hash(buying))).to.equal(SHARES / 2n);
      // Fills count against the same order, whether its maker signed it bound or unbound.
      await s.fill(buying, { shares: SHARES / 2n });
      await refused(buying, signature, STATUS.Filled);
    });

    it("is matched, and cancelled by the order alone", async () => {
      const { exchange, senior, carol, selling } = s;
      const flat = { ...selling, maxAccruedAssets: 0n };
      const signature = await s.bind(buying, 0n);
      await expect(settle(flat, buying, signature)).to.changeTokenBalance(ethers, senior, carol, SHARES);
      const other = { ...buying, salt: ethers.id("other") };
      await exchange.connect(carol).cancel(other);
      await refused(other, await s.bind(other, 0n), STATUS.Cancelled);
    });

    it("may be an order to sell as well", async () => {
      const { senior, carol, selling } = s;
      await expect(s.fill(selling, {}, await s.bind(selling, 0n))).to.changeTokenBalance(ethers, senior, carol, SHARES);
    });
  });

  describe("after a repayment", () => {
    it("is refused by a fill and by a match, whole or in part; the buyer pays nothing", async () => {
      const { exchange, asset, carol } = s;
      const signature = await s.bind(buying, 0n);
      await s.fill(buying, { shares: 1000n }, signature);
      await repay();
      const had = await asset.balanceOf(carol);
      await refused(buying, signature, STATUS.Repaid);
      const sell = { ...s.selling, maxAccruedAssets: 0n };
      await expect(settle(sell, buying, signature))
        .to.be.revertedWithCustomError(exchange, "ShareExchange_NotFillable")
        .withArgs(s.hash(buying), STATUS.Repaid);
      expect(await asset.balanceOf(carol)).to.equal(had);
    });

    it("is skipped among matches, which are settled without it", async () => {
      const { exchange } = s;
      const matches = await Promise.all(
        ["plain", "bound"].map(async (name) => {
          const salt = ethers.id(name);
          const [sell, buy] = [
            { ...s.selling, salt },
            { ...buying, maxAccruedAssets: MaxUint256, salt },
          ];
          const buySignature = name === "bound" ? await s.bind(buy, 0n) : await s.sign(buy);
          return { sell, sellSignature: await s.sign(sell), buy, buySignature, fillShares: SHARES };
        }),
      );
      await repay();
      const [, bound] = matches;
      const args = [s.hash(bound!.buy), STATUS.Repaid];
      expect(await exchange.settleMany.staticCall(matches, 1)).to.equal(1n);
      await expect(exchange.settleMany(matches, 1))
        .to.emit(exchange, "MatchSkipped")
        .withArgs(
          ...[1n, s.hash(bound!.sell), s.hash(bound!.buy)],
          exchange.interface.encodeErrorResult("ShareExchange_NotFillable", args),
        );
    });

    it("is filled at exactly its limit, and not 10⁻²⁷ above it", async () => {
      const paidRay = await repay();
      await refused(buying, await s.bind(buying, paidRay - 1n), STATUS.Repaid);
      await s.fill(buying, {}, await s.bind(buying, paidRay));
    });

    it("a plain order stays open", async () => {
      const signature = await s.sign(buying);
      await repay();
      await s.fill(buying, {}, signature);
    });
  });

  describe("the limit is signed", () => {
    it("a limit that is stripped, changed, cut or added to a plain signature makes the signature invalid", async () => {
      const signature = await s.bind(buying, 0n);
      const plain = await s.sign(buying);
      const paidRay = await repay();
      const inner = signedDigest(s.domain, buying, signature).signature;
      const others = [
        inner,
        appendLimit(inner, paidRay),
        appendLimit(inner, MaxUint256),
        ethers.dataSlice(signature, 0, 97),
        ethers.dataSlice(signature, 65),
        ethers.dataSlice(signature, 97),
        appendLimit(signature, MaxUint256),
        appendLimit(plain, MaxUint256),
      ];
      for (const other of others) await refused(buying, other, STATUS.BadSignature);
      await refused(buying, signature, STATUS.Repaid);
    });

    it("a change to any field of the order makes the signature invalid", async () => {
      const signature = await s.bind(buying, 0n);
      const changes: Partial<Order>[] = [
        { maker: s.bob.address },
        { taker: s.alice.address },
        { shareToken: await s.residual.getAddress() },
        { asset: await s.residual.getAddress() },
        { isSell: true },
        { shares: SHARES - 1n },
        { assets: PRICE + 1n },
        { maxAccruedAssets: 1n },
        { maxFeeBps: 99n },
        { expiresAt: buying.expiresAt - 1n },
        { nonce: 1n },
        { salt: ethers.id("other") },
      ];
      expect(new Set(changes.flatMap(Object.keys))).to.deep.equal(new Set(Object.keys(buying)));
      for (const change of changes) await refused({ ...buying, ...change }, signature, STATUS.BadSignature);
    });

    it("a wallet (ERC-1271) is asked for the bound digest, and no other limit passes", async () => {
      const { exchange, asset, senior } = s;
      const wallet = await ethers.deployContract("MockWallet");
      const maker = await wallet.getAddress();
      await s.admit(maker);
      await asset.mint(maker, PRICE);
      await networkHelpers.impersonateAccount(maker);
      await networkHelpers.setBalance(maker, 10n ** 18n);
      await asset.connect(await ethers.getSigner(maker)).approve(exchange, MaxUint256);
      const order = { ...buying, maker };
      // This wallet checks only the digest, so its signature is empty.
      const signature = appendLimit("0x", 0n);
      await refused(order, signature, STATUS.BadSignature);
      await wallet.accept(signedDigest(s.domain, order, signature).digest);
      await refused(order, "0x", STATUS.BadSignature);
      await refused(order, appendLimit("0x", MaxUint256), STATUS.BadSignature);
      await expect(s.fill(order, { shares: SHARES / 2n }, signature)).to.changeTokenBalance(
        ethers,
        senior,
        wallet,
        SHARES / 2n,
      );
      await repay();
      await refused(order, signature, STATUS.Repaid);
    });
  });

  it("for a token that does not report repaid principal, bound orders are refused and plain ones filled", async () => {
    const { alice, carol, exchange } = s;
    const coin = await ethers.deployContract("MockCoin", [6]);
    await coin.mint(alice, SHARES);
    await coin.connect(alice).approve(exchange, MaxUint256);
    const foreign = { ...buying, shareToken: await coin.getAddress() };
    await refused(foreign, await s.bind(foreign, MaxUint256), STATUS.Repaid);
    await expect(s.fill(foreign)).to.changeTokenBalance(ethers, coin, carol, SHARES);
    const nothing = { ...buying, shareToken: s.bob.address };
    await refused(nothing, await s.bind(nothing, MaxUint256), STATUS.Repaid);
  });
});
