import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { NO_USE } from "../../../server/readmodel/collateral/use.ts";
import { readLots, writeMonth, writeSpans } from "../../../server/readmodel/record/stored.ts";
import { openSums } from "../../../server/readmodel/record/sums.ts";
import { splitByMonth } from "../../../server/readmodel/record/table.ts";
import type { Store } from "../../../server/store/store.ts";

const YEAR = { fromEpoch: Date.UTC(2025, 0) / 3_600_000, toEpoch: Date.UTC(2026, 0) / 3_600_000 - 1 };

/** Stores a year of a lot's service record without any reports, in place of all other records. */
export async function writeYearOfRecord(store: Store, lotId: bigint, gpuCount: number): Promise<void> {
  await writeSpans(store.db, [{ lotId, ...YEAR }]);
  const names = Array.from({ length: gpuCount }, (_, place) => `SERIAL-${1e6 + place}`);
  const anchors = names.map(identityAnchor);
  for (const { month, fromEpoch, toEpoch } of splitByMonth(YEAR)) {
    const sec = (toEpoch + 1 - fromEpoch) * 3600;
    const use = { ...NO_USE, owedSec: sec, availableSec: sec, allocatedSec: sec, energyMJ: 400_000n * BigInt(sec) };
    const stay = { fromEpoch, priorEpoch: fromEpoch - 1, toEpoch, absences: [], absentHourCount: 0 };
    const sums = {
      fromAt: 1,
      listedAt: 1,
      use,
      siteMJ: 2n * use.energyMJ,
      outages: undefined,
      waitingSec: 0,
      firstWait: undefined,
      hosts: [],
      stay,
    };
    const gpus = new Map(
      names.map((name, place) => [anchors[place]!, { ...sums, name, deviceIndex: place, nodeId: String(place >> 3) }]),
    );
    const [lot] = await readLots(store.db, lotId);
    const added = { ...openSums(), gpus, fromEpoch, toEpoch, mark: "" };
    await store.transaction((tx) =>
      writeMonth(tx, { ...lot!, roots: [], gpuCount: BigInt(gpuCount) }, { month, added }),
    );
  }
  await store.db.query("analyze");
}
