import { readFileSync, readdirSync } from "node:fs";
import { expect } from "chai";
import { describeKnownIssues, findKnownIssues } from "../../../../server/model/deal/knownIssues.ts";
import { dealTemplate } from "../../../../server/model/deal/template.ts";
import { parseDeal } from "../../../../server/model/dealFile.ts";
import { listOlderExposures, OLDER_ISSUES } from "../../../../server/older/knownIssues.ts";
import { KNOWN_ISSUES, listUses } from "../../../../server/protocol/financing/knownIssues.ts";

const TEMPLATE = dealTemplate("2027-03-01");
const LOT = TEMPLATE.lots[0]!;
const LOAN = { ownership: "loan" };
const HOURLY = [{ ...LOT, lease: { lessee: "My lessee", pricing: "metered", rentPerGpuHour: "2.40" } }];
const UNRATED = { ...LOT.lease, unrated: true };
const CREDITS = { ...UNRATED, sla: [{ availabilityBps: 9_900, creditBps: 1_000 }] };
const BALLOON = { ...LOAN, classes: [{ ...TEMPLATE.classes[0], balloon: "2,000,000" }] };

const listNumbers = (file: unknown) => findKnownIssues(parseDeal("deal", file).content);
const select = (file: unknown, wanted: string) =>
  KNOWN_ISSUES.filter(({ number, severity }) => severity === wanted && listNumbers(file).includes(number)).map(
    ({ number }) => number,
  );

describe("the known issues of a deal file", () => {
  for (const [name, changes, high, assumed] of [
    ["the template", {}, [], [1, 3, 4, 17, 35]],
    ["a callable purchase", { callableMonth: 1 }, [], [1, 3, 4, 15, 17, 35]],
    ["a callable loan", { ...LOAN, callableMonth: 1 }, [], [3, 4, 17]],
    ["a loan on two lots", { ...LOAN, lots: [LOT, LOT] }, [], [1, 3, 4, 17]],
    ["a loan with hourly rent", { ...LOAN, lots: HOURLY }, [], [3, 4, 8, 17]],
    ["a balloon that rated rent covers", BALLOON, [], [3, 4, 17]],
    ["a balloon with an unrated lessee", { ...BALLOON, lots: [{ ...LOT, lease: UNRATED }] }, [5], [3, 4, 17]],
    ["the same with credits", { ...BALLOON, lots: [{ ...LOT, lease: CREDITS }] }, [5, 6], [3, 4, 17]],
    ["a balloon on hourly rent", { ...BALLOON, lots: HOURLY }, [5, 6], [3, 4, 8, 17]],
  ] as const)
    it(`has the high issues ${high.join(" and ") || "none"} for ${name}`, () => {
      const file = { ...TEMPLATE, ...changes };
      expect([select(file, "high"), select(file, "assumed")]).to.deep.equal([high, assumed]);
    });

  it("has no high issue for any sample, and says so", () => {
    for (const name of readdirSync("simulate/deals")) {
      const file: unknown = JSON.parse(readFileSync(`simulate/deals/${name}`, "utf8"));
      expect(select(file, "high"), name).to.deep.equal([]);
      expect(describeKnownIssues(listNumbers(file), {}), name).to.include("  High: none.");
    }
    expect(describeKnownIssues([3, 5], {}).join("\n"))
      .to.contain("5 (high)")
      .and.not.contain("High: none");
  });
});

describe("the known issues of an older deployment's facility", () => {
  const setUp = { isCallable: false, isPool: false, hasUnlistedLease: false, hasCredits: false };
  const listHigh = (numbers: number[]) =>
    OLDER_ISSUES.filter(({ number, severity }) => severity === "high" && numbers.includes(number)).map(
      ({ number }) => number,
    );

  it("stay high, because its agent has no powers", () => {
    expect(listHigh(listOlderExposures({ ...setUp, ownership: "loan" }))).to.deep.equal([3, 5, 17]);
    const worst = { ownership: null, isCallable: true, isPool: true, hasUnlistedLease: true, hasCredits: true };
    expect(listHigh(listOlderExposures(worst))).to.deep.equal([1, 2, 3, 4, 5, 6, 7, 8, 15, 16, 17]);
    expect(Math.max(...listOlderExposures(worst))).to.equal(29);
  });

  it("include those of liquidations, and none of today's loans", () => {
    expect(listUses(OLDER_ISSUES).map(({ numbers }) => numbers)).to.deep.equal([[9, 10, 11, 31, 32], [33]]);
    expect(listUses().map(({ numbers }) => numbers)).to.deep.equal([[38, 39, 40, 41, 42, 43], [33]]);
  });
});
