import { setTimeout as sleep } from "node:timers/promises";

import { runToEnd } from "../../base/subprocess.ts";
import { plainLines } from "../printer.ts";

// Passes the alerts of `compute watch` to the buyer's program. Each stays queued until that program ends with 0.

export interface Alerts {
  add(line: string): void;
  /** Waits until the queue is empty. After the limit, no further try begins. */
  delivered(limitMs?: number): Promise<void>;
}

const LIMIT_SEC = 30;
const FIRST_RETRY_MS = 1_000;
const LAST_RETRY_MS = 30_000;

export function openAlerts(program: string | undefined): Alerts {
  const queue = new Set<string>();
  let [sending, untilMs] = [Promise.resolve(), Infinity];

  const deliver = async (command: readonly string[]) => {
    for (let waitMs = FIRST_RETRY_MS; queue.size > 0; waitMs = Math.min(2 * waitMs, LAST_RETRY_MS)) {
      // A line that the program refuses must not hold up the later ones.
      for (const line of queue) {
        if (performance.now() > untilMs) return;
        const { fault } = await runToEnd(command, { input: line, limitSec: LIMIT_SEC });
        if (fault === undefined) queue.delete(line);
        else process.stderr.write(plainLines([`the alert was not passed on: ${fault}`]));
      }
      if (queue.size > 0) await sleep(waitMs);
    }
  };

  return {
    add(line) {
      if (program === undefined) return;
      queue.add(line);
      sending = sending.then(() => deliver([program]));
    },
    async delivered(limitMs = Infinity) {
      untilMs = performance.now() + limitMs;
      await sending;
    },
  };
}
