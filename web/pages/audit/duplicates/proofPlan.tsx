import { amount, sentence } from "../../../../server/actions/figures.ts";
import {
  freezeCall,
  slashCall,
  slashOwed,
  stayOf,
  verdictOn,
  type DevicesOf,
  type Slash,
  type Stay,
} from "../../../../server/audit/duplicateProof.ts";
import { exactDigitCount } from "../../../../server/audit/exactAmounts.ts";
import { devicesUnder, nodeKeyHashes, rootsOfLot } from "../../../../server/audit/lotRecord.ts";
import type { BoardPlace, DoubledBoard } from "../../../../server/audit/servedLots.ts";
import type { Hex } from "../../../../server/protocol/bytes.ts";
import { Refusal } from "../../../../server/protocol/refusal.ts";
import { identifiedLeaf } from "../../../../server/protocol/telemetry/identityTree.ts";
import type { Effect, Plan } from "../../../action/action.tsx";
import { FailedAction, type Chain } from "../../../wallet/chain.ts";
import { AddressText } from "../../../components/AddressText.tsx";
import { Amount } from "../../../components/Amount.tsx";
import { identitiesUnder } from "../evidence.ts";
import type { duplicatesWords } from "./duplicatesWords.ts";

// What the proof of a double registration would do, as the contracts say it, and the transactions that do it.

type Words = (typeof duplicatesWords)["en"];
type Places = DoubledBoard["places"];

/** The slash that one of the two lots still owes. */
export async function owedAt({ contracts }: Chain, places: Places): ReturnType<typeof slashOwed> {
  const [a, b] = await Promise.all(places.map(({ lot }) => slashOwed(contracts, BigInt(lot.lotId))));
  return a ?? b;
}

export async function proofPlan(chain: Chain, places: Places, isKeepingBounty: boolean, words: Words): Promise<Plan> {
  const { contracts, addresses, account } = chain;
  const stepOf = (label: string, call: { to: string; data: string }) => ({ label, ...call });
  const owed = await owedAt(chain, places);
  if (owed !== undefined) {
    const lot = { label: words.atFault(String(owed.lotId)), after: words.frozen };
    const { effects, shown } = await slashEffects(chain, owed, owed.bountyTo, words);
    return { effects: [lot, ...effects], shown, steps: [stepOf(words.slash, slashCall(addresses, owed.lotId))] };
  }
  const stays = await staysOf(chain, places, words);
  const verdict = await verdictOn(contracts, stays);
  if (verdict instanceof Refusal) {
    const said = (words.refusals as Partial<Record<string, string>>)[verdict.code];
    throw said === undefined ? verdict : new FailedAction(verdict.code, {}, said);
  }
  const bountyTo = isKeepingBounty ? account : await contracts.bonds.treasury();
  const { effects, shown } = await slashEffects(chain, verdict, bountyTo, words);
  return {
    shown,
    effects: [
      { label: words.atFault(String(verdict.lotId)), before: words.active, after: words.frozen, tone: "bad" },
      ...effects,
    ],
    warnings: [words.final],
    done: sentence(
      "You proved that lot {0} holds a copied GPU. The lot is frozen.",
      "ロット{0}の二重登録を証明しました。ロットは凍結されました。",
      verdict.lotId,
    ),
    steps: [
      stepOf(words.freeze, freezeCall(addresses, verdict, stays, bountyTo)),
      stepOf(words.slash, slashCall(addresses, verdict.lotId)),
    ],
  };
}

async function staysOf(chain: Chain, [a, b]: Places, words: Words): Promise<[Stay, Stay]> {
  const keyHashes = await nodeKeyHashes(chain);
  const devicesOf: DevicesOf = async (root) => {
    const boards = await identitiesUnder(root);
    return boards && devicesUnder(root, boards, (nodeId) => keyHashes.get(nodeId));
  };
  const stayAt = async ({ lot, deviceIndex, formerRoot }: BoardPlace) => {
    const [lotId, root] = [BigInt(lot.lotId), formerRoot ?? (lot.identityRoot as Hex)];
    const [devices, roots] = await Promise.all([devicesOf(root), rootsOfLot(chain, lotId)]);
    if (devices === undefined) throw new FailedAction("Inventory_NotPublished", {}, words.unreadable);
    return await stayOf(
      identifiedLeaf(lotId, devices, deviceIndex),
      roots.slice(0, roots.lastIndexOf(root)),
      devicesOf,
    );
  };
  return [await stayAt(a), await stayAt(b)];
}

async function slashEffects(
  { contracts, addresses, account }: Chain,
  slash: Slash,
  bountyTo: string,
  words: Words,
): Promise<Required<Pick<Plan, "effects" | "shown">>> {
  const { operator, takenAssets, bountyAssets, injured } = slash;
  const token = contracts.classToken(addresses.asset);
  const [unit, decimals, treasury] = await Promise.all([token.symbol(), token.decimals(), contracts.bonds.treasury()]);
  const decimalCount = Number(decimals);
  const digitCount = exactDigitCount([takenAssets, bountyAssets], decimalCount);
  const money = (assets: bigint) => (
    <Amount assets={assets} decimalCount={decimalCount} digitCount={digitCount} unit={unit} />
  );
  const isOwn = bountyTo.toLowerCase() === account.toLowerCase();
  const effects: Effect[] = [
    { label: words.itsOperator, after: <AddressText value={operator} /> },
    { label: words.taken, after: money(takenAssets), tone: "bad" },
    { label: injured === treasury ? words.toTreasury : words.toInjured, after: money(takenAssets - bountyAssets) },
    {
      label: bountyTo === treasury ? words.bountyToTreasury : isOwn ? words.bountyToMe : words.bountyToOther,
      after: money(bountyAssets),
    },
  ];
  const taken = amount(takenAssets, { symbol: unit, decimalCount }, digitCount);
  const line = `${words.atFault(String(slash.lotId))} · ${words.taken}: {0}`;
  return { effects, shown: [sentence(line, line, taken)] };
}
