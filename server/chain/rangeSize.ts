// How many blocks a service takes in one request for logs. Services allow 5, 10, 500, 10,000 or any number, and few say
// so beforehand.

/** The size of the next range. It follows what the service takes and refuses. */
export interface RangeSize {
  count(): bigint;
  /** Notes that the service accepted a range. The size then grows towards the smallest one that was refused. */
  taken(count: bigint): void;
  /** Notes that the service refused a range. `proposed` is the size that it named instead, if it named one. */
  refused(count: bigint, proposed?: bigint): void;
  /** Forgets all refusals. */
  reset(): void;
}

const FIRST_COUNT = 10_000n;
/** A node without a limit gives five years of a fast chain in some dozen ranges. */
const MOST_COUNT = 1_000_000_000n;
/** After this many ranges a refused size is tried again, because the refusal may have concerned one crowded range. */
const FORGET_COUNT = 100;

export function openRangeSize(): RangeSize {
  let size = FIRST_COUNT;
  let refusedCount = MOST_COUNT + 1n;
  let takenCount = 0;
  return {
    count: () => size,
    taken(count) {
      if (count < size) return; // a short final range says nothing about the limit
      if (++takenCount === FORGET_COUNT) {
        refusedCount = MOST_COUNT + 1n;
        takenCount = 0;
      }
      size = 2n * size < refusedCount ? 2n * size : (size + refusedCount) / 2n;
    },
    refused(count, proposed) {
      takenCount = 0;
      const isProposed = proposed !== undefined && proposed < count;
      size = isProposed ? proposed : count > 1n ? count / 2n : 1n;
      refusedCount = isProposed ? proposed + 1n : count;
    },
    reset() {
      size = FIRST_COUNT;
      refusedCount = MOST_COUNT + 1n;
      takenCount = 0;
    },
  };
}
