import type { ActionContext } from "../actions/action.ts";
import { hasDoubt, hasOutage, readAgreedClass } from "../actions/due/doubt.ts";
import { isMarkdown } from "../actions/staff/markdown.ts";
import type { ApiClient } from "../base/apiClient.ts";
import { PRICE_SCALE } from "../model/market.ts";
import { isOlder } from "../older/marks.ts";
import { utcText } from "../protocol/calendar.ts";
import { lotValueOf } from "../protocol/lotValue.ts";
import { BPS, DAY_SEC } from "../protocol/units.ts";
import type { Operation } from "../schemas/access.ts";
import type { Facility, LotDetail } from "../schemas/api.ts";
import type { Deadline } from "../schemas/deadlines.ts";
import type { Lease } from "../schemas/leases.ts";

// A senior share stays at par while rent covers it, and then falls in one step. A loan can be liquidated in the same
// block, so its borrower has to hear of what leads to the step (docs/rules/values.md).

export type Chain = Pick<ActionContext, "contracts" | "deployment" | "provider">;
type Api = Pick<ApiClient, "list" | "request">;

/** The time that a multisig gets to repay before a known date. */
const LEAD_SEC = 5n * DAY_SEC;

/** Something that has begun, and can end in a lower price. */
export interface ComingFall {
  readonly key: string;
  readonly cause: string;
  /** The price after it, in a market's scale; null if that is not known. */
  readonly price: bigint | null;
}

export interface PriceOutlook {
  /** The price without any lessee's rent. */
  readonly barePrice: bigint;
  readonly falls: readonly ComingFall[];
  /** A lapse of evidence, near or past, that suspends the price instead of lowering it. */
  readonly suspension?: string | undefined;
}

/** What a class's price can fall to, and why it may do so soon. Undefined without lots, and on the oldest contracts. */
export async function priceOutlookOf(
  api: Api,
  chain: Chain,
  facility: Facility,
  classIndex: number,
  nowAt: bigint,
): Promise<PriceOutlook | undefined> {
  const { contracts } = chain;
  const { address, asset, classes } = facility;
  if (facility.lotIds.length === 0 || (await isOlder("valuation", contracts.valuation))) return undefined;
  const own = contracts.facility(address);
  const lots = await api.list<LotDetail>("v1/lots", "after", { facility: address });
  const lotIds = lots.map(({ lotId }) => lotId);
  const [worth, capitalAssets, shares] = await Promise.all([
    (await lotValueOf(contracts.valuation)).appraise(address, asset, lotIds),
    own.capitalAssets(),
    contracts.classToken(classes[classIndex]!.token).totalSupply(),
  ]);
  const priceWith = async (hardwareAssets: bigint) =>
    ((await own.enforcementAssets(capitalAssets + hardwareAssets))[classIndex]! * PRICE_SCALE) / shares;
  const barePrice = await priceWith(worth.hardwareAssets);
  const deadlines = await api.list<Deadline>("v1/deadlines", "after", { facility: address });
  const isNear = ({ dueAt }: Deadline) => BigInt(dueAt) <= nowAt + LEAD_SEC;

  const falls: ComingFall[] = [];
  // The debts of a lease that is already in default stay mere notices.
  const overdue = deadlines.filter((one) => one.kind === "InvoiceDue" && one.isOverdue && one.severity !== "notice");
  const late = overdue.find((one) => isNear(one) || nowAt >= BigInt(one.actByAt) + DAY_SEC);
  const rating = deadlines.find((one) => one.kind === "RatingExpiring" && isNear(one));
  if (late !== undefined) {
    const cause = `Invoice ${late.target} is overdue, and its lease can be in default from ${utcText(late.dueAt)}.`;
    falls.push({ key: "rent", cause, price: barePrice });
  }
  if (rating !== undefined) {
    const cause = `The rating of a lessee is valid only until ${utcText(rating.dueAt)}, and 30 days later its rent no longer counts.`;
    falls.push({ key: "rating", cause, price: barePrice });
  }
  const expiries = deadlines.filter(
    (one) => one.kind === "EvidenceExpiring" && isNear(one) && BigInt(one.dueAt) > nowAt,
  );
  const levelOf = ({ deadlineId }: Deadline) => Number(deadlineId.split("/").at(-1));
  const agreedClass = expiries.length > 0 || hasDoubt(worth) ? await readAgreedClass(contracts, address) : 1n;
  const lapsed =
    agreedClass > 1n ? lots.find((lot) => (lot.valuedEvidenceClass ?? lot.evidenceClass) < agreedClass) : undefined;
  if (
    hasDoubt(worth) &&
    overdue.length === 0 &&
    rating === undefined &&
    (lapsed === undefined || (await hasOutage(contracts, lotIds)))
  ) {
    const cause = "A lot is down or unattested, so its rent is in doubt.";
    falls.push({ key: "doubt", cause, price: barePrice });
  }
  const isAgreed = (one: Deadline) => agreedClass > 1n && levelOf(one) <= agreedClass;
  const [agreed, evidence] = [expiries.find(isAgreed), expiries.filter((one) => !isAgreed(one))];
  if (evidence.length > 0) {
    const keptBps = async (evidenceClass: number) =>
      BPS - (await contracts.valuation.evidenceHaircutBps(evidenceClass));
    // At worst all lots fall from the best class among them to the one below the lowest level that expires.
    const level = Math.min(...evidence.map(levelOf));
    const bestClass = Math.max(level, ...lots.map(({ evidenceClass }) => evidenceClass));
    const hardwareAssets = (worth.hardwareAssets * (await keptBps(level - 1))) / ((await keptBps(bestClass)) || BPS);
    const cause = `Evidence of lot ${evidence[0]!.lotId} expires at ${utcText(evidence[0]!.dueAt)}, which raises its haircut.`;
    falls.push({ key: "evidence", cause, price: await priceWith(hardwareAssets) });
  }
  const suspension = lapsed
    ? `Lot ${lapsed.lotId} has less than the agreed evidence.`
    : agreed &&
      `Lot ${agreed.lotId} has less than the agreed evidence from ${utcText(agreed.dueAt)}, unless that is renewed.`;
  return { barePrice, falls: [...falls, ...(await markdownsOf(api, chain, address, lots))], suspension };
}

/** The open proposals that lower an input of this facility's value. */
async function markdownsOf(api: Api, chain: Chain, payee: string, lots: readonly LotDetail[]): Promise<ComingFall[]> {
  const { items } = await api.request<{ items: Operation[] }>("GET", "v1/access/operations?limit=200&isOfAgent=false");
  const falls: ComingFall[] = [];
  for (const { eventId, state, target, callData, signature, readyAt } of items) {
    if (state !== "Waiting" && state !== "Ready") continue;
    if (signature === null || !(await isMarkdown(chain, { to: target, data: callData }))) continue;
    const name = signature.split("(")[0]!;
    if (name === "setCurve" || name === "rate") {
      const leases = await api.list<Lease>("v1/leases", "after", { payee });
      const subjects = [...lots.map(({ modelId }) => modelId), ...leases.map(({ lessee }) => lessee)];
      if (!subjects.some((subject) => BigInt(subject) === BigInt(`0x${callData.slice(10, 74)}`))) continue;
    }
    const cause = `A proposal (${name}) that lowers values can be executed from ${utcText(readyAt)}.`;
    falls.push({ key: `markdown/${eventId}`, cause, price: null });
  }
  return falls;
}
