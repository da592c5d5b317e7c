import { concat, formatEther, id, type JsonRpcProvider } from "ethers";

import type { Telemetry } from "../../types/telemetry/Telemetry.ts";
import { Failure } from "../base/failure.ts";
import { readDataFee, readOperatorFee } from "../protocol/dataFee.ts";
import { filingAt } from "../protocol/filingAt.ts";
import { counted } from "../protocol/plural.ts";

// For how long a gas key can still pay. Checks, logs, metrics and notices all use this estimate.

export type GasDuty = "oracle" | "keeper";

/**
 * The gas of an hour, by "A month's cost" in docs/guide/running/networks.md under Amsterdam. An oracle is assumed to
 * send every report. A node takes a transaction only if the key can pay its whole limit, so `limitGas` is never spent.
 * The bytes are those of the hour's transactions, rounded up. A report also repeats the one before it.
 */
const NEEDS = {
  oracle: { hourGas: 175_000n, lotHourGas: 16_000n, limitGas: 450_000n, hourBytes: 1_000n, lotHourBytes: 256n },
  keeper: { hourGas: 60_000n, lotHourGas: 30_000n, limitGas: 2_000_000n, hourBytes: 50n, lotHourBytes: 25n },
} as const;

/** The data fee is that of compressed bytes, so it is asked for a sample that does not compress. */
const SAMPLE_BYTES = 1_024;
const makeSample = () => concat(Array.from({ length: SAMPLE_BYTES / 32 }, (_, index) => id(String(index))));

/** The operator's fee has a part for each transaction, so it is asked for a small one. */
const SAMPLE_GAS = 100_000n;

/** Below this, somebody is warned. It outlasts a weekend. */
export const LOW_HOUR_COUNT = 72;
/** Below this, a check fails and a notice is critical. */
export const CRITICAL_HOUR_COUNT = 24;
/** A year stands for any longer time, also on a chain whose gas is free. */
const MOST_HOUR_COUNT = 8_760n;

/** What all keys of a deployment pay for. */
export interface GasCosts {
  /** The base fee and the tip, and the fee of an L2's operator. */
  readonly priceWei: bigint;
  /** What a transaction offers at most for a unit of gas. */
  readonly offerWei: bigint;
  /** What an L2 asks besides the gas, for a byte of a transaction. */
  readonly byteWei: bigint;
  readonly lotCount: bigint;
}

export interface GasRunway {
  readonly address: string;
  readonly balanceWei: bigint;
  /** Whole hours for which the balance pays at the present fees. */
  readonly hourCount: number;
}

/**
 * The present costs, for the lots of the last report. Anyone can register more lots, and those cost no key anything.
 * Before there is a deployment, leave the contracts out. One lot is assumed then, and before the first report.
 */
export async function readGasCosts(
  provider: Pick<JsonRpcProvider, "getFeeData" | "call">,
  registry?: { lotCount(): Promise<bigint> },
  telemetry?: Telemetry,
): Promise<GasCosts> {
  const [{ gasPrice, maxFeePerGas }, registeredCount = 0n] = await Promise.all([
    provider.getFeeData(),
    registry?.lotCount(),
  ]);
  // If the node does not give the report, all registered lots count. The estimate is then too short, and never too long.
  const lotCount =
    telemetry === undefined || registeredCount <= 1n
      ? registeredCount
      : await countReportedLots(telemetry).catch(() => registeredCount);
  const priceWei = gasPrice ?? maxFeePerGas;
  if (priceWei === null) throw new Failure("Chain_NoGasPrice", "the node names no price of gas; use another node");
  const dataWei = await readDataFee(provider, makeSample());
  const operatorWei = dataWei === undefined ? 0n : await readOperatorFee(provider, SAMPLE_GAS);
  return {
    priceWei: priceWei + operatorWei / SAMPLE_GAS,
    offerWei: maxFeePerGas ?? priceWei,
    byteWei: (dataWei ?? 0n) / BigInt(SAMPLE_BYTES),
    lotCount: lotCount > 1n ? lotCount : 1n,
  };
}

async function countReportedLots(telemetry: Telemetry): Promise<bigint> {
  return BigInt((await filingAt(telemetry, await telemetry.lastEpoch())).meters.length);
}

/** The whole hours for which a balance pays, rounded down. */
export function payableHourCount(balanceWei: bigint, duty: GasDuty, costs: GasCosts): number {
  const { hourGas, lotHourGas, limitGas, hourBytes, lotHourBytes } = NEEDS[duty];
  const spareWei = balanceWei - limitGas * costs.offerWei;
  const hourWei =
    (hourGas + lotHourGas * costs.lotCount) * costs.priceWei +
    (hourBytes + lotHourBytes * costs.lotCount) * costs.byteWei;
  if (spareWei < 0n) return 0;
  return Number(spareWei >= MOST_HOUR_COUNT * hourWei ? MOST_HOUR_COUNT : spareWei / hourWei);
}

export async function readGasRunway(
  provider: Pick<JsonRpcProvider, "getBalance">,
  address: string,
  duty: GasDuty,
  costs: GasCosts,
): Promise<GasRunway> {
  const balanceWei = await provider.getBalance(address);
  return { address, balanceWei, hourCount: payableHourCount(balanceWei, duty, costs) };
}

/** What an empty key means, as a sentence. */
export const GAS_CONSEQUENCES: Readonly<Record<GasDuty, string>> = {
  oracle: "An oracle without gas still votes, but reports stop when no oracle can pay for them",
  keeper: "A keeper without gas invoices no rent, and runs no payment date",
};

/** What is to be said about a key. `whose` begins the sentence, such as "the keeper's gas key". */
export function gasFinding(
  whose: string,
  { address, balanceWei, hourCount }: GasRunway,
): { readonly state: "ok" | "warn" | "fail"; readonly text: string; readonly remedy?: string } {
  const lasting =
    hourCount === Number(MOST_HOUR_COUNT)
      ? "can pay for a year or more"
      : `can pay for about ${counted(hourCount, "more hour")}`;
  if (hourCount >= LOW_HOUR_COUNT) return { state: "ok", text: `${whose} ${lasting}` };
  const little = balanceWei === 0n ? "is empty" : `has only ${formatEther(balanceWei)} ETH, too little for an hour`;
  return {
    state: hourCount < CRITICAL_HOUR_COUNT ? "fail" : "warn",
    text: `${whose} ${hourCount === 0 ? little : lasting}`,
    remedy: `Send ETH to ${address}`,
  };
}
