import { INVENTORY_LEVEL } from "../../audit/inventory.ts";
import { isLocalChain } from "../../protocol/localChain.ts";
import { demand } from "../../protocol/refusal.ts";
import { searchedEvents } from "../../protocol/searches.ts";
import { isUeid, namesOf } from "../../protocol/telemetry/boardNames.ts";
import { hasRealMoney } from "../../protocol/testMoney.ts";
import type { ActionContext } from "../action.ts";
import { compareLot, unlessNoEvents, type Comparison } from "../duplicates/check.ts";
import { findWithheld, isFacilityRenewal, isInFacility } from "../duplicates/taken.ts";
import { withVerifiedLists } from "../duplicates/verified.ts";
import { DUPLICATE_WORDS } from "../duplicates/words.ts";
import type { Text } from "../figures.ts";
import { asking, stopping, type Warning } from "../risks.ts";
import type { RegistryChain } from "./registration.ts";
import { demandReportRoom } from "./reportRoom.ts";
import { compareRegistration, hasBothNames, type Evidence, type Vouching } from "./vouching.ts";

// Every attestation passes this gate, whichever command or page signs it. What cannot be checked is refused.

/** The losses that can stop an attestation with evidence of its GPUs. */
export const ATTESTING_LOSSES = ["uncompared", "oneName", "noInvoices"] as const;

/** Levels 1 and 2 vouch for the GPUs themselves. */
const LAST_GPU_LEVEL = 2;

const WORDS = {
  oneName: {
    en: "Not every GPU is listed with both its serial and its UUID, so another lot could be financed on the same GPUs under the missing names. Give both names of each GPU.",
    ja: "シリアル番号とUUIDの両方がそろっていないGPUがあるため、同じGPUが欠けている名前で別のロットの融資に使われるおそれがあります。各GPUの両方の名前を記載してください。",
  },
  byAttestationId: {
    en: "This lot registered GPUs by their attestation ids. A list of serials and UUIDs does not find them here, so another lot could be financed on the same GPUs. Ask the operator to register them by UUID.",
    ja: "このロットはGPUを構成証明ID（ueid）で登録しています。シリアル番号とUUIDの棚卸表では検出できないため、同じGPUが別のロットの融資に使われるおそれがあります。UUIDで登録し直すようGPU事業者に依頼してください。",
  },
  noInvoices: {
    en: "This is the lot's first inventory, and no invoices confirm its cost, on which lenders advance money. Add them to the inventory (rackbond auditor inventory --invoices).",
    ja: "このロットの最初の棚卸しですが、融資額の基になる取得原価を裏付ける請求書がありません。請求書を追加してください。",
  },
};

type Chain = RegistryChain & Pick<ActionContext, "boardsOf">;

export interface Attesting extends Evidence {
  readonly lotId: bigint;
  /** The lowest level that is given. */
  readonly firstLevel: number;
  /** Also reads the newest lots that were never attested, to name them in a warning. */
  readonly withClaims?: boolean;
}

/** The caller must have the stops among its warnings accepted. */
export interface Passed extends Vouching {
  readonly warnings: Warning[];
  /** Undefined for levels 3 and 4, and if the node refused the search. */
  readonly comparison?: Comparison | undefined;
}

/** Refuses an attestation that its evidence or another lot contradicts, or that cannot be checked. */
export async function guardAttestation(chain: Chain, attesting: Attesting): Promise<Passed> {
  const { lotId, firstLevel, boards, hasEachGpu = false } = attesting;
  const isOfGpus = firstLevel <= LAST_GPU_LEVEL;
  if (!isLocalChain(chain.deployment.chainId)) {
    demand(hasEachGpu || !isOfGpus, "Attest_NoEvidence", {
      en: `This call gives level ${firstLevel} to lot ${lotId} without evidence of its GPUs. Use rackbond auditor inventory for level 1 and rackbond attest for level 2, with --as for a multisig. Give levels 3 and 4 one at a time, with registry.renewSeen.`,
    });
    demand(boards !== undefined, "Inventory_NotPublished", {
      en: `No source has the list of lot ${lotId}, so its GPUs cannot be counted. Name the portal with --api, or ask the lot's operator to run: rackbond operator publish`,
    });
  }
  const vouching = await compareRegistration(chain, lotId, attesting);
  if (!isOfGpus) return vouching;
  const isInventory = firstLevel === INVENTORY_LEVEL;
  const crowded = isInventory ? await demandReportRoom(chain, [lotId]) : [];
  const { warnings: shared, comparison } = await compareWithOthers(chain, attesting);
  const gaps = isInventory && (await hasRealMoney(chain)) ? await findGaps(chain, attesting) : [];
  return { ...vouching, comparison, warnings: [...crowded, ...shared, ...gaps, ...vouching.warnings] };
}

/**
 * While a list that could have these GPUs cannot be read, only a renewal passes. A facility's lot may go on at the
 * auditor's risk, because a stranger's list could otherwise end its value.
 */
async function compareWithOthers(chain: Chain, { lotId, boards, rows, hasEachGpu, withClaims }: Attesting) {
  let comparison = undefined as Comparison | undefined;
  const texts = await withVerifiedLists(chain, async (verified) => {
    const check = { lotId, purpose: "attest", boards, seen: rows, withClaims } as const;
    comparison = await compareLot(verified, check).catch(unlessNoEvents);
    return comparison?.warnings ?? [DUPLICATE_WORDS.noEvents];
  });
  const passed = { warnings: asking(...texts), comparison };
  if (hasEachGpu !== true || chain.boardsOf === undefined) return passed;
  const withheld = await findWithheld(chain, lotId, comparison?.unknown ?? []);
  const isBlind = texts.includes(DUPLICATE_WORDS.noEvents);
  if (withheld === undefined && !isBlind) return passed;
  if ((await chain.contracts.registry.evidenceClass(lotId)) > 0n) return passed;
  if (comparison?.isBound === true && (await isFacilityRenewal(chain, lotId))) return passed;
  const cause: Text = withheld === undefined ? DUPLICATE_WORDS.noEvents : DUPLICATE_WORDS.withheld(withheld);
  demand(await isInFacility(chain, lotId), "Attestation_ListWithheld", {
    en: `${cause.en} Nothing was attested. Try again when the GPUs can be compared.`,
    ja: `${cause.ja}証明は行われていません。照合できるようになってからやり直してください。`,
  });
  return { warnings: [stopping("uncompared", cause), ...texts.filter((text) => text !== cause)], comparison };
}

/** What an inventory lacks to protect lenders. */
async function findGaps(chain: Chain, { lotId, boards = [], rows, hasInvoices }: Attesting): Promise<Warning[]> {
  const names = rows?.map((row) => row.names) ?? boards.map(namesOf);
  const isRenewal = (await chain.contracts.registry.attestations(lotId, INVENTORY_LEVEL)).expiresAt !== 0n;
  const gaps: Warning[] = [];
  if (!names.every(hasBothNames)) gaps.push(stopping("oneName", WORDS.oneName));
  if (isRenewal) return gaps;
  if (boards.some(({ name }) => isUeid(name))) gaps.push(stopping("oneName", WORDS.byAttestationId));
  if (hasInvoices !== true && !(await hadInventory(chain, lotId))) gaps.push(stopping("noInvoices", WORDS.noInvoices));
  return gaps;
}

/**
 * Whether a swap voided the last inventory. A lot's cost never changes, so a repair needs no invoices. No view tells that
 * from a revocation, which voids the inventory without a swap, or ends its grace afterwards.
 */
async function hadInventory(chain: Chain, lotId: bigint): Promise<boolean> {
  const { registry } = chain.contracts;
  const [voidings = [], swaps = [], graces = []] =
    (await Promise.all([
      searchedEvents(chain, registry, registry.filters.AttestationVoided(lotId)),
      searchedEvents(chain, registry, registry.filters.DevicesSwapped(lotId)),
      searchedEvents(chain, registry, registry.filters.GraceSet(lotId)),
    ]).catch(unlessNoEvents)) ?? [];
  const isInventory = ({ args }: { args: { level: bigint } }) => Number(args.level) === INVENTORY_LEVEL;
  const [voided, grace] = [voidings.findLast(isInventory), graces.findLast(isInventory)];
  if (voided === undefined || !swaps.some(({ transactionHash }) => transactionHash === voided.transactionHash))
    return false;
  return grace?.args.untilAt !== 0n || grace.blockNumber < voided.blockNumber;
}
