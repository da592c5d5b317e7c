import { expect } from "chai";
import { Command } from "commander";
import { ErrorFragment } from "ethers";
import Fastify from "fastify";

import { errorsOf, gapsIn, INTERNAL_CODES, knownErrors } from "../../scripts/checks/errorCatalogue.ts";
import { errorsPage } from "../../scripts/checks/errorsPage.ts";
import { thrownIn } from "../../scripts/checks/thrownErrors.ts";
import { sendProblem } from "../../server/api/problems.ts";
import { reasonOf } from "../../server/exit/reasons.ts";
import { Refusal } from "../../server/protocol/refusal.ts";
import type { Problem } from "../../server/schemas/api.ts";
import { EXPLANATIONS, explanationOf } from "../../server/wording/refusals/explain.ts";
import { runHere } from "../../scripts/rehearse/runHere.ts";

const errorsIn = (source: string) => errorsOf([], thrownIn("new.ts", source));

describe("errors", () => {
  it("each have a meaning and a remedy", () => {
    const advice =
      "end the message with what to do, such as '; give --lot'. A contract's error, or a refusal with only facts, " +
      "needs a text in server/wording/refusals/explanations. The known verbs are in scripts/checks/errorCatalogue.ts";
    expect(gapsIn(knownErrors()).join("\n"), advice).to.equal("");
  });

  it("are noticed when a new one lacks either", () => {
    expect(gapsIn(errorsOf([ErrorFragment.from("error Lot_New()")], []))).to.deep.equal([
      "Lot_New (contracts) has no message",
    ]);
    for (const [source, gap] of [
      ['demand(isGood, "Lot_New", { lotId })', "Lot_New (new.ts:1) has no message"],
      ['new Failure("Lot_New", `${file}: ${why}`)', "Lot_New (new.ts:1) has no message"],
      [
        'new Failure("Lot_New", `lease ${id} has too few GPUs`)',
        "Lot_New names no remedy: lease {id} has too few GPUs",
      ],
      ['demand(isGood, "Registry_Retired", { en: "It is gone." })', "Registry_Retired names no remedy: It is gone."],
    ] as const)
      expect(gapsIn(errorsIn(source))).to.deep.equal([gap]);
  });

  it("get their text from the place that raises them", () => {
    for (const source of [
      'new HttpProblem(404, "Lot_New", `no lot ${String(lot.id)}; ` + "give another")',
      'const WORDS = { gone: { en: `no lot ${id}; give another` } }; demand(isGood, "Lot_New", WORDS.gone)',
      'const CODE = "Lot_New"; const refused = (why) => new Failure(CODE, `no lot ${id}; ${why}`); refused("give another")',
    ])
      expect(errorsIn(source).map(({ messages }) => messages)).to.deep.equal([["no lot {id}; give another"]]);
    expect(errorsIn('code === "Lot_Old" || ["Lot_A", "Lot_B"].includes(code) || read("DATABASE_URL")')).to.deep.equal(
      [],
    );
  });

  it("are explained only with facts that they carry", () => {
    const unexplained = knownErrors().flatMap(({ code, factLists }) =>
      factLists
        .filter((names) => code in EXPLANATIONS && !names.includes("en"))
        .filter(
          (names) => explanationOf({ code, facts: Object.fromEntries(names.map((name) => [name, 1])) }) === undefined,
        )
        .map((names) => `${code}(${names.join(", ")})`),
    );
    expect(unexplained).to.deep.equal([]);
  });

  it("leave no text behind when they are removed", () => {
    const codes = new Set(knownErrors().map(({ code }) => code));
    expect([...Object.keys(EXPLANATIONS), ...INTERNAL_CODES.keys()].filter((code) => !codes.has(code))).to.deep.equal(
      [],
    );
  });

  it("are all on the page with their selectors, and share a row if they share a message", () => {
    const page = errorsPage();
    const words = new Set(page.split(/\W+/));
    const names = knownErrors().flatMap(({ code, fragments }) => [code, ...fragments.map(({ selector }) => selector)]);
    expect(names.filter((name) => !words.has(name))).to.deep.equal([]);
    expect(page).to.contain("| `Aggregate_DeviceTwice`, `Aggregate_NodeTwice` | The hour's readings count a GPU");
  });

  it("read the same on the page, in the API and in a command", async () => {
    const text = (dueAt: string) => `The next payment date is ${dueAt}. Try again then.`;
    const refusal = new Refusal("Facility_PaymentNotDue", { dueAt: 1_767_225_600 });
    const told = text("2026-01-01 00:00 UTC");
    expect(errorsPage()).to.contain(`| \`Facility_PaymentNotDue\` | ${text("{dueAt}")} | \`0x`);

    const app = Fastify().get("/", (request, reply) => sendProblem(refusal, request, reply));
    expect((await app.inject("/")).json<Problem>().detail).to.equal(`${refusal.message}. ${told}`);
    expect(reasonOf(refusal)).to.equal(`${refusal.message}. ${told}`);

    const refusing = new Command().action(() => Promise.reject(refusal));
    const { said } = await runHere(process.cwd(), {}, [], () => Promise.resolve(refusing));
    expect(said).to.equal(`rackbond: ${refusal.message}\n  ${told}\n`);
  });
});
