import { FAR_TIME, isFarTime } from "../../../protocol/calendar.ts";
import type { ReportFacts } from "../../../readmodel/facility/reportFacts.ts";
import type { ClassDate } from "../../../schemas/facilities.ts";
import { SERVICING_WORDS } from "../../../wording/servicingWords.ts";
import { decimalText } from "../../../wording/shownAmounts.ts";
import { covenantTestsOf } from "./covenants.ts";
import { coinsOf, MILLION, summarizeMoney } from "./money.ts";

// A report's figures, and the words for amounts, dates and parties that all its sections use.

export const STATE_NAMES = {
  Raising: "Raising",
  Funding: "Funding",
  Performing: "Performing",
  CashTrap: "Cash trap",
  EarlyAmortisation: "Early amortisation",
  Enforcement: "Enforcement",
  Closed: "Closed",
  Refunding: "Refunding",
};

export const TRIGGER_NAMES = {
  Dscr: "Debt service coverage",
  Ltv: "Senior loan to value",
  Coverage: "GPUs that report",
  Country: "Country of the lots",
  Interest: "Interest not paid",
  Maturity: "Principal not repaid",
};

type Time = bigint | string;

function dateFormat(options: Intl.DateTimeFormatOptions) {
  const format = new Intl.DateTimeFormat("en-US", { ...options, timeZone: "UTC" });
  return (at: Time) => (isFarTime(at) ? FAR_TIME.en : format.format(Number(at) * 1000));
}

export const monthText = dateFormat({ month: "long", year: "numeric" });
export const dayText = dateFormat({ month: "short", day: "numeric" });
export const dateText = dateFormat({ month: "short", day: "numeric", year: "numeric" });

export function timeText(at: Time): string {
  if (isFarTime(at)) return FAR_TIME.en;
  return `${dateText(at)}, ${new Date(Number(at) * 1000).toISOString().slice(11, 16)} UTC`;
}

/** A whole number with commas between its thousands. */
export function countText(count: bigint | number | string): string {
  return decimalText(BigInt(count), 0, 0);
}

export function millionthsText(millionths: bigint): string {
  return decimalText(millionths, 6, 6);
}

/** A yearly rate with all its digits, and at least two decimals. */
export function rateText(rateE7: bigint | number): string {
  return `${decimalText(BigInt(rateE7), 5, 5).replace(/0{1,3}$/, "")}%`;
}

/** A name on the chain can have any length, but a row of a table must fit on a page. */
export function shortened(name: string, maxLength = 120): string {
  const letters = Array.from(name.replace(/\s/g, " "));
  return letters.length > maxLength ? `${letters.slice(0, maxLength).join("")}…` : letters.join("");
}

export type Paper = ReturnType<typeof paperOf>;

export function paperOf(facts: ReportFacts) {
  const { report, names, asOfAt, leases } = facts;
  const { facility } = facts.end;
  const coins = coinsOf(facts);
  const equityIndex = report.classes.length - 1;
  const party = (account: string) => names[account] ?? `${account.slice(0, 6)}…${account.slice(-4)}`;
  const lease = (leaseId: string) => leases.find((one) => one.leaseId === leaseId)!;
  const amount = (assets: bigint | string) => decimalText(BigInt(assets), report.assetDecimalCount, coins.digitCount);
  // While money is raised, the calendar assumes the whole target.
  const shares = (classIndex: number) =>
    BigInt(facility.classes[classIndex]![report.state === "Raising" ? "targetAssets" : "totalShares"]);
  const arrears = report.arrears?.parts ?? [];
  // An opening balance just below a coin rounds the sum of the parts up, as a debt is.
  const owed = coins.parts(
    arrears.map(({ assets }) => assets),
    coins.coin - 1n,
  );
  return {
    ...facts,
    arrearsParts: arrears.map((part, place) => ({ ...part, assets: owed[place]! })),
    facility,
    coins,
    money: summarizeMoney(facts),
    tests: covenantTestsOf(facts),
    equityIndex,
    heldLots: facts.lots.filter(({ lotId }) => facility.lotIds.includes(lotId)),
    firstDay: dayText(report.fromAt),
    lastDay: dayText(report.isOver ? asOfAt - 1n : asOfAt),
    symbol: shortened(report.assetSymbol, 20),
    amount,
    debt: (assets: bigint | string) => amount(coins.up(assets)),
    shares,
    /** What a coming date is to pay on a share. */
    perShare: ({ classIndex, interestDueAssets, principalDueAssets }: ClassDate) =>
      millionthsText(
        ((BigInt(interestDueAssets ?? 0) + BigInt(principalDueAssets ?? 0)) * MILLION) / shares(classIndex),
      ),
    party,
    lease,
    lessee: (leaseId: string) => party(lease(leaseId).lessee),
    tranche: (classIndex: number) =>
      classIndex === equityIndex ? "Equity" : SERVICING_WORDS.en.senior(equityIndex > 1 ? classIndex + 1 : null),
  };
}
