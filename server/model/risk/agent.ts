import { areSeniorsWhole, isPurchase } from "../facility.ts";
import { accelerate, findGroundToAccelerate } from "../triggers.ts";
import { economyOf } from "./economy.ts";
import { units, type Run } from "./run.ts";
import type { Moment, Start } from "./start.ts";

// When the security agent has a cause to act on a path. Its offers are in sales.ts.

/** The same start, but the agent never acts. Nobody can then keep to a lender's own months until a sale. */
export function openWithoutAgent(start: Start): Start {
  const { saleMonths, ...policy } = start.deal.policy ?? {};
  return { ...(saleMonths === undefined ? start : economyOf({ ...start.deal, policy })), agentSec: Infinity };
}

/** After a date in early amortisation, the agent plans to accelerate a loan that gives it a ground, or drops that plan. */
export function planAcceleration(run: Run, { at, nowAt }: Moment, value: number): void {
  const valueAssets = units(value);
  run.acceleration =
    findGroundToAccelerate(run.facility, nowAt, valueAssets) === undefined
      ? undefined
      : { at: run.acceleration?.at ?? at + run.start.agentSec, valueAssets };
}

/** Makes that call if it comes before `untilAt`. Returns when enforcement began; undefined if it did not. */
export function accelerateBefore(run: Run, untilAt: number): number | undefined {
  if (run.acceleration === undefined || run.acceleration.at >= untilAt) return undefined;
  const { at, valueAssets } = run.acceleration;
  run.acceleration = undefined;
  if (!accelerate(run.facility, BigInt(at), valueAssets)) return undefined;
  run.hasAgentActed = true;
  run.happenings.push({ kind: "accelerated", at, amount: 0 });
  return at;
}

/**
 * From when a purchase's lot is idle while senior classes are owed; `Infinity` if the agent has no such cause. After a whole
 * term it waits for the last rent, which may repay them. So it does if the course has a next lessee for the lot.
 */
export function findIdleAt({ start, course, facility, tenancies }: Run, lotId: string): number {
  if (!isPurchase(facility) || areSeniorsWhole(facility)) return Infinity;
  const tenancy = tenancies[Number(lotId)];
  if (tenancy === undefined) return start.fundedAt;
  const endAt = tenancy.plan.paidOutAt;
  return Math.max(start.fundedAt, course.nextLesseeMonths === undefined ? Math.min(tenancy.defaultAt, endAt) : endAt);
}
