import { VENDOR_TIE_WORDS } from "../../wording/papers/vendorTies.ts";
import { gradeName } from "../../wording/ratingScale.ts";
import { counted } from "../../protocol/plural.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import { coverLimitText } from "../../wording/ratios.ts";
import { uncountedBalloonOf } from "../deal/balloon.ts";
import { gradedLesseesOf } from "../deal/defaultRates.ts";
import { statedExitOf } from "../deal/leases.ts";
import { vendorTieLines } from "../deal/vendorTies.ts";
import { amountOf, countFirmMonths, hasLooseMonths, periodCountOf, type Deal, type DealLease } from "../dealFile.ts";
import { paymentAtOf } from "../dealTerms.ts";
import { AGENT_SEC } from "../securityAgent.ts";
import { isForeign, pathParameters } from "./course.ts";
import { dayText, shareText, signOf, wholeText } from "./figureWords.ts";
import { assumedSubjectsOf, PLACES, type Mark } from "./marks.ts";
import type { Policy } from "./reportData.ts";
import { LOT_BOND_BPS } from "./valueInputs.ts";
import { outlineCallPrices } from "../call/dealTable.ts";

// A deal's terms and assumptions in words, as rows of a subject and a text.

const REPAYMENTS = {
  LevelPay: "level payments",
  Scheduled: "by a schedule",
  Balloon: "at maturity",
  Sequential: "sequential",
};

const OWNERS = {
  loan: "owned by the operator (a loan)",
  purchase: "owned by the investors (a purchase)",
  undeclared: "no declared owner",
};

/** What is financed, and who pays for it. */
export function subjectRows(deal: Deal, mark: Mark): string[][] {
  const assumed = assumedSubjectsOf(deal, mark);
  const { lots, leases, currency } = deal;
  const gpuCount = lots.reduce((sum, lot) => sum + lot.gpuCount, 0);
  return [
    row(
      "Hardware",
      `${counted(gpuCount.toLocaleString("en"), "GPU")} (${listOf(lots.map(({ model }) => model))}) in ${listOf(lots.map(({ country }) => country))}`,
      OWNERS[deal.ownership ?? "undeclared"],
      isForeign(deal) &&
        `valued in dollars, at ${signOf(currency!.code)}${currency!.perDollar} to the dollar${mark("/currency/perDollar")}`,
    ),
    leases.length === 1
      ? row("Lease", leaseText(deal, leases[0]!, mark), statedExitOf(deal)?.replace("The", "the") ?? false)
      : row(
          "Leases",
          `${counted(leases.length, "lease")} of ${listOf(leases.map(({ months }, index) => `${months}${mark(`/leases/${index}/months`)}`))} months to ${listOf(gradedLesseesOf(leases).map(({ lessee }) => lessee))}`,
          "their terms are under Lots, leases and fees",
        ),
    ...(assumed.length === 0 ? [] : [["Assumed", `The deal's file does not state as facts: ${assumed.join(", ")}`]]),
    ...vendorTieLines(deal).map((line) => [VENDOR_TIE_WORDS.en.title, `${line} ${VENDOR_TIE_WORDS.en.caveat}`]),
  ];
}

export function termRows(deal: Deal, mark: Mark): string[][] {
  const { reserve, covenants, callableMonth, anticipatedRepaymentMonth } = deal;
  const money = moneyOf(deal);
  const count = periodCountOf(deal);
  const callPrices = outlineCallPrices(deal);
  const times = (bps: number) => coverLimitText(bps, "ascii");
  const ruled = (key: keyof Deal["covenants"]) => mark(`/covenants/${key}`);
  return [
    row(
      "Dates",
      `Funded on ${deal.startOn}`,
      `${counted(count, "payment date")}${mark(...PLACES.dates)} from ${dayText(paymentAtOf(deal, 0))} to ${dayText(paymentAtOf(deal, count - 1))}`,
      callableMonth !== undefined && `callable after ${counted(callableMonth, "month")}`,
      callPrices !== undefined && `least call price ${callPrices}`,
      anticipatedRepaymentMonth !== undefined && `full cash sweep after ${counted(anticipatedRepaymentMonth, "month")}`,
    ),
    ...deal.classes.map((_, index) => classRow(deal, index, mark)),
    row(
      "Reserve",
      `${money(reserve.initial)} at the start${mark("/reserve/initial")}`,
      `target ${money(reserve.target)}${mark(...PLACES.reserve)}`,
      (reserve.debtBps ?? 0) > 0 &&
        `it shrinks to ${rate(reserve.debtBps!)} of the debt, with a floor of ${money(reserve.floor ?? "0")}${mark("/reserve/floor")}`,
    ),
    row(
      "Covenants",
      `Cash is trapped below a cover of ${times(covenants.trapDscrBps)}${mark(...PLACES.trap)} over ${counted(covenants.dscrPeriods, "date")}${ruled("dscrPeriods")}`,
      `early amortisation below ${times(covenants.amortiseDscrBps)}${ruled("amortiseDscrBps")} for ${counted(covenants.covenantCureDays, "day")}${ruled("covenantCureDays")}`,
      covenants.maxLtvBps === 0
        ? "the loan to value is not tested"
        : `loan to value at most ${rate(covenants.maxLtvBps)}${ruled("maxLtvBps")}`,
    ),
  ];
}

/** A tranche's coupon, or its index and spread. */
export function couponText(deal: Deal, index: number, mark: Mark): string {
  const { floating, couponBps } = deal.classes[index]!;
  const coupon = rate(couponBps) + mark(`/classes/${index}/couponBps`);
  return floating === undefined ? coupon : `${floating.index} (${rate(floating.assumedBps)} assumed) + ${coupon}`;
}

function classRow(deal: Deal, index: number, mark: Mark): string[] {
  const one = deal.classes[index]!;
  const { floating, schedule } = one;
  const own = (key: string) => mark(`/classes/${index}/${key}`);
  const balloon = Number(uncountedBalloonOf(deal, one)) / Number(amountOf(deal, "1"));
  // The last of equal instalments has what rounding has left, and any balloon.
  const earlyCount = schedule?.findIndex((part) => Number(part) > 0) ?? 0;
  const parts = schedule?.slice(earlyCount, one.scheduleBalloon === undefined ? undefined : -1);
  const isLinear =
    (earlyCount === 0 || parts!.length > 1) &&
    parts?.every((part) => Math.abs(Number(part) / Number(parts[0]) - 1) < 1e-6);
  const repayment = isLinear
    ? `equal principal${earlyCount === 0 ? "" : ` after ${counted(earlyCount, "date")} with interest only`}`
    : REPAYMENTS[one.levelPayment === undefined ? one.principal : "LevelPay"];
  return row(
    `Tranche ${one.name}`,
    `${couponText(deal, index, mark)}${floating ? "" : " fixed"}, ${one.dayCount}${own("dayCount")}`,
    floating !== undefined &&
      `the index has a floor of ${rate(floating.floorBps)}${own("floating/floorBps")} and a cap of ${rate(floating.capBps)}${own("floating/capBps")}`,
    `repayment: ${repayment}${mark(...PLACES.repayment(index))}`,
    balloon > 0 &&
      one.principal !== "Balloon" &&
      `balloon ${wholeText(balloon, deal.currency?.code)}${own("balloon") && own("scheduleBalloon")}`,
    one.pariPassu === true && "ranks equally with the tranche above",
    `matures on ${dayText(paymentAtOf(deal, one.months - 1))}`,
  );
}

function leaseText(deal: Deal, lease: DealLease, mark: Mark): string {
  const money = moneyOf(deal);
  const { steps = [], purchase = "0" } = lease;
  const own = (...keys: string[]) => mark(...keys.map((key) => `/leases/${deal.leases.indexOf(lease)}/${key}`));
  const grade = lease.unrated
    ? "unrated"
    : `grade ${lease.bucket}, ${gradeName(lease.bucket).en}${own("bucket") && ", assumed"}`;
  return clausesOf(
    `${lease.lessee} (${grade}), ${counted(lease.months, "month")}${own("months")} from month ${lease.startMonth + 1}`,
    lease.pricing === "TakeOrPay"
      ? `take-or-pay${own("pricing", "rent")}, ${money(lease.rent!)} a month${own("rent", "rentPerGpuHour")}`
      : `${signOf(deal.currency?.code)}${lease.gpuHourRate!}${own("gpuHourRate", "rentPerGpuHour")} for each GPU-hour that is used, with no minimum`,
    steps.length > 0 &&
      "of that " +
        steps
          .map(({ fromMonth, rentBps }) => `${rate(rentBps)} from month ${lease.startMonth + fromMonth + 1}`)
          .join(", "),
    hasLooseMonths(lease) &&
      `only ${counted(countFirmMonths(lease), "month")} firm, and the rest counted as sales by the hour`,
    lease.efficiencyCreditBps !== undefined && `efficiency credits up to ${rate(lease.efficiencyCreditBps)}`,
    lease.renewal !== undefined &&
      `option to renew for ${counted(lease.renewal.months, "month")} at ${rate(lease.renewal.rentBps)}`,
    `${counted(lease.dueDays, "day")} to pay${own("dueDays")}`,
    (Number(lease.deposit) > 0 ? `deposit ${money(lease.deposit)}` : "no deposit") + own("deposit"),
    Number(purchase) > 0 && `option to buy for ${money(purchase)}${own("purchase")}`,
  );
}

/** Each lot with its curve and lease, and each fee. */
export function detailRows(deal: Deal, mark: Mark): string[][] {
  const money = moneyOf(deal);
  const lots = deal.lots.map((lot, index) => {
    const lease = deal.leases.find((one) => one.lot === index);
    const hardware = clausesOf(
      `${lot.gpuCount.toLocaleString("en")} ${lot.model} in ${lot.country}`,
      `evidence class ${lot.evidenceClass}${mark(`/lots/${index}/evidenceClass`)}`,
      `residual curve by year${mark(`/lots/${index}/residualBps`)}: ${lot.residualBps.map(rate).join(", ")}`,
    );
    return [lot.name, `${hardware}\n${lease === undefined ? "Not let" : `Let to ${leaseText(deal, lease, mark)}`}`];
  });
  const fees = deal.fees.map(({ name, fixed, collectionsBps, cap }, index) =>
    row(
      `Fee: ${name}`,
      `${money(fixed)} a date and ${rate(collectionsBps)} of the rent${mark(`/fees/${index}/fixed`, `/fees/${index}/collectionsBps`)}`,
      `up to ${money(cap)} a date${mark(`/fees/${index}/cap`)} ranks before interest`,
    ),
  );
  return [...lots, ...fees];
}

/** The default rates of the random paths. A file's own rate stands beside those that it overrules. */
export function defaultRateText({ leases, paths: { defaultBpsAYear: ownBps } }: Deal): string {
  const graded = gradedLesseesOf(leases);
  const rates = listOf(graded.map(({ bucket, bps }) => `${rate(bps)} (${gradeName(bucket).en})`));
  return ownBps === undefined || graded.every(({ bps }) => bps === ownBps)
    ? `A lessee's yearly chance of default is assumed from its grade: ${rates}.`
    : `The deal's file assumes a yearly chance of default of ${rate(ownBps)} for each lessee; by grade it would be ${rates}.`;
}

export function assumptionRows(deal: Deal, { salePrice, saleMonths }: Policy): string[][] {
  const cost = deal.lots.reduce((sum, lot) => sum + Number(lot.cost), 0);
  const paths = pathParameters(deal);
  const rows = [
    [
      "Defaults",
      `${defaultRateText(deal)} An unrated lessee counts as speculative at best. A lessee defaults on all its leases, and only its deposit is recovered. After ${counted(paths.reletMonths, "month")}, and unless enforcement has begun, the lot is let for the rest of the lease at ${rate(paths.reletRentBps)} of the market's rent, at most the agreed rent, to a lessee with the same chance of default.`,
    ],
    [
      "Market",
      `Rents start at the agreed rent and change by ${rate(paths.rentDriftBpsAYear)} a year, with a volatility of ${rate(paths.rentVolatilityBpsAYear)}. Resale prices follow each model's curve, with a volatility of ${rate(paths.residualVolatilityBpsAYear)}. Rents, resale prices and each lessee's credit share ${rate(paths.correlationBps)} of their variance.`,
    ],
    deal.leases.some(({ pricing }) => pricing === "Metered") && [
      "Metered rent",
      `${rate(deal.operation.allocatedBps)} of the hours are used, with a deviation of ${rate(paths.utilizationVolatilityBps)} a month. The lessee can buy its hours elsewhere, so it pays no more than the market's rent.`,
    ],
    deal.classes.some(({ floating }) => floating !== undefined) && [
      "Interest rates",
      `The index moves by ${paths.rateVolatilityBpsAYear / 100} percentage points a year (one standard deviation), independently of the rest. There is no hedge.`,
    ],
    isForeign(deal) && [
      "Exchange rate",
      `The dollar has a volatility of ${rate(paths.exchangeVolatilityBpsAYear)} a year, independently of the rest. It moves the hardware's value and the market's rent.`,
    ],
    [
      "Sales",
      `A lessee uses its purchase option only if the hardware is worth the price. Other buyers pay ${shareText(salePrice)} of a lot's market curve value on the day of the sale, and nothing for a running lease. No lot is let after its lease's term, unless page 1 assumes it.`,
    ],
    [
      "Enforcement",
      saleMonths === null
        ? "Rackbond's smart contracts enforce once interest is missed, principal is half a year behind, or a tranche is unpaid at maturity. They then hold an auction. A reserve that pays the interest delays the sale, while the hardware ages."
        : `The lender enforces at the end of the first month that no lessee pays for, or on the first date that lacks rent after one lessee's default or after the last lease. It also enforces whenever Rackbond's smart contracts would. It sells the lots ${counted(saleMonths, "month")} later, and gets the proceeds on the next payment date. Bills and interest run on until then.`,
    ],
    [
      "Security agent",
      `It is honest, and acts ${counted(AGENT_SEC / DAY_SEC, "day")} after each cause, including its public delay. ${deal.ownership === "purchase" ? "It offers a lot whose lease is over while debt is owed, unless a new lessee is coming." : "It accelerates the loan once a low cover or a high loan to value has outlasted its cure period."} It lowers an auction's floor to the market, but holds it while a listed lease's rent is worth more than the hardware loses.`,
    ],
    deal.ownership === "purchase" && [
      "End",
      "The lots are auctioned for the tranches, without the agent. The report assumes a second bidder: an operator that bids alone can wait for a lower price.",
    ],
    deal.ownership === "loan" && [
      "End",
      "Once the debt is repaid, the lots go back to the operator. The equity counts them at what a buyer would pay, and any surplus of a sale. Its own money is its shares and the hardware's value that neither the draw nor a prepayment paid for. It also keeps what the operating fee leaves after the bills.",
    ],
    [
      "Values",
      (deal.leases.some(({ unrated }) => unrated)
        ? "The rent of an unrated lessee raises no value."
        : "Each lessee is rated with its grade.") +
        " Haircuts and discount rates are those that a deployment starts with, and no price index moves a lot's value.",
    ],
    [
      "Left out",
      `The platform's costs, unless a fee above pays them: oracles and their bonds, staff, the auditor, the security agent, the vehicle, servers and gas. For a deal that bears them alone, they are assumed to be about 180,000 US dollars a year. The cost of the operator's performance deposit, which ties up ${wholeText((cost * Number(LOT_BOND_BPS)) / 10_000, deal.currency?.code)} (${rate(Number(LOT_BOND_BPS))} of the lots' cost). ` +
        "Refinancing, payoff, standstills, casualties, outages and service credits, a failure of the operator or the token, taxes, and legal costs." +
        (deal.ownership === undefined
          ? " A lessee with a purchase option can end its lease when the last month begins, and so save that month's rent: only the collateral value allows for this."
          : ""),
    ],
  ];
  return rows.filter((one) => one !== false);
}

function moneyOf({ currency }: Deal): (amount: string) => string {
  return (amount) => wholeText(Number(amount), currency?.code);
}

function rate(bps: number): string {
  return `${bps / 100} %`;
}

function listOf(texts: readonly string[]): string {
  return [...new Set(texts)].join(", ");
}

function clausesOf(...clauses: (string | false)[]): string {
  return clauses.filter((clause) => clause !== false).join("; ");
}

function row(subject: string, ...clauses: (string | false)[]): string[] {
  return [subject, clausesOf(...clauses)];
}
