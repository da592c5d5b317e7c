import { max, min } from "../protocol/bigints.ts";
import { YEAR_SEC } from "../protocol/seconds.ts";
import type { Vault } from "../schemas/exchange.ts";
import type { VaultOutlook } from "../schemas/vaultOutlook.ts";
import { BATCH_OPEN_SEC, BATCH_STEP_SEC } from "./batch.ts";
import { yearlyRate } from "./yields.ts";

// When the vault pays a redemption in full, if all rent is paid and nobody deposits or asks for more.

/** The payment that completes a request, or the cash that does. */
export interface MoneyBack {
  readonly at: bigint;
  /** How many of the outlook's inflows it takes; 0 if the cash is enough. */
  readonly inflowCount: number;
  /** That cash or the last of those inflows, and what the queue leaves of it. */
  readonly assets: bigint;
  readonly spareAssets: bigint;
  /** Today's worth of further shares that would be paid in full with it. */
  readonly roomAssets: bigint;
}

/**
 * Why no time is known: a class can still be drawn on or has no valid value, the schedules never pay enough, or the
 * payment that would complete the request is late.
 */
export type NoMoneyBack = "undrawn" | "unvalued" | "unscheduled" | "overdue";

/** A new request at the end of the queue, or one that waits in it ahead of `laterShares`. */
export type AskedShares = { readonly addedShares: bigint } | { readonly laterShares: bigint };

/** What some shares of the vault are worth at its exit price. */
export function convertToAssets({ exitAssets, totalShares }: Vault, shares: bigint): bigint {
  return totalShares === "0" ? 0n : (shares * BigInt(exitAssets)) / BigInt(totalShares);
}

/** The vault's cash, with the payments that it can claim at once. */
export function countCash(vault: Vault, outlook: VaultOutlook): bigint {
  return BigInt(vault.cashAssets) + BigInt(outlook.incomeAssets);
}

/** The estimate that the vault's page, the preview of a request and the command show. */
export function estimateMoneyBack(vault: Vault, outlook: VaultOutlook, asked: AskedShares): MoneyBack | NoMoneyBack {
  if ((vault.undrawnClassTokens ?? []).length > 0) return "undrawn";
  if (!vault.isUsable) return "unvalued";
  const isNew = "addedShares" in asked;
  const waitingShares = BigInt(vault.pendingShares) + (isNew ? asked.addedShares : -asked.laterShares);
  const back = findLastFill(vault, outlook, min(waitingShares, BigInt(vault.totalShares)));
  // A vault that is worth nothing fills no request.
  if (back === undefined || vault.exitAssets === "0") return "unscheduled";
  if (back.inflowCount > 0 && back.at <= BigInt(outlook.asOfAt)) return "overdue";
  return { ...back, at: max(back.at, findEarliestFill(vault, BigInt(outlook.asOfAt), isNew)) };
}

/**
 * Waiting shares keep earning, so the queue needs more than it is worth today. Each payment to the queue raises the
 * part of the vault that belongs to the shares that stay. The queue is paid once that part covers all that is not cash.
 */
function findLastFill(vault: Vault, outlook: VaultOutlook, waitingShares: bigint): MoneyBack | undefined {
  const [cashAssets, waitingAssets] = [countCash(vault, outlook), convertToAssets(vault, waitingShares)];
  if (waitingAssets <= cashAssets) {
    const spareAssets = cashAssets - waitingAssets;
    return { at: BigInt(outlook.asOfAt), inflowCount: 0, assets: cashAssets, spareAssets, roomAssets: spareAssets };
  }
  const investedAssets = BigInt(vault.exitAssets) - cashAssets;
  const staying = Number(BigInt(vault.exitAssets) - waitingAssets);
  let stayingPart = staying / Number(investedAssets);
  for (const [place, { at, assets, left }] of projectInflows(outlook, investedAssets).entries()) {
    const stayingWorth = stayingPart * (Number(assets) + left);
    const spare = stayingWorth - left;
    if (spare >= 0) {
      const roomAssets = spare === 0 ? 0n : BigInt(Math.floor((staying * spare) / stayingWorth));
      return { at: BigInt(at), inflowCount: place + 1, assets, spareAssets: BigInt(Math.floor(spare)), roomAssets };
    }
    stayingPart = stayingWorth / left;
  }
  return undefined;
}

/**
 * Each inflow with the worth of the classes that are left after it. Scheduled classes grow at the yield that their
 * payments give on today's value, so the last payment leaves nothing of them. The others keep their value.
 */
function projectInflows({ asOfAt, inflows, unscheduledAssets }: VaultOutlook, investedAssets: bigint) {
  const unscheduled = BigInt(unscheduledAssets ?? 0); // an older API has no such field
  // A date that is overdue counts as paid now.
  const flows = inflows.map(({ dueAt, assets }) => ({ at: Math.max(+dueAt, +asOfAt), assets: BigInt(assets) }));
  const growth = 1 + (yearlyRate([{ at: +asOfAt, assets: unscheduled - investedAssets }, ...flows]) ?? 0);
  let later = { at: flows.at(-1)?.at ?? 0, worth: 0 };
  const fromLast = flows.toReversed().map(({ at, assets }) => {
    const worth = later.worth / growth ** ((later.at - at) / YEAR_SEC);
    later = { at, worth: worth + Number(assets) };
    return { at, assets, left: worth + Number(unscheduled) };
  });
  return fromLast.toReversed();
}

/** The end of the batch's hour, of a suspension, and of the steps that the batch needs. */
function findEarliestFill(vault: Vault, nowAt: bigint, isAdded: boolean): bigint {
  const isNew = isAdded || vault.fillableAt === null;
  const resumesAt = BigInt(vault.suspendedUntilAt ?? 0);
  const closesAt = max(resumesAt, isNew ? nowAt + BATCH_OPEN_SEC : BigInt(vault.fillableAt ?? 0));
  const { stepCount = 0, neededStepCount = 0, nextStepAt = null } = vault.steps ?? {};
  const leftCount = neededStepCount - (isNew ? 0 : stepCount);
  const firstStepAt = isNew || nextStepAt === null ? closesAt : max(resumesAt, BigInt(nextStepAt));
  return leftCount > 0 ? firstStepAt + BigInt(leftCount - 1) * BATCH_STEP_SEC : closesAt;
}
