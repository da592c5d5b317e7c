import { minus, sum } from "../../../protocol/bigints.ts";
import { FACILITY_STATES, TRIGGERS } from "../../../protocol/deal.ts";
import { counted } from "../../../protocol/plural.ts";
import { BPS, DAY_SEC, YEAR_SEC } from "../../../protocol/units.ts";
import type { Account, DatedEvent } from "../../../readmodel/facility/monthLedger.ts";
import type { Position } from "../../../readmodel/facility/reportFacts.ts";
import { HOLDER_WORDS, workoutEventName } from "../../../wording/holderNotes.ts";
import { percentDownText } from "../../../wording/ratios.ts";
import { decimalText } from "../../../wording/shownAmounts.ts";
import { valueOf } from "./covenants.ts";
import type { Money } from "./money.ts";
import {
  countText,
  dateText,
  dayText,
  rateText,
  shortened,
  STATE_NAMES,
  timeText,
  TRIGGER_NAMES,
  type Paper,
} from "./paper.ts";
import { bad, bold, pale, type Row, type Sheet, type Table, type Text } from "./sheet.ts";

// The report's third page: events, accounts, what is owed, the collateral, its support, and the dates.

const ACCOUNT_NAMES: Record<Account, string> = {
  escrow: "Raised, not yet drawn",
  collections: "Rent collected",
  principal: "Principal account",
  reserve: "Reserve",
  trapped: "Cash held back",
};

const SOURCE_NAMES = {
  rent: "Rent",
  sales: "Sales of lots",
  exitFees: "Exit fees",
  damages: "Damages",
  surplus: "Bonds, covers and gifts",
} satisfies Partial<Record<keyof Money["cash"], string>>;

/** These are shown only if they moved money. */
const MOVE_NAMES: Record<Exclude<keyof Money["cash"], keyof typeof SOURCE_NAMES>, string> = {
  income: "Hours and power sold",
  lostLots: "Lost lots settled",
  payOff: "Payoff or refinancing",
  raised: "Subscriptions, less refunds",
  drawn: "Drawn by the sponsor",
  fees: "Fees paid",
  tranches: "Paid to the tranches",
  recourse: "Paid to operators of sold lots",
  other: "Other",
  rounding: "Rounding",
};

const AGE_NAMES = ["Under 30 days", "30–59 days", "60–89 days", "90–119 days", "120+ days"];
/** Anyone can open and cure breaches, so a month can have any number of events. */
const MAX_EVENT_COUNT = 300;

export function writeLedger(sheet: Sheet, paper: Paper): void {
  const table = (own: Table, gap = 0) => {
    sheet.y += gap;
    sheet.table({ padding: 1.6, ...own });
  };
  const events = eventsOf(paper);
  sheet.heading(
    "Events",
    events.length === 0 && "None: no standstill, breach or cure, and no lot was added or removed.",
    150,
  );
  table({
    widths: [40, 475],
    wordColumns: [1],
    rows: events.slice(-MAX_EVENT_COUNT).map(([at, text]) => ({ cells: [dayText(at), text] })),
  });
  sheet.note(events.length > MAX_EVENT_COUNT && `${events.length - MAX_EVENT_COUNT} earlier events are left out.`);

  sheet.heading("Accounts", "", 130);
  table(accountsTable(paper));
  table(cashTable(paper), 5);
  sheet.note(
    "The chain does not track whether a plain transfer came from a bond, a cover or a gift. Moves between accounts count as in and out.",
  );

  sheet.heading("Owed", "", 100);
  table(owedTable(paper));
  table(overdueTable(paper), 5);
  const isAllDue = paper.report.state === "EarlyAmortisation" || paper.report.state === "Enforcement";
  sheet.note(isAllDue && "All Senior principal is due, also the part that is not behind its schedule.");

  const { sales, amount } = paper;
  sheet.heading("Collateral", sales.length === 0 && "Sales: None.", 140);
  table(collateralTable(paper));
  table(
    {
      widths: [175, 85, 85, 85, 85],
      heads: ["Sale", "Auction’s start", "Auction’s floor", "Assumed", "Price"],
      rows: sales.map(({ lotId, at, priceAssets, auction, appraisedAssets }) => ({
        cells: [
          [bold(`Lot ${lotId}`), pale(` ${dayText(at)}${auction ? "" : ", to its lessee"}`)],
          ...[auction?.startAssets, auction?.floorAssets].map((assets) =>
            assets === undefined ? "–" : amount(assets),
          ),
          appraisedAssets === null ? "Not known" : amount(appraisedAssets),
          bold(amount(priceAssets)),
        ],
      })),
    },
    sales.length === 0 ? 0 : 5,
  );
  sheet.note(
    sales.length > 0 &&
      "“Assumed” is the lot’s share, by cost, of the hardware’s value in the last appraisal before it was offered. Past values of single lots are not tracked.",
  );

  sheet.heading("Support", "Property insurance and guarantees outside the chain are not tracked.", 90);
  table(supportTable(paper));

  const period = `${timeText(paper.report.fromAt)} to ${timeText(paper.asOfAt)}`;
  sheet.heading("Dates", `This report covers ${period}${paper.report.isOver ? "" : "; the month is not over"}.`, 70);
  table(datesTable(paper));
  sheet.note(paper.dates.length === 0 && "None: no payment was made.", ...floatingTexts(paper));
}

function eventsOf(paper: Paper): (readonly [at: bigint, text: string])[] {
  const own = paper.events.map((event) => [event.at, eventText(paper, event)] as const);
  const workouts = (paper.report.workout?.workoutEvents ?? []).map((event) => {
    const until = event.untilAt === undefined ? "" : `, until ${dateText(event.untilAt)}`;
    return [BigInt(event.at), `${workoutEventName(event, HOLDER_WORDS.en)}${until}.`] as const;
  });
  const ends = paper.leaseEnds.map(({ leaseId, isDefault, at }) => {
    const what = isDefault ? "was declared in default" : "gave notice";
    return [at, `${paper.lessee(leaseId)} ${what} on lot ${paper.lease(leaseId).lotId}.`] as const;
  });
  return [...own, ...workouts, ...ends].filter(([, text]) => text !== "").sort(([one], [other]) => Number(one - other));
}

/** Empty for an event that the tables tell of. */
function eventText({ amount, tranche }: Paper, { name, args }: DatedEvent): string {
  switch (name) {
    case "FundingStarted":
      return "The raise ended, and interest began.";
    case "PerformingStarted":
      return "The draws ended.";
    case "RefundingStarted":
      return "The raise failed or was cancelled. Subscribers can take their money back.";
    case "StateChanged":
      return `The facility’s state changed to “${STATE_NAMES[FACILITY_STATES[Number(args.to)]!]}”.`;
    case "BreachOpened":
    case "BreachCured":
      return `Breach ${name === "BreachOpened" ? "declared" : "cured"}: ${TRIGGER_NAMES[TRIGGERS[Number(args.trigger)]!]}${args.subjectId === "0" ? "" : `, lot ${args.subjectId}`}.`;
    case "InterestMissed":
      return `${tranche(Number(args.classIndex))} interest was ${args.missedAt === "0" ? "made good" : "missed"}.`;
    case "DefaultDeclared": {
      const trigger = TRIGGERS[Number(args.trigger)]!;
      return trigger === "Dscr" || trigger === "Ltv"
        ? `The security agent accelerated the loan: ${TRIGGER_NAMES[trigger]}.`
        : `Default declared for ${tranche(Number(args.classIndex))}: ${TRIGGER_NAMES[trigger]}.`;
    }
    case "Pledged":
      return `Lot ${args.lotId} was added.`;
    case "Released":
    case "LotRedeemed":
      return `Lot ${args.lotId} was released${name === "Released" ? "" : " to a refinancing"}.`;
    case "LotVacant":
      return `Lot ${args.lotId} is vacant, and can be sold from ${dateText(args.saleFromAt)}.`;
    case "AuctionStarted":
      return `Lot ${args.lotId} was offered for ${amount(args.startAssets)}, with a floor of ${amount(args.floorAssets)}.`;
    case "LotSold":
      return `Lot ${args.lotId} was sold for ${amount(args.priceAssets)}.`;
    case "LotPurchased":
      return `Lot ${args.lotId} was bought by its lessee.`;
    case "Redeemed":
      return `The facility was refinanced for ${amount(args.priceAssets)}.`;
    case "FacilityClosed":
      return "The facility closed. Principal that was not repaid is written off.";
    case "RecoveryPaid":
      return `${tranche(Number(args.classIndex))} recovered ${amount(args.assets)}.`;
    default:
      return "";
  }
}

function accountsTable({ money, amount, firstDay, lastDay }: Paper): Table {
  const names = ["start", "in", "out", "end"] as const;
  const shown = Object.entries(money.accounts).filter(
    ([account, { start, in: inflow }]) => account !== "escrow" || start + inflow > 0n,
  );
  const totals = names.map((name) => amount(sum(shown.map(([, own]) => own[name]))));
  return {
    widths: [175, 85, 85, 85, 85],
    heads: ["Account", `Balance, ${firstDay}`, "In", "Out", `Balance, ${lastDay}`],
    rows: [
      ...shown.map(([account, own]) => ({
        cells: [ACCOUNT_NAMES[account as Account], ...names.map((name) => amount(own[name]))],
      })),
      { cells: ["All accounts", ...totals], isTotal: true },
    ],
  };
}

function cashTable({ money: { cash }, amount }: Paper): Table {
  const lines = Object.entries({ ...SOURCE_NAMES, ...MOVE_NAMES }).map(([key, name]) => ({
    key,
    name,
    assets: cash[key as keyof typeof cash],
  }));
  const ins = lines.filter(({ key, assets }) => assets > 0n || (assets === 0n && key in SOURCE_NAMES));
  const outs = lines.filter(
    ({ key, assets }) => assets < 0n || (assets === 0n && (key === "fees" || key === "tranches")),
  );
  const cellsOf = (line: (typeof lines)[number] | undefined, sign: bigint) =>
    line === undefined ? ["", ""] : [line.name, line.assets === 0n ? pale("None") : amount(sign * line.assets)];
  const totalOf = (own: typeof lines, sign: bigint) => amount(sign * sum(own.map(({ assets }) => assets)));
  return {
    widths: [175, 85, 170, 85],
    wordColumns: [2],
    heads: ["Cash by source", "", "Cash by use", ""],
    rows: [
      ...Array.from({ length: Math.max(ins.length, outs.length) }, (_, place) => ({
        cells: [...cellsOf(ins[place], 1n), ...cellsOf(outs[place], -1n)],
      })),
      { cells: ["Received", totalOf(ins, 1n), "Spent", totalOf(outs, -1n)], isTotal: true },
    ],
  };
}

function owedTable({ report, facility, money, arrearsParts, equityIndex, tranche, amount }: Paper): Table {
  const arrearsOf = (kind: string, classIndex: number) => {
    const part = arrearsParts.find((one) => one.kind === kind && one.subjectIndex === classIndex);
    return part === undefined ? pale("None") : bad(amount(part.assets));
  };
  const rows = facility.classes.map(({ classIndex, symbol, lossAssets, recoveredAssets }): Row => {
    const steps = money.waterfalls.flatMap(({ lines }) =>
      lines.filter((line) => line.kind === "Interest" && line.subjectIndex === classIndex),
    );
    const dues = [
      amount(sum(steps.map(({ paid, unpaid }) => paid + unpaid))),
      arrearsOf("Interest", classIndex),
      arrearsOf("Principal", classIndex),
    ];
    return {
      cells: [
        [bold(tranche(classIndex)), pale(` ${shortened(symbol)}`)],
        ...(classIndex === equityIndex ? ["–", "–", "–"] : dues),
        lossAssets === "0" ? pale("None") : bad(amount(lossAssets)),
        recoveredAssets === "0" ? pale("None") : amount(recoveredAssets),
        amount(report.classes[classIndex]!.claimedAssets),
      ],
    };
  });
  return {
    widths: [143, 62, 62, 62, 62, 62, 62],
    heads: [
      "\nTranche",
      "Interest due\nthis month",
      "Interest\ncarried forward",
      "Principal behind\nits schedule",
      "Losses\nsince closing",
      "Recoveries\nsince closing",
      "Claimed\nthis month",
    ],
    rows,
  };
}

function overdueTable({ overdue, coins, amount }: Paper): Table {
  const ages = Map.groupBy(overdue, ({ overdueSec }) =>
    Math.min(AGE_NAMES.length - 1, Number(BigInt(overdueSec) / (30n * DAY_SEC))),
  );
  const exact = AGE_NAMES.map((_, age) => sum((ages.get(age) ?? []).map(({ leftAssets }) => BigInt(leftAssets))));
  const parts = coins.parts(exact, coins.coin - 1n);
  return {
    widths: [143, 62, 62, 62, 62, 62, 62],
    heads: ["Overdue for", ...AGE_NAMES, "Total"],
    rows: [
      {
        cells: [
          "Rent, exit fees and damages",
          ...[...parts, sum(parts)].map((assets) => (assets === 0n ? pale("None") : bad(amount(assets)))),
        ],
      },
    ],
  };
}

function collateralTable(paper: Paper): Table {
  const { report, amount, lots } = paper;
  const columnOf = (position: Position | undefined, at: bigint): Text[] => {
    if (position === undefined) return [];
    const { facility, terms } = position;
    const prices = valueOf(position);
    const gpusOf = (lotId: string) => BigInt(lots.find((lot) => lot.lotId === lotId)!.gpuCount);
    const monthsTo = (endOf: (term: Position["terms"][number]) => bigint | null) => {
      const gpuSec = sum(terms.map((term) => minus(endOf(term) ?? at, at) * gpusOf(term.lotId)));
      return gpuSec === 0n
        ? "None"
        : `${decimalText((120n * gpuSec) / YEAR_SEC / BigInt(facility.gpuCount), 1, 1)} months`;
    };
    return [
      facility.lotIds.length === 0
        ? "None"
        : `${countText(facility.gpuCount)} in ${counted(facility.lotIds.length, "lot")}`,
      prices ? amount(prices.exitAssets) : "Not known",
      prices ? amount(prices.entryAssets) : "Not known",
      prices ? timeText(prices.computedAt) : "Not known",
      monthsTo(({ endAt }) => endAt),
      monthsTo(({ untilAt }) => untilAt),
    ];
  };
  const columns = [columnOf(paper.start, BigInt(report.fromAt)), columnOf(paper.end, paper.asOfAt)];
  const names: Text[] = [
    "GPUs",
    ["Collateral value", pale("  with cash, after safety discounts")],
    "The same before safety discounts",
    "Last valued",
    ["Remaining lease term", pale("  average over all GPUs")],
    ["Of that, committed", pale("  same average; a cheap exit ends it, rent by use has none")],
  ];
  return {
    widths: [295, 110, 110],
    heads: ["", paper.firstDay, paper.lastDay],
    rows: names.map((name, place) => ({ cells: [name, ...columns.map((cells) => cells[place] ?? "–")] })),
  };
}

function supportTable({ facility, leases, bonds, sponsorShares, amount, tranche }: Paper): Table {
  const own = leases.filter(({ payee }) => payee === facility.address);
  const held = (name: "depositAssets" | "prepaidAssets") => {
    const assets = sum(own.map((lease) => BigInt(lease[name])));
    return assets === 0n ? "None" : amount(assets);
  };
  const bonded = (assets: bigint) =>
    assets === 0n ? "None" : `${decimalText(assets, bonds.decimalCount, 2)} ${bonds.symbol}`;
  const stakes = facility.classes.flatMap(({ classIndex, totalShares }) => {
    const shares = sponsorShares[classIndex]!;
    return shares === 0n ? [] : `${percentDownText((shares * BPS) / BigInt(totalShares))} of ${tranche(classIndex)}`;
  });
  const rows = {
    "Lessees’ deposits": [held("depositAssets"), pale(`   Prepaid rent: ${held("prepaidAssets")}`)],
    "Operators’ bonds": [
      bonded(bonds.assets),
      pale(`   Required: ${bonded(bonds.requiredAssets)}`),
      ...(bonds.coverAssets > 0n ? [pale(`   Insurers’ covers: ${bonded(bonds.coverAssets)}`)] : []),
    ],
    "Sponsor’s stake": [
      stakes.join(", ") || "None",
      pale("   Only its own account counts; other accounts of the sponsor are not tracked."),
    ],
  };
  return {
    widths: [86, 429],
    wordColumns: [1],
    rows: Object.entries(rows).map(([name, text]) => ({ cells: [name, text] })),
  };
}

function datesTable({ dates }: Paper): Table {
  return {
    widths: [86, 160, 140, 129],
    wordColumns: [1, 2],
    heads: ["Payment date", "Interest period", "Paid on", "To the holders at block"],
    rows: dates.map(({ payment, fromAt, paidAt, block }) => ({
      cells: [
        dateText(payment.dueAt),
        fromAt === null ? "None" : `${dateText(fromAt)} to ${dateText(payment.dueAt)}`,
        timeText(paidAt),
        String(block),
      ],
    })),
  };
}

function floatingTexts({ report, facility, dates, lastDay, tranche }: Paper): string[] {
  const texts = report.classes.flatMap(({ classIndex, couponBps, floating }) => {
    if (floating === undefined) return [];
    const fixings = dates.flatMap(({ payment, rates }) => {
      const fixing = rates[classIndex]?.fixing;
      return fixing
        ? ` For ${dayText(payment.dueAt)}, the index was ${rateText(fixing.rateE7)}, published on ${dateText(fixing.publishedAt)}.`
        : [];
    });
    const spread = rateText((couponBps + facility.marginBps) * 1000);
    return `${tranche(classIndex)} pays ${floating.index} plus ${spread}, which was ${rateText(floating.rateE7)} on ${lastDay}.${fixings.join("")}`;
  });
  return texts.length === 0 ? ["Floating rates: None."] : texts;
}
