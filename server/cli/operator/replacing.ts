import type { LateStep, Plan } from "../../actions/action.ts";
import { givesRoot } from "../../actions/duplicates/verified.ts";
import { openHostKeys } from "../../actions/operator/hostKeys.ts";
import { PUBLISH } from "../../actions/operator/lots.ts";
import { planReplacement } from "../../actions/operator/replacing.ts";
import { Failure } from "../../base/failure.ts";
import { namesOf } from "../../protocol/telemetry/boardNames.ts";
import { identityLines } from "../../protocol/telemetry/identityTree.ts";
import { filesIn, openFiles } from "../../store/files.ts";
import type { VerbContext, VerbResult } from "../verb.ts";
import { keepBoards, keptBoards } from "./boardFiles.ts";
import { handOver, requireReachable, type HandOver } from "./handOver.ts";

export interface Replacing {
  readonly lot: bigint;
  readonly old: string;
  readonly uuid?: string;
  readonly serial?: string;
  /** The folder with the published identities. */
  readonly publish: string;
}

export type Handing = Required<Pick<HandOver, "oracles" | "isPrivateAllowed" | "onProgress" | "change">>;

/** Replaces one board of a lot, and hands the new identities to the oracles. */
export async function replace(context: VerbContext, options: Replacing, handing: Handing): Promise<VerbResult> {
  const { lot: lotId, old, uuid = "", serial = "", publish: folder } = options;
  requireReachable(handing.oracles, handing.isPrivateAllowed);
  const hostKeys = openHostKeys(context);
  const makeReplacement = () =>
    planReplacement(context, {
      lotId,
      row: { old, uuid, serial },
      // If no source has the right list, the plan says what is wrong with the one in the folder.
      readBoards: async (root) =>
        (await context.boardsOf?.(root, (found) => givesRoot(found, root, hostKeys))) ??
        (await keptBoards(folder, root)),
      readKeyHashes: (before) => hostKeys.hashesOf(before),
      describeMissing: (root) =>
        new Failure(
          "Operator_NoIdentities",
          `the lot's identities (${root}) are not below ${folder}; name their folder with --publish, or an oracle that has them with --oracles`,
        ),
    });
  const { plan, boards, board, identityRoot } = await makeReplacement();
  // The identities are on the disk before the chain has their root.
  const keep: LateStep = {
    label: { en: `Write the new identities to ${folder}`, ja: `新しい識別子を${folder}に保存` },
    async run() {
      await (await openFiles(folder)).put("identities", identityRoot, identityLines(boards));
      if (boards.some((one) => namesOf(one).length > 1)) await keepBoards(folder, identityRoot, boards);
      return undefined;
    },
  };
  const { oracles, change } = handing;
  const command = change.publishLine(lotId, oracles, ...(handing.isPrivateAllowed ? ["--allow-private"] : []));
  let handedTo = 0;
  const publish: LateStep = {
    label: PUBLISH,
    command,
    async run() {
      handedTo = (await handOver({ ...handing, files: filesIn(folder), lotId, identityRoot })).length;
      return undefined;
    },
  };
  const complete = (swap: Plan): Plan => ({
    ...swap,
    steps: [keep, ...swap.steps, ...(oracles.length > 0 || context.saveBatch !== undefined ? [publish] : [])],
    outcome: () => ({ identityRoot, nodeId: board.nodeId, handedTo }),
  });
  const result = await context.carryOut(async () => complete((await makeReplacement()).plan), complete(plan));
  if (oracles.length === 0 && !context.isDryRun)
    process.stderr.write(`no oracle has the new identities, and without them the lot reports nothing: ${command}\n`);
  return result;
}
