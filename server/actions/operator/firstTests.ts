import type { Lender } from "../../model/financing/advance.ts";
import { siteObstacles } from "../../model/financing/covenants.ts";
import { isOlder } from "../../older/marks.ts";
import { max, min, sum } from "../../protocol/bigints.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import { filingAt } from "../../protocol/filingAt.ts";
import { PREVIEW_PATIENCE_MS } from "../../protocol/history.ts";
import { lotValueOf } from "../../protocol/lotValue.ts";
import { unpackMeter } from "../../protocol/telemetry/meter.ts";
import { BPS, DAY_SEC, EPOCH_SEC } from "../../protocol/units.ts";
import type { LotMeterRecord } from "../../schemas/api.ts";
import { OBSTACLE_WORDS, obstacleText } from "../../wording/obstacleWords.ts";
import { percentDownText, percentExactText } from "../../wording/ratios.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import { awaitsFirstReport } from "../due/firstReport.ts";
import type { Text } from "../figures.ts";
import { pledgedLots } from "../pledgedLots.ts";
import { bothLanguages, formatterOf } from "./amounts.ts";
import { lenderAt } from "./lenders.ts";

// Covenants are tested from the end of a funding on. These warnings say which of them would be broken then. They stop
// nothing, because a sponsor may have no time to wait.

const COVERAGE_DAYS = 7;
const SLACK_BLOCK_COUNT = 32;

const WORDS = {
  awaited: (lotId: bigint, time: string) => ({
    en: `Lot ${lotId} is in no report yet. The first one is expected soon after ${time}. Until then anyone can declare a breach of the reporting covenant, which would hold back the equity's cash for a day or two; the keeper does not. To be safe, wait for that report.`,
    ja: `ロット${lotId}はまだレポートに載っていません。最初のレポートは${time}の少し後の見込みです。それまでは誰でも報告率の条項違反を宣言でき、その場合は劣後への分配が1〜2日留保されます（キーパーは宣言しません）。確実を期すには、そのレポートを待ってください。`,
  }),
  lot: (lotId: bigint) => ({
    en: `Lot ${lotId} can break a covenant once the draws end, which holds back the equity's cash. `,
    ja: `引出期間が終わると、ロット${lotId}がコベナンツに抵触し、劣後への分配が留保されるおそれがあります。`,
  }),
  week: (lotId: bigint, found: string, needed: string) => ({
    en: `Over a recent week of midnights, ${found} of the GPUs of lot ${lotId} reported, and a covenant needs ${needed}. Once the draws end, that holds back the equity's cash until a week meets it. Keep the agents running, and wait if you can.`,
    ja: `ロット${lotId}の最近7日間（毎日0時）の報告率は${found}で、コベナンツは${needed}以上を求めています。引出期間が終わると、基準を満たすまで劣後への分配が留保されます。エージェントを動かし続け、可能であれば待ってください。`,
  }),
  value: (found: string, needed: string) => ({
    en: `The collateral counts for ${found}, and the covenant on loan to value needs ${needed}. Once the draws end, that holds back the equity's cash. Check whether a price curve, a lessee's rating or an attestation is still to come, and wait for it if you can.`,
    ja: `担保価値は${found}で、LTVの条項には${needed}が必要です。引出期間が終わると、劣後への分配が留保されます。価格曲線、借り手の格付、監査人の証明に未了のものがないか確認し、可能であれば待ってください。`,
  }),
  unchecked: {
    en: "It could not be checked whether the covenants hold once the draws end. Look at the facility's covenants first.",
    ja: "引出期間の終了後にコベナンツを満たすかどうかを確認できませんでした。先に案件のコベナンツを確認してください。",
  },
};

/** A check that fails, as on a node that lacks old events, must not keep a sponsor from its deadline. */
const orUnchecked = (checking: Promise<Text[]>) => checking.catch(() => [WORDS.unchecked]);

/** The covenants that a facility would break if its funding ended now. */
export function warnOfFirstTests(context: ActionContext, address: string, unit: Unit): Promise<Text[]> {
  return orUnchecked(testFacility(context, address, unit));
}

/** The reporting covenant that a lot would break by its last week, even if all its GPUs report now. */
export function warnOfDarkWeek(context: ActionContext, address: string, lotId: bigint): Promise<Text[]> {
  const covenants = context.contracts.facility(address).covenants();
  const listMeters: ListMeters = async (from, to) =>
    (
      await context.api?.request<{ items: LotMeterRecord[] }>(
        "GET",
        `v1/lots/${lotId}/meters?step=day&from=${from}&to=${to}`,
      )
    )?.items ?? [];
  return orUnchecked(
    covenants.then(({ minCoverageBps }) => testWeeks(context.contracts, [lotId], minCoverageBps, listMeters)),
  );
}

async function testFacility(context: ActionContext, address: string, unit: Unit): Promise<Text[]> {
  const { contracts } = context;
  const [lender, lotIds] = await Promise.all([lenderAt(context, address), pledgedLots(contracts)(address)]);
  if (lender === undefined) return [WORDS.unchecked];
  if (lotIds.length === 0 || (await isOlder("facility", contracts.facility(address)))) return [];
  const { minCoverageBps, maxLtvBps } = await contracts.facility(address).covenants();
  const terms = { address, countries: lender.countries, minCoverageBps };
  const found = await Promise.all([
    testPlaceAndReports(context, lotIds, terms, unit),
    testValue(contracts, lender, lotIds, maxLtvBps, unit),
  ]);
  return found.flat();
}

type LotTerms = Pick<Lender, "address" | "countries"> & { readonly minCoverageBps: bigint };

/** The covenants on countries and reporting that these lots would break in a facility. They need not be pledged yet. */
export async function testPlaceAndReports(
  context: ActionContext,
  lotIds: readonly bigint[],
  terms: LotTerms,
  unit: Unit,
): Promise<Text[]> {
  const found = await Promise.all([
    testLots(context, lotIds, terms, unit),
    testWeeks(context.contracts, lotIds, terms.minCoverageBps),
  ]);
  return found.flat();
}

/** The meters of the lots in the report of an epoch. */
async function readMeters({ telemetry }: Contracts, epoch: bigint) {
  const { meters } = await filingAt(telemetry, epoch, SLACK_BLOCK_COUNT, PREVIEW_PATIENCE_MS);
  return new Map(meters.map((words) => [words.lotId, unpackMeter(words)]));
}

/** Tests the country of each lot, and its meter in the newest report. */
async function testLots(
  context: ActionContext,
  lotIds: readonly bigint[],
  terms: LotTerms,
  unit: Unit,
): Promise<Text[]> {
  const { contracts } = context;
  const { registry, telemetry } = contracts;
  const [lastEpoch, nowAt] = await Promise.all([telemetry.lastEpoch(), chainTimeAt(context)]);
  const isTested = terms.minCoverageBps > 0n;
  const meters = isTested ? await readMeters(contracts, lastEpoch) : undefined;
  const expectedAt = (max(lastEpoch + 1n, nowAt / EPOCH_SEC) + 1n) * EPOCH_SEC;
  const testLot = async (lotId: bigint): Promise<Text[]> => {
    const obstacles = await siteObstacles(contracts, lotId, meters?.get(lotId) ?? null, terms);
    const hasRoom = obstacles.every(({ noRoom }) => noRoom === undefined);
    const isAwaited =
      isTested && hasRoom && (await awaitsFirstReport(contracts, terms.address, lotId, PREVIEW_PATIENCE_MS));
    const warnings = obstacles
      .filter(({ code }) => code === "OtherCountry" || (isTested && !isAwaited))
      .map((one) =>
        bothLanguages(
          (to) => WORDS.lot(lotId)[to] + obstacleText(one, { ...formatterOf(unit, to), words: OBSTACLE_WORDS[to] }),
        ),
      );
    if (!isAwaited) return warnings;
    // The covenant itself excuses a lot for a week after its commissioning.
    const { commissionedAt } = await registry.lot(lotId);
    const isExcused = commissionedAt <= nowAt && expectedAt < commissionedAt + BigInt(COVERAGE_DAYS) * DAY_SEC;
    return isExcused ? warnings : [...warnings, WORDS.awaited(lotId, formatterOf(unit).time(expectedAt))];
  };
  return (await Promise.all(lotIds.map(testLot))).flat();
}

/** The API's meters of the only lot, by day. Each spares a search of the chain, and a false one can only hide a note. */
type ListMeters = (fromEpoch: bigint, toEpoch: bigint) => Promise<LotMeterRecord[]>;

/** Tests the weeks up to the two newest reported midnights, because the keeper takes the newest that is Final. */
async function testWeeks(
  contracts: Contracts,
  lotIds: readonly bigint[],
  minCoverageBps: bigint,
  listMeters?: ListMeters,
): Promise<Text[]> {
  if (minCoverageBps === 0n) return [];
  const { telemetry } = contracts;
  const [lastEpoch, firstEpochs] = await Promise.all([
    telemetry.lastEpoch(),
    Promise.all(lotIds.map((lotId) => telemetry.firstEpoch(lotId))),
  ]);
  const isCounted = (firstEpoch: bigint, epoch: bigint) => firstEpoch > 0n && firstEpoch <= epoch;
  const newestDay = ((lastEpoch + 1n) * EPOCH_SEC) / DAY_SEC;
  const findEpoch = (dayIndex: number) => ((newestDay - BigInt(dayIndex)) * DAY_SEC) / EPOCH_SEC - 1n;
  const listed = (await listMeters?.(findEpoch(COVERAGE_DAYS), findEpoch(0)).catch(() => [])) ?? [];
  const readCounts = async (epoch: bigint): Promise<Map<bigint, { reportingCount: bigint }>> => {
    const { meter } = listed.find((one) => one.epoch === String(epoch)) ?? {};
    if (meter === undefined) return await readMeters(contracts, epoch);
    return new Map([[lotIds[0]!, { reportingCount: BigInt(meter.reportingCount) }]]);
  };
  const midnights = await Promise.all(
    Array.from({ length: COVERAGE_DAYS + 1 }, async (_, dayIndex) => {
      const epoch = findEpoch(dayIndex);
      const isRead = firstEpochs.some((first) => isCounted(first, epoch)) && !(await telemetry.skipped(epoch));
      return { epoch, meters: isRead ? await readCounts(epoch) : undefined };
    }),
  );
  const testLot = async (lotId: bigint, place: number): Promise<Text[]> => {
    const { gpuCount } = await contracts.registry.lot(lotId);
    const counts = midnights.map(({ epoch, meters }) =>
      meters && isCounted(firstEpochs[place]!, epoch) ? (meters.get(lotId)?.reportingCount ?? 0n) : gpuCount,
    );
    const bps = (min(sum(counts.slice(0, -1)), sum(counts.slice(1))) * BPS) / (gpuCount * BigInt(COVERAGE_DAYS));
    if (bps >= minCoverageBps) return [];
    return [WORDS.week(lotId, percentDownText(Number(bps)), percentExactText(Number(minCoverageBps)))];
  };
  return (await Promise.all(lotIds.map(testLot))).flat();
}

/** Tests the loan to value by what an appraisal would find now, after the unused escrow has gone back. */
async function testValue(
  contracts: Contracts,
  { address, asset, initialReserveAssets }: Lender,
  lotIds: bigint[],
  maxLtvBps: bigint,
  unit: Unit,
): Promise<Text[]> {
  const lotValue = maxLtvBps === 0n ? undefined : await answerOr(lotValueOf(contracts.valuation), undefined);
  if (lotValue === undefined) return [];
  const facility = contracts.facility(address);
  const [worth, capitalAssets, escrowAssets, drawnAssets, classCount] = await Promise.all([
    lotValue.appraise(address, asset, lotIds),
    facility.capitalAssets(),
    facility.escrowAssets(),
    facility.totalDrawnAssets(),
    facility.classCount(),
  ]);
  const owed = await Promise.all(Array.from({ length: Number(classCount) }, (_, index) => facility.owedAssets(index)));
  const returnedAssets = escrowAssets - min(escrowAssets, initialReserveAssets);
  const owedAssets = sum(owed) - (sum(owed) * returnedAssets) / (escrowAssets + drawnAssets);
  const valueAssets = worth.exitAssets + worth.owedAssets + capitalAssets - returnedAssets;
  if (owedAssets * BPS <= maxLtvBps * valueAssets) return [];
  const { amount } = formatterOf(unit);
  return [WORDS.value(amount(valueAssets), amount((owedAssets * BPS) / maxLtvBps))];
}
