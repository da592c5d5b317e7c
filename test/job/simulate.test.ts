import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { creditReport } from "../../server/model/risk/report.ts";
import { DEAL_NAMES, readDeal } from "../../simulate/deal.ts";
import type { PathsResult } from "../../simulate/montecarlo.ts";
import type { SimulationResult } from "../../simulate/result.ts";
import { SCENARIO_NAMES } from "../../simulate/scenario.ts";
import { IS_DEEP } from "../deep.ts";
import { openCalmChain } from "./calmDeal.ts";
import { run, type Outcome } from "./simulating.ts";
import { recompute, SMALL_DEAL, type Recomputed } from "./smallDeal.ts";

// Runs the command in its own process, on a small deal under stress. An independent reader then recomputes every
// step of every date from the deal's terms and docs/rules/deal.md, without any of the program's code.

/** `rates` changes nothing in a dollar deal with fixed coupons. The tests of ./deals run it. */
const SCENARIOS = SCENARIO_NAMES.filter((name) => name !== "rates");
/** The other scenarios run only with `--deep`. These two have a breach and its cure, a purchase, and enforcement. */
const USUAL_SCENARIOS = ["default", "outage"] as const;

/** Its reserve pays the interest for long, and its lot loses value so fast that one offer does not meet the bid. */
const IDLE_PURCHASE = {
  name: "idle",
  ownership: "purchase",
  start: "2028-01-01",
  termMonths: 10,
  lots: [
    {
      name: "one",
      model: "H200",
      gpus: 8,
      country: "US",
      cost: "1m",
      residualBps: [10_000, 3_000],
      lease: { rent: "120k" },
    },
  ],
  classes: [{ principal: "800k", coupon: "8%", amortisation: "bullet" }],
  reserveMonths: 6,
};

const sum = (amounts: readonly string[]) => amounts.reduce((total, units) => total + BigInt(units), 0n);

/** Compares each class's loss in a run of the contracts with the report's, to 0.05 % of what the class paid in. */
function expectReportedLosses(deal: string, { scenario, classes }: SimulationResult): void {
  const reported = creditReport(readDeal(deal).content, { paths: 1 }).scenarios.find(({ name }) => name === scenario)!;
  const losses = classes.map(({ loss, raised }) => Number(loss) / Number(raised));
  expect(
    losses.some((loss) => loss > 0.01 && loss < 0.99),
    "a class loses a part of its money",
  ).to.equal(true);
  for (const [index, loss] of losses.entries())
    expect(reported.classes[index]!.loss, `class ${classes[index]!.name}`).to.be.closeTo(loss, 0.0005);
}

describe("npm run simulate", function () {
  this.timeout(1_200_000);
  const folder = mkdtempSync(join(tmpdir(), "rackbond-simulate-"));
  const file = join(folder, "deal.json");
  before(() => writeFileSync(file, JSON.stringify(SMALL_DEAL)));
  after(() => rmSync(folder, { recursive: true, force: true }));

  for (const scenario of IS_DEEP ? SCENARIOS : USUAL_SCENARIOS) {
    context(`scenario ${scenario}`, () => {
      const [csv, html] = [join(folder, `${scenario}.csv`), join(folder, `${scenario}.html`)];
      let outcome: Outcome;
      let result: SimulationResult;
      let second: Recomputed;

      before(async () => {
        outcome = await run(["--deal", file, "--scenario", scenario, "--json", "--csv", csv, "--html", html]);
        result = JSON.parse(outcome.stdout || "{}") as SimulationResult;
        if (outcome.code === 0) second = recompute(result);
      });

      it("exits 0 with JSON alone on standard output, the rest on standard error", () => {
        expect(outcome.code, outcome.stderr).to.equal(0);
        expect(outcome.stdout.trim().split("\n")).to.have.length(1);
        expect(outcome.stderr).to.match(/\d+ of \d+ · \d{4}-\d{2}-01 · \w+ · DSCR/);
      });

      it("says of every step of every date what a second reader computes", () => {
        const said = result.periods.map(({ state, steps }) => ({ state, steps }));
        expect(said).to.deep.equal(second.periods);
      });

      it("pays no step before those above it are whole, and everything that there is", () => {
        for (const { steps } of result.periods) {
          const short = steps.findIndex(({ due, paid }) => due !== paid);
          if (short !== -1) expect(steps.slice(short + 1).every(({ paid }) => paid === "0")).to.equal(true);
        }
      });

      it("conserves cash to the unit on every date", () => {
        for (const { cash } of [...result.periods, result]) {
          const { received, ...places } = cash;
          expect(sum(Object.values(places))).to.equal(BigInt(received));
        }
        expect(result.checks.conserved).to.be.at.least(result.periods.length);
      });

      it("gives each class what its dates paid it", () => {
        for (const [index, one] of result.classes.entries()) {
          const dates = [...result.periods, ...(result.closing === undefined ? [] : [result.closing])];
          const rows = dates.map(({ classes }) => classes[index]!);
          const redeemed = result.scenario === "refinance" && one.kind === "Senior";
          if (!redeemed) expect(sum(rows.map(({ interest }) => interest))).to.equal(BigInt(one.interest));
          if (!redeemed) expect(sum(rows.map(({ principal }) => principal))).to.equal(BigInt(one.principal));
          const booked = BigInt(one.principal) + BigInt(one.outstanding) + BigInt(one.loss);
          if (one.kind === "Senior") expect(booked).to.equal(BigInt(one.raised));
        }
      });

      it("gives the level payment in dollars and cents", () => {
        // $12m at 9 % over 10 months: 12m × r ÷ (1 − (1 + r)^−10)
        const r = 0.09 / 12;
        expect(result.levelPayment).to.equal(((12e6 * r) / (1 - (1 + r) ** -10)).toFixed(2));
      });

      it("writes the same to the table, and a page with charts", () => {
        const rows = readFileSync(csv, "utf8").trim().split("\n").slice(1);
        expect(rows.filter((row) => row.includes(",rent,"))).to.have.length(result.periods.length);
        expect(readFileSync(html, "utf8")).to.contain("</svg>").and.contain(`Scenario ${scenario}.`);
      });

      if (scenario === "default")
        it("has the losses that the credit report predicts", () => expectReportedLosses(file, result));

      it("tells the story of the scenario", () => {
        const story = [...result.periods.flatMap(({ events }) => events), ...(result.closing?.events ?? [])];
        for (const words of STORIES[scenario]) expect(story.join("\n")).to.contain(words);
        expect(result.state).to.equal("Closed");
        if (scenario === "base") expect(story.join("\n")).not.to.match(/breach|CashTrap|EarlyAmortisation|default/);
      });
    });
  }

  it("has the agent sell a purchase's idle lot before any enforcement, with the losses that the report predicts", async () => {
    const purchase = join(folder, "purchase.json");
    writeFileSync(purchase, JSON.stringify(IDLE_PURCHASE));
    const { code, stdout, stderr } = await run(["--deal", purchase, "--scenario", "default", "--json"]);
    expect(code, stderr).to.equal(0);
    const result = JSON.parse(stdout) as SimulationResult;
    const story = result.periods.flatMap(({ events }) => events).join("\n");
    expect(story.split("→ Enforcement")[0]).to.match(/the security agent offers one[^]*one is sold for/);
    expectReportedLosses(purchase, result);
  });

  if (IS_DEEP)
    it("gives the six classes of equipment-abs the losses that the credit report predicts for a default", async () => {
      const { code, stdout, stderr } = await run(["--deal", "equipment-abs", "--scenario", "default", "--json"]);
      expect(code, stderr).to.equal(0);
      expectReportedLosses("equipment-abs", JSON.parse(stdout) as SimulationResult);
    });

  context("a deal with a table of quarterly dates", () => {
    const paymentDates = ["2028-04-03", "2028-07-03"];
    const quarterly = join(folder, "quarterly.json");
    before(() => {
      const senior = {
        ...SMALL_DEAL.classes[1]!,
        principal: "Scheduled",
        months: 2,
        schedule: ["1", "1"],
        target: "6000000",
      };
      // Only the first lease is listed, so its option must repay the residual class. The lot must be worth the price.
      const [listed, metered] = SMALL_DEAL.leases.map((lease) => ({ ...lease, months: 6 }));
      const leases = [{ ...listed, purchase: "14000000" }, metered];
      const deal = {
        ...SMALL_DEAL,
        paymentDates,
        lots: SMALL_DEAL.lots.map((lot) => ({ ...lot, residualBps: [10_000, 10_000] })),
        leases,
        classes: [senior],
        residual: { target: "16000000" },
        paths: { ...SMALL_DEAL.paths, defaultBpsAYear: 0 },
      };
      writeFileSync(quarterly, JSON.stringify(deal));
    });

    it("pays on those days, each time from three months' rent, and its random paths lose nothing", async () => {
      const { code, stdout, stderr } = await run([
        "--deal",
        quarterly,
        "--scenario",
        "base",
        "--paths",
        "50",
        "--json",
      ]);
      expect(code, stderr).to.equal(0);
      const { periods, state, paths } = JSON.parse(stdout) as SimulationResult & { paths: PathsResult };
      expect([periods.map(({ dueOn }) => dueOn), state]).to.deep.equal([paymentDates, "Closed"]);
      // 93 days of interest at 11 % by actual/360, and half of the principal.
      expect(periods[0]!.classes[0]).to.include({ interest: "170500000000", principal: "3000000000000" });
      expect(BigInt(periods[0]!.rent) > 3n * 1_920_000_000_000n).to.equal(true);
      expect(paths.classes[0]!.loss.mean).to.equal(0);
    });
  });

  const unsafe = join(folder, "unsafe.json");
  before(() => writeFileSync(unsafe, JSON.stringify({ ...SMALL_DEAL, auction: { days: 7 } })));

  for (const [args, said] of [
    [["--deal", unsafe], "simulate: the factory would refuse small. An auction of 7 days"],
    [["--deal", "nowhere"], 'simulate: deal "nowhere" is not a file, and not one of xai-2026, '],
    [["--deal", "ddtl", "--scenario", "flood"], 'simulate: scenario "flood" is not a file, and not one of base, '],
    [["--deal", "ddtl", "--paths", "0"], "argument '0' is invalid. must be a whole number from 1 to 1000000."],
    [["--deal", "ddtl", "--paths", "5", "--csv"], "error: with --paths, --csv also needs a --scenario"],
    [["--deal", "ddtl", "--json", "--csv"], "error: --json and --csv both write to standard output; give --csv a file"],
    [[], "error: required option '--deal <name>' not specified"],
  ] as [string[], string][]) {
    it(`ends with 1 and what is wrong: ${args.join(" ").replace(folder, ".")}`, async () => {
      const { code, stdout, stderr } = await run(args);
      expect([code, stdout]).to.deep.equal([1, ""]);
      expect(stderr).to.contain(said);
    });
  }
});

describe("A deal that is shipped, while its lessees pay on time", function () {
  this.timeout(600_000);
  let play: Awaited<ReturnType<typeof openCalmChain>>;
  before(async () => {
    play = await openCalmChain();
  });

  it("xai-2026-balloon misses only its balloon, since the option that would repay it does not pay", async () => {
    const { dates, owedAssets } = await play(readDeal("xai-2026-balloon").content);
    const short = dates.filter(({ steps, dueAssets, paidAssets }) =>
      steps.some(({ kind }, at) => /^(Fee|Interest|Reserve|Principal)$/.test(kind) && paidAssets[at] !== dueAssets[at]),
    );
    expect(short.map(({ index }) => index)).to.deep.equal([59]);
    // The reserve and the last month's surplus pay a quarter of the $795m.
    expect(Number(owedAssets) / 1e12).to.be.within(550, 650);
  });

  for (const name of DEAL_NAMES.filter((one) => one !== "xai-2026-balloon")) {
    it(`${name} pays every class on every date, traps nothing and never amortises early`, async () => {
      const deal = readDeal(name).content;
      const { dates, owedAssets } = await play(deal);
      for (const { index, state, hasMissedInterest, steps, dueAssets, paidAssets } of dates) {
        expect([state, hasMissedInterest], `date ${index}`).to.deep.equal(["Performing", false]);
        for (const [at, { kind, subjectIndex }] of steps.entries()) {
          // A sequential class is due all that there is.
          const isScheduled = kind === "Principal" && deal.classes[subjectIndex]!.principal !== "Sequential";
          if (isScheduled || ["Fee", "Interest", "Reserve"].includes(kind))
            expect(paidAssets[at], `date ${index}, ${kind}`).to.equal(dueAssets[at]);
        }
      }
      expect(owedAssets).to.equal(0n);
    });
  }
});

const STORIES = {
  base: ["first buys one for $2000000.00", "closed"],
  "rent-crash": ["breach: DSCR", "cured: DSCR", "the DSCR is low"],
  default: [
    "first stops paying",
    "first is in default, and its lease ends",
    "→ EarlyAmortisation",
    "the security agent accelerates the loan",
    "→ Enforcement",
    "the security agent offers one",
    "one is sold for",
  ],
  outage: ["first gets a credit for downtime", "breach: coverage of one", "cured: coverage of one"],
  curtailment: [],
  refinance: ["and redeems this one", "redeemed for"],
} as const satisfies Record<(typeof SCENARIOS)[number], readonly string[]>;
