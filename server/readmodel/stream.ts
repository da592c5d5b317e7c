import type { Happening, StreamKind } from "../schemas/stream.ts";
import type { BlockMark } from "./asOf.ts";
import type { EventName } from "../chain/eventFields.ts";
import type { View } from "../chain/events.ts";
import type { Json } from "../protocol/eventJson.ts";
import { bytes } from "../store/queries.ts";

// The events that the API's stream sends: those of some contracts, each with the kind that readers know.

const KINDS: Readonly<Record<string, StreamKind>> = {
  telemetry: "epoch",
  facilities: "facility",
  facility: "facility",
  leases: "lease",
  disputes: "dispute",
  exchange: "order",
};
/** A payment date emits many `StepPaid` events. The stream sends only the `PaymentMade` at its end. */
const PAYMENT_NAMES = new Set<string>(["PaymentMade"] satisfies EventName<"facility">[]);
const QUIET_NAMES: readonly EventName<"facility">[] = ["StepPaid"];
const ID = /(Id|Hash|Index)$|^(epoch|facility|digest)$/;

interface Row {
  block: bigint;
  blockHash: string;
  logIndex: number;
  address: string;
  contract: string;
  name: string;
  args: Record<string, Json>;
}

/** The events after a block, up to the head. */
export interface Happenings {
  readonly head: BlockMark;
  /** Whether that block is still on the chain. If not, `items` is empty and the reader has to read everything again. */
  readonly isContinued: boolean;
  readonly items: readonly Happening[];
  /** The newest block with an event of any of the deployment's contracts, also of those that the stream leaves out. */
  readonly lastEventBlock: bigint;
}

/** The events after the log `logIndex` of the block `after`, up to the head, at most `limit`. */
export async function happeningsAfter(
  { db, head }: View,
  after: BlockMark,
  logIndex: number,
  limit: number,
): Promise<Happenings> {
  const newest = await db.query<{ block: bigint }>("select coalesce(max(block), 0) block from events");
  const lastEventBlock = newest.rows[0]!.block;
  const same = await db.query("select 1 from blocks where number = $1 and hash = $2", [
    after.number,
    bytes(after.hash),
  ]);
  if (same.rows.length === 0) return { head, isContinued: false, items: [], lastEventBlock };
  const { rows } = await db.query<Row>(
    `select block, hash "blockHash", log_index "logIndex", address, contract, name, args
     from events join blocks on number = block
     where (block, log_index) > ($1, $2) and contract = any ($3::text[]) and name <> all ($4::text[])
     order by block, log_index limit $5`,
    [after.number, logIndex, Object.keys(KINDS), QUIET_NAMES, limit],
  );
  return { head, isContinued: true, items: rows.map(happeningOf), lastEventBlock };
}

function happeningOf({ block, blockHash, logIndex, address, contract, name, args }: Row): Happening {
  const ids = Object.entries(args).flatMap(([key, value]) =>
    ID.test(key) && typeof value === "string" ? [[key, value] as const] : [],
  );
  const kind = contract === "facility" && PAYMENT_NAMES.has(name) ? "payment" : KINDS[contract]!;
  return { kind, blockNumber: String(block), blockHash, logIndex, name, address, ids: Object.fromEntries(ids) };
}
