import type { TransactionReceipt } from "ethers";
import type { LotDetail } from "../../../../server/protocol/api/api.ts";
import type { DeviceList } from "../../../../server/protocol/telemetry/deviceList.ts";
import type { KnownNode, LotTerms } from "../../../../server/protocol/telemetry/enrolment.ts";
import type { Hex } from "../../../../server/protocol/bytes.ts";
import type { ActionStep, Plan } from "../../../action/action.tsx";
import { ApiProblem, ask, tell } from "../../../api/api.tsx";
import type { Chain } from "../../../wallet/chain.ts";
import { HOSTS_PER_REQUEST } from "../useHostnames.ts";
import type { Formatter } from "../useFormatter.ts";

// Registers a list without faults: hosts, lot and identities. What is already registered is not sent again.

/** A lot that is registered, and whose identities the oracle has received. */
export interface EnrolledLot {
  readonly lotId: bigint;
  /** The published identities. */
  readonly identities: Blob;
}

/** The texts of the action. */
export interface EnrolWords {
  readonly newHosts: string;
  readonly knownHosts: string;
  readonly transactions: string;
  readonly cost: string;
  readonly commissioned: string;
  otherTerms(lotId: string): string;
  readonly lot: string;
  readonly lotNew: string;
  lotKnown(lotId: string): string;
  stepHosts(from: string, to: string): string;
  readonly stepLot: string;
  readonly stepPublish: string;
}

export interface Enrolling {
  readonly list: DeviceList;
  readonly terms: LotTerms;
  readonly operator: string;
  readonly words: EnrolWords;
  readonly format: Formatter;
  /** Only an operator that is signed in can tell the server the names of its hosts. */
  readonly isSignedIn: boolean;
  readonly count: (count: number) => string;
  readonly onEnrolled: (lot: EnrolledLot) => void;
}

const PAGE = 200;
const PATIENCE_MS = 90_000;
const WAIT_MS = 1000;

/** Plans what has to be sent, after asking the contracts whether they would accept it. */
export async function planEnrolling(chain: Chain, enrolling: Enrolling): Promise<Plan> {
  const { list, terms, operator, words, format, count } = enrolling;
  const protocol = await import("../../../../server/protocol/telemetry/enrolment.ts");
  const { registry } = chain.contracts;
  const [known, knownLot] = await Promise.all([knownNodes(operator), lotWith(operator, terms, list.identityRoot)]);
  if (
    knownLot &&
    (BigInt(knownLot.costAssets) !== terms.costAssets || BigInt(knownLot.commissionedAt) !== terms.commissionedAt)
  ) {
    const { FailedAction } = await import("../../../wallet/chain.ts");
    throw new FailedAction("Enrol_OtherTerms", {}, words.otherTerms(knownLot.lotId));
  }
  const knownLotId = knownLot && BigInt(knownLot.lotId);
  const nodeIds = protocol.nodeIdsOf(list, known);
  const portions = protocol.missingPlaces(nodeIds, protocol.HOSTS_PER_TRANSACTION);
  const lot = protocol.lotArguments(terms, list);
  const [first] = portions;
  if (first !== undefined) await registry.registerNodes.staticCall(terms.siteId, protocol.pointsOf(list, first));
  if (knownLotId === undefined) await registry.registerLot.staticCall(...lot);

  let lotReceipt: TransactionReceipt | undefined;
  const steps: ActionStep[] = portions.map((places) => ({
    label: words.stepHosts(count(places[0]! + 1), count(places.at(-1)! + 1)),
    run: () => registry.registerNodes(terms.siteId, protocol.pointsOf(list, places)),
    onMined: (receipt) => protocol.takeNodeIds(nodeIds, list, places, receipt, chain.addresses.registry),
  }));
  if (knownLotId === undefined)
    steps.push({
      label: words.stepLot,
      run: () => registry.registerLot(...lot),
      onMined: (receipt) => (lotReceipt = receipt),
    });
  steps.push({
    label: words.stepPublish,
    run: async () => {
      const identities = await identitiesOf(protocol.listedDevices(list, nodeIds));
      await handOver(list.identityRoot, identities);
      const hosts = enrolling.isSignedIn ? protocol.namedHosts(list, nodeIds) : [];
      for (let at = 0; at < hosts.length; at += HOSTS_PER_REQUEST)
        await tell("POST", "/v1/hosts", { hosts: hosts.slice(at, at + HOSTS_PER_REQUEST) });
      const lotId = knownLotId ?? lotIn(chain, lotReceipt);
      enrolling.onEnrolled({ lotId, identities });
      return undefined;
    },
  });
  const newHostCount = portions.reduce((sum, places) => sum + places.length, 0);
  return {
    steps,
    effects: [
      format.final(words.cost, terms.costAssets),
      { label: words.commissioned, after: format.time(terms.commissionedAt) },
      { label: words.newHosts, after: count(newHostCount) },
      { label: words.knownHosts, after: count(list.hosts.length - newHostCount) },
      { label: words.lot, after: knownLotId === undefined ? words.lotNew : words.lotKnown(String(knownLotId)) },
      { label: words.transactions, after: count(steps.length - 1) },
    ],
  };
}

/** The operator's nodes at all its sites, by the hash of their key. */
export async function knownNodes(operator: string): Promise<Map<Hex, KnownNode>> {
  const nodes = new Map<Hex, KnownNode>();
  let after: string | undefined;
  do {
    const page = await ask("/v1/nodes", { query: { operator, limit: PAGE, after } });
    for (const { nodeKeyHash, nodeId, isRevoked } of page.items)
      nodes.set(nodeKeyHash as Hex, { nodeId: BigInt(nodeId), isRevoked });
    after = page.next ?? undefined;
  } while (after !== undefined);
  return nodes;
}

/** The operator's live lot at the site with these devices, if there is one. */
export async function lotWith(
  operator: string,
  { siteId }: Pick<LotTerms, "siteId">,
  identityRoot: Hex,
): Promise<LotDetail | undefined> {
  let after: string | undefined;
  do {
    const query = { operator, siteId: String(siteId), limit: PAGE, after };
    const page = await ask("/v1/lots", { query });
    const found = page.items.find((lot) => lot.identityRoot === identityRoot && !lot.isRetired);
    if (found !== undefined) return found;
    after = page.next ?? undefined;
  } while (after !== undefined);
  return undefined;
}

/** The published identities of some devices. */
export async function identitiesOf(devices: Iterable<{ name: string; nodeId: bigint }>): Promise<Blob> {
  const { identityLines } = await import("../../../../server/protocol/telemetry/identityTree.ts");
  const lines: string[] = [];
  for (const line of identityLines(devices)) lines.push(`${line}\n`);
  return new Blob(lines, { type: "application/x-ndjson" });
}

/**
 * Sends the identities to the oracle behind this API. It tries again while the oracle has not yet read the lot from the
 * chain.
 */
export async function handOver(identityRoot: Hex, identities: Blob): Promise<void> {
  const untilMs = Date.now() + PATIENCE_MS;
  for (;;) {
    const response = await fetch(`/v1/files/identities/${identityRoot}`, {
      method: "PUT",
      headers: { "content-type": "application/x-ndjson" },
      body: identities,
    });
    if (response.ok) return;
    const { status } = response;
    const { code = "Api_Failed", detail = `status ${status}` } = (await response.json().catch(() => ({}))) as {
      code?: string;
      detail?: string;
    };
    const isForLater = code === "Lot_Unknown" || status === 429 || status >= 500;
    if (!isForLater || Date.now() + WAIT_MS > untilMs) throw new ApiProblem(status, code, detail);
    await new Promise((resolve) => setTimeout(resolve, WAIT_MS));
  }
}

/** The lot that a transaction registered. */
export function lotIn(chain: Chain, receipt: TransactionReceipt | undefined): bigint {
  const { registry } = chain.contracts;
  for (const { address, topics, data } of receipt?.logs ?? []) {
    if (address.toLowerCase() !== chain.addresses.registry.toLowerCase()) continue;
    const event = registry.interface.parseLog({ topics: [...topics], data });
    if (event?.name === "LotRegistered") return event.args["lotId"] as bigint;
  }
  throw new Error("the chain did not confirm the lot; check the fleet before you register it again");
}
