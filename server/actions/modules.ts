import { trial, type Contracts } from "../protocol/contracts.ts";
import type { Module } from "../protocol/modules.ts";
import { demand, Refusal } from "../protocol/refusal.ts";
import type { Action, ActionContext } from "./action.ts";
import { isAlwaysNew } from "./newBusiness.ts";

/** The actions that begin new business in a module. All others must stay, because they lead to money coming out. */
const OPENINGS: Readonly<Record<string, Module>> = {
  "invest supply": "lending",
  "invest supply-collateral": "lending",
  "invest borrow": "lending",
  "compute offer": "spot",
  "compute rent": "spot",
  "compute order": "spot",
  "compute fill": "spot",
  "compute extend": "spot",
  // An auction that has begun needs only its seller's permit.
  "compute bid": "spot",
  "power open": "power",
  "power announce": "power",
};

const GROUP_MODULES: Partial<Record<Action["group"], Module>> = { compute: "spot", power: "power" };

export interface ModuleView {
  readonly isOpen: (module: Module) => boolean;
  /** Whether a module is open, or may still hold money. */
  readonly isInUse: (module: Module) => boolean;
  /** Whether the deployment is an older one, which takes no new business. */
  readonly isOlder: boolean;
}

/** Whether the portal lists an action. */
export function isOffered({ group, name }: Action, { isOpen, isInUse, isOlder }: ModuleView): boolean {
  if (isOlder && isAlwaysNew({ group, name })) return false;
  const opened = OPENINGS[`${group} ${name}`];
  if (opened !== undefined) return isOpen(opened);
  const module = GROUP_MODULES[group];
  return module === undefined || isInUse(module);
}

/** Refuses new money for closed markets. The contract would take a supply, which then earns nothing. */
export async function demandOpenLending({ contracts, deployment }: ActionContext): Promise<void> {
  demand((await contracts.gate.holderOf(deployment.addresses.markets)).listed, "Invest_LendingClosed", {
    en: "Lending is closed on this deployment. You can still repay and withdraw. Ask the platform when it opens.",
    ja: "このデプロイではレンディングを停止しています。返済と引き出しは可能です。開始時期はプラットフォームに確認してください。",
  });
}

/** Refuses a standing order with a seller that has lost its permit. The market would take the money, and never buy. */
export async function demandAdmittedSeller(
  market: NonNullable<Contracts["compute"]>,
  seriesId: bigint | string,
): Promise<void> {
  const answer = await trial(market.requireForSale(seriesId));
  if (answer instanceof Refusal && answer.code === "Permit_Missing") throw answer;
}
