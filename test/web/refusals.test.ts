import { expect } from "chai";
import { ORDER_STATUSES } from "../../server/schemas/exchange.ts";
import { INTERFACES } from "../../server/protocol/contracts.ts";
import type { RefusalFacts } from "../../server/protocol/refusal.ts";
import { ENGLISH_REFUSALS } from "../../server/wording/refusals/sentences.ts";
import { sentenceOf } from "../../server/wording/refusals/telling.ts";
import { JAPANESE_REFUSALS } from "../../web/words/refusals.ts";

const asset = { symbol: "tUSD", decimalCount: 6 };
const said = (code: string, facts: RefusalFacts, token = asset) =>
  sentenceOf(ENGLISH_REFUSALS, { code, facts }, { asset, token });

describe("a refusal in words", () => {
  it("says what is needed and what is there, in whole tokens", () => {
    expect(said("Wallet_NotEnough", { askedUnits: 103_020_000n, heldUnits: 0n })).to.equal(
      "You need 103.02 tUSD; you have 0. Add the difference.",
    );
    const shares = { symbol: "SHARE", decimalCount: 12 };
    expect(said("Invest_NotEnough", { askedUnits: 12_345n * 10n ** 11n, heldUnits: 10n ** 12n }, shares)).to.equal(
      "You need 1,234.50 SHARE; you have 1. Add the difference.",
    );
  });

  it("never shows the two as equal, nor a small amount as nothing", () => {
    expect(said("Wallet_NotEnough", { askedUnits: 5_000_002n, heldUnits: 5_000_001n })).to.equal(
      "You need 5.01 tUSD; you have 5. Add the difference.",
    );
    expect(said("Wallet_NotEnough", { askedUnits: 20n, heldUnits: 1n })).to.equal(
      "You need 0.00002 tUSD; you have 0.000001. Add the difference.",
    );
  });

  it("has times as dates, and the state of an order by its number or its name", () => {
    expect(said("ClassToken_LockedUp", { unlockAt: "1767225600" })).to.include("until 2026-01-01 00:00 UTC");
    for (const [place, status] of ORDER_STATUSES.entries())
      expect(said("ShareExchange_NotFillable", { status: place })).to.equal(
        said("ShareExchange_NotFillable", { status }),
      );
    expect(said("ShareExchange_NotFillable", { status: "1" })).to.include("it has expired");
  });

  it("sends a holder to the lending market only for the payments that are not claimed there", () => {
    for (const [sentences, market] of [
      [ENGLISH_REFUSALS, "lending market"],
      [JAPANESE_REFUSALS, "レンディング市場"],
    ] as const) {
      const say = (code: string) => sentenceOf(sentences, { code, facts: {} }, { asset });
      expect(say("Invest_NothingToClaim")).to.include(market);
      expect(say("Invest_NoIncome")).not.to.include(market);
    }
  });

  it("is not made up for an unknown code, or without its facts", () => {
    expect(said("constructor", {})).to.equal(undefined);
    expect(said("Wallet_NotEnough", { askedUnits: 1n })).to.equal(undefined);
    expect(said("Wallet_NotEnough", { askedUnits: "much", heldUnits: 0n })).to.equal(undefined);
  });

  it("needs only facts that the contract's error has, in both languages", () => {
    const errors = Object.values(INTERFACES).flatMap((contract) => {
      const found: { code: string; facts: RefusalFacts }[] = [];
      contract.forEachError(({ name, inputs }) => {
        found.push({ code: name, facts: Object.fromEntries(inputs.map((input) => [input.name, "1"])) });
      });
      return found.filter(({ code }) => code in ENGLISH_REFUSALS);
    });
    expect(new Set(errors.map(({ code }) => code)).size).to.be.above(45);
    for (const error of errors) {
      expect(sentenceOf(ENGLISH_REFUSALS, error, { asset }), error.code).to.match(/\.$/);
      expect(sentenceOf(JAPANESE_REFUSALS, error, { asset }), error.code).to.match(/。$/);
    }
  });
});
