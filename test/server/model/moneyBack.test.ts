import { expect } from "chai";

import { convertToAssets, estimateMoneyBack, type AskedShares } from "../../../server/model/moneyBack.ts";
import { DAY_SEC, HOUR_SEC, YEAR_SEC } from "../../../server/protocol/seconds.ts";
import type { Vault } from "../../../server/schemas/exchange.ts";
import type { VaultOutlook } from "../../../server/schemas/vaultOutlook.ts";

// A share is worth 1. The vault has 1,000 in cash, and a loan of 21,000 at 10 % that pays 12,100 in each of two years.
const VAULT = {
  isUsable: true,
  totalShares: "22000",
  exitAssets: "22000",
  cashAssets: "600",
  pendingShares: "0",
  fillableAt: null,
} as Vault;
const OUTLOOK = {
  asOfAt: "0",
  incomeAssets: "400",
  inflows: [1, 2].map((year) => ({ dueAt: String(year * YEAR_SEC), assets: "12100" })),
} as VaultOutlook;

function estimate(asked: bigint | AskedShares, vault: Partial<Vault> = {}, outlook: Partial<VaultOutlook> = {}) {
  const shares = typeof asked === "bigint" ? { addedShares: asked } : asked;
  return estimateMoneyBack({ ...VAULT, ...vault }, { ...OUTLOOK, ...outlook }, shares);
}

function findTime(...given: Parameters<typeof estimate>): number | string {
  const back = estimate(...given);
  return typeof back === "string" ? back : Number(back.at);
}

describe("the time at which the vault pays a request in full", () => {
  it("is in an hour if cash and claimable income are enough, or else a payment date", () => {
    expect([findTime(1_000n), findTime(1_001n)]).to.deep.equal([HOUR_SEC, YEAR_SEC]);
  });

  it("counts what the shares earn while they wait", () => {
    // 11,000 that wait for a year have grown to the whole first payment.
    expect([findTime(11_999n), findTime(12_001n)]).to.deep.equal([YEAR_SEC, 2 * YEAR_SEC]);
  });

  it("is the last payment date for the whole vault, whatever its value", () => {
    for (const exitAssets of ["9000", "22000", "26000"])
      expect(findTime(22_000n, { exitAssets }), exitAssets).to.equal(2 * YEAR_SEC);
    expect(findTime(30_000n), "more than there is").to.equal(2 * YEAR_SEC);
  });

  it("comes after the earlier requests, and not after later ones", () => {
    const queue = { pendingShares: "13000", fillableAt: "0" };
    expect(findTime(1n, queue)).to.equal(2 * YEAR_SEC);
    const times = [0n, 2_000n, 12_000n].map((laterShares) => findTime({ laterShares }, queue));
    expect(times).to.deep.equal([2 * YEAR_SEC, YEAR_SEC, 0]);
  });

  it("tells what its payment leaves, and how much more it would pay", () => {
    const back = estimate(6_000n);
    if (typeof back === "string") throw new Error(back);
    expect(back).to.include({ inflowCount: 1, assets: 12_100n });
    expect(Number(back.spareAssets)).to.be.closeTo(6_600, 1);
    expect(Number(back.roomAssets)).to.be.closeTo(6_000, 1);
  });

  it("leaves of the cash what the queue does not need", () => {
    expect(estimate(300n)).to.include({ inflowCount: 0, assets: 1_000n, spareAssets: 700n, roomAssets: 700n });
    expect(convertToAssets({ ...VAULT, totalShares: "0" }, 1n), "an empty vault").to.equal(0n);
  });

  it("leaves of a later payment what the shares that stay have earned, at any date", () => {
    for (const nowAt of [0, 50 * YEAR_SEC]) {
      const inflows = OUTLOOK.inflows.map((one) => ({ ...one, dueAt: String(nowAt + Number(one.dueAt)) }));
      const back = estimate(17_000n, {}, { asOfAt: String(nowAt), inflows });
      if (typeof back === "string") throw new Error(back);
      // 5,000 stay for two years.
      expect(Number(back.spareAssets)).to.be.closeTo(6_050, 1);
    }
  });

  it("keeps a waiting batch's hour and steps, which a new request begins again", () => {
    const steps = { leastWad: "0", stepCount: 1, neededStepCount: 3, nextStepAt: "500" };
    const queue = { pendingShares: "1", fillableAt: "60" };
    const times = [queue, { ...queue, steps }, { ...queue, steps: { ...steps, nextStepAt: null } }].map((vault) => [
      findTime({ laterShares: 0n }, vault),
      findTime(1n, vault),
    ]);
    expect(times).to.deep.equal([
      [60, HOUR_SEC],
      [500 + DAY_SEC, HOUR_SEC + 2 * DAY_SEC],
      [60 + DAY_SEC, HOUR_SEC + 2 * DAY_SEC],
    ]);
    expect(findTime({ laterShares: 0n }, { pendingShares: "1" }), "a batch without a time").to.equal(HOUR_SEC);
  });

  it("waits for the end of a suspension, and a day for each step after the first", () => {
    const steps = { leastWad: "0", stepCount: 0, neededStepCount: 3, nextStepAt: null };
    expect(findTime(1n, { suspendedUntilAt: String(DAY_SEC) })).to.equal(DAY_SEC);
    expect(findTime(1n, { steps })).to.equal(HOUR_SEC + 2 * DAY_SEC);
  });

  it("is not known if the payment that completes it is late, or if the vault is worth nothing", () => {
    const late = { asOfAt: String(YEAR_SEC + 1) };
    const times = [1_000n, 1_001n, 22_000n].map((shares) => findTime(shares, {}, late));
    expect(times).to.deep.equal([YEAR_SEC + 1 + HOUR_SEC, "overdue", 2 * YEAR_SEC]);
    expect(findTime(1n, { exitAssets: "0", cashAssets: "0" }, { incomeAssets: "0" })).to.equal("unscheduled");
  });

  it("is not known before the draws, without a valid value, or beyond what is scheduled", () => {
    expect(findTime(1n, { undrawnClassTokens: ["0x1"] })).to.equal("undrawn");
    expect(findTime(1n, { isUsable: false })).to.equal("unvalued");
    const withEquity = [{ totalShares: "23000", exitAssets: "23000" }, { unscheduledAssets: "1000" }] as const;
    expect([findTime(23_000n, ...withEquity), findTime(21_000n, ...withEquity)]).to.deep.equal([
      "unscheduled",
      2 * YEAR_SEC,
    ]);
    expect(findTime(1_001n, {}, { inflows: [], unscheduledAssets: "21000" })).to.equal("unscheduled");
  });
});
