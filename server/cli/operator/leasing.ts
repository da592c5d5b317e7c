import type { Command } from "commander";

import { payeeText } from "../../actions/lessee/payee.ts";
import { chainTimeAt, type Action } from "../../actions/action.ts";
import { exitFormatterOf } from "../../actions/earlyExit.ts";
import { figureText } from "../../actions/figures.ts";
import { invoiceFiguresOf, type InvoiceFigures } from "../../actions/lessee/invoiceFigures.ts";
import { payInvoice, prepayRent } from "../../actions/lessee/paying.ts";
import { renewLease } from "../../actions/lessee/renewal.ts";
import { formatterOf, namedUnitOf } from "../../actions/operator/amounts.ts";
import { agreeToCurtailment, agreeToMaintenance, terminateLease } from "../../actions/operator/leases.ts";
import { committedText } from "../../model/committedWords.ts";
import type { Invoice, Lease } from "../../schemas/leases.ts";
import type { Maintenance } from "../../schemas/operators.ts";
import { downGpuSecOf } from "../../protocol/leasing/maintenance.ts";
import { EPOCH_SEC, formatAssets } from "../../protocol/units.ts";
import { apiOption } from "../apiOption.ts";
import { wholeNumber, withKey, type SendingOptions } from "../commandContext.ts";
import { addActions } from "../groupVerbs.ts";
import { addAction, runWithKey, type ChainContext, type VerbResult, type VerbStyle } from "../verb.ts";
import { addDrafting, linesOfTerms } from "./drafting.ts";
import { OPERATOR } from "./style.ts";

export const LESSEE_ACTIONS = [
  payInvoice,
  prepayRent,
  renewLease,
  terminateLease,
  agreeToMaintenance,
  agreeToCurtailment,
];

export const LESSEE: VerbStyle = { ...OPERATOR, whose: "lessee" };

const PAYING: VerbStyle = {
  ...LESSEE,
  sentences: {
    Operator_LacksAssets: (f) =>
      `You need ${f.amount("askedUnits", "up")}; you have ${f.number("heldUnits", "down")}. Add the difference, or pay a part with: rackbond lessee prepay --lease ID --amount AMOUNT`,
  },
};

/** Adds verbs of a lessee. */
export function addLesseeActions(command: Command, actions: readonly Action[]): void {
  for (const action of actions) addAction(command, action.name === payInvoice.name ? PAYING : LESSEE, action);
}

/** Adds `rackbond operator lease`: a lease from its draft to its last invoice, for both parties. */
export function addLeasing(command: Command): void {
  const lease = command.command("lease").description("draft, sign, open and follow leases, and announce maintenance");
  addDrafting(lease);
  withShownLease(withKey(lease.command("show"), "operator")).action(
    (options: SendingOptions & { readonly lease: bigint }, own: Command) =>
      runWithKey(options, own, OPERATOR, (context) => showLease(context, options.lease)),
  );
  addLesseeActions(lease, LESSEE_ACTIONS);
  addActions(lease, OPERATOR);
}

export function withShownLease(command: Command): Command {
  return command
    .description("show the terms of a lease, its maintenance and its invoices; sends nothing")
    .requiredOption("--lease <id>", "id of the lease", wholeNumber)
    .addOption(apiOption("which has the invoices").makeOptionMandatory());
}

export async function showLease(context: ChainContext, leaseId: bigint): Promise<VerbResult> {
  const portal = context.api!;
  const path = `v1/leases/${leaseId}`;
  const lease = await portal.request<Lease>("GET", path);
  const maintenance = await portal.request<Maintenance>("GET", `${path}/maintenance`);
  const invoices = await portal.list<Invoice>(`${path}/invoices`, "after");
  const unit = await namedUnitOf(context, lease.asset);
  const { time } = formatterOf(unit);
  const figures = await invoiceFiguresOf(context, lease.asset, unit);
  const { owed, owned } = figures;
  return {
    json: { lease, maintenance, invoices },
    lines: [
      `lease ${lease.leaseId}: ${lease.state.toLowerCase()}, ${lease.settledCount} of ${lease.endCount} months invoiced`,
      `rent: ${committedText(lease, await chainTimeAt(context), exitFormatterOf(unit)).en}`,
      ...linesOfTerms(lease, unit, await payeeText(context, lease.payee)),
      `unpaid: ${figureText(owed(lease.owedAssets))}, in escrow: ${figureText(owned(lease.prepaidAssets))}, deposit: ${figureText(owned(lease.depositAssets))}`,
      `maintenance: ${maintenance.agreedHourCount} hours a year are agreed`,
      ...maintenance.windows.map(
        ({ fromAt, untilAt, reason }) => `  ${time(fromAt)} to ${time(untilAt)}: ${reason.toLowerCase()}`,
      ),
      ...invoices.map((invoice) => invoiceLine(invoice, maintenance, figures)),
    ],
  };
}

function invoiceLine(invoice: Invoice, { excused }: Maintenance, { owed, owned }: InvoiceFigures): string {
  const money = `due ${figureText(owed(invoice.dueAssets))}, still to pay ${figureText(owed(invoice.leftAssets))}`;
  if (invoice.kind !== "Rent")
    return `month ${invoice.periodIndex + 1} (${invoice.isDamages === true ? "damages" : "termination fee"}): ${money}`;
  const gpuHours = (gpuSec: bigint) => `${formatAssets((gpuSec * 100n) / EPOCH_SEC, 2)} GPU-hours`;
  const excusedGpuSec = BigInt(excused.find(({ periodIndex }) => periodIndex === invoice.periodIndex)?.gpuSec ?? 0);
  return (
    `month ${invoice.periodIndex + 1}: availability ${formatAssets(BigInt(invoice.availabilityBps), 2)}%, ` +
    `maintenance ${gpuHours(excusedGpuSec)}, downtime ${gpuHours(downGpuSecOf(invoice))}, ` +
    `credit ${figureText(owned(invoice.slaCreditAssets))}, ${money}`
  );
}
