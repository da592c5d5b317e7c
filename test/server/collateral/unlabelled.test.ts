import { expect } from "chai";

import { differencesOf } from "../../../server/cli/monitor/comparison.ts";
import { FORMAT } from "../../../server/monitor/months.ts";
import { useTable } from "../../../server/readmodel/collateral/tables.ts";
import { NO_USE, addRow, type Row } from "../../../server/readmodel/collateral/use.ts";
import type { ValuedLot } from "../../../server/readmodel/collateral/valuation.ts";

/** The allocation and its basis for a lot with these GPU-hours, each as its allocated and its active seconds. */
function allocationOf(hours: readonly (readonly [number, number])[]) {
  const use = { ...NO_USE, owedSec: 3600 * hours.length, meteredSec: 3600 * hours.length };
  const rest = { availableSec: 3600, curtailedSec: 0, energyStartMJ: 0, energyEndMJ: 1, flagsBitmap: 0 };
  for (const [allocatedSec, activeSec] of hours)
    addRow([use], { ...rest, allocatedSec, smActiveMilliSec: 1000 * activeSec } as unknown as Row);
  return useTable([{ lotId: 1n, use, modelName: "H100" } as ValuedLot], use, true).rows[0]!.cells.slice(-3, -1);
}

describe("a monitor's report on allocation", () => {
  const labelled = Array.from({ length: 3 }, () => [3600, 1800] as const);

  it("says that activity contradicts it, even if the lot's sums hide that, and keeps the figure", () => {
    expect(allocationOf([...labelled, [0, 3000]])).to.deep.equal([
      { count: 75, digitCount: 2 },
      "measured; allocation may be too low: activity without a workload label contradicts it in 25 % of the GPU-hours",
    ]);
  });

  it("is no difference for the audit of a month that was saved without that sentence", () => {
    const titles = useTable([], NO_USE, true).columns.map(({ title }) => title);
    const filesOf = (basis: unknown) => ({
      "use.csv": Buffer.from(`${titles.join()}\n1,6,100,50,1,75.00,${String(basis)},H100\n`),
    });
    const [, basis] = allocationOf([...labelled, [0, 3000], [3600, 0], [3600, 0]]);
    expect(basis).to.contain("16.6 %");
    expect(differencesOf(filesOf("measured"), filesOf(basis), FORMAT, () => undefined)).to.deep.equal([]);
  });

  it("does not take the activity of an idle GPU, or a short job between two scrapes, for a contradiction", () => {
    expect(allocationOf([...labelled, [0, 0.19 * 3600], [3500, 3590]])[1]).to.equal("measured");
  });
});
