import { format } from "node:util";
import { expect } from "chai";
import type { Interface } from "ethers";
import { DAY } from "../../contracts/capitalStage.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { held } from "./capitalWorld.ts";

// `capitalWorld.ts` with the troubles of a deal. This file has no test.

export type World = Awaited<ReturnType<typeof lending>>;

/** SHOW=1 prints the figures. */
export function show(...facts: unknown[]): void {
  if (process.env["SHOW"] !== undefined) process.stdout.write(`${format(...facts)}\n`);
}

/** Within a hundredth of a figure that the manual states. */
export function expectAbout(tokens: number, stated: number): void {
  expect(tokens).to.be.closeTo(stated, Math.ceil(stated / 100));
}

/** The name of the error by which one of these contracts refuses a call, or "ok". */
export async function outcomeOf(
  call: Promise<unknown>,
  contracts: readonly { interface: Interface }[],
): Promise<string> {
  try {
    await call;
    return "ok";
  } catch (error) {
    const { data } = error as { data?: string };
    const names = data === undefined ? [] : contracts.map((one) => one.interface.parseError(data)?.name);
    return names.find((name) => name !== undefined) ?? String(error);
  }
}

export async function lending(file: object, monthCount: number) {
  const w = await held(file, monthCount);
  const outcome = (call: Promise<unknown>) => outcomeOf(call, [w.markets, w.valuation, w.oracle]);
  /** Returns a function that goes back to now. */
  const mark = async () => {
    const [snapshot, facts] = [await w.networkHelpers.takeSnapshot(), { ...w.facts }];
    return async () => {
      await snapshot.restore();
      Object.assign(w.facts, facts);
    };
  };
  /** Lowers the index in steps that it accepts. */
  const lowerIndex = async (allCents: readonly number[]) => {
    for (const cents of allCents) {
      w.facts.cents = cents;
      await w.wait(4 * DAY + 60);
    }
  };
  /** Lets days pass in which the GPUs may be off, and shows that to the valuation. */
  const passDark = async (dayCount: number) => {
    await w.wait(dayCount * DAY);
    await w.observe();
    await w.appraise();
  };
  /** The lessees pay nothing more, and are declared in default. */
  const fail = async () => {
    const month = w.facts.monthCount;
    w.facts.isPaying = false;
    await w.months(1);
    await w.wait(20 * DAY);
    for (const { leaseId } of w.listings)
      for (let turn = 0; !(await accepted(w.leases.declareDefault(leaseId, month))); turn++) {
        if (turn === 20) throw new Error(`Lease ${leaseId} reaches no default.`);
        await w.wait(5 * DAY);
      }
    await w.appraise();
  };
  return { ...w, fail, lowerIndex, passDark, outcome, mark };
}
