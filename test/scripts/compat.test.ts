import { expect } from "chai";
import { Command } from "commander";
import { Interface } from "ethers";
import { Type, type TProperties } from "typebox";

import { differences, withoutGone } from "../../scripts/compat/answers.ts";
import { selectUnexplained } from "../../scripts/compat/interface.ts";
import { commitOf } from "../../scripts/compat/older.ts";
import { compareRows } from "../../scripts/compat/rows.ts";
import { abiParts, breaks, commandParts, routeParts, type AbiItem } from "../../scripts/compat/surface.ts";
import type { Description } from "../../scripts/packages/operations.ts";
import { strict } from "../../server/protocol/schemaTypes.ts";

function api(answer: TProperties, body: TProperties = {}): Description {
  const json = (fields: TProperties) => ({ content: { "application/json": { schema: Type.Object(fields, strict) } } });
  const get = { operationId: "getA", requestBody: json(body), responses: { 200: json(answer) } };
  return { paths: { "/a/{id}": { get } } };
}

const textsOf = (found: { text: string }[]) => found.map(({ text }) => text);

describe("the check against an older main", () => {
  const text = Type.String();

  it("takes a version number or a commit, and names the versions that it knows", () => {
    const names = ["0.1.0", "0.2.0", "0.3.0", "1234567", "HEAD~1"];
    expect(names.map(commitOf)).to.deep.equal(["e68f365", "e6c15ad3", "4c1225a6", "1234567", "HEAD~1"]);
    expect(() => commitOf("0.0.9")).to.throw("no commit for version 0.0.9; name one of 0.1.0, 0.2.0, 0.3.0");
  });

  it("finds a flag that is gone or has become required, and lets a new command require its own", () => {
    const older = new Command("r").option("--a").option("--b <n>");
    const today = new Command("r").requiredOption("--b <n>").option("--c");
    today.command("new").requiredOption("--d");
    expect(textsOf(breaks(commandParts(older), commandParts(today)))).to.deep.equal([
      "gone: r --a",
      "now required: r --b VALUE",
    ]);
  });

  it("lets a function's result grow only where older callers still decode it", () => {
    const parts = (line: string) => abiParts("C", JSON.parse(new Interface([line]).formatJson()) as AbiItem[]);
    const cases: [string, string, boolean][] = [
      ["function f() pure returns ((uint8))", "function f() view returns ((uint8,address))", false],
      ["function f() returns ((uint8))", "function f() returns ((address,uint8))", true],
      ["function f() returns ((uint8))", "function f() returns ((uint8,string))", true],
      ["function f() returns ((uint8)[])", "function f() returns ((uint8,address)[])", true],
      ["function f((uint8))", "function f((uint8,address))", true],
      ["function f() view", "function f()", true],
      ["event E(address a)", "event E(address indexed a)", true],
    ];
    for (const [older, today, isBreak] of cases)
      expect(breaks(parts(older), parts(today)).length > 0, today).to.equal(isBreak);
  });

  it("finds a route that gives less or demands more", () => {
    const found = (today: Description) => textsOf(breaks(routeParts(api({ a: text })), routeParts(today)));
    expect(found(api({ a: text, b: text }, { c: Type.Optional(text) }))).to.deep.equal([]);
    expect(found(api({ a: Type.Optional(text) }))).to.deep.equal(["gone: GET /a/{id} 200.a always"]);
    expect(found(api({ a: Type.Integer() }))).to.deep.equal(["gone: GET /a/{id} 200.a: string"]);
    expect(found(api({ a: text }, { c: text }))).to.deep.equal(["now required: GET /a/{id} body.c"]);
  });

  it("finds changed values and items, and lets new fields pass", () => {
    expect(differences({ a: [{ b: "1" }] }, { a: [{ b: "1", c: 2 }] })).to.deep.equal([]);
    expect(differences({ a: ["1"] }, { a: ["2", "3"] })).to.deep.equal(["a.length was 1, is 2", 'a.0 was "1", is "2"']);
  });

  it("lets a Japanese translation change its words, but not its figures", () => {
    const older = { what: { en: "Pay 12.", ja: "12 を支払う" } };
    const found = (what: object) => differences(older, { what: { ...older.what, ...what } }).length;
    expect(
      [{ ja: "12の支払い" }, { ja: "13の支払い" }, { ja: undefined }, { en: "Send 12." }].map(found),
    ).to.deep.equal([0, 1, 1, 1]);
  });

  it("lets a removal pass if no page shows it, or if the changelog has its step", () => {
    const older = new Command("r");
    older.command("buy").option("--fast").option("--hidden");
    older.command("sell").option("--all");
    const today = new Command("r");
    today.command("buy");
    const found = breaks(commandParts(older), commandParts(today));
    expect(textsOf(found)).to.deep.equal(["gone: r buy --fast", "gone: r buy --hidden", "gone: r sell"]);
    const docs = ["Run `r buy`, or\n```sh\nr sell --all --fast\n```\nNothing is --hidden.", "`--hidden`"];
    const left = (changelog: string) => selectUnexplained(found, docs, changelog);
    const both = ["gone: r buy --fast", "gone: r sell"];
    expect(left("")).to.deep.equal(both);
    expect(left("| `buy --fast` | one way | Leave it out. |\n| `sell` | safety | Use `exit`. |")).to.deep.equal([]);
    expect(
      left("| `buy --faster` | one way | Leave it out. |\n| `sell` | safety |   |\nWe removed `sell`."),
    ).to.deep.equal(both);
    expect(left("\n## 0.10.0\n| `sell` | safety | Use `exit`. |")).to.deep.equal(both);
  });

  it("compares an older answer without the routes and fields that today's API does not describe", () => {
    const answers = { "/a/1": { status: 200, mediaType: "application/json", json: { a: "1", b: "2", c: "3" } } };
    const kept = (today: Description) => withoutGone(answers, api({ a: text, b: text }), today)["/a/1"]?.json;
    expect(kept(api({ a: text }))).to.deep.equal({ a: "1", c: "3" });
    expect(kept({ paths: {} })).to.equal(undefined);
  });

  it("finds a restored row with other contents, although the counts are equal", () => {
    expect(
      compareRows(
        "t",
        [{ a: 1 }, { a: 2 }],
        [
          { a: 2, added: 0 },
          { a: 1, added: 0 },
        ],
      ),
    ).to.deep.equal([]);
    expect(compareRows("t", [{ a: 1 }], [{ a: 2 }])).to.deep.equal(["t lost [1]", "t gained [2]"]);
  });
});
