import type { Subject } from "../../../server/notify/notice.ts";
import { invoiceNumber } from "../../../server/protocol/leasing/invoiceNumber.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { changeFirstBoard, changeFirstKey, FLEET_FILE } from "./fleet.ts";
import type { Letter } from "./inbox.ts";
import { LENDING_INCIDENTS } from "./lending.ts";
import { validityOf } from "./opening.ts";
import { DEAL, FLOOR, type Incident, type Plot } from "./plot.ts";
import { argv, type Stage } from "./stage.ts";

// What people do after the draw. They keep no calendar: they answer notices and incidents.

/** Rent and the payoff wait longer for their signatures, while late fees and interest run. */
const PAYMENT_SIGNING_SEC = 2 * DAY_SEC;
const SIGNING_SEC_OF: Partial<Record<Subject, number>> = { InvoiceDue: PAYMENT_SIGNING_SEC, ClaimReady: 0 };

const BLANKS: Readonly<Record<string, string>> = {
  FILE: FLEET_FILE,
  DAYS: "10",
  CONTACT: "treasury@example.org",
  COUNTRY: "US",
  CATEGORY: "Institutional",
};

/** Runs the command of a notice, if its reader will. Returns whether it did. */
export async function answer(stage: Stage, { to, notice }: Letter): Promise<boolean> {
  const { command, blanks = [], subject, severity } = notice;
  if (command === undefined || !(await isWilling(stage, notice))) return false;
  const args = command.map((word) => (blanks.includes(word) ? (BLANKS[word] ?? word) : word));
  if (subject === "AuctionEnding" && (await countAuctions(stage)) > 1) args.push("--floor", FLOOR);
  const verb = args.slice(0, 2).join(" ");
  if (verb === "sponsor status" || verb === "govern show") {
    await stage.run(args);
    return false;
  }
  const act = (own: string[]) => stage.act(to, [...own, ...validityOf(stage.plot, own)], SIGNING_SEC_OF[subject]);
  const result = await act(args);
  // The notice names no holder, because holders are private.
  if (subject === "CredentialRequests")
    for (const { holder } of result["requests"] as { holder: string }[])
      await act(argv`credential sign --holder ${holder} --api ${stage.api}`);
  const isMonthly = subject === "ClaimReady" || (subject === "InvoiceDue" && severity === "notice");
  if (!isMonthly)
    await stage.tell(
      to,
      `${severity} ${subject}: runs ${verb}${subject === "CredentialRequests" ? ", and signs" : ""}`,
    );
  return true;
}

async function isWilling(stage: Stage, notice: Letter["notice"]): Promise<boolean> {
  const { kind, isChoice } = notice;
  if (kind === "InvoiceDue") return canPay(stage.plot, notice);
  // The agent gives time only once, and only to a lessee that will pay.
  if (kind === "LeaseDefault" && stage.plot.standstillMonth === undefined) return false;
  if (kind === "LeaseDefault") return (await stage.contracts.facility(stage.facility()).standstillUntilAt()) === 0n;
  // The guardian asks the operator about a lot that has only just gone dark, and none of these lots burns.
  if (notice.id.includes("/dark/") && notice.severity === "warning") return false;
  // The agent holds the first auction's price, lowers the second's floor, and lets the third one find its buyer.
  if (kind === "AuctionEnding") return (await countAuctions(stage)) < 3;
  if (kind === "CallScheduled" || kind === "Acceleration") return true;
  return isChoice !== true || kind === "BondUnlocked" || kind === "PauseBorrowing";
}

async function countAuctions({ contracts, facility: address }: Stage): Promise<number> {
  const facility = contracts.facility(address());
  return (await facility.queryFilter(facility.filters.AuctionStarted(), 0)).length;
}

function canPay(plot: Plot, { target, severity, actByAt, dueAt }: Letter["notice"]): boolean {
  const isOf = (month: number | undefined) => month !== undefined && target === invoiceNumber("1", month - 1);
  if (plot.failMonth !== undefined)
    return Array.from({ length: plot.failMonth - 1 }, (_, index) => index + 1).some(isOf);
  if (isOf(plot.lateMonth)) return severity !== "notice";
  if (!isOf(plot.standstillMonth)) return true;
  const isDeferred = Number(dueAt) > Number(actByAt) + DEAL.leases[0]!.cureDays * DAY_SEC;
  return isDeferred && severity === "critical";
}

export const INCIDENTS: Readonly<Record<Incident, (stage: Stage) => Promise<void>>> = {
  ...LENDING_INCIDENTS,
  async brokenBoard({ folder, act, tell }) {
    const { before, after } = changeFirstBoard(folder);
    await act("SPV", argv`operator replace --lot 1 --old ${before} --uuid ${after}`);
    await tell("SPV", "replaces a broken board");
  },
  async stolenKey({ folder, act, tell }) {
    await act("SPV", argv`operator revoke-host --node 1`);
    changeFirstKey(folder);
    await act("SPV", argv`operator swap --lot 1 --devices ${FLEET_FILE}`);
    await tell("SPV", "revokes a stolen host key, and registers a new one");
  },
  async newOperator({ safes, tell }) {
    await safes.SPV.swapOwners(1);
    await tell("SPV", "replaces the operating company among the owners of its Safe");
  },
  async payoff({ facility, act, tell }) {
    await act("SPV", argv`workout pay-off --facility ${facility()}`, PAYMENT_SIGNING_SEC);
    await act("SPV", argv`operator unbond --lot 1`);
    await tell("SPV", "pays the loan off in cash, and gives notice for its bond");
  },
};
