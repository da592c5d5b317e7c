import { expect } from "chai";

import { later } from "../../../server/model/dealTerms.ts";
import { isOlderSystem } from "../../../server/protocol/released.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { LOAN, LOT, TRANCHE, withAmendmentStage, type Made } from "./amendmentStage.ts";
import type { CommandWorld } from "./commandWorld.ts";

// What `exit move` says beforehand is compared with what the contracts then do.

const BREACH = /Warning: the successor would break a covenant\. (.*)/g;
const FREE = { minCoverageBps: 0, countries: ["US", "GB"] };

const figureIn = (text: string, pattern: RegExp) => Number(pattern.exec(text)![1]!.replaceAll(",", ""));
const cashIn = (text: string) => figureIn(text, /pays ([\d,.]+) of its cash/);
const surplusIn = (text: string) => figureIn(text, /also gets ([\d,.]+) of the price/);
const breachesIn = (text: string) => [...new Set([...text.matchAll(BREACH)].map(([, one]) => one!))];

for (const isOlder of [false, true])
  describe(`The preview of exit move, on contracts of ${isOlder ? "0.9.0" : "today"}`, function () {
    this.timeout(600_000);
    // Version 0.9.0 has no tables of call prices, and today a callable purchase needs one.
    const asPurchase = { ownership: "purchase", ...(!isOlder && { callPricesBps: [0] }) };
    let w: CommandWorld;
    let lotIds: bigint[];
    const { stateOf, move, breach, successorOf } = withAmendmentStage(
      (...given) => ([w, lotIds] = given),
      undefined,
      {},
      undefined,
      isOlder ? "0.9.0" : undefined,
    );

    /** What the equity can claim of the old facility beyond its part of the price, in tokens. */
    async function readPaidCash({ facility, tokens }: Made, holders: { address: string }[]) {
      const [redeemed] = await facility.queryFilter(facility.filters.Redeemed());
      const [senior] = await facility.queryFilter(facility.filters.ClassRedeemed());
      const { interestAssets, premiumAssets, principalAssets } = senior!.args;
      let assets = interestAssets + premiumAssets + principalAssets - redeemed!.args.priceAssets;
      for (const { address } of holders) assets += await tokens[1]!.claimableAssets(address);
      return Number(assets) / Number(w.unit);
    }

    /** What the price had left after the tranche, in tokens. */
    async function readPaidSurplus({ facility }: Made) {
      const [redeemed] = await facility.queryFilter(facility.filters.Redeemed());
      const [senior] = await facility.queryFilter(facility.filters.ClassRedeemed());
      const { interestAssets, premiumAssets, principalAssets } = senior!.args;
      return Number(redeemed!.args.priceAssets - interestAssets - premiumAssets - principalAssets) / Number(w.unit);
    }

    async function moveTo(old: Made, file: object) {
      const next = await w.raise(file, lotIds);
      const { code, text } = await move(old, next);
      expect(code, text).to.equal(0);
      return { next, text };
    }

    /** A move that is stopped for a breach, and then accepted. */
    async function moveInBreach(old: Made, file: object) {
      const next = await w.raise(file, lotIds);
      expect((await move(old, next)).text).to.match(/traps cash .* anyway, add --accept-breach/);
      expect(await stateOf(next)).to.equal("Raising");
      const { code, text } = await move(old, next, " --accept-breach");
      expect(code, text).to.equal(0);
      return { next, text };
    }

    it("runs on that code", () => {
      expect(isOlderSystem(w.addresses)).to.equal(isOlder);
    });

    describe("names to the cent the cash that the close pays", () => {
      it("to a borrower, before the raise is ended", async () => {
        const old = await breach(LOAN, 6);
        const { text } = await moveTo(old, await successorOf(6, 5_858_000));
        expect(text.split("sent:")[0]).to.match(
          new RegExp(`to the borrower ${w.operator.address}: reserve 308,750.00, trapped cash 427,162.`),
        );
        expect(cashIn(text)).to.be.closeTo(await readPaidCash(old, [w.operator]), 0.01);
      });

      it("after the fees on rent that no payment date has counted", async () => {
        const old = await breach({ ...LOAN, paymentFrequency: "quarterly" }, 5);
        const { text } = await moveTo(old, await successorOf(5, 6_500_000));
        expect(figureIn(text, /less fees of ([\d,]+)/)).to.be.above(100_000);
        expect(cashIn(text)).to.be.closeTo(await readPaidCash(old, [w.operator]), 0.01);
      });

      it("to the investors of a purchase", async () => {
        const old = await breach({ ...LOAN, ...asPurchase }, 6);
        await old.tokens[1]!.connect(w.bob).claim(w.bob);
        const { text } = await moveTo(old, await successorOf(6, 5_858_000, asPurchase));
        expect(text).to.contain("to the holders of its equity: reserve 308,750.00");
        expect(cashIn(text)).to.be.closeTo(await readPaidCash(old, [w.bob]), 0.01);
      });

      it("to a borrower that has sold a part of its equity", async () => {
        const old = await breach(LOAN, 6);
        const equity = old.tokens[1]!.connect(w.operator);
        await equity.transfer(w.bob, (await equity.totalSupply()) / 4n);
        const { text } = await moveTo(old, await successorOf(6, 5_858_000, asPurchase));
        const paid = await readPaidCash(old, [w.operator, w.bob]);
        expect(figureIn(text, /\(([\d,.]+) of it to the borrower/)).to.be.closeTo(paid * 0.75, 0.01);
      });

      it("in each of a Safe's three batches", async () => {
        const safe = await w.newSafe();
        const old = await w.raise(LOAN, lotIds, safe.address);
        const send = async (line: string) => {
          const saved = await w.save(safe.address, line);
          await safe.execute(saved.calls);
          return saved.batch;
        };
        await old.fund();
        await send(`sponsor draw --lot ${lotIds[0]} --pay sponsor`);
        await send(`sponsor start-performing --facility ${old.address}`);
        await w.months(lotIds, 0, 3);
        await old.tokens[1]!.connect(w.operator).claim(w.operator);
        const file = await successorOf(3, 6_500_000, {
          ...asPurchase,
          covenants: { ...FREE, countries: ["GB"] },
        });
        const next = await w.raise(file, lotIds, safe.address);
        await old.facility.connect(w.operator).allowSuccessor(next.address);
        await w.valuation.appraise(old.address, lotIds);
        const line = `exit move --from ${old.address} --to ${next.address} --accept-breach`;
        const batches = [await send(line), await send(line), await send(line)];
        expect([await stateOf(old), await stateOf(next)]).to.deep.equal(["Closed", "Performing"]);
        for (const batch of batches.slice(0, 2)) {
          expect(cashIn(batch)).to.be.closeTo(await readPaidCash(old, [w.operator]), 0.01);
          expect(batch).to.contain("would break a covenant");
        }
        const claimAssets = await old.tokens[1]!.claimableAssets(w.operator);
        expect(cashIn(batches[2]!)).to.be.closeTo(Number(claimAssets) / Number(w.unit), 0.01);
      });
    });

    it("names the equity's part of the price, if it has one", async () => {
      const first = await breach(LOAN, 6);
      const { next, text } = await moveTo(first, await successorOf(6, 5_160_000, { residual: { principal: 736_000 } }));
      expect(text).to.not.contain("of the price");
      await w.months(lotIds, 6, 10);
      const second = await moveTo(next, await successorOf(10, 5_600_000));
      const paid = await readPaidSurplus(next);
      expect(Math.round(paid)).to.be.above(100_000);
      expect(surplusIn(second.text)).to.be.closeTo(paid, 0.01);
    });

    it("takes that part from the stored appraisal, as the contract does", async () => {
      // This lot's book value is above its lease's, and falls with each hour.
      const file = { ...LOAN, lots: [{ ...LOT, cost: "30,000,000" }] };
      const ids = await w.addLots(file);
      const old = await breach(file, 3, ids);
      await old.tokens[1]!.connect(w.operator).transfer(w.bob, 1n);
      await w.valuation.appraise(old.address, ids);
      await w.time.increase(DAY / 2);
      const successor = await successorOf(3, 5_858_000, asPurchase);
      const next = await w.raise({ ...successor, lots: [{ ...successor.lots[0], cost: "30,000,000" }] }, ids);
      const { text } = await move(old, next);
      const paid = await readPaidSurplus(old);
      expect(Math.round(paid)).to.be.above(100_000);
      expect(Math.round(surplusIn(text))).to.be.closeTo(Math.round(paid), 1); // interest runs until the move
    });

    it("takes from that part the fees that the cash does not cover", async () => {
      const fees = [{ name: "Servicer", fixed: "700,000", cap: "1,000" }];
      const file = { ...LOAN, fees, reserveMonths: 0, lots: [{ ...LOT, cost: "30,000,000" }] };
      const ids = await w.addLots(file);
      const old = await breach(file, 3, ids);
      await old.tokens[1]!.connect(w.operator).transfer(w.bob, 1n);
      const successor = await successorOf(3, 5_858_000, asPurchase);
      const next = await w.raise({ ...successor, lots: [{ ...successor.lots[0], cost: "30,000,000" }] }, ids);
      const { text } = await move(old, next);
      const paid = (await readPaidSurplus(old)) + (await readPaidCash(old, [w.operator, w.bob]));
      expect(Math.round((await readPaidSurplus(old)) - paid)).to.be.above(100_000);
      expect(cashIn(text)).to.equal(0);
      expect(Math.round(surplusIn(text))).to.be.closeTo(Math.round(paid), 1);
    });

    describe("warns", () => {
      it("of a country that the successor forbids, before anybody subscribes", async () => {
        const old = await breach(LOAN, 6);
        const file = await successorOf(6, 5_858_000, { lots: [LOT], covenants: LOAN.covenants });
        const next = await w.create(file, lotIds);
        const { code, text } = await move(old, next, " --accept-breach");
        expect([code, breachesIn(text).length], text).to.deep.equal([1, isOlder ? 0 : 1]);
        if (isOlder) expect(text).to.contain("Deployment_NoNewBusiness");
        else expect(text).to.contain("has raised only").and.contain("country").and.contain("pays 735,912.");
      });

      it("of a lot that does not report", async () => {
        const old = await breach(LOAN, 6);
        const { text } = await moveTo(old, await successorOf(6, 5_858_000, { covenants: { countries: ["GB"] } }));
        expect(breachesIn(text).join()).to.match(new RegExp(`^Lot ${lotIds[0]} .*report`));
      });

      for (const [fees, more] of [
        ["the same", {}],
        ["higher", { fees: [{ name: "Agent", collectionsBps: 1_500 }] }],
      ] as const)
        it(`of the loan to value that the keeper then finds, with ${fees} fees`, async () => {
          const old = await breach({ ...LOAN, covenants: FREE }, 15);
          const file = await successorOf(15, 4_400_000, {
            ...more,
            minDscr: "1.1x",
            covenants: { ...FREE, maxLtvBps: 4_000 },
          });
          const { next, text } = await moveInBreach(old, file);
          expect(breachesIn(text), text).to.have.length(1);
          await w.turn();
          expect(await stateOf(next)).to.equal("CashTrap");
          const [shown] = await next.facility.queryFilter(next.facility.filters.LtvShown());
          const value = w.whole(shown!.args.valueAssets);
          expect(figureIn(text, /count for about ([\d,]+)/)).to.be.closeTo(value, 2);
        });

      it("of the debt service cover that the first test then finds", async () => {
        const old = await breach(LOAN, 6);
        const classes = [{ ...TRANCHE, principal: "5,950,000", coupon: "12%" }];
        const { next, text } = await moveInBreach(old, await successorOf(6, 0, { termMonths: 22, classes }));
        expect(breachesIn(text), text).to.have.length(1);
        await w.months(lotIds, 6, 9);
        await w.turnAt(later(w.startAt, 9) + 15 * DAY);
        expect([await stateOf(next), await next.facility.paymentCount()]).to.deep.equal(["CashTrap", 3n]);
        const covers = await Promise.all([0, 1, 2].map((index) => next.facility.coverAt(index)));
        const total = (name: "netAssets" | "serviceAssets") => covers.reduce((all, one) => all + one[name], 0n);
        expect(figureIn(text, /would find ([\d.]+)/)).to.equal(
          Number((total("netAssets") * 100n) / total("serviceAssets")) / 100,
        );
      });

      it("of a raise that covers the price but not the reserve, as the chain then refuses", async () => {
        const old = await breach(LOAN, 4);
        const { text } = await move(old, await w.raise(await successorOf(4, 6_000_000), lotIds));
        expect(text.split("sent:")[0]).to.match(/raises 1\d\d,\d+\.\d+ too little/);
        expect(text).to.contain("Facility_OverEscrow");
      });

      it("of no ratio that is only just met", async () => {
        const old = await breach(LOAN, 6);
        const file = await successorOf(6, 5_858_000, { minDscr: "1.5x", covenants: { ...FREE, maxLtvBps: 7_000 } });
        const { next, text } = await moveTo(old, file);
        expect(text).not.to.contain("Warning");
        await w.months(lotIds, 6, 10);
        expect(await next.facility.queryFilter(next.facility.filters.BreachOpened())).to.deep.equal([]);
      });
    });
  });
