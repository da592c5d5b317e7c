// What the game remembers of a history beside the hardware and the leases. None of it comes from an appraisal.

export class FacilityRecord {
  /** Money in the facility that replaces collateral, or that nobody owed: at least this much is not rent. */
  capitalAssets = 0n;
  /** Rent that the group has paid since the last date. It secures nothing, because it can return to the group. */
  ownRentAssets = 0n;
  /** The money of later payment dates that earlier dates have spent. */
  spentAssets = 0n;
  /** The prices of sold lots that their operator has not got back. */
  soldAssets = 0n;
  standstillUntilAt = 0;
  /** What the schedule let the most senior class owe after each date that was run. */
  readonly schedule: { readonly dateAt: number; readonly assets: bigint }[] = [];
}

interface OpenInvoice {
  readonly leaseId: bigint;
  readonly periodIndex: bigint;
  /** The payee at the time of the invoice, who keeps the claim when the lot is sold. */
  readonly payee: bigint;
  readonly assets: bigint;
  readonly dueAt: number;
}

export class HistoryRecord {
  readonly facilities = [new FacilityRecord(), new FacilityRecord()];
  /** The lots that were put up for sale and are not sold, each with the index of its facility. */
  readonly offered = new Map<number, number>();
  /** What each offered lot was worth when it was put up, or when the honest buyer last found it too dear. */
  readonly inspected = new Map<number, bigint>();
  /** The leases whose lots were sold at an auction. */
  readonly sold = new Set<bigint>();
  /** The honest tenant pays no rent before this time. */
  tenantPaysAt = 0;
  /** The invoices that it has left open. */
  readonly unpaid: OpenInvoice[] = [];
  /** The start of the newest hour in which each market's GPUs were shown to work, by the market's index. */
  readonly aliveAt = new Map<number, number>();
  /** What each depositor was paid in a wind-up, by the market's id and the person. */
  readonly collected = new Map<string, bigint>();
}
