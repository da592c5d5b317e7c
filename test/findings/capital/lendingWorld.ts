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
    for (const { leaseId } of w.listings) await w.leases.declareDefault(leaseId, month);
    await w.appraise();
  };
  return { ...w, fail, lowerIndex, passDark, outcome, mark };
}

/** Class A's exit value in hundredths of a per cent of its claim, if the index falls by 47 % and all lessees fail. */
export async function stressedBps(w: World): Promise<number> {
  const [back, month] = [await w.mark(), w.facts.monthCount];
  await w.lowerIndex([170, 145, 124, 106]);
  w.facts.isPaying = false;
  const live = new Set(w.listings.map(({ leaseId }) => leaseId));
  for (let turn = 0; live.size > 0; turn++) {
    if (turn === 12) throw new Error("no default");
    await w.months(1);
    await w.wait(15 * DAY);
    for (const leaseId of live)
      for (let period = month; period < w.facts.monthCount; period++)
        if (await accepted(w.leases.declareDefault(leaseId, period))) live.delete(leaseId);
  }
  await w.appraise();
  const bps = Number(await w.coverBps(0));
  await back();
  return bps;
}
