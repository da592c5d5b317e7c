import { existsSync } from "node:fs";

import { Type, type Static } from "typebox";
import { Compile } from "typebox/compile";

import { replaceFileSync } from "../../base/disk.ts";
import { readSettingsFile } from "../../base/jsonFile.ts";
import { chainOf, type Placed } from "../../protocol/compute/allocations.ts";
import { rightOf } from "../../protocol/compute/rights.ts";
import { HOUR_SEC } from "../../protocol/units.ts";

// The record of a buyer's logins to an allocation, and the rule for when it complains.

const LoginsSchema = Type.Object({
  hasLoggedIn: Type.Boolean(),
  /** The GPU-seconds of the hosts that refused a login, by the start of their hour. */
  failedGpuSec: Type.Record(Type.String({ pattern: "^\\d+$" }), Type.Integer({ minimum: 0 })),
});
const FILE_SCHEMA = Compile(LoginsSchema);

export type Logins = Static<typeof LoginsSchema>;

const FIRST_PATIENCE_SEC = 600n;
const LATER_PATIENCE_SEC = 2n * HOUR_SEC;

export function readLogins(stem: string): Logins {
  const file = `${stem}.logins.json`;
  return existsSync(file) ? readSettingsFile(file, FILE_SCHEMA) : { hasLoggedIn: false, failedGpuSec: {} };
}

export function writeLogins(stem: string, logins: Logins): void {
  replaceFileSync(`${stem}.logins.json`, JSON.stringify(logins));
}

export function noteLogin(stem: string): void {
  const logins = readLogins(stem);
  if (!logins.hasLoggedIn) writeLogins(stem, { ...logins, hasLoggedIn: true });
}

/** Adds a time in which so many GPUs could not be reached. */
export function withFailure(logins: Logins, fromAt: bigint, untilAt: bigint, gpuCount: bigint): Logins {
  const failedGpuSec = { ...logins.failedGpuSec };
  for (let at = fromAt; at < untilAt;) {
    const hourAt = at - (at % HOUR_SEC);
    const endAt = hourAt + HOUR_SEC < untilAt ? hourAt + HOUR_SEC : untilAt;
    failedGpuSec[String(hourAt)] = (failedGpuSec[String(hourAt)] ?? 0) + Number((endAt - at) * gpuCount);
    at = endAt;
  }
  return { ...logins, failedGpuSec };
}

/**
 * Why a buyer who cannot log in should complain now; undefined if it should wait. Failures add up over the allocation,
 * so a seller cannot reset the count by letting the buyer in for a moment.
 */
export function complaintOf({ hasLoggedIn, failedGpuSec }: Logins, placed: Placed): string | undefined {
  const { allocation } = placed;
  const failures = Object.entries(failedGpuSec).map(([hourAt, gpuSec]) => [BigInt(hourAt), BigInt(gpuSec)] as const);
  if (!hasLoggedIn && allocation.previousId === undefined) {
    const waitedGpuSec = failures.reduce((sum, [, gpuSec]) => sum + gpuSec, 0n);
    return waitedGpuSec >= FIRST_PATIENCE_SEC * allocation.gpuCount ? "no first login for ten minutes" : undefined;
  }
  const unpaidGpuSec = failures.reduce((sum, [hourAt, gpuSec]) => {
    const provenGpuSec = allocation.provenGpuSec?.get(hourAt) ?? 0n;
    return gpuSec > provenGpuSec ? sum + gpuSec - provenGpuSec : sum;
  }, 0n);
  return unpaidGpuSec >= LATER_PATIENCE_SEC * allocation.gpuCount
    ? "two hours of failed logins that no proof refunds"
    : undefined;
}

/** Whether a stop would end an auction's right, also as an extension. That costs half of its hours. */
export function isAuctioned(placed: Placed): boolean {
  return chainOf(placed).some(({ allocation }) => rightOf(allocation.rightId).priceAssets === 0n);
}
