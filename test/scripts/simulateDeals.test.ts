import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { DEAL_NAMES, readDeal } from "../../simulate/deal.ts";
import { parseDeal } from "../../server/model/dealFile.ts";
import { assetsOf } from "../../server/model/dealFigures.ts";
import { parseScenario, readScenario, SCENARIO_NAMES } from "../../simulate/scenario.ts";
import { MARKET_SCENARIO } from "../../simulate/spot/scenario.ts";
import { facilityTermsOf } from "../../server/model/dealTerms.ts";
import { ENCODINGS } from "../server/protocol/files/encodings.ts";

const SIMULATE = join(import.meta.dirname, "../../simulate");

/** Reads a file's JSON, for a test to corrupt. */
function jsonOf(folder: string, name: string): Record<string, never> {
  return JSON.parse(readFileSync(join(SIMULATE, folder, `${name}.json`), "utf8")) as Record<string, never>;
}

/** Sets a value by its path, whether or not it is wrapped in a mark. */
function set(json: unknown, path: string, value: unknown): void {
  const keys = path.split("/").slice(1);
  let place = json as Record<string, unknown>;
  for (const key of keys.slice(0, -1)) {
    place = place[key] as Record<string, unknown>;
    if ("mark" in place) place = place["value"] as Record<string, unknown>;
  }
  place[keys.at(-1)!] = value;
}

describe("deals and scenarios of the simulation", () => {
  it("have a step for the reserve only if there is one, as the facility demands", () => {
    const hasStep = (target: string) => {
      const deal = { ...readDeal("xai-2026").content, reserve: { target, initial: "0" } };
      return facilityTermsOf(deal, []).performingSteps.some(({ kind }) => kind === "Reserve");
    };
    expect([hasStep("1"), hasStep("0")]).to.deep.equal([true, false]);
  });

  describe("files", () => {
    it("are those that can be named", () => {
      const names = (folder: string) => readdirSync(join(SIMULATE, folder)).map((file) => file.replace(".json", ""));
      expect(names("deals")).to.have.members([...DEAL_NAMES]);
      expect(names("scenarios")).to.have.members([...SCENARIO_NAMES, MARKET_SCENARIO]);
      for (const name of DEAL_NAMES) expect(readDeal(name).content.name).to.equal(name);
      for (const name of SCENARIO_NAMES) expect(readScenario(name).content.name).to.equal(name);
    });

    // Every number must name its source, except counts, kinds, zeros and the table that `deal --call-prices` writes.
    for (const name of DEAL_NAMES) {
      it(`of ${name} mark every figure with its source`, () => {
        const unmarked: string[] = [];
        const visit = (path: string, json: unknown) => {
          if (typeof json === "object" && json !== null) {
            if ("mark" in json) return;
            for (const [key, value] of Object.entries(json)) visit(`${path}/${key}`, value);
          } else if (/\d/.test(String(json)) && !/^(0|10000)$/.test(String(json))) unmarked.push(path);
        };
        visit("", jsonOf("deals", name));
        const named = /\/(?:lot|startMonth|model|name|title|about|gridZone|callPricesBps\/\d+)$/;
        expect(unmarked.filter((path) => !named.test(path))).to.deep.equal([]);
      });
    }

    it("of xai-2026 say which figures are read and which are assumed", () => {
      const marks = new Map(readDeal("xai-2026").figures.map(({ path, mark }) => [path, mark]));
      expect(marks.get("/classes/0/target")).to.equal("V2");
      expect(marks.get("/covenants/trapDscrBps")).to.equal("V");
      expect(marks.get("/residual/target")).to.equal("D");
      expect(marks.get("/leases/0/rent")).to.equal("A");
    });
  });

  for (const [name, write] of ENCODINGS) {
    it(`are read in ${name}`, () => {
      const text = readFileSync(join(SIMULATE, "deals", "crusoe-2023.json"), "utf8");
      const folder = mkdtempSync(join(tmpdir(), "rackbond-deal-"));
      try {
        const file = join(folder, "deal.json");
        writeFileSync(file, write(text.replaceAll("\n", "\r\n")));
        expect(readDeal(file).content).to.deep.equal(readDeal("crusoe-2023").content);
        writeFileSync(file, write(text.replace('"lots": [', '"lots": [,')));
        const line = text.slice(0, text.indexOf('"lots": [')).split("\n").length;
        expect(() => readDeal(file)).to.throw(`${file}: cannot be read as JSON: line ${line}: this is not JSON`);
      } finally {
        rmSync(folder, { recursive: true });
      }
    });
  }

  describe("terms", () => {
    for (const name of DEAL_NAMES) {
      it(`of ${name} have a funded reserve and a loan-to-value covenant`, () => {
        const { initialReserveAssets, covenants } = facilityTermsOf(readDeal(name).content, ["", ""]);
        expect([initialReserveAssets > 0n, covenants.maxLtvBps > 0n]).to.deep.equal([true, true]);
      });
    }

    it("of equipment-abs have the credit enhancement of each class", () => {
      const { content } = readDeal("equipment-abs");
      const pool = content.lots.reduce((sum, { cost }) => sum + assetsOf(cost), 0n);
      let senior = 0n;
      const enhancements = content.classes.map(({ target }) => {
        senior += assetsOf(target);
        // A class is protected by everything junior to it, and by the reserve of 1 %.
        return Number(((pool - senior + assetsOf(content.reserve.initial)) * 10_000n) / pool) / 100;
      });
      expect(enhancements).to.deep.equal([28.9, 21.85, 16.15, 9.15, 5]);
    });

    it("of ddtl leave what the table of future principal leaves after each year", () => {
      const { content } = readDeal("ddtl");
      const { classes } = facilityTermsOf(content, ["", ""]);
      const [{ scheduledWad, targetAssets }] = classes as [(typeof classes)[0]];
      expect(scheduledWad.at(-1)).to.equal(0n);
      const left = [12, 24, 36, 48, 60, 72].map(
        (date) => (scheduledWad[date - 1]! * targetAssets) / 10n ** 18n / 10n ** 12n,
      );
      const years = [986n, 4218n, 2833n, 1010n, 124n, 2000n];
      let rest = 11_171n;
      // The result may be one unit lower, because a share of 18 decimals is rounded down.
      for (const [index, year] of years.entries()) expect(left[index]).to.be.oneOf([(rest -= year), rest - 1n]);
    });
  });

  describe("refuse by path and value", () => {
    const bad: [path: string, value: unknown, said: string][] = [
      ["/classes/0/couponBps", -1, "/classes/0/couponBps is -1: must be a rate from 0% to 100%"],
      ["/classes/0/couponBps", "950", '/classes/0/couponBps is "950": must be a rate'],
      ["/classes/0/principal", "Later", '/classes/0/principal is "Later": must be one of LevelPay'],
      ["/classes/0/target", "-1", '/classes/0/target is "-1": must be an amount above zero'],
      ["/classes/0/balloon", "3400000000.01", '/classes/0/balloon is "3400000000.01": must not be above the target'],
      ["/classes/0/schedule", ["1"], '/classes/0/schedule is ["1"]: must have no entries'],
      ["/leases/0/lot", 1, "/leases/0/lot is 1: must be below 1"],
      ["/leases/0/dueDays", 92, "/leases/0/dueDays is 92: must be a whole number from 0 to 91"],
      ["/leases/0/startMonth", 1, "/leases/0/startMonth is 1: at least one lease must start in month 0"],
      ["/leases/0/rent", undefined, "/leases/0/rent is missing: a lease with TakeOrPay pricing needs this field"],
      [
        "/leases/0/gpuHourRate",
        "2",
        '/leases/0/gpuHourRate is "2": a lease with TakeOrPay pricing cannot have this field',
      ],
      [
        "/leases/0/sla",
        [{ availabilityBps: 1, creditBps: 1 }],
        "/leases/0/tripleNet is true: is possible only for take-or-pay",
      ],
      ["/startOn", "2026-13-01", '/startOn is "2026-13-01": must be a valid date'],
      [
        "/residual/target",
        "1",
        '/residual/target is "1": the tranches raise less than the cost of the lots and the initial reserve',
      ],
      ["/paymentDates", ["2026-02-30"], '/paymentDates/0 is "2026-02-30": must be a valid date'],
      ["/paymentDates", ["2026-01-01"], "must be 1 to 372 days after 2026-01-01"],
      ["/paymentDates", ["2026-02-02", "2027-02-10"], '/paymentDates/1 is "2027-02-10": must be 1 to 372 days'],
      ["/lots/0/residualBps", [1, 2], "/lots/0/residualBps is [1,2]: must not rise"],
      ["/reserve/initial", "167000001", '/reserve/initial is "167000001": must not be above the target'],
      ["/covenants/amortiseDscrBps", 20_000, "/covenants/amortiseDscrBps is 20000: must not be above trapDscrBps"],
      ["/lots", undefined, "/lots is missing: is required"],
      ["/colour", "red", '/colour is "red": is not a known field'],
      ["/advanceBps", { value: 1, mark: "W", source: "x" }, "/advanceBps is {"],
      ["/advanceBps", { value: 1, mark: "V", source: "" }, "must have the form { value, mark, source }"],
    ];
    for (const [path, value, said] of bad) {
      it(`a deal whose ${path} is ${JSON.stringify(value)}`, () => {
        const json = jsonOf("deals", "xai-2026");
        set(json, path, value);
        const text = JSON.stringify(json);
        expect(() => parseDeal("mine.json", JSON.parse(text)))
          .to.throw("mine.json: ")
          .with.property("message")
          .that.contains(said);
      });
    }

    for (const [path, value, said] of [
      ["/stops", [{ lease: 0, at: 101 }], "/stops/0/at is 101: must be <= 100"],
      ["/meters", [{ from: 5, until: 5 }], "/meters/0/until is 5: must be after from (5)"],
      [
        "/rents",
        [
          { at: 5, bps: 9000 },
          { at: 5, bps: 8000 },
        ],
        "/rents/1/at is 5: must be later than the entry before it",
      ],
      ["/bidBps", undefined, "/bidBps is missing: is required"],
    ] as [string, unknown, string][]) {
      it(`a scenario whose ${path} is ${JSON.stringify(value)}`, () => {
        const json = jsonOf("scenarios", "base");
        set(json, path, value);
        const text = JSON.stringify(json);
        expect(() => parseScenario("mine.json", JSON.parse(text))).to.throw(`mine.json: ${said}`);
      });
    }

    it("a name that is no file, and a file that is no JSON", () => {
      expect(() => readDeal("xai")).to.throw('deal "xai" is not a file, and not one of xai-2026, ');
      expect(() => readScenario("crash")).to.throw('scenario "crash" is not a file, and not one of base, ');
      const page = join(import.meta.dirname, "../../scripts/simulate.ts");
      expect(() => readDeal(page)).to.throw(`${page}: cannot be read as JSON: `);
    });
  });
});
