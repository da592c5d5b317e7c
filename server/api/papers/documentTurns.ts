import { openApart, type Apart } from "../../base/apart.ts";
import { RetryLater } from "../../base/retryLater.ts";
import type { Api } from "../http.ts";
import { openFairTurns, type InFairTurn } from "../turns.ts";
import type { DocumentJobs } from "./documentsThread.ts";

const MAX_WAITING_COUNT = 16;

/** A queue for documents that anyone may ask for. Each can take a tenth of a second. */
export function openDocumentTurns(): InFairTurn {
  return openFairTurns(
    MAX_WAITING_COUNT,
    () => new RetryLater("Document_Busy", "the server is making other documents; try again in a moment", false, 1_000),
  );
}

/** The thread in which documents are laid out. */
export type Documents = Apart<DocumentJobs>;

export function openDocuments(app: Api): Documents {
  const thread = openApart<DocumentJobs>(new URL("./documentsThread.ts", import.meta.url));
  app.addHook("onClose", () => thread.stop());
  return thread;
}
