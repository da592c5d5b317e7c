import { ZeroAddress } from "ethers";
import { gasLimitOf, INDEX_SPARE_GAS } from "../../../server/protocol/gasLimit.ts";
import { DAY } from "../../contracts/capitalStage.ts";
import { placeOf } from "../chain/contracts.ts";
import { refused } from "../refusal.ts";
import { hold, money } from "../violation.ts";
import { accepted, type Bill, type Life } from "./life.ts";
import { watchDefault } from "./risks.ts";

// The leases of a deal's life. The lessee pays every invoice in the end, because a court would make it.

/** The lessee pays a small rest this long after its due time. */
const REST_SEC = 45 * DAY;
/** A period waits this long for an index that gives no rate. */
const INDEX_WAIT_SEC = 10 * DAY;
const BPS = 10_000n;

/** Invoices each month a day after its end, has the lessee pay what it means to, and declares its defaults. */
export async function keepLeases(life: Life): Promise<void> {
  const { leases } = life.stage;
  for (const { lot, leaseId } of life.lettings) {
    if (life.endedLeaseIds.has(leaseId)) continue;
    const { terms, status } = await leases.lease(leaseId);
    const { settledCount, endCount, endAt, isInDefault } = status;
    if (settledCount === endCount) life.endedLeaseIds.add(leaseId);
    for (let index = settledCount; index < endCount; ++index) {
      const key = [leaseId, index, endAt].join();
      const period = life.periods.get(key) ?? (await leases.periodAt(leaseId, index));
      life.periods.set(key, period);
      const isIndexed = terms.index.source !== ZeroAddress;
      const haltedUntilAt = leaseId === lot.listedLeaseId ? 0 : life.haltedUntilAt;
      const settleAt = Math.max(haltedUntilAt, Number(period.untilAt) + (isIndexed ? INDEX_WAIT_SEC : DAY));
      life.wake(settleAt);
      if (life.nowAt < settleAt) break;
      await lot.meter(...period.map(Number));
      await (isIndexed ? settleIndexed(life, leaseId, index) : leases.settle(leaseId, index));
      const creditBps = lot.creditBps(Number(period.fromAt), Number(period.untilAt));
      const assets = await bill(life, { leaseId, periodIndex: index, isRent: true });
      const agreedAssets = (terms.baseRentAssets * (BPS - creditBps)) / BPS;
      hold(
        endAt > 0n || isInDefault || assets === agreedAssets,
        `a month cost ${money(assets)}, not ${money(agreedAssets)}`,
      );
    }
  }
  for (const one of life.bills) {
    if (life.nowAt >= one.cureUntilAt)
      await (one.shortfall === undefined ? declareDefault : tryDefaultOnRest)(life, one);
    if (life.nowAt >= one.payAt && (await pay(life, one))) life.bills.delete(one);
    else for (const timeAt of [one.payAt, one.cureUntilAt + 1]) life.wake(timeAt);
  }
}

/** Settles with no more gas than the real keeper gives, whose estimate an index can deceive. */
async function settleIndexed({ stage: { clock, admin, leases } }: Life, leaseId: bigint, periodIndex: bigint) {
  const [from, to] = [admin.address, placeOf(leases)];
  const data = leases.interface.encodeFunctionData("settle", [leaseId, periodIndex]);
  const estimateGas = BigInt(await clock.request<string>("eth_estimateGas", [{ from, to, data, gasPrice: "0x0" }]));
  const { status } = await clock.send(from, to, data, gasLimitOf(estimateGas) + INDEX_SPARE_GAS);
  hold(status === "0x1", "an index kept the keeper from settling its lease");
}

/** Records a new invoice, and returns what the escrow has left of it. */
async function bill(life: Life, invoice: Pick<Bill, "leaseId" | "periodIndex" | "isRent">) {
  const { leaseId, periodIndex, isRent } = invoice;
  const owed = await life.stage.leases.receivable(leaseId, periodIndex).catch(refused);
  if (owed === undefined || owed.assets === 0n) return 0n;
  const [assets, dueAt, cureSec] = [owed.assets, Number(owed.dueAt), life.funded.deal.leases[0]!.cureDays * DAY];
  const shortfall = isRent ? await payShort(life, leaseId, periodIndex, assets) : undefined;
  const restSec = shortfall === "escrow" ? cureSec + 1 : REST_SEC;
  const delaySec = shortfall === undefined ? life.delaysSec.get(leaseId)?.shift() : restSec;
  const payAt = delaySec === undefined ? life.nowAt : dueAt + delaySec;
  life.bills.add({ ...invoice, assets, payAt, cureUntilAt: dueAt + cureSec, shortfall });
  return assets;
}

/** The lessee falls short on a new invoice if it means to. Returns how it did. */
async function payShort(life: Life, leaseId: bigint, periodIndex: bigint, assets: bigint) {
  const leases = life.stage.leases.connect(life.stage.people.lessee);
  const shortfall = life.shortfalls.get(leaseId);
  // Two rests together may be no small one, and the escrow would pay an older invoice first.
  const isInTheWay = (one: Bill) => one.leaseId === leaseId && (one.shortfall !== undefined || shortfall === "escrow");
  if (shortfall === undefined || [...life.bills].some(isInTheWay)) return undefined;
  life.shortfalls.delete(leaseId);
  const paidAssets = assets - { "a unit": 1n, "a quarter": assets / 4n, escrow: 0n }[shortfall];
  const paying = shortfall === "escrow" ? leases.prepay(leaseId, assets) : leases.pay(leaseId, periodIndex, paidAssets);
  if (!(await accepted(paying))) return undefined;
  if (life.afterDefault !== undefined) life.afterDefault.rentAssets += paidAssets;
  return shortfall;
}

async function pay(life: Life, { leaseId, periodIndex, isRent, shortfall }: Bill): Promise<boolean> {
  const leases = life.stage.leases.connect(life.stage.people.lessee);
  if (shortfall === "escrow") await leases.payFromEscrow(leaseId, periodIndex).catch(refused);
  const { assets, lateFeeAssets } = await life.stage.leases.receivable(leaseId, periodIndex);
  if (assets === 0n) return true;
  if (!(await accepted(leases.pay(leaseId, periodIndex, assets + lateFeeAssets)))) return false;
  if (isRent && life.afterDefault !== undefined) life.afterDefault.rentAssets += assets + lateFeeAssets;
  return true;
}

/** A stranger tries to end a running lease for a shortfall, also while a new invoice is open. */
async function tryDefaultOnRest(life: Life, rest: Bill): Promise<void> {
  const { stage, bills, nowAt } = life;
  const { leaseId, periodIndex, shortfall } = rest;
  if (shortfall === "a quarter") life.isRentLost = true;
  const { settledCount, endCount } = (await stage.leases.lease(leaseId)).status;
  const owesMore = [...bills].some((one) => one.leaseId === leaseId && one !== rest && nowAt >= one.cureUntilAt);
  if (owesMore || settledCount + 1n >= endCount) return;
  hold(
    !(await accepted(stage.leases.connect(stage.people.buyer).declareDefault(leaseId, periodIndex))),
    `a lease was ended ${shortfall === "escrow" ? "with its rent in the escrow" : "for a small rest"}`,
  );
}

async function declareDefault(life: Life, { leaseId, periodIndex }: Bill): Promise<void> {
  const { leases } = life.stage;
  life.isRentLost = true;
  if ((await leases.lease(leaseId)).status.isInDefault) return;
  if (!(await accepted(leases.declareDefault.staticCall(leaseId, periodIndex)))) return;
  const record = await watchDefault(life, leaseId);
  await leases.declareDefault(leaseId, periodIndex);
  await record();
  const { endCount, payee } = (await leases.lease(leaseId)).status;
  hold(!life.isStandingStill || payee !== placeOf(life.facility), "a lessee's default was declared in a standstill");
  await bill(life, { leaseId, periodIndex: endCount, isRent: false });
  life.wake(life.nowAt + 2 * DAY);
}
