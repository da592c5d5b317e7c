import { expect } from "chai";
import { MaxUint256, ZeroAddress } from "ethers";
import { seatAgent } from "../agentSeat.ts";
import { A } from "../enforcementWorld.ts";
import { DAY, USD } from "../facilityWorld.ts";
import { ownedWorld } from "../ownedWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

describe("Facility: the security agent's roles", () => {
  const setUp = async () => {
    const world = await ownedWorld("loan");
    await world.asset.connect(world.mallory).approve(world.facility, MaxUint256);
    return { ...world, agent: world.mallory, seat: await seatAgent(world, world.facility, world.mallory) };
  };
  let w: Awaited<ReturnType<typeof setUp>>;
  const renewed = setUpOnce(setUp);
  beforeEach(async () => (w = await renewed()));

  for (const [name, ...args] of [["offerLot", 1, 1], ["accelerate"], ["releaseLost", 1, 1]] as const)
    it(`${name} is refused to the operator and the administrator, and to an agent that has not announced it`, async () => {
      const call = (caller: typeof w.agent) => w.facility.connect(caller).getFunction(name as string)(...args);
      for (const caller of [w.sponsor, w.admin])
        await expect(call(caller)).to.be.revertedWithCustomError(w.facility, "AccessManagedUnauthorized");
      await expect(call(w.agent)).to.be.revertedWithCustomError(w.manager, "AccessManagerNotScheduled");
    });

  it("lets an announced offer through after seven days, once", async () => {
    await w.miss();
    await w.facility.declareInterestDefault(A);
    const { send } = await w.seat.schedule("offerLot", 2, 250_000n * USD);
    const dueAt = (await w.time.latest()) + 7 * DAY;
    await w.time.setNextBlockTimestamp(dueAt - 1);
    await expect(send()).to.be.revertedWithCustomError(w.manager, "AccessManagerNotReady");
    await w.time.setNextBlockTimestamp(dueAt);
    await expect(send()).to.emit(w.facility, "AuctionStarted");
    await expect(send()).to.be.revertedWithCustomError(w.manager, "AccessManagerNotScheduled");
  });

  it("takes the price of a lost lot from the agent, and leaves the lot with its operator", async () => {
    await w.darken(1);
    await w.setBook(1, 900_000n);
    const released = await w.seat.call("releaseLost", 1, MaxUint256);
    await expect(released).to.changeTokenBalances(w.ethers, w.asset, [w.agent, w.sponsor], [-900_000n * USD, 0n]);
    expect(await w.registry.lienHolder(1)).to.equal(ZeroAddress);
    expect((await w.registry.lot(1)).operator).to.equal(w.sponsor);
  });

  it("grants a standstill at once", async () => {
    await expect(w.seat.standstill(DAY)).to.emit(w.facility, "StandstillSet");
  });
});
