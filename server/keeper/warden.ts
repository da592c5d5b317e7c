import type { BaseContractMethod, ContractTransactionResponse } from "ethers";

import { isFundingOver } from "../chain/fundingEnd.ts";
import { absenceCause } from "../chain/paymentWait.ts";
import { answerOrRefusal, send, type Contracts } from "../protocol/contracts.ts";
import { FACILITY_STATES, PAYING_STATES, TRIGGERS } from "../protocol/deal.ts";
import { Refusal } from "../protocol/refusal.ts";
import { unpackMeter } from "../protocol/telemetry/meter.ts";
import { BPS, DAY_SEC, EPOCH_SEC, HOUR_SEC } from "../protocol/units.ts";
import type { Turn, WardenVerb } from "./action.ts";
import type { Recorder } from "./meters.ts";

// Shows a facility the facts that anyone may show: the end of a raise, breaches and their cures, the margin, defaults,
// sales and the close (docs/rules/deal.md §5, §6). The contract decides: each call is tried before it is sent.

/** The midnights that a lot's coverage is measured at. */
const COVERAGE_DAY_COUNT = 7;

type Covenant = "Ltv" | "Coverage" | "Country";

/** What the warden shares with the rest of the keeper. */
export interface WardenParts {
  readonly recorder: Recorder;
  readonly pledgedTo: (facility: string) => Promise<bigint[]>;
}

/** Reviews each facility once an hour. `leaseIds` has the leases of each lot, the newest first. */
export function facilityWarden(contracts: Contracts, parts: WardenParts) {
  const reviewedAt = new Map<string, bigint>();
  return async (address: string, leaseIds: ReadonlyMap<bigint, readonly bigint[]>, turn: Turn): Promise<void> => {
    if (turn.nowAt < (reviewedAt.get(address) ?? 0n) + HOUR_SEC) return;
    reviewedAt.set(address, turn.nowAt);
    await new Review(contracts, parts, address, turn).run(leaseIds);
  };
}

/** One review of one facility. */
class Review {
  private readonly contracts: Contracts;
  private readonly parts: WardenParts;
  private readonly address: string;
  private readonly facility: ReturnType<Contracts["facility"]>;
  private readonly turn: Turn;

  constructor(contracts: Contracts, parts: WardenParts, address: string, turn: Turn) {
    this.contracts = contracts;
    this.parts = parts;
    this.address = address;
    this.facility = contracts.facility(address);
    this.turn = turn;
  }

  async run(leaseIds: ReadonlyMap<bigint, readonly bigint[]>): Promise<void> {
    if (["Raising", "Funding"].includes(await this.state())) await this.endRaise();
    // After a failed raise nobody gains by a lien, and it would keep the rent from the operator.
    if ((await this.state()) === "Refunding")
      for (const lotId of await this.parts.pledgedTo(this.address))
        if ((await this.attempt("release", `lot ${lotId}`, [lotId])) !== undefined)
          await this.attempt("completePurchase", `lot ${lotId}`, [lotId]);
    if (!PAYING_STATES.includes(await this.state())) return;
    const lotIds = await this.parts.pledgedTo(this.address);
    if (["Performing", "CashTrap"].includes(await this.state())) await this.testCovenants(lotIds);
    const periodStartAt = await this.facility.periodStartAt();
    await this.attempt("ratchet", "", [lotIds], periodStartAt - (periodStartAt % HOUR_SEC));
    if ((await this.state()) !== "Enforcement") await this.declareDefaults();
    for (const lotId of lotIds) await this.letGo(lotId, leaseIds.get(lotId)?.[0]);
    if ((await this.facility.lotCount()) === 0n) await this.attempt("close", "", []);
  }

  private async state() {
    return FACILITY_STATES[Number(await this.facility.state())]!;
  }

  /** The sponsor ends a raise or a funding in good time. The keeper does so only once their time is over. */
  private async endRaise(): Promise<void> {
    if ((await this.attempt("declareFailed", "", [])) === undefined) return;
    if (await isFundingOver(this.facility, this.turn.nowAt)) await this.attempt("startPerforming", "", []);
  }

  private async testCovenants(lotIds: readonly bigint[]): Promise<void> {
    const { maxLtvBps, minCoverageBps } = await this.facility.covenants();
    if (maxLtvBps > 0n) await this.test("Ltv", 0n, []);
    const dayAt = minCoverageBps > 0n ? await this.finalDayAt() : undefined;
    for (const lotId of lotIds) {
      await this.test("Country", lotId, [lotId]);
      if (dayAt === undefined) continue;
      // A test records seven meters, which costs gas. The reports tell beforehand whether it can fail.
      if ((await this.isBreached("Coverage", lotId)) || (await this.wasLow(lotId, dayAt, minCoverageBps)))
        await this.test("Coverage", lotId, [lotId, dayAt], dayAt);
    }
  }

  /**
   * Opens or cures a breach. Early amortisation cannot be undone, so it follows only if the covenant is broken today,
   * not if the cure lacks a value or a meter.
   */
  private async test(covenant: Covenant, subjectId: bigint, args: unknown[], lastAt?: bigint): Promise<void> {
    const about = covenant === "Ltv" ? "" : `lot ${subjectId}`;
    const isOpen = await this.isBreached(covenant, subjectId);
    const refusal = await this.attempt(isOpen ? `cure${covenant}` : `declare${covenant}`, about, args, lastAt);
    if (isOpen && refusal === "Facility_CovenantBroken")
      await this.attempt("declareAmortisation", about, [TRIGGERS.indexOf(covenant), subjectId], lastAt);
  }

  private async isBreached(covenant: Covenant, subjectId: bigint): Promise<boolean> {
    return (await this.facility.breachedAt(TRIGGERS.indexOf(covenant), subjectId)) > 0n;
  }

  /** The newest midnight whose report should be Final by now; undefined if it was not filed. */
  private async finalDayAt(): Promise<bigint | undefined> {
    const { telemetry } = this.contracts;
    const finalAt = this.turn.nowAt - (await telemetry.challengeSec()) - HOUR_SEC;
    const dayAt = finalAt - (finalAt % DAY_SEC);
    return (await absenceCause(telemetry, dayAt / EPOCH_SEC - 1n)) === undefined ? dayAt : undefined;
  }

  /** Whether too few of a lot's GPUs reported at one of the midnights up to a day, or the lot never reported. */
  private async wasLow(lotId: bigint, dayAt: bigint, minCoverageBps: bigint): Promise<boolean> {
    const firstEpoch = await this.contracts.telemetry.firstEpoch(lotId);
    if (firstEpoch === 0n) return true;
    for (let dayIndex = 0; dayIndex < COVERAGE_DAY_COUNT; dayIndex++) {
      const epoch = (dayAt - BigInt(dayIndex) * DAY_SEC) / EPOCH_SEC - 1n;
      if (epoch < firstEpoch) break;
      const words = (await this.parts.recorder.filingOf(epoch)).meters.find((one) => one.lotId === lotId);
      if (words === undefined) return true;
      const { reportingCount, gpuCount } = unpackMeter(words);
      if (reportingCount * BPS < minCoverageBps * gpuCount) return true;
    }
    return false;
  }

  private async declareDefaults(): Promise<void> {
    const classCount = await this.facility.classCount();
    for (let classIndex = 0n; classIndex < classCount; classIndex++) {
      const about = `class ${classIndex}`;
      const isMissed = (await this.facility.missedAt(classIndex)) > 0n;
      if (isMissed && (await this.attempt("declareInterestDefault", about, [classIndex])) === undefined) return;
      if ((await this.attempt("declareMaturityDefault", about, [classIndex])) === undefined) return;
    }
  }

  /** Hands a lot to the lessee that bought it, or puts it up for sale. A release is left to the sponsor, who gains it. */
  private async letGo(lotId: bigint, leaseId: bigint | undefined): Promise<void> {
    const about = `lot ${lotId}`;
    if (leaseId !== undefined) {
      if ((await this.attempt("completePurchase", about, [lotId])) === undefined) return;
      await this.attempt("declareVacant", about, [lotId, leaseId]);
    }
    // Only in Enforcement does another start lower the price.
    const isOffered = !((await answerOrRefusal(this.facility.auctionPriceAssets(lotId))) instanceof Refusal);
    if (isOffered && (await this.state()) !== "Enforcement") return;
    const refusal = await this.attempt("startAuction", about, [lotId]);
    // A price that is held for a hand-over can cover the classes. It voids the auctions once anybody collects.
    if (isOffered && refusal === "Facility_ClassesCovered") await this.attempt("collect", "", []);
  }

  /**
   * Sends a call if the facility accepts it. Otherwise it returns the code of the refusal, or the kind of the wait.
   * @param lastAt the latest time whose meters the call needs, if it needs any. They are recorded first.
   */
  private async attempt(
    verb: WardenVerb,
    about: string,
    args: unknown[],
    lastAt?: bigint,
  ): Promise<string | undefined> {
    const call = this.facility.getFunction<BaseContractMethod<unknown[], unknown, ContractTransactionResponse>>(verb);
    const ask = () => call.staticCall(...args);
    const obstacle =
      lastAt === undefined
        ? await answerOrRefusal(ask().then(() => undefined))
        : await this.parts.recorder.prepare(ask, lastAt, this.turn);
    if (obstacle !== undefined) return obstacle instanceof Refusal ? obstacle.code : obstacle.kind;
    const subject = about === "" ? this.address : `${about} of ${this.address}`;
    await this.turn.act({ verb, subject }, () => send(call(...args)));
    return undefined;
  }
}
