import { hold, money } from "../violation.ts";
import { least, most, sum } from "../worth.ts";
import type { Life } from "./life.ts";

// Two losses that the rules accept (docs/rules/limits.md), each with its bound. A run counts the lives that need them.

/**
 * A forfeited deposit pays open invoices as rent, which can end a cash trap although the lease is gone. The bound is
 * the part of the deposit that pays those invoices, less the fee. Damages never reach the equity before the seniors.
 */
export const DEPOSIT_RISK = "risk: deposit to equity";
/**
 * A call date in a purchase is the sponsor's option on the equity's profit. After a breach, the equity's income repays
 * principal, and after a rating's lapse, rent is discounted at the worst rate. Both make a payoff cheaper, down to
 * the table of call prices.
 */
export const CALL_RISK = "risk: cheaper call";

/** Returns the function to call if a lease's default is accepted. It records what may still reach the equity. */
export async function watchDefault(life: Life, leaseId: bigint): Promise<() => Promise<void>> {
  const { facility, stage } = life;
  const { leases, asset } = stage;
  const { depositAssets, prepaidAssets } = (await leases.lease(leaseId)).status;
  const waitingAssets = (await leases.collectableOf(facility, asset)).rentAssets;
  const debts: bigint[] = [];
  for (const bill of life.bills) {
    if (bill.leaseId !== leaseId) continue;
    const { assets, lateFeeAssets } = await leases.receivable(leaseId, bill.periodIndex);
    debts.push(assets + lateFeeAssets);
  }
  return async () => {
    const record = (life.afterDefault ??= {
      earnedAssets: (await life.equityAssets()) + (await facility.trappedAssets()),
      rentAssets: waitingAssets + (await facility.periodRentAssets()),
      depositAssets: 0n,
    });
    record.rentAssets += prepaidAssets;
    // What the damages leave of the deposit pays the last invoice.
    const leftAssets = (await leases.lease(leaseId)).status.prepaidAssets;
    record.depositAssets += least(depositAssets, sum(debts) + leftAssets);
  };
}

/** After a lessee's default, and while the senior classes need their whole reserve, the equity gets only rent. */
export async function checkEquity(life: Life): Promise<void> {
  const { facility, funded, afterDefault } = life;
  if (afterDefault === undefined) return;
  let seniorAssets = 0n;
  for (const i of funded.deal.classes.keys()) seniorAssets += await facility.outstandingAssets(i);
  if (seniorAssets <= (await facility.reserveTargetAssets())) return;
  const { earnedAssets, rentAssets, depositAssets } = afterDefault;
  const netOf = (assets: bigint) => assets - life.feeAssets(assets);
  const takenAssets = (await life.equityAssets()) - earnedAssets - netOf(rentAssets);
  hold(takenAssets <= netOf(depositAssets), `after a default, the equity got ${money(takenAssets)} that was no rent`);
  if (takenAssets > 0n) life.happenings.add(DEPOSIT_RISK);
}

/**
 * The bound of `CALL_RISK`: how far the game's own price of the same payoff has fallen. It counts no fall below what
 * the lots of the honest life are worth with an unrated lessee.
 */
export function cheaperCallAssets({ payoff: broken }: Life, { payoff: kept }: Life): bigint {
  if (broken === undefined || kept === undefined) return 0n;
  return most(kept.dueAssets - most(broken.dueAssets, kept.unratedAssets), 0n);
}
