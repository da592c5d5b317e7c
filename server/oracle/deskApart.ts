import { openApart } from "../base/apart.ts";
import type { Clock } from "../base/clock.ts";
import { Refusal } from "../protocol/refusal.ts";
import type { Desk } from "./desk.ts";
import type { DeskClaim, DeskJobs, DeskNote, DeskSettings } from "./deskThread.ts";

/** Opens a desk in a worker thread. A thread that dies is replaced, and continues from the database. */
export function openDeskApart(
  settings: DeskSettings,
  clock: Clock,
  onNote: (note: DeskNote) => void,
  signClaim: (claim: DeskClaim) => Promise<string>,
  isSealingAllowed: () => boolean,
): Desk {
  const thread = openApart<DeskJobs>(new URL("./deskThread.ts", import.meta.url), {
    data: settings,
    onNote,
    onQuestion: signClaim,
  });
  return {
    follow: (head) => thread.run("follow", head),
    hold: (report) => thread.run("hold", report),
    deviceCount: (epoch) => thread.run("deviceCount", epoch),
    areForeign: (epoch, readings) => thread.run("areForeign", epoch, readings),
    propose: (...args) => thread.run("propose", clock.now(), isSealingAllowed(), ...args),
    async judge(...args) {
      const { verdict, reason } = await thread.run("judge", isSealingAllowed(), ...args);
      return reason === undefined ? { verdict } : { verdict, reason: new Refusal(reason.code, reason.facts) };
    },
    close: () => thread.stop(),
  };
}
