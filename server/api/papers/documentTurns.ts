import { RetryLater } from "../../base/retryLater.ts";
import { openFairTurns, type InFairTurn } from "../turns.ts";

const MAX_WAITING_COUNT = 16;

/** A queue for documents that anyone may ask for. Each can take a tenth of a second of the main thread. */
export function openDocumentTurns(): InFairTurn {
  return openFairTurns(
    MAX_WAITING_COUNT,
    () => new RetryLater("Document_Busy", "the server is making other documents; try again in a moment", false, 1_000),
  );
}
