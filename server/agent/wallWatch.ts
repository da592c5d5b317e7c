import { messageOf } from "../base/failure.ts";
import type { ReadingJson } from "../protocol/telemetry/reading.ts";
import { energyBoundMJ } from "../protocol/telemetry/rules.ts";
import { EPOCH_SEC } from "../protocol/units.ts";

/** What a sealed host logs in place of a fault, which may quote the meter. */
const WITHOUT_FIGURES = {
  read: "cannot read the wall meter. Try it with: rackbond agent check",
  hour: "the wall meter does not count in full. Try it with: rackbond agent check",
};

/** Tells the operator when the wall meter fails or does not count in full, once until that changes. */
export function watchWall(log: (line: string) => void, designW: () => Promise<bigint | undefined>, isSealing = false) {
  const told = new Map<string, string | undefined>();
  const tell = (what: "read" | "hour", found: string | undefined, mended: string) => {
    const fault = isSealing && found !== undefined ? WITHOUT_FIGURES[what] : found;
    if (told.get(what) !== fault) log(fault ?? mended);
    told.set(what, fault);
  };
  return {
    read(result: PromiseSettledResult<unknown>): void {
      const fault =
        result.status === "rejected" ? `cannot read the wall meter: ${messageOf(result.reason)}` : undefined;
      tell("read", fault, "the wall meter is read again");
    },

    async closed({ itEnergyStartMJ: start, itEnergyEndMJ: end, devices }: ReadingJson): Promise<void> {
      const fault =
        start === null || end === null
          ? "the wall meter is left out of the readings, and IT energy is estimated: it was not read for the whole hour, or shows less than the GPUs use. Try it with: rackbond agent check"
          : aboveBound(BigInt(end) - BigInt(start), await designW(), devices.length);
      tell("hour", fault, "the wall meter counts in full again");
    },
  };
}

/** Says so if an hour's energy at the wall is more than the oracles count for a host's boards. */
export function aboveBound(hourMJ: bigint, tdpW: bigint | undefined, boardCount: number): string | undefined {
  if (tdpW === undefined) return undefined;
  const boundMJ = energyBoundMJ(tdpW, BigInt(boardCount), EPOCH_SEC);
  if (hourMJ <= boundMJ) return undefined;
  return `the wall meter shows more than 1.6 times the GPUs' design power, so IT energy counts as ${boundMJ / EPOCH_SEC / 1000n} W; the GPUs' time and energy count in full`;
}
