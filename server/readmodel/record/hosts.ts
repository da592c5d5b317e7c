import type { Hex } from "../../protocol/bytes.ts";
import { MAX_DEVICES } from "../../protocol/telemetry/reading.ts";
import type { LotRecord } from "../../schemas/record.ts";
import type { GpuSums, HostSums } from "./sums.ts";

// The hosts of a service record. Downtime belongs to the host that the hour's list names, and a wait to none.

const SHOWN_HOST_COUNT = 6;

interface RankedGpu {
  readonly deviceId: Hex;
  readonly sums: GpuSums;
  readonly isWorst: boolean;
}

interface HostedGpu extends HostSums {
  readonly gpu: RankedGpu;
}

/** A GPU is in its last host, and in each earlier one in which it served or was down. */
function listPlaces(gpu: RankedGpu): HostedGpu[] {
  const { nodeId, deviceIndex, hosts } = gpu.sums;
  const { downSec = 0, outages } = hosts.find((host) => host.nodeId === nodeId) ?? {};
  const former = hosts.filter((host) => host.nodeId !== nodeId).map((host) => ({ ...host, gpu }));
  return [...former, { nodeId, deviceIndex, downSec, outages, gpu }];
}

export function describeHosts(gpus: readonly RankedGpu[]): Pick<LotRecord, "hostCount" | "hosts"> {
  const hosts = [...Map.groupBy(gpus.flatMap(listPlaces), ({ nodeId }) => nodeId)]
    .map(([nodeId, own]) => ({ nodeId, own, downSec: own.reduce((sum, { downSec }) => sum + downSec, 0) }))
    .sort((a, b) => b.downSec - a.downSec || Number(BigInt(a.nodeId) - BigInt(b.nodeId)));
  return {
    hostCount: hosts.length,
    hosts: hosts.slice(0, SHOWN_HOST_COUNT).map(({ nodeId, own, downSec }) => {
      const lives = new Set(own.map((one) => [one.downSec, one.outages?.longest.fromEpoch].join()));
      own.sort((a, b) => a.deviceIndex - b.deviceIndex || (a.gpu.deviceId < b.gpu.deviceId ? -1 : 1));
      return {
        nodeId,
        downSec: String(downSec),
        longestOutageHourCount: own.reduce((most, { outages }) => Math.max(most, outages?.longest.hourCount ?? 0), 0),
        isDownTogether: own.length > 1 && lives.size === 1 && own[0]!.outages !== undefined,
        gpus: own.slice(0, MAX_DEVICES).map(({ gpu, ...here }) => ({
          deviceId: gpu.deviceId,
          deviceIndex: here.deviceIndex,
          downSec: String(here.downSec),
          hasOutage: here.outages !== undefined,
          isWorst: gpu.isWorst && here.outages !== undefined,
          ...(gpu.sums.nodeId !== nodeId && { movedToNodeId: gpu.sums.nodeId }),
        })),
      };
    }),
  };
}
