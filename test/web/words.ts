import { globSync, readFileSync } from "node:fs";
import { expect } from "chai";

import { counted, plural } from "../../server/protocol/plural.ts";

/** The files whose texts the portal shows. */
const TEXTS = [
  "web/**/*.{ts,tsx}",
  "server/actions/**/*.ts",
  "server/cli/dispute/plans.ts",
  "server/model/risk/*.ts",
  "server/protocol/{financing,leasing}/*.ts",
  "server/wording/*.ts",
  "server/wording/refusals/*.ts",
];

const NOUNS =
  "GPU|GPU-hour|GPU-second|amount|board|byte|character|date|day|decimal|device|error|event|file|holder|host|hour|invoice|lease|lot|minute|month|node|order|period|reading|second|step|week|year";
const ADJECTIVES = "(?:(?:active|agreed|key|leased|more|open|other|payment|random|registered|signed) )*";
/** A variable before a plural. Limits, whose names are in capitals, are never 1. */
const FIXED_PLURAL = new RegExp(
  String.raw`\$\{(?![A-Z_]+\})[^{}]*\} ${ADJECTIVES}(?:${NOUNS})s\b|\$\{[^{}]*(?:\bcount|Count|length)\W*\} ${ADJECTIVES}[a-z]{3,}s\b`,
);
const OWN_RULE = /[=!]== 1n? \? (?:["`]\w|"" : "s")|[a-z]\(s\)[ .,]/;

function linesWith(pattern: RegExp): string[] {
  return globSync(TEXTS).flatMap((path) =>
    readFileSync(path, "utf8")
      .split("\n")
      .flatMap((line, index) => (pattern.test(line) ? [`${path}:${index + 1}: ${pattern.exec(line)![0]}`] : [])),
  );
}

describe("the portal's words", () => {
  it("take the singular for exactly one", () => {
    const counts = [0, 1, 1n, "1", 2, "1.0", "1,001"];
    expect(counts.map((count) => counted(count, "lot")).join("; ")).to.equal(
      "0 lots; 1 lot; 1 lot; 1 lot; 2 lots; 1.0 lots; 1,001 lots",
    );
    expect([1, 2].map((count) => plural(count, "is", "are"))).to.deep.equal(["is", "are"]);
  });

  it("get every plural after a count from `counted` or `plural`", () => {
    for (const text of ["${count} errors", "${months} payment dates", "${all.length} widgets"])
      expect(text).to.match(FIXED_PLURAL);
    expect([...linesWith(FIXED_PLURAL), ...linesWith(OWN_RULE)].join("\n")).to.equal("");
  });

  it("are GPU事業者, 証拠レベル and 更新待ち in Japanese", () => {
    expect(linesWith(/運用者|オペレーター|証拠クラス|stale\w*:[^,]*期限切れ/i).join("\n")).to.equal("");
  });
});
