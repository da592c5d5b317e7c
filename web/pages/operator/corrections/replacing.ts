import type { ActionContext, LateStep, Plan } from "../../../../server/actions/action.ts";
import { PUBLISH } from "../../../../server/actions/operator/lots.ts";
import { planReplacement } from "../../../../server/actions/operator/replacing.ts";
import type { ReplacedRow } from "../../../../server/protocol/hardware/replacement.ts";
import { Refusal } from "../../../../server/protocol/refusal.ts";
import { parseBoards, type Board } from "../../../../server/protocol/telemetry/boardNames.ts";
import { TRANSFER_MS } from "../../../../server/protocol/timedFetch.ts";
import { fetched } from "../../../api/api.tsx";
import { handOver, identitiesOf, knownNodes } from "../register/enrolAction.ts";
import { findKeptBoards, keepBoards } from "../register/keptBoards.ts";
import { correctionWords } from "./correctionWords.ts";

const NO_IDENTITIES = { en: correctionWords.en.noIdentities, ja: correctionWords.ja.noIdentities };

/** Replaces one board, with the identities that this server has, and sends it the new ones. */
export async function planReplacing(context: ActionContext, lotId: bigint, row: ReplacedRow): Promise<Plan> {
  const { registry } = context.contracts;
  const { siteId } = await registry.lot(lotId);
  const nodes = await knownNodes((await registry.sites(siteId)).operator);
  const { plan, boards, identityRoot } = await planReplacement(context, {
    lotId,
    row,
    readBoards,
    readKeyHashes: () => Promise.resolve(new Map([...nodes].map(([keyHash, { nodeId }]) => [nodeId, keyHash]))),
    describeMissing: () => new Refusal("Operator_NoIdentities", NO_IDENTITIES),
  });
  const publish: LateStep = {
    label: PUBLISH,
    asks: "nothing",
    afterwards: {
      en: "Enter the same replacement again. That only publishes the new identities, which the oracles need.",
      ja: "同じ交換内容をもう一度入力してください。オラクルに必要な新しい識別情報の公開だけが行われます。",
    },
    async run() {
      await keepBoards(identityRoot, boards);
      await handOver(identityRoot, identitiesOf(boards));
      return undefined;
    },
  };
  return { ...plan, steps: [...plan.steps, publish] };
}

/** The boards under a root, with all their names if these are published or this browser has registered them. */
async function readBoards(identityRoot: string): Promise<Board[] | undefined> {
  const fetchFile = async (kind: string) => {
    const response = await fetched(`/v1/files/${kind}/${identityRoot}`, {}, TRANSFER_MS);
    return response.ok ? response : undefined;
  };
  const file = (await fetchFile("boards")) ?? (await findKeptBoards(identityRoot)) ?? (await fetchFile("identities"));
  return file && (await parseBoards((await file.text()).trimEnd().split("\n")));
}
