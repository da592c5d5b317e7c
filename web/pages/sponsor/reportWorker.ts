import type { ReadingRules } from "../../../server/model/deal/reading.ts";
import type { CreditReport } from "../../../server/model/risk/reportData.ts";
import type { WorkerScope } from "../../workerScope.ts";

// Simulates a deal in a worker: its random paths take seconds, and the page must stay responsive.

/** The text of a deal file. That of a stored application comes with the rules by which it was submitted. */
export interface ReportRequest {
  readonly text: string;
  readonly rules: ReadingRules | undefined;
}

export type ReportReply = { readonly report: CreditReport } | { readonly failure: string };

const scope = globalThis as unknown as WorkerScope<ReportRequest, ReportReply>;

scope.onmessage = ({ data }) => {
  answer(data).catch((error: unknown) => scope.postMessage({ failure: String(error) }));
};

async function answer({ text, rules }: ReportRequest): Promise<void> {
  // At the top of the file, an import that waits for WebAssembly would make the worker miss the message.
  const { parseDeal } = await import("../../../server/model/dealFile.ts");
  const { creditReport } = await import("../../../server/model/risk/report.ts");
  const file: unknown = JSON.parse(text);
  scope.postMessage({ report: creditReport(parseDeal("deal", file, rules).content, { file, rules }) });
}
