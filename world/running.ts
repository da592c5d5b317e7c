import { setTimeout as sleep } from "node:timers/promises";

import { messageOf } from "../server/base/failure.ts";
import { HOUR_SEC } from "../server/protocol/seconds.ts";
import type { Hour, Job } from "./job.ts";

// Lets a job's time pass: by its clock or by a factor, with the demo's parties acting in between.

export interface Running {
  /** Simulated seconds in a real second, at most; 0 is as fast as it goes. */
  readonly factor: number;
  readonly isOver: () => boolean;
  readonly onHour: (hour: Hour) => void;
  /** Called when the world has caught up with its clock. */
  readonly onSteady: () => void;
  readonly say: (text: string) => void;
}

const LOOK_MS = 200;
/** Ethereum's block time. */
const BLOCK_MS = 12_000;
const ANSWER_MS = 4_000;

export async function letRun(job: Job, { factor, isOver, onHour, onSteady, say }: Running): Promise<void> {
  const { clock, demo, program } = job;
  let [hourMs, blockMs, answerMs] = [0, 0, Date.now()];
  let isSteady = false;
  let complaint = "";
  const complain = (error: unknown) => {
    if (messageOf(error) !== complaint) say(`demo: ${messageOf(error)}`);
    complaint = messageOf(error);
  };

  while (!isOver()) {
    const isDue = clock?.isDue((Number(program.nextEpoch()) + 1) * HOUR_SEC) ?? true;
    const waitMs = factor === 0 ? 0 : hourMs + (HOUR_SEC * 1000) / factor - Date.now();
    if (isDue && waitMs <= 0) {
      hourMs = Date.now();
      const hour = await job.passInBulk(job.bulkUntilAt());
      if (hour.isBulk) answerMs = 0; // the parties act at least once a day
      onHour(hour);
    } else if (isDue || clock === undefined) {
      await sleep(Math.min(waitMs, LOOK_MS));
    } else if (!isSteady || Date.now() >= blockMs + BLOCK_MS) {
      blockMs = Date.now();
      await job.tick(clock.nowAt());
      if (!isSteady) onSteady();
      isSteady = true;
    } else await sleep(LOOK_MS);

    if (Date.now() >= answerMs + ANSWER_MS) {
      await demo?.answer().catch(complain);
      answerMs = Date.now();
    }
  }
}
