import { expect } from "chai";
import { BrowserProvider } from "ethers";
import { isAppraisedInDoubt } from "../../../server/actions/due/doubt.ts";
import { isDateStuck } from "../../../server/actions/due/nextPayment.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { lotValuesOf } from "../../../server/readmodel/facility/lotValues.ts";
import { DAY } from "../../contracts/capitalStage.ts";
import { held, template } from "./capitalWorld.ts";

async function watched() {
  const w = await held(template(), 1);
  // The services read refusals in the form that a JSON-RPC provider gives them.
  const provider = new BrowserProvider(
    { request: ({ method, params }) => w.ethers.provider.send(method, params as []) },
    undefined,
    { cacheTimeout: -1 },
  );
  const names = ["asset", "facilities", "valuation", "leases", "registry"] as const;
  const addresses = Object.fromEntries(names.map((name) => [name, w[name].target]));
  return { ...w, contracts: contractsAt(addresses as never, provider), address: await w.facility.getAddress() };
}

describe("Findings: the services see", () => {
  it("that a blocklisted facility's date is stuck, but not while it waits for rent or for the keeper", async () => {
    const w = await watched();
    const isStuck = () => isDateStuck(w.contracts, w.address);
    w.facts.isPaying = false;
    await w.until(Number(await w.facility.nextPaymentAt()) + DAY);
    expect(await w.facility.awaitedUntilAt()).to.be.above(0n);
    expect(await isStuck()).to.equal(false);
    await w.pay(0, 1);
    expect(await isStuck()).to.equal(false);
    await w.asset.setBlacklisted(w.facility, true);
    expect(await isStuck()).to.equal(true);
  });

  it("why a listed lot is in doubt after its lessee's default", async () => {
    const w = await watched();
    const doubt = async (isBeforeRevision = false) => {
      await w.appraise();
      const head = { time: BigInt(await w.time.latest()) } as never;
      const pledged = { head, address: w.address, asset: w.market.loanToken, hasWorkout: true, lotIds: w.lotIds };
      const [lot] = await lotValuesOf(w.contracts, { ...pledged, isBeforeRevision, observations: new Map() });
      return [lot!.rentDoubt, await isAppraisedInDoubt(w.contracts, w.address)];
    };
    w.facts.isPaying = false;
    await w.months(1);
    await w.wait(20 * DAY);
    await w.leases.declareDefault(w.listings[0]!.leaseId, 1);
    expect(await doubt()).to.deep.equal([null, false]);
    w.facts.offAt = await w.time.latest();
    await w.wait(6 * DAY);
    await w.observe();
    expect(await doubt()).to.deep.equal(["Outage", true]);
    await w.registry.revokeAttestation(4, 2);
    expect([(await doubt())[0], (await doubt(true))[0]]).to.deep.equal(["NoEvidence", "Outage"]);
    await w.registry.revokeAttestation(4, 1);
    expect(await doubt()).to.deep.equal(["NoEvidence", true]);
  });
});
