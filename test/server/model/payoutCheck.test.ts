import { expect } from "chai";

import { checkPayout, type Earnings } from "../../../server/model/payout/check.ts";
import { isDiffering, type Payout } from "../../../server/model/payout/payouts.ts";

// A date at which 100 of rent pay 60 of interest, add 10 to the reserve, and leave 30 for the equity.

const figure = (name: string, modelled: bigint, onChain = modelled) => ({ name, modelled, onChain });
const step = (kind: string, assets: bigint, changes: object = {}) => ({
  step: { kind, subjectIndex: 0 },
  due: figure("dueAssets", assets),
  paid: figure("paidAssets", assets),
  ...changes,
});
const STEPS = [step("Interest", 60n), step("Reserve", 15n), step("Residual", 30n)];
const BOOKS = [figure("reserveAssets", 15n), figure("trappedAssets", 0n)];
const CREDIT = { classIndex: 0, credited: figure("creditedAssets", 60n), figures: [figure("perShareRay", 6n)] };

const payoutOf = (date: object = {}, changes: object = {}) =>
  ({
    date: { cashAssets: 105n, steps: STEPS, figures: BOOKS, isSameList: true, state: {}, differenceCount: 0, ...date },
    isWhole: true,
    rentAssets: 100n,
    accountAssets: 0n,
    reserveAssets: 5n,
    trappedAssets: 0n,
    recourse: figure("paidAssets", 0n),
    shares: [CREDIT],
    ...changes,
  }) as unknown as Payout;

const invoiceOf = (leaseId: bigint, assets: bigint, changes: object = {}) => ({
  leaseId,
  periodIndex: 0,
  kind: "rent",
  terms: { lotId: leaseId },
  figures: [figure("dueAssets", assets)],
  received: figure("receivedAssets", assets),
  ...changes,
});
const earning = (...invoices: object[]) => ({ invoices, incomes: [] }) as unknown as Earnings;
const secondIs = (changes: object) => earning(invoiceOf(1n, 70n), invoiceOf(2n, 30n, changes));

/** The steps that are not checked, and the line of the first difference. */
function findings(payout: Payout, earnings = secondIs({}), isOlder = false): string {
  const { states, first } = checkPayout(payout, earnings, isOlder);
  const open = Object.entries(states).flatMap(([name, state]) => (state === "checked" ? [] : [`${name} ${state}`]));
  return [...open, ...(first === undefined ? [] : [first.key])].join(", ");
}

describe("the check of a payout", () => {
  it("calls all steps checked if all agrees, and counts only what left the facility as paid out", () => {
    expect(findings(payoutOf())).to.equal("");
    const { paidOut, uses } = checkPayout(payoutOf(), secondIs({}), false);
    expect([paidOut.assets, paidOut.modelledAssets, ...uses.map(({ assets }) => assets)]).to.deep.equal([
      90n,
      90n,
      60n,
      10n,
      30n,
    ]);
  });

  it("differs at each step whose payment or amount due is one unit off, in either direction", () => {
    for (const [place, own] of STEPS.entries())
      for (const name of ["paid", "due"] as const)
        for (const off of [1n, -1n]) {
          const steps = STEPS.with(place, { ...own, [name]: { ...own[name], onChain: own[name].onChain + off } });
          expect(findings(payoutOf({ steps }))).to.equal(`payments differs, step ${place}`);
        }
  });

  it("differs at a step that pays nothing on the chain, and shows the sums that differ", () => {
    const payout = payoutOf({ steps: STEPS.with(0, step("Interest", 60n, { paid: figure("paidAssets", 60n, 0n) })) });
    expect(findings(payout)).to.equal("payments differs, step 0");
    expect(checkPayout(payout, secondIs({}), false).paidOut.differences).to.deep.equal([
      figure("paidAssets", 90n, 30n),
    ]);
  });

  it("differs for another list of steps, state, reserve or trapped cash", () => {
    const books = BOOKS.map((own, place) => ({ figures: BOOKS.with(place, { ...own, onChain: own.onChain + 1n }) }));
    for (const date of [{ isSameList: false }, { state: { modelled: "Performing", onChain: "CashTrap" } }, ...books])
      expect(findings(payoutOf(date))).to.equal("payments differs, others");
  });

  it("differs if the operators got another part of the residual", () => {
    for (const recourse of [figure("paidAssets", 1n, 0n), figure("paidAssets", 0n, 1n)]) {
      expect(findings(payoutOf({}, { recourse }))).to.equal("payments differs, Recourse");
      expect(isDiffering(payoutOf({}, { recourse }))).to.equal(true);
    }
  });

  it("differs if any figure of any class differs, and does not call a class without figures checked", () => {
    const second = (figures: object[]) => payoutOf({}, { shares: [CREDIT, { ...CREDIT, classIndex: 1, figures }] });
    const wrong = second([...CREDIT.figures, figure("interestAssets", 1n, 2n)]);
    expect([findings(wrong), isDiffering(wrong)]).to.deep.equal(["shares differs, share 1", true]);
    expect([findings(second([])), isDiffering(second([]))]).to.deep.equal(["shares partly", false]);
    expect(findings(payoutOf({}, { shares: [] }))).to.equal("shares none");
  });

  it("counts a difference of the date only if its events are whole", () => {
    const areDiffering = [true, false].map((isWhole) => isDiffering(payoutOf({ differenceCount: 1 }, { isWhole })));
    expect(areDiffering).to.deep.equal([true, false]);
  });

  it("blames a wrong invoice and not its receipt, also if it is not the first", () => {
    const wrong = {
      figures: [figure("dueAssets", 30n), figure("rateAssets", 1n, 2n)],
      received: figure("receivedAssets", 29n, 30n),
    };
    expect(findings(payoutOf(), secondIs(wrong))).to.equal("invoices differs, rent unchecked, invoice 2 0");
    expect(findings(payoutOf(), secondIs({ received: wrong.received }))).to.equal("rent differs, invoice 2 0");
  });

  it("does not call rent checked that no invoice explains, and differs if less was booked", () => {
    expect(findings(payoutOf({ cashAssets: 106n }, { rentAssets: 101n }))).to.equal("invoices partly, rent partly");
    expect(findings(payoutOf({ cashAssets: 104n }, { rentAssets: 99n }))).to.equal("rent differs, rent");
    expect(findings(payoutOf(), earning())).to.equal("invoices unchecked, rent unchecked");
    expect(findings(payoutOf(), secondIs({ figures: [] }))).to.equal("invoices partly");
    expect(findings(payoutOf({ cashAssets: 106n }))).to.equal("invoices partly");
  });

  it("takes a fee for rent only in an older facility", () => {
    expect(findings(payoutOf(), secondIs({ kind: "fee" }), true)).to.equal("");
    expect(findings(payoutOf(), secondIs({ kind: "fee" }))).to.equal("invoices partly, rent partly");
  });

  it("calls no invoice checked if only the reserve and the trapped cash have paid", () => {
    const payout = payoutOf({}, { rentAssets: 0n, reserveAssets: 98n, trappedAssets: 7n });
    expect(findings(payout, earning())).to.equal("invoices none, rent none");
  });

  it("needs no invoice for money from the reserve or the trapped cash", () => {
    const payout = payoutOf({ cashAssets: 127n }, { reserveAssets: 20n, trappedAssets: 7n });
    expect(findings(payout)).to.equal("");
    const drawn = checkPayout(payout, secondIs({}), false).sources.slice(2);
    expect(drawn.map(({ kind, assets }) => `${kind} ${assets}`)).to.deep.equal(["reserve 5", "trap 7"]);
  });
});
