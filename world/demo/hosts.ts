import type { Program } from "../../server/local.ts";
import type { Exporter } from "../exporter.ts";
import * as lots from "./lots.ts";
import type { Scene } from "./scene.ts";

// A simulated host is known by its key, so it goes on reporting when its lot gets another root, site or id. It keeps its
// own boards: one that was replaced no longer counts, and nothing simulates the new one.

export interface ReportingHost {
  readonly exporter: Exporter;
  readonly nodeId: bigint;
}

type Directory = Awaited<ReturnType<Program["directoryAt"]>>;

/** Returns a function that lists the simulated hosts, beyond the fleet, that have boards in the oracles' directory. */
export function watchHosts(scene: Scene, listOwnLotIds: () => readonly bigint[]) {
  const { registry } = scene.as(scene.cast.keeper);
  /** By lot and site. An exporter takes long to compute its counters again. */
  const known = new Map<string, lots.DemoHost[]>();

  const generateHosts = async (lot: Pick<lots.SeenLot, "lotId" | "siteId" | "gpuCount" | "tdpW">) => {
    // Hosts belong to the operator of the site, also after their lot was sold.
    const { operator } = await registry.sites(lot.siteId);
    if (operator !== scene.cast.operator.address) return [lots.visitorHost(scene, operator, Number(lot.tdpW))];
    if (lot.siteId !== lots.OWN_SITE_ID) return lots.deliveredHosts(scene, lot);
    const place = listOwnLotIds().indexOf(lot.lotId);
    return place < 0 ? [] : [lots.ownHost(scene, place)];
  };

  return async (directory: Directory): Promise<ReportingHost[]> => {
    const found = new Map<bigint, ReportingHost>();
    for (const { lot, siteId, devices } of directory.lots.values()) {
      if (devices.length === 0) continue;
      const key = `${lot.lotId} ${siteId}`;
      if (!known.get(key)?.length) known.set(key, await generateHosts({ ...lot, siteId }));
      for (const { exporter, keyHash } of known.get(key)!) {
        const nodeId = devices.find((one) => directory.nodes.get(one.nodeId)?.keyHash === keyHash)?.nodeId;
        if (nodeId !== undefined && !found.has(nodeId)) found.set(nodeId, { exporter, nodeId });
      }
    }
    return [...found.values()];
  };
}
