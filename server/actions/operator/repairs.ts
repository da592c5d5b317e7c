import type { Hex } from "../../protocol/bytes.ts";
import { answerOr } from "../../protocol/contracts.ts";
import { KEPT_SEC } from "../../protocol/hardware/keptRoot.ts";
import { classifyName, findName, matchGpus, type HostedGpu, type NameKind } from "../../protocol/hardware/keptRows.ts";
import { counted } from "../../protocol/plural.ts";
import { chainTimeAt, type ActionContext, type Effect } from "../action.ts";
import { sentence, time, type Text } from "../figures.ts";

// Says which GPUs stop reporting when a lot gets a new list. Oracles accept or refuse a host's reading as a whole, so one
// changed GPU can stop the others of its host (docs/rules/telemetry.md §3).

const SHOWN_COUNT = 3;

function nameSome(gpus: readonly HostedGpu[]): string {
  const names = gpus.slice(0, SHOWN_COUNT).map(({ name }) => name);
  return [...names, ...(gpus.length > SHOWN_COUNT ? ["…"] : [])].join(", ");
}

const countGpus = (gpus: readonly HostedGpu[]) => counted(gpus.length, "GPU");

const KIND_WORDS = { uuid: { en: "UUID", ja: "UUID" }, serial: { en: "serial number", ja: "シリアル番号" } };

const WORDS = {
  reporting: { en: "GPUs that keep reporting", ja: "報告を続けるGPU" },
  unknown: { en: "unknown", ja: "不明" },
  kept: {
    en: "Unchanged GPUs keep reporting for 14 days. Have the lot attested again by then.",
    ja: "変更のないGPUは14日間報告を続けます。それまでにロットの証明を受け直してください。",
  },
  expiring: (at: bigint) =>
    sentence(
      "Unchanged GPUs keep reporting only until {0}, when the lot's attestation would have expired. Have the lot attested again by then.",
      "変更のないGPUが報告を続けるのは、ロットの証明の期限である{0}までです。それまでにロットの証明を受け直してください。",
      time(at),
    ),
  waiting: {
    en: "The lot has not been attested since an earlier change, and this one does not extend that deadline. GPUs that the earlier change stopped stay down.",
    ja: "ロットは前回の変更後まだ証明されておらず、今回の変更でその期限は延びません。前回の変更で止まったGPUは停止したままです。",
  },
  uncounted: {
    en: "The lot is frozen or has no valid attestation, so none of its GPUs reports until that is resolved.",
    ja: "ロットは凍結中か有効な証明がないため、解消されるまでどのGPUも報告しません。",
  },
  added: (gpus: readonly HostedGpu[]) => ({
    en: `New in the lot: ${countGpus(gpus)} (${nameSome(gpus)}). A new GPU counts as down until the lot is attested and its host's agent has the new list.`,
    ja: `ロットに加わるGPU：${gpus.length}台（${nameSome(gpus)}）。ロットが証明され、ホストのエージェントに新しい一覧が渡るまで停止として扱われます。`,
  }),
  moved: (gpus: readonly HostedGpu[]) => ({
    en: `In another host, or under another host key: ${countGpus(gpus)} (${nameSome(gpus)}). Such a GPU counts as down from this hour until the lot is attested and its host's agent has the new list. If no GPU was moved and no key changed, correct the hosts and keys in the file.`,
    ja: `ホストまたはホストの鍵が変わるGPU：${gpus.length}台（${nameSome(gpus)}）。現在の1時間から、ロットが証明され、ホストのエージェントに新しい一覧が渡るまで停止として扱われます。移設も鍵の変更もしていない場合は、ファイルのホストと鍵を修正してください。`,
  }),
  relisted: (gpus: readonly HostedGpu[], stoppedCount: number) => ({
    en: `In another row, or under another name: ${countGpus(gpus)} (${nameSome(gpus)}). That stops their hosts, with ${counted(stoppedCount, "GPU")}, from this hour until the lot is attested and the agents have the new list.`,
    ja: `行または名前が変わるGPU：${gpus.length}台（${nameSome(gpus)}）。現在の1時間から、ロットが証明され、エージェントに新しい一覧が渡るまで、そのホストのGPU ${stoppedCount}台が止まります。`,
  }),
  leaving: (gpus: readonly HostedGpu[], riskedCount: number) => ({
    en: `Take each old GPU (${nameSome(gpus)}) out of its host first, and sign only after the next full hour. Oracles refuse a host's whole reading for each hour in which an old GPU still ran, which would stop ${counted(riskedCount, "unchanged GPU")}.`,
    ja: `先に古いGPU（${nameSome(gpus)}）をホストから取り外し、次の正時を過ぎてから署名してください。古いGPUが稼働していた時間は、オラクルがそのホストの測定値全体を拒否するため、変更のないGPU ${riskedCount}台も止まります。`,
  }),
  agents: {
    en: "Give the agents the new list only after the attestation (rackbond operator agents). Before it, a reading with a new GPU is refused for its whole host.",
    ja: "エージェントに新しい一覧を渡すのは、証明の後にしてください（rackbond operator agents）。証明の前は、新しいGPUを含む測定値はホスト全体について拒否されます。",
  },
  unnamed: (gpus: readonly HostedGpu[], kind: Text) => ({
    en: `The lot's GPUs are known by their ${kind.en}, which is missing for ${nameSome(gpus)}. A GPU never reports under a name that its exporter does not show. Give the ${kind.en} too, or add it later with: rackbond operator names`,
    ja: `このロットのGPUは${kind.ja}で識別されますが、${nameSome(gpus)}にはありません。エクスポーターが示さない名前ではGPUは報告されません。${kind.ja}も入力するか、後から rackbond operator names で追加してください。`,
  }),
  aliased: (gpus: readonly HostedGpu[]) => ({
    en: `The lot's GPUs are registered by serial number, but ${nameSome(gpus)} would be registered by UUID. An agent then finds it only with the file of all names. Give the serial number alone.`,
    ja: `このロットのGPUはシリアル番号で登録されていますが、${nameSome(gpus)}はUUIDで登録されます。その場合、エージェントはすべての名前を含むファイルがないとGPUを識別できません。シリアル番号のみを入力してください。`,
  }),
};

/** What a new list does to the GPUs of the registered one. */
export function compareLists(before: readonly HostedGpu[], after: readonly HostedGpu[]) {
  const places = matchGpus(before, after);
  const matched = new Set(places);
  const fates = Map.groupBy(before, (gpu, index) => {
    const place = places[index];
    if (place === undefined) return "removed";
    if (after[place]!.keyHash !== gpu.keyHash) return "moved";
    return place === index && after[place]!.name === gpu.name ? "same" : "relisted";
  });
  const [same, removed, moved, relisted] = (["same", "removed", "moved", "relisted"] as const).map(
    (fate) => fates.get(fate) ?? [],
  ) as [HostedGpu[], HostedGpu[], HostedGpu[], HostedGpu[]];
  const hostsOf = (gpus: readonly HostedGpu[]) => new Set<Hex>(gpus.map(({ keyHash }) => keyHash));
  const stoppedHosts = hostsOf(relisted);
  const reporting = same.filter(({ keyHash }) => !stoppedHosts.has(keyHash));
  const reportingHosts = hostsOf(reporting);
  const leaving = [...removed, ...moved].filter(({ keyHash }) => reportingHosts.has(keyHash));
  const riskedHosts = hostsOf(leaving);
  return {
    added: after.filter((_, place) => !matched.has(place)),
    moved,
    relisted,
    /** The GPUs that leave a host which goes on reporting. */
    leaving,
    reportingCount: reporting.length,
    /** The GPUs that stay in a host in which one is relisted. */
    stoppedCount: relisted.length + same.length - reporting.length,
    /** The unchanged GPUs beside those that are leaving. */
    riskedCount: reporting.filter(({ keyHash }) => riskedHosts.has(keyHash)).length,
  };
}

/** NVIDIA's exporter names a GPU by its UUID, and AMD's by its serial number. The lot shows which of them it has. */
export function warnOfNames(before: readonly HostedGpu[], added: readonly HostedGpu[], model: string): Text[] {
  const kinds = /\bAMD\b|Instinct|\bMI\d/i.test(model) ? (["serial", "uuid"] as const) : (["uuid", "serial"] as const);
  const isRegisteredBy = (kind: NameKind) => (gpu: HostedGpu) => classifyName(gpu.name) === kind;
  const kind = kinds.find((one) => before.some((gpu) => findName(gpu, one) !== undefined));
  if (kind === undefined) return [];
  const unnamed = added.filter((gpu) => findName(gpu, kind) === undefined);
  const isBySerial = kinds[0] === "serial" && before.every(isRegisteredBy("serial"));
  const aliased = isBySerial ? added.filter((gpu) => gpu.serial !== undefined && isRegisteredBy("uuid")(gpu)) : [];
  return [
    ...(unnamed.length > 0 ? [WORDS.unnamed(unnamed, KIND_WORDS[kind])] : []),
    ...(aliased.length > 0 ? [WORDS.aliased(aliased)] : []),
  ];
}

/** Whether a change has voided a lot's level 1, and its unchanged GPUs still count. */
export async function isAwaitingAuditor({ contracts: { registry } }: Pick<ActionContext, "contracts">, lotId: bigint) {
  const [level, valued] = await Promise.all([
    registry.evidenceClass(lotId),
    answerOr(registry.valuedEvidenceClass(lotId), 0n),
  ]);
  return level === 0n && valued > 0n;
}

/** For how long unchanged GPUs report after a change that is made now. */
async function readDeadline(context: ActionContext, lotId: bigint): Promise<Text> {
  const { registry } = context.contracts;
  if (await registry.isFrozen(lotId)) return WORDS.uncounted;
  if (await isAwaitingAuditor(context, lotId)) return WORDS.waiting;
  const [{ expiresAt }, nowAt] = await Promise.all([registry.attestations(lotId, 1), chainTimeAt(context)]);
  if (expiresAt <= nowAt) return WORDS.uncounted;
  return expiresAt < nowAt + KEPT_SEC ? WORDS.expiring(expiresAt) : WORDS.kept;
}

/** The preview of a swap from one list to another. `before` is undefined if the registered list was not found. */
export async function previewRepair(
  context: ActionContext,
  lotId: bigint,
  before: readonly HostedGpu[] | undefined,
  after: readonly HostedGpu[],
): Promise<{ effects: Effect[]; warnings: Text[] }> {
  const { registry } = context.contracts;
  const deadline = await readDeadline(context, lotId);
  if (before === undefined)
    return {
      effects: [{ label: WORDS.reporting, after: WORDS.unknown, tone: "warn" }],
      warnings: [deadline, WORDS.agents],
    };
  const { name: model } = await registry.models((await registry.lot(lotId)).modelId);
  const { added, moved, relisted, leaving, reportingCount, stoppedCount, riskedCount } = compareLists(before, after);
  const isCounted = deadline !== WORDS.uncounted;
  const [count, atMost] = [isCounted ? reportingCount : 0, deadline === WORDS.waiting];
  const share = {
    en: `${atMost ? "at most " : ""}${count} of ${after.length}`,
    ja: `${after.length}台中${atMost ? "最大" : ""}${count}台`,
  };
  return {
    effects: [{ label: WORDS.reporting, after: share, tone: "warn" }],
    warnings: [
      ...warnOfNames(before, added, model),
      ...(relisted.length > 0 ? [WORDS.relisted(relisted, stoppedCount)] : []),
      ...(moved.length > 0 ? [WORDS.moved(moved)] : []),
      ...(isCounted && leaving.length > 0 ? [WORDS.leaving(leaving, riskedCount)] : []),
      ...(added.length > 0 ? [WORDS.added(added)] : []),
      ...(deadline === WORDS.kept && reportingCount === 0 ? [] : [deadline]),
      ...(count > 0 ? [WORDS.agents] : []),
    ],
  };
}
