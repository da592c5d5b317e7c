import { readFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Compile } from "typebox/compile";

import { DEAL_SCHEMA } from "../../../../server/model/deal/fields.ts";
import { dealTemplate } from "../../../../server/model/deal/template.ts";
import { checkDeal, dollarCostOf, parseDeal, rentOf, symbolOf } from "../../../../server/model/dealFile.ts";
import { DEAL_NAMES, readDeal } from "../../../../simulate/deal.ts";
import { dealWith, fileWith, read, type Changes } from "./files.ts";

const textOf = (path: string) => readFileSync(join(import.meta.dirname, "../../../..", path), "utf8");
const faultsOf = (changes: Changes) => checkDeal(fileWith(changes)).map(({ path, rule }) => `${path}: ${rule}`);

/** Copies of a file, each with one value replaced, and the path of that value. */
function spoilt(json: unknown, junk: unknown, path = ""): [string, unknown][] {
  const entries = typeof json === "object" && json !== null ? Object.entries(json) : [];
  const copyWith = (key: string, value: unknown) => Object.assign(structuredClone(json as object), { [key]: value });
  const inner = entries.flatMap(([key, value]) =>
    spoilt(value, junk, `${path}/${key}`).map(([at, changed]): [string, unknown] => [at, copyWith(key, changed)]),
  );
  return [[path || "/", junk], ...inner];
}

describe("a deal file", () => {
  describe("is read as people write", () => {
    it("amounts", () => {
      for (const cost of [
        1_500_000,
        "1,500,000",
        "1.500.000,00",
        "1 500 000",
        "¥1.5m",
        "1,5 million JPY",
        "１５０万円",
      ])
        expect(dealWith({ currency: "yen", lot: { cost } }).lots[0]!.cost, String(cost)).to.equal("1500000");
    });

    it("rates", () => {
      for (const coupon of ["4.5%", "4,50 %", "450bp", "0.045x"])
        expect(dealWith({ senior: { coupon } }).classes[0]!.couponBps, coupon).to.equal(450);
    });

    it("dates", () => {
      for (const start of ["2027/2/1", "1 Feb 2027", "February 1st, 2027", "1.2.2027", "2027年2月1日"])
        expect(dealWith({ start }).startOn, start).to.equal("2027-02-01");
    });

    it("a number with two readings, by the file's other numbers", () => {
      const rentWith = (rent: string, coupon: string) =>
        dealWith({ lease: { rent }, senior: { coupon } }).leases[0]!.rent;
      expect([rentWith("90.000", "4,5%"), rentWith("90,000", "4.5%"), rentWith("90,125", "4,5%")]).to.deep.equal([
        "90000",
        "90000",
        "90.125",
      ]);
      expect(read({ ownership: "purchase", lease: { rent: "90,000", tripleNet: true } }).notes).to.deep.equal([
        "/lots/0/lease/rent: 90,000 is read as 90000.",
      ]);
    });
  });

  describe("has by default", () => {
    it("a funded reserve, covenants and the catalogue's model, each marked as assumed", () => {
      const { content, figures } = read();
      expect([content.reserve, content.residual]).to.deep.equal([
        { target: "24000", initial: "24000" },
        { target: "424000" },
      ]);
      expect(content.covenants).to.deep.include({ maxLtvBps: 12_000, trapDscrBps: 13_500, countries: ["US"] });
      expect(content.lots[0]).to.include({ model: "NVIDIA H200", tdpW: 700 });
      expect(figures).to.deep.include({ path: "/covenants/maxLtvBps", value: 12_000, mark: "A", source: "Default" });
    });

    it("a reserve that rent fills if the classes only pay the cost, with a note", () => {
      const classes = [
        { name: "Class A", principal: "600000", couponBps: 800, amortisation: "level" },
        { name: "Residual", principal: "400000", residual: true },
      ];
      const { content, notes } = read({ classes, reserveMonths: 3 });
      expect([content.reserve, content.residual]).to.deep.equal([
        { target: "12000", initial: "0" },
        { target: "400000" },
      ]);
      expect(notes.join()).to.contain("make /classes/1/principal 412,000");
    });

    it("the default curve, although another lot of the model has its own", () => {
      const [lot] = fileWith().lots;
      const { lots } = dealWith({ lots: [lot, { ...lot, residualBps: ["100%", "70%"] }, { ...lot, model: "B200" }] });
      expect(lots.map(({ residualBps }) => residualBps[1])).to.deep.equal([6_250, 7_000, 6_250]);
    });
  });

  it("of the reference page is h200-japan: a free month, then a tenth less each year", () => {
    const [, example] = /```json\n([^`]*)/.exec(textOf("docs/reference/deal-file.md"))!;
    const deal = parseDeal("page", JSON.parse(example!)).content;
    const { classes, leases, residual, paymentDates } = readDeal("h200-japan").content;
    expect(deal).to.deep.include({ classes, leases, residual, paymentDates });
    const rents = [0, 1, 11, 12, 47].map((month) => rentOf(deal, deal.leases[0]!, month));
    expect(rents).to.deep.equal([0n, 1000n, 1000n, 900n, 729n].map((part) => 380n * 256n * 730n * part * 10n ** 15n));
    expect(dollarCostOf(deal, { cost: "100" })).to.equal(666_667n);
    expect([symbolOf(deal, 1, 7), symbolOf(deal, 2, 8)]).to.deep.equal(["RB7-B", "RB8-RES"]);
  });

  it("fits the JSON Schema and reads the same once it is filled in", () => {
    const schema = Compile(DEAL_SCHEMA);
    const shipped = DEAL_NAMES.map((name): unknown => JSON.parse(textOf(`simulate/deals/${name}.json`)));
    for (const file of [...shipped, dealTemplate("2027-02-01")]) {
      const { content } = parseDeal("file", file);
      expect([schema.Check(file), schema.Check(content)], content.name).to.deep.equal([true, true]);
      expect(parseDeal("again", content).content).to.deep.equal(content);
    }
    for (const bad of [{ colour: 1 }, { termMonths: 0 }, { calendar: "Mars" }, { lots: [{}] }])
      expect(schema.Check(fileWith(bad)), JSON.stringify(bad)).to.equal(false);
  });

  describe("is refused", () => {
    it("with all faults at once, also those between fields", () => {
      const changes = {
        start: "soon",
        lot: { gpus: 0 },
        lease: { freeMonths: 12 },
        residual: { target: "1" },
        colour: 1,
      };
      const paths = ["/start", "/lots/0/gpus", "/lots/0/lease/freeMonths", "/colour", "/residual/target"];
      expect(checkDeal(fileWith(changes)).map(({ path }) => path)).to.deep.equal(paths);
    });

    it("with one fault in words for one spoilt value, wherever it is", () => {
      for (const file of [dealTemplate("2027-02-01"), readDeal("h200-japan").content])
        for (const [path, json] of spoilt(file, null)) {
          const faults = checkDeal(json);
          expect(
            faults.map((fault) => fault.path),
            JSON.stringify(faults),
          ).to.deep.equal([path]);
          expect(faults[0]!.rule).to.match(/^must be [^[\\^]+$/);
        }
    });

    it("however deep or wide it is", () => {
      const deep: unknown = JSON.parse("[".repeat(50_000) + "]".repeat(50_000));
      expect(() => read({ title: deep })).to.throw('/title is [["…"]]: must be a text');
      expect(
        faultsOf({ lot: Object.fromEntries(Array.from({ length: 10_000 }, (_, key) => [key, 1])) }),
      ).to.have.length(1);
    });

    const cases: [Changes, string][] = [
      [{ start: "01/02/2027" }, "/start: could be 2027-01-02 or 2027-02-01"],
      [{ startOn: "2027-02-01" }, "/startOn: is another name of /start"],
      [{ calender: "US" }, "/calender: is not a known field; did you mean calendar?"],
      [
        { senior: { coupon: 5 } },
        "/classes/0/coupon: must be a rate from 0% to 100% in steps of 0.01%, written with its unit",
      ],
      [{ senior: { coupon: "4.125%" } }, "/classes/0/coupon: must be a rate"],
      [{ senior: { coupon: undefined, spread: "2%" } }, "/classes/0/floating: a spread needs its index"],
      [{ senior: { principal: "2m" } }, "/classes/0/principal: the senior tranches raise 2,000,000"],
      [{ senior: { schedule: ["0"] }, termMonths: 1 }, "/classes/0/schedule: must have an entry above zero"],
      [{ lot: { cost: "€1m" } }, "/lots/0/cost: must be in USD"],
      [{ lot: { cost: "1.5m" }, lease: { rent: "9,000" }, minDscr: "1,2x" }, "/lots/0/lease/rent: could be 9000 or 9,"],
      [{ lot: { model: "NVIDIA GH200" } }, "/lots/0/model: must be one of NVIDIA H100"],
      [{ lot: { gridZone: "北".repeat(11) } }, "/lots/0/gridZone: must be a text of 1 to 31 bytes"],
      [{ lease: { rentPerGpuHour: "2" } }, "/lots/0/lease/rentPerGpuHour: cannot stand beside /lots/0/lease/rent"],
      [{ firstPayment: "2027-02-15" }, "/firstPayment: must not be paid before 2027-03-01"],
      [{ paymentDates: ["2027-03-01"], lease: { dueDays: 30 } }, "/paymentDates/0: must not be paid before 2027-04-04"],
      [{ residual: { target: "300k" } }, "900,000 against 1,000,000 + 0; make this 400,000"],
    ];
    for (const [changes, said] of cases)
      it(`for ${JSON.stringify(changes)}`, () => {
        const [fault, ...others] = faultsOf(changes);
        expect(fault).to.contain(said);
        expect(others).to.deep.equal([]);
      });
  });
});
