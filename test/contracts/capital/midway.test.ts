import { expect } from "chai";
import type { BaseContract } from "ethers";
import { capitalFixture, type CapitalFixture } from "../capitalFixture.ts";
import { A, R, UNIT } from "../capitalStage.ts";

// Read-only reentrancy: the settlement token calls back during each transfer and reads every value. Each read must give
// the value from before the call or from after it, or be refused.

type Verb = readonly [name: string, run: (w: CapitalFixture) => Promise<unknown>];
type View = readonly [name: string, place: BaseContract, data: string];

const VERBS: readonly Verb[] = [
  ["Facility.collect", ({ deal1 }) => deal1.facility.collect()],
  ["Facility.distribute", ({ deal1 }) => deal1.facility.distribute()],
  ["Facility.withdraw", ({ deal1, sponsor }) => deal1.facility.connect(sponsor).withdraw(sponsor)],
  ["ClassToken.claim", ({ deal1, alice }) => deal1.tokens[A]!.connect(alice).claim(alice)],
  ["Leases.pay", ({ leases, mallory }) => leases.connect(mallory).pay(1, 0, 10_000n * UNIT)],
  ["Markets.supply", ({ markets, senior, erin }) => markets.connect(erin).supply(senior.params, UNIT, 0, erin, "0x")],
  [
    "Markets.withdraw",
    ({ markets, senior, erin }) => markets.connect(erin).withdraw(senior.params, 500_000n * UNIT, 0, erin, erin),
  ],
  ["Markets.settleLoan", ({ markets, senior, alice }) => markets.settleLoan(senior.params, alice)],
  [
    "Markets.repayAndWithdraw",
    ({ markets, senior, alice }) => markets.connect(alice).repayAndWithdraw(senior.params, 1_000n * UNIT, alice, alice),
  ],
  [
    "Markets.repay",
    ({ markets, senior, alice }) => markets.connect(alice).repay(senior.params, 40_000n * UNIT, 0, alice, "0x"),
  ],
  ["Markets.claimIncome", ({ markets, senior, bob }) => markets.connect(bob).claimIncome(senior.params, bob, bob)],
  [
    "Markets.repayFromIncome",
    ({ markets, senior, alice }) => markets.connect(alice).repayFromIncome(senior.params, alice),
  ],
  [
    "ShareExchange.fill",
    async ({ order, exchange, alice, erin, deal1 }) => {
      const sale = await order(alice, deal1.tokens[A]!, { shares: UNIT, assets: UNIT });
      return exchange.connect(erin).fill(sale.order, sale.signature, UNIT, UNIT, erin);
    },
  ],
];

/** These verbs change none of the values that are read here. Rent that they fetch counts before and after. */
const UNSEEN = new Set(["Facility.withdraw", "ShareExchange.fill"]);

describe("Capital, read midway", () => {
  let w: CapitalFixture;
  let views: readonly View[];
  let snapshot: Awaited<ReturnType<CapitalFixture["networkHelpers"]["takeSnapshot"]>>;

  before(async () => {
    w = await capitalFixture();
    const { valuation, markets, senior, deal1, leases, mallory, alice, bob, oracleOf } = w;
    const [classOracle, facilityAt] = [await oracleOf(senior), await deal1.facility.getAddress()];
    const call = (place: BaseContract, name: string, args: unknown[] = []): View => [
      ...([name, place, place.interface.encodeFunctionData(name, args)] as const),
    ];
    views = [
      ...[A, R].map((i) => call(valuation, "classValue", [facilityAt, i])),
      call(deal1.facility, "cashAssets"),
      call(classOracle, "price"),
      call(markets, "market", [senior.id]),
      call(markets, "position", [senior.id, alice.address]),
      call(markets, "heldLoan", [senior.id, alice.address]),
      ...[alice, bob].map(({ address }) => call(markets, "claimableIncome", [senior.params, address])),
      ...[await markets.getAddress(), alice.address].map((who) => call(deal1.tokens[A]!, "claimableAssets", [who])),
    ];
    await markets.connect(bob).supplyCollateral(senior.params, 10_000n * UNIT, bob, "0x");
    // Rent is paid and waits, a payment date has income for all, everybody owes something.
    const leaseId = await w.openLease(1n, mallory, { baseRentAssets: 100_000n * UNIT, periodCount: 2 });
    const { untilAt } = await leases.periodAt(leaseId, 0);
    // The first date comes before the rent, and uses only money that was booked up to its day.
    await w.asset.connect(mallory).transfer(deal1.facility, 40_000n * UNIT);
    await deal1.facility.sync();
    await w.networkHelpers.time.increaseTo(untilAt);
    await leases.settle(leaseId, 0);
    await leases.connect(mallory).pay(leaseId, 0, 60_000n * UNIT);
    await deal1.facility.distribute();
    await leases.connect(mallory).pay(leaseId, 0, 10_000n * UNIT);
    await w.networkHelpers.time.increase(2 * 86_400);
    await w.fixYesterday(200);
    await w.appraise();
    await w.networkHelpers.time.increaseTo((await deal1.facility.nextPaymentAt()) - 7_200n);
    await w.fixYesterday(200);
    await w.appraise();
    await markets.connect(alice).borrow(senior.params, 1_000n * UNIT, 0, alice, alice);
    await w.showAlive(senior);
    await w.networkHelpers.time.increase(7_200);
    await w.networkHelpers.mine();
    expect(await markets.claimableIncome(senior.params, alice)).to.be.above(0n);
    snapshot = await w.networkHelpers.takeSnapshot();
  });
  afterEach(() => snapshot.restore());

  for (const [name, run] of VERBS) {
    it(`${name}: every value midway is the one before or the one after, or refused`, async () => {
      const { asset, networkHelpers, signers } = w;
      const nobody = signers[18]!.address;
      // The chain's clock keeps running, so choose a time that is far enough ahead for a slow machine.
      const timeAt = (await networkHelpers.time.latest()) + 600;
      const read = async () => ((await asset.hookSucceeded()) ? await asset.hookResult() : "refused");
      const atTime = () => networkHelpers.time.setNextBlockTimestamp(timeAt);
      let seen = 0;
      for (const [view, place, data] of views) {
        await asset.setHook(place, data);
        await atTime();
        await asset.mint(nobody, 1);
        const before = await read();
        await atTime();
        await run(w);
        const midway = await read();
        await atTime();
        await asset.mint(nobody, 1);
        const after = await read();
        expect([before, after, "refused"], `${view} midway`).to.include(midway);
        if (before !== after) ++seen;
        await snapshot.restore();
      }
      // The verb must change at least one view, or the test would prove nothing.
      if (!UNSEEN.has(name)) expect(seen).to.be.above(0);
    });
  }
});
