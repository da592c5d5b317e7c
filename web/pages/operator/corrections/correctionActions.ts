import type { LotDetail } from "../../../../server/protocol/api/api.ts";
import type { Hex } from "../../../../server/protocol/bytes.ts";
import { replaceBoard, type ReplacedRow } from "../../../../server/protocol/hardware/replacement.ts";
import { parseBoards, type Board } from "../../../../server/protocol/telemetry/boardNames.ts";
import { identityAnchor } from "../../../../server/protocol/telemetry/identity.ts";
import { namedIdentityRoot } from "../../../../server/protocol/telemetry/identityTree.ts";
import type { Action, ActionStep } from "../../../action/action.tsx";
import { ask } from "../../../api/api.tsx";
import type { Chain } from "../../../wallet/chain.ts";
import { handOver, identitiesOf, knownNodes, lotIn, lotWith } from "../register/enrolAction.ts";
import type { Formatter } from "../useFormatter.ts";
import type { correctionWords, replacementWords } from "./correctionWords.ts";

/** A lot of the connected operator, and the words to speak about it. */
export interface Correction {
  readonly words: (typeof correctionWords)["en"];
  readonly format: Formatter;
  readonly lot: LotDetail;
}

const NOBODY = `0x${"0".repeat(40)}`;

/** Refuses an action with a sentence. */
async function refuse(sentence: string): Promise<never> {
  const { FailedAction } = await import("../../../wallet/chain.ts");
  throw new FailedAction("Lot_NotChanged", {}, sentence);
}

/** Replaces one board: a swap to the root that differs in one leaf, then the new identities. */
export function replaceAction(
  { words, lot }: Correction,
  row: ReplacedRow,
  faults: (typeof replacementWords)["en"],
): Action {
  return {
    title: words.replace,
    async plan({ contracts: { registry } }) {
      const { identityRoot: presentRoot, siteId } = await registry.lot(lot.lotId);
      const present = await boardsUnder(presentRoot);
      // If an attempt ended between its two steps, the same row gives the lot's root again from the one before.
      const formerRoot = present === undefined ? await rootBefore(lot.lotId, row.old) : presentRoot;
      const before = present ?? (formerRoot && (await boardsUnder(formerRoot)));
      if (!Array.isArray(before)) return await refuse(words.noIdentities);
      const nodes = await knownNodes((await registry.sites(siteId)).operator);
      const keyHashes = new Map([...nodes].map(([keyHash, { nodeId }]) => [nodeId, keyHash]));
      const rootOf = (boards: readonly Board[]) => namedIdentityRoot(boards, (nodeId) => keyHashes.get(nodeId)!);
      if (before.some(({ nodeId }) => !keyHashes.has(nodeId)) || rootOf(before) !== formerRoot)
        await refuse(words.wrongIdentities);
      const replaced = replaceBoard(before, row);
      if ("code" in replaced) return await refuse(faults[replaced.code](replaced.name));
      const { boards, deviceIndex, isDone } = replaced;
      if (isDone) return await refuse(faults.InLot(boards[deviceIndex]!.name));
      const identityRoot = rootOf(boards);
      const isSwapped = identityRoot === presentRoot;
      if (present === undefined && !isSwapped) return await refuse(words.noIdentities);
      if (!isSwapped) await registry.swapDevices.staticCall(lot.lotId, identityRoot);
      const swap = { label: words.stepSwap, run: () => registry.swapDevices(lot.lotId, identityRoot) };
      const publish = async () => {
        await handOver(identityRoot, await identitiesOf(boards));
        return undefined;
      };
      return {
        effects: [
          {
            label: words.board(String(deviceIndex + 1)),
            before: before[deviceIndex]!.name,
            after: boards[deviceIndex]!.name,
          },
          { label: words.evidence, before: lot.evidenceClass, after: 0, tone: "warn" },
        ],
        steps: [...(isSwapped ? [] : [swap]), { label: words.stepPublish, run: publish }],
        warnings: [words.keptWarning],
      };
    },
  };
}

/** The newest root of a lot that had a board; undefined if no root that is known here had it. */
async function rootBefore(lotId: string, name: string): Promise<string | undefined> {
  const { places } = await ask("/v1/search/identity/:anchor", { params: { anchor: identityAnchor(name) } });
  const own = places.filter((place) => place.lotId === lotId);
  return own.toSorted((one, other) => Number(one.fromAt) - Number(other.fromAt)).at(-1)?.identityRoot;
}

/** The boards under a root, with all their names if these are published. */
async function boardsUnder(identityRoot: string): Promise<Board[] | undefined> {
  for (const kind of ["boards", "identities"]) {
    const response = await fetch(`/v1/files/${kind}/${identityRoot}`);
    if (response.ok) return await parseBoards((await response.text()).trimEnd().split("\n"));
  }
  return undefined;
}

/** The steps that retire a lot; none if it is retired. */
async function retiring(
  { contracts: { registry, leases } }: Chain,
  { words, lot: { lotId } }: Correction,
): Promise<ActionStep[]> {
  if (await registry.isRetired(lotId)) return [];
  if ((await registry.lienHolder(lotId)) !== NOBODY) await refuse(words.pledged);
  if ((await leases.leaseOf(lotId)) !== 0n) await refuse(words.leased);
  const retire = { label: words.stepRetire, run: () => registry.retireLot(lotId) };
  if ((await registry.lienOfferedTo(lotId)) !== NOBODY)
    return [{ label: words.stepUnoffer, run: () => registry.offerLien(lotId, NOBODY) }, retire];
  await registry.retireLot.staticCall(lotId);
  return [retire];
}

export function retireAction(correction: Correction): Action {
  const { words } = correction;
  return {
    title: words.retire,
    plan: async (chain) => ({
      effects: [{ label: words.state, before: words.live, after: words.retired, tone: "warn" }],
      steps: await retiring(chain, correction),
      warnings: [words.retireWarning],
    }),
  };
}

/** Retires a lot and registers it again. The old lot goes first: two live lots with the same boards are a duplicate. */
export function correctAction(
  correction: Correction,
  { costAssets, commissionedAt }: { readonly costAssets: bigint; readonly commissionedAt: bigint },
  onCorrected: (lotId: string) => void,
): Action {
  const { words, format, lot } = correction;
  return {
    title: lot.isRetired ? words.again : words.correct,
    async plan(chain) {
      const { registry } = chain.contracts;
      const { siteId, modelId, gpuCount, identityRoot } = await registry.lot(lot.lotId);
      if (await registry.isFrozen(lot.lotId)) await refuse(words.frozen);
      const live = await lotWith(chain.account, { siteId }, identityRoot as Hex);
      if (live !== undefined && live.lotId !== lot.lotId) await refuse(words.registeredAgain(live.lotId));
      const figures = [siteId, modelId, gpuCount, costAssets, commissionedAt, identityRoot] as const;
      await registry.registerLot.staticCall(...figures);
      const register: ActionStep = {
        label: words.stepRegister,
        run: () => registry.registerLot(...figures),
        onMined: (receipt) => onCorrected(String(lotIn(chain, receipt))),
      };
      return {
        effects: [
          { ...format.final(words.cost, costAssets), before: format.amount(lot.costAssets) },
          { label: words.day, before: format.time(lot.commissionedAt), after: format.time(commissionedAt) },
          { label: words.lot, before: lot.lotId, after: words.newLot },
        ],
        steps: [...(await retiring(chain, correction)), register],
        warnings: [words.correctWarning],
      };
    },
  };
}

/** The next step in taking back the bond of a retired lot. */
export function unbondAction({ words, format, lot }: Correction): Action {
  return {
    title: words.unbond,
    async plan({ contracts, account }) {
      const { nextUnbonding } = await import("../../../../server/protocol/hardware/unbonding.ts");
      const next = await nextUnbonding(contracts, BigInt(lot.lotId), account);
      if (next.step === "None") return await refuse(words.noBond);
      if (next.step === "Wait") return await refuse(words.bondWaits(format.time(next.untilAt)));
      const { step, bondId, assets } = next;
      const { bonds } = contracts;
      if (step === "Notice") await bonds.startUnbonding.staticCall(bondId, assets);
      const run = () => (step === "Notice" ? bonds.startUnbonding(bondId, assets) : bonds.withdraw(bondId, account));
      return {
        effects: [{ label: words[step], after: format.amount(assets) }],
        steps: [{ label: words[step], run }],
        warnings: step === "Notice" ? [words.noticeWarning] : [],
      };
    },
  };
}
