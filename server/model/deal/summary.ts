import { gradeName } from "../../wording/ratingScale.ts";
import { MONTH_HOURS } from "../../protocol/hardware/gpuModels.ts";
import { counted } from "../../protocol/plural.ts";
import { summariseCallPrices } from "../call/dealTable.ts";
import { assetsOf } from "../dealFigures.ts";
import { amountOf, drawsOf, hasLooseMonths, optionRentOf, periodCountOf } from "../dealFile.ts";
import { levelPayment } from "../schedule.ts";
import { assumptionsOf } from "./assumptions.ts";
import { closingLines } from "./closing.ts";
import { costLines } from "./costWords.ts";
import { dayOf, lagDaysOf, later, noonOf, paymentAtOf } from "./dates.ts";
import { applying, cents, money, percent, times } from "./figureTexts.ts";
import { statedExitOf } from "./leases.ts";
import { instalmentsOf, paysLevel } from "./levelTable.ts";
import { OWNERSHIP_WORDS } from "./ownership.ts";
import { ownPolicyWords } from "./policyWords.ts";
import type { Resolved } from "./resolve.ts";
import type { Deal, DealClass, DealLease, DealLetting } from "./types.ts";
import { vendorTieLines } from "./vendorTies.ts";

const tokens = (deal: Deal, assets: bigint) => cents(assets / amountOf(deal, "0.000001"));
const details = (...lines: (string | false | undefined)[]) => applying(...lines).map((line) => `  ${line}`);

/** Every term of a deal that moves money, so that its author sees how the file was understood. */
export function summaryLines(resolved: Resolved): string[] {
  const { deal, file } = resolved;
  const { currency, ownership, auction, letting, operation } = deal;
  const evidenceClass = Math.min(...deal.lots.map((lot) => lot.evidenceClass));
  return applying(
    `${deal.title}, in ${currency?.code ?? "USD"}, from ${deal.startOn}`,
    ...details(
      currency && `The token has ${currency.decimals} decimals`,
      currency &&
        currency.code !== "USD" &&
        `A dollar costs ${money(currency.perDollar)} ${currency.code}, and the base rate is ${percent(currency.baseRateBps)}`,
    ),
    ownership && OWNERSHIP_WORDS[ownership].en,
    ...dateLines(resolved),
    ...deal.lots.flatMap((_, index) => lotLines(deal, index)),
    statedExitOf(deal),
    ...costLines(deal),
    `Draws: at most ${percent(deal.advanceBps)} of a lot's cost, with evidence class ${evidenceClass} or higher`,
    ...deal.classes.flatMap((one, index) =>
      classLines(resolved, one, file.classes[index]!.balloon ?? one.scheduleBalloon),
    ),
    `Equity: ${money(deal.residual.target)}`,
    reserveLine(deal),
    deal.fees.length === 0 ? "Fees: none" : "Fees, before interest:",
    ...details(...deal.fees.map(feeText)),
    ...covenantLines(deal),
    `Auction: from ${percent(auction.startBps)} of cost down to ${percent(auction.floorBps)} of that price, in ${counted(auction.days, "day")}`,
    letting && `Later leases: ${lettingText(letting)}`,
    `Simulated operation: used ${percent(operation.allocatedBps)} of the time at ${percent(operation.powerBps)} of design power, IT energy ${times(operation.itPerGpuE4)} the GPUs', PUE ${operation.pueE4 / 10_000}, ${percent(operation.cfeBps)} carbon-free`,
    ...assumptionsOf(deal).map(({ text }) => `Assumed in the credit report: ${text.en}`),
    ownPolicyWords(deal.policy)?.en,
    ...vendorTieLines(deal),
    ...closingLines(deal),
    ...summariseCallPrices(deal),
  );
}

function dateLines({ deal, file, timetable: { calendar, convention } }: Resolved): string[] {
  const length = Math.max(periodCountOf(deal), deal.paymentDates?.length ?? 0);
  const days = Array.from({ length }, (_, index) => dayOf(paymentAtOf(deal, index)));
  const shown = length > 5 && file.paymentDates === undefined ? [...days.slice(0, 4), "…", days.at(-1)!] : days;
  const lagDays = lagDaysOf(deal.leases);
  return [
    `Payment dates (${length}): ${shown.join(", ")}`,
    ...details(
      convention === "unadjusted"
        ? "They are not moved for weekends or holidays"
        : `They are moved by "${convention}" on the calendar ${calendar}`,
      lagDays > 0 &&
        `A date pays from the months that ended ${lagDays} days or more before it, so that their rent is due`,
    ),
  ];
}

function lotLines(deal: Deal, index: number): string[] {
  const { name, gpuCount, model, tdpW, country, gridZone, cost, evidenceClass, residualBps } = deal.lots[index]!;
  const lease = deal.leases.find(({ lot }) => lot === index);
  const place = gridZone === country ? country : `${country} (grid ${gridZone})`;
  return [
    `${name}: ${gpuCount} ${model} of ${tdpW} W in ${place}, cost ${money(cost)} (${cents(assetsOf(cost) / BigInt(gpuCount))} a GPU), evidence class ${evidenceClass}`,
    ...details(
      `The ${deal.ownership === "loan" ? "loan" : "facility"} draws ${tokens(deal, drawsOf(deal)[index]!)} on it`,
      `Its value at the start and after each year: ${residualBps.map(percent).join(", ")} of cost`,
      ...(lease === undefined ? ["It is not let"] : leaseTexts(deal, lease)),
    ),
  ];
}

function leaseTexts(deal: Deal, lease: DealLease): string[] {
  const { lessee, rent, gpuHourRate = "0", months, steps, sla, deposit, purchase = "0", exit, renewal } = lease;
  const dayIn = (month: number) => dayOf(later(later(noonOf(deal.startOn), lease.startMonth), month));
  const hours = BigInt(deal.lots[lease.lot]!.gpuCount) * MONTH_HOURS;
  const price =
    rent === undefined
      ? `${money(gpuHourRate)} a metered GPU-hour`
      : `${money(rent)} a month (${cents(assetsOf(rent) / hours)} a GPU-hour, ${lease.tripleNet ? "triple-net" : "take-or-pay"})`;
  const credits = sla.map(
    (step) => `${percent(step.creditBps)} of the rent below ${percent(step.availabilityBps)} availability`,
  );
  const lastRent = optionRentOf(deal, lease);
  return applying(
    `${lessee} (${lease.unrated ? "unrated" : `grade ${lease.bucket}, ${gradeName(lease.bucket).en}`}) pays ${price} for ${counted(months, "month")} from ${dayIn(0)}`,
    steps &&
      `Steps of the rent: ${steps.map((step) => `${percent(step.rentBps)} from ${dayIn(step.fromMonth)}`).join(", ")}`,
    `Rent is due within ${counted(lease.dueDays, "day")}; late rent costs ${percent(lease.lateFeeBps)} a year, and is a default after ${counted(lease.cureDays, "day")}`,
    `Deposit: ${assetsOf(deposit) === 0n ? "none" : money(deposit)}`,
    `Credits for downtime: ${credits.join(", ") || "none"}`,
    lease.efficiencyCreditBps !== undefined &&
      `Credits for efficiency: at most ${percent(lease.efficiencyCreditBps)} of the rent`,
    exit &&
      (hasLooseMonths(lease) || renewal !== undefined) &&
      `Exit: the lessee may leave from ${dayIn(exit.firmMonths)}, with ${counted(exit.noticeDays, "day")} of notice and ${assetsOf(exit.fee) === 0n ? "no fee" : `${money(exit.fee)} for each month that it cuts off`}. Later months count as sales by the hour`,
    renewal &&
      `Renewal: the lessee may add ${counted(renewal.months, "month")} at ${percent(renewal.rentBps)} of the rent`,
    assetsOf(purchase) > 0n &&
      `Purchase option: the lessee may buy the lot ${exit ? `${hasLooseMonths(lease) ? "from" : "only if the lease runs beyond"} ${dayIn(exit.firmMonths)}` : "as the last month begins"}, for ${money(purchase)}${lastRent === 0n ? "" : ` and that month's ${tokens(deal, lastRent)}`}`,
  );
}

function classLines({ deal, timetable }: Resolved, one: DealClass, balloon = "0"): string[] {
  const lastOn = dayOf(paymentAtOf(deal, one.months - 1));
  return [
    `Tranche ${one.name}: ${money(one.target)} at ${couponText(one)}, ${one.dayCount}, ${counted(one.months, "date")}, ${repaymentText(deal, one)}`,
    ...details(
      `It matures on ${lastOn}${assetsOf(balloon) === 0n ? "" : `, with a balloon of ${money(balloon)}`}`,
      paysLevel(one, deal) &&
        `The level payment is for ${counted(timetable.periodMonths, "month")} of rent; a date that gets fewer months pays less`,
      one.callPremiumBps > 0 && `Its call premium is ${percent(one.callPremiumBps)}`,
    ),
  ];
}

function couponText({ couponBps, floating }: DealClass): string {
  if (floating === undefined) return percent(couponBps);
  const { index, floorBps, capBps, assumedBps } = floating;
  return `${index} (floor ${percent(floorBps)}, cap ${percent(capBps)}, assumed ${percent(assumedBps)}) + ${percent(couponBps)}`;
}

function repaymentText(deal: Deal, one: DealClass): string {
  const { principal, target, couponBps, months, balloon = "0" } = one;
  if (principal === "Balloon") return "all principal as a balloon on the last";
  if (principal === "Sequential") return "sequential principal from all spare cash";
  if (principal === "LevelPay") {
    const assets = levelPayment(assetsOf(target), BigInt(couponBps), months, assetsOf(balloon));
    return `level payment ${cents(assets)}${one.dayCount === "30/360" ? "" : " in a month of 30 days"}`;
  }
  if (paysLevel(one, deal)) return `level payment ${cents(assetsOf(one.levelPayment!))}`;
  const amounts = instalmentsOf(one).map((assets) => cents(assets + assetsOf("0.005")));
  const starts = [...amounts.keys()].filter((index) => amounts[index] !== amounts[index - 1]);
  const runs = starts.map((start, place) => {
    const count = (starts[place + 1] ?? months) - start;
    return count === 1 ? amounts[start]! : `${count} × ${amounts[start]!}`;
  });
  return `scheduled principal of ${runs.join("; ")}`;
}

function reserveLine({ reserve: { target, initial, debtBps, floor } }: Deal): string {
  return applying(
    `Reserve: ${money(target)}, with ${money(initial)} at the start`,
    debtBps !== undefined && `shrinking to ${percent(debtBps)} of the debt`,
    floor !== undefined && `but not below its floor of ${money(floor)}`,
  ).join(", ");
}

function feeText({ name, fixed, collectionsBps, cap }: Deal["fees"][number]): string {
  const parts = applying(
    assetsOf(fixed) > 0n && `${money(fixed)} on each date`,
    collectionsBps > 0 && `${percent(collectionsBps)} of rent`,
  );
  return `${name}: ${parts.join(" + ") || "nothing"}; what exceeds its cap of ${money(cap)} a date ranks after the debt`;
}

function covenantLines({ covenants, startOn, anticipatedRepaymentMonth }: Deal): string[] {
  const { trapDscrBps, amortiseDscrBps, dscrPeriods, maxLtvBps, minCoverageBps, countries } = covenants;
  return applying(
    trapDscrBps === 0
      ? "Debt service cover: no test"
      : `Debt service cover: cash trap below ${times(trapDscrBps)}, early amortisation below ${times(amortiseDscrBps)}, over ${counted(dscrPeriods, "date")}`,
    `Loan to value after haircuts: ${maxLtvBps === 0 ? "no test" : `at most ${percent(maxLtvBps)}`}`,
    `GPUs that report: ${minCoverageBps === 0 ? "no test" : `at least ${percent(minCoverageBps)} of each lot`}`,
    `Countries: ${countries.join(", ") || "any"}`,
    `Days to cure: ${covenants.covenantCureDays} from a breach to early amortisation, ${covenants.interestCureDays} from missed interest to enforcement`,
    anticipatedRepaymentMonth !== undefined &&
      `Anticipated repayment: from ${dayOf(later(noonOf(startOn), anticipatedRepaymentMonth))} (month ${anticipatedRepaymentMonth}), all spare cash repays debt`,
  );
}

function lettingText({ minRentBps, maxUnpaidDays, maxMonths }: DealLetting): string {
  const rules = applying(
    minRentBps > 0 && `a yearly rent of at least ${percent(minRentBps)} of cost`,
    maxUnpaidDays > 0 && `at most ${maxUnpaidDays} days to pay and to cure`,
    maxMonths > 0 && `an end within ${maxMonths} months of the first payment date`,
  );
  return rules.join(", ") || "no rules";
}
