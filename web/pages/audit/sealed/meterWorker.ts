import { timedFetch, TRANSFER_MS } from "../../../../server/protocol/timedFetch.ts";
import type { Problem } from "../../../../server/schemas/api.ts";
import type { NodeRecord } from "../../../../server/schemas/registry.ts";
import type { LotHourEvidence, LotHourStepName, ProvenLotHour } from "../../../../server/audit/lotHour.ts";
import type { Hex } from "../../../../server/protocol/bytes.ts";
import type { WorkerScope } from "../../../workerScope.ts";
import type { PlainStep } from "../CheckedStep.tsx";

// Proves a lot's hour in a worker: the files of a large fleet take seconds, and the page must stay responsive.

type NodeKeys = Map<bigint, { x: Hex; y: Hex }>;

/** Without `nodeKeys`, the API is asked for them. */
export type MeterQuestion = Omit<LotHourEvidence, "file" | "nodeKey"> & { readonly nodeKeys?: NodeKeys };
export type CheckedMeter = Omit<ProvenLotHour, "steps"> & { readonly steps: readonly PlainStep<LotHourStepName>[] };
export type MeterReply = CheckedMeter | { readonly failure: string };

const scope = globalThis as unknown as WorkerScope<MeterQuestion, MeterReply>;

scope.onmessage = ({ data }) => {
  answer(data).catch((error: unknown) =>
    scope.postMessage({ failure: error instanceof Error ? error.message : String(error) }),
  );
};

async function answer({ nodeKeys, ...evidence }: MeterQuestion): Promise<void> {
  // At the top of the file, an import that waits for WebAssembly would make the worker miss the message.
  const { proveLotHour } = await import("../../../../server/audit/lotHour.ts");
  const proven = await proveLotHour({
    ...evidence,
    file: (kind, hash) => chunksAt(`/v1/files/${kind}/${hash}`),
    nodeKey: nodeKeys === undefined ? servedKey : (nodeId) => nodeKeys.get(nodeId),
  });
  // A message would drop an error's own fields.
  const steps = proven.steps.map(({ refusal, ...step }) => ({
    ...step,
    refusal: refusal && { code: refusal.code, facts: refusal.facts },
  }));
  scope.postMessage({ ...proven, steps });
}

const served: NodeKeys = new Map();

/** Readings ascend by node, so one page of nodes serves many. */
async function servedKey(nodeId: bigint) {
  if (!served.has(nodeId)) {
    const page = (await (await responseAt(`/v1/nodes?after=${nodeId - 1n}&limit=200`)).json()) as {
      items: NodeRecord[];
    };
    for (const node of page.items) served.set(BigInt(node.nodeId), { x: node.publicX as Hex, y: node.publicY as Hex });
  }
  return served.get(nodeId);
}

async function* chunksAt(path: string): AsyncGenerator<Uint8Array> {
  const reader = (await responseAt(path)).body!.getReader();
  for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
}

async function responseAt(path: string): Promise<Response> {
  const response = await timedFetch(path, {}, TRANSFER_MS);
  if (response.ok) return response;
  const { detail } = (await response.json().catch(() => ({}))) as Partial<Problem>;
  throw new Error(`${path}: ${detail ?? `status ${response.status}`}`);
}
