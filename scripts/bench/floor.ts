import { createPublicKey } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";

import { openApart } from "../../server/base/apart.ts";
import { makeFleet, readingOfNode } from "../../server/cli/measure/fleet.ts";
import { DOMAIN, EPOCH } from "../../server/cli/measure/madeFleet.ts";
import { packSigned } from "../../server/protocol/telemetry/packed.ts";
import type { SignedReadingJson } from "../../server/protocol/telemetry/reading.ts";
import { ORACLE_HOST, postLine } from "./agents.ts";
import type { FloorJobs } from "./floorThread.ts";

// Measures the floor of an oracle's intake on this machine. Each reading comes on its own connection, as from an agent.

const [WARM_UP_COUNT, COUNTED_COUNT] = [4000, 3000];
/** About the pace of a million GPUs. */
const EVERY_MS = 5;

/** The processor time of a bare server for one reading, without PostgreSQL's. */
export async function floorSecOf(databaseUrl: string, boardsPerNode: number): Promise<number> {
  const fleet = makeFleet({ nodeCount: WARM_UP_COUNT + COUNTED_COUNT, boardsPerNode, lotCount: 8 });
  const nodes = fleet.keys.map((key, node) => ({
    pem: String(createPublicKey(key).export({ type: "spki", format: "pem" })),
    ...readingOfNode(fleet, DOMAIN, node, EPOCH),
  }));
  const thread = openApart<FloorJobs>(new URL("./floorThread.ts", import.meta.url), {
    data: undefined,
    onNote: () => undefined,
  });
  try {
    const port = await thread.run("listen", ORACLE_HOST, databaseUrl, nodes);
    const send = async (some: typeof nodes) => {
      const answers: Promise<string>[] = [];
      for (const { line } of some) {
        answers.push(postLine(port, Buffer.concat(packSigned(JSON.parse(line) as SignedReadingJson))));
        await sleep(EVERY_MS);
      }
      const refused = (await Promise.all(answers)).find((answer) => !answer.includes('"inserted"'));
      if (refused !== undefined) throw new Error(`the bare server did not store a reading: ${refused || "no answer"}`);
      return await thread.run("usedSec");
    };
    const warmSec = await send(nodes.slice(0, WARM_UP_COUNT));
    return ((await send(nodes.slice(WARM_UP_COUNT))) - warmSec) / COUNTED_COUNT;
  } finally {
    await thread.stop();
  }
}
