import { expect } from "chai";

import type { Held } from "../../server/actions/shares/prospects.ts";
import { findLossOn } from "../../server/model/buying.ts";
import { PRICE_SCALE } from "../../server/model/market.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { identityAnchor } from "../../server/protocol/telemetry/identity.ts";
import { emptyMeter } from "../../server/protocol/telemetry/meter.ts";
import { WAD } from "../../server/protocol/units.ts";
import { describeRecord, listRows, placeGpus, summarise } from "../../server/readmodel/record/table.ts";
import { addUp, nameGpu } from "../server/record/lives.ts";
import { buildPortal, readText, type Drawing, type KeptAnswers } from "./rendering.ts";

// The figures that the Portfolio, a table of call prices and a service record compute while they are drawn.
// Their looks are left to test/e2e.

const PARTS = `
import { Table } from "@mantine/core";
import { InMoney } from "/web/components/Money.tsx";
import { Answers as RecordAnswers } from "/web/pages/audit/record/Answers.tsx";
import { MeterRow, RestCells } from "/web/pages/audit/record/cells.tsx";
import { Downtime } from "/web/pages/audit/record/Downtime.tsx";
import { GpuRows } from "/web/pages/audit/record/GpuRows.tsx";
import { CallPricesPart } from "/web/pages/facility/CallPricesPart.tsx";
import { Answers } from "/web/pages/portfolio/Answers.tsx";
import { Attention } from "/web/pages/portfolio/Attention.tsx";
import { PositionsTable } from "/web/pages/portfolio/PositionsTable.tsx";
import { useComing } from "/web/pages/portfolio/useComing.ts";
const parts = {
  answers: (props) => h(Answers, { ...props, coming: useComing(props.books) }),
  attention: Attention,
  positions: PositionsTable,
  callPrices: CallPricesPart,
  record: RecordAnswers,
  hosts: Downtime,
  gpu: (props) => h(Table, {}, h(GpuRows, props), h(RestCells, { ...props.record, shown: [props.gpu] }), h(MeterRow, props)),
};
export const make = (name, props) => h(InMoney, { of: { unit: "USD", decimalCount: 6 } }, h(parts[name], props));`;

const NOW = Date.UTC(2027, 0, 1, 12) / 1000;
const inDays = (dayCount: number) => String(NOW + dayCount * DAY_SEC);
const usd = (dollars: number) => String(Math.round(dollars * 1e6));
const wad = (percent: number) => String((WAD * BigInt(percent)) / 100n);
/** A prospect that loses a part of a holding's value, or with `owedBps` of a debt of so much a share. */
const losing = (lossBps: number, owedBps?: bigint) => ({
  lossBps,
  findLoss: ({ shares, assets }: Held) => findLossOn(owedBps ? (shares * owedBps) / 10_000n : (assets ?? 0n), lossBps),
});
type Changes = Record<string, object | null | undefined>;

describe("the figures that a page draws", function () {
  this.timeout(120_000);
  let portal: Drawing & { make(name: string, props: object): unknown };
  before(async () => (portal = await buildPortal(PARTS)));

  /** Returns a function that adds a test: the part has each text, and none that begins with "!". */
  const casesOf =
    (name: string, describePage: (changes: Changes) => { props: object; answers?: KeptAnswers }) =>
    (title: string, changes: Changes, ...texts: string[]) =>
      it(title, () => {
        const { props, answers } = describePage(changes);
        const page = readText(portal.html(portal.make(name, props), "en", answers));
        for (const text of texts)
          if (text.startsWith("!")) expect(page).not.to.contain(text.slice(1));
          else expect(page).to.contain(text);
      });

  // The account has a tenth of a senior tranche, of which it has pledged 600 shares for a loan of 200.
  function describePortfolio(changes: Changes) {
    const coin = { asset: "usd", assetSymbol: "USD", assetDecimalCount: 6 };
    const held = { ...coin, facility: "f", facilityName: "One", token: "t", symbol: "A", classIndex: 0, xirrBps: null };
    const counts = { shares: usd(400), postedShares: usd(600), frozenShares: "0", unlockAt: null };
    const worth = { costAssets: usd(1_000), valueAssets: usd(990), valueState: "Usable", exitPriceWad: wad(99) };
    const position = { ...held, ...counts, ...worth, claimableAssets: usd(10), ...changes["position"] };
    const debt = { borrowAssets: usd(200), borrowRateBps: 700, collateralShares: usd(600), heldAssets: "0" };
    const loan = {
      ...coin,
      ...debt,
      marketId: "m",
      symbol: "A",
      supplyAssets: usd(50),
      cashAssets: usd(20),
      collectedAssets: "0",
      incomeAssets: "0",
      ...changes["loan"],
    };
    const { countedDebtAssets } = Object.assign(loan, { countedDebtAssets: loan.borrowAssets, ...changes["counted"] });
    const inVault = {
      shares: `70${"0".repeat(12)}`,
      queuedShares: `10${"0".repeat(12)}`,
      shareDecimalCount: 12,
      symbol: "V",
    };
    const vaultWorth = { costAssets: usd(96), valueAssets: usd(100), claimableAssets: "0", realisedAssets: "0" };
    const owned = {
      classAssets: usd(990),
      vaultAssets: usd(100),
      lentAssets: usd(50),
      heldAssets: loan.heldAssets,
      claimableAssets: usd(10),
      cashAssets: usd(7),
    };
    const owed = { debtAssets: countedDebtAssets, facilityDebtAssets: "0", marketInterestAssets: usd(-3) };
    const of = { ...coin, ...owned, ...owed, ...changes["wealth"] };
    const portfolio = {
      asOfAt: String(NOW),
      positions: [position],
      totals: [{ ...coin, ...worth, interestAssets: usd(40), realisedAssets: "0", ...changes["total"] }],
      vault: { ...coin, ...inVault, ...vaultWorth, ...changes["vault"] },
      loans: [loan],
      wealth: [of],
      ...changes["portfolio"],
    };
    const classes = [{ kind: "Senior", totalShares: usd(10_000), ...changes["class"] }];
    const facility = {
      ...coin,
      address: "f",
      name: "One",
      state: "Performing",
      arrears: null,
      breaches: [],
      unwoundAt: null,
      classes,
    };
    const market = {
      id: "m",
      facility: "f",
      priceScaled: String(PRICE_SCALE),
      params: { collateralToken: "t", lltv: wad(50) },
    };
    const books = {
      portfolio,
      facilities: changes["facility"] === null ? [] : [{ ...facility, ...changes["facility"] }],
      markets: [{ ...market, ...changes["market"] }],
      marketPositions: [
        { marketId: "m", course: { repaidAt: inDays(100) }, outlook: { repaidAt: inDays(200) }, ...changes["own"] },
      ],
    };
    const pay = (dayCount: number) => ({
      dueAt: inDays(dayCount),
      assets: 1_000_000_000n,
      interestAssets: 100_000_000n,
      principalAssets: 900_000_000n,
    });
    const answers: KeptAnswers = [
      [["api", "/v1/facilities/f/calendar", 0], ((changes["dayCounts"] ?? [30, 365, 366]) as number[]).map(pay)],
      [["api", "/v1/facilities/f/outcomes", 0], [{ ...pay(60), interestAssets: 0n, principalAssets: 0n }]],
      [["scenario", "prospect", "t"], { yieldBps: 1_000, ...losing(2_000, 9_900n), ...changes["prospect"] }],
      [["api", "/v1/deployment"], { data: {} }],
      [["scenario", "prospect", "m"], { yieldBps: 400, ...losing(0) }],
    ];
    return { props: { books, of, claimsApart: changes["apart"] !== undefined }, answers };
  }
  /** The same, but the vault's 100 are lent in a second market, whose yield and loss are known. */
  function describeLender(changes: Changes) {
    const { props, answers } = describePortfolio({
      ...changes,
      wealth: { vaultAssets: "0", lentAssets: usd(150), ...changes["wealth"] },
    });
    const { portfolio } = props.books;
    const lent = {
      ...portfolio.loans[0]!,
      marketId: "n",
      supplyAssets: usd(100),
      borrowAssets: "0",
      countedDebtAssets: "0",
      collateralShares: "0",
    };
    const books = { ...props.books, portfolio: { ...portfolio, vault: null, loans: [lent, ...portfolio.loans] } };
    const prospect = [["scenario", "prospect", "n"], { yieldBps: 800, ...losing(1_000) }] as const;
    return { props: { ...props, books }, answers: [...answers, prospect] };
  }
  const NO_DEBT = { loan: { borrowAssets: "0" } };
  const ON_HARDWARE = {
    wealth: { facilityDebtAssets: usd(300) },
    portfolio: {
      facilityLoans: [{ asset: "usd", facility: "g", facilityName: "Two", owedAssets: usd(300), rateBps: 900 }],
    },
  };
  const IN_ARREARS = { facility: { arrears: { totalAssets: usd(80), sinceAt: inDays(-5) } } };

  describe("in the portfolio's answers", () => {
    const check = casesOf("answers", describePortfolio);
    check(
      "deduct the debt, and leave out the cash",
      {},
      "| 950.00 after debt | 3 investments and the money to claim, less 1 loan. Cash in",
      "| Investments | 1,140.00 | Ready to claim | 10.00 | Debt | −200.00 |",
    );
    check(
      "name no debt for a pledge without a loan",
      NO_DEBT,
      "| 1,150.00 in all |",
      "!Debt",
      "!After loan",
      "!costs about",
    );
    check(
      "deduct a loan on hardware too",
      ON_HARDWARE,
      "| 650.00 after debt |",
      "less 2 loans. Your hardware",
      "Debt | −500.00",
      "hardware's loan is not counted",
    );
    check(
      "count no investment that has only money to claim",
      { position: { shares: "0", postedShares: "0" }, vault: { valueAssets: "0" }, loan: { supplyAssets: "0" } },
      "No investments and the money to claim",
      "| No payment | Only running",
    );
    check(
      "add up the earnings, and leave out a part that is zero",
      {},
      "| +31.00 so far | After loan interest. Repaid principal is not income. A yearly rate appears",
      "| Interest from tranches | 40.00 | Fall in value | −6.00 | Loan interest and lending losses, less income | −3.00 |",
    );
    check(
      "show a loss as one",
      { total: { valueAssets: usd(900), xirrBps: -500 } },
      "| −59.00 so far |",
      "returned −5.00% a year",
    );
    check(
      "are unknown without a price",
      { wealth: { classAssets: null }, total: { valueAssets: null } },
      "| not known no valid price |",
      "| Investments | not known |",
      "| not known so far |",
      "| Change in value | not known |",
    );
    check("say why a cost is unknown", { total: { unknownCostShares: "1" } }, "| not known so far | Some shares came");
    check(
      "have the account's part of the next payment and of a year, and the cost of its loan",
      {},
      "| 100.00 on Jan 31, if the rent is paid | The next 12 months bring 200.00. Those of pledged shares repay your loan first. At today's rate, your loan costs about 14.00 a year.",
      "| Interest | 10.00 | Principal repaid | 90.00 | Payments left | 3 |",
    );
    check(
      "promise no late payment",
      { ...IN_ARREARS, dayCounts: [-5] },
      "| 100.00 due since Dec 27, 2026 | A facility is in arrears",
    );
    check(
      "take the equity's payments from the base case",
      { class: { kind: "Residual" } },
      "| 100.00 on Mar 2,",
      "| Equity, in the base case | 100.00 |",
    );
    for (const [state, text] of Object.entries({
      Raising: "No payment | Payments begin",
      Enforcement: "not known | No schedule",
      Refunding: "No payment | Only running",
      Closed: "No payment | Only running",
    }))
      check(`expect no payment in ${state}`, { facility: { state } }, `What comes next? | ${text}`);
    check("do not take an empty schedule for no payment", { dayCounts: [] }, "| not known | No schedule");
    check("do not take an unread facility for that", { facility: null }, "| not known | The payments could not");
  });

  describe("in the portfolio's table", () => {
    const [check, checkOlder] = [casesOf("positions", describeLender), casesOf("positions", describePortfolio)];
    check(
      "have a row for each holding and debt",
      {},
      "| 1,000 shares (A), 600 pledged | 1,000.00 | 990.00 | 0.9900 a share | 10.00% | −20.0% | −198 | Money lent",
      "| 100.00 | 8.00% | −10.0% | −10.00 | Withdraw |",
      "| 50.00 | 4.00% | 0.0% | Withdraw | Ready to claim | 10.00 | Your loan | Against",
      "repay it by Apr 2027. | −200.00 | costs 7.00% |",
      "You can take 20.00 now. The rest is expected by Jul 2027. | 50.00 |",
    );
    check(
      "say what is not known of a loan and a deposit",
      { own: { course: null, outlook: null }, loan: { supplyAssets: null }, wealth: { lentAssets: null } },
      "When it will be repaid is not known.",
      "When the rest comes is not known. | not known |",
      "| Net value, with cash | not known |",
    );
    check(
      "count held money as owned, but not as cash",
      { loan: { heldAssets: usd(200) } },
      "| Held money of loans | Borrowed, and not paid out yet | 200.00 |",
      "| Cash in your wallet | 7.00 | Net value, with cash | 1,157.00 |",
    );
    check(
      "count no debt beyond the shares",
      { counted: { countedDebtAssets: usd(30) } },
      "You owe 200.00, but the market can claim no more than the shares bring. | −30.00 |",
    );
    check(
      "have no rate in a wind-up, and keep a deposit that has collected all",
      { loan: { isWindingUp: true, supplyAssets: "0", cashAssets: "0", collectedAssets: usd(35) } },
      "35.00 collected, 0.00 to collect now. | 0.00 | — | Collect |",
    );
    check("promise nothing for an older loan", { market: { isOlder: true } }, "can still liquidate", "!repay it by");
    check(
      "have the yield and the loss of the account's own money",
      {},
      "less debt, which is 940.00 | 950.00 | 10.11% | −22.1% | −208 |",
      "| Cash in your wallet | 7.00 | Net value, with cash | 957.00 | Debt makes a loss larger",
    );
    check(
      "have a senior tranche's unpaid debt as its loss, also below par",
      { position: { valueAssets: usd(600) } },
      "| −20.0% | −198 | of 990.00 at stake | Money lent",
      "less debt, which is 550.00 | 950.00 | 10.18% | −22.1% | −208 | of 940.00 at stake |",
    );
    check("keep that loss if the shares have no value", { position: { valueAssets: "0" } }, "| −20.0% | −198 |");
    check(
      "count a loan on hardware",
      { ...ON_HARDWARE, ...NO_DEBT },
      "| −300.00 | costs 9.00% |",
      "less debt, which is 840.00 | 850.00 |",
    );
    check(
      "keep a pledge without a loan",
      NO_DEBT,
      "| Shares pledged without a loan |",
      "which are 1,140.00 | 1,150.00 | 9.56% |",
    );
    check(
      "have no percentages without own money",
      { loan: { borrowAssets: usd(1_140) } },
      "no own money to measure a yield on. | 10.00 | — | — | −208 |",
    );
    check(
      "have no total yield if one is unknown",
      { prospect: { yieldBps: null, lossBps: null, findLoss: () => null } },
      "| 950.00 | not known | not known |",
    );
    checkOlder(
      "count a holding in an older vault, and say how to take it out",
      {},
      "| Income vault | 80 shares (V), 10 in the queue | Take this money out with the command “rackbond exit redeem”",
      "| 96.00 | 100.00 | 1.2500 a share |",
      "less debt, which is 940.00 | 950.00 |",
      "| Net value, with cash | 957.00 |",
    );
    const gifted = { unknownCostShares: "1" };
    checkOlder(
      "show no cost that is unknown, and no price that is outdated",
      { position: { ...gifted, valueState: "Stale", frozenShares: usd(5) }, vault: gifted },
      ", 5 frozen | not known | 990.00 | out of date |",
      "exit.html). | not known | 100.00 |",
    );
    checkOlder(
      "show each holding's money, with that of pledged shares",
      { apart: {}, loan: { incomeAssets: usd(4), borrowAssets: "0" }, vault: { claimableAssets: usd(3) } },
      "600 pledged, 14.00 to claim |",
      "in the queue, 3.00 to claim",
    );
  });

  describe("in the portfolio's tasks", () => {
    const check = casesOf("attention", describePortfolio);
    const REPAY = "Repay with the payments";
    check("name the money that is ready", {}, "| 10.00 is ready to claim | Payments of One. | Claim all |");
    check(
      "leave out the money that waits in an older vault",
      { vault: { claimableAssets: usd(3) } },
      "| 7.00 is ready to claim |",
    );
    check("have no claim if all of it waits there", { vault: { claimableAssets: usd(10) } }, "!Claim all");
    check(
      "offer the payments of shares with a loan only for that loan",
      { loan: { incomeAssets: usd(4) } },
      "| 4.00 of payments waits to repay your loan |",
      `| ${REPAY} | 6.00 is ready to claim |`,
    );
    check(
      "say what held money waits for",
      { loan: { heldAssets: usd(200) }, own: { held: { state: "Paused", untilAt: inDays(5) } } },
      "| 200.00 of your loan is held, and not in your wallet yet | It waits, because the guardian has paused",
      "not paid out by Jan 6, 2027",
    );
    const WIND_UP = { loan: { isWindingUp: true, collectedAssets: usd(5) } };
    check(
      "have the three amounts of a wind-up",
      { ...WIND_UP, own: { outlook: { expectedAssets: usd(12) } } },
      "You have collected 5.00, and can collect 20.00 now. A further 12.00 is expected. | Collect |",
    );
    check("expect nothing that is not known", { ...WIND_UP, own: { outlook: null } }, "will come is not known");
    check("name the arrears", IN_ARREARS, "One: In arrears", "behind by 80.00 in all, since Dec 27, 2026");
    check(
      "name frozen shares and the day of an old price",
      { position: { frozenShares: usd(5), valueState: "Stale", valueComputedAt: inDays(-9) } },
      "pledge 5.00 of your shares",
      "out of date | The value below is that of Dec 23, 2026",
    );
  });

  // Four GPUs on two hosts. The record has the first ten hours of 1970.
  function describeService(changes: Changes) {
    const lives = (changes["lives"] ?? ["wwwdddddww", "wwwwwwwdww", "wwwwwwwwwh", "wwwwwwwwww"]) as string[];
    const { gpus, gaps, growth } = addUp(lives);
    const placed = placeGpus(gpus, []);
    const summary = summarise(placed, { ...emptyMeter(4n), ...growth, availableGpuSec: 3_600n }, 1);
    const unknown = gaps.map((gap) => ({ ...gap, month: "1970-01", isPending: false }));
    const record = { ...describeRecord(1n, { fromEpoch: 0, toEpoch: 9 }, unknown, summary), ...changes["record"] };
    const gpu = { ...listRows(placed[0]!, gaps, [])[0], ...changes["gpu"] };
    const period = { fromAt: 3 * DAY_SEC, untilAt: 13 * DAY_SEC };
    return { props: { record, gpu, period, lot: { commissionedAt: "0" }, otherLots: changes["otherLots"] } };
  }

  describe("in red", () => {
    const listRed = (name: string, { props, answers }: { props: object; answers?: KeptAnswers }) =>
      [
        ...portal
          .html(portal.make(name, props), "en", answers)
          .matchAll(/class="[^"]*\b(?:bad|loss)\b[^"]*">(.*?)<\//g),
      ].map(([, html]) => readText(html!));

    it("have no loss of zero in the portfolio", () => {
      expect(listRed("positions", describeLender({}))).to.deep.equal(["−20.0%", "−10.0%", "−22.1%"]);
      const onlyLent = { portfolio: { positions: [], vault: null }, ...NO_DEBT };
      expect(listRed("positions", describePortfolio(onlyLent))).to.deep.equal([]);
    });
  });

  describe("in a table of call prices", () => {
    const check = casesOf("callPrices", (changes) => {
      const callPrices = { pricesWad: [130, 120, 110].map(wad), drawnAssets: usd(1_000) };
      const dates = { callableAt: String(NOW), firstPaymentAt: inDays(31), datesAt: [], paymentCount: 0 };
      const live = { address: "f", state: "Performing", lotIds: ["1"], paidOffAt: null, unwoundAt: null };
      return { props: { facility: { ...live, ...dates, callPrices, ...changes["facility"] }, isOpen: true } };
    });
    const [FIRST, SECOND, LAST] = [
      "Feb 1, 2027 | 130.00% | 1,300.00USD |",
      "Mar 1, 2027 | 120.00% | 1,200.00USD |",
      "any later day | 110.00% | 1,100.00USD |",
    ];
    check("begin with the price in force", {}, `Least price | ${FIRST} ${SECOND} ${LAST}`);
    check("leave out a period whose date was run", { facility: { paymentCount: 1 } }, `Least price | ${SECOND}`);
    check("leave out one that ends at the call date", { facility: { callableAt: inDays(31) } }, `price | ${SECOND}`);
    check("keep the last price for good", { facility: { paymentCount: 5 } }, `Least price | ${LAST}`);
  });

  describe("in a service record", () => {
    const [check, checkHosts, checkGpu] = [
      casesOf("record", describeService),
      casesOf("hosts", describeService),
      casesOf("gpu", describeService),
    ];
    check(
      "have the hours of an average GPU",
      {},
      "| 4 hours under load, on average | That is 51% of their time in service. The least used GPU has 3 hours, and the most used 5.",
      "| Under load | 4 | Without load, or not measured | 4 | Hours in service, on average | 8 |",
    );
    check(
      "have the availability, and where the downtime was",
      {},
      "| 83.75% available | The GPUs of host 1 had 92% of all downtime. The lot's longest outage lasted 5 hours.",
      "| No whole hour down on record | 2 GPUs | Down for up to 1 hour | 1 GPU | Down for 5 hours | 1 GPU |",
    );
    check(
      "have the part of its life",
      {},
      "| 10 days of 13 |",
      "| Before the record | 3 days | On record | 10 days | GPUs replaced | None |",
    );
    check(
      "do not call short stops none",
      { lives: ["hw"] },
      "| 75.00% available | No GPU was down for a whole hour",
      "!least used",
    );
    const partial = { lives: ["ww?", "ww?"] };
    check(
      "speak only of the known hours",
      partial,
      "100.00% available in the known hours",
      "| 9 days of 13 |",
      "| Not known | 1 day |",
    );
    check("tell a sealed load from none", { lives: ["ss"] }, "worked? | Sealed |", "| Never down | 1 GPU |");
    check("tell one that was not measured", { lives: ["uu"] }, "worked? | Not measured |");
    check(
      "do not call a GPU idle that was not measured",
      { lives: ["wwww", "uuuu"] },
      "| Under load | 1 | Without load, or not measured | 3 |",
    );
    check("are unknown without an hour", { lives: ["?"] }, "worked? | Not known |", "were they? | Not known |");
    const unassigned = { owedSec: "7200", availableSec: "1800", downSec: "5400" };
    check(
      "have the chain's downtime of unknown hours in the availability",
      { ...partial, record: { unassigned } },
      "| 75.00% available, by the chain's totals |",
      "| Down in unknown hours | 1.5 GPU-hours |",
      "!No GPU was down",
    );
    const unread = [{ month: "1970-01", fromEpoch: "1", toEpoch: "2", isPending: true }];
    check(
      "do not give the chain's word for hours that are not yet read",
      { ...partial, record: { unassigned, gaps: unread } },
      "| 75.00% available in the known hours |",
    );
    const waiting = { lives: ["wwww", "ww~~"] };
    check(
      "name a wait, and blame no host for it",
      { lives: [...waiting.lives, "wwww"] },
      "| 83.33% available | All downtime on record was waiting for an auditor",
      "| Never down, apart from waits | 3 GPUs | Waiting for an auditor | 2 GPU-hours |",
    );
    checkHosts(
      "leave out a wait",
      waiting,
      "Waits for an auditor are left out",
      "| Host 1 | never down, apart from waits | 0 | 0 |",
    );
    checkGpu("have a GPU's wait", { lives: ["w~~"] }, "| 1.0 | 2.0 | 2 h awaiting an auditor | None |");
    checkGpu("say that an absence may hide downtime", { gpu: { absentHourCount: 15 } }, "not known for 15 h away");
    const elsewhere = {
      deviceId: identityAnchor(nameGpu(0)),
      lotId: "2",
      fromEpoch: "24",
      toEpoch: "95",
      untilAt: "400000",
    };
    checkGpu(
      "have its absences, former hosts and other lots",
      {
        gpu: { absentHourCount: 72, formerHosts: [{ nodeId: "7", downSec: "7200" }] },
        otherLots: [
          { ...elsewhere, service: { availableSec: "1", downSec: "86400" } },
          { ...elsewhere, lotId: "3", untilAt: null, service: { availableSec: "0", downSec: "86400" } },
        ],
      },
      "Away for 72 hours",
      "| 5.0 | 2 h in host 7 | not known for 72 h away |",
      "| Lot 2 | from Jan 2, 1970 | to Jan 4, 1970 | 24 h down there |",
      "| still listed there | never in service there |",
    );
    checkHosts(
      "have each host's downtime",
      {},
      "average of 1.6 hours",
      "| Host 1 | 6 GPU-hours down | 5 | 1 | Host 2 | 0.5 GPU-hours down |",
      "!These are the",
    );
    checkHosts(
      "name a host that was down as a whole",
      { lives: ["dw", "dw"], record: { hostCount: 7 } },
      "all 2 GPUs down together",
      "These are the 1 of 7 hosts",
    );
    checkHosts("call no host never down while hours are unknown", partial, "| Host 1 | not down in the known hours |");
    checkGpu(
      "have a GPU's row, and what is left for the others",
      {},
      "| GPU 0 · host 1 |",
      "| 5.0 | 5.0 | 5 h | Jan 1, 1970 | 3 | 3 | 666 | None found | 28.5 | 1.5 | 15 | 15 |",
    );
    checkGpu("mark a row that is partly known", partial, "| 2.0 | some hours not known | 0.0 | None |");
    checkGpu(
      "mark a GPU that was taken out",
      { gpu: { untilAt: String(DAY_SEC) } },
      "Former GPU 0",
      "Taken out on Jan 2, 1970",
    );
    checkGpu("have no load of a sealed one", { lives: ["ss"] }, "| None | Sealed: ask");
    checkGpu(
      "have no zero for what was not measured",
      { lives: ["uu"] },
      "| None | Not measured | Not measured | Not known |",
    );
    checkGpu("say if the chain's totals differ", {}, "on the chain differ");
    checkGpu("say if they agree", { record: { isSameAsMeter: true } }, "on the chain agree");
    checkGpu(
      "say if they were not compared",
      { lives: ["?"] },
      "the server has no hour",
      "Not compared with the chain",
    );
  });
});
