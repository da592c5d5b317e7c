import { cutOffDaysOf } from "../../model/deal/dates.ts";
import { calendarOf, paymentAtOf } from "../../model/dealTerms.ts";
import { cheapExitsAmong, earlyExitOf } from "../../model/earlyExit.ts";
import { seniorOwedAssets } from "../../model/facility.ts";
import { lettingOf } from "../../model/financing/price.ts";
import { isScheduled } from "../../model/outlook.ts";
import { calmCourse } from "../../model/risk/course.ts";
import { runPath } from "../../model/risk/path.ts";
import { startOf } from "../../model/risk/start.ts";
import { leftAfter } from "../../model/schedule.ts";
import type { EarlyExit } from "../../schemas/pool.ts";
import { chainTimeAt, pinned, type ActionContext } from "../action.ts";
import { inToken, type Dossier } from "./dossier.ts";

/**
 * The exit of a lessee that a first prospectus has to name. The leases are those on the chain, and the debt is that of
 * the deal file's base case.
 */
export async function findEarlyExit(context: ActionContext, dossier: Dossier): Promise<EarlyExit | undefined> {
  const { contracts } = context;
  const { deal, lotIds, asset } = dossier;
  const leases = [];
  for (const lotId of lotIds) {
    const bound = await lettingOf(contracts, BigInt(lotId), asset);
    if (bound === undefined) continue;
    leases.push({ lease: { leaseId: String(await contracts.leases.leaseOf(lotId)), lotId }, bound });
  }
  const exits = cheapExitsAmong(leases, pinned(context, "exitsAt", await chainTimeAt(context)));
  if (exits.length === 0) return undefined;

  const text = (assets: bigint) => String(inToken(dossier, assets));
  const start = startOf(deal);
  const { periodCount } = calendarOf(deal);
  const calendar = Array.from({ length: periodCount }, (_, index) => ({
    dueAt: String(paymentAtOf(deal, index)),
    classes: start.facility.classes.map(({ terms, schedule }) => ({
      outstandingAssets: isScheduled(terms) ? text(leftAfter(schedule, index)) : null,
    })),
  }));
  const course: { at: string; classOwedAssets: string[] }[] = [];
  runPath(start, calmCourse(start), (facility, { dueAt }) => {
    course.push({ at: String(dueAt), classOwedAssets: [text(seniorOwedAssets(facility, dueAt))] });
  });
  return earlyExitOf(exits, calendar, cutOffDaysOf(deal, periodCount), course);
}
