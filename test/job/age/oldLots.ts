import { createECDH } from "node:crypto";

import { Wallet, encodeBytes32String, id, toQuantity, type Interface } from "ethers";

import { askChain } from "../../../scripts/chaos/pace.ts";
import type { AgedNode } from "../../../scripts/rehearse/agedNode.ts";
import { INVENTORY_DAYS } from "../../../server/audit/inventory.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { identityAnchor, nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { identityLines, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import type { Files } from "../../../server/store/files.ts";
import { COUNTRY } from "../../../world/facility.ts";
import { GPU_COUNT, MODEL } from "../pilot/network.ts";

// The lots of other operators. They are registered at even intervals over the chain's whole age, each with one host. An
// auditor attests each a day later, and renews that a week before it expires.

const LOTS_PER_OPERATOR = 10;
const VALID_SEC = INVENTORY_DAYS * DAY_SEC;
const RENEWAL_SEC = VALID_SEC - 7 * DAY_SEC;
const COST_ASSETS = 240_000n * 10n ** 6n;

interface Past {
  readonly url: string;
  readonly aged: AgedNode;
  readonly files: Files;
  readonly registry: string;
  readonly auditor: string;
  readonly fromAt: number;
  readonly toAt: number;
}

/** A host with its GPUs, which depend only on its name. */
export function hostNamed(name: string) {
  const key = createECDH("prime256v1");
  key.setPrivateKey(id(name).slice(2), "hex");
  const point = key.getPublicKey("hex");
  const uuids = Array.from({ length: GPU_COUNT }, (_, index) =>
    id(`${name} ${index}`).replace(/^0x(.{8})(.{4})(.{4})(.{4})(.{12}).*/, "GPU-$1-$2-$3-$4-$5"),
  );
  const rows = uuids.map((uuid) => `${uuid},${name},0x${point.slice(2)}\n`);
  const [x, y] = [`0x${point.slice(2, 66)}`, `0x${point.slice(66)}`] as [Hex, Hex];
  return { x, y, uuids, csv: `uuid,hostname,node_point\n${rows.join("")}` };
}

/** Lets the time pass with these lots. */
export async function addOldLots(past: Past, lotCount: number): Promise<void> {
  const { url, aged, files, registry, auditor, fromAt, toAt } = past;
  const abi: Interface = INTERFACES.registry;
  const planned: { at: number; from: string; data: string }[] = [];
  const plan = (at: number, from: string, name: string, values: unknown[]) =>
    planned.push({ at, from, data: abi.encodeFunctionData(name, values) });

  for (let index = 0; index < lotCount; index++) {
    const [lotId, siteId] = [index + 1, 1 + Math.floor(index / LOTS_PER_OPERATOR)];
    const operator = new Wallet(id(`old operator ${siteId}`)).address;
    const at = fromAt + 60 + Math.floor((index * (toAt - fromAt - DAY_SEC - 120)) / lotCount);
    const { x, y, uuids } = hostNamed(`old-${lotId}`);
    const host = { nodeId: BigInt(lotId), nodeKeyHash: nodeKeyHash(x, y) };
    const devices = uuids.map((name) => ({ name, anchor: identityAnchor(name), ...host }));
    const root = identityRootOf(devices);
    await files.put("identities", root, identityLines(devices));
    if (index % LOTS_PER_OPERATOR === 0) plan(at, operator, "registerSite", [COUNTRY, encodeBytes32String("ERCOT")]);
    plan(at + 2, operator, "registerNodes", [siteId, [{ x, y }]]);
    plan(at + 4, operator, "registerLot", [siteId, id(MODEL), GPU_COUNT, COST_ASSETS, at - DAY_SEC, root]);
    for (let seenAt = at + DAY_SEC; seenAt < toAt; seenAt += RENEWAL_SEC)
      plan(seenAt, auditor, "attest", [lotId, 1, seenAt + VALID_SEC, id(`inventory ${lotId} ${seenAt}`)]);
  }

  const ask = (method: string, ...params: unknown[]) => askChain(url, method, params);
  for (const account of new Set(planned.map(({ from }) => from))) {
    await ask("anvil_setBalance", account, toQuantity(10n ** 20n));
    await ask("anvil_impersonateAccount", account);
  }
  await ask("evm_setAutomine", false);
  let nowAt = fromAt;
  for (const { at, from, data } of planned.toSorted((a, b) => a.at - b.at)) {
    const hash = await ask("eth_sendTransaction", { from, to: registry, data, gas: toQuantity(1_000_000) });
    await aged.age(at - nowAt);
    nowAt = at;
    const { status } = (await ask("eth_getTransactionReceipt", hash)) as Record<string, string>;
    if (status !== "0x1") throw new Error(`${abi.parseTransaction({ data })!.name} failed`);
  }
  await aged.age(toAt - nowAt);
  await ask("evm_setAutomine", true);
}
