import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { strFromU8, unzipSync } from "fflate";

import type { DrawsReport } from "../../../server/model/risk/drawsReport.ts";
import { changed, COMMON_END, OWN_TERMS } from "../../drawnDeals.ts";
import { runHere } from "../../worlds/commands.ts";

describe("rackbond deal, on a file with draws", () => {
  let folder: string;
  const run = (...args: string[]) => runHere(folder, {}, ["deal", ...args]);
  const report = (...args: string[]) => run("report", "--paths", "20", ...args);
  const save = (name: string, file: object, changes = {}) =>
    writeFileSync(join(folder, name), JSON.stringify(changed(file, changes)));
  before(() => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-draws-"));
    save("deal.json", COMMON_END, { title: "<b>Order" });
    save("bought.json", OWN_TERMS, { ownership: "purchase", callableMonth: 12 });
  });
  after(() => rmSync(folder, { recursive: true }));

  it("reports on the whole loan, weakest draw first, and then on each draw", async () => {
    const { code, out } = await report("deal.json", "--html", "a.html", "--xlsx", "a.xlsx", "--pdf", "a.pdf");
    expect(code).to.equal(0);
    expect(out.replace(/ +/g, " "))
      .to.match(/All 3 months late\n Cover of the weakest draw 1.31x \(draw 3\) 1.19x \(draw 3\)/)
      .and.contain("Largest debt at 1.25x and 70 % $34,770,000 $31,550,000")
      .and.contain("Draws above their own limit none draw 3, by $700,000")
      .and.contain("Equity of $15,360,000, and prepayments of $5,120,000");
    const html = readFileSync(join(folder, "a.html"), "utf8");
    expect(html.match(/<section>/g)).to.have.length(4);
    expect(html)
      .to.contain("Draw 3 of 3, as planned on 2028-01-01")
      .and.not.match(/<b>|NaN|undefined/);
    const book = strFromU8(unzipSync(readFileSync(join(folder, "a.xlsx")))["xl/workbook.xml"]!);
    expect(book.match(/(?<=<sheet name=")\w+/g)).to.deep.equal(["Draws", "Months"]);
  });

  it("keeps the headings of an ordinary report's tables", async () => {
    expect((await report("deal.json", "--draw", "1")).out).to.match(/Of rent +Basis\n/);
  });

  it("prints one draw's file, whose report has that draw's figures under the same flags", async () => {
    const flags = ["--json", "--target-cover", "1.5x", "--sale-price", "50%"];
    writeFileSync(join(folder, "third.json"), (await run("deal.json", "--draw", "3")).out);
    const own = (await report("third.json", ...flags)).out;
    expect((await report("deal.json", "--draw", "3", ...flags)).out).to.equal(own);
    const { draws } = JSON.parse((await report("deal.json", ...flags)).out) as { draws: DrawsReport };
    const { largestDebt, cover, worstLoss } = draws.planned.deliveries[2]!;
    expect(JSON.parse(own)).to.have.deep.nested.include({
      "keyFigures.largestDebt": largestDebt,
      "keyFigures.cover": cover,
      "worstDefault.loss": worstLoss,
    });
  });

  it("says what lapses, and shows no figure of a late case without draws or with a fault", async () => {
    save("lapse.json", OWN_TERMS, { "draws/lateMonths": 24 });
    save("fault.json", COMMON_END, { "lots/2/lease/prepayment/months": 32 });
    for (const [name, words] of [
      ["lapse.json", "If late, $19,500,000 lapses on 2028-02-01 (draws 1, 2, 3)"],
      ["fault.json", "The late case has no figures: /lots/2/lease/prepayment/months is 32: in draw 3"],
    ] as const) {
      const { code, out } = await report(name, "--xlsx", "b.xlsx");
      expect(code).to.equal(0);
      expect(out)
        .to.contain(words)
        .and.match(/Loss in the worst month +\$[\d,]+ +–/);
    }
  });

  it("says that the trend of hourly prices begins anew with each delivery", async () => {
    save("hourly.json", OWN_TERMS, { "lots/2/lease": { gpuHourRate: "2.60" } });
    const words = "Hourly prices begin as written on each delivery's day";
    expect((await report("hourly.json")).out).to.contain(words);
    expect((await report("deal.json")).out).not.to.contain(words);
  });

  it("checks each draw, and gives the known issues and the call prices of its own facility", async () => {
    const { code, out, said } = await run("--check", "bought.json");
    expect([code, out.match(/, draw \d, in USD/g)!.length]).to.deep.equal([0, 3]);
    expect(out.match(/^Least call prices/gm)).to.have.length(3);
    expect(said).not.to.contain("call prices");
    writeFileSync(join(folder, "second.json"), (await run("bought.json", "--draw", "2")).out);
    const issuesOf = async (name: string) =>
      (JSON.parse((await run(name, "--json")).out) as { knownIssues: number[] }).knownIssues;
    expect(await issuesOf("bought.json")).to.deep.equal(await issuesOf("second.json"));
    expect((await run("bought.json", "--call-prices")).said).to.contain("use --draw N");
    expect((await run("second.json", "--call-prices")).out).to.contain("has these call prices already");
  });

  it("refuses the gap of one draw, and says which", async () => {
    const changes = { ownership: "loan", "classes/0/amortisation": "bullet", "lots/0/lease/unrated": true };
    save("gap.json", OWN_TERMS, changes);
    const { code, out } = await run("--check", "gap.json");
    expect(code).to.equal(1);
    expect(out).to.contain("Refused: Draw 1: The loan has a gap of").and.contain("No facility can be created");
  });

  it("refuses a draw that the file does not have, and a file with a fault", async () => {
    save("plain.json", OWN_TERMS, { draws: undefined });
    save("wrong.json", OWN_TERMS, { "lots/2/gpus": 0 });
    for (const [words, ...args] of [
      ["--draw must be from 1 to 3", "deal.json", "--draw", "4"],
      ["counted from 1", "deal.json", "--draw", "0"],
      ["has no draws", "plain.json", "--draw", "1"],
      ["/lots/2/gpus is 0", "wrong.json", "--draw", "1"],
      ["/lots/2/gpus is 0", "report", "wrong.json"],
    ]) {
      const { code, out, said } = await run(...args);
      expect([code, out]).to.deep.equal([2, ""]);
      expect(said).to.contain(words);
    }
    expect(await run("--check", "wrong.json")).to.include({ code: 1 });
  });
});
