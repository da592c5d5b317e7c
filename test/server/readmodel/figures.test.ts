import { expect } from "chai";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { insertBlocks, insertEvents } from "../../../server/chain/events.ts";
import { rateOfReturn } from "../../../server/model/holding.ts";
import type { Standing } from "../../../server/model/outlook.ts";
import { scheduleOf } from "../../../server/model/schedule.ts";
import type { ClassTerms, StepKind } from "../../../server/model/types.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { STEP_KINDS } from "../../../server/protocol/deal.ts";
import type { Json } from "../../../server/protocol/eventJson.ts";
import { ledgersOf } from "../../../server/readmodel/account/portfolio.ts";
import { paymentsOf, transfersOf } from "../../../server/readmodel/account/transfers.ts";
import { arrearsOf, changesOf } from "../../../server/readmodel/facility/arrears.ts";
import { computeTrailingDscr } from "../../../server/readmodel/facility/facilities.ts";
import { calendarOf } from "../../../server/readmodel/facility/payments.ts";
import { yieldsOf } from "../../../server/readmodel/facility/values.ts";
import { openTokens } from "../../../server/readmodel/tokens.ts";
import { viewsOf } from "../../../server/readmodel/views.ts";
import type { Store } from "../../../server/store/store.ts";
import { silentContracts, silentParts } from "./silent.ts";
import { openStoreIn } from "../../worlds/database.ts";

// Figures that an investor decides by, in the situations in which they are easy to get wrong.

const DAY = 86_400n;
const RAY = 10n ** 27n;
const NEW_YEAR_AT = BigInt(Date.UTC(2026, 0, 1) / 1000);
const FEBRUARY_AT = NEW_YEAR_AT + 31n * DAY;
const TARGET = 1_200_000_000n;

describe("the yield of a senior class", () => {
  const terms: ClassTerms = {
    kind: "Senior",
    principalKind: "LevelPay",
    dayCount: "Thirty360",
    couponBps: 1_200n,
    termMonthCount: 60,
    callPremiumBps: 0n,
    targetAssets: TARGET,
    minimumAssets: 0n,
    balloonAssets: 0n,
    scheduledWad: [],
  };
  const standing: Standing = {
    terms,
    schedule: scheduleOf(terms, TARGET),
    outstandingAssets: TARGET,
    interestDueAssets: 0n,
    nextIndex: 0,
    periodStartAt: NEW_YEAR_AT,
    firstPaymentAt: FEBRUARY_AT,
    marginBpsOf: () => 0n,
  };
  const yields = (state: Parameters<typeof yieldsOf>[0]["state"], held: bigint, entryAssets: bigint, computedAt = 1n) =>
    yieldsOf(
      { state, marginBps: 0 },
      { kind: "Senior", couponBps: 1_200, outstandingAssets: String(held), owedAssets: String(held) },
      { entryAssets, computedAt },
      standing,
      state === "Raising" ? NEW_YEAR_AT - 50n * DAY : NEW_YEAR_AT,
    );

  it("is that of a subscription at par while it raises, however little was raised", () => {
    // 1 % a month is 12.68 % a year.
    for (const raised of [0n, 10_000n, TARGET]) {
      expect(yields("Raising", raised, raised).scheduledYieldBps).to.be.within(1_266, 1_270);
      expect(yields("Raising", raised, raised).runningYieldBps).to.equal(1_200);
    }
  });

  it("is none without an appraisal, without a schedule that holds, or at a price of next to nothing", () => {
    expect(yields("Performing", TARGET, TARGET).scheduledYieldBps).to.be.within(1_266, 1_270);
    expect(yields("Performing", TARGET, TARGET / 10n, 0n)).to.deep.equal({
      runningYieldBps: null,
      scheduledYieldBps: null,
    });
    expect(yields("Enforcement", TARGET, TARGET / 2n).scheduledYieldBps).to.equal(null);
    expect(yields("Performing", TARGET, 1n).scheduledYieldBps).to.equal(null);
  });
});

describe("debt service coverage", () => {
  const covers = [150n, 90n, 120n, 300n].map((net) => ({ net, service: 100n }));

  it("is that of the dates so far, until the covenant's dates are full", () => {
    expect(computeTrailingDscr({ covers: [] }, 3)).to.equal(null);
    expect(computeTrailingDscr({ covers: covers.slice(0, 2) }, 3)).to.include({ paymentCount: 2, ratioBps: 12_000 });
    expect(computeTrailingDscr({ covers }, 3)).to.deep.equal({
      paymentCount: 3,
      netAssets: "510",
      serviceAssets: "300",
      ratioBps: 17_000,
    });
  });
});

describe("arrears", () => {
  type Rows = Parameters<typeof changesOf>[0];
  const terms: ClassTerms = {
    kind: "Senior",
    principalKind: "Scheduled",
    dayCount: "Thirty360",
    couponBps: 1_200n,
    termMonthCount: 3,
    callPremiumBps: 0n,
    targetAssets: 1_000n,
    minimumAssets: 0n,
    balloonAssets: 0n,
    scheduledWad: [600_000_000_000_000_000n, 300_000_000_000_000_000n, 0n],
  };
  const event = (name: string, args: object, time = 999n) => ({ name, args, time }) as Rows[number];
  /** Date 0 is at 100, date 1 at 200. */
  const date = (index: number, ...steps: [kind: StepKind, due: number, paid: number][]): Rows => [
    ...steps.map(([kind, due, paid]) => {
      const step = { kind: String(STEP_KINDS.indexOf(kind)), subjectIndex: "0" };
      return event("StepPaid", { step, dueAssets: String(due), paidAssets: String(paid) });
    }),
    event("PaymentMade", { paymentIndex: String(index), dueAt: String(100 * (index + 1)) }),
  ];
  const after = (rows: Rows, principalKind = terms.principalKind) => {
    const history = changesOf(rows, [{ terms: { ...terms, principalKind }, startAssets: 1_000n, repaidAssets: 0n }]);
    return arrearsOf(history)?.parts.map(({ kind, assets, sinceAt }) => `${kind} ${assets} since ${sinceAt}`) ?? [];
  };

  it("are not a reserve below its target, nor a turbo step without cash", () => {
    expect(after(date(0, ["Reserve", 90, 10], ["Principal", 400, 400], ["Turbo", 600, 0]))).to.deep.equal([]);
  });

  it("of a fee include what is above its cap, and begin anew once they were made good", () => {
    const missed = [
      ...date(0, ["Fee", 5, 0], ["Interest", 9, 2]),
      ...date(1, ["Fee", 6, 5], ["Interest", 16, 16], ["FeeExcess", 4, 0]),
    ];
    expect(after(missed)).to.deep.equal(["Fee 5 since 100"]);
    const again = [...missed, ...date(2, ["Fee", 6, 0], ["Interest", 9, 0])];
    expect(after(again)).to.deep.equal(["Fee 6 since 100", "Interest 9 since 300"]);
  });

  it("of principal are only what is behind the schedule of the principal that was drawn", () => {
    expect(after(date(0, ["Principal", 1_000, 150]))).to.deep.equal(["Principal 250 since 100"]);
    const returned = event("ClassScheduled", { classIndex: "0", returnedAssets: "500" });
    expect(after([returned, ...date(0, ["Principal", 500, 150])])).to.deep.equal(["Principal 50 since 100"]);
  });

  it("of a sequential class begin with its last date", () => {
    const early = [...date(0, ["Principal", 1_000, 100]), ...date(1, ["Principal", 900, 100])];
    expect(after(early, "Sequential")).to.deep.equal([]);
    const last = [...early, ...date(2, ["Principal", 800, 100])];
    expect(after(last, "Sequential")).to.deep.equal(["Principal 700 since 300"]);
  });

  it("end for a class that is redeemed, and for all when the facility closes", () => {
    const missed = date(0, ["Fee", 5, 0], ["Interest", 9, 0], ["Principal", 400, 0]);
    expect(after([...missed, event("ClassRedeemed", { classIndex: "0" })])).to.deep.equal(["Fee 5 since 100"]);
    expect(after([...missed, event("FacilityClosed", {})])).to.deep.equal([]);
  });
});

describe("a facility that pays less than is due", () => {
  const [facility, token, giver, holder] = [1, 2, 3, 4].map((n) => `0x${String(n).repeat(40)}`) as [
    string,
    string,
    string,
    string,
  ];
  const word = (n: bigint): Hex => `0x${n.toString(16).padStart(64, "0")}`;
  let folder: string;
  let store: Store;
  let block = 0n;

  const tell = async (time: bigint, ...events: [contract: string, name: string, args: Record<string, Json>][]) => {
    block += 1n;
    await insertBlocks(store.db, [{ number: block, hash: word(block), time }]);
    const rows = events.map(([contract, name, args], logIndex) => {
      const address = contract === "classToken" ? token : facility;
      return { block, logIndex, txHash: word(block), contract, address, name, args };
    });
    await insertEvents(store.db, rows);
  };

  /** A date on which 10 of interest are due and paid, and some of the principal that is due. */
  const pay = (paymentIndex: string, dueAt: bigint, due: string, paid: string, repaidRay: bigint) => {
    const step = (kind: string, dueAssets: string, paidAssets: string) => ({
      paymentIndex,
      step: { kind, subjectIndex: "0" },
      dueAssets,
      paidAssets,
    });
    const perShare = { interestPerShareRay: "0", principalPerShareRay: String(repaidRay) };
    return tell(
      dueAt,
      ["facility", "StepPaid", step("1", "10", "10")],
      ["facility", "StepPaid", step("3", due, paid)],
      ["classToken", "Accrued", { interestAssets: "10", principalAssets: paid, ...perShare }],
      [
        "facility",
        "PaymentMade",
        { paymentIndex, dueAt: String(dueAt), collectionsAssets: "0", reserveAssets: "0", trappedAssets: "0" },
      ],
    );
  };

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-figures-"));
    store = await openStoreIn(join(folder, "data"));
    const terms = {
      kind: "0",
      principalKind: "1",
      dayCount: "0",
      couponBps: "1200",
      termMonthCount: "4",
      callPremiumBps: "0",
      targetAssets: "1000",
      minimumAssets: "0",
      balloonAssets: "0",
      scheduledWad: ["750000000000000000", "500000000000000000", "250000000000000000", "0"],
    };
    const settings = {
      asset: giver,
      firstPaymentAt: String(FEBRUARY_AT),
      ratchet: [],
      classes: [{ name: "A", symbol: "A", terms }],
    };
    await tell(NEW_YEAR_AT, ["facilities", "FacilityCreated", { facility, classTokens: [token], settings }]);
    await tell(
      NEW_YEAR_AT + 1n,
      ["facility", "Subscribed", { classIndex: "0", assets: "1000", raisedAssets: "1000" }],
      ["facility", "FundingStarted", { startedAt: String(NEW_YEAR_AT) }],
    );
    await tell(NEW_YEAR_AT + DAY, ["valuation", "Appraised", { facility }]);
    await tell(NEW_YEAR_AT + 2n * DAY, ["classToken", "Transfer", { from: giver, to: holder, value: "100" }]);
    await pay("0", FEBRUARY_AT, "250", "100", RAY / 10n);
    await tell(FEBRUARY_AT + DAY, ["classToken", "Transfer", { from: holder, to: giver, value: "50" }]);
    await pay("1", FEBRUARY_AT + 28n * DAY, "400", "400", RAY / 2n);
  });

  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it("has the missed principal in its calendar, and what was really outstanding afterwards", async () => {
    const dates = (await viewsOf(store)((now) => calendarOf(now, facility)))!.map(({ classes }) => classes[0]!);
    expect(dates[0]).to.include({
      principalPaidAssets: "100",
      principalMissedAssets: "150",
      interestMissedAssets: "0",
    });
    expect(dates.map(({ leftAssets }) => leftAssets)).to.deep.equal(["750", "500", "250", "0"]);
    expect(dates.map(({ outstandingAssets }) => outstandingAssets)).to.deep.equal(["900", "500", "250", "0"]);
  });

  it("gives a yearly return to a holder who was sent shares: they count with their value then", async () => {
    const addresses = { markets: "", leverage: "", asset: giver };
    const { ledger, transfers } = await viewsOf(store)(async (now) => {
      const tokens = openTokens(() => silentContracts, silentParts.provider);
      const [own] = await ledgersOf(now, tokens, { account: holder, addresses, method: "fifo" });
      return { ledger: own!, transfers: await transfersOf(now, own!) };
    });
    const worth = { exitAssets: 980n, entryAssets: 0n };
    const prices = {
      ...worth,
      computedAt: 1n,
      maxAgeSec: 0n,
      heldUntilAt: 0n,
      classes: [{ ...worth, shares: 1_000n }],
    };
    const moved = await paymentsOf(ledger, transfers, { at: () => Promise.resolve(prices) });
    // In at the appraisal's 0.98. Out after a repayment that no appraisal knows: with the principal that is left.
    expect(moved.map(({ assets }) => assets)).to.deep.equal([-98n, 45n]);
    // It got 10, 45 and 20 within two months, and has 25 two years later: 2 more than 98, in 0.6 years on average.
    const rate = rateOfReturn([...ledger.holding.flows, ...moved], 25n, FEBRUARY_AT + 730n * DAY);
    expect(rate).to.be.within(0.03, 0.04);
  });
});
