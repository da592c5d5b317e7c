import type { ActionContext, LateStep, Plan } from "../../../../server/actions/action.ts";
import { planReplacement, PUBLISH } from "../../../../server/actions/operator/lots.ts";
import type { ReplacedRow } from "../../../../server/protocol/hardware/replacement.ts";
import { demand } from "../../../../server/protocol/refusal.ts";
import { parseBoards, type Board } from "../../../../server/protocol/telemetry/boardNames.ts";
import { identityAnchor } from "../../../../server/protocol/telemetry/identity.ts";
import { timedFetch, TRANSFER_MS } from "../../../../server/protocol/timedFetch.ts";
import { fetchAnswer } from "../../../api/api.tsx";
import { handOver, identitiesOf, knownNodes } from "../register/enrolAction.ts";
import { correctionWords } from "./correctionWords.ts";

const NO_IDENTITIES = { en: correctionWords.en.noIdentities, ja: correctionWords.ja.noIdentities };

/** Replaces one board, with the identities that this server has, and sends it the new ones. */
export async function planReplacing(context: ActionContext, lotId: bigint, row: ReplacedRow): Promise<Plan> {
  const { registry } = context.contracts;
  const { identityRoot: presentRoot, siteId } = await registry.lot(lotId);
  const present = await boardsUnder(presentRoot);
  // If an attempt ended between its two steps, the same row gives the lot's root again from the one before.
  const formerRoot = present === undefined ? await rootBefore(String(lotId), row.old) : presentRoot;
  demand(formerRoot !== undefined, "Operator_NoIdentities", NO_IDENTITIES);
  const before = present ?? (await boardsUnder(formerRoot));
  demand(before !== undefined, "Operator_NoIdentities", NO_IDENTITIES);
  const nodes = await knownNodes((await registry.sites(siteId)).operator);
  const { plan, boards, identityRoot } = await planReplacement(context, {
    lotId,
    row,
    before,
    formerRoot,
    keyHashes: new Map([...nodes].map(([keyHash, { nodeId }]) => [nodeId, keyHash])),
  });
  const publish: LateStep = {
    label: PUBLISH,
    asks: "nothing",
    afterwards: {
      en: "Enter the same replacement again. That only publishes the new identities, which the oracles need.",
      ja: "同じ交換内容をもう一度入力してください。オラクルに必要な新しい識別情報の公開だけが行われます。",
    },
    run: () => handOver(identityRoot, identitiesOf(boards)).then(() => undefined),
  };
  return { ...plan, steps: [...plan.steps, publish] };
}

/** The boards under a root, with all their names if these are published. */
async function boardsUnder(identityRoot: string): Promise<Board[] | undefined> {
  for (const kind of ["boards", "identities"]) {
    const response = await timedFetch(`/v1/files/${kind}/${identityRoot}`, {}, TRANSFER_MS);
    if (response.ok) return await parseBoards((await response.text()).trimEnd().split("\n"));
  }
  return undefined;
}

/** The newest root of a lot that had a board; undefined if no root that is known here had it. */
async function rootBefore(lotId: string, name: string): Promise<string | undefined> {
  const { places } = await fetchAnswer("/v1/search/identity/:anchor", { params: { anchor: identityAnchor(name) } });
  const own = places.filter((place) => place.lotId === lotId);
  return own.toSorted((one, other) => Number(one.fromAt) - Number(other.fromAt)).at(-1)?.identityRoot;
}
