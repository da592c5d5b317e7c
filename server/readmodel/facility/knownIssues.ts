import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { listOlderExposures } from "../../older/knownIssues.ts";
import { listExposures } from "../../protocol/financing/knownIssues.ts";
import type { Created } from "./deals.ts";

const opened = eventSql("leases", "Opened", "o");

/**
 * The numbers of the known issues that a facility's terms expose it to. `leaseIds` has "0" for a lot without a listed
 * lease. Events do not tell whether a loan has a gap, so it has one here until `keptLoanGaps` has measured it.
 */
export async function readKnownIssues(
  { db }: View,
  { ownership, settings }: Created,
  leaseIds: readonly string[],
  hasAgentPowers: boolean,
) {
  const { rows } = await db.query(
    `select 1 from events o where ${opened.is} and ${opened.text("leaseId")} = any($1)
     and (${opened.json("terms.sla")} @? '$[*] ? (@.creditBps != "0")' or ${opened.text("terms.efficiency.maxBps")} <> '0')
     limit 1`,
    [leaseIds],
  );
  const terms = {
    isCallable: settings.callableAt !== "0",
    // Without a listing, the sponsor can draw on any lots.
    isPool: leaseIds.length !== 1,
    hasUnlistedLease: leaseIds.length === 0 || leaseIds.includes("0"),
    hasCredits: rows.length > 0,
  };
  return hasAgentPowers && ownership !== null
    ? listExposures({ ...terms, ownership, listsLots: leaseIds.length > 0, hasGap: true })
    : listOlderExposures({ ...terms, ownership });
}
