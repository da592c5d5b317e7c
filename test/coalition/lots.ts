import { COMMISSIONED_AT, UNIT } from "../contracts/capitalStage.ts";
import { at } from "../contracts/facilityWorld.ts";

// The lots whose hardware the game keeps a record of. Lots 5 and 6 serve only bonds and disputes (surety.ts).

export interface Lot {
  readonly costAssets: bigint;
  readonly commissionedAt: number;
  /** Whether the lot is of the model that has a curve and an index. */
  readonly isIndexed: boolean;
}

const lot = (cost: bigint, commissionedAt = COMMISSIONED_AT, isIndexed = true): Lot => ({
  costAssets: cost * UNIT,
  commissionedAt,
  isIndexed,
});

export const OLD_LOT = 7;
/** The lot whose value nobody knows. */
export const UNKNOWN_LOT = 8;

export const HARDWARE: ReadonlyMap<number, Lot> = new Map([
  [1, lot(750_000n)],
  [2, lot(500_000n)],
  [3, lot(625_000n)],
  [4, lot(500_000n)],
  [OLD_LOT, lot(1_000_000n, at("2023-06-01"))],
  [UNKNOWN_LOT, lot(250_000n, COMMISSIONED_AT, false)],
]);

export const ALL_LOTS = [...HARDWARE.keys()];
/** The lots that the sponsor has said it would pledge, for each facility. */
export const PLANNED_LOTS: readonly (readonly number[])[] = [[1, 2], [3]];
