import { earlyExitWarnings, exitFormatterOf } from "../../actions/earlyExit.ts";
import { formatterOf } from "../../actions/operator/amounts.ts";
import type { ApiClient } from "../../base/apiClient.ts";
import { committedText } from "../../model/committedWords.ts";
import { callCautions, plantingCautions } from "../../protocol/financing/cautions.ts";
import type { Facility, Summary } from "../../schemas/api.ts";
import type { FacilityListing } from "../../schemas/listing.ts";
import { termText } from "../../wording/shownAmounts.ts";
import { TERM_WORDS, termLines } from "../../wording/termLines.ts";
import { DEBT_WORDS, debtLines } from "../../wording/debtTerms.ts";
import { indented } from "../printer.ts";
import type { VerbResult } from "../verb.ts";
import { readSettlementUnit } from "./units.ts";

/** `rackbond invest listing`: what a subscriber should read first. */
export async function listingOf(api: ApiClient, address: string): Promise<VerbResult> {
  const facility = await api.request<Facility>("GET", `v1/facilities/${address}`);
  const { cautions, plantedLeaseIds, formerLeases, assetSymbol, assetDecimalCount } = facility;
  const listing = await api.request<FacilityListing>("GET", `v1/facilities/${address}/listing`);
  const unit = { symbol: assetSymbol, decimalCount: assetDecimalCount };
  const { chainTimeAt } = await api.request<Summary>("GET", "v1/summary");
  const exits = await earlyExitWarnings(api, address, unit);
  const format = {
    ...formatterOf(unit),
    amount: (assets: bigint | string) => `${termText(BigInt(assets), assetDecimalCount)} ${assetSymbol}`,
    words: TERM_WORDS.en,
  };
  const dollars = formatterOf(await readSettlementUnit(api));
  const lotLines = ({ lot, lease }: FacilityListing["lots"][number]) => [
    `Lot ${lot.lotId}: ${lot.gpuCount} × ${lot.modelName} in ${format.country(lot.country)}`,
    ...indented([
      `cost: ${dollars.amount(lot.costAssets)}`,
      `commissioned: ${format.time(lot.commissionedAt)}`,
      `operator: ${lot.operator}`,
      `evidence class: ${lot.evidenceClass}`,
      `listed lease: ${lease === null ? "none" : `${lease.leaseId} (${lease.state})`}`,
      ...(lease === null ? [] : [`rent: ${committedText(lease, BigInt(chainTimeAt), exitFormatterOf(unit)).en}`]),
      ...(lease === null || lease.endAt === null ? [] : [`ends early: ${format.time(lease.endAt)}`]),
      ...indented(lease === null ? [] : termLines(lease, format).map(({ label, text }) => `${label}: ${text}`)),
    ]),
  ];
  return {
    json: { facility: address, cautions, plantedLeaseIds, formerLeases, ...listing },
    lines: [
      ...[...plantingCautions(facility), ...cautions, ...callCautions(facility)].map(({ text }) => `WARNING: ${text}`),
      ...exits.map(({ en }) => `WARNING: ${en}`),
      ...debtLines(facility, DEBT_WORDS.en, format.amount).map(({ label, text }) => `${label}: ${text}`),
      ...listing.lots.flatMap(lotLines),
      ...listing.subordinateLeases.map(({ leaseId, lotId }) => `Lease ${leaseId} of lot ${lotId} is subordinate.`),
    ],
  };
}
