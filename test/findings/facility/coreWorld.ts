import { readFileSync } from "node:fs";
import { AbiCoder, id, type TransactionRequest } from "ethers";
import type { Caller } from "../../../server/actions/due/call.ts";
import { keepFacility, keepLease } from "../../../server/actions/due/duties.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { calendarOf } from "../../../server/model/dealTerms.ts";
import { leasedLotOf } from "../../../server/model/financing/leasedLot.ts";
import { loanLimitsOf, loanOf } from "../../../server/model/financing/loan.ts";
import { LOAN_TERMS } from "../../../server/model/financing/loanFile.ts";
import { min } from "../../../server/protocol/bigints.ts";
import { answerOrRefusal, contractsAt } from "../../../server/protocol/contracts.ts";
import type { Addresses } from "../../../server/protocol/deployment.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { TEMPLATE, accepted, dealWorld, type Prelude } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";

// The three first deals that the tools offer, with their operating costs, and kept by the keeper's own list of duties.

/** The template, which is a purchase. */
export const PURCHASE = dealTemplate(TEMPLATE.start);
/** The loan that docs/guide/first-deal.md links to. */
export const EXAMPLE_LOAN = JSON.parse(readFileSync("scripts/rehearse/life/deal.json", "utf8")) as object;

/** The template with other terms for its lease. */
export function purchaseWith(lease: object) {
  const lot = PURCHASE.lots[0]!;
  return { ...PURCHASE, lots: [{ ...lot, lease: { ...lot.lease, ...lease } }] };
}

/** The largest loan that `operator borrow` proposes on the template's lot and lease. */
export async function proposedLoan(): Promise<object> {
  const w = await keptWorld(PURCHASE);
  const token = { token: w.asset.target as string, code: "USD", decimalCount: 6, dollarDecimalCount: 6 };
  const leased = await leasedLotOf(w.contracts, 1n, token, BigInt(await w.time.latest()));
  const closing = { dayAt: calendarOf(w.deal).startAt, first: 0 };
  const sizing = { months: 36, couponBps: LOAN_TERMS.couponBps, operatingCosts: {} };
  const { byCoverAssets, byValueAssets } = loanLimitsOf(leased, closing, sizing);
  return loanOf(leased, closing, sizing, min(byCoverAssets, byValueAssets)).file;
}

export async function keptWorld(file: object, prelude?: Prelude) {
  const w = await dealWorld(file, prelude);
  const { facility, leases, registry, valuation, facilities, meters, time, admin } = w;
  const { startAt } = calendarOf(w.deal);
  const named = Object.entries({ leases, registry, valuation, facilities }).map(([name, { target }]) => [name, target]);
  // The duties expect a revert in the form that a node gives it.
  const contracts = contractsAt(Object.fromEntries(named) as Addresses, {
    provider: admin.provider,
    sendTransaction: (request: TransactionRequest) => admin.sendTransaction(request),
    call: (request: TransactionRequest) =>
      w.ethers.provider.call(request).catch((error: unknown) => {
        throw AbiCoder.getBuiltinCallException("call", {}, (error as { data: string }).data);
      }),
  });
  const attempt: Caller["attempt"] = async ({ method, args }) => {
    const answer = await answerOrRefusal(method.staticCall(...args));
    if (answer instanceof Refusal) return answer.code;
    await method(...args);
    return undefined;
  };
  const lotIds = async () => {
    const arePledged = await Promise.all(w.lotIds.map((lotId) => facility.isPledged(lotId)));
    return w.lotIds.filter((_, i) => arePledged[i]);
  };
  /** Invoices each period of a lease that ended at least a day ago. */
  const invoiceDue = async (leaseId: bigint) => {
    while ((await leases.unsettledUntilAt(leaseId)) !== 0n) {
      const { terms, status } = await leases.lease(leaseId);
      const ends = await leases.periodAt(leaseId, status.settledCount);
      if ((await time.latest()) < Number(ends.untilAt) + DAY) return;
      const { gpuCount } = await registry.lot(terms.lotId);
      for (const endAt of ends) {
        const availableGpuSec = gpuCount * (endAt - BigInt(startAt));
        await meters.record(terms.lotId, endAt / 3600n - 1n, { ...emptyMeter(gpuCount), availableGpuSec });
      }
      await leases.settle(leaseId, status.settledCount);
    }
  };
  /** One turn of the keeper, with a fresh curve, rating and appraisal. */
  const turn = async ({ isRated = true } = {}) => {
    const nowAt = await time.latest();
    const caller = { contracts, nowAt: BigInt(nowAt), attempt, dustAssets: () => Promise.resolve(1n) };
    for (let leaseId = await leases.leaseCount(); leaseId > 0n; leaseId--) {
      await invoiceDue(leaseId);
      await keepLease(caller, leaseId, () => true);
    }
    while (await accepted(facility.distribute()));
    if ((await facility.state()) < 4n) {
      await valuation.setCurve(id(MODEL), nowAt, 400 * DAY, 0, w.deal.lots[0]!.residualBps);
      if (isRated) await valuation.rate(w.lessee, { asOfAt: nowAt, maxAgeSec: 400 * DAY, lesseeBucket: 4 });
      await meters.setReportedUntil(nowAt);
      await valuation.appraise(facility, await lotIds());
    }
    await keepFacility(caller, { address: facility.target as string, isOlder: false, lotIds }, () => true);
  };
  /** Lets days pass, with a turn of the keeper after each step. */
  const pass = async (days: number, stepDays = days) => {
    for (let day = 0; day < days; day += stepDays) {
      await time.increase(stepDays * DAY);
      await turn();
    }
  };
  /** Lets time pass until the keeper has started enforcement. */
  const untilEnforced = async (stepDays = 5) => {
    for (let day = 0; (await w.state()) !== "Enforcement"; day += stepDays) {
      if (day > 1_500) throw new Error("the facility is never enforced");
      await pass(stepDays);
    }
  };
  /** Lot 1 misses two of the last seven midnights, which breaches its reporting covenant. */
  const goDark = async () => {
    const dayAt = Math.floor((await time.latest()) / DAY) * DAY;
    const { gpuCount } = await registry.lot(1);
    for (let day = 0; day < 7; day++) {
      const meter = { ...emptyMeter(gpuCount), reportingCount: day < 2 ? 0n : gpuCount };
      await meters.record(1, (dayAt - day * DAY) / 3600 - 1, meter);
    }
    await facility.declareCoverage(1, dayAt);
  };
  /** The fees and the recourse that the operator has earned, in whole tokens. */
  const earned = async () => w.whole(await facility.claimableAssets(w.operator));
  return { ...w, contracts, startAt, turn, pass, untilEnforced, goDark, earned };
}

/** The arguments that created the deal, with a raise that ends tomorrow. */
export async function readCreation({ facilities, time }: Awaited<ReturnType<typeof keptWorld>>) {
  const [created] = await facilities.queryFilter(facilities.filters.FacilityCreated());
  const { data } = await created!.getTransaction();
  const args = facilities.interface.decodeFunctionData("createWithOwnership", data);
  const [settings, terms, debtTerms] = args.toArray(true) as [unknown[], unknown[], never];
  return { settings: settings.with(6, (await time.latest()) + DAY) as never, terms, debtTerms };
}
