import { id, ZeroAddress } from "ethers";

import { withMachine } from "../../server/protocol/compute/machine.ts";
import { interfacesOf, send } from "../../server/protocol/contracts.ts";
import { DAY_SEC, HOUR_SEC } from "../../server/protocol/seconds.ts";
import { headAt } from "../blockTime.ts";
import { COUNTRY } from "../facility.ts";
import { HOST_GPU_COUNT, type Bastion } from "./bastion.ts";
import type { SeenLot } from "./lots.ts";
import type { Scene } from "./scene.ts";

// The simulated operator keeps GPU-hours on offer. No public offer has these terms: assumed.

const WINDOW_SEC = 28 * DAY_SEC;
/** The next series is issued while the week that can be bought is still within the last one. */
const RENEW_SEC = 8 * DAY_SEC;
const UNITS_PER_CENT = 10_000n;
const INFINIBAND = 2;
const SERVICE = {
  availabilityBps: 9_900,
  flexibilityBps: 2_000,
  refundCapBps: 15_000,
  penaltyBps: 1_000,
  noticeSec: DAY_SEC,
  maintenanceCount: 2,
  maintenanceSec: 4 * HOUR_SEC,
};
const MACHINE = { cpu: "28 cores (simulated)", memory: "512 GB", disk: "7 TB NVMe", driver: "570.86.15", cuda: "12.8" };
/** Power costs $45 a MWh, and $90 in the late afternoon of Texas. */
const CENTS_PER_MWH = Array.from({ length: 24 }, (_, hour) => (hour >= 21 ? 9_000 : 4_500));

/** Whether a lot has hosted series, or will get some. */
export async function needsBastion({ as, cast, takesNewBusiness }: Scene, { lotId }: SeenLot): Promise<boolean> {
  if (takesNewBusiness) return true;
  const { compute } = as(cast.operator);
  if (compute === undefined) return false;
  const last = (await compute.queryFilter(compute.filters.SeriesIssued(undefined, lotId))).at(-1);
  return last !== undefined && (await compute.queryFilter(compute.filters.BastionSet(last.args.seriesId))).length > 0;
}

/** Gives a lot's hosted series this run's bastion. Each start of the sshd has another port and key. */
export async function moveBastion(scene: Scene, { lotId }: SeenLot, { endpoint, hostKey }: Bastion): Promise<void> {
  const compute = scene.as(scene.cast.operator).compute!;
  const nowAt = await headAt(scene.provider);
  for (const { args } of await compute.queryFilter(compute.filters.SeriesIssued(undefined, lotId))) {
    if (args.terms.untilAt <= nowAt) continue;
    const named = (await compute.queryFilter(compute.filters.BastionSet(args.seriesId))).at(-1)?.args.bastion;
    if (named !== undefined && !named.hostKey.startsWith(hostKey))
      await send(
        compute.setBastion(args.seriesId, { endpoint, hostKey: withMachine(hostKey, MACHINE), daemon: ZeroAddress }),
      );
  }
}

/** Issues the next series on a lot, if the last one ends soon. */
export async function offerHours(scene: Scene, { lotId, gpuCount }: SeenLot, bastion: Bastion): Promise<void> {
  const { cast, addresses, model } = scene;
  const compute = scene.as(cast.operator).compute!;
  const nowAt = Math.max(scene.startAt, await headAt(scene.provider));
  const issued = await compute.queryFilter(compute.filters.SeriesIssued(undefined, lotId));
  const lastUntilAt = Number(issued.at(-1)?.args.terms.untilAt ?? 0n);
  if (lastUntilAt > nowAt + RENEW_SEC) return;
  const fromAt = Math.max(lastUntilAt, nowAt - (nowAt % DAY_SEC));
  const listAssets = BigInt(model.rateCents) * UNITS_PER_CENT;
  const terms = {
    lotId,
    seller: cast.operator.address,
    firstDeviceIndex: 0,
    gpuCount,
    fromAt,
    untilAt: fromAt + WINDOW_SEC,
    country: COUNTRY,
    minEvidenceClass: 2,
    interconnect: INFINIBAND,
    modelId: id(model.name),
    asset: addresses.asset,
    service: SERVICE,
    pricing: { startAssets: (listAssets * 5n) / 4n, capAssets: 3n * listAssets, targetBps: 7_000, stepBps: 100 },
    forward: { gpuCount: 0, closesAt: 0 },
  };
  const floor = { minAssets: listAssets, centsPerMWh: CENTS_PER_MWH };
  const named = { endpoint: bastion.endpoint, hostKey: withMachine(bastion.hostKey, MACHINE), daemon: ZeroAddress };
  const hosting = { hostGpuCount: HOST_GPU_COUNT, hasBuyerList: false, bastion: named, buyers: [] };
  await send(compute.issueHosted(terms, floor, 0, hosting));
}

/** Returns a function that says whether anybody has used hours or placed a standing order so far. */
export function watchBuyers({ provider, addresses }: Scene): () => Promise<boolean> {
  const { compute } = interfacesOf(addresses);
  const topics = [(["Allocated", "OrderPlaced"] as const).map((name) => compute.getEvent(name).topicHash)];
  let [fromBlock, isSeen] = [0, false];
  return async () => {
    if (isSeen || addresses.compute === undefined) return isSeen;
    const toBlock = await provider.getBlockNumber();
    isSeen = (await provider.getLogs({ address: addresses.compute, topics, fromBlock, toBlock })).length > 0;
    fromBlock = toBlock;
    return isSeen;
  };
}
