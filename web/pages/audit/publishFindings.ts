import { keccakText } from "../../../server/protocol/keccak.ts";
import { ApiProblem, tell } from "../../api/api.tsx";

/** How long the server is given to see the block of a new statement. */
const PATIENCE_MS = 120_000;
const RETRY_MS = 1_000;

/** Hands the text of a recorded statement to the server, which keeps and serves it. */
export async function publishFindings(text: string): Promise<void> {
  const untilMs = Date.now() + PATIENCE_MS;
  for (;;) {
    try {
      await tell("PUT", `/v1/findings/${keccakText(text)}`, { text });
      return;
    } catch (error) {
      const isEarly = error instanceof ApiProblem && error.code === "Findings_NotRecorded";
      if (!isEarly || Date.now() >= untilMs) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}
