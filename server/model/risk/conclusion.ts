import { MONTH_HOURS } from "../../protocol/hardware/gpuModels.ts";
import { counted } from "../../protocol/plural.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import { LIFE_MONTH_COUNT } from "../../schemas/papers.ts";
import type { BookletTable } from "../../wording/papers/booklet.ts";
import { coverLimitText } from "../../wording/ratios.ts";
import { uncountedBalloonOf } from "../deal/balloon.ts";
import { applying } from "../deal/figureTexts.ts";
import { amountOf, periodCountOf, type Deal } from "../dealFile.ts";
import { paymentAtOf } from "../dealTerms.ts";
import { AGENT_SEC } from "../securityAgent.ts";
import { areCostsInFees } from "./cashTable.ts";
import { followsMarket } from "./course.ts";
import { DEFINITIONS } from "./definitions.ts";
import { coverText, dayText, lossText, percentOf, shareText, signOf, STATE_WORDS, wholeText } from "./figureWords.ts";
import { PLACES, type Mark } from "./marks.ts";
import {
  leadOf,
  shownSensitivityOf,
  type CreditReport,
  type KeyFigures,
  type Policy,
  type Sale,
} from "./reportData.ts";
import { MOST_PRICE } from "./sensitivity.ts";
import { sizeRows } from "./sizeWords.ts";

// The tables of the report's first page.

export function conclusionTable(deal: Deal, report: CreditReport, mark: Mark): BookletTable {
  const { collateral, currency, paths } = report;
  const { worstState, classes, dates } = leadOf(report);
  const [first, ...scheduled] = report.outlook;
  const behind = scheduled.find(({ debt }, place) => (dates[place]?.debt ?? 0) > debt + 1);
  const worth = percentOf(collateral.hardware > 0 ? collateral.debt / collateral.hardware : null, 0);
  const isUsed = deal.asOf !== undefined || deal.lots.some((lot) => lot.ageMonths);
  const ofValue = isUsed ? `${worth} of the market curve value on ${first!.on}, and ` : "";
  const losses = deal.classes.flatMap(({ name }, index) =>
    classes[index]!.loss > 0 ? `, and tranche ${name} loses ${lossText(classes[index]!.loss)}` : [],
  );
  const money = (amount: number) => wholeText(amount, currency);
  return {
    title: "Conclusion",
    lead: premiseOf(deal),
    widths: [5, 4.2, 19],
    rows: [
      policyRow(report),
      [
        "Debt of this deal",
        money(collateral.debt),
        `${ofValue}${percentOf(collateral.loanToCost, 0)} of the cost, due by ${dayText(paymentAtOf(deal, periodCountOf(deal) - 1))}.${balanceText(report)} Worst state with all rent paid: ${STATE_WORDS[worstState]}${losses.join("")}.${behind ? ` Payments fall behind on ${behind.on}.` : ""} Enforced on ${percentOf(paths.enforcedShare, 1)} of the random paths.`,
      ],
      ...sizeRows(deal, report, mark),
      coverRow(deal, report, mark),
      ...breakEvenRows(deal, report),
      lossRow(deal, report),
      describeLossWithoutAgent(report),
    ],
  };
}

export function policyRow({ policy, worstDefault: { sale } }: CreditReport): string[] {
  const { targetCover, targetAdvance, salePrice, saleMonths, own } = policy;
  const mark = (name: Policy["own"][number]) => (own.length === 0 || own.includes(name) ? "" : " (assumed)");
  const wait = sale === null ? "in an auction" : `${counted(sale.months, "month")} after a default`;
  const time =
    saleMonths === null
      ? `${wait}, by the rules of Rackbond's smart contracts`
      : `${counted(saleMonths, "month")} after a default`;
  return [
    "Lending policy",
    own.length === 0 ? "assumed" : "the lender's own",
    `Cover of ${targetCover}x${mark("targetCover")}; advance of ${shareText(targetAdvance)}${mark("targetAdvance")}; sale at ${shareText(salePrice)} of the market curve value${mark("salePrice")}, ${time}.`,
  ];
}

/** Each written balance beside the scheduled one. */
function balanceText({ classes, currency }: CreditReport): string {
  const sentences = classes.map(({ name, opening: { balance }, scheduledBalance: scheduled }) => {
    if (scheduled === undefined) return "";
    const excess = Math.round(balance - scheduled);
    if (excess === 0) return ` Tranche ${name} is on its schedule.`;
    const scale = percentOf(balance / scheduled, 1);
    return ` Tranche ${name} is ${wholeText(Math.abs(excess), currency)} ${excess > 0 ? "above" : "below"} its schedule of ${wholeText(scheduled, currency)}. ${excess > 0 ? "These arrears are" : "This early repayment is"} assumed to scale its later instalments to ${scale}.`;
  });
  return sentences.join("");
}

function lossRow(deal: Deal, report: CreditReport): string[] {
  const { worstDefault: worst, underContractRules: usual, collateral, currency, policy } = report;
  const saleText = (sale: Sale | null) =>
    sale === null ? "no lot is sold" : `the lots bring ${wholeText(sale.amount, currency)} on ${sale.on}`;
  const since = deal.asOf === undefined ? "" : ` since ${deal.startOn}`;
  const sentences = [
    worst.loss > 0
      ? `${wholeText(worst.loss * collateral.debt, currency)} of all debt, if all rent stops in month ${worst.month}${since}, and ${saleText(worst.sale)}.`
      : "The debt is repaid whenever the rent stops.",
    `At half the sale price: ${lossText(worst.lossAtHalfResale)}.`,
  ];
  if (usual !== undefined && policy.own.some((name) => name.startsWith("sale"))) {
    const { loss, sale } = usual.worstDefault;
    const wait = sale === null ? "" : ` after ${counted(sale.months, "month")}`;
    sentences.push(
      `Under the contracts' rules, with a sale at ${shareText(usual.policy.salePrice)}${wait}: ${lossText(loss)}.`,
    );
  }
  return [DEFINITIONS.worstDefault.term.en, lossText(worst.loss), sentences.join(" ")];
}

function describeLossWithoutAgent({
  withoutAgent: { worstDefault: worst },
  collateral,
  currency,
}: CreditReport): string[] {
  const sale = worst.sale === null ? "no sale" : `a sale after ${counted(worst.sale.months, "month")}`;
  const amount = worst.loss > 0 ? `${wholeText(worst.loss * collateral.debt, currency)}, with ${sale}. ` : "";
  return [DEFINITIONS.withoutAgent.term.en, lossText(worst.loss), amount + AGENT_PREMISE];
}

export const AGENT_PREMISE = `All other figures assume an honest security agent that acts within ${counted(AGENT_SEC / DAY_SEC, "day")}.`;

export function premiseOf(deal: Deal): string {
  if (!followsMarket(deal))
    return "Assumed: all rent is paid as agreed. It is take-or-pay, so neither use nor the market's price changes it.";
  const fall = -deal.paths.rentDriftBpsAYear / 100;
  return `Assumed: ${deal.operation.allocatedBps / 100} % of the hours on offer are sold, hourly prices ${fall > 0 ? `fall by ${fall} % a year` : "stay level"}, and all rent is paid.`;
}

/** Says where the cover counts other principal than is due. */
function countedTexts(deal: Deal): string[] {
  const equal = deal.classes.filter(
    (one) => one.principal === "Sequential" || uncountedBalloonOf(deal, one) >= amountOf(deal, one.target),
  );
  return applying(
    deal.classes.some((one) => !equal.includes(one) && uncountedBalloonOf(deal, one) > 0n) &&
      "It leaves out the balloon.",
    equal.length > 0 && `It counts tranche ${equal.map(({ name }) => name).join(", ")} as repaid in equal parts.`,
  );
}

export const MISSING_COSTS = "Operating costs are missing, so all figures are too good unless somebody else pays them.";

export function lacksCosts(deal: Deal): boolean {
  return (
    !areCostsInFees(deal) && deal.leases.some(({ lot, tripleNet }) => !tripleNet && !deal.lots[lot]!.operatingCosts)
  );
}

function coverRow(deal: Deal, report: CreditReport, mark: Mark): string[] {
  const { lowestRealCover: real, lowestRentCover: covenant } = leadOf(report);
  const { cover: scheduled, gaplessCover } = report.sensitivity;
  const { unscaledCover, gap } = report;
  const { trapDscrBps } = deal.covenants;
  const isScaled = report.classes.some(
    ({ opening, scheduledBalance = opening.balance }) => Math.round(opening.balance - scheduledBalance) !== 0,
  );
  const isUnknown = lacksCosts(deal);
  const paying = gap?.sensitivity.cover?.ratio ?? gaplessCover;
  const sentences = [
    isUnknown && MISSING_COSTS,
    scheduled
      ? `On ${scheduled.on}, ${isScaled ? "with the scaled instalments" : "on the agreed schedule"}.`
      : "The debt is repaid before the first test.",
    isScaled && `On the agreed instalments: ${coverText(unscaledCover?.ratio)}.`,
    ...countedTexts(deal),
    (paying ?? -Infinity) > (scheduled?.ratio ?? Infinity) + 0.01 &&
      `Months without rent set this cover, and no saved cash counts: without them it is ${coverText(paying)}.`,
    coverText(real?.ratio) !== coverText(scheduled?.ratio) &&
      `With cash sweeps and sales of lots: ${coverText(real?.ratio)}.`,
    `The covenant's own cover deducts only the fees, and is ${coverText(covenant?.ratio)};`,
    trapDscrBps === 0
      ? "it is not tested."
      : `cash is trapped below ${coverLimitText(trapDscrBps, "ascii")}${mark(...PLACES.trap)}.`,
  ];
  return [
    `Lowest cover ${isUnknown ? "before" : "after"} bills`,
    coverText(scheduled?.ratio),
    sentences.filter(Boolean).join(" "),
  ];
}

/** The price of a GPU-hour at a level, if the deal has only one. */
function priceText({ leases, lots, currency }: Deal, level: number): string | undefined {
  const prices = leases.flatMap(({ gpuHourRate, rent, lot, reletting }) => [
    Number(gpuHourRate ?? Number(rent) / lots[lot]!.gpuCount / Number(MONTH_HOURS)),
    ...(reletting ? [Number(reletting.gpuHourRate)] : []),
  ]);
  return new Set(prices).size > 1 ? undefined : signOf(currency?.code) + (prices[0]! * level).toFixed(2);
}

function breakEvenRows(deal: Deal, report: CreditReport): string[][] {
  const { breakEvenPrice: price, breakEvenUse: use, isOnPayingMonths } = shownSensitivityOf(report);
  const months = isOnPayingMonths ? " Only on the months that pay." : "";
  const assumed = priceText(deal, 1);
  const basis = assumed ? `the starting price of ${assumed} a GPU-hour` : "every lease's price";
  const priceCells =
    price === null
      ? ["none", `Even at ${MOST_PRICE} times the price, some dates have too little rent.`]
      : [
          priceText(deal, price) ?? percentOf(price, 1),
          `${percentOf(price, 1)} of ${basis}, before any trend or step.${months}`,
        ];
  const useCells =
    use === null
      ? ["none", "Selling every hour is not enough."]
      : [percentOf(use, 1), `Against the assumed ${deal.operation.allocatedBps / 100} %.${months}`];
  return [
    ["Price for a cover of 1.0", ...priceCells],
    ["Use for a cover of 1.0", ...(followsMarket(deal) ? useCells : ["does not matter", "Unused hours are paid too."])],
  ];
}

export function gridTable(deal: Deal, report: CreditReport): BookletTable {
  const { prices, rows, isOnPayingMonths } = shownSensitivityOf(report);
  const isFirm = deal.leases.some(({ pricing }) => pricing === "TakeOrPay");
  const hasGap = rows.some(({ covers }) => covers.some((cover) => cover !== null && cover.net <= 0));
  const isAssumed = (row: number) => rows[row]!.use === deal.operation.allocatedBps / 10_000;
  return {
    title: `Lowest cover by price and use${isOnPayingMonths ? ", on the months that pay" : ""}`,
    lead: `On the agreed schedule; the bills do not fall.${isFirm ? ` Take-or-pay rent${deal.leases.some(({ exit }) => exit) ? " of firm months" : ""} does not depend on use, and its price changes only if it is renegotiated.` : ""}${hasGap ? " At zero or less, debt is still owed when the rent has stopped or does not pay the bills." : ""}`,
    widths: [1.5, ...prices.map(() => 1)],
    isFigure: (column) => column > 0,
    isSubtotal: isAssumed,
    heads: ["Starting price", ...prices.map((price) => priceText(deal, price) ?? percentOf(price, 0))],
    rows: rows.map(({ use, covers }) => [
      use === null ? "Any use" : `Use of ${Math.round(use * 10_000) / 100} %`,
      ...covers.map((cover) => coverText(cover?.ratio)),
    ]),
  };
}

export function assumptionTable({ assumptions, keyFigures, currency }: CreditReport): BookletTable {
  const cells = ({ largestDebt, cover, worstLoss, yields }: KeyFigures) => [
    largestDebt === undefined ? "–" : largestDebt === 0 ? "none" : wholeText(largestDebt, currency),
    coverText(cover),
    worstLoss.map(lossText).join(", "),
    yields
      .slice(0, -1)
      .map((one) => percentOf(one))
      .join(", "),
    percentOf(yields.at(-1)!),
  ];
  return {
    title: "Terms that count here, but that a facility on Rackbond's smart contracts would lack",
    widths: [13.4, 3.3, 1.6, 2.6, 3.5, 2.6],
    isFigure: (column) => column > 0,
    isSubtotal: (row) => row === 0,
    heads: ["Case", "Largest debt", "Cover", "Worst loss", "Lender yield", "Equity yield"],
    rows: [
      ["As reported, with all of them", ...cells(keyFigures)],
      ...assumptions.map(({ text, without }) => [`Without: ${text.en}`, ...cells(without)]),
    ],
  };
}

export function chartTable({ outlook, currency, policy: { salePrice } }: CreditReport): BookletTable {
  return {
    title: `Debt against hardware value, in ${currency}`,
    lead: `The debt is as scheduled. Losses rest on the market curve; a sale comes months after a default, while bills and interest run on. The straight line over ${counted(LIFE_MONTH_COUNT, "month")} is the collateral report's basis.`,
    widths: [1],
    rows: [],
    lineChart: {
      days: outlook.map(({ on }) => on),
      lines: [
        { name: "Debt", values: outlook.map(({ debt }) => debt) },
        { name: "Market curve value", values: outlook.map(({ hardware }) => hardware) },
        {
          name: `Forced sale (${shareText(salePrice)} of it)`,
          values: outlook.map(({ hardware }) => hardware * salePrice),
        },
        { name: "Straight-line book value", values: outlook.map(({ straightLine }) => straightLine) },
      ],
    },
  };
}
