import type { Contracts } from "../../protocol/contracts.ts";
import { filingAt } from "../../protocol/filingAt.ts";
import { PREVIEW_PATIENCE_MS } from "../../protocol/history.ts";
import { PRICINGS } from "../../protocol/lease.ts";
import { emptyMeter, subtractMeter, unpackMeter, type Meter } from "../../protocol/telemetry/meter.ts";
import { BPS } from "../../protocol/units.ts";
import { stopping } from "../risks.ts";

// Hourly rent is paid for allocated time, and only a pod, a job or a dedicated host allocates a GPU. So a lot whose GPUs
// work without any allocated time would earn nothing.

/** A week finds a lot that has been idle since its last work, and a day one that has just lost its labels. */
const WINDOW_HOUR_COUNTS = [24n, 168n];
/** Below this part of its available time, a lot's activity is that of drivers and health checks. */
const LEAST_ACTIVE_BPS = 100n;
const SLACK_BLOCK_COUNT = 32;

const WORDS = {
  unallocated: (lotId: bigint) => ({
    en: `Recent reports of lot ${lotId} show GPU activity but no allocated time, so an hourly lease would earn nothing. Its hosts write no pod or job label. Switch on the exporter's Kubernetes or job labels, or run the agent with --allocation dedicated. If that activity was only a burn-in, you can go on.`,
    ja: `ロット${lotId}の最近のレポートにはGPUの稼働がありますが、割当時間がないため、従量制のリースでは賃料が発生しません。ホストがPodやジョブのラベルを出力していません。エクスポーターのKubernetesラベルかジョブラベルを有効にするか、エージェントを--allocation dedicatedで実行してください。稼働がバーンインのみであれば、そのまま続行できます。`,
  }),
  unread: (lotId: bigint) => ({
    en: `The chain's node did not give the recent reports of lot ${lotId}, so it is not known whether the lot's work counts as allocated time. Without such time an hourly lease earns nothing. Try again, or use another node.`,
    ja: `チェーンのノードからロット${lotId}の最近のレポートを取得できず、稼働が割当時間として計上されているか確認できません。割当時間がなければ、従量制のリースでは賃料が発生しません。やり直すか、別のノードを使ってください。`,
  }),
};

/** A lease's terms, as a draft or the contract gives them. */
interface Letting {
  readonly lotId: bigint | string;
  readonly pricing: bigint | (typeof PRICINGS)[number];
}

/** Stops each hourly lease whose lot is active but never allocated. */
export async function listUnallocatedStops({ telemetry }: Contracts, leases: readonly Letting[]) {
  const filings = new Map<bigint, ReturnType<typeof filingAt>>();
  const readMeter = async (lotId: bigint, epoch: bigint): Promise<Meter> => {
    if (!filings.has(epoch)) filings.set(epoch, filingAt(telemetry, epoch, SLACK_BLOCK_COUNT, PREVIEW_PATIENCE_MS));
    const words = (await filings.get(epoch)!).meters.find((one) => one.lotId === lotId);
    return words === undefined ? emptyMeter(0n) : unpackMeter(words);
  };
  const isUnallocated = async (lotId: bigint): Promise<boolean> => {
    if ((await telemetry.firstEpoch(lotId)) === 0n) return false;
    const lastEpoch = await telemetry.lastEpoch();
    const newest = await readMeter(lotId, lastEpoch);
    if (newest.smActiveGpuSec === 0n) return false;
    for (const hourCount of WINDOW_HOUR_COUNTS) {
      const growth = subtractMeter(newest, await readMeter(lotId, lastEpoch - hourCount));
      if (growth.allocatedGpuSec > 0n) return false;
      if (growth.smActiveGpuSec * BPS > growth.availableGpuSec * LEAST_ACTIVE_BPS) return true;
    }
    return false;
  };

  const stops = [];
  for (const { lotId: given, pricing } of leases) {
    if ((typeof pricing === "bigint" ? PRICINGS[Number(pricing)] : pricing) === "TakeOrPay") continue;
    const lotId = BigInt(given);
    const found = await isUnallocated(lotId).catch(() => undefined);
    if (found !== false) stops.push(stopping("unallocated", WORDS[found ? "unallocated" : "unread"](lotId)));
  }
  return stops;
}
