import type { Hex } from "../../protocol/bytes.ts";
import { addHostKeys } from "../../protocol/hardware/keptRows.ts";
import { REPLACEMENT_FAULT_WORDS, replaceBoard, type ReplacedRow } from "../../protocol/hardware/replacement.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { namesOf, type Board } from "../../protocol/telemetry/boardNames.ts";
import { namedIdentityRoot } from "../../protocol/telemetry/identityTree.ts";
import { stepOf, type ActionContext, type Plan } from "../action.ts";
import { demandFreeGpus } from "../duplicates/check.ts";
import { bothLanguages } from "./amounts.ts";
import { ownLot } from "./lots.ts";
import { readFormerRoot } from "./registered.ts";
import { previewRepair } from "./repairs.ts";

// The replacement of one board. The form and the command differ only in where they find and keep the lists.

const WORDS = {
  evidence: { en: "Evidence class", ja: "検証レベル" },
  swap: { en: "Register the new GPU", ja: "新しいGPUを登録" },
};

export interface Replacing {
  readonly lotId: bigint;
  readonly row: ReplacedRow;
  /** The boards under a root, with all names that are known here; undefined if no source has them. */
  readonly readBoards: (identityRoot: Hex) => Promise<readonly Board[] | undefined>;
  /** The hashes of the keys of the boards' hosts, by node id. */
  readonly readKeyHashes: (boards: readonly Board[]) => Promise<ReadonlyMap<bigint, Hex>>;
  /** The refusal if no source has the lot's boards. */
  readonly describeMissing: (identityRoot: string) => Error;
}

/** Applies the row to the boards under one root; undefined if no source has them. */
async function replaceUnder({ lotId, row, readBoards, readKeyHashes }: Replacing, root: string) {
  const before = await readBoards(root as Hex);
  if (before === undefined) return undefined;
  const keyHashes = await readKeyHashes(before);
  const rootOf = (boards: readonly Board[]) =>
    namedIdentityRoot(boards, (nodeId) => {
      const keyHash = keyHashes.get(nodeId);
      demand(keyHash !== undefined, "Identities_UnknownNode", { lotId, nodeId });
      return keyHash;
    });
  demand(rootOf(before) === root, "Identities_WrongRoot", {
    en: `These identities are not those of lot ${lotId}. Use the file of its registration or latest swap.`,
    ja: `この識別子はロット${lotId}のものと一致しません。登録時または直近の交換時のファイルを使ってください。`,
  });
  const replaced = replaceBoard(before, row);
  return "code" in replaced ? replaced : { ...replaced, before, keyHashes, identityRoot: rootOf(replaced.boards) };
}

/** The replacement to make. If the lot's latest swap was this replacement, it is that one, so that an attempt can go on. */
async function findReplacement(context: ActionContext, replacing: Replacing, presentRoot: Hex) {
  const next = await replaceUnder(replacing, presentRoot);
  if (next !== undefined && "boards" in next) return next;
  const mayBeMade = next === undefined || next.code === "NotInLot";
  const formerRoot = mayBeMade ? await readFormerRoot(context, replacing.lotId) : undefined;
  const made = formerRoot === undefined ? undefined : await replaceUnder(replacing, formerRoot);
  if (made !== undefined && "boards" in made && made.identityRoot === presentRoot)
    return { ...made, boards: (await replacing.readBoards(presentRoot)) ?? made.boards };
  if (next === undefined) throw replacing.describeMissing(presentRoot);
  throw new Refusal(
    "Operator_BadReplacement",
    bothLanguages((to) => REPLACEMENT_FAULT_WORDS[to][next.code](next.name)),
  );
}

/** Replaces one board: a swap to the root that differs in one leaf. The caller publishes the new identities. */
export async function planReplacement(context: ActionContext, replacing: Replacing) {
  const { registry } = context.contracts;
  const { lotId } = replacing;
  const presentRoot = (await ownLot(context, lotId)).identityRoot as Hex;
  const { before, boards, deviceIndex, keyHashes, identityRoot } = await findReplacement(
    context,
    replacing,
    presentRoot,
  );
  const { name, nodeId } = boards[deviceIndex]!;
  const isSwapped = identityRoot === presentRoot;
  const unchecked = isSwapped ? [] : await demandFreeGpus(context, { gpus: [namesOf(boards[deviceIndex]!)], lotId });
  const evidenceClass = String(await registry.evidenceClass(lotId));
  const repair = isSwapped
    ? { effects: [], warnings: [] }
    : await previewRepair(context, lotId, addHostKeys(before, keyHashes), addHostKeys(boards, keyHashes));
  const plan: Plan = {
    steps: isSwapped ? [] : [await stepOf(WORDS.swap, registry.swapDevices.populateTransaction(lotId, identityRoot))],
    effects: [
      {
        label: { en: `GPU ${deviceIndex}`, ja: `GPU ${deviceIndex}` },
        before: before[deviceIndex]!.name,
        after: name,
      },
      { label: WORDS.evidence, before: evidenceClass, after: isSwapped ? evidenceClass : "0", tone: "warn" },
      ...repair.effects,
    ],
    warnings: [...repair.warnings, ...unchecked],
    preview: { lotId, deviceIndex, name, nodeId, identityRoot },
  };
  return { plan, boards, board: boards[deviceIndex]!, identityRoot };
}
