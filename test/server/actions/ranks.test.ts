import { expect } from "chai";

import type { Effect } from "../../../server/actions/action.ts";
import { amount, figureText, type Figure } from "../../../server/actions/figures.ts";
import { folded, leading, ranked } from "../../../server/actions/ranks.ts";
import { sharesEffect, walletEffect } from "../../../server/actions/stablecoin/wallet.ts";

const CASH = { token: "", symbol: "USD", decimalCount: 6, units: 900_000_000n };
const SHARES = { ...CASH, symbol: "A", units: 0n };
const NONE = { en: "none", ja: "なし" };

const row = (en: string, after: Figure): Effect => ({ label: { en, ja: en }, after });
const shown = (...effects: Effect[]) =>
  ranked(effects).map(({ rank = "plain", label, after }) => `${rank}: ${label.en} ${figureText(after)}`);

describe("the figures of a dialog", () => {
  it("begin with what is paid and got, and fold the balances", () => {
    expect(shown(row("Lot", "7"), sharesEffect(SHARES, 200_000_000n), walletEffect(CASH, -198_000_000n))).to.deep.equal(
      [
        "leading: You pay 198.00 USD",
        "leading: You get 200.00 A",
        "plain: Lot 7",
        "folded: Your A 200.00 A",
        "folded: USD in your wallet 702.00 USD",
      ],
    );
  });

  it("state a payment once, also if it is rounded up", () => {
    const first = (stated: Figure) => shown(leading(row("Rent", stated)), walletEffect(CASH, -200_000_001n))[0];
    expect(first(amount(200_010_000n, CASH))).to.equal("leading: Rent 200.01 USD");
    expect(first(amount(201_000_000n, CASH, 0))).to.equal("leading: Rent 201 USD");
    for (const other of [amount(200_020_000n, CASH), amount(199_000_000n, CASH), amount(200_000_001n, SHARES)])
      expect(first(other)).to.equal("leading: You pay 200.00 USD");
  });

  it("leave out what is empty, but neither a removal nor a warning", () => {
    const [removal, warning] = [
      { ...row("Lien", NONE), before: "Bank" },
      { ...row("Deposit", NONE), tone: "warn" as const },
    ];
    expect(shown(row("Bonus", NONE), row("End", null), removal, ...folded(warning))).to.deep.equal([
      "plain: Lien none",
      "plain: Deposit none",
    ]);
  });
});
