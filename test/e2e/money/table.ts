import { FINANCING } from "./financing.ts";
import { HOURS } from "./hours.ts";
import { INVESTING } from "./investing.ts";
import { LATER } from "./later.ts";
import { LEASING } from "./leasing.ts";
import type { Cases } from "./parties.ts";

// Each action of the catalogue is in one of these two lists. An action moves money if its own transaction changes who
// has or owes cash, shares or GPU-hours, in a wallet or inside a contract.

export const CASES: Cases = { ...INVESTING, ...FINANCING, ...LEASING, ...HOURS, ...LATER };

const NO_MONEY_BY_GROUP = {
  invest: "free-seat order cancel",
  compute: "prove split resell use assign floor maintenance bastion buyers pause resume mark unmark waive",
  operator: "site correct retire move pass revoke-host rebond pledge start-funding take-lien release allow-move",
  lease: "renew declare-related agree-curtailment agree announce",
  power: "open join leave allow commit uncommit",
  auditor: "withdraw",
  credential: "revoke",
  staff: "rate curve cancel give-roles",
  workout: "standstill offer accelerate",
};

export const NO_MONEY = Object.entries(NO_MONEY_BY_GROUP).flatMap(([group, names]) =>
  names.split(" ").map((name) => `${group} ${name}`),
);
