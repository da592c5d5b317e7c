import type { Profile } from "../../schemas/profiles.ts";
import { shownName, shownWebsite } from "../../protocol/profile.ts";
import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { PageAfter } from "../pages.ts";

// The names that accounts gave themselves: the newest event of each.

const ROUND_COUNT = 500;

/** Profiles by account, of all accounts or of some. One that was removed, or whose name deceives, is left out. */
export async function profilesAfter(
  { db, head }: View,
  { limit, after }: PageAfter<string>,
  accounts?: readonly string[],
): Promise<Profile[]> {
  const set = eventSql("profiles", "ProfileSet", "e");
  const place = `lower(${set.text("account")}) collate "C"`;
  const found: Profile[] = [];
  for (let from = after ?? ""; found.length < limit;) {
    const { rows } = await db.query<{ account: string; name: string; website: string; at: bigint }>(
      `select distinct on (${place}) ${set.text("account")} account, ${set.text("name")} "name",
         ${set.text("website")} website, b.time at
       from events e join blocks b on b.number = e.block
       where ${set.is} and e.block <= $1 and ${place} > lower($2) and ($3::text[] is null or ${place} = any($3))
       order by ${place}, e.block desc, e.log_index desc limit $4`,
      [head.number, from, accounts?.map((account) => account.toLowerCase()) ?? null, ROUND_COUNT],
    );
    for (const { account, name: given, website, at } of rows) {
      const name = shownName(given);
      if (name !== undefined) found.push({ account, name, website: shownWebsite(website) ?? null, setAt: String(at) });
    }
    if (rows.length < ROUND_COUNT) break;
    from = rows.at(-1)!.account;
  }
  return found.slice(0, limit);
}
