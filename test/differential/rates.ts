import { encodeBytes32String, hexlify, toUtf8Bytes, ZeroAddress, ZeroHash } from "ethers";
import { fixingBefore } from "../../server/model/dates.ts";
import { periodOf, publishRate, type Facility } from "../../server/model/facility.ts";
import { reserveDue } from "../../server/model/steps.ts";
import type { ClassTerms, FacilityTerms } from "../../server/model/types.ts";
import { RAY } from "../../server/protocol/units.ts";
import { ADMIN, type FacilityPlayer, type World } from "./facilityPlayer.ts";
import type { Random } from "./random.ts";

// What a history with debt terms adds: all four day counts, floating coupons, a shrinking reserve, a cut-off for
// rent, and a token whose exchange rate moves (docs/rules/rates.md).

const INDEX_IDS = ["SOFR", "TONA"].map(encodeBytes32String);
const PUBLISHER = ADMIN;
const DOLLAR = 10 ** 8;

/** Makes the world's token a euro. */
export async function openRateSources({ ethers, facilities, asset }: World) {
  const feed = await ethers.deployContract("MockFeed", [8, DOLLAR]);
  const currencies = await ethers.getContractAt("Currencies", await facilities.currencies());
  await currencies.list(await ethers.deployContract("MockCoin", [6]), hexlify(toUtf8Bytes("USD")), ZeroAddress, 0, 0);
  await currencies.list(asset, hexlify(toUtf8Bytes("EUR")), feed, 86_400, 200);
  return { feed, referenceRates: await ethers.getContractAt("ReferenceRates", await facilities.referenceRates()) };
}

export function withRandomDebtTerms(random: Random, deal: FacilityTerms): FacilityTerms {
  const terms = { ...deal, cutOffDayCount: random.chance(0.5) ? 0 : random.whole(1, 45) };
  const classes = terms.classes.map((one): ClassTerms => {
    if (one.kind === "Residual") return one;
    const counted = { ...one, dayCount: random.pick([one.dayCount, "Actual365", "BondBasis"] as const) };
    if (one.principalKind === "LevelPay" || random.chance(0.25)) return counted;
    const floorBps = random.pick([0n, random.big(1, 300)]);
    return {
      ...counted,
      floating: { indexId: random.pick(INDEX_IDS), floorBps, capBps: floorBps + random.big(1, 900) },
    };
  });
  // The part is near to where it meets the target, so that target, part and floor each decide some dates.
  const seniorAssets = classes.slice(0, -1).reduce((sum, one) => sum + one.targetAssets, 0n);
  const reserveBps = (terms.reserveTargetAssets * random.big(3_000, 12_000)) / seniorAssets;
  if (reserveBps === 0n || reserveBps > 10_000n) return { ...terms, classes };
  return { ...terms, classes, reserveBps, reserveFloorAssets: random.part(terms.reserveTargetAssets / 2n) };
}

/** The debt terms as the factory takes them. */
export function debtTermsOf({ classes, reserveBps = 0n, reserveFloorAssets = 0n, cutOffDayCount = 0 }: FacilityTerms) {
  const floating = classes.slice(0, -1).map((one) => one.floating ?? { indexId: ZeroHash, floorBps: 0n, capBps: 0n });
  return { floating, reserveBps, reserveFloorAssets, cutOffDayCount };
}

/** Moves the exchange rate, and some indices. So fixings are missed, corrected, or too late by a second. */
export function moveRates(player: FacilityPlayer): void {
  const { random, rateSources } = player;
  if (rateSources === undefined) return;
  const price = random.big(0.7 * DOLLAR, 1.3 * DOLLAR);
  player.queue(PUBLISHER, rateSources.feed, "set", [price]);
  player.rateRay = (RAY * BigInt(DOLLAR)) / price;
  for (const indexId of INDEX_IDS) {
    if (player.rates.has(indexId) && random.chance(0.4)) continue;
    const rateE7 = random.big(-100_000, 900_000);
    player.queue(PUBLISHER, rateSources.referenceRates, "publish", [indexId, rateE7]);
    publishRate(player, indexId, player.nowAt, rateE7);
  }
}

/** Counts which of the debt terms decide the next payment date. */
export function countDebtTerms(player: FacilityPlayer, facility: Facility): void {
  const { fromAt } = periodOf(facility, facility.nextIndex);
  const seniors = facility.classes.slice(0, -1).filter(({ outstandingAssets }) => outstandingAssets > 0n);
  for (const { dayCount, floating } of seniors.map(({ terms }) => terms)) {
    player.count(dayCount);
    if (floating === undefined) continue;
    const { indexId, floorBps, capBps } = floating;
    const { rateE7, publishedAt } = fixingBefore(player.rates, indexId, fromAt);
    player.count(
      `index ${rateE7 < floorBps * 1_000n ? "below its floor" : rateE7 > capBps * 1_000n ? "above its cap" : "within its limits"}`,
    );
    if (fromAt - publishedAt > 62n * 86_400n) player.count("fixing missed");
    if (fixingBefore(player.rates, indexId, fromAt + 1n).publishedAt === fromAt)
      player.count("fixing a second too late");
  }
  const seniorAssets = seniors.reduce((sum, one) => sum + one.outstandingAssets, 0n);
  const { terms, state } = facility;
  if (terms.cutOffDayCount !== 0) player.count("date with a cut-off");
  const dueAssets = reserveDue(terms, seniorAssets);
  if (state === "Performing" && dueAssets < seniorAssets && dueAssets < terms.reserveTargetAssets)
    player.count(dueAssets === terms.reserveFloorAssets ? "reserve at its floor" : "reserve shrunk");
}
