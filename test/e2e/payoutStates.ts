import type { Page } from "playwright-core";

import type { BasisEvent, PaymentBasis } from "../../server/schemas/paymentBasis.ts";
import type { HistoryEvent } from "../../server/schemas/history.ts";
import type { DeviceProof } from "../../server/protocol/telemetry/proof.ts";

// States of a payout that the demo does not have, made by changing the API's answers on their way to the page. The demo's
// first lease has a fixed rent that its escrow pays, and its second is metered.

type Fields = Record<string, string>;
type Events = { items: HistoryEvent[] };
/** Changes the answers of the routes that match. A change that returns a number answers with that status. */
export type Change = readonly [route: RegExp, change: (answer: never) => unknown];

const BASIS = /\/payments\/\d+\/basis/;
const EVENTS = /\/facilities\/0x\w+\/events/;
const PROOF = /\/devices\/\d+\/proof/;

const raise = (fields: unknown, name: string, by = 1n) =>
  void ((fields as Fields)[name] = String(BigInt((fields as Fields)[name]!) + by));
const ofLease = ({ events }: PaymentBasis, name: string, leaseId: string) =>
  events.find((event) => event.name === name && event.args["leaseId"] === leaseId)!;

/** Gives the first lease another rent, of which the escrow has paid a part. */
function setRent(opened: BasisEvent, invoiced: BasisEvent, dueAssets: bigint, paidAssets: bigint): void {
  Object.assign(opened.args["terms"]!, { baseRentAssets: String(dueAssets) });
  Object.assign(invoiced.args["statement"]!, { baseAssets: String(dueAssets), dueAssets: String(dueAssets) });
  Object.assign(invoiced.args["payment"]!, {
    paidAssets: String(paidAssets),
    leftAssets: String(dueAssets - paidAssets),
  });
}

const dueOf = ({ args }: BasisEvent) => BigInt((args["statement"] as Fields)["dueAssets"]!);

export const CHANGES = {
  invoice: [
    BASIS,
    (basis: PaymentBasis) => raise(ofLease(basis, "Invoiced", "2").args["statement"], "dueAssets", 10_000n),
  ],
  payment: [
    EVENTS,
    ({ items }: Events) =>
      raise(items.find(({ name, args }) => name === "StepPaid" && args["stepIndex"] === "1")!.args, "paidAssets"),
  ],
  share: [
    EVENTS,
    ({ items }: Events) =>
      raise(items.findLast(({ name }) => name === "Accrued")!.args, "interestPerShareRay", 10n ** 21n),
  ],
  reading: [PROOF, ({ signed }: DeviceProof) => raise(signed.reading.devices[0], "availableSec", -1n)],
  noInvoices: [BASIS, () => 404],
  noReadings: [/\/devices\/\d+\/(?:proof|absence)/, () => 404],
  noStep: [EVENTS, (page: Events) => void (page.items = page.items.filter(({ args }) => args["stepIndex"] !== "1"))],
  /** The metered rent is income from sold hours instead. */
  otherIncome: [
    BASIS,
    (basis: PaymentBasis) => {
      const invoiced = ofLease(basis, "Invoiced", "2");
      basis.invoices = basis.invoices.filter(({ eventId }) => eventId !== invoiced.eventId);
      basis.incomes.push({ lotId: "2", category: "spot", assets: String(dueOf(invoiced)) });
    },
  ],
  /** The fixed rent is twice as high, and half of it is paid a day late. */
  lateRent: [
    BASIS,
    (basis: PaymentBasis) => {
      const [opened, invoiced] = [ofLease(basis, "Opened", "1"), ofLease(basis, "Invoiced", "1")];
      const assets = dueOf(invoiced);
      setRent(opened, invoiced, 2n * assets, 0n);
      Object.assign(invoiced.args["payment"]!, { dueAt: invoiced.blockAt });
      Object.assign((opened.args["terms"] as BasisEvent["args"])["payment"]!, { lateFeeBps: "0" });
      const reduction = { paidAssets: String(assets), lateFeeAssets: "0", leftAssets: String(assets) };
      const paid = {
        ...invoiced,
        name: "Paid",
        eventId: "999000000",
        blockAt: String(BigInt(invoiced.blockAt) + 86_400n),
      };
      basis.events.push({ ...paid, args: { leaseId: "1", periodIndex: "0", reduction } });
      basis.invoices.find(({ eventId }) => eventId === invoiced.eventId)!.receiptIds = [paid.eventId];
    },
  ],
  /** The fixed rent comes from 99 lots. */
  hundredLots: [
    BASIS,
    (basis: PaymentBasis) => {
      const [opened, invoiced] = [ofLease(basis, "Opened", "1"), ofLease(basis, "Invoiced", "1")];
      const given = basis.invoices.find(({ eventId }) => eventId === invoiced.eventId)!;
      const [assets, partAssets] = [dueOf(invoiced), dueOf(invoiced) / 99n];
      setRent(opened, invoiced, assets - 98n * partAssets, assets - 98n * partAssets);
      for (let place = 3; place <= 100; place++) {
        const [lease, invoice] = [structuredClone(opened), structuredClone(invoiced)];
        const id = String(100 + place);
        for (const fields of [lease.args, lease.args["terms"]!, invoice.args])
          Object.assign(fields, { leaseId: id, lotId: id });
        setRent(lease, invoice, partAssets, partAssets);
        basis.events.push(lease, { ...invoice, eventId: id });
        basis.invoices.push({ ...given, eventId: id, receiptIds: [id] });
      }
    },
  ],
} as const satisfies Record<string, Change>;

/** Lets a page get changed answers from now on, in place of any earlier change. */
export async function changeAnswers(page: Page, [pattern, change]: Change): Promise<void> {
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.route(pattern, async (route) => {
    const answer = await fetch(route.request().url());
    const json: unknown = await answer.json();
    const status = answer.ok ? change(json as never) : answer.status;
    await route.fulfill(
      typeof status === "number" ? { status, json: { code: "Payment_Unknown", detail: "not here" } } : { json },
    );
  });
}
