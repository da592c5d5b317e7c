import { Failure } from "../base/failure.ts";
import { noteBlock } from "./asOf.ts";
import { headBlock, type View } from "../chain/events.ts";
import type { Store } from "../store/store.ts";

/** Runs work on one state of the events, even while the follower writes the next one. */
export type InView = <T>(work: (view: View) => Promise<T>) => Promise<T>;

/** Opens views of a store's events: read-only transactions, each with the head of its state. */
export function viewsOf(store: Pick<Store, "transaction">): InView {
  return (work) =>
    store.transaction(async (db) => {
      await db.query("set transaction isolation level repeatable read, read only");
      const head = await headBlock(db);
      if (head === undefined)
        throw new Failure("ReadModel_Empty", "no block has been read from the chain yet; try again later");
      noteBlock(head);
      return await work({ db, head });
    });
}
