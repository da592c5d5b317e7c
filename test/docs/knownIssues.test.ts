import { expect } from "chai";
import ts from "typescript";
import { ISSUE_DETAILS, type TestName } from "../../scripts/checks/knownIssueDetails.ts";
import { locateTest } from "../../scripts/checks/knownIssuesPage.ts";
import { renewKnownIssues } from "../../scripts/reference.ts";
import { KNOWN_ISSUES } from "../../server/protocol/financing/knownIssues.ts";
import { read } from "../architecture/project.ts";
import { anchors } from "./markdown.ts";
import { STATED_RISKS } from "./statedRisks.ts";

const PAGE = "docs/rules/known-issues.md";
const PINS_A_LOSS = /stated risk|stays a risk/i;

const pages = new Map(read("docs/", ".md").map(({ path, text }) => [path, text]));
const tests = new Map(read("test/", ".test.ts").map(({ path, text }) => [path, text]));
const details = Object.values(ISSUE_DETAILS);
const claims = [...details.flatMap(({ shownBy }) => shownBy), ...Object.values(STATED_RISKS).flat()];

/** The title of each test of a file, after those of its groups, as the source has them. */
function listTitles(text = ""): string[] {
  const titles: string[] = [];
  const visit = (node: ts.Node, outer: string) => {
    const call = ts.isCallExpression(node) ? node : undefined;
    const kind = call?.expression.getText();
    const title = kind === "it" || kind === "describe" ? `${outer} ${call!.arguments[0]!.getText()}` : outer;
    if (kind === "it") titles.push(title);
    ts.forEachChild(node, (child) => visit(child, title));
  };
  visit(ts.createSourceFile("test.ts", text, ts.ScriptTarget.Latest, true), "");
  return titles;
}

describe("the known issues", () => {
  it("stand on their page as `npm run reference` writes them, each number once", () => {
    expect(pages.get(PAGE), "run npm run reference").to.equal(renewKnownIssues(pages.get(PAGE)!));
    expect(KNOWN_ISSUES.map(({ number }) => String(number))).to.have.members(Object.keys(ISSUE_DETAILS));
  });

  it("name functions that exist", () => {
    const sources = read("contracts/", ".sol").filter(({ path }) => !path.includes("/mocks/"));
    const isGone = (place: string) => {
      const [contract, name] = place.split(".");
      return !sources.some(({ path, text }) => path.endsWith(`/${contract}.sol`) && text.includes(`function ${name}(`));
    };
    expect(details.map(({ place }) => place).filter(isGone)).to.deep.equal([]);
  });

  it("and the stated risks name tests that exist", () => {
    const isGone = (name: TestName) =>
      !listTitles(tests.get(locateTest(name))).some((title) => title.includes(name[1]));
    expect([...claims, ...details.flatMap(({ sparedBy = [] }) => sparedBy)].filter(isGone)).to.deep.equal([]);
    expect(details.filter(({ shownBy }) => shownBy.length === 0)).to.deep.equal([]);
  });

  it("spare a deal a high issue only with a test in which the move fails", () => {
    const sparing = KNOWN_ISSUES.filter(
      ({ severity, exposed }) => severity === "high" && typeof exposed === "string" && exposed !== "all deals",
    );
    expect(sparing.filter(({ number }) => !ISSUE_DETAILS[number]!.sparedBy?.length)).to.deep.equal([]);
  });

  it("or the stated risks have every test that pins a loss", () => {
    const pinning = [...tests]
      .filter(([path, text]) => !path.startsWith("test/docs/") && PINS_A_LOSS.test(text))
      .flatMap(([path, text]) => listTitles(text).map((title) => ({ path, title })))
      .filter(({ title }) => PINS_A_LOSS.test(title));
    expect(pinning.length).to.be.above(40);
    const isClaimed = ({ path, title }: (typeof pinning)[number]) =>
      claims.some((name) => locateTest(name) === path && title.includes(name[1]));
    expect(pinning.filter((one) => !isClaimed(one))).to.deep.equal([]);
  });

  it("leave no stated risk without its section of the manual", () => {
    const isLost = (address: string) => {
      const [path = "", anchor] = address.split("#");
      return !pages.has(path) || (anchor !== undefined && !anchors(pages.get(path)!).has(anchor));
    };
    expect(Object.keys(STATED_RISKS).filter(isLost)).to.deep.equal([]);
  });
});
