import type { EpochDetail, LotDetail } from "../../../../server/schemas/api.ts";
import type { ViewingKeys } from "../../../../server/protocol/sealed/keys.ts";
import { readingDomain } from "../../../../server/protocol/telemetry/reading.ts";
import { fetchAnswer } from "../../../api/api.tsx";
import type { Eip1193Provider } from "../../../wallet/eip1193.ts";
import { found } from "../evidence.ts";
import type { CheckedMeter, MeterQuestion, MeterReply } from "./meterWorker.ts";

export interface MeterCheck {
  readonly lot: LotDetail;
  readonly epoch: string;
  readonly keys: ViewingKeys | undefined;
  /** With a wallet, the reports and the nodes' keys come from the chain instead of the API. */
  readonly wallet: Eip1193Provider | undefined;
}

export type MeterResult = CheckedMeter & { readonly isFinal: boolean };

/** Checks a lot's meter in one hour; null if no report of that hour has the lot. */
export async function checkMeter(
  { lot, epoch, keys, wallet }: MeterCheck,
  signal: AbortSignal,
): Promise<MeterResult | null> {
  const { lotId } = lot;
  const detail = await found(fetchAnswer("/v1/epochs/:epoch", { params: { epoch } }));
  if (!detail?.report?.meters.some((meter) => meter.lotId === lotId)) return null;
  const [{ chainId, startBlock, addresses }, earlier] = await Promise.all([
    fetchAnswer("/v1/deployment"),
    reportedBefore(epoch),
  ]);
  // The lot may have moved since.
  const { siteId = lot.siteId } = await fetchAnswer("/v1/epochs/:epoch/lots/:lotId", { params: { epoch, lotId } });
  const { isFinal, ...facts } =
    wallet === undefined
      ? { report: detail.report, before: earlier?.report ?? null, isFinal: detail.state === "Final" }
      : await (
          await import("../chainEvidence.ts")
        ).reportsOfChain(wallet, { chainId, startBlock, ...addresses }, { ...detail, epoch }, earlier);
  const domain = readingDomain(BigInt(chainId), addresses.telemetry);
  return { ...(await inWorker({ lotId, siteId, domain, keys, ...facts }, signal)), isFinal };
}

/** The newest epoch before this one that was not skipped. */
async function reportedBefore(before: string): Promise<EpochDetail | undefined> {
  const { items, next } = await fetchAnswer("/v1/epochs", { query: { before } });
  const epoch = items.find(({ state }) => state !== "Skipped")?.epoch;
  if (epoch !== undefined) return await fetchAnswer("/v1/epochs/:epoch", { params: { epoch } });
  return next === null ? undefined : await reportedBefore(next);
}

function inWorker(question: MeterQuestion, signal: AbortSignal): Promise<CheckedMeter> {
  signal.throwIfAborted();
  const worker = new Worker(new URL("./meterWorker.ts", import.meta.url), { type: "module" });
  return new Promise<CheckedMeter>((resolve, reject) => {
    signal.addEventListener("abort", () => reject(new Error("the check was cancelled")));
    worker.onerror = () => reject(new Error("the check could not be started; reload the page"));
    worker.onmessage = ({ data }: MessageEvent<MeterReply>) =>
      "failure" in data ? reject(new Error(data.failure)) : resolve(data);
    worker.postMessage(question);
  }).finally(() => worker.terminate());
}
