import { expect } from "chai";
import { MaxUint256, ZeroAddress } from "ethers";
import { callsOf, type ActionContext, type CallStep } from "../../../server/actions/action.ts";
import { payOff } from "../../../server/actions/workout/payoff.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { LOAN, twoDealsWorld } from "./twoDealsWorld.ts";

// On an older deployment, a payment that stops the sale of a loan's lot is a plain transfer. So nothing in the facility
// refuses a useless one.

async function enforced() {
  const w = await twoDealsWorld(undefined, {}, undefined, "0.10.0");
  const { facility, draw } = await w.raise({ ...LOAN, classes: [{ principal: "5.5m", coupon: "18%" }] });
  await draw();
  while ((await facility.state()) !== 5n) await w.pass(30);
  await w.pass(10);
  await w.asset.connect(w.bob).approve(facility, MaxUint256);
  return { ...w, facility, contracts: (await w.exitOf(w.operator)).contracts };
}

describe("Finding: on a deployment of 0.10.0, a borrower in enforcement could pay and still lose its lot", function () {
  this.timeout(900_000);
  let w: Awaited<ReturnType<typeof enforced>>;
  let back: () => Promise<void>;
  before(async () => {
    w = await enforced();
    back = await w.keep();
  });
  afterEach(() => back());

  const planAll = (signingDelaySec?: bigint, signsEachStep = false) => {
    const address = w.facility.target as string;
    const context = {
      contracts: w.contracts,
      provider: w.admin.provider,
      account: w.operator.address,
      deployment: { startBlock: 1, addresses: { asset: w.asset.target }, facilities: [{ address, name: "loan" }] },
      asset: { symbol: "USD", decimalCount: 6 },
      signingDelaySec,
      signsEachStep,
    } as unknown as ActionContext;
    return payOff.plan(context, { facility: address, maxPrice: undefined });
  };
  const plan = async (...given: Parameters<typeof planAll>) => callsOf(await planAll(...given));
  /** Sends steps until one reverts, and returns what the borrower has paid. */
  const send = async (steps: CallStep[]) => {
    const assets = await w.asset.balanceOf(w.operator);
    for (const { to, data } of steps) if (!(await accepted(w.operator.sendTransaction({ to, data })))) break;
    return assets - (await w.asset.balanceOf(w.operator));
  };
  const expectFreed = async () => {
    for (let turn = 0; turn < 4; turn++) await w.pass(10);
    await w.facility.release(1);
    expect([await w.facility.owedAssets(0), await w.registry.lienHolder(1)]).to.deep.equal([0n, ZeroAddress]);
  };

  it("pays nothing once the lot is sold, even by steps that were saved before", async () => {
    const saved = await plan();
    await w.facility.connect(w.bob).buy(1, MaxUint256);
    expect(await send(saved)).to.equal(0n);
    expect(await plan().catch((error: unknown) => error)).to.include({ code: "Workout_NoLots" });
  });

  it("warns a custodian that it pays although a bidder buys the lot between its steps", async () => {
    const [check, ...rest] = await plan(BigInt(DAY));
    expect(JSON.stringify((await planAll(BigInt(DAY))).warnings)).to.contain("custodian sends each step by itself");
    await send([check!]);
    await w.facility.connect(w.bob).buy(1, MaxUint256);
    expect(await send(rest)).to.be.above(5_000_000n * w.unit);
  });

  it("pays once, whether it is interrupted or saved twice", async () => {
    const saved = await plan();
    expect(await send(saved.slice(0, -1))).to.be.above(0n);
    expect([await send(await plan()), await send(saved)]).to.deep.equal([0n, 0n]);
    await w.time.increaseTo(Number(await w.facility.nextPaymentAt()) - 3600);
    expect(await plan().catch((error: unknown) => error)).to.include({ code: "Workout_PaidOff" });
    await expectFreed();
  });

  it("sends no step whose next one would wait days for its signers", async () => {
    expect(await plan(BigInt(DAY), true).catch((error: unknown) => error)).to.include({ code: "Workout_NeedsBatch" });
  });

  it("pays enough if a payment date passes while its signers sign", async () => {
    await w.time.increaseTo(Number(await w.facility.nextPaymentAt()) - 2 * DAY);
    const saved = await plan(BigInt(4 * DAY));
    await w.pass(4);
    await send(saved);
    await expectFreed();
  });

  it("adds the fees and the coming interest to cash that covers only today's claims", async () => {
    const claimAssets = (await w.facility.claimAssets(0)) + (await w.facility.claimAssets(1));
    await w.asset.transfer(w.facility, claimAssets + w.unit - (await w.facility.cashAssets()));
    await w.facility.sync();
    expect(await send(await plan())).to.be.within(1n, claimAssets / 30n);
    await expectFreed();
  });
});
