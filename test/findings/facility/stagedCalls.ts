import { MaxUint256, id } from "ethers";
import { calendarOf, later, paymentAtOf } from "../../../server/model/dealTerms.ts";
import { countryBytes } from "../../../server/protocol/leaseTerms.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { accepted, dealWorld, shipped } from "../../contracts/dealFileWorld.ts";
import { COUNTRY, DAY } from "../../contracts/facilityWorld.ts";
import { PURCHASE } from "./coreWorld.ts";

// A sponsor stages a breach on paper and then pays off, on the contracts. All rent is punctual.

const [LOT, SENIOR] = [PURCHASE.lots[0]!, PURCHASE.classes[0]!];
const net = (rent: string, callableMonth: number) => ({
  ...PURCHASE,
  termMonths: 60,
  callableMonth,
  operatingCosts: undefined,
  lots: [{ ...LOT, lease: { rent } }],
});
export const SHIPPED_PURCHASES = "xai-2026 xai-2026-balloon xai-quarterly ddtl-floating equipment-abs h200-japan".split(
  " ",
);

const PURCHASES = JSON.parse(
  JSON.stringify({
    lean: net("220,000", 24),
    template: { ...PURCHASE, callableMonth: 12 },
    ...Object.fromEntries(SHIPPED_PURCHASES.map((name) => [name, shipped(name)])),
    long: { ...net("290,000", 12), classes: [{ ...SENIOR, termMonths: 36 }] },
    twoDates: {
      ...net("290,000", 12),
      classes: [
        { ...SENIOR, principal: "1,000,000", termMonths: 18 },
        { ...SENIOR, name: "B", principal: "5,500,000", termMonths: 60 },
      ],
    },
    turbo: { ...net("220,000", 24), anticipatedRepaymentMonth: 24 },
  }),
) as Record<string, object>;

/** Callable purchases with a table of zero. The factory accepts that, and only the issuer's commands object. */
export const CALLABLE: Record<string, object> = Object.fromEntries(
  Object.entries(PURCHASES).map(([name, file]) => [name, { ...file, callPricesBps: [0] }]),
);

export const LIVES = ["honest", "amortise", "trap", "cured"] as const;

/** What the equity paid and got, in whole tokens, if the sponsor paid off in a month. */
export interface StagedCall {
  life: (typeof LIVES)[number];
  month: number;
  isRated: boolean;
  flows: { years: number; amount: number }[];
}

async function callableWorld(file: object) {
  const w = await dealWorld(file);
  const { deal } = w;
  const { startAt, fundedAt } = calendarOf(deal);
  await w.own.registerSite(countryBytes("CA"), id("abroad"));
  const withPaid = async (flows: StagedCall["flows"]) => {
    const earlier = flows.slice(1).reduce((sum, { amount }) => sum + amount, 0);
    const years = ((await w.time.latest()) - fundedAt) / (365 * DAY);
    return [...flows, { years, amount: (await w.paidTo(deal.classes.length)) - earlier }];
  };
  const payRent = async (month: number) => {
    await w.until(later(startAt, month + 1) + DAY);
    for (const [i, lotId] of w.lotIds.entries()) {
      const [period, gpus] = [month - deal.leases[i]!.startMonth, BigInt(deal.lots[i]!.gpuCount)];
      if (period < 0 || period >= deal.leases[i]!.months) continue;
      for (const endAt of (period === 0 ? [month, month + 1] : [month + 1]).map((one) => later(startAt, one))) {
        const availableGpuSec = gpus * BigInt(endAt - startAt);
        const allocatedGpuSec = (availableGpuSec * 9n) / 10n;
        await w.meters.record(lotId, endAt / 3600 - 1, { ...emptyMeter(gpus), availableGpuSec, allocatedGpuSec });
      }
      await w.leases.settle(lotId, period);
      const { assets } = await w.leases.receivable(lotId, period);
      if (assets > 0n) await w.leases.connect(w.lessee).pay(lotId, period, assets);
    }
  };
  return { ...w, withPaid, payRent };
}

/** What the equity gets if cash is trapped from the start, and repays debt on the last date before a payoff. */
export async function lateAmortisation(file: object, payoffAt: number): Promise<number> {
  const w = await callableWorld(file);
  const { facility, deal } = w;
  const { startAt } = calendarOf(deal);
  await w.own.moveLot(1, 3);
  await facility.declareCountry(1);
  let month = 0;
  const payUntil = async (endAt: number) => {
    while (later(startAt, month + 1) <= endAt) await w.payRent(month++);
  };
  for (let date = 0; paymentAtOf(deal, date) <= payoffAt; date++) {
    await payUntil(paymentAtOf(deal, date));
    await w.until(paymentAtOf(deal, date));
    if (paymentAtOf(deal, date + 1) > payoffAt) await facility.declareAmortisation(COUNTRY, 1);
    await facility.distribute();
  }
  await payUntil(payoffAt - 4 * DAY - 1);
  await w.until(payoffAt - 600);
  await w.appraise();
  await facility.connect(w.operator).payOff(MaxUint256);
  await facility.close();
  return await w.paidTo(deal.classes.length);
}

/** Tries a payoff in every sixth month of each life, with a rated and an unrated lessee. */
export async function stagedCalls(file: object, lives: readonly StagedCall["life"][] = LIVES): Promise<StagedCall[]> {
  const w = await callableWorld(file);
  const { facility, deal, withPaid, payRent } = w;
  const calls: StagedCall[] = [];
  const monthCount = Math.max(...deal.leases.map(({ months }) => months));
  for (const life of lives) {
    const funded = await w.networkHelpers.takeSnapshot();
    let flows = await withPaid([{ years: 0, amount: -Number(deal.residual.target) }]);
    for (let month = 1; month <= monthCount; month++) {
      await payRent(month - 1);
      await w.time.increase(7 * DAY);
      while ((await w.time.latest()) >= (await facility.nextPaymentAt()) && (await accepted(facility.distribute())));
      flows = await withPaid(flows);
      if (month === 1 && life !== "honest") await w.own.moveLot(1, 3).then(() => facility.declareCountry(1));
      if (month === 1 && life === "cured") await w.own.moveLot(1, 2).then(() => facility.cureCountry(1));
      if (month >= 5 && month < 10 && life === "amortise") await accepted(facility.declareAmortisation(COUNTRY, 1));
      if (month % 6 !== 0 || month < deal.callableMonth!) continue;
      for (const isRated of [true, false]) {
        const uncalled = await w.networkHelpers.takeSnapshot();
        const rating = { asOfAt: await w.time.latest(), maxAgeSec: isRated ? 300 * DAY : 0, lesseeBucket: 4 };
        await w.valuation.rate(w.lessee, rating);
        await w.appraise();
        await facility.connect(w.operator).payOff(MaxUint256);
        await facility.close();
        calls.push({ life, month, isRated, flows: await withPaid(flows) });
        await uncalled.restore();
      }
    }
    await funded.restore();
  }
  return calls;
}
