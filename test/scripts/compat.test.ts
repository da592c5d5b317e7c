import { expect } from "chai";
import { Command } from "commander";
import { Interface } from "ethers";
import { Type, type TProperties } from "typebox";

import { differences, misfits } from "../../scripts/compat/answers.ts";
import { commitOf } from "../../scripts/compat/older.ts";
import { abiParts, breaks, commandParts, routeParts, type AbiItem } from "../../scripts/compat/surface.ts";
import type { Description } from "../../scripts/packages/operations.ts";
import { strict } from "../../server/protocol/schemaTypes.ts";

function api(answer: TProperties, body: TProperties = {}): Description {
  const json = (fields: TProperties) => ({ content: { "application/json": { schema: Type.Object(fields, strict) } } });
  const get = { operationId: "getA", requestBody: json(body), responses: { 200: json(answer) } };
  return { paths: { "/a/{id}": { get } } };
}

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
    expect(breaks(commandParts(older), commandParts(today))).to.deep.equal([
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
    const found = (today: Description) => breaks(routeParts(api({ a: text })), routeParts(today));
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

  it("finds answers that the older schemas refuse", () => {
    const found = (status: number, json: unknown) =>
      misfits(api({ a: text }), { "/a/1?b=2": { status, mediaType: "application/json", json } });
    expect(found(200, { a: "1", b: 2 })).to.deep.equal([]);
    expect(found(200, { a: null })).to.have.length(1);
    expect(found(500, { a: "1" })).to.have.length(1);
  });
});
