import { futureDayText, wrongCountText } from "../../actions/auditor/contradictions.ts";
import { servedBoards } from "../../audit/servedLots.ts";
import { countListedGpus, isFutureDay, isWrongCount } from "../../audit/statedLot.ts";
import { nameFlag } from "../../protocol/losses.ts";
import { counted } from "../../protocol/plural.ts";
import { EPOCH_SEC } from "../../protocol/units.ts";
import type { LotDetail } from "../../schemas/api.ts";
import type { PortalApi } from "./portalApi.ts";

// Finds the attested lots whose registration cannot be true. The contracts accept any attestation of an auditor, and
// the commands up to 0.8.0 compared neither the count nor the day.

export interface LotWarning {
  readonly lotId: bigint;
  /** `unchecked`: the API did not give the lot's list. */
  readonly kind: "wrongCount" | "futureDay" | "unchecked";
  readonly lienHolder: string | null;
  readonly text: string;
}

/**
 * Compares lots with their published lists and with today's date: those with valid evidence, and those that are pledged
 * to these facilities, whose evidence may have ended. A stranger can add to neither.
 */
export async function checkAttestedLots(
  api: PortalApi,
  facilities: ReadonlySet<string>,
): Promise<{ warnings: LotWarning[]; lines: string[] }> {
  const attested = new Map<string, LotDetail>();
  for (const filter of [{ evidenceClass: "1" }, ...[...facilities].map((facility) => ({ facility }))])
    for (const lot of await api.list<LotDetail>("/v1/lots", "after", filter)) attested.set(lot.lotId, lot);
  // A local chain can be ahead of this machine's clock.
  const [newest] = (await api.request<{ items: { epoch: string }[] }>("GET", "/v1/epochs?limit=1")).items;
  const chainAt = (BigInt(newest?.epoch ?? 0) + 1n) * EPOCH_SEC;
  const warnings: LotWarning[] = [];
  for (const lot of attested.values()) warnings.push(...(await checkLot(api, lot, chainAt, facilities)));

  const lotsWith = (isUnchecked: boolean) =>
    new Set(warnings.filter(({ kind }) => (kind === "unchecked") === isUnchecked).map(({ lotId }) => lotId)).size;
  const sum = `${counted(attested.size, "attested lot")}; contradicting the registration: ${lotsWith(false)}; list not read: ${lotsWith(true)}`;
  return { warnings, lines: [...warnings.map(({ text }) => text), sum] };
}

async function checkLot(
  api: PortalApi,
  served: LotDetail,
  chainAt: bigint,
  facilities: ReadonlySet<string>,
): Promise<LotWarning[]> {
  const { lienHolder, identityRoot } = served;
  const [lotId, gpuCount] = [BigInt(served.lotId), BigInt(served.gpuCount)];
  const commissionedAt = BigInt(served.commissionedAt);
  const boards = await servedBoards(api.read, identityRoot).catch(() => undefined);
  const listedCount = boards && countListedGpus(boards);
  const remedy =
    lienHolder !== null && facilities.has(lienHolder)
      ? `It is pledged to the facility ${lienHolder}, so tell its investors.`
      : `Revoke its evidence before a facility lends on it: rackbond govern call registry.revokeAttestation ${lotId} 1`;
  const warnings: LotWarning[] = [];
  const warn = (kind: LotWarning["kind"], text: string) => warnings.push({ lotId, kind, lienHolder, text });
  if (isWrongCount(gpuCount, listedCount))
    warn("wrongCount", `${wrongCountText({ lotId, gpuCount }, listedCount).en} ${remedy}`);
  else if (boards === undefined)
    warn(
      "unchecked",
      `This API did not give the list of lot ${lotId}, so its number of GPUs was not checked. Ask its operator to run rackbond operator publish, or add ${nameFlag("partial")}.`,
    );
  if (isFutureDay(commissionedAt, chainAt))
    warn("futureDay", `${futureDayText({ lotId, commissionedAt }).en} ${remedy}`);
  return warnings;
}
