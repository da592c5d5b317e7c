import { globSync, readFileSync } from "node:fs";
import { expect } from "chai";

const page = readFileSync("docs/rules/audit-scope.md", "utf8");

const NAMED = [...page.matchAll(/^\| `(\S*\}\.sol)`/gm)].flatMap(([, pattern]) => globSync(`contracts/${pattern}`));

const rowsOf = (text: string) =>
  [...text.matchAll(/^\| `(\S*\.sol)` +\| +([\d,]+)/gm)].map(([, pattern, count]) => ({
    // A file that a row names belongs to that row, and not to its folder's.
    files: globSync(`contracts/${pattern}`).filter((path) => !pattern!.includes("*") || !NAMED.includes(path)),
    lineCount: Number(count!.replace(",", "")),
  }));

describe("the scope for an audit", () => {
  it("has every contract once, with line counts that are right to a twentieth", () => {
    const rows = rowsOf(page);
    const shipped = globSync("contracts/**/*.sol").filter((path) => !path.includes("mocks"));
    expect(rows.flatMap(({ files }) => files)).to.have.members(shipped);
    for (const { files, lineCount } of rows) {
      const lines = files.flatMap((path) => readFileSync(path, "utf8").split("\n"));
      const found = lines.filter((line) => !/^\s*(\/\/|$)/.test(line)).length;
      expect(lineCount, files[0]).to.be.closeTo(found, Math.floor(found / 20));
    }
    const total = rowsOf(page.split("### Out of scope")[0]!).reduce((sum, { lineCount }) => sum + lineCount, 0);
    expect(page).to.contain(` ${total.toLocaleString("en-US")} |`);
  });
});
