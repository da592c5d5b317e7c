import { claim, refund } from "./classes.ts";
import { leaveMarket } from "./hours.ts";
import { settle } from "./leases.ts";
import { close, repay } from "./loans.ts";
import type { Choice } from "./places.ts";
import type { Exit } from "./steps.ts";
import { cancelRequests, leaveVault } from "./vault.ts";
import { listVaults, type HeldVault } from "./vaultStake.ts";
import { windUp } from "./windUp.ts";

export interface Verb {
  readonly name: string;
  readonly about: string;
  /** The choices that limit it. */
  readonly choices: readonly (keyof Choice)[];
  readonly run: (exit: Exit, choice: Choice) => Promise<void>;
}

/** Another address, on whose requests in the vaults `redeem` works. */
export interface Serving {
  readonly for?: string;
}

/** What a holder can do, on the command line and on the page. */
export const VERBS: readonly Verb[] = [
  {
    name: "claim",
    about: "run the payment dates and the work in lending markets that are due, and take what they paid you",
    choices: ["facility", "market"],
    run: claim,
  },
  {
    name: "redeem",
    about: "get refunds of failed raises, and on an older deployment sell all your vault shares back",
    choices: ["facility"],
    run: redeem,
  },
  { name: "repay", about: "repay your loans", choices: ["market"], run: repay },
  {
    name: "close",
    about: "repay your loans, and take out your collateral and what you lent",
    choices: ["market"],
    run: close,
  },
  {
    name: "settle",
    about: "invoice your leases, pay what you owe, and collect rent or deposit",
    choices: ["lease"],
    run: settle,
  },
  {
    name: "hours",
    about: "settle the GPU-hours that you bought or sold, and take refunds, orders, bonds and income",
    choices: ["facility"],
    run: leaveMarket,
  },
  {
    name: "wind-up",
    about: "declare defaults, start auctions and close facilities; this cannot be undone",
    choices: ["facility"],
    run: windUp,
  },
];

async function redeem(exit: Exit, choice: Choice & Serving): Promise<void> {
  if (choice.for === undefined) await refund(exit, choice);
  if (choice.facility === undefined) await inEachVault(exit, (held) => leaveVault(exit, held, choice.for));
}

/** `redeem --cancel`: takes the account's waiting requests back from the vaults. */
export function takeRequestsBack(exit: Exit, { for: controller }: Serving = {}): Promise<void> {
  return inEachVault(exit, (held) => cancelRequests(exit, held, controller));
}

async function inEachVault(exit: Exit, run: (held: HeldVault) => Promise<void>): Promise<void> {
  const vaults = listVaults(exit);
  if (vaults.length === 0) exit.remark?.("This deployment has no vault");
  for (const held of vaults) await run(held);
}
