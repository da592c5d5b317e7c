import { openApart, type Apart } from "../base/apart.ts";
import type { Clock } from "../base/clock.ts";
import { Refusal } from "../protocol/refusal.ts";
import type { Desk } from "./desk.ts";
import type { DeskClaim, DeskJobs, DeskNote, DeskSettings } from "./deskThread.ts";
import type { PeerPlace } from "./peerBook.ts";

/** Opens a desk in a worker thread. A thread that dies is replaced, and continues from the database. */
export function openDeskApart(
  settings: DeskSettings,
  clock: Clock,
  onNote: (note: DeskNote) => void,
  signClaim: (claim: DeskClaim) => Promise<string>,
  isSealingAllowed: () => boolean,
  places: () => readonly PeerPlace[],
): Desk {
  const thread = openApart<DeskJobs>(new URL("./deskThread.ts", import.meta.url), {
    data: settings,
    onNote,
    onQuestion: signClaim,
  });
  // The places go before each job, because the thread may be a new one. If it ends, the job fails too.
  const run: Apart<DeskJobs>["run"] = (name, ...args) => {
    thread.run("setPlaces", places()).catch(() => undefined);
    return thread.run(name, ...args);
  };
  return {
    follow: (head) => run("follow", head),
    hold: (report) => run("hold", report),
    deviceCount: (epoch) => run("deviceCount", epoch),
    areForeign: (epoch, readings) => run("areForeign", epoch, readings),
    propose: (...args) => run("propose", clock.now(), isSealingAllowed(), ...args),
    async judge(...args) {
      const { verdict, reason } = await run("judge", isSealingAllowed(), ...args);
      return reason === undefined ? { verdict } : { verdict, reason: new Refusal(reason.code, reason.facts) };
    },
    close: () => thread.stop(),
  };
}
