import { id } from "ethers";

import { dollarCostOf, type Deal, type DealLease } from "../../model/dealFile.ts";
import { calendarOf, later } from "../../model/dealTerms.ts";
import { countryText } from "../../protocol/bytes.ts";
import { isLocalChain } from "../../protocol/localChain.ts";
import { readInPages } from "../../protocol/pages.ts";
import { counted } from "../../protocol/plural.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { isTestMoney } from "../../protocol/testMoney.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";
import { unitOf } from "../stablecoin/wallet.ts";
import { compareAmount, compareLease, compareValue, readLiveLease, type Difference } from "./leaseDifferences.ts";

// Compares lots and leases on the chain with a deal file, which is what its credit report and its prospectus describe.

type Chain = Pick<ActionContext, "contracts" | "deployment" | "provider">;
type Registered = Awaited<ReturnType<typeof readLot>>;

/** A deal file, and what is known of its parties. */
export interface Filing {
  readonly deal: Deal;
  /** By lot: the months of age that the file states. */
  readonly ages: readonly number[];
  /** By lease. An application has them, and names its lots in the file's order. */
  readonly lessees?: readonly string[];
  readonly operator?: string | undefined;
  /** Its leases may be opened later. */
  readonly isUnlet?: boolean;
}

/** A lot counts as new for so long, because it is installed and attested before its deal is made. */
const NEW_MONTHS = 3;

/** Refuses lots and leases that are not those of the file. */
export async function judgeLots(chain: Chain, filing: Filing, lotIds: readonly bigint[], asset: string) {
  const texts = await describeDifferences(chain, filing, lotIds, asset);
  if (texts.length === 0) return [];
  const [en, ja] = [texts.map((text) => text.en).join(" "), texts.map((text) => text.ja).join("")];
  return [
    new Refusal("Deal_Differs", {
      en: `${en} Write the chain's terms into the deal file and read its credit report again, or name lots and open leases that have the file's terms.`,
      ja: `${ja}チェーン上の条件を案件ファイルに記載して審査報告書を確認し直すか、ファイルどおりのロットとリースを用意してください。`,
    }),
  ];
}

/** A sentence for each lot that differs. More lots than the file has can each stand for a part of one. */
export async function describeDifferences(
  chain: Chain,
  filing: Filing,
  lotIds: readonly bigint[],
  asset: string,
): Promise<Text[]> {
  const { lots } = filing.deal;
  const [nowAt, unit, dollar] = await Promise.all([
    chainTimeAt(chain),
    unitOf(chain, asset),
    unitOf(chain, chain.deployment.addresses.asset),
  ]);
  const isPilot = !isLocalChain(chain.deployment.chainId) && (await isTestMoney(chain.provider, asset));
  const place = { asset, nowAt, unit, dollar, isPilot, isSplit: lotIds.length > lots.length };
  const openCounts = lots.map(({ gpuCount }) => BigInt(gpuCount));
  const found: Text[] = [];
  for (const [position, own] of (await readInPages(lotIds, (lotId) => readLot(chain, lotId))).entries()) {
    const open = [...lots.keys()].filter((index) => (filing.lessees ? index === position : openCounts[index]! > 0n));
    const [best] = open
      .map((index) => ({ index, differences: compareLot(own, filing, index, place) }))
      .sort((one, other) => one.differences.length - other.differences.length);
    if (best === undefined) {
      found.push({
        en: `Lot ${own.lotId} is not in the deal file.`,
        ja: `ロット${own.lotId}は案件ファイルにありません。`,
      });
      continue;
    }
    openCounts[best.index] = place.isSplit ? openCounts[best.index]! - own.lot.gpuCount : 0n;
    if (best.differences.length > 0) found.push(describeLot(own, lots[best.index]!.name, best.differences));
  }
  for (const [index, { name, gpuCount }] of lots.entries()) {
    const count = BigInt(gpuCount) - openCounts[index]!;
    if (openCounts[index] !== 0n)
      found.push({
        en: `The named lots have ${counted(count, "GPU")} for "${name}" of the deal file, which has ${gpuCount}.`,
        ja: `案件ファイルの「${name}」のGPUは${gpuCount}基ですが、指定されたロットでは${count}基です。`,
      });
  }
  return found;
}

async function readLot({ contracts }: Chain, lotId: bigint) {
  const { registry, valuation } = contracts;
  const [lot, country, live] = await Promise.all([
    registry.lot(lotId),
    registry.country(lotId),
    readLiveLease(contracts, lotId),
  ]);
  const [{ name: model }, rating] = await Promise.all([
    registry.models(lot.modelId),
    live && valuation.ratingOf(live.terms.lessee),
  ]);
  return { lotId, lot, model, country: countryText(country), live, rating };
}

interface Place {
  readonly asset: string;
  readonly nowAt: bigint;
  readonly unit: { readonly decimalCount: number };
  readonly dollar: { readonly decimalCount: number };
  /** A pilot runs on whatever GPUs are at hand, and their age costs nobody money. */
  readonly isPilot: boolean;
  readonly isSplit: boolean;
}

function compareLot(own: Registered, filing: Filing, index: number, place: Place): Difference[] {
  const { deal, ages, lessees, operator, isUnlet = false } = filing;
  const [{ lot, live }, filed, { asset, unit, dollar, isSplit }] = [own, deal.lots[index]!, place];
  const share = isSplit ? { gpuCount: lot.gpuCount, ofCount: BigInt(filed.gpuCount) } : { gpuCount: 1n, ofCount: 1n };
  const costs = [lot.costAssets, dollarCostOf(deal, filed) * 10n ** BigInt(dollar.decimalCount - 6)] as const;
  const untilAt = Math.min(Number(place.nowAt), calendarOf(deal).startAt);
  let ageMonths = 0;
  while (later(Number(lot.commissionedAt), ageMonths + 1) <= untilAt) ageMonths++;
  // A curve that begins below the cost tells the age too.
  const isAged = ageMonths <= ages[index]! + NEW_MONTHS || filed.residualBps[0]! < 10_000;
  const ofLot = [
    ...(lot.modelId === id(filed.model) ? [] : compareValue("model", own.model, filed.model)),
    ...(isSplit ? [] : compareValue("gpus", lot.gpuCount, filed.gpuCount)),
    ...compareValue("country", own.country, filed.country),
    ...compareAmount("cost (USD)", costs, { share, ...dollar, isRounded: (deal.currency?.code ?? "USD") !== "USD" }),
    ...(isAged || place.isPilot ? [] : compareValue("ageMonths", ageMonths, ages[index])),
    ...(operator === undefined ? [] : compareValue("operator", lot.operator.toLowerCase(), operator.toLowerCase())),
  ];
  const lease = deal.leases.find((one) => one.lot === index);
  // Only a take-or-pay lease is listed. Hours can be sold at any time.
  if (live === undefined)
    return lease?.pricing === "TakeOrPay" && !isUnlet ? [...ofLot, ["lease", "-", lease.pricing]] : ofLot;
  if (lease === undefined) return [...ofLot, ["lease", String(live.leaseId), "-"]];
  const lessee = lessees?.[deal.leases.indexOf(lease)];
  return [
    ...ofLot,
    ...compareLease(live, { deal, lease, lessee }, { asset, share, decimalCount: unit.decimalCount }),
    ...compareGrade(own, lease, place.nowAt),
  ];
}

/** The contracts take the worse of a lease's grade and its lessee's rating. A rating can improve after the file is written. */
function compareGrade({ live, rating }: Registered, lease: DealLease, nowAt: bigint): Difference[] {
  const { lesseeBucket, relatedParty } = live!.terms;
  const isRated = rating!.asOfAt + rating!.maxAgeSec >= nowAt;
  const grade = Math.min(7, Math.max(Number(lesseeBucket), isRated ? Number(rating!.lesseeBucket) : 0));
  return [
    ...(grade > lease.bucket ? compareValue("grade", grade, lease.bucket) : []),
    ...(relatedParty ? compareValue("unrated", true, lease.unrated === true) : []),
  ];
}

function describeLot({ lotId, live }: Registered, name: string, differences: readonly Difference[]): Text {
  const en = differences.map(
    ([field, chain, file]) =>
      `${field} is ${chain === "-" ? "missing" : chain} on the chain and ${file === "-" ? "missing" : file} in the file`,
  );
  const ja = differences.map(([field, chain, file]) =>
    `${field}はチェーン上で${chain}、ファイルで${file}`.replaceAll(/で-(?=、|$)/g, "でなし"),
  );
  return {
    en: `Lot ${lotId}${live ? ` with lease ${live.leaseId}` : ""} differs from "${name}" of the deal file: ${en.join("; ")}.`,
    ja: `ロット${lotId}${live ? `とリース${live.leaseId}` : ""}は案件ファイルの「${name}」と異なります：${ja.join("；")}。`,
  };
}
