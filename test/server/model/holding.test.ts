import { expect } from "chai";
import fc from "fast-check";
import {
  acquire,
  costOf,
  dispose,
  openBasis,
  release,
  sharesOf,
  type BasisMethod,
} from "../../../server/model/basis.ts";
import {
  accrueTo,
  bring,
  costIn,
  give,
  interestOf,
  loseTo,
  openHolding,
  outstandingOf,
  post,
  rateOfReturn,
  receive,
  take,
} from "../../../server/model/holding.ts";
import { sum } from "../../../server/protocol/bigints.ts";

const RAY = 10n ** 27n;
const flat = (assets: bigint) => ({ assets, incomeAssets: 0n });

describe("what shares cost", () => {
  const twice = (method: BasisMethod) => {
    const basis = openBasis(method);
    acquire(basis, 100n, 100n);
    acquire(basis, 100n, 80n);
    return basis;
  };

  it("leaves with the oldest shares first, or evenly from all", () => {
    const fifo = twice("fifo");
    expect([dispose(fifo, 150n), costOf(fifo)]).to.deep.equal([140n, 40n]);
    const average = twice("average");
    expect([dispose(average, 150n), costOf(average)]).to.deep.equal([135n, 45n]);
  });

  it("leaves each parcel in proportion to the principal that is repaid or written off", () => {
    const basis = twice("fifo");
    expect(release(basis, 50n, 200n)).to.equal(45n);
    expect(basis.parcels.map(({ costAssets }) => costAssets)).to.deep.equal([75n, 60n]);
    expect(release(basis, 150n, 150n)).to.equal(135n);
  });

  it("has sums that need no parcel, so that a ledger's time grows only with its length", () => {
    const basis = { ...twice("fifo"), parcels: [] };
    expect([sharesOf(basis), costOf(basis)]).to.deep.equal([200n, 180n]);
  });

  it("is conserved: what was added equals what was removed plus what is left", () => {
    const step = fc.record({ isIn: fc.boolean(), shares: fc.bigInt(1n, 10n ** 12n), cost: fc.bigInt(0n, 10n ** 12n) });
    const steps = fc.array(step, { maxLength: 30 });
    fc.assert(
      fc.property(steps, fc.constantFrom<BasisMethod>("fifo", "average"), (given, method) => {
        const basis = openBasis(method);
        let [paid, gone] = [0n, 0n];
        for (const { isIn, shares, cost } of given) {
          if (isIn) {
            acquire(basis, shares, cost);
            paid += cost;
          } else if (sharesOf(basis) > 0n) {
            const most = sharesOf(basis);
            gone += dispose(basis, shares < most ? shares : most);
            if (sharesOf(basis) > 0n) gone += release(basis, cost / 7n, most);
          }
          expect(costOf(basis)).to.equal(paid - gone);
          expect([sharesOf(basis), costOf(basis)]).to.deep.equal([
            sum(basis.parcels.map((one) => one.shares)),
            sum(basis.parcels.map((one) => one.costAssets)),
          ]);
          if (sharesOf(basis) === 0n) expect(costOf(basis)).to.equal(0n);
        }
      }),
      { numRuns: 200 },
    );
  });
});

describe("an account's shares of a class", () => {
  it("earn what accrues while they are there, whether in the account or posted", () => {
    const holding = openHolding("fifo");
    bring(holding, 0n, 1_000n, flat(1_000n));
    post(holding, 400n);
    const first = accrueTo(holding, 10n, { interestRay: RAY / 100n, principalRay: RAY / 10n });
    expect(first).to.include({ interestAssets: 10n, principalAssets: 100n });
    expect([costIn(holding), outstandingOf(holding)]).to.deep.equal([900n, 900n]);
    take(holding, 20n, 500n, flat(440n));
    expect(holding.realisedAssets).to.equal(-10n);
    const second = accrueTo(holding, 30n, { interestRay: (RAY * 3n) / 100n, principalRay: RAY / 10n });
    expect(second).to.include({ interestAssets: 10n, principalAssets: 0n });
    expect(interestOf(holding)).to.equal(20n);
  });

  it("keep fractions of a unit until they are whole", () => {
    const holding = openHolding("fifo");
    bring(holding, 0n, 1n, flat(1n));
    const paid = [1n, 2n, 3n, 4n].map(
      (n) => accrueTo(holding, n, { interestRay: (n * RAY) / 4n, principalRay: 0n }).interestAssets,
    );
    expect(paid).to.deep.equal([0n, 0n, 0n, 1n]);
  });

  it("count accrued interest that was paid for against the interest that comes", () => {
    const holding = openHolding("fifo");
    bring(holding, 0n, 100n, { assets: 95n, incomeAssets: 3n });
    accrueTo(holding, 1n, { interestRay: RAY / 20n, principalRay: 0n });
    expect([interestOf(holding), holding.paidInAssets, costIn(holding)]).to.deep.equal([2n, 98n, 95n]);
  });

  it("lose cost with what is written off", () => {
    const holding = openHolding("fifo");
    bring(holding, 0n, 100n, flat(80n));
    expect(loseTo(holding, RAY / 4n)).to.deep.equal({ lossAssets: 25n, basisAssets: 20n, gainAssets: -20n });
    expect([outstandingOf(holding), holding.realisedAssets]).to.deep.equal([75n, -20n]);
  });

  it("have a yearly rate of all flows and of the value now; shares that move without a price are no payment", () => {
    const year = 31_536_000n;
    const holding = openHolding("fifo");
    bring(holding, 0n, 100n, flat(100n));
    accrueTo(holding, year, { interestRay: RAY / 10n, principalRay: 0n });
    expect(Math.abs(rateOfReturn(holding.flows, 100n, year)! - 0.1)).to.be.below(1e-9);
    expect(rateOfReturn(holding.flows, null, year)).to.equal(null);
    expect(give(holding, 40n, "held")).to.deep.equal({ basisAssets: 40n, gainAssets: 0n });
    expect(holding.flows).to.have.length(2);
    receive(holding, 40n, "posted");
    expect([holding.heldShares, holding.postedShares, costIn(holding)]).to.deep.equal([60n, 40n, 60n]);
  });

  it("realise a premium with each repayment, and all of it with the last, although the rate per share is rounded", () => {
    const holding = openHolding("fifo");
    bring(holding, 0n, 3_000n, flat(3_060n));
    const gains = [RAY / 3n, RAY - 1n].map(
      (principalRay) => accrueTo(holding, 1n, { interestRay: 0n, principalRay }).principal.gainAssets,
    );
    expect([...gains, costIn(holding)]).to.deep.equal([-20n, -41n, 0n]);
  });

  it("have no yearly rate until the money was invested for 180 days on average, or beyond the searched range", () => {
    const young = openHolding("fifo");
    bring(young, 0n, 100n, flat(100n));
    const ageAt = (days: bigint) => days * 86_400n;
    expect(rateOfReturn(young.flows, 99n, ageAt(180n) - 1n), "too young").to.equal(null);
    expect(Math.abs(rateOfReturn(young.flows, 99n, ageAt(180n))! - (0.99 ** (365 / 180) - 1))).to.be.below(1e-9);
    expect(rateOfReturn(young.flows, 10n ** 9n, ageAt(181n)), "no rate").to.equal(null);
    const toppedUp = [...young.flows, { at: Number(ageAt(357n)), assets: -10_000n }];
    expect(rateOfReturn(toppedUp, 10_000n, ageAt(365n)), "most of it is young").to.equal(null);
    take(young, ageAt(8n), 100n, flat(99n));
    expect(rateOfReturn(young.flows, 0n, ageAt(365n)), "sold after a week").to.equal(null);
  });
});
