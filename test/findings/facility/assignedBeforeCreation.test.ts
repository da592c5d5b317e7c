import { expect } from "chai";
import { AbiCoder, concat, getCreate2Address, getCreateAddress, id, keccak256 } from "ethers";
import { facilitiesOf } from "../../../server/exit/places.ts";
import { DAY, NO_DEBT_TERMS, NO_TERMS } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";
import { PURCHASE, keptWorld, readCreation } from "./coreWorld.ts";

// The leases ask a facility before it becomes a payee, but cannot ask an address without code. The prices, fees and rent
// of a lease that was assigned there beforehand once counted as the facility's own.

async function plantingWorld() {
  const w = await keptWorld(PURCHASE);
  const { provider } = w.ethers;
  const from = w.facilities.target as string;
  const ahead = async (count = 0) =>
    getCreateAddress({ from, nonce: (await provider.getTransactionCount(from)) + count });
  /** Lets a paper lot, and gives lot and lease to an address. */
  const plant = async (to: string) => {
    await w.own.registerLot(2, id(MODEL), 1, 1, 1, id("paper"));
    const lotId = await w.own.lotCount();
    const terms = w.termsOf(0, w.operator.address);
    const exit = { ...terms.exit, minPeriodCount: 0, purchaseAssets: "5000000" };
    await w.open({ ...terms, lotId: String(lotId), startAt: String(w.startAt + 30 * DAY), exit });
    await w.own.passLot(lotId, to);
    await w.leases.connect(w.operator).assign(await w.leases.leaseCount(), to);
  };
  const { settings } = await readCreation(w);
  const sendCreation = () => w.facilities.createWithOwnership(settings, NO_TERMS, NO_DEBT_TERMS, false, w.bob);
  const create = async () => {
    const { blockNumber } = await sendCreation();
    const [created] = await w.facilities.queryFilter(w.facilities.filters.FacilityCreated(), blockNumber!);
    return created!.args.facility;
  };
  return { ...w, provider, from, ahead, plant, sendCreation, create };
}

describe("Finding: a lease was assigned to a facility before its creation", () => {
  it("passes such addresses over, leaves them empty, and changes no other address", async () => {
    const w = await plantingWorld();
    const [first, second, third] = [await w.ahead(), await w.ahead(3), await w.ahead(6)];
    for (const address of [first, second]) await w.plant(address);
    const made = [await w.create(), await w.create(), await w.create()];
    expect([await w.provider.getCode(first), await w.provider.getCode(second)]).to.deep.equal(["0x", "0x"]);
    expect(made[2]).to.equal(third);
    const deployment = { addresses: { facilities: w.from } } as never;
    const places = await facilitiesOf({ deployment, contracts: w.contracts }, {});
    expect(places.slice(-3).map(({ address }) => address)).to.deep.equal(made);
    await expect(w.plant(made[0]!)).to.be.revertedWithCustomError(w.facility, "Facility_WrongState");
  });

  it("moves on again if a spare address is spoiled or taken in the same block", async () => {
    const w = await plantingWorld();
    for (const count of [0, 3]) await w.plant(await w.ahead(count));
    const { hash, timestamp } = (await w.provider.getBlock("latest"))!;
    const code = await w.facilities.facilityImplementation();
    const clone = concat(["0x3d602d80600a3d3981f3363d3d373d3d3d363d73", code, "0x5af43d82803e903d91602b57fd5bf3"]);
    const next = (salt: string) =>
      keccak256(AbiCoder.defaultAbiCoder().encode(["bytes32", "uint256"], [salt, timestamp + 99]));
    const salts = [next(hash!), next(next(hash!)), next(next(next(hash!)))];
    const [spoiled, ...spare] = salts.map((salt) => getCreate2Address(w.from, salt, keccak256(clone)));
    const [lotId, leaseId] = [(await w.own.lotCount()) + 1n, (await w.leases.leaseCount()) + 1n];
    await w.provider.send("evm_setAutomine", [false]);
    await w.own.registerLot(2, id(MODEL), 1, 1, 1, id("paper"));
    await w.open({ ...w.termsOf(0, w.operator.address), lotId: String(lotId), startAt: String(w.startAt + 30 * DAY) });
    await w.own.passLot(lotId, spoiled!);
    await w.leases.connect(w.operator).assign(leaseId, spoiled!);
    for (let i = 0; i < 2; i++) await w.sendCreation();
    await w.provider.send("evm_mine", [timestamp + 99]);
    await w.provider.send("evm_setAutomine", [true]);
    expect(await w.leases.payeeOf(leaseId)).to.equal(spoiled!);
    for (const address of spare) expect(await w.facilities.isFacility(address)).to.equal(true);
  });

  it("changes neither the payoff nor the equity's price by a price that will return", async () => {
    const w = await keptWorld(
      { ...PURCHASE, callableMonth: 1, callPricesBps: [0] },
      async ({ facilities, own, leases, operator, termsOf, open }) => {
        const from = facilities.target as string;
        const future = getCreateAddress({ from, nonce: await operator.provider!.getTransactionCount(from) });
        const terms = termsOf(0, operator.address);
        await own.registerLot(2, id(MODEL), 1, 1, 1, id("paper"));
        const exit = { ...terms.exit, minPeriodCount: 0, purchaseAssets: String(8n * 10n ** 12n) };
        await open({ ...terms, lotId: "2", baseRentAssets: "1", exit });
        await own.passLot(2, future);
        await leases.connect(operator).assign(2, future);
      },
    );
    await w.punctual(0, 2);
    const figures = async () => {
      await w.appraise();
      return [await w.facility.redemptionAssets(), await w.valuation.exitPriceWad(w.facility, 1)];
    };
    const before = await figures();
    await w.leases.connect(w.lessee).purchase(2);
    for (const [i, after] of (await figures()).entries()) expect(after).to.be.closeTo(before[i]!, after / 10_000n);
  });

  it("lets nobody else use up an address", async () => {
    const w = await plantingWorld();
    await expect(w.facilities.cloneNext(w.leases)).to.be.revertedWithCustomError(w.facility, "Facility_Foreign");
  });
});
