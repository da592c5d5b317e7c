import { createReadStream } from "node:fs";
import { dirname, resolve } from "node:path";

import { apiAt, printable } from "../../base/apiClient.ts";
import { Failure } from "../../base/failure.ts";
import { unreadableText } from "../../base/unreadable.ts";
import type { LotDetail, Summary } from "../../schemas/api.ts";
import type { Lease } from "../../schemas/leases.ts";
import { someOf } from "../../protocol/files/records.ts";
import type { Stop } from "../../protocol/losses.ts";
import { findTenant } from "../../protocol/sealed/tenants.ts";
import type { DeviceProof } from "../../protocol/telemetry/proof.ts";
import type { NodeRecord } from "../../schemas/registry.ts";
import { LEAST_HIDING_HOSTS } from "../../protocol/sealed/keys.ts";
import { identityAnchor } from "../../protocol/telemetry/identity.ts";
import { parseReading, type Reading } from "../../protocol/telemetry/reading.ts";
import { readDeviceList } from "../operator/deviceList.ts";

// Finds the nodes, the tenants and the readings that `rackbond seal` makes keys for. Nothing here sees a key.

export interface HostChoice {
  readonly hosts?: readonly string[];
  readonly devices?: string;
  readonly api?: string;
}

export const isId = (host: string) => /^[1-9][0-9]{0,17}$/.test(host);

/**
 * The nodes of the chosen hosts. "All" are all that the lot's operator ever registered, which includes those that left
 * the lot. The others do no harm, because a key opens only readings of its own lot.
 */
export async function nodesNamed(
  lotId: bigint,
  { hosts = ["all"], devices, api }: HostChoice,
  note: (line: string) => void,
): Promise<bigint[]> {
  if (api === undefined) {
    if (hosts.every(isId)) return hosts.map(BigInt);
    throw new Failure("Config_Missing", "the portal knows the lot's nodes: set --api, or give --hosts their node ids");
  }
  const portal = apiAt(api);
  const { operator } = await portal.request<LotDetail>("GET", `v1/lots/${lotId}`);
  const nodes = await portal.list<NodeRecord>("v1/nodes", "after", { operator });
  if (nodes.length === 0)
    throw new Failure("Config_Hosts", `the operator of lot ${lotId} has no nodes; give node ids, without --api`);
  if (nodes.filter((node) => node.lotId === String(lotId)).length < LEAST_HIDING_HOSTS)
    note(`warning: lot ${lotId} has fewer than ${LEAST_HIDING_HOSTS} hosts, so sealing hides little`);
  if (hosts.join() === "all") {
    note("the keys are for all nodes that the lot's present operator has registered until now");
    return nodes.map(({ nodeId }) => BigInt(nodeId));
  }
  const keyHashes = hosts.every(isId) ? undefined : await keyHashesIn(devices);
  return hosts.map((host) => {
    const keyHash = keyHashes?.get(host);
    const node = nodes.find((one) => (isId(host) ? one.nodeId === host : one.nodeKeyHash === keyHash));
    if (node !== undefined) return BigInt(node.nodeId);
    const why = isId(host) || keyHash !== undefined ? "is no node of the lot's operator" : `is not in ${devices}`;
    throw new Failure("Config_Hosts", `${printable(host)} ${why}; correct --hosts`);
  });
}

/** The lessee that has the lot throughout these months, by the portal, or else the stop for their keys. */
export async function readTenant(
  lotId: bigint,
  months: readonly string[],
  api: string | undefined,
): Promise<{ lessee?: string; stops: Stop[] }> {
  const stopFor = (why: string) => {
    const en = `A key opens whole months and cannot be taken back, so these keys may show the hours of other tenants. ${why}`;
    return { stops: [{ loss: "otherTenants" as const, en }] };
  };
  if (api === undefined) return stopFor(`Give --api, so that the leases of lot ${lotId} can be checked.`);
  const portal = apiAt(api);
  const { lastEpoch } = await portal.request<Summary>("GET", "v1/summary");
  const leases = await portal.list<Lease>("v1/leases", "after", { lot: String(lotId) });
  const { lessee, sharedMonths } = findTenant(months, leases, lastEpoch);
  if (lessee !== undefined) return { lessee, stops: [] };
  return stopFor(
    `Lot ${lotId} is not known to have one and the same lessee throughout ${someOf(sharedMonths)}. Name other months, or give single hours with rackbond seal reading.`,
  );
}

/** The hash of each host's node key, by hostname. */
async function keyHashesIn(file: string | undefined): Promise<Map<string, string>> {
  if (file === undefined)
    throw new Failure("Config_Missing", "hostnames are in the lot's list of GPUs: set --devices, or give node ids");
  const options = { folder: dirname(resolve(file)), columns: { model: "" } };
  const { hosts, faults } = await readDeviceList(createReadStream(file), options).catch((error: unknown) => {
    throw new Failure("Config_Devices", unreadableText(file, error));
  });
  const [fault] = faults;
  if (fault !== undefined) throw new Failure("Config_Devices", `${file}:${fault.line}: ${printable(fault.what)}`);
  return new Map(hosts.map(({ hostname, keyHash }) => [hostname, keyHash]));
}

/** The reported reading that has a GPU's hour. */
export async function readingOfGpu(api: string, gpu: string, epoch: bigint): Promise<Reading> {
  const anchor = identityAnchor(gpu);
  const { signed } = await apiAt(api).request<DeviceProof>("GET", `v1/epochs/${epoch}/devices/${anchor}/proof`);
  const reading = parseReading(signed.reading);
  if (reading.epoch !== epoch || !reading.devices.some(({ deviceId }) => deviceId === anchor))
    throw new Failure("Api_Failed", "the portal answered with the reading of another GPU or hour; check --api");
  return reading;
}
