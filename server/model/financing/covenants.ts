import { minus, sum } from "../../protocol/bigints.ts";
import type { Advance } from "../../schemas/operators.ts";
import { countryText } from "../../protocol/bytes.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { convertedAssets, rateRayOf } from "../../protocol/currencies.ts";
import { filingAt } from "../../protocol/filingAt.ts";
import { lotValueOf } from "../../protocol/lotValue.ts";
import { YEAR_SEC } from "../../protocol/seconds.ts";
import { MAX_REPORTED_LOTS, roomBeside, type NoRoom } from "../../protocol/telemetry/lotList.ts";
import { unpackMeter, type Meter } from "../../protocol/telemetry/meter.ts";
import { BPS } from "../../protocol/units.ts";

// The covenants that a lot would break. The contracts do not test them at a draw, but trap the cash soon after it.

type CovenantObstacle = Advance["covenantObstacles"][number];

const SLACK_BLOCK_COUNT = 32;

/** A lot's meter in the newest report; null if that does not name the lot. */
export async function newestMeterOf({ telemetry }: Contracts, lotId: bigint): Promise<Meter | null> {
  const [firstEpoch, lastEpoch] = await Promise.all([telemetry.firstEpoch(lotId), telemetry.lastEpoch()]);
  if (firstEpoch === 0n) return null;
  const { meters } = await filingAt(telemetry, lastEpoch, SLACK_BLOCK_COUNT);
  const words = meters.find((one) => one.lotId === lotId);
  return words === undefined ? null : unpackMeter(words);
}

/** Why the reports cannot take a lot that the newest one lacks; undefined if they can. */
export async function findNoRoom({ registry, telemetry }: Contracts, lotId: bigint): Promise<NoRoom | undefined> {
  const [{ gpuCount }, lotCount] = await Promise.all([registry.lot(lotId), registry.lotCount()]);
  if (lotCount <= MAX_REPORTED_LOTS) return roomBeside([])(gpuCount);
  const { chainId } = await telemetry.runner!.provider!.getNetwork();
  const { meters } = await filingAt(telemetry, await telemetry.lastEpoch(), SLACK_BLOCK_COUNT);
  return roomBeside(meters.map(unpackMeter), Number(chainId))(gpuCount);
}

/** Whether the lot reports, and is in a country that the facility and its lease allow. */
export async function siteObstacles(
  contracts: Contracts,
  lotId: bigint,
  meter: Meter | null,
  { countries, minCoverageBps }: { readonly countries: readonly string[]; readonly minCoverageBps: bigint },
  noRoomOf = () => findNoRoom(contracts, lotId),
): Promise<CovenantObstacle[]> {
  const { registry, leases } = contracts;
  const [code, leaseId] = await Promise.all([registry.country(lotId), leases.leaseOf(lotId)]);
  const leased = leaseId === 0n ? [] : [...(await leases.lease(leaseId)).terms.countries].map(countryText);
  const obstacles: CovenantObstacle[] = [];
  if ([countries, leased].some((allowed) => allowed.length > 0 && !allowed.includes(countryText(code))))
    obstacles.push({ code: "OtherCountry", found: null, needed: null });
  // Reports also name a lot whose hosts have never sent a reading.
  if (meter === null || meter.availableGpuSec + meter.reportingCount === 0n) {
    const noRoom = meter === null ? await noRoomOf() : undefined;
    return [...obstacles, { code: "NeverReported", found: null, needed: null, ...(noRoom && { noRoom }) }];
  }
  const neededCount = (meter.gpuCount * minCoverageBps + BPS - 1n) / BPS;
  if (meter.reportingCount < neededCount)
    obstacles.push({ code: "FewReporting", found: String(meter.reportingCount), needed: String(neededCount) });
  return obstacles;
}

/**
 * Whether a lot's own rent and hardware carry its part of the senior debt. This is for a facility that lists no lots,
 * where no other lot is sure to make up for it. Debt service is taken as level, at the fixed coupon or the spread.
 */
export async function debtObstacles(
  contracts: Contracts,
  address: string,
  lot: { readonly lotId: bigint; readonly drawAssets: bigint; readonly yearRentAssets: bigint },
  nowAt: bigint,
): Promise<CovenantObstacle[]> {
  const facility = contracts.facility(address);
  const [{ trapDscrBps, maxLtvBps }, classCount, fees, firstAt, secondAt] = await Promise.all([
    facility.covenants(),
    facility.classCount(),
    facility.fees(),
    facility.paymentAt(0),
    facility.paymentAt(1),
  ]);
  const classes = await Promise.all(
    Array.from({ length: Number(classCount) }, async (_, index) => (await facility.classAt(index)).terms),
  );
  const seniors = classes.slice(0, -1);
  const partOf = (assets: bigint) => (assets * lot.drawAssets) / sum(classes.map((one) => one.targetAssets));
  const yearCount = Math.max(1, Math.round(YEAR_SEC / Number(secondAt - firstAt)));
  const services = seniors.map(({ targetAssets, balloonAssets, couponBps, termMonthCount }) => {
    const [rate, count] = [Number(couponBps) / 10_000 / yearCount, Number(termMonthCount)];
    const level = rate === 0 ? 1 / count : rate / (1 - (1 + rate) ** -count);
    return BigInt(
      Math.round(yearCount * (Number(targetAssets - balloonAssets) * level + Number(balloonAssets) * rate)),
    );
  });

  const obstacles: CovenantObstacle[] = [];
  const netAssets = (lot.yearRentAssets * minus(BPS, sum([...fees].map(({ terms }) => terms.collectionsBps)))) / BPS;
  const coverAssets = (partOf(sum(services)) * trapDscrBps) / BPS;
  if (netAssets < coverAssets)
    obstacles.push({ code: "CoverTooLow", found: String(netAssets), needed: String(coverAssets) });
  if (maxLtvBps === 0n || (await isRentCounted(contracts, lot.lotId, nowAt))) return obstacles;
  const { exitAssets, entryAssets } = await (await lotValueOf(contracts.valuation)).hardwareOf(lot.lotId);
  const valueAssets = convertedAssets(exitAssets, await rateRayOf(contracts, await facility.asset()));
  const neededAssets = (partOf(sum(seniors.map((one) => one.targetAssets))) * BPS) / maxLtvBps;
  // Both figures are zero while the value is not known.
  if (entryAssets > 0n && valueAssets < neededAssets)
    obstacles.push({ code: "ValueTooLow", found: String(valueAssets), needed: String(neededAssets) });
  return obstacles;
}

/** Whether the lot's lessee is rated and unrelated, so that its rent can raise the lot's value. */
export async function isRentCounted({ leases, valuation }: Contracts, lotId: bigint, nowAt: bigint): Promise<boolean> {
  const leaseId = await leases.leaseOf(lotId);
  if (leaseId === 0n) return false;
  const { lessee, relatedParty } = (await leases.lease(leaseId)).terms;
  const { asOfAt, maxAgeSec } = await valuation.ratingOf(lessee);
  return !relatedParty && nowAt <= asOfAt + maxAgeSec;
}
