import { expect } from "chai";
import { MaxUint256, ZeroAddress, ZeroHash, id, type TransactionReceipt } from "ethers";

import { callsOf, type ActionContext, type Plan } from "../../../server/actions/action.ts";
import { figureText } from "../../../server/actions/figures.ts";
import { describeSweeps } from "../../../server/actions/lending/income.ts";
import { payInvoice } from "../../../server/actions/lessee/paying.ts";
import { refundPlan } from "../../../server/actions/shares/shares.ts";
import { cancelAllPlan, cancelPlan } from "../../../server/actions/trading/orders.ts";
import { termsOf } from "../../../server/model/offers.ts";
import { INTERFACES, send } from "../../../server/protocol/contracts.ts";
import { signOrder, type Order } from "../../../server/protocol/order.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { USD, hour, startMarket, type MarketStage } from "../../worlds/market.ts";
import { MARKET, NOW, at, by, scripted } from "../../worlds/scripted.ts";

const readEnding = async ({ done }: Plan, receipts: readonly TransactionReceipt[]) =>
  typeof done === "function" ? await done(receipts) : done;

const listRows = ({ effects }: Plan) =>
  effects.map(({ label, before, after }) =>
    [label.en, ...(before === undefined ? [after] : [before, after]).map(figureText)].join(" | "),
  );

/** One receipt with these events of a scripted contract. */
function makeReceipts(contract: "leases" | "markets", name: string, events: unknown[][]) {
  const logs = events.map((args) => ({
    address: at(contract),
    ...INTERFACES[contract].encodeEventLog(name as never, args),
  }));
  return [{ blockNumber: 9, logs }] as unknown as TransactionReceipt[];
}

describe("the cancellation of orders", () => {
  let s: MarketStage;
  let restore: () => Promise<void>;
  let order: Order;
  let context: ActionContext;
  before(async () => {
    s = await startMarket();
    const { addresses, facilities } = s.deployment;
    const { deployment, provider } = s;
    const asset = { symbol: "USD", decimalCount: 6 };
    context = { contracts: s.as(s.alice), account: s.alice.address, deployment, provider, asset };
    order = {
      maker: s.alice.address,
      taker: ZeroAddress,
      shareToken: facilities[0]!.classTokens[0]!,
      asset: addresses.asset,
      isSell: true,
      shares: 3_000n * USD,
      assets: 3_000n * USD,
      maxAccruedAssets: 0n,
      maxFeeBps: 100n,
      expiresAt: BigInt(hour(24)),
      nonce: 0n,
      salt: ZeroHash,
    };
    await send(context.contracts.classToken(order.shareToken).approve(addresses.exchange, MaxUint256));
    await send(s.coinOf(s.bob).approve(addresses.exchange, MaxUint256));
    restore = await s.mark();
  });
  afterEach(() => restore());
  after(() => s.stop());

  async function fill(shares: bigint) {
    const signature = await signOrder(s.alice, domainOf(await s.contracts.exchange.eip712Domain()), order);
    await send(s.as(s.bob).exchange.fill(order, signature, shares, MaxUint256, s.bob));
  }
  async function finish(plan: Plan) {
    const receipts = [];
    for (const { to, data } of callsOf(plan))
      receipts.push(await send(s.alice.connect(s.provider).sendTransaction({ to, data })));
    return (await readEnding(plan, receipts))?.en;
  }

  it("ends with the whole order if nothing was filled, and has nothing to send a second time", async () => {
    expect(await finish(await cancelPlan(context, order))).to.equal("You cancelled your order for 3,000.00 RB1A.");
    const again = await cancelPlan(context, order);
    expect(again.steps).to.deep.equal([]);
    expect(again.preview).to.include({ cancelledShares: 0n });
  });

  it("names only what is not filled", async () => {
    await fill(1_003_220_000n);
    const plan = await cancelPlan(context, order);
    expect(plan.preview).to.include({ cancelledShares: 1_996_780_000n });
    expect(listRows(plan)).to.include("Can be filled | 1,996.78 RB1A | 0.00 RB1A");
    expect(await finish(plan)).to.equal(
      "You cancelled the remaining 1,996.78 RB1A of your order, after 1,003.22 RB1A had been filled.",
    );
  });

  it("says that nothing was cancelled if the order was filled after the preview", async () => {
    const plan = await cancelPlan(context, order);
    await fill(order.shares);
    expect(await finish(plan)).to.match(/^Nothing was cancelled, because all 3,000.00 RB1A/);
  });

  const listing = (...orders: [Partial<Order>, string][]) => {
    const records = orders.map(([changes, status]) => ({ status, order: termsOf({ ...order, ...changes }) }));
    return { ...context, api: { list: () => Promise.resolve(records) } } as unknown as ActionContext;
  };

  it("names the open orders of every tranche before it cancels all", async () => {
    const equity = { shareToken: s.deployment.facilities[0]!.classTokens[1]! };
    const plan = await cancelAllPlan(listing([{}, "Open"], [{}, "MakerShort"], [{}, "Filled"], [equity, "Open"]));
    expect(listRows(plan)).to.deep.equal(["Open orders for RB1A | 2 | 0", "Open orders for RB1R | 1 | 0"]);
    expect(await finish(plan)).to.equal("You cancelled all your orders, in every tranche.");
  });

  it("does not claim to cancel an order with a later nonce", async () => {
    const plan = await cancelAllPlan(listing([{}, "Open"], [{ nonce: 1n }, "Open"]));
    expect(listRows(plan)).to.deep.equal(["Open orders for RB1A | 2 | 1"]);
    expect(await finish(plan)).to.equal(undefined);
  });

  it("cancels all also if the portal fails, and says how far that reaches", async () => {
    const api = { list: () => Promise.reject(new Error("down")) };
    const plan = await cancelAllPlan({ ...context, api } as unknown as ActionContext);
    expect(plan.steps).to.have.length(1);
    expect(plan.warnings?.[0]?.en).to.contain("every tranche of every facility");
  });
});

describe("the payment of one of two invoices", () => {
  const leaseOwing = (owedAssets: bigint) => ({
    terms: { lessee: at("me"), asset: at("asset"), payment: { lateFeeBps: 0n, cureSec: 86_400n } },
    status: { owedAssets, payee: at("operator"), settledCount: 2n, endCount: 12n, endAt: 0n, isInDefault: false },
  });
  /** Plans to pay the first invoice, of 100. The second is of 70. The events are for these periods, paid and left. */
  async function pay(owedAssets: bigint, ...payments: [bigint, bigint, bigint, string?][]) {
    const { context, answers } = scripted({
      "leases.lease": leaseOwing(170n * USD),
      "leases.receivable": [100n * USD, NOW, 0n],
      "leases.unpaidAssets": [170n * USD],
      "facilities.isFacility": false,
      "asset.decimals": 6n,
      "asset.balanceOf": 1_000n * USD,
      "asset.allowance": 0n,
    });
    const plan = await payInvoice.plan(context, { invoice: { leaseId: 5n, periodIndex: 0 } });
    answers["leases.lease"] = leaseOwing(owedAssets * USD);
    const events = payments.map(([period, paid, left, payer = "me"]) => {
      return [5n, period, at(payer), 100n * USD, [at("operator"), 0n, paid * USD, 0n, left * USD, 0n]];
    });
    return { plan, ending: await readEnding(plan, makeReceipts("leases", "Paid", events)) };
  }
  const UNPAID = "After this payment, lease 5 still owes 70.00 USD, before late fees.";

  it("names that invoice, and what stays unpaid", async () => {
    const { plan, ending } = await pay(70n, [0n, 100n, 0n]);
    expect(ending?.en).to.equal(`You paid invoice RB-5-001. ${UNPAID}`);
    expect(ending?.ja).to.match(/^請求書RB-5-001を支払いました。.*70.00 USD/);
    expect(plan.warnings?.map(({ en }) => en)).to.include(UNPAID);
  });

  it("names each invoice that the account paid, and none of another payer", async () => {
    const { ending } = await pay(0n, [0n, 100n, 0n], [1n, 100n, 0n], [2n, 100n, 0n, "stranger"]);
    expect(ending?.en).to.equal("You paid invoices RB-5-001, RB-5-002.");
  });

  it("says that the money went to the escrow if another payment came first", async () => {
    expect((await pay(70n, [0n, 0n, 0n])).ending?.en).to.equal(
      `Nothing was owed on invoice RB-5-001 any more. 100.00 USD went to the lease's escrow. ${UNPAID}`,
    );
  });

  it("says that a rest is left", async () => {
    expect((await pay(71n, [0n, 100n, 1n])).ending?.en).to.match(/^You paid a part of invoice RB-5-001.* 71.00 USD/);
  });
});

describe("a repayment with the shares' payments", () => {
  const { context } = scripted({
    "markets.idToMarketParams": MARKET.params,
    "asset.symbol": "USD",
    "asset.decimals": 6n,
  });
  const describeTaken = async (...taken: [bigint, string][]) => {
    const events = taken.map(([assets, borrower]) => [id("market"), at("me"), at(borrower), at("markets"), assets]);
    return (await describeSweeps(context, makeReceipts("markets", "TakeIncome", events))).en;
  };

  it("ends with what it took for each of the account's loans", async () => {
    expect(await describeTaken([5n * USD, "me"], [9n * USD, "stranger"], [7n * USD, "me"])).to.equal(
      "Your shares' payments repaid 5.00 USD and 7.00 USD.",
    );
  });

  it("says that it repaid nothing if the keeper came first", async () => {
    expect(await describeTaken([0n, "me"])).to.match(/^This repaid nothing/);
  });
});

describe("the refund of a failed raise", () => {
  it("names the shares of every tranche that it takes back", async () => {
    const holding = (name: string, units: bigint) => ({
      [`${name}.symbol`]: name,
      [`${name}.decimals`]: 6n,
      [`${name}.balanceOf`]: units * USD,
    });
    const { context } = scripted({
      ...holding("asset", 0n),
      ...holding("senior", 30n),
      ...holding("junior", 0n),
      ...holding("equity", 5n),
      "facility.asset": at("asset"),
      "facility.refund": 35n * USD,
      "facility.classCount": 3n,
      "facility.classToken": by({ 0: at("senior"), 1: at("junior"), 2: at("equity") }),
    });
    expect(listRows(await refundPlan(context, at("facility")))).to.deep.equal([
      "Your senior | 30.00 senior | 0.00 senior",
      "Your equity | 5.00 equity | 0.00 equity",
      "USD in your wallet | 0.00 USD | 35.00 USD",
    ]);
  });
});
