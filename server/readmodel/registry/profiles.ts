import type { Profile } from "../../schemas/profiles.ts";
import { shownName, shownWebsite } from "../../protocol/profile.ts";
import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { PageAfter } from "../pages.ts";

// The names that accounts gave themselves: the newest event of each.

const ROUND_COUNT = 500;

const set = eventSql("profiles", "ProfileSet", "e");

/** The account of the event `e`, as the index `events_by_profile` has it. */
export const PROFILE_KEY = `lower(${set.text("account")}) collate "C"`;

/** Profiles by account, of all accounts or of some. One that was removed, or whose name deceives, is left out. */
export async function profilesAfter(
  { db, head }: View,
  { limit, after }: PageAfter<string>,
  accounts?: readonly string[],
): Promise<Profile[]> {
  const found: Profile[] = [];
  for (let from = after ?? ""; found.length < limit;) {
    const { rows } = await db.query<{ account: string; name: string; website: string; at: bigint }>(
      `select ${set.text("account")} account, ${set.text("name")} "name", ${set.text("website")} website,
         (select b.time from blocks b where b.number = e.block) at
       from events e where ${set.is} and e.block <= $1 and ${PROFILE_KEY} > lower($2)
         and ($3::text[] is null or ${PROFILE_KEY} = any($3))
       order by ${PROFILE_KEY}, e.block desc, e.log_index desc limit $4`,
      [head.number, from, accounts?.map((account) => account.toLowerCase()) ?? null, ROUND_COUNT],
    );
    // The next round begins after the last account, so it skips the rest of that account's older names.
    const newest = rows.filter(({ account }, place) => account !== rows[place - 1]?.account);
    for (const { account, name: given, website, at } of newest) {
      const name = shownName(given);
      if (name !== undefined) found.push({ account, name, website: shownWebsite(website) ?? null, setAt: String(at) });
    }
    if (rows.length < ROUND_COUNT) break;
    from = rows.at(-1)!.account;
  }
  return found.slice(0, limit);
}
