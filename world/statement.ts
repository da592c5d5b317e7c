import { sum } from "../server/protocol/bigints.ts";
import type { Contracts } from "../server/protocol/contracts.ts";
import { dscrBpsOf } from "../server/protocol/cover.ts";
import { FACILITY_STATES } from "../server/protocol/deal.ts";
import type { Deployment } from "../server/protocol/deployment.ts";
import { activeGpuHoursPerMWh } from "../server/protocol/telemetry/efficiency.ts";
import { formatAssets } from "../server/protocol/units.ts";
import { coverText } from "../server/wording/ratios.ts";
import { OPERATING_FEE_INDEX } from "./budget.ts";

/** The places where a facility's income went, in base units: `received` is the sum of the others. */
export interface Cash {
  received: bigint;
  fees: bigint;
  claimable: bigint;
  claimed: bigint;
  reserve: bigint;
  collections: bigint;
}

const STEP_NAMES = ["fee", "interest", "reserve", "principal", "turbo", "trap", "fee excess", "residual"];
const [FEE, INTEREST, PRINCIPAL, TURBO, FEE_EXCESS] = [0n, 1n, 3n, 4n, 6n];
/** What these steps do not pay stays owed. The others only take what is left. */
const OWED_KINDS = [FEE, INTEREST, PRINCIPAL, FEE_EXCESS];
const DECIMALS = 6;
const STEPS_HEAD = "  step               due            paid";

/** An amount of the settlement token (six decimals) in dollars and cents. */
export function dollars(assets: bigint): string {
  const [whole = "0", fraction = ""] = formatAssets(assets, DECIMALS).split(".");
  return `$${whole.replace(/\B(?=(\d{3})+$)/g, ",")}.${fraction.padEnd(2, "0").slice(0, 2)}`;
}

/**
 * A facility's cash according to its contracts. `received` has the rent that its leases were paid, surplus that was
 * booked, the price of lots and of a redemption, and funding that was not drawn and went back or into the reserve. It
 * does not have what was raised and drawn, or what operators got back. `collections` includes trapped cash.
 */
export async function cashOf(contracts: Contracts, place: Deployment["facilities"][number]): Promise<Cash> {
  const facility = contracts.facility(place.address);
  const asset = await facility.asset();
  const unclaimed = await Promise.all(place.classTokens.map((token) => facility.unclaimedAssets(token)));
  const claims = await Promise.all(
    place.classTokens.map((address) => {
      const token = contracts.classToken(address);
      return token.queryFilter(token.filters.Claimed());
    }),
  );
  const returned = await facility.queryFilter(facility.filters.PerformingStarted());
  const surplus = await facility.queryFilter(facility.filters.SurplusBooked());
  const sold = await facility.queryFilter(facility.filters.LotSold());
  const repaid = await facility.queryFilter(facility.filters.OperatorPaid());
  const redeemed = await facility.queryFilter(facility.filters.Redeemed());
  return {
    received:
      (await rentPaid(contracts, place.address)) +
      sum(returned.map(({ args }) => args.returnedAssets + args.reserveAssets)) +
      sum(surplus.map((event) => event.args.assets)) +
      sum([...sold.map(({ args }) => args.priceAssets), ...redeemed.map(({ args }) => args.priceAssets)]) -
      sum(repaid.map(({ args }) => args.assets)),
    fees: await facility.feesPaidAssets(),
    claimable: sum(unclaimed),
    claimed: sum(claims.flat().map((event) => event.args.assets)),
    reserve: await facility.reserveAssets(),
    collections:
      (await facility.collectionsAssets()) +
      (await facility.trappedAssets()) +
      (await contracts.leases.collectableAssets(place.address, asset)),
  };
}

/**
 * The money that a payee received under leases: rent and fees, from escrow or from the lessee, the price of lots,
 * and what lots earned without a lease.
 */
async function rentPaid({ leases }: Contracts, payee: string): Promise<bigint> {
  const invoiced = [
    ...(await leases.queryFilter(leases.filters.Invoiced(undefined, undefined, payee))),
    ...(await leases.queryFilter(leases.filters.FeeInvoiced(undefined, undefined, payee))),
  ];
  const paid = [
    ...(await leases.queryFilter(leases.filters.Paid())),
    ...(await leases.queryFilter(leases.filters.PaidFromEscrow())),
  ].map(({ args }) => args.reduction);
  const bought = await leases.queryFilter(leases.filters.Purchased(undefined, undefined, payee));
  const remitted = await leases.queryFilter(leases.filters.Remitted(undefined, payee));
  return sum([
    ...invoiced.map(({ args }) => args.payment.paidAssets),
    ...paid.filter((one) => one.payee === payee).map((one) => one.lateFeeAssets + one.paidAssets),
    ...[...bought, ...remitted].map(({ args }) => args.assets),
  ]);
}

/** The report of a payment date: its arrears, what was due and paid for each step, the classes, and the lots' month. */
export async function paymentReport(
  contracts: Contracts,
  deployment: Deployment,
  place: Deployment["facilities"][number],
  paymentIndex: bigint,
  month: { fromEpoch: bigint; toEpoch: bigint },
): Promise<string[]> {
  const facility = contracts.facility(place.address);
  const [payment] = await facility.queryFilter(facility.filters.PaymentMade(paymentIndex));
  const steps = await facility.queryFilter(facility.filters.StepPaid(paymentIndex));
  if (payment === undefined) throw new Error(`payment ${paymentIndex} was not made`);
  const { dueAt, collectionsAssets, reserveAssets, trappedAssets } = payment.args;
  const title = `Payment ${paymentIndex + 1n} · ${dateText(dueAt)} · collections ${dollars(collectionsAssets)}`;
  const rows = [STEPS_HEAD];
  const operatingFee = (await facility.fees())[OPERATING_FEE_INDEX];
  const arrears: string[] = [];
  for (const { args } of steps) {
    const { kind, subjectIndex } = args.step;
    const name = STEP_NAMES[Number(kind)] ?? "step";
    const isOfClass = kind === INTEREST || kind === PRINCIPAL || kind === TURBO;
    const isOfFee = kind === FEE || kind === FEE_EXCESS;
    const subject = isOfFee ? ` ${subjectIndex + 1n}` : isOfClass ? ` ${classLetter(place, subjectIndex)}` : "";
    const cells = [dollars(args.dueAssets), dollars(args.paidAssets)].map((cell) => cell.padStart(15));
    rows.push(`  ${(name + subject).padEnd(12)}${cells.join(" ")}`);
    const unpaidAssets = args.dueAssets - args.paidAssets;
    if (OWED_KINDS.includes(kind) && unpaidAssets > 0n) arrears.push(`${name}${subject} ${dollars(unpaidAssets)}`);
  }
  const lines = [title, ...(arrears.length > 0 ? [`  IN ARREARS: ${arrears.join(", ")}`] : []), ...rows];
  if (operatingFee !== undefined)
    lines.push(`  fee ${OPERATING_FEE_INDEX + 1} pays the operator for power, colocation, staff, spares and insurance`);
  const factors = await Promise.all(place.classTokens.map((_, index) => facility.poolFactorWad(index)));
  const pool = factors.map((factor, index) => `${classLetter(place, BigInt(index))} ${ratio(factor, 10n ** 18n, 4)}`);
  lines.push(`  reserve ${dollars(reserveAssets)} · pool factors ${pool.join(", ")}`);
  const { netAssets, serviceAssets } = await facility.coverAt(paymentIndex);
  const coverBps = dscrBpsOf(netAssets, serviceAssets);
  const cover = coverBps === null ? "none due" : coverText(coverBps, "bare");
  const state = FACILITY_STATES[Number(await facility.state())] ?? "";
  lines.push(`  debt service cover ${cover} · ${state} · trapped ${dollars(trappedAssets)}`);
  for (const { lotId } of deployment.identities) {
    const r = await contracts.telemetry.ratios(lotId, month.fromEpoch, month.toEpoch);
    const [from, to] = await Promise.all([
      contracts.telemetry.meterAt(lotId, month.fromEpoch),
      contracts.telemetry.meterAt(lotId, month.toEpoch),
    ]);
    const efficiency = activeGpuHoursPerMWh({
      smActiveGpuSec: to.smActiveGpuSec - from.smActiveGpuSec,
      facilityEnergyWh: to.facilityEnergyWh - from.facilityEnergyWh,
    });
    lines.push(
      `  lot ${lotId}: allocated ${percent(r.allocationBps)}, SM active ${percent(r.smActiveBps)}, PUE ` +
        `${ratio(r.pueE4, 10_000n, 2)}, compute hours per MWh ${efficiency ?? "not known"}, ` +
        `carbon-free ${percent(r.cfeBps)}, ${r.gCO2ePerKWh} gCO2e/kWh, evidence class ${r.evidenceClassIndex}`,
    );
  }
  return [...lines, await describeValue(contracts, place)];
}

/** The lines of a payment's report that come before its table. */
export function headlinesOf(report: readonly string[]): string[] {
  return report.slice(0, report.indexOf(STEPS_HEAD));
}

/** The exit and entry value of the senior class. */
async function describeValue({ valuation }: Contracts, place: Deployment["facilities"][number]): Promise<string> {
  const { exitAssets, entryAssets, computedAt } = await valuation.classValue(place.address, 0);
  return `  tranche A worth ${dollars(exitAssets)} at exit, ${dollars(entryAssets)} at entry · valued ${dateText(computedAt)}`;
}

/**
 * Mean gas of the last `latest` reports, or of all if there are fewer, from the chain's receipts; 0 if there are none.
 */
export async function averageGas(contracts: Contracts, latest: number): Promise<bigint> {
  const reports = await contracts.telemetry.queryFilter(contracts.telemetry.filters.Submitted());
  const sample = reports.slice(-Math.min(latest, reports.length));
  const receipts = await Promise.all(sample.map((event) => event.getTransactionReceipt()));
  return receipts.length === 0 ? 0n : sum(receipts.map((receipt) => receipt.gasUsed)) / BigInt(receipts.length);
}

export function dateText(at: bigint | number): string {
  return new Date(Number(at) * 1000).toISOString().slice(0, 10);
}

export function percent(bps: bigint): string {
  return `${ratio(bps, 100n, 1)} %`;
}

function ratio(value: bigint, scale: bigint, digits: number): string {
  return (Number((value * 10_000n) / scale) / 10_000).toFixed(digits);
}

function classLetter(place: Deployment["facilities"][number], classIndex: bigint): string {
  const isResidual = Number(classIndex) === place.classTokens.length - 1;
  return isResidual ? "residual" : String.fromCharCode(65 + Number(classIndex));
}
