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
    const text = JSON.stringify(
      fileWith({ ownership: "loan", about: '{"name": 1, "name": \\', lot: { name: "Rack" } }),
    );
    writeFileSync(join(folder, "twice.json"), text.replace('"coupon"', '"c\\u006fupon" : "9%", "coupon"'));
    const fault = '/classes/0/coupon is "8%": is written twice; keep one of them';
    expect((await run("twice.json")).out).to.equal(`${fault}\ntwice.json has 1 fault.\n`);
    expect((await run("report", "twice.json")).said).to.contain(fault);
    writeFileSync(join(folder, "same.json"), text.replace('"coupon"', '"coupon": "8%", "coupon"'));
    expect((await run("same.json")).out).to.contain("same.json has no faults.");
  });

  it("lists the known issues with their notes, which the JSON keeps among the others", async () => {
    const check = async (changes: object, ...flags: string[]) => {
      const file = fileWith({ ownership: "loan", lease: { unrated: true }, ...changes });
      writeFileSync(join(folder, "balloon.json"), JSON.stringify(file));
      return await run("balloon.json", ...flags);
    };
    const large = { senior: { balloon: "600k" }, acceptedGap: "1m" };
    const { code, out } = await check(large);
    expect(code).to.equal(0);
    expect(out).to.match(/^Accepted: This loan has a gap/);
    expect(out)
      .to.match(/^ {2}5 \(high\): .* If the rent stops, whoever pays/m)
      .and.not.contain("Note: If the rent stops");
    const { notes, knownIssues } = JSON.parse((await check(large, "--json")).out) as Record<string, unknown[]>;
    expect(notes!.join()).to.contain("If the rent stops, whoever pays");
    expect(knownIssues).to.include(5);
    const small = await check({ senior: { principal: "200k", balloon: "100k" } });
    expect(small.out, "without that issue").to.contain("Note: If the rent stops, whoever pays");
  });

  it("prints the schema, and ends with 2 without a file to check", async () => {
    expect(JSON.parse((await run("--schema")).out)).to.have.nested.property("properties.paymentFrequency");
    expect([(await run()).code, (await run("--check", "none.json")).code]).to.deep.equal([2, 2]);
  });
});
