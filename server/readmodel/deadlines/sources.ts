import { LRUCache } from "lru-cache";

import type { View } from "../../chain/events.ts";
import { countEntries } from "../../protocol/deployment.ts";
import { isOfRole, type Deadline, type RoleFilter } from "../../schemas/deadlines.ts";
import { openPendingCalls } from "../access/scheduledCalls.ts";
import { createdAt } from "../facility/deals.ts";
import type { InView } from "../views.ts";
import { listAgentDuties } from "./agent.ts";
import { credentialDuties, credentialFactsOf } from "./credentials.ts";
import { deadlinesOf } from "./duty.ts";
import { facilityDuties } from "./facilities.ts";
import { factsOf, type Facts, type Readers } from "./facts.ts";
import { curveDuties, fixingDuties, oracleBondDuties, oracleDuties, ratingDuties } from "./inputs.ts";
import { endDuties, handOverDuties, invoiceDuties } from "./leases.ts";
import { pauseDuties } from "./lending.ts";
import { listLoanDuties } from "./loans.ts";
import { disputeDuties, evidenceDuties, unbondingDuties } from "./lots.ts";
import { proposalDuties } from "./offices.ts";
import { haltDuties, searchDuties, silenceDuties, stalledRentDuties } from "./reports.ts";
import { listCallDuties } from "./scheduledCalls.ts";
import { stuckDateDuties } from "./stuckDates.ts";

const RULES = [
  invoiceDuties,
  endDuties,
  handOverDuties,
  ratingDuties,
  curveDuties,
  fixingDuties,
  oracleDuties,
  oracleBondDuties,
  proposalDuties,
  evidenceDuties,
  disputeDuties,
  unbondingDuties,
  facilityDuties,
  listAgentDuties,
  listCallDuties,
  stuckDateDuties,
  pauseDuties,
  listLoanDuties,
  searchDuties,
  haltDuties,
  silenceDuties,
  stalledRentDuties,
];

/** Which deadlines to return. A field that is not given does not restrict them. */
export interface DeadlineFilter {
  readonly account?: string | undefined;
  readonly role?: RoleFilter | undefined;
  readonly facility?: string | undefined;
  readonly kind?: Deadline["kind"] | undefined;
  /** Whether it has a severity. */
  readonly isNear?: boolean | undefined;
}

/** All deadlines except those of credentials. */
export function deadlinesFrom(facts: Facts): Deadline[] {
  return deadlinesOf(
    RULES.flatMap((rule) => rule(facts)),
    facts.nowAt,
  );
}

/** The list is made once for a block, whoever asks and with whatever filter. */
export function deadlineSources(view: InView, readers: Readers) {
  const readPending = openPendingCalls(readers);
  const byBlock = new LRUCache<string, Deadline[], View>({
    max: 4,
    ignoreFetchAbort: true,
    fetchMethod: async (_key, _stale, { context }) =>
      deadlinesFrom(await factsOf(context, readers, await readPending(context))),
  });
  return {
    isFacility: (address: string) => view(async (now) => (await createdAt(now, address)) !== undefined),

    /** The agent's calls on a facility that wait or are ready; undefined for an address that is no facility. */
    scheduledCalls: (address: string) =>
      view(async (now) => {
        if ((await createdAt(now, address)) === undefined) return undefined;
        return (await readPending(now)).find(({ facility }) => facility === address)?.calls ?? [];
      }),

    /** The earliest first. Commands have `PORTAL` in place of the portal's address. `viewer` is who is signed in. */
    deadlines: ({ account, role, facility, kind, isNear }: DeadlineFilter = {}, viewer?: string): Promise<Deadline[]> =>
      view(async (now) => {
        const shared = await byBlock.forceFetch(`${now.head.hash} ${countEntries(readers.deployment)}`, {
          context: now,
        });
        const own =
          account === undefined ? [] : credentialDuties(await credentialFactsOf(now, account, viewer === account));
        return [...shared, ...deadlinesOf(own, Number(now.head.time))]
          .filter((one) => account === undefined || one.accounts.includes(account) || one.parties.includes(account))
          .filter((one) => role === undefined || isOfRole(one, role))
          .filter((one) => facility === undefined || one.facilities.includes(facility))
          .filter((one) => kind === undefined || one.kind === kind)
          .filter((one) => isNear === undefined || isNear === (one.severity !== null))
          .sort((a, b) => Number(a.actByAt) - Number(b.actByAt) || (a.deadlineId < b.deadlineId ? -1 : 1));
      }),
  };
}
