import { parentPort } from "node:worker_threads";

import { openTimeShares } from "./timeShares.ts";
import { verifyInSteps, transferOf, type BatchJob, type RosterMessage } from "./verifierPool.ts";
import { ReadingVerifier } from "./verifyReading.ts";
import type { Roster } from "../chain/roster.ts";

// Checks batches of readings on a separate thread.

const rosters = new Map<number, { verifier: ReadingVerifier; roster: Roster }>();
const inTurns = openTimeShares();

parentPort!.on("message", (message: RosterMessage | BatchJob) => {
  if ("roster" in message) {
    rosters.set(message.rosterId, { verifier: new ReadingVerifier(message.roster), roster: message.roster });
    for (const past of [...rosters.keys()].slice(0, -message.keptCount)) rosters.delete(past);
    return;
  }
  const known = rosters.get(message.rosterId)!;
  // An error ends the thread, and the pool starts another.
  void inTurns(verifyInSteps(known.verifier, known.roster, message), message.sender).then((answer) =>
    parentPort!.postMessage(answer, transferOf(answer)),
  );
});
