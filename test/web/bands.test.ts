import { expect } from "chai";
import type { FlowUse, PaymentFlow } from "../../server/schemas/paymentFlow.ts";
import { bandsOf, layOut, roundingOf } from "../../web/parts/flow/bands.ts";

const use = (kind: FlowUse["kind"], classIndex: number | null, assets: string, unpaidAssets = "0") => ({
  kind,
  classIndex,
  assets,
  unpaidAssets,
});
const lots = Array.from({ length: 100 }, (_, i) => ({ kind: "Lot", lotId: String(i), epoch: "1", assets: "10" }));
const flow = {
  sources: [...lots, { kind: "Reserve", lotId: null, epoch: null, assets: "700" }],
  uses: [use("Fee", null, "1"), use("Interest", 0, "99"), use("Interest", 1, "0", "5"), use("Principal", 0, "1600")],
} as PaymentFlow;

describe("the bands of a payment date", () => {
  it("join the further lots, and the steps of one payee", () => {
    const assetsIn = (name: string) => bandsOf(flow).flatMap(({ column, assets }) => (column === name ? [assets] : []));
    expect(assetsIn("source")).to.deep.equal([10n, 10n, 10n, 10n, 960n, 700n]);
    expect(assetsIn("payee")).to.deep.equal([1n, 1699n, 0n]);
  });

  it("add up to the same cents in each column", () => {
    const rounded = roundingOf(flow, 4);
    for (const bands of Map.groupBy(bandsOf(flow), ({ column }) => column).values())
      expect(bands.reduce((sum, { sources, uses }) => sum + rounded(...sources, ...uses) / 100n, 0n)).to.equal(17n);
  });

  it("are as thick as their money, and leave each label its room", () => {
    const { placed } = layOut(bandsOf(flow));
    for (const [i, band] of placed.entries()) {
      expect(band.height).to.be.closeTo(Number(band.assets) / 10, 1e-9);
      const above = placed[i - 1];
      if (above?.column === band.column)
        expect(band.top + band.height / 2 - above.top - above.height / 2).to.be.above(45);
    }
  });

  it("are placed although a date had no money", () => {
    const { placed } = layOut(bandsOf({ ...flow, sources: [], uses: [use("Interest", 0, "0", "5")] }));
    expect(placed.map(({ top }) => top)).to.deep.equal([23, 23]);
  });
});
