import { proveLotHour } from "./lotHour.ts";
import { OPENED_COLUMNS, openedRows } from "./openedFigures.ts";
import type { Hex } from "../protocol/bytes.ts";
import { readKeyFile } from "../protocol/sealed/keyFile.ts";
import { readingDomain } from "../protocol/telemetry/reading.ts";

// rackbond-client/verify. The build puts all that it imports into one file, so its types name nothing outside.

type Whole = bigint | number | string;

/** A report, as `getEpoch` gives it. */
export interface Report {
  readonly epoch: Whole;
  readonly dataHash: string;
  readonly methodologyHash: string;
  readonly devicesReportingCount: Whole;
  readonly meters: readonly { lotId: Whole; tdpW: Whole; timeWord: string; energyWord: string; resourceWord: string }[];
}

export interface LotHourQuestion {
  readonly chainId: Whole;
  /** The address of the contract Telemetry. */
  readonly telemetry: string;
  readonly lotId: Whole;
  /** The site where the lot was at the end of the hour. */
  readonly siteId: Whole;
  readonly report: Report;
  /** The newest report before it; null for the first of all. */
  readonly before: Report | null;
  /** Fetches a published file. */
  readonly file: (kind: "readings" | "methodologies", hash: string) => Promise<Response>;
  /** The registered nodes. A reading of any other node fails the step `signatures`. */
  readonly nodes: readonly { nodeId: Whole; publicX: string; publicY: string }[];
  /** The bytes of a file of viewing keys. They are sent nowhere. */
  readonly keyFile?: Uint8Array;
}

export interface LotHourAnswer {
  readonly verdict: "proven" | "broken";
  /** An open step was not checked. */
  readonly steps: readonly { name: string; state: "passed" | "failed" | "open"; refusal?: Error & { code: string } }[];
  readonly hostCount: number;
  readonly sealedCount: number;
  /** The totals of the sealed hosts. `cappedE4MJ` is the oracles' word unless the step `totals` passed. */
  readonly totals?: Readonly<Record<string, bigint>> | undefined;
  /** What the hour added to each counter of the meter. */
  readonly growth?: Readonly<Record<string, bigint>> | undefined;
  /** The figures of each board that the keys opened. */
  readonly opened: readonly Readonly<Record<string, string>>[];
}

/** Verifies a lot's meter in one hour from the published files, and the hidden figures that the keys cover. */
export async function verifyLotHour(question: LotHourQuestion): Promise<LotHourAnswer> {
  const { chainId, telemetry, file, nodes, keyFile } = question;
  if ((nodes as unknown) === undefined)
    throw new TypeError("nodes is missing; give the registered nodes, as listNodes has them");
  const points = new Map(
    nodes.map((node) => [BigInt(node.nodeId), { x: node.publicX as Hex, y: node.publicY as Hex }]),
  );
  const { opened, growth, ...proven } = await proveLotHour({
    ...question,
    domain: readingDomain(BigInt(chainId), telemetry),
    file: async (kind, hash) => piecesOf(await file(kind, hash)),
    nodeKey: (nodeId) => points.get(nodeId),
    keys: keyFile && readKeyFile(keyFile),
  });
  const named = (row: string[]) => Object.fromEntries(OPENED_COLUMNS.map((name, at) => [name, row[at]!]));
  return { ...proven, growth: growth && { ...growth }, opened: opened.flatMap(openedRows).map(named) };
}

/** Not every browser can iterate over a stream. */
async function* piecesOf({ ok, status, url, body }: Response): AsyncGenerator<Uint8Array> {
  if (!ok || body === null) throw new Error(`${url} answers with status ${status}; ask another oracle for the file`);
  const reader = body.getReader();
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value as Uint8Array;
  } finally {
    await reader.cancel();
  }
}
