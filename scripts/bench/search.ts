import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { keccakText } from "../../server/protocol/keccak.ts";
import { identityAnchor } from "../../server/protocol/telemetry/identity.ts";
import { identityLines } from "../../server/protocol/telemetry/identityTree.ts";
import { findBoards, type RootRow } from "../../server/readmodel/registry/boardSearch.ts";
import { openIdentityIndex, type IdentityIndex } from "../../server/readmodel/registry/identityIndex.ts";
import { openFiles } from "../../server/store/files.ts";
import { rowOf, type Row } from "./rows.ts";

// What strangers' lists cost the search for an honest GPU, in processor time and without the database.

const [LONG_COUNT, LONG_GPU_COUNT] = [10, 1 << 18];
const [SHORT_COUNT, SHORT_GPU_COUNT] = [2_000, 8];
const [MOST_MS, MOST_ROOT_MS] = [100, 0.1];
const RUN_COUNT = 7;

const nameGpu = (list: number, place: number) => `SERIAL-${list}-${place}`;

async function countMs(work: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

export async function searchRows(log: (line: string) => void): Promise<Row[]> {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-search-"));
  try {
    const files = await openFiles(folder);
    const open = () => openIdentityIndex(files, join(folder, "search"));
    const running = open();
    const roots: RootRow[] = [];

    /** Publishes and indexes lists, and returns the processor time of one index. */
    const publish = async (listCount: number, gpuCount: number, attestedCount = 0) => {
      let indexMs = 0;
      for (let count = 0; count < listCount; count++) {
        const [list, identityRoot] = [roots.length, keccakText(`list ${roots.length}`)];
        const devices = Array.from({ length: gpuCount }, (_, place) => ({ name: nameGpu(list, place), nodeId: 1n }));
        await files.put("identities", identityRoot, identityLines(devices));
        roots.push({ lotId: BigInt(list), identityRoot, fromAt: 1n, untilAt: null, isRetired: false, attestedCount });
        indexMs += await countMs(() => running.prepare(identityRoot, attestedCount));
      }
      return indexMs / listCount;
    };

    const timeSearch = async (indexOf: () => IdentityIndex) => {
      const times = [];
      for (let run = 0; run < RUN_COUNT; run++) {
        const search = async () => {
          const { places, unknownRoots } = await findBoards(indexOf(), roots, identityAnchor(nameGpu(0, run)));
          if (places.length !== 1 || unknownRoots.length > 0) throw new Error("the search has left out a list");
        };
        times.push(await countMs(search));
      }
      return times.sort((a, b) => a - b)[RUN_COUNT >> 1]!;
    };
    const timeBoth = async () => [await timeSearch(() => running), await timeSearch(open)];

    await publish(1, SHORT_GPU_COUNT, SHORT_GPU_COUNT);
    log(`a list of ${LONG_GPU_COUNT} GPUs is indexed in ${Math.round(await publish(LONG_COUNT, LONG_GPU_COUNT))} ms`);
    const long = await timeBoth();
    await publish(SHORT_COUNT, SHORT_GPU_COUNT);
    const all = await timeBoth();
    return ["", ", after a restart"].flatMap((when, place) => [
      rowOf({ name: `search, ten long lists${when}`, unit: "ms", value: +long[place]!.toFixed(1), target: MOST_MS }),
      rowOf({
        name: `search, each further root${when}`,
        unit: "ms",
        value: +((all[place]! - long[place]!) / SHORT_COUNT).toFixed(3),
        target: MOST_ROOT_MS,
      }),
    ]);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
