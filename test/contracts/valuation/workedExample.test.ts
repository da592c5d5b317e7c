import { readFileSync } from "node:fs";
import { expect } from "chai";
import { toBeHex } from "ethers";
import { roundFacility, roundStage, usd } from "../roundValues.ts";

const FEE = { payee: toBeHex(1, 20), collectionsBps: 2_000, fixedAssets: usd(1_000), capAssets: usd(1_000_000) };

/** The exit value, the counted debts and the entry value in each row of the manual's table. */
function readRows(): bigint[][] {
  const section = readFileSync("docs/rules/values.md", "utf8").split("### A worked example")[1]!.split("\n#")[0]!;
  const rows = [...section.matchAll(/\| +([\d,]+) \| +([\d,]+) \| +([\d,]+) \|$/gm)];
  return rows.map((row) => row.slice(1).map((cell) => usd(Number(cell.replaceAll(",", "")))));
}

describe("Valuation: the worked example of the manual", () => {
  it("has the figures of each row", async () => {
    const w = await roundFacility(await roundStage(), { fees: [FEE] });
    const dueAt = await w.invoice(0);
    const hardware = await w.lotValue.hardwareOf(w.lotId);
    const worths = [await w.lotValue.appraiseBeforeFixedFees(w.facility, w.asset, [w.lotId]), await w.worth()];
    await w.time.increaseTo(dueAt + 1n);
    worths.push(await w.worth());
    expect(readRows()).to.deep.equal([
      [hardware.exitAssets, 0n, hardware.entryAssets],
      ...worths.map((one) => [one.exitAssets, one.owedAssets, one.entryAssets + one.unpaidAssets]),
    ]);
  });
});
