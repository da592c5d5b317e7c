import { DAY_SEC } from "./seconds.ts";

// The enumerations of a facility, in the order of the contracts' enums, and its time to draw.

export const FACILITY_STATES = [
  "Raising",
  "Funding",
  "Performing",
  "CashTrap",
  "EarlyAmortisation",
  "Enforcement",
  "Closed",
  "Refunding",
] as const;

/** The states in which interest accrues: from FundingStarted until the facility closes. */
export const LIVE_STATES: readonly string[] = FACILITY_STATES.slice(1, 6);

/** The states in which payment dates are run. */
export const PAYING_STATES: readonly string[] = FACILITY_STATES.slice(2, 6);

export const TRIGGERS = ["Dscr", "Ltv", "Coverage", "Country", "Interest", "Maturity"] as const;

export const STEP_KINDS = [
  "Fee",
  "Interest",
  "Reserve",
  "Principal",
  "Turbo",
  "Trap",
  "FeeExcess",
  "Residual",
] as const;

export const PRINCIPAL_KINDS = ["LevelPay", "Scheduled", "Balloon", "Sequential"] as const;

/** The categories of investors that a credential for the gate can state. */
export const INVESTOR_CATEGORIES = ["None", "Retail", "Professional", "Institutional"] as const;

/** States in which classes are repaid by their schedules. In other states, future amounts are not known. */
export const SCHEDULED_STATES: readonly string[] = ["Raising", "Funding", "Performing", "CashTrap"];

/**
 * A facility's name: the words that all its class names start with. If they share none, the name of the first class.
 */
export function facilityNameOf(names: readonly string[]): string {
  const [first = [], ...others] = names.map((name) => name.split(" "));
  if (others.length === 0) return first.join(" ");
  const differing = first.findIndex((word, place) => others.some((other) => other[place] !== word));
  return first.slice(0, differing === -1 ? first.length : differing).join(" ") || first.join(" ");
}

/** Who owns a facility's hardware: its operator in a loan, and the classes in a purchase. */
export const OWNERSHIPS = ["loan", "purchase"] as const;
export type Ownership = (typeof OWNERSHIPS)[number];

/** The most that all standstills of a facility last together. */
export const MAX_STANDSTILL_DAYS = 180;

/** A facility with terms gives its sponsor so long to draw, from the end of the raise. */
export const DRAW_SEC = 31 * DAY_SEC;
