import { expect } from "chai";

import { dealTemplate } from "../../server/model/deal/template.ts";
import { later } from "../../server/model/dealTerms.ts";
import { contractsAt } from "../../server/protocol/contracts.ts";
import type { Deployment } from "../../server/protocol/deployment.ts";
import { DAY } from "../contracts/facilityWorld.ts";
import { IN_YEN, TEMPLATE, lotOf, withWorld, type CommandWorld } from "../findings/facility/commandWorld.ts";
import { payHeldLoan } from "../worlds/heldLoans.ts";

// The real commands on a loan with three lots and two senior tranches, in dollars and in yen. Each preview is
// compared with the balances afterwards. Commands of several transactions are also stopped after each, and run again.

const poolOf = (perDollar: number, more: object, file = TEMPLATE) => ({
  ...file,
  ...(perDollar > 1 && IN_YEN),
  lots: [160, 88, 8].map((gpus) => lotOf(gpus, perDollar)),
  classes: [
    { ...TEMPLATE.classes[0]!, principal: String(4_500_000 * perDollar), callPremiumBps: "2%" },
    { ...TEMPLATE.classes[0]!, name: "B", coupon: "13%", principal: String(1_500_000 * perDollar) },
  ],
  minDscr: "1.1x",
  ...more,
});

describe("Commands played to their end", () => {
  for (const perDollar of [1, 150])
    describe(`in ${perDollar === 1 ? "dollars" : "yen"}`, function () {
      this.timeout(1_800_000);
      type Party = CommandWorld["admin"];
      let w: CommandWorld;
      let loan: Awaited<ReturnType<CommandWorld["raise"]>>;
      withWorld(async (world) => {
        w = world;
        const file = poolOf(perDollar, { ownership: "loan", callableMonth: 3 });
        loan = await w.raise(file, await w.addLots(file));
        await loan.perform();
        await w.months(loan.lotIds, 0, 4);
      });
      const successor = (ownership: string) =>
        w.raise(
          poolOf(perDollar, { ownership, termMonths: 32, reserveMonths: 3 }, dealTemplate("2027-06-08")),
          loan.lotIds,
        );
      const wait = async (dayCount: number) => w.turnAt((await w.time.latest()) + dayCount * DAY);
      const some = (dollars: number) => dollars * perDollar;

      /** Runs a command, and compares an amount of its preview with the change of the party's cash. */
      async function expectMoved(by: Party, line: string, name: string, sign: 1 | -1) {
        const had = await loan.cashOf(by);
        const json = JSON.parse((await w.done(by, `${line} --json`)).out) as { preview?: object };
        const shown = sign * loan.whole(BigInt(({ ...json, ...json.preview } as Record<string, string>)[name]!));
        expect(shown, line).not.to.equal(0);
        expect((await loan.cashOf(by)) - had, line).to.be.closeTo(shown, 20 * perDollar);
      }

      /** The party ends with the same money, wherever the command was stopped before it was run again. */
      async function expectResumed(by: Party, line: string, stepCount: number, result = () => loan.cashOf(by)) {
        const start = await w.mark();
        const results = [];
        for (let count = stepCount; count > 0; count--) {
          await start.restore();
          w.cut.leftCount = count === stepCount ? Infinity : count;
          expect((await w.run(by, line)).code, `${line}, after ${count}`).to.equal(count === stepCount ? 0 : 1);
          w.cut.leftCount = Infinity;
          await w.run(by, line);
          results.push(await result());
        }
        for (const one of results) expect(one, line).to.be.closeTo(results[0]!, 2 * perDollar);
      }

      it("a payoff", async () => {
        const line = `workout pay-off --facility ${loan.address}`;
        const start = await w.mark();
        await expectMoved(w.operator, line, "priceAssets", -1);
        await start.restore();
        await expectResumed(w.operator, line, 2);
      });

      it("a move to a purchase, which pays its whole price", async () => {
        const next = await successor("purchase");
        const line = `exit move --from ${loan.address} --to ${next.address} --yes`;
        await expectResumed(w.operator, line, 4, async () =>
          loan.whole(await next.facility.claimableAssets(w.operator)),
        );
        expect(loan.whole(await next.facility.totalDrawnAssets())).to.equal(some(10_000_000));
        expect([await next.facility.state(), await loan.facility.state()]).to.deep.equal([2n, 6n]);
      });

      it("a move to a loan, which borrows only the price", async () => {
        const next = await successor("loan");
        const priceAssets = await loan.facility.redemptionAssets();
        await w.done(w.operator, `exit move --from ${loan.address} --to ${next.address} --yes`);
        expect(loan.whole(await next.facility.totalDrawnAssets())).to.be.closeTo(loan.whole(priceAssets), some(600));
      });

      it("a late invoice, a lost lot, an auction and a payoff in enforcement", async () => {
        const [large, , small] = loan.lotIds;
        const leaseId = await w.leases.leaseOf(large!);
        await w.yen.connect(w.lessee).approve(w.leases, 0);
        await w.asset.connect(w.lessee).approve(w.leases, 0);
        await w.turnAt(later(w.startAt, 5) + 5 * DAY);
        await w.time.increase(15 * DAY);
        const unpaid = await w.mark();
        await expectResumed(w.lessee, `lessee pay --lease ${leaseId}`, 2);
        expect((await w.leases.lease(leaseId)).status.owedAssets).to.equal(0n);
        await unpaid.restore();
        await wait(1);
        await loan.facility.declareCoverage(small!, (Math.floor((await w.time.latest()) / DAY) - 2) * DAY);
        await w.done(w.admin, `staff give-roles --facility ${loan.address}`);
        await w.done(w.admin, `workout release-lost --lot ${small}`);
        await w.time.increase(7 * DAY);
        await w.asset.mint(w.admin, 10n ** 14n);
        await expectMoved(w.admin, `workout release-lost --lot ${small}`, "priceAssets", -1);
        while ((await loan.facility.state()) !== 5n) await wait(30);
        await wait(2);
        const offered = await w.mark();
        await expectMoved(w.stranger, `operator buy --lot ${large}`, "priceAssets", -1);
        await offered.restore();
        await expectResumed(w.operator, `workout pay-off --facility ${loan.address}`, 2);
        for (let count = 0; count < 3; count++) await wait(20);
        for (const index of loan.tokens.keys()) expect(await loan.facility.claimAssets(index)).to.equal(0n);
      });

      it("a loan against shares, and the way out", async () => {
        await expectMoved(w.stranger, `invest lend --amount ${some(1_000_000)}`, "movedAssets", -1);
        await w.done(w.alice, `invest post-collateral --shares ${some(1_000_000)}`);
        const had = await loan.cashOf(w.alice);
        await w.done(w.alice, `invest borrow --amount ${some(400_000)}`);
        expect(await loan.cashOf(w.alice), "the money is held").to.equal(had);
        const borrowed = await w.mark();
        await expectResumed(w.alice, "invest repay --amount all", 2);
        await borrowed.restore();
        const { addresses, facilities } = JSON.parse(w.read("deployment.json")) as Deployment;
        await payHeldLoan(contractsAt(addresses, w.alice), facilities.at(-1)!.markets[0]!, w.alice.address);
        await w.months(loan.lotIds, 4, 5);
        await expectResumed(w.alice, "exit close --yes", 3);
        await borrowed.restore();
        await w.done(w.alice, "invest repay --amount all");
        await expectMoved(w.stranger, "invest withdraw --amount all", "movedAssets", 1);
      });

      it("a sale by an order file, and a claim", async () => {
        const order = `invest order --class 1 --side sell --shares ${some(100_000)} --price-per-share 0.90 --with-accrued`;
        await w.done(w.alice, order);
        const fill = `invest fill --order order.json --side buy --class 1 --shares ${some(100_000)} --limit-price 0.90`;
        await expectMoved(w.bob, fill, "paidAssets", -1);
        await expectMoved(w.alice, "invest claim --class 1", "gotAssets", 1);
      });

      if (perDollar === 1)
        it("a bond", async () => {
          await w.done(w.operator, "operator unbond --lot 1");
          await wait(40);
          await expectMoved(w.operator, "operator unbond --lot 1", "assets", 1);
        });
    });
});
