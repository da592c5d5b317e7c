import { MaxUint256 } from "ethers";
import { amountOf } from "../../../server/model/dealFile.ts";
import { DAY, UNIT } from "../../contracts/capitalStage.ts";
import { ENFORCEMENT } from "../../contracts/facilityWorld.ts";
import { curvePart } from "../hardware.ts";
import { hold, money } from "../violation.ts";
import { most, sum } from "../worth.ts";
import type { Life } from "./life.ts";
import type { Lot } from "./lot.ts";
import { ownCapitalAssets } from "./parked.ts";

// The price of a purchase's payoff, computed from docs/rules/deal.md and values.md. It reads the classes' balances,
// the leases and the risk office's rates, but no price and no appraisal.

/** A rating counts for this long after it has expired. */
const LAPSE_SEC = 30 * DAY;
const MONTH_SEC = (365 * DAY) / 12;

export const TABLE_BINDS = "table sets a payoff";
export const TABLE_FREES = "table spares a borrower";

/**
 * The sponsor pays the facility off. In a purchase, that must cost at least what the rules say. A borrower holds its
 * equity, and must pay no more than the claims, whatever the table says.
 */
export async function payOff(life: Life): Promise<void> {
  const { asset, people } = life.stage;
  const [claimAssets, tableAssets] = [await readClaimAssets(life), await computeTableAssets(life)];
  const prices = life.funded.deal.ownership === "purchase" ? await pricesOf(life, claimAssets) : undefined;
  const isEnforced = (await life.facility.state()) === ENFORCEMENT;
  const hadAssets = await asset.balanceOf(people.operator);
  await life.facility.connect(people.operator).payOff(MaxUint256);
  const paidAssets = hadAssets - (await asset.balanceOf(people.operator));
  if (isEnforced) {
    hold(prices === undefined, "the sponsor of a purchase took its lots out of enforcement");
    life.feats.push("payoff in enforcement");
  }
  const say = (assets: bigint) => `a payoff cost ${money(paidAssets)}, not ${money(assets)}`;
  if (prices === undefined) {
    if (tableAssets <= claimAssets + UNIT) return;
    hold(paidAssets <= claimAssets + UNIT, say(claimAssets));
    life.happenings.add(TABLE_FREES);
    return;
  }
  const dueAssets = most(prices.dueAssets, tableAssets);
  hold(paidAssets + UNIT >= dueAssets, say(dueAssets));
  if (paidAssets === tableAssets) life.happenings.add(TABLE_BINDS);
  life.payoff = { ...prices, dueAssets };
}

/** The deal file's price for the dates that were run, on what was drawn on the pledged lots; 0 without a table. */
async function computeTableAssets({ facility, funded, lots, pledged }: Life): Promise<bigint> {
  const { callPricesBps = [] } = funded.deal;
  const priceBps = callPricesBps[Number(await facility.paymentCount())] ?? callPricesBps.at(-1) ?? 0;
  const drawnAssets = sum(pledged.map((lot) => funded.drawsAssets[lots.indexOf(lot)]!));
  return (drawnAssets * BigInt(priceBps) + 9_999n) / 10_000n;
}

async function readClaimAssets(life: Life): Promise<bigint> {
  const { facility, funded } = life;
  const equityAssets = await facility.outstandingAssets(funded.classes.length - 1);
  let claimAssets = most(equityAssets - (await ownCapitalAssets(life)), 0n);
  for (const i of funded.deal.classes.keys())
    claimAssets += (await facility.claimAssets(i)) + (await facility.callPremiumAssets(i));
  return claimAssets;
}

async function pricesOf(life: Life, claimAssets: bigint): Promise<Life["payoff"]> {
  const { stage } = life;
  const { asOfAt, maxAgeSec, lesseeBucket } = await stage.valuation.ratingOf(stage.people.lessee);
  const bucket = life.nowAt <= Number(asOfAt + maxAgeSec) + LAPSE_SEC ? Number(lesseeBucket) : undefined;
  let [lotsAssets, unratedAssets] = [0n, 0n];
  for (const lot of life.pledged) {
    lotsAssets += BigInt(Math.floor(await valueOf(life, lot, bucket)));
    unratedAssets += BigInt(Math.floor(await valueOf(life, lot, undefined)));
  }
  return { dueAssets: most(claimAssets, lotsAssets), unratedAssets };
}

/**
 * The value of a working lot with the best evidence: empty, or with its lease up to the cost. The callable files have
 * level rents, without options or service credits.
 */
async function valueOf({ stage, funded, lots, nowAt }: Life, lot: Lot, bucket: number | undefined): Promise<number> {
  const { leases, valuation } = stage;
  const { evidenceHaircutBps, baseRateBps, spreadBps } = await valuation.rates();
  const { cost, residualBps } = funded.deal.lots[lots.indexOf(lot)]!;
  const whole = Number(amountOf(funded.deal, cost));
  const hardwareAt = (timeAt: number) =>
    whole * curvePart(residualBps, timeAt - funded.startAt) * (1 - Number(evidenceHaircutBps[4]) / 10_000);
  const leaseId = await leases.leaseOf(lot.lotId);
  if (leaseId === 0n || (bucket === undefined && leaseId !== lot.listedLeaseId)) return hardwareAt(nowAt);
  const { terms, status } = await leases.lease(leaseId);
  if (status.isInDefault) return hardwareAt(nowAt);

  const spread = spreadBps[Math.max(bucket ?? spreadBps.length - 1, Number(terms.lesseeBucket))]!;
  const rate = Number(baseRateBps + spread) / 120_000;
  const endFactor = (1 + rate) ** -Number(status.endCount - status.settledCount);
  const endAt = Math.max(nowAt, Number((await leases.periodAt(leaseId, status.endCount - 1n)).untilAt));
  const leased = (Number(terms.baseRentAssets) * (1 - endFactor)) / rate + hardwareAt(endAt) * endFactor;
  const waitMonths = Math.max(0, Number(terms.startAt) - nowAt) / MONTH_SEC;
  const waitFactor = (1 + rate) ** -Math.floor(waitMonths) / (1 + rate * (waitMonths % 1));
  return Math.max(hardwareAt(nowAt), Math.min(whole, leased * waitFactor));
}
