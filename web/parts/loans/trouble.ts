import type { Facility } from "../../../server/schemas/api.ts";
import type { Lease } from "../../../server/schemas/leases.ts";

// What a depositor must hear at once. A market winds up only months after these signs.

/** The lots whose lessee is in default, by their facility. Null if its leases could not be read. */
export type Defaults = ReadonlyMap<string, readonly string[] | null>;

/** The pledged lots whose newest lease is in default. `leases` are in the order in which they were opened. */
export function listDefaultedLots(
  { lotIds }: Pick<Facility, "lotIds">,
  leases: readonly Pick<Lease, "lotId" | "state" | "isInDefault">[],
): string[] {
  const newest = new Map(leases.map((lease) => [lease.lotId, lease]));
  return lotIds.filter((lotId) => newest.get(lotId)?.isInDefault === true || newest.get(lotId)?.state === "Defaulted");
}

/** The worst sign of a loss in the facility behind a deposit. */
export function findDepositAlarm(
  { address, state, breaches, arrears }: Pick<Facility, "address" | "state" | "breaches" | "arrears">,
  defaults: Defaults,
) {
  if (state === "Closed") return undefined;
  const lotIds = defaults.get(address);
  if (lotIds?.length) return "defaulted";
  if (arrears !== null) return "arrears";
  if (breaches.length > 0 || state === "CashTrap") return "breach";
  return lotIds === null ? "unchecked" : undefined;
}

export type DepositAlarm = NonNullable<ReturnType<typeof findDepositAlarm>>;
