import type { QueryResultRow } from "pg";

import { demand } from "../../protocol/refusal.ts";
import type { Db } from "../../store/db.ts";

// A ledger is replayed in memory, and anybody can add to an account's events for gas.

/** The most events of an account in one class, in one vault, or in the lending markets. */
export const MAX_LEDGER_EVENT_COUNT = 50_000;

/** The rows of a query for one ledger. Refuses more than a ledger may have. */
export async function readLedgerEvents<Row extends QueryResultRow>(
  db: Db,
  sql: string,
  values: unknown[],
): Promise<Row[]> {
  const { rows } = await db.query<Row>(`${sql} limit ${MAX_LEDGER_EVENT_COUNT + 1}`, values);
  demand(rows.length <= MAX_LEDGER_EVENT_COUNT, "Account_TooManyEvents", { maxCount: MAX_LEDGER_EVENT_COUNT });
  return rows;
}
