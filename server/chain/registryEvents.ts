import type { Db } from "../store/db.ts";
import { FACT_NAMES, type RegistryEvent } from "./registryFacts.ts";

// Reads the stored events that decide who may report. Strangers can add any number of them, so each is read only once.

type Row = RegistryEvent & { readonly block: bigint; readonly blockHash: string };

const UNTIL = `e.contract = 'registry' and e.name = any ($1::text[])
  and e.block <= (select number from blocks where time <= $2 order by time desc, number desc limit 1)`;

export function openRegistryEvents(db: Db) {
  /** The longest list that was read. A re-org or a filled hole may have outdated it. */
  let longest: readonly Row[] = [];

  const read = async (timeAt: bigint, fromBlock: bigint): Promise<Row[]> => {
    const { rows } = await db.query<Row>(
      `select b.time, e.name, e.args, e.block, encode(b.hash, 'hex') "blockHash"
       from events e join blocks b on b.number = e.block where ${UNTIL} and e.block >= $3 order by e.block, e.log_index`,
      [FACT_NAMES, timeAt, fromBlock],
    );
    return rows;
  };

  /** The known events and those that followed them; undefined if they are not the events of this mark. */
  const continued = async (timeAt: bigint, mark: string): Promise<readonly Row[] | undefined> => {
    const known = longest.filter(({ time }) => time <= timeAt);
    if (markOf(known) === mark) return known;
    const last = known.at(-1);
    if (last?.block === undefined) return undefined;
    // The hash of the last known block covers all earlier ones.
    const later = await read(timeAt, last.block);
    const all = [...known.filter(({ block }) => block < last.block), ...later];
    if (later[0]?.blockHash !== last.blockHash || markOf(all) !== mark) return undefined;
    return (longest = all);
  };

  return {
    /** A text that differs between two states of the events up to a time, also if a re-org replaced some of them. */
    async markAt(timeAt: bigint): Promise<string> {
      const { rows } = await db.query<{ mark: string }>(
        `select count(*) || '/' || coalesce((select encode(b.hash, 'hex') from blocks b where b.number = max(e.block)), '')
           as mark from events e where ${UNTIL}`,
        [FACT_NAMES, timeAt],
      );
      return rows[0]?.mark ?? "";
    },

    /** The events up to a time, in their order. With that time's mark, only those are read that are new. */
    async until(timeAt: bigint, mark: string): Promise<readonly RegistryEvent[]> {
      return (await continued(timeAt, mark)) ?? (longest = await read(timeAt, 0n));
    },
  };
}

function markOf(rows: readonly Row[]): string {
  return `${rows.length}/${rows.at(-1)?.blockHash ?? ""}`;
}
