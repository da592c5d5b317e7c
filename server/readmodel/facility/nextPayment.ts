import type { NextPayment } from "../../schemas/facilities.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { waitText, type DateCause, type RentCause, type Wait } from "../../protocol/waits.ts";
import { eventSql } from "../../chain/eventFields.ts";
import type { BlockRow, View } from "../../chain/events.ts";
import { nextPaymentOf } from "../../actions/due/nextPayment.ts";
import { rentWaitOf, type EventFacts } from "../../chain/paymentWait.ts";
import { epochsBefore } from "../telemetry/epochs.ts";
import type { InView } from "../views.ts";
import { createdAt } from "./deals.ts";

// The next payment date of a facility and what it waits for. This takes a few calls to the contracts at the head.

/** Undefined for an address that is no facility. */
export async function nextPaymentAt(
  view: InView,
  contractsAfter: (block: Pick<BlockRow, "hash">) => Contracts,
  address: string,
): Promise<NextPayment | undefined> {
  const head = await view(async (now) => ((await createdAt(now, address)) === undefined ? undefined : now.head));
  if (head === undefined) return undefined;
  const contracts = contractsAfter(head);
  const asked = { address, asOfAt: String(head.time) };
  const next = await nextPaymentOf(contracts, address, head.time);
  if (next === undefined) return { ...asked, paymentIndex: null, dueAt: null, wait: null };
  const { paymentIndex, dueAt, cause, awaited } = next;
  const wait =
    awaited === undefined
      ? cause && { cause }
      : await rentWaitOf(contracts, { facility: address, dueAt, ...awaited }, head.time, eventFactsOf(view));
  return {
    ...asked,
    paymentIndex: Number(paymentIndex),
    dueAt: String(dueAt),
    wait: wait === undefined ? null : shownWait(wait),
  };
}

/** Looks up leases and the times of reports in the followed events. */
function eventFactsOf(view: InView): EventFacts {
  return {
    leaseIdsOf: (lotId) => view((now) => leaseIdsOf(now, lotId)),
    async filedAt(epoch) {
      const [filed] = await view((now) => epochsBefore(now, { limit: 1, before: epoch + 1n }));
      return BigInt(filed?.submittedAt ?? 0);
    },
  };
}

async function leaseIdsOf({ db, head }: View, lotId: bigint): Promise<bigint[]> {
  const opened = eventSql("leases", "Opened", "e");
  const { rows } = await db.query<{ leaseId: bigint }>(
    `select ${opened.text("leaseId")}::int8 "leaseId" from events e
     where ${opened.is} and ${opened.text("lotId")} = $1 and e.block <= $2 order by 1 desc`,
    [String(lotId), head.number],
  );
  return rows.map(({ leaseId }) => leaseId);
}

function shownWait(wait: Wait & { readonly cause: DateCause | RentCause }): NonNullable<NextPayment["wait"]> {
  const { rent, cause } = wait;
  return {
    kind: cause.kind,
    text: waitText(wait),
    leaseId: rent === undefined ? null : String(rent.leaseId),
    periodIndex: rent === undefined ? null : Number(rent.periodIndex),
    epoch: "epoch" in cause ? String(cause.epoch) : null,
    untilAt: "untilAt" in cause ? String(cause.untilAt) : null,
  };
}
