import { openApart } from "../base/apart.ts";
import type { Clock } from "../base/clock.ts";
import type { Hex } from "../protocol/bytes.ts";
import type { KeyClaim } from "../protocol/sealed/handover.ts";
import { Refusal } from "../protocol/refusal.ts";
import type { Desk } from "./desk.ts";
import type { DeskJobs, DeskNote, DeskSettings } from "./deskThread.ts";

/** Opens a desk in a worker thread. A thread that dies is replaced, and continues from the database. */
export function openDeskApart(
  settings: DeskSettings,
  clock: Clock,
  onNote: (note: DeskNote) => void,
  signClaim: (claim: KeyClaim) => Promise<Hex>,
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
    propose: (head, configDigest, patienceMs) =>
      thread.run("propose", clock.now(), isSealingAllowed(), head, configDigest, patienceMs),
    async judge(report, head, configDigest) {
      const { verdict, reason } = await thread.run("judge", isSealingAllowed(), report, head, configDigest);
      return reason === undefined ? { verdict } : { verdict, reason: new Refusal(reason.code, reason.facts) };
    },
    close: () => thread.stop(),
  };
}
