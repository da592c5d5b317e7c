import { readFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { LLTV_WAD, RATE_CURVE_WAD } from "../../server/deploy/parameters.ts";
import { projectRounds } from "../../server/model/leverageRounds.ts";
import { BPS, WAD } from "../../server/protocol/units.ts";

const GUIDE = readFileSync(join(import.meta.dirname, "../../docs/guide/investor.md"), "utf8");
const SECTION = /^## Leverage, in rounds\n([^]*?)^## /m.exec(GUIDE)![1]!;

const readNumber = (pattern: RegExp) => Number(pattern.exec(SECTION.replace(/\s+/g, " "))![1]!.replaceAll(",", ""));
const readBps = (pattern: RegExp) => Math.round(100 * readNumber(pattern));
const toBps = (wad: bigint) => Number((wad * BPS) / WAD);
const writePercent = (bps: number) => `${(bps / 100).toFixed(2)} %`;

describe("the investor's example of leverage", () => {
  const loanBps = readBps(/borrow ([\d.]+) % in each round/);
  const ratesBps = [readBps(/costs ([\d.]+) % while/), readBps(/and ([\d.]+) % when all are/)];

  it("has the limit and the rates of a new deployment", () => {
    expect([loanBps, ...ratesBps, 9_000]).to.deep.equal([LLTV_WAD, ...RATE_CURVE_WAD.slice(1)].map(toBps));
  });

  it("has the model's figures for its assumptions", () => {
    const terms = {
      ownAssets: BigInt(readNumber(/shares of ([\d,]+\d)/)),
      loanBps,
      trancheYieldBps: readBps(/yields ([\d.]+) %/),
      lossBps: { Default: readBps(/lose ([\d.]+) % if/), Downturn: readBps(/([\d.]+) % in the downturn/) },
    };
    const [usual, highest] = ratesBps.map((borrowRateBps) => projectRounds({ ...terms, borrowRateBps }, 3));
    const expected = usual!.map(({ exposureAssets, owedAssets, yieldBps, lossBps }, round) => [
      String(round),
      ...[exposureAssets, owedAssets].map((assets) => assets.toLocaleString("en-US")),
      ...[yieldBps, highest![round]!.yieldBps, lossBps.Default, lossBps.Downturn].map(writePercent),
    ]);
    const rows = SECTION.split("\n").filter((line) => /^\| +\d/.test(line));
    expect(rows.map((line) => line.split(/ *\| */).slice(1, -1))).to.deep.equal(expected);
  });
});
