import { readFileSync } from "node:fs";
import { registerHooks } from "node:module";

import { expect } from "chai";
import { createElement, type ReactNode } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import ts from "typescript";

import { MONEY_STEPS } from "../../server/model/payout/check.ts";
import { OLDER_RENT_RULES } from "../../server/older/rent.ts";
import { replaceModules } from "./hooks.ts";

// The page, its headline and its steps are drawn as they are. The results of the replay, the check and the sample are given.

const payoutOf = (index: number, differenceCount = 0, isWhole = true) => {
  return { date: { index, dueAt: 0n, differenceCount }, isWhole, recourse: {}, shares: [] };
};
const replayedOf = (payouts: ReturnType<typeof payoutOf>[], differenceCount = 0) => ({
  replayed: { data: { payouts, dates: payouts.map(({ date }) => date), differenceCount } },
});
const USUAL = {
  search: "",
  facility: { address: "0xa", name: "A", paymentCount: 2, asset: "0xc", assetDecimalCount: 2, isOlder: false },
  ...replayedOf([payoutOf(0), payoutOf(1)]),
  earnings: { data: {} } as object,
  states: {},
  check: {},
  spans: [{ lotId: 1n }],
  sample: {},
};
const CHECK = {
  payout: payoutOf(1),
  sources: [{ invoice: { rent: {} } }],
  rent: { assets: 5n },
  paidOut: { assets: 5n, differences: [] },
};
const CHECKED = Object.fromEntries(MONEY_STEPS.map((step) => [step, "checked"]));

type Props = Record<string, ReactNode>;
const nothing = () => null;
const toned = ({ tone, title, detail, children }: Props) =>
  createElement("output", null, tone, ": ", title, detail && ". ", detail, children);

describe("portal: what the page of a payout calls checked", () => {
  let given = USUAL;
  let Page: () => ReactNode;
  let loadEarnings: () => Promise<{ invoices: unknown }>;

  before(async () => {
    const wording = replaceModules({ "/language.tsx": { inBoth: (words: object) => words } });
    const words = import(import.meta.resolve("../../web/pages/audit/payout/payoutWords.ts"));
    const { payoutWords } = (await words.finally(() => wording.deregister())) as { payoutWords: { en: object } };
    const checkOf = () => ({ ...CHECK, states: { ...CHECKED, ...given.states }, ...given.check });
    const replaced = replaceModules({
      "@mantine/core": { Select: nothing, Button: nothing },
      wouter: { Link: nothing, useSearchParams: () => [new URLSearchParams(given.search)] },
      "/api.tsx": { fetchAnswer: () => ({}), useWholeList: () => ({ data: [given.facility] }) },
      "/language.tsx": { useLanguage: () => ({ language: "en" }), useWords: () => payoutWords.en },
      "/computed.ts": {
        useSettled([name]: string[], load: typeof loadEarnings) {
          if (name === "payout earnings") loadEarnings = load;
          return { payouts: given.replayed, "payout earnings": given.earnings }[name!] ?? {};
        },
      },
      "/check.ts": { MONEY_STEPS, checkPayout: checkOf },
      "/invoices.ts": { checkInvoices: (_: object, ...rest: unknown[]) => rest },
      "/useSample.ts": {
        SAMPLE_COUNT: 30,
        spansOf: () => given.spans,
        useSample: () => ({ broken: [], hours: [], provenCount: 0, drawnCount: 30, totalCount: 99n, ...given.sample }),
      },
      "/texts.tsx": {
        centsOfCheck: nothing,
        PayoutContext: ({ children }: Props) => children,
        usePayout: () => ({
          check: checkOf(),
          facility: given.facility,
          words: payoutWords.en,
          money: String,
          count: String,
          figureName: String,
          sides: ({ onChain, modelled }: Props) => [onChain, modelled],
        }),
      },
      "/Verdict.tsx": {
        Verdict: toned,
        Equation: ({ left, sign, right }: Record<string, Props>) =>
          ` ${[left!["label"], left!["figure"], sign, right!["figure"]].map(String).join(" ")}`,
      },
      "/Notice.tsx": { Notice: toned },
      "/States.tsx": {
        Answered: ({ children }: { children: () => ReactNode }) => children(),
        Empty: ({ title }: Props) => toned({ tone: "empty", title }),
        Loading: () => toned({ tone: "loading" }),
        Problem: nothing,
      },
      "/MoneyPicture.tsx": { useMoneyPicture: () => ({}) },
      "/Hardware.tsx": { Lots: nothing, Reports: nothing },
      "/evidence.ts": { readPath: nothing },
      "/payout.css": {},
      ...Object.fromEntries(
        ["Glyph", "PageHead", "Lines", "Rest"].map((name) => [`/${name}.tsx`, { [name]: nothing }]),
      ),
    });
    const compiling = registerHooks({
      load(url, context, next) {
        if (!url.endsWith(".tsx")) return next(url, context);
        const compilerOptions = { jsx: ts.JsxEmit.ReactJSX, target: ts.ScriptTarget.ESNext };
        const { outputText } = ts.transpileModule(readFileSync(new URL(url), "utf8"), { compilerOptions });
        return { format: "module", source: outputText, shortCircuit: true };
      },
    });
    const loading = import(import.meta.resolve("../../web/pages/audit/payout/PayoutPage.tsx"));
    const loaded: unknown = await loading.finally(() => [replaced, compiling].forEach((hooks) => hooks.deregister()));
    Page = (loaded as { default: typeof Page }).default;
  });

  /** The page's findings, and then the state of each step. */
  function drawn(changes: object) {
    given = { ...USUAL, ...changes };
    const html = renderToStaticMarkup(createElement(Page));
    const all = (pattern: RegExp) => [...html.matchAll(pattern)].map(([, found]) => found);
    return { html, findings: all(/<output>(.*?)<\/output>/g).join(" | "), steps: all(/data-state="(\w+)"/g).join(" ") };
  }
  const check = (title: string, changes: object, findings: RegExp, steps?: string) =>
    it(title, () => {
      expect(drawn(changes).findings).to.match(findings);
      if (steps !== undefined) expect(drawn(changes).steps).to.equal(steps);
    });
  const MONEY = "checked checked checked checked";

  check(
    "is only the money, on the condition that the meters are right",
    {},
    /^good: Correct, if .* not checked yet\. Rent received and paid out 5 = 5$/,
    `unchecked unchecked ${MONEY}`,
  );
  check("is not called all the rent if other money was paid", { check: { rent: { assets: 4n } } }, / Paid out 5 = 5$/);
  check(
    "has no condition if no rent came in",
    { spans: [], states: { invoices: "none", rent: "none" }, check: { sources: [{ invoice: {} }] } },
    /^good: This payout is correct/,
    "none none none none checked checked",
  );
  for (const [place, step] of MONEY_STEPS.entries())
    for (const state of ["partly", "unchecked"])
      check(
        `is only a part if the step of the ${step} is ${state}`,
        { states: { [step]: state }, spans: [] },
        new RegExp(`^warn: Checked only in part.* Step ${place + 3} could not .* Paid out 5 = 5$`),
        `unchecked unchecked ${MONEY.split(" ").with(place, state).join(" ")}`,
      );

  const first = { step: "shares", figure: { name: "perShareRay", onChain: 1, modelled: 2 } };
  check(
    "is nothing if one figure differs, although the sums agree and another step is open",
    { check: { first }, states: { rent: "partly", shares: "differs" } },
    /^bad: A difference was found\. Step 6,.* 1 ≠ 2$/,
    "unchecked unchecked checked partly checked differs",
  );
  check(
    "is nothing if one sampled hour is broken",
    { sample: { provenCount: 29, broken: [{}] } },
    /^bad: .*1 sampled hour failed/,
    `differs unchecked ${MONEY}`,
  );
  check(
    "is a part of the hours after a sample",
    { sample: { provenCount: 30 } },
    /30 GPU-hours/,
    `partly unchecked ${MONEY}`,
  );
  check(
    "is no hour while the sample runs",
    { sample: { provenCount: 29, isRunning: true } },
    /not checked yet/,
    `unchecked unchecked ${MONEY}`,
  );
  it("is not the whole sample if one of its hours stays open", () => {
    const namesSeed = (provenCount: number) => drawn({ sample: { provenCount, seed: "5eed" } }).html.includes("5eed");
    expect([30, 29].map(namesSeed)).to.deep.equal([true, false]);
  });

  const UNCHECKED = /^warn: Not checked\. [^|]*$/;
  check("is no payout that lacks a step's event", replayedOf([payoutOf(0), payoutOf(1, 0, false)]), UNCHECKED, "");
  check("is no earlier payout in place of a missing one", replayedOf([payoutOf(0)]), UNCHECKED, "");
  check("is none whose events cannot be read", { replayed: { problem: {} } }, UNCHECKED, "");
  check("is nothing before the invoices are read", { earnings: {} }, /^loading/, "");
  for (const search of ["date=2", "date=01", "facility=0xb"]) check(`is none for ${search}`, { search }, /^empty/, "");
  check("comes with a warning without the invoices", { earnings: { problem: {} } }, /\| warn: The invoices could not/);
  const differing = replayedOf([payoutOf(0, 1), payoutOf(1)], 1);
  check("names another payout that differs", differing, /5 \| bad: Another payout[^|]*$/);
  check("does not take its own for another", { ...differing, search: "date=0" }, /^[^|]*$/);
  check("names a difference outside the dates", replayedOf([payoutOf(0), payoutOf(1)], 1), /5 \| bad: (?!Another)/);

  it("rests on invoices by the facility's own token and rules", async () => {
    for (const isOlder of [false, true]) {
      drawn({ facility: { ...USUAL.facility, isOlder } });
      const money = { asset: "0xc", oneAssets: 100n };
      expect((await loadEarnings()).invoices).to.deep.equal([money, isOlder ? OLDER_RENT_RULES : undefined]);
    }
  });
});
