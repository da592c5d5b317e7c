import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { readDealFile } from "../../../server/cli/deploy/facilityDeal.ts";
import { runHere } from "../../worlds/commands.ts";
import { dealWith, fileWith } from "../model/deal/files.ts";

describe("rackbond deal", () => {
  let folder: string;
  const run = (...args: string[]) => runHere(folder, {}, ["deal", ...args]);
  beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), "rackbond-deal-"))));
  afterEach(() => rmSync(folder, { recursive: true }));

  it("writes a template that passes the check without a note, and overwrites nothing", async () => {
    await run("--template", "deal.json");
    const { code, out } = await run("--check", "deal.json");
    expect(code).to.equal(0);
    expect(out).to.contain("36 dates, level payment 208,214.17").and.not.contain("Note");
    expect((await run("--schema", "deal.json")).said).to.contain("it exists");
    expect(readFileSync(join(folder, "deal.json"), "utf8")).to.equal((await run("--template")).out);
  });

  it("warns that a deal began long ago", async () => {
    writeFileSync(join(folder, "old.json"), JSON.stringify(fileWith({ start: "2020-02-01" })));
    expect((await run("--check", "old.json")).said).to.match(/Warning: .*first day, 2020-02-01.*set asOf/);
  });

  it("keeps a file's assumptions from the commands that create a facility", () => {
    writeFileSync(join(folder, "aged.json"), JSON.stringify(fileWith({ lot: { ageMonths: 12 } })));
    expect(readDealFile(join(folder, "aged.json"))).to.deep.equal(dealWith());
  });

  it("lists every fault on a line of its own, or as JSON", async () => {
    writeFileSync(join(folder, "bad.json"), JSON.stringify(fileWith({ termMonths: 0, lot: { country: "Japna" } })));
    const { code, out } = await run("--check", "bad.json");
    expect([code, ...out.trim().split("\n")]).to.deep.equal([
      1,
      "/termMonths is 0: must be a whole number from 1 to 120",
      `/lots/0/country is "Japna": must be a country's name or its two letters, like US`,
      "bad.json has 2 faults.",
    ]);
    expect(JSON.parse((await run("bad.json", "--json")).out)).to.have.nested.property("faults[1].value", "Japna");
  });

  it("refuses a field that is written twice, but not its name in a text or in another object", async () => {
    const text = JSON.stringify(fileWith({ about: '{"name": 1, "name": \\', lot: { name: "Rack" } }));
    writeFileSync(join(folder, "twice.json"), text.replace('"coupon"', '"c\\u006fupon" : "9%", "coupon"'));
    const fault = '/classes/0/coupon is "8%": is written twice; keep one of them';
    expect((await run("twice.json")).out).to.equal(`${fault}\ntwice.json has 1 fault.\n`);
    expect((await run("report", "twice.json")).said).to.contain(fault);
    writeFileSync(join(folder, "same.json"), text.replace('"coupon"', '"coupon": "8%", "coupon"'));
    expect((await run("same.json")).out).to.contain("same.json has no faults.");
  });

  it("lists the known issues with their notes, which the JSON keeps among the others", async () => {
    writeFileSync(join(folder, "floor.json"), JSON.stringify(fileWith({ ownership: "loan" })));
    const { out } = await run("floor.json");
    expect(out).to.match(/^ {2}3 \(high\): A lone bidder sets the price\. In enforcement, a lot's price falls/m);
    expect(out).not.to.contain("Note: In enforcement");
    const { notes, knownIssues } = JSON.parse((await run("--json", "floor.json")).out) as Record<string, unknown[]>;
    expect(notes!.join()).to.contain("In enforcement, a lot's price falls");
    expect(knownIssues!.slice(0, 4)).to.deep.equal([3, 5, 17, 18]);
  });

  it("warns above 50 lots, besides refusing more than a file may have", async () => {
    for (const length of [50, 51]) {
      const lots = Array.from({ length }, () => ({ model: "NVIDIA H200", gpus: 8, country: "US", cost: "300,000" }));
      writeFileSync(join(folder, "large.json"), JSON.stringify(fileWith({ lots })));
      const { code, out, said } = await run("--check", "large.json");
      expect(out).to.contain("1 to 8");
      expect([code, said.includes("With more than 50 lots")]).to.deep.equal([1, length > 50]);
    }
  });

  it("prints the schema, and ends with 2 without a file to check", async () => {
    expect(JSON.parse((await run("--schema")).out)).to.have.nested.property("properties.paymentFrequency");
    expect([(await run()).code, (await run("--check", "none.json")).code]).to.deep.equal([2, 2]);
  });
});
