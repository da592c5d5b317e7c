import { isNoName } from "./boardNames.ts";

// The labels of GPU metrics that are used. NVIDIA's exporter can copy a pod's labels into its rows, under any name that
// the pod's owner chooses, so this file also tells the exporter's labels from the pod's.

// The labels for a board's id, for the part of the board that a row is about, for its model and for its workload.
export const NVIDIA_NAMES = ["UUID", "uuid"] as const;
export const AMD_UUID = "gpu_uuid";
export const AMD_NAMES = ["serial_number", AMD_UUID] as const;
/** The labels that can hold a board's id, in the order of preference. */
export const NAME_LABELS = [...NVIDIA_NAMES, ...AMD_NAMES].flatMap((name) => [`exported_${name}`, name]);
export const AMD_DIE = "gpu_id";
export const NVIDIA_SLICE = "GPU_I_ID";
export const NVIDIA_COMPUTE_INSTANCE = "GPU_CI_ID";
export const NVIDIA_PROFILE = "GPU_I_PROFILE";
export const AMD_SLICE = "gpu_partition_id";
export const MODELS = ["modelName", "card_model"] as const;
export const POD = "pod";
export const NAMESPACE = "namespace";
/** With `--use-old-namespace`, NVIDIA's exporter writes this for the pod, and `uuid` for the GPU. */
export const OLD_POD = "pod_name";
/** The labels for a pod and for its namespace. */
export const PODS = [
  [POD, NAMESPACE],
  [OLD_POD, "pod_namespace"],
] as const;
export const JOBS = ["hpc_job", "job_id"] as const;
const WORKLOADS: readonly string[] = [...PODS.flat(), ...JOBS];
const SLICES = [NVIDIA_SLICE, NVIDIA_COMPUTE_INSTANCE, NVIDIA_PROFILE, AMD_SLICE, AMD_DIE];
/** The labels by which Prometheus names a scrape target. */
export const TARGET: readonly string[] = ["job", "instance"];
/** Each label that is used, with the name that Prometheus gives it if the scrape target has the same label. */
export const EXPORTED: ReadonlyMap<string, string> = new Map(
  [...NVIDIA_NAMES, ...AMD_NAMES, ...SLICES, ...MODELS, ...WORKLOADS].map((name) => [name, `exported_${name}`]),
);
const LABELS: ReadonlySet<string> = new Set([...EXPORTED].flat());

/** Whether a label of these metrics is used at all. */
export function isCountedLabel(name: string): boolean {
  return LABELS.has(name);
}

const NVIDIA_ID_LABELS = NVIDIA_NAMES.flatMap((name) => [name, `exported_${name}`]);
const NVIDIA_ID = /^GPU-/i;

/**
 * The label with the UUID of an NVIDIA GPU. A scrape target's label holds no GPU's UUID, so Prometheus has not renamed
 * the exporter's if that one does, and any `exported_UUID` beside it is a pod's.
 */
export function findUuidLabel(valueOf: (label: string) => string | undefined): string | undefined {
  return NVIDIA_ID_LABELS.find((label) => NVIDIA_ID.test(valueOf(label) ?? ""));
}

/** The labels that name a series' GPU. A text such as N/A counts only if there is no other. */
export function listIdLabels(valueOf: (label: string) => string | undefined): string[] {
  const uuidLabel = findUuidLabel(valueOf);
  if (uuidLabel !== undefined) return [uuidLabel];
  const filled = NAME_LABELS.filter((label) => (valueOf(label) ?? "") !== "");
  const valid = filled.filter((label) => !isNoName(valueOf(label)!));
  return valid.length > 0 ? valid : filled;
}

export type LabelPair = readonly [label: string, value: string];

/** The labels with which NVIDIA's exporter begins a row, in its order. Some of them can be absent. */
const NVIDIA_HEAD =
  /^gpu,(?:UUID|uuid),(?:pci_bus_id,)?(?:device,)?(?:modelName,)?(?:GPU_I_PROFILE,GPU_I_ID,(?:GPU_CI_ID,)?)?([Hh]ostname,)?/;
const MAX_HEAD_COUNT = 9;

/**
 * The labels of a row without those by which a pod could pass for the exporter. The exporter writes the GPU's labels
 * first, then the pod's own, and the names of the workload last. So of a repeated label the first counts, or the last if
 * it names the workload. In a pod's row that comes straight from NVIDIA's exporter, nothing after the host's name describes
 * the GPU, and no Prometheus has renamed a label. Other rows have no pod's labels, so what a relay appends to them counts.
 */
export function dropPodLabels(pairs: readonly LabelPair[]): Map<string, string> {
  const start = pairs.slice(0, MAX_HEAD_COUNT).map(([label]) => `${label},`);
  const [head, host] = pairs[0]?.[0] === "gpu" ? (NVIDIA_HEAD.exec(start.join("")) ?? []) : [];
  const isOfPod = pairs.some(([label, value]) => (label === POD || label === OLD_POD) && value !== "");
  const ownCount = host === undefined || !isOfPod ? pairs.length : head!.split(",").length - 1;
  const labels = new Map<string, string>();
  for (const [place, [label, value]] of pairs.entries()) {
    const isPods = labels.has(label) || (place >= ownCount && LABELS.has(label));
    if (!isPods || WORKLOADS.includes(label)) labels.set(label, value);
  }
  return labels;
}
