import { expect } from "chai";
import type { Signer } from "ethers";

import { covenantFactory } from "../../scripts/compiler/covenant.ts";
import { deployed, type Contracts } from "../../server/protocol/contracts.ts";
import { HOUR_SEC } from "../../server/protocol/seconds.ts";
import type { LotMeterRecord } from "../../server/schemas/api.ts";

// Compares what other people's contracts read from the telemetry feed with what the API says.

const UNKNOWN = new Set([-1n, 2n ** 32n - 1n, 2n ** 56n - 1n]);

/** Deploys a covenant on a lot. Returns a function that checks the feed's newest day, and gives the verdict on it. */
export async function watchLot(lotFeed: NonNullable<Contracts["lotFeed"]>, lotId: bigint, lender: Signer) {
  const covenant = await deployed(covenantFactory().connect(lender).deploy(lotFeed, lotId));
  return async (apiUrl: string, dayAt: number) => {
    const {
      updatedAt,
      evidenceClass: _,
      ...day
    } = ((await lotFeed.latest(lotId)) as unknown as { toObject(): Record<string, bigint> }).toObject();
    expect(Number(updatedAt)).to.equal(dayAt);
    const to = dayAt / HOUR_SEC - 1;
    const answer = await fetch(`${apiUrl}/v1/lots/${lotId}/meters?step=day&from=${to - 23}&to=${to}`);
    const { figures } = ((await answer.json()) as { items: LotMeterRecord[] }).items[0]!;
    const shown = figures as Record<string, unknown>;
    for (const [name, value] of Object.entries(day))
      expect(String(shown[name]), `${name} until ${dayAt}`).to.equal(String(UNKNOWN.has(value) ? null : value));
    const [isMet, isBreached] = (await covenant.getFunction("covenant")()) as boolean[];
    const verdict = isMet ? "met" : isBreached ? "breached" : "unknown";
    return `${figures.observedHourCount} h, ${figures.availabilityBps} bps, ${verdict}`;
  };
}
