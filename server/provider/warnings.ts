import type { ApiClient } from "../base/apiClient.ts";
import type { BookAt } from "../chain/computeBook.ts";
import type { AllocationHour } from "../schemas/compute/allocation.ts";
import { utcText } from "../protocol/calendar.ts";
import { seriesName } from "../protocol/compute/book.ts";
import { firstDevicesIn } from "./readiness.ts";
import type { Host } from "./settings.ts";
import type { Booking } from "./tenants.ts";

// What a provider cannot mend, and tells its operator.

/** The series that name this provider and have devices that no listed host has, or the other way round. */
export function mismatchesOf({ book, nowAt }: BookAt, hosts: readonly Host[], address: string): string[] {
  return [...book.series.values()].flatMap((series) => {
    const { seriesId, terms, hosting, endAt } = series;
    // Anybody can name this provider in a series of another lot.
    const own = hosts.filter(({ lot }) => BigInt(lot) === terms.lotId);
    if (hosting === undefined || endAt <= nowAt || own.length === 0) return [];
    const gpuCount = Number(hosting.hostGpuCount);
    const firsts = new Set(own.filter(({ gpus }) => gpus === gpuCount).map(({ firstDevice }) => firstDevice));
    const all = firstDevicesIn(series);
    const lacking = all.filter((first) => !firsts.has(first));
    const name = `series ${seriesName(seriesId)}`;
    if (hosting.bastion.daemon !== address)
      return lacking.length === all.length
        ? []
        : [`${name} names another daemon than ${address}; see "compute bastion"`];
    if (lacking.length === 0) return [];
    return [`${name} sells a host of ${gpuCount} GPUs from GPU ${lacking[0]!} on, which the settings do not list`];
  });
}

/** A buyer who silences the agent has its hours refunded, and still computes. */
export function silenceText({ allocation }: Booking, hourAt: bigint | string): string {
  const what = `GPUs of allocation ${allocation.allocationId} were missing in the hour from ${utcText(hourAt)}`;
  return `${what}, and its buyer gets a refund; if the buyer has silenced the agent, set isClosed for its host`;
}

/** The hours of a booking that its buyer has proven missing. */
export function provenSilences(booking: Booking): string[] {
  return [...(booking.allocation.provenGpuSec?.keys() ?? [])].map((hourAt) => silenceText(booking, hourAt));
}

/** The newest hours of a booking that were measured as missing. A buyer may wait a day before it proves them. */
export async function measuredSilences(api: ApiClient, booking: Booking): Promise<string[]> {
  const path = `v1/compute/allocations/${booking.allocation.allocationId}/hours?limit=3`;
  const { items } = await api.request<{ items: AllocationHour[] }>("GET", path);
  return items
    .filter(({ missingGpuSec }) => Number(missingGpuSec) > 0)
    .map(({ hourAt }) => silenceText(booking, hourAt));
}
