import { expect } from "chai";
import { id } from "ethers";
import { DAY, HOUR } from "../../contracts/capitalStage.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { loan, shipped, template } from "./capitalWorld.ts";
import { lending, show, type World } from "./lendingWorld.ts";
import { marketOf, type Market } from "./marketWorld.ts";

// The moves of known issues 9, 10, 11, 31 and 32, which older deployments still have, on several kinds of deals.
// Amounts are whole tokens, for a claim of 1,000,000. SHOW=1 prints the figures.

const LOT = template().lots[0]!;
const POOL = [
  { ...LOT, name: "large", gpus: 248, cost: "9,687,500" },
  { ...LOT, name: "small", gpus: 8, cost: "312,500", evidenceClass: 1, lease: { ...LOT.lease, lessee: "Other" } },
];
const DEALS = {
  "the template, a purchase": template(),
  "a loan": loan(),
  "a pool of mixed evidence": { ...template(), lots: POOL },
  "h200-japan, in yen": shipped("h200-japan"),
  "xai-2026-balloon": shipped("xai-2026-balloon"),
};

const lapse = async (w: World) => w.registry.renew(4, 2, (await w.time.latest()) + HOUR, id("report"));
const switchOff = async (w: World) => (w.facts.offAt = await w.time.latest());

/** The operator registers other GPUs and then the same ones again. All GPUs go on running. */
async function swapBack(w: World): Promise<void> {
  const { identityRoot } = await w.registry.lot(4);
  for (const root of [id("other"), identityRoot]) await w.registry.connect(w.sponsor).swapDevices(4, root);
}

/** Alice takes everything out. She must get all her shares and all that they earned, for no more than 15 % a year. */
async function expectOnlyInterest(w: World, m: Market, lent: number, lentAt: number): Promise<void> {
  const { shares, lostIncome, repaid } = await m.takeAll();
  const mostInterest = lent * Math.expm1((0.15 * ((await w.time.latest()) - lentAt)) / (365 * DAY));
  show({ lent, interest: repaid - lent });
  expect([shares, lostIncome]).to.deep.equal([m.shares, 0]);
  expect(repaid - lent).to.be.within(0, mostInterest);
}

for (const [name, file] of Object.entries(DEALS))
  describe(`Findings: the old losses of lending, in ${name}`, function () {
    this.timeout(3_600_000);
    const isTemplate = name.includes("template");
    let w: World;
    let m: Market;
    let back: () => Promise<void>;
    before(async () => {
      w = await lending(file, 10);
      m = await marketOf(w);
      back = await w.mark();
    });
    afterEach(() => back());

    it("9: an operator that takes the price away adds nothing to the depositors' loss", async () => {
      const lent = await m.lend();
      await w.fail();
      const again = await w.mark();
      const losses = [];
      for (const move of [() => Promise.resolve(), lapse, ...(isTemplate ? [swapBack, switchOff] : [])]) {
        await move(w);
        await w.passDark(6);
        await w.lowerIndex([170, 150, 140]);
        losses.push(await m.toTheEnd(lent, 40n));
        await again();
      }
      show({ lent, losses });
      // The chain's clock also runs in real time, which moves an auction's price a little.
      for (const lost of losses) expect(lost).to.be.closeTo(losses[0]!, 10);
    });

    it("10: dark days and lapsed evidence after a default cost a borrower only interest", async () => {
      const [lentAt, lent] = [await w.time.latest(), await m.lend()];
      await w.fail();
      await switchOff(w);
      await w.passDark(5);
      await lapse(w);
      await w.wait(2 * DAY);
      expect(await m.isAboveLimit()).to.equal(true);
      await expectOnlyInterest(w, m, lent, lentAt);
    });

    for (const dayCount of isTemplate ? [0, 3, 6] : [0])
      it(`11: nothing is paid out that is borrowed ${dayCount} days after a fire`, async () => {
        expect(await m.showAlive()).to.equal("ok");
        await switchOff(w);
        if (dayCount > 0) await w.passDark(dayCount);
        const had = await w.asset.balanceOf(w.alice);
        expect([await m.ask((await m.limit()) - 1_000), await m.settle()]).to.deep.equal([
          "ok",
          "Market_NotShownAlive",
        ]);
        expect([await m.showAlive(), await m.settle()]).to.deep.equal(["ClassPrice_LotsDown", "Market_NotShownAlive"]);
        await w.wait(6 * DAY);
        expect([await m.settle(), await m.settle()]).to.deep.equal(["ok", "Market_NothingHeld"]);
        expect(await w.asset.balanceOf(w.alice)).to.equal(had);
        expect(await m.leave(w.erin)).to.be.at.least(999_999);
      });

    it("31: a failing lessee that keeps its rating costs depositors nothing, with the index 47 % down", async () => {
      await w.lowerIndex([170, 145, 124, 106]);
      const lent = await m.lendMost();
      await w.fail();
      const lost = await m.toTheEnd(lent, 85n);
      show({ lent, lost });
      expect([lent > 0, lost]).to.deep.equal([true, 0]);
    });

    if (!isTemplate) return;

    it("11: nothing is lent 12 days after a fire", async () => {
      await switchOff(w);
      for (const dayCount of [3, 9]) await w.passDark(dayCount);
      expect(await m.lendMost()).to.equal(0);
    });

    it("31: nor does a lessee that pays 76 % of two invoices, with the index 47 % down", async () => {
      const { leaseId } = w.listings[0]!;
      await w.lowerIndex([170, 145, 124, 106]);
      w.facts.isPaying = false;
      for (const month of [10, 11]) {
        await w.until(Number((await w.leases.periodAt(leaseId, month)).untilAt) + DAY + 2 * HOUR);
        const { assets } = await w.leases.receivable(leaseId, month);
        await w.leases.connect(w.lessees[0]).pay(leaseId, month, (assets * 76n) / 100n);
        await w.wait(12 * DAY);
      }
      await w.wait(18 * DAY);
      const lent = await m.lendMost();
      await w.leases.declareDefault(leaseId, 10);
      const lost = await m.toTheEnd(lent, 85n);
      show({ lent, lost });
      expect([lent > 0, lost]).to.deep.equal([true, 0]);
    });

    it("31: nor does a standstill of 180 days, while the index falls by 36 %", async () => {
      const lent = await m.lend();
      w.facts.isPaying = false;
      await w.months(1);
      await w.facility.standstill(180 * DAY);
      expect(await m.ask(1)).to.equal("ClassPrice_NoLoans");
      for (let day = 0; day < 180; day += 5) {
        w.facts.cents -= 2;
        await w.wait(5 * DAY);
        await accepted(w.leases.declareDefault(w.listings[0]!.leaseId, 10));
      }
      const lost = await m.toTheEnd(lent, 85n);
      show({ lent, lost });
      expect([lent > 0, lost]).to.deep.equal([true, 0]);
    });
  });

describe("Findings: the old losses of lending, where paid rent waits for a half-yearly date", function () {
  this.timeout(3_600_000);
  const lots = [{ ...LOT, lease: { ...LOT.lease, purchase: "1" } }];

  for (const [name, file] of Object.entries({ "a purchase": template(), "a loan": loan() }))
    it(`32: a dip below par costs a borrower only interest, in ${name}`, async () => {
      const w = await lending({ ...file, paymentFrequency: "half-yearly", lots }, 30);
      const m = await marketOf(w);
      const [lentAt, lent] = [await w.time.latest(), await m.lend()];
      await m.run();
      await w.months(5);
      expect(await m.isAboveLimit()).to.equal(true);
      await w.months(2).then(m.sweep);
      expect(await m.debt()).to.equal(0);
      await expectOnlyInterest(w, m, lent, lentAt);
    });
});
