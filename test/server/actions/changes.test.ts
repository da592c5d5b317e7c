import { expect } from "chai";

import type { Plan } from "../../../server/actions/action.ts";
import { askAbout, findChanges, listShown } from "../../../server/actions/changes.ts";
import { walletEffect } from "../../../server/actions/stablecoin/wallet.ts";
import type { Refusal } from "../../../server/protocol/refusal.ts";

const text = (en: string) => ({ en, ja: en });
const CALL = { to: "0x000000000000000000000000000000000000dEaD", data: "0x12345678" };

describe("actions: what has changed since a preview", () => {
  const changed = (was: string[], is: string[], passedSec: number) =>
    findChanges(was.map(text), is.map(text), BigInt(passedSec)).map((one) => [one.was?.en, one.is?.en]);

  for (const [what, was, is, passedSec] of [
    ["a late fee", ["Pay: 1,000,003.50 tUSD", "Fee: 3.50 tUSD"], ["Pay: 1,000,003.85 tUSD", "Fee: 3.85 tUSD"], 60],
    ["interest in yen", ["Debt: 15,000,000 JPYC"], ["Debt: 15,000,003 JPYC"], 60],
    ["an auction's price", ["Price: 500,000.00 tUSD"], ["Price: 499,988.43 tUSD"], 120],
    ["a deadline", ["Until 2027-01-10 23:59 UTC."], ["Until 2027-01-11 00:01 UTC."], 100],
    ["a salt", [`Order: 0x${"1".repeat(64)}`], [`Order: 0x${"2".repeat(64)}`], 0],
  ] as const)
    it(`lets ${what} follow the clock`, () => expect(changed([...was], [...is], passedSec)).to.deep.equal([]));

  for (const [what, was, is, passedSec] of [
    ["a cent, if no time has passed", "Pay: 9,100.55 tUSD", "Pay: 9,100.54 tUSD", 0],
    ["a part that another account paid", "Pay: 9,100.55 tUSD", "Pay: 9,099.55 tUSD", 120],
    ["a day's interest", "Pay: 9,100.55 tUSD", "Pay: 9,103.04 tUSD", 86_400],
    ["a price beside a large amount", "Price: 1.0311 tUSD", "Price: 1.0321 tUSD", 300],
    ["a rate", "Yield: 29.70 %", "Yield: 29.69 %", 300],
    ["another token", "Pay: 5.00 tUSD", "Pay: 5.00 tEUR", 300],
    ["a sign", "Gain: 5.00 tUSD", "Gain: -5.00 tUSD", 300],
    ["another payee", `Payee: 0x${"1".repeat(40)}`, `Payee: 0x${"2".repeat(40)}`, 300],
    ["another number", "Lease: 7 of lot 2", "Lease: 8 of lot 2", 300],
    ["an earlier time", "Due: 2027-01-10 08:00 UTC", "Due: 2027-01-10 07:59 UTC", 300],
    ["a time after an hour", "Until: 2027-01-10 08:00 UTC", "Until: 2027-01-10 09:00 UTC", 3_600],
  ] as const)
    it(`shows ${what}`, () => {
      const beside = what.includes("large") ? ["Total: 5,000,000.00 tUSD"] : [];
      expect(changed([...beside, was], [...beside, is], passedSec)).to.deep.equal([[was, is]]);
    });

  it("shows a line that came or went, also one of two that read the same", () => {
    expect(changed(["Fill", "Fill"], ["Fill", "The lessee is in default."], 0)).to.deep.equal([
      ["Fill", undefined],
      [undefined, "The lessee is in default."],
    ]);
  });

  it("shows a balance that fell, and lets none widen what other amounts may drift", () => {
    const paying = (units: bigint, paidUnits: bigint) => {
      const held = { token: CALL.to, units: units * 10n ** 6n, symbol: "tUSD", decimalCount: 6 };
      return listShown({ steps: [], effects: [walletEffect(held, -paidUnits * 10n ** 6n)] });
    };
    const count = (units: bigint, paid: bigint) => findChanges(paying(10n ** 7n, 9n), paying(units, paid), 300n).length;
    expect([count(10n ** 7n + 1n, 9n), count(10n ** 7n - 1n, 9n), count(10n ** 7n, 8n)]).to.deep.equal([0, 1, 1]);
  });

  it("compares only the words, if figures are accepted", () => {
    const count = (was: string, is: string) => findChanges([text(was)], [text(is)], undefined).length;
    expect(count("Refund: 12.30 tUSD for 3 hours", "Refund: 9.10 tUSD for 2 hours")).to.equal(0);
    expect(count(`Payee: 0x${"1".repeat(40)}`, `Payee: 0x${"2".repeat(40)}`)).to.equal(1);
  });

  it("leaves the figures that strangers move out of a way out", () => {
    const plan = { steps: [], effects: [{ label: text("Lent out"), after: "80.1 %" }] };
    expect([listShown(plan).length, listShown({ ...plan, isWayOut: true }).length]).to.deep.equal([1, 0]);
  });

  it("leaves out the approvals", () => {
    const held = { token: CALL.to, units: 9_000_000n, symbol: "tUSD", decimalCount: 6 };
    const approval = { label: text("Allow"), to: CALL.to, data: "0x095ea7b3" };
    const steps = [approval, { label: text("Pay"), ...CALL }];
    const lines = listShown({ steps, effects: [walletEffect(held, -2_000_000n)], warnings: [text("It is final.")] });
    expect(lines.map(({ en }) => en)).to.deep.equal([
      "You pay: 2.00 tUSD",
      "tUSD in your wallet: 9.00 tUSD",
      "It is final.",
      "Pay",
    ]);
  });
});

describe("actions: a question that waits for its answer", () => {
  async function answer(isYes: boolean, meanwhile: { nonce?: number; owed?: string }) {
    const chain = { nonce: 0, owed: "9.00 tUSD" };
    const provider = {
      getBlock: () => Promise.resolve({ number: 1, hash: "0x01", timestamp: 1_800_000_000 }),
      getTransactionCount: () => Promise.resolve(chain.nonce),
    };
    const planAgain = (): Plan => ({ steps: [], effects: [{ label: text("Payment"), after: chain.owed }] });
    const ask = () => {
      Object.assign(chain, meanwhile);
      return Promise.resolve(isYes);
    };
    return await askAbout({ provider, account: CALL.to } as never, { plan: planAgain(), planAgain }, ask).catch(
      (error: unknown) => `${(error as Refusal).code}: ${String((error as Refusal).facts["en"])}`,
    );
  }

  it("counts a yes only for what was shown", async () => {
    expect([await answer(true, {}), await answer(false, { nonce: 1 })]).to.deep.equal([true, false]);
    expect(await answer(true, { owed: "nothing" })).to.match(
      /^Send_Changed: .*"Payment: 9.00 tUSD".*"Payment: nothing"/,
    );
    expect(await answer(true, { nonce: 1 })).to.match(/^Send_Changed: .*has sent another transaction/);
  });
});
