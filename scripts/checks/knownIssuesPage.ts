import { KNOWN_ISSUES, SEVERITIES, USES, type KnownIssue } from "../../server/protocol/financing/knownIssues.ts";
import { ISSUE_TEXTS } from "../../server/wording/knownIssueTexts.ts";
import { ISSUE_DETAILS, type TestName } from "./knownIssueDetails.ts";

// Writes the issues of docs/rules/known-issues.md, and names their tests.

export const locateTest = ([file]: TestName) => `test/${file}.test.ts`;

/** The files with the tests of all known issues. */
export function listKnownIssueFiles(): string[] {
  const names = Object.values(ISSUE_DETAILS).flatMap(({ shownBy, sparedBy = [] }) => [...shownBy, ...sparedBy]);
  return [...new Set(names.map(locateTest))];
}

function describeIssue({ number, title, exposed }: KnownIssue): string {
  const { place, reason, shownBy } = ISSUE_DETAILS[number]!;
  const { move, bound } = ISSUE_TEXTS[number]!.en;
  const deals = typeof exposed === "string" ? exposed : exposed.map((use) => USES[use].en).join(", ");
  return [
    `### ${number}. ${title.en}\n`,
    `\`${place}\` ([test](../../${locateTest(shownBy[0]!)})). ${move} It stays because ${reason}.`,
    `**Exposed:** ${deals}. **Bound:** ${bound}.\n`,
  ].join("\n");
}

/** The sections of the page, one for each severity. */
export function describeKnownIssues(): string {
  return Object.entries(SEVERITIES)
    .flatMap(([severity, heading]) => [
      `## ${heading.en}\n`,
      ...KNOWN_ISSUES.filter((issue) => issue.severity === severity).map(describeIssue),
    ])
    .join("\n");
}
