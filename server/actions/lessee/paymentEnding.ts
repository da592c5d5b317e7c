import type { TransactionReceipt } from "ethers";

import { sum } from "../../protocol/bigints.ts";
import { invoiceNumber } from "../../protocol/leasing/invoiceNumber.ts";
import { plural } from "../../protocol/plural.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import type { ActionContext } from "../action.ts";
import { change, sentence, type Figure, type Text } from "../figures.ts";
import { listEvents } from "../receipts.ts";

// What a payment of invoices did. The lease contract puts whatever is no longer owed into the escrow, without a refusal.

const ENDS = {
  paid: (names: string) => ({ en: `You paid ${names}.`, ja: `${names}を支払いました。` }),
  part: (names: string) => ({ en: `You paid a part of ${names}.`, ja: `${names}の一部を支払いました。` }),
  none: (names: string) => ({ en: `Nothing was owed on ${names} any more.`, ja: `${names}はすでに支払済みでした。` }),
};

/** Says that a lease has unpaid invoices beside a payment. */
export function describeUnpaid(leaseId: bigint, owed: Figure): Text {
  return sentence(
    "After this payment, lease {0} still owes {1}, before late fees.",
    "この支払いの後も、リース{0}には{1}（遅延損害金を除く）の未払いが残ります。",
    leaseId,
    owed,
  );
}

/** The invoices that these receipts paid, what went to the escrow instead, and what the lease still owes. */
export async function describePayment(
  context: ActionContext,
  { leaseId, unit, owed }: { leaseId: bigint; unit: Unit; owed: (assets: bigint) => Figure },
  receipts: readonly TransactionReceipt[],
): Promise<Text | undefined> {
  const payments = listEvents(context, receipts, "leases")
    .flatMap((event) => (event.name === "Paid" ? [event.args] : []))
    .filter((paid) => paid.leaseId === leaseId && BigInt(paid.payer) === BigInt(context.account))
    .map(({ periodIndex, assets, reduction: { lateFeeAssets, paidAssets, leftAssets } }) => ({
      number: invoiceNumber(leaseId, periodIndex),
      end: leftAssets > 0n ? ENDS.part : paidAssets > 0n ? ENDS.paid : ENDS.none,
      spareAssets: assets - lateFeeAssets - paidAssets,
    }));
  if (payments.length === 0) return undefined;
  const texts: Text[] = [...Map.groupBy(payments, ({ end }) => end)].map(([end, own]) => {
    const numbers = own.map(({ number }) => number);
    return {
      en: end(`${plural(own.length, "invoice", "invoices")} ${numbers.join(", ")}`).en,
      ja: end(`請求書${numbers.join("、")}`).ja,
    };
  });
  const spareAssets = sum(payments.map((one) => one.spareAssets));
  const spare = change(0n, spareAssets, unit).after;
  if (spareAssets > 0n)
    texts.push(sentence("{0} went to the lease's escrow.", "{0}はリースの前払残高に入りました。", spare));
  const { status } = await context.contracts.leases.lease(leaseId, { blockTag: receipts.at(-1)!.blockNumber });
  if (status.owedAssets > 0n) texts.push(describeUnpaid(leaseId, owed(status.owedAssets)));
  return { en: texts.map(({ en }) => en).join(" "), ja: texts.map(({ ja }) => ja).join("") };
}
