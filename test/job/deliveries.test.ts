import { expect } from "chai";

import { levelPayment } from "../../server/model/schedule.ts";
import type { DrawsReport } from "../../server/model/risk/drawsReport.ts";
import { accepted } from "../contracts/dealFileWorld.ts";
import { changed } from "../drawnDeals.ts";
import { deliveriesWorld, ORDER, type DeliveriesWorld } from "../findings/facility/deliveriesWorld.ts";

// Three deliveries of 10,000,000, each with a facility of its own. The investors' money waits in a Safe.

const DEBT = 6_500_000;
const LATE_MONTH = 6;
/** From the commitment to the two draws, and to the end of the availability. */
const UNDRAWN_DAYS = [31, 212, 396];

describe("An order that is financed as a series of facilities", function () {
  this.timeout(900_000);
  let w: DeliveriesWorld;
  let back: () => Promise<void>;
  before(async () => {
    w = await deliveriesWorld();
    back = await w.keep();
  });
  afterEach(() => back());
  after(() => w.stop());

  describe("when the second delivery is late and the third never comes", () => {
    /** The report's gain on the two draws, with the fee on the third until its last possible day. */
    async function predictGain(order: object) {
      w.write("course.json", JSON.stringify(changed(order, { "draws/deliveries/2/on": "2028-02-01" })));
      const { out } = await w.done(w.admin, "deal report course.json --json --paths 100");
      const [first, second, third] = (JSON.parse(out) as { draws: DrawsReport }).draws.planned.deliveries;
      return first!.gain! + first!.commitmentFee + second!.gain! + second!.commitmentFee + third!.commitmentFee;
    }

    async function play(ownership: string) {
      const order = { ...ORDER, ownership };
      const files = [await w.printDraw(order, 1), await w.printDraw(order, 2)] as const;
      const payFee = (index: number) => w.pay(w.spv, w.alice.address, (DEBT * 0.005 * UNDRAWN_DAYS[index]!) / 360);
      const stakes = [[w.alice, DEBT] as const, ...(ownership === "loan" ? [] : [[w.bob, 3_808_750] as const])];
      for (const [investor, stake] of stakes) await w.commit(investor, 3 * stake);

      const first = await w.finance(files[0]);
      await payFee(0);
      const laidOut = -(await w.gains()).spv;
      await w.until(LATE_MONTH);
      const second = await w.finance(files[1]);
      await payFee(1);
      await w.until(12);
      for (const [{ address }, stake] of stakes) await w.pay(w.escrow, address, stake);
      await payFee(2);
      for (const [made, endMonth] of [[first, 36] as const, [second, 36 + LATE_MONTH] as const]) {
        await w.until(endMonth + 1);
        await w.pass(1);
        await (ownership === "loan"
          ? w.command(w.spv, `operator release --lot ${made.lotId}`)
          : w.bid(made, made.lotId));
      }
      for (let turn = 0; turn < 3; turn++) await w.pass(31);
      for (const made of [first, second]) {
        expect(await made.state()).to.equal("Closed");
        expect(await made.facility.queryFilter(made.facility.filters.BreachOpened())).to.deep.equal([]);
        await made.claimAll();
      }
      const gains = await w.gains();
      const predicted = await predictGain(order);
      expect(gains.lender, "the lender gets what the report says").to.be.closeTo(predicted, 10);
      expect([gains.vendor, gains.escrow]).to.deep.equal([20_000_000, 0]);
      expect(gains.lessee, "rent is owed only for GPUs that came").to.equal(-2 * 36 * 448_512);
      const deposits = 2 * 500_000;
      expect(Object.values(gains).reduce((one, other) => one + other)).to.be.closeTo(-deposits, 3);
      return { laidOut, lotIds: [first.lotId, second.lotId] };
    }

    it("repays a loan as the report predicts, and frees both lots", async () => {
      const { laidOut, lotIds } = await play("loan");
      expect(laidOut).to.be.closeTo(4_311_549, 1);
      for (const lotId of lotIds) expect(BigInt(await w.registry.lienHolder(lotId))).to.equal(0n);
    });

    it("repays a purchase as the report predicts, whose operator needs only its deposit and the fee", async () => {
      expect((await play("purchase")).laidOut).to.be.closeTo(500_000 + 2_799, 1);
    });
  });

  describe("and its vendor", () => {
    let made: Awaited<ReturnType<DeliveriesWorld["prepare"]>>;
    let draw: string;
    beforeEach(async () => {
      made = await w.prepare(await w.printDraw(ORDER, 1));
      draw = `sponsor draw --lot ${made.lotId}`;
    });

    it("is paid with the draw or not at all, and only once", async () => {
      const line = `${draw} --vendor ${w.vendor} --vendor-amount 10,000,000`;
      const { calls, batch } = await w.save(w.spv.address, line);
      expect(batch).to.contain(w.vendor).and.contain("3,808,749");
      await w.pay(w.spv, w.bob.address, 19_000_000);
      await w.spv.execute(calls).catch(() => undefined);
      expect([await made.facility.totalDrawnAssets(), (await w.gains()).vendor]).to.deep.equal([0n, 0]);
      await w.asset.connect(w.bob).transfer(w.spv.address, 19_000_000n * w.unit);
      await w.spv.execute(calls);
      const { text } = await w.run(w.spv.address, `${line} --dry-run`);
      expect(text).to.contain("the vendor is paid nothing").and.not.contain("Pay the vendor");
      expect((await w.gains()).vendor).to.equal(10_000_000);
    });

    it("has no batch saved for a payment that is incomplete, misdirected or too large", async () => {
      for (const [flags, refusal] of [
        [`--vendor ${w.vendor}`, "together"],
        ["--vendor-amount 5", "together"],
        [`--vendor ${w.vendor} --vendor-amount 5 --pay operator`, "without --pay"],
        [`--vendor ${w.vendor} --vendor-amount 0`, "above zero"],
        [`--vendor ${made.address} --vendor-amount 5`, "own address"],
        [`--vendor ${w.vendor} --vendor-amount 30000000`, "Operator_LacksAssets"],
      ]) {
        const { code, text } = await w.run(w.spv.address, `${draw} ${flags} --safe-file refused.json --json`);
        expect([code === 0, text.includes(refusal!)], text).to.deep.equal([false, true]);
      }
      expect(() => w.read("refused.json")).to.throw("ENOENT");
    });

    it("stays a risk: no contract makes the sponsor pay it", async () => {
      await w.command(w.spv, draw);
      await w.command(w.spv, `sponsor start-performing --facility ${made.address}`);
      expect([await made.state(), (await w.gains()).vendor]).to.deep.equal(["Performing", 0]);
    });
  });

  describe("when the second delivery's rent stops after three months, and the first is paid to its end", () => {
    type Made = Awaited<ReturnType<DeliveriesWorld["raise"]>>;
    const CALLABLE = { ...ORDER, callableMonth: 1 };
    let first: Awaited<ReturnType<DeliveriesWorld["finance"]>>;
    let file: Awaited<ReturnType<DeliveriesWorld["printDraw"]>>;
    beforeEach(async () => {
      await w.commit(w.alice, 20_000_000);
      first = await w.finance(await w.printDraw(CALLABLE, 1));
      await w.until(LATE_MONTH);
      file = await w.printDraw(CALLABLE, 2);
    });

    /** Both deliveries in one loan from the second's day on, with the instalments that they would have had apart. */
    function rollUp() {
      const payment = Number(levelPayment(BigInt(DEBT) * w.unit, 950n, 36, 0n)) / Number(w.unit);
      const own = Array.from({ length: 36 }, (_, index) => Math.round(payment / (1 + 0.095 / 12) ** (36 - index)));
      const schedule = own.map((amount, index) => amount + (own[index + LATE_MONTH] ?? 0));
      const principal = String(schedule.reduce((one, other) => one + other));
      const lot = file.lots[0]!;
      const lots = [
        { ...lot, name: "First", ageMonths: LATE_MONTH, lease: { ...lot.lease, months: 36 - LATE_MONTH } },
        lot,
      ];
      return { ...file, lots, classes: [{ principal, coupon: "9.5%", schedule: schedule.map(String) }] };
    }

    /** Plays the facilities to their end. No agent lowers a floor, and the stranger pays 65 % of book value. */
    async function finish(all: (readonly [Made, bigint[]])[]) {
      for (let month = LATE_MONTH + 1; month <= 45; month++) {
        await w.until(month);
        for (const [made, lotIds] of all)
          for (const lotId of lotIds) {
            if ((await made.state()) !== "Enforcement" || !(await made.facility.isPledged(lotId))) continue;
            await w.pass(1);
            if (await accepted(made.facility.auctionPriceAssets(lotId))) await w.bid(made, lotId, 65n);
          }
      }
      for (const [made] of all) await made.claimAll();
      const unpaid = await Promise.all(all.map(async ([made]) => w.whole(await made.facility.claimAssets(0))));
      const { lender, escrow, spv } = await w.gains();
      return { unpaid, lender: lender + escrow, spv };
    }

    it("stays a risk: the lender loses on one facility while the other pays the borrower", async () => {
      const second = await w.finance(file, 3);
      const { unpaid, lender, spv } = await finish([
        [first, [first.lotId]],
        [second, [second.lotId]],
      ]);
      expect(unpaid[1]).to.be.closeTo(2_698_921, 1_000);
      expect(lender).to.be.closeTo(-791_044, 1_000);
      expect(spv).to.be.closeTo(1_062_865, 1_000);
    });

    it("repays the lender if the second facility has rolled up the first", async () => {
      const lotId = await w.deliver(file, 3);
      const both = await w.raise(rollUp(), [first.lotId, lotId]);
      await w.until(LATE_MONTH + 1);
      const budgetAssets = (await both.facility.escrowAssets()) - (await both.facility.reserveTargetAssets());
      const amount = w.whole(budgetAssets - (await first.facility.redemptionAssets())) - 20_000;
      await w.command(w.spv, `operator pledge --lot ${lotId} --facility ${both.address}`);
      const draw = `sponsor draw --lot ${lotId} --amount ${amount}`;
      const { text } = await w.run(w.spv.address, `${draw} --vendor ${w.vendor} --vendor-amount 10000000`);
      expect(text).to.contain("Pay the vendor with the draw on the last one");
      await w.command(w.spv, draw);
      const move = `exit move --from ${first.address} --to ${both.address}`;
      expect((await w.run(w.spv.address, `${move} --dry-run`)).text)
        .to.contain("to the borrower")
        .and.not.contain("Warning");
      for (let round = 0; round < 2; round++) await w.command(w.spv, move);
      await both.claimAll();
      await w.pay(w.spv, w.vendor, 10_000_000);
      expect([await both.state(), await both.facility.lotCount()]).to.deep.equal(["Performing", 2n]);
      const { unpaid, lender } = await finish([
        [first, []],
        [both, [lotId, first.lotId]],
      ]);
      expect(unpaid).to.deep.equal([0, 0]);
      expect(lender).to.be.closeTo(2_305_617, 1_000);
    });
  });
});
