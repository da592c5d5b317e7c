import { expect } from "chai";
import fc from "fast-check";
import { flowOf } from "../../server/readmodel/facility/paymentFlow.ts";
import type { Payment } from "../../server/schemas/facilities.ts";
import { layOut } from "../../web/pages/audit/payout/layout.ts";
import { payeeOf, roundingOf } from "../../web/parts/flow/bands.ts";
import { centsOfDate } from "../../web/parts/flow/cents.ts";

const CENT = 10_000n;
const STEPS = [
  ["Fee", 0],
  ["Fee", 1],
  ["Fee", 2],
  ["Interest", 0],
  ["Interest", 1],
  ["Reserve", 0],
  ["Principal", 0],
  ["Principal", 1],
  ["Trap", 0],
  ["Residual", 2],
] as const;
const sumOf = (amounts: readonly (bigint | undefined)[]) => amounts.reduce<bigint>((sum, one) => sum + (one ?? 0n), 0n);

function paymentOf(amounts: readonly bigint[], recourseAssets = 0n): Payment {
  const steps = STEPS.map(([kind, subjectIndex], stepIndex) => {
    const assets = String(amounts[stepIndex]! + (kind === "Residual" ? recourseAssets : 0n));
    return { kind, subjectIndex, stepIndex, dueAssets: assets, paidAssets: assets };
  });
  const left = { reserveAssets: String(amounts[5]), trappedAssets: String(amounts[8]), principalAssets: "0" };
  return { steps, ...left, recourseAssets: String(recourseAssets) } as Payment;
}

describe("the cents of a payout", () => {
  it("are the same for the senior tranche in its steps and in the debt service", () => {
    const fees = [357_408_000n, 893_520_000n, 23_819_117_706n];
    const amounts = [...fees, 16_033_720_000n, 0n, 92_389_968_000n, 23_383_766_235n, 0n, 0n, 31_210_008_059n];
    const cents = centsOfDate(paymentOf(amounts), 6);
    expect(cents.steps.slice(0, 3)).to.deep.equal([357_410_000n, 893_520_000n, 23_819_110_000n]);
    expect(cents.of("23383766235", ["Principal"], 0)).to.equal(23_383_770_000n);
    expect(cents.of("39417486235", ["Interest", "Principal"])).to.equal(39_417_490_000n);
    expect(cents.of("39417486236", ["Interest", "Principal"])).to.equal(undefined);
  });

  it("are the same from its steps as in its picture, and add up to what was paid out", () => {
    const amount = fc.oneof(fc.constant(0n), fc.bigInt(0n, 5n * CENT));
    fc.assert(
      fc.property(fc.array(amount, { minLength: 12, maxLength: 12 }), (amounts) => {
        const payment = paymentOf(amounts, amounts[10]);
        const books = {
          reserveAssets: amounts[11]! % (amounts[5]! + 1n),
          trappedAssets: 0n,
          refilledAssets: 0n,
          rents: [],
        };
        const flow = flowOf(payment, books);
        const [rounded, cents] = [roundingOf(flow, 6), centsOfDate(payment, 6)];
        const paid = flow.uses.filter((use) => payeeOf(use) !== "facility");
        const paidAssets = sumOf(paid.map(({ assets }) => BigInt(assets)));
        expect([rounded(...paid), sumOf(cents.steps)]).to.deep.equal(Array(2).fill(paidAssets - (paidAssets % CENT)));
        expect(rounded(...flow.uses)).to.equal(rounded(...flow.sources));
        expect(rounded(...paid.filter(({ kind }) => kind === "Fee"))).to.equal(sumOf(cents.steps.slice(0, 3)));
        for (const use of paid.filter(({ classIndex }) => classIndex !== null))
          expect(cents.of(use.assets, [use.kind], use.classIndex!)).to.equal(rounded(use));
      }),
    );
  });
});

describe("the picture of a payout", () => {
  it("keeps its boxes and labels apart and inside, whatever the amounts are", () => {
    const assets = fc.oneof(fc.bigInt(0n, 10n), fc.bigInt(0n, 10n ** 6n));
    const card = fc.record({ assets, height: fc.integer({ min: 98, max: 290 }) });
    const band = fc.record(
      { assets, hasNote: fc.boolean(), classIndex: fc.nat(4) },
      { requiredKeys: ["assets", "hasNote"] },
    );
    fc.assert(
      fc.property(fc.array(card, { maxLength: 4 }), fc.array(band, { maxLength: 20 }), (cards, bands) => {
        const classIndexes = [...new Set(bands.flatMap(({ classIndex }) => classIndex ?? []))].sort((a, b) => a - b);
        const layout = layOut({ cards, bands, classIndexes });
        for (const column of [layout.cards, [layout.pool], layout.labels, layout.boxes]) {
          let bottom = 0;
          for (const { top, height } of column) {
            expect(top).to.be.at.least(bottom - 1e-6);
            bottom = top + height;
          }
          expect(bottom).to.be.at.most(layout.height + 1e-6);
        }
        for (const [place, { classIndex }] of bands.entries()) {
          if (classIndex === undefined) continue;
          const [box, { tops, height }] = [layout.boxes[classIndexes.indexOf(classIndex)]!, layout.outward[place]!];
          expect(tops[2]).to.be.within(box.top, box.top + box.height - height);
        }
      }),
    );
  });
});
