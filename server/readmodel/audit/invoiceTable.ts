import type { DrawnHour } from "../../audit/sample.ts";
import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import { inTurn, type View } from "../../chain/events.ts";
import type { ReplayedDate } from "../../model/replay.ts";
import { sum } from "../../protocol/bigints.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { invoiceNumber } from "../../protocol/leasing/invoiceNumber.ts";
import { counted } from "../../protocol/plural.ts";
import { epochStartAt } from "../../protocol/units.ts";
import { placeOf } from "../eventIds.ts";
import type { Created } from "../facility/deals.ts";
import { dateReceiptsOf, type DateReceipt } from "../facility/lotRents.ts";
import { periodsOf, type InvoicedPeriod } from "../facility/paymentBasis.ts";
import { columnsOf, type PaperCell, type PaperRow, type PaperTable } from "./paperTable.ts";

// The table of working papers that leads from each sampled hour to its invoice, and from there to a payment date's rent.

const COLUMNS = columnsOf({
  "Payment date": 2,
  Invoice: 3,
  Draws: 4,
  Lot: 0.8,
  "From (UTC)": 2.6,
  "Until (UTC)": 2.6,
  "Available (GPU-s)": 2.4,
  "Allocated (GPU-s)": 2.4,
  Invoiced: 2.6,
  Received: 2.6,
  Transaction: 0,
});

/** The cells from "Lot" to "Invoiced" of a row that is no single invoice. */
const NO_DETAILS: readonly PaperCell[] = Array.from({ length: 6 }, () => null);

const receivedIn = (receipts: readonly DateReceipt[]) => ({ assets: sum(receipts.map(({ assets }) => assets)) });
const drawsText = (draws: readonly DrawnHour[]) => draws.map(({ drawIndex }) => `#${drawIndex}`).join(" ");

function isIn({ lotId, fromAt, untilAt }: InvoicedPeriod, hour: DrawnHour): boolean {
  return hour.lotId === lotId && epochStartAt(hour.epoch) >= fromAt && epochStartAt(hour.epoch) < untilAt;
}

/** A facility can have thousands of invoices, so only those with a sampled hour get a row of their own. */
export async function invoiceTable(
  view: View,
  created: Created,
  dates: readonly Pick<ReplayedDate, "index" | "dueAt">[],
  draws: readonly DrawnHour[],
): Promise<PaperTable> {
  const unlinked = new Set(draws);
  const ofDates = await inTurn(dates, async ({ index, dueAt }) => {
    const receipts = await dateReceiptsOf(view, created, BigInt(index));
    const sampled = (await periodsOf(view, receipts)).filter((period) => draws.some((hour) => isIn(period, hour)));
    const rows = await inTurn(sampled, async (period): Promise<PaperRow> => {
      const own = draws.filter((hour) => isIn(period, hour));
      for (const hour of own) unlinked.delete(hour);
      const { args, transactionHash } = await invoicedEvent(view, period.eventId);
      const { availableGpuSec, allocatedGpuSec, dueAssets } = args.statement;
      return {
        cells: [
          { dayAt: dueAt },
          invoiceNumber(args.leaseId, BigInt(args.periodIndex)),
          drawsText(own),
          { count: period.lotId },
          { timeAt: period.fromAt },
          { timeAt: period.untilAt },
          { count: BigInt(availableGpuSec) },
          { count: BigInt(allocatedGpuSec) },
          { assets: BigInt(dueAssets) },
          receivedIn(receipts.filter(({ invoiceId }) => invoiceId === period.eventId)),
          transactionHash,
        ],
      };
    });
    const sumRow = (name: string, some: readonly DateReceipt[]) => ({
      cells: [{ dayAt: dueAt }, name, null, ...NO_DETAILS, receivedIn(some), null],
    });
    const incomes = receipts.filter(({ invoiceId }) => invoiceId === null);
    const others = receipts.filter(
      ({ invoiceId: id }) => id !== null && sampled.every(({ eventId }) => eventId !== id),
    );
    const otherCount = new Set(others.map(({ invoiceId }) => invoiceId)).size;
    return [
      ...rows,
      ...(otherCount === 0 ? [] : [sumRow(`${counted(otherCount, "invoice")} without a draw`, others)]),
      ...(incomes.length === 0 ? [] : [sumRow("Income of hours and power", incomes)]),
      { ...sumRow("Received for the date", receipts), isTotal: true },
    ];
  });
  const rest = [null, "None paid for these dates", drawsText([...unlinked]), ...NO_DETAILS, null, null];
  return {
    name: "invoices",
    title: "Invoices of the sampled hours",
    lead:
      "The invoices whose money went into each payment date, with the draws of the sample that they cover. The last row " +
      "of a date is its rent, with any termination fees and damages. The figures are the chain's; the portal's check of " +
      "a payout recomputes each invoice from the lot's meters.",
    columns: COLUMNS,
    rows: [...ofDates.flat(), ...(unlinked.size === 0 ? [] : [{ cells: rest }])],
  };
}

async function invoicedEvent({ db }: View, eventId: bigint) {
  const { block, logIndex } = placeOf(eventId);
  const { rows } = await db.query<{ args: EventArgs<"leases", "Invoiced">; transactionHash: Hex }>(
    `select e.args, e.tx_hash "transactionHash" from events e
     where ${eventSql("leases", "Invoiced", "e").is} and e.block = $1 and e.log_index = $2`,
    [block, logIndex],
  );
  return rows[0]!;
}
