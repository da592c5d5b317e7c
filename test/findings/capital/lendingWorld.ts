import { format } from "node:util";
import { expect } from "chai";
import { AbiCoder, keccak256, type Interface } from "ethers";
import { GUARDED_LLTV_WAD, RATE_CURVE_WAD } from "../../../server/deploy/parameters.ts";
import { DAY, HOUR } from "../../contracts/capitalStage.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { held } from "./capitalWorld.ts";

// `capitalWorld.ts` with several markets side by side, so that one history shows each LLTV. This file has no test.

/** Each market holds a fifth of a claim of 1,000,000. All amounts are given and shown for the whole claim. */
const PARTS = 5n;

export interface Design {
  readonly lltvWad: bigint;
  /** The only bidder waits for the lowest price and the full bonus. Otherwise one buys at the exit price. */
  readonly isLone?: boolean;
  readonly classIndex?: number;
}
export const GUARDED: Design = { lltvWad: GUARDED_LLTV_WAD };

export type World = Awaited<ReturnType<typeof lending>>;
export type Opened = Awaited<ReturnType<World["open"]>>;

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
  const { ethers, markets, valuation, facility, time, one, alice, dave, erin } = w;

  const outcome = (call: Promise<unknown>) => outcomeOf(call, [markets, valuation]);

  /** Opens a market, in which Erin lends 1,000,000 and Alice posts a claim of as much. */
  const open = async ({ lltvWad, isLone = false, classIndex = 0 }: Design) => {
    const token = w.tokens[classIndex]!;
    const irm = await ethers.deployContract("KinkedRate", [...RATE_CURVE_WAD]);
    await markets.enableIrm(irm);
    if (!(await markets.isLltvEnabled(lltvWad))) await markets.enableLltv(lltvWad);
    const { oracle } = w.params[classIndex]!;
    const params = {
      ...w.market,
      collateralToken: token.target,
      oracle: oracle.target,
      irm: irm.target,
      lltv: lltvWad,
    };
    await markets.createMarket(params);
    const types = ["address", "address", "address", "address", "uint256"];
    const marketId = keccak256(AbiCoder.defaultAbiCoder().encode(types, Object.values(params)));
    const part = (tokens: bigint) => (tokens * one) / PARTS;
    const whole = (assets: bigint) => Number((assets * PARTS) / one);
    const supply = await token.totalSupply();
    const shares = (part(1_000_000n) * supply) / (await facility.claimAssets(classIndex));
    await markets.connect(erin).supply(params, part(1_000_000n), 0, erin, "0x");
    await markets.connect(alice).supplyCollateral(params, shares, alice, "0x");
    const paidRay = async () => (await token.interestPerShareRay()) + (await token.principalPerShareRay());
    const firstPaidRay = await paidRay();
    let lentAssets = 0n;

    /** Alice borrows whole tokens, by default all that the LLTV allows at par. */
    const borrow = async (tokens = lltvWad / 10n ** 12n - 1_000n) => {
      const said = await outcome(markets.connect(alice).borrow(params, part(tokens), 0, alice, alice));
      if (said === "ok") lentAssets += part(tokens);
      return said;
    };
    /** Takes a step, and liquidates if the bidder would. Returns whether the auction goes on. */
    const step = async () => {
      const { borrowShares } = await markets.position(marketId, alice);
      if (borrowShares === 0n) return false;
      await accepted(markets.flag(params, alice));
      const flaggedAt = Number(await markets.flaggedAt(marketId, alice));
      if (flaggedAt === 0) return false;
      if (isLone) {
        const [{ storedScaled }, price] = [
          await markets.lastStep(marketId, alice),
          await oracle.price().catch(() => 0n),
        ];
        const isLowest = storedScaled <= (price * 1001n) / 1000n || price >= (await oracle.claimPrice());
        if (!isLowest || (await time.latest()) < flaggedAt + 6 * HOUR) return true;
      }
      return !(await accepted(markets.connect(dave).liquidate(params, alice, 0, borrowShares, "0x")));
    };
    /**
     * What was lent, the lenders' bad debt with any debt that the collateral does not cover, and what Alice has less
     * than if she had kept her shares. Shares count at their exit value.
     */
    const result = async () => {
      await markets.accrueInterest(params);
      const events = await markets.queryFilter(markets.filters.Liquidate(marketId));
      const badAssets = events.reduce((sum, { args }) => sum + args.badDebtAssets, 0n);
      const { exitAssets } = await valuation.classValue(facility, classIndex);
      const { collateralShares } = await markets.position(marketId, alice);
      const postedAssets = (exitAssets * collateralShares) / supply + (await markets.claimableIncome(params, alice));
      const leftAssets = postedAssets - (await markets.market(marketId)).totalBorrowAssets;
      const keptAssets = (exitAssets * shares) / supply + (shares * ((await paidRay()) - firstPaidRay)) / 10n ** 27n;
      return {
        lent: whole(lentAssets),
        lenders: whole(badAssets + (leftAssets < 0n ? -leftAssets : 0n)),
        borrower: whole(keptAssets - lentAssets - (leftAssets > 0n ? leftAssets : 0n)),
        seizedPercent: Number((events.reduce((sum, { args }) => sum + args[5], 0n) * 100n) / shares),
      };
    };
    return { params, marketId, shares, part, borrow, step, result };
  };

  /** Runs the auctions of all these markets to their ends, an hour a step. */
  const liquidateAll = async (opened: readonly { step(): Promise<boolean> }[]) => {
    for (let hour = 0, running = [...opened]; hour <= 26; hour++) {
      const left = [];
      for (const market of running) if (await market.step()) left.push(market);
      if ((running = left).length === 0) return;
      await time.increase(HOUR);
    }
  };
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
  /** The lessee pays nothing more, and is declared in default. */
  const fail = async () => {
    const month = w.facts.monthCount;
    w.facts.isPaying = false;
    await w.months(1);
    await w.wait(20 * DAY);
    await w.leases.declareDefault(w.listings[0]!.leaseId, month);
    await w.appraise();
  };
  return { ...w, fail, lowerIndex, passDark, outcome, open, liquidateAll, mark };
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
