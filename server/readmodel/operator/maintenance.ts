import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { Maintenance } from "../../schemas/operators.ts";
import { MAINTENANCE_REASONS } from "../../protocol/leasing/maintenance.ts";

// The maintenance that was agreed and announced for a lease, from events.

const agreed = eventSql("maintenance", "Agreed", "e");
const announced = eventSql("maintenance", "Announced", "e");

/** The hours a year that the lessee agreed to, and the windows by time. */
export async function announcedOf(
  { db }: View,
  leaseId: bigint,
): Promise<Pick<Maintenance, "agreedHourCount" | "windows">> {
  const hours = await db.query<{ hourCount: number | null }>(
    `select max(${agreed.text("hourCount")}::int4) "hourCount" from events e
     where ${agreed.is} and ${agreed.text("leaseId")} = $1`,
    [String(leaseId)],
  );
  const { rows } = await db.query<{ args: EventArgs<"maintenance", "Announced">; at: bigint }>(
    `select e.args, b.time at from events e join blocks b on b.number = e.block
     where ${announced.is} and ${announced.text("leaseId")} = $1 order by ${announced.text("fromAt")}::int8`,
    [String(leaseId)],
  );
  return {
    agreedHourCount: hours.rows[0]?.hourCount ?? 0,
    windows: rows.map(({ args, at }) => ({
      periodIndex: Number(args.periodIndex),
      fromAt: args.fromAt,
      untilAt: args.untilAt,
      reason: MAINTENANCE_REASONS[Number(args.reason)] ?? "Other",
      announcedAt: String(at),
    })),
  };
}
