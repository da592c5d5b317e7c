import { expect } from "chai";
import { id } from "ethers";

import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { LOAN } from "./twoDealsWorld.ts";
import { withWorld, type CommandWorld } from "./commandWorld.ts";

describe("A loan's lot on auction", function () {
  this.timeout(900_000);
  let w: CommandWorld;
  let loan: Awaited<ReturnType<CommandWorld["raise"]>>;
  withWorld(async (world) => {
    w = world;
    loan = await w.raise(LOAN, [1n]);
    await loan.perform();
    while ((await loan.facility.state()) !== 5n) await w.turnAt((await w.time.latest()) + 30 * DAY);
    // The keeper starts the first auction, and then the second, which falls below book value.
    for (const days of [2, 31]) await w.turnAt((await w.time.latest()) + days * DAY);
  });

  const BID = "operator buy --lot 1 --max-price 6500000";
  /** Alice's timer runs for the first time, while the price is above her limit. */
  const begin = async () => expect((await w.run(w.alice, BID)).text).to.contain("Operator_PriceAbove");
  const fall = async () => {
    await w.time.increase(30 * DAY);
    expect(await loan.facility.auctionPriceAssets(1)).to.be.below(6_490_000n * w.unit);
  };
  const attest = (evidenceClass: number, untilAt = 2 ** 40) => w.registry.attest(1, evidenceClass, untilAt, id("new"));
  // The chain is reset after each test, and the home folder must be too.
  afterEach(() => w.forget());

  it("is not bought by a standing bid after its attestation is revoked, until the bidder names a new limit", async () => {
    await begin();
    await w.registry.revokeAttestation(1, 1);
    await fall();
    const had = await loan.cashOf(w.alice);
    expect((await w.run(w.alice, BID)).text).to.match(/attested to class 0 now.*a limit that you have not used/);
    expect(await loan.cashOf(w.alice)).to.equal(had);
    const again = "operator buy --lot 1 --max-price 6499999.99";
    expect((await w.run(w.alice, again)).text).to.match(/The lot has no attestation.*--accept-unchecked-lot/);
    await w.done(w.alice, `${again} --accept-unchecked-lot`);
  });

  it("is not bought with a lower attestation, but once it is attested as before", async () => {
    await attest(3);
    await begin();
    for (const level of [1, 2, 3]) await w.registry.revokeAttestation(1, level);
    await attest(1);
    expect((await w.run(w.alice, BID)).text).to.match(/class 3 when you first bid.*class 1 now/);
    await attest(3);
    await fall();
    await w.done(w.alice, BID);
  });

  const swap = () => w.registry.connect(w.operator).swapDevices(1, id("other devices"));

  it("is bought although its operator has swapped a device to stop the bid", async () => {
    await begin();
    await swap();
    await fall();
    expect((await w.done(w.alice, BID)).text).to.contain("has changed the lot's devices or hosts");
  });

  it("stays refused after a swap, once a run has seen the revocation", async () => {
    await begin();
    await w.registry.revokeAttestation(1, 1);
    for (const step of [fall, swap]) {
      await step();
      expect((await w.run(w.alice, BID)).text).to.contain("Seen_Changed");
    }
  });

  it("stays a risk: it is bought with a warning if a swap has hidden the revocation", async () => {
    await begin();
    await swap();
    await w.registry.revokeAttestation(1, 1);
    await fall();
    expect((await w.done(w.alice, BID)).text).to.contain("not checked whether an auditor has revoked it");
  });

  it("is bought although its attestation has lapsed", async () => {
    await attest(1, (await w.time.latest()) + 3600);
    await begin();
    await fall();
    expect((await w.done(w.alice, BID)).text).to.contain("attestation has expired");
  });

  it("is bought by a bidder who began after the fire, and who is shown the evidence", async () => {
    await w.registry.revokeAttestation(1, 1);
    await begin();
    expect((await w.run(w.alice, BID)).text).to.match(/above your limit.*will need --accept-unchecked-lot/);
    await fall();
    const json = JSON.parse((await w.done(w.alice, `${BID} --json --accept-unchecked-lot`)).out) as {
      preview?: object;
    };
    expect({ ...json, ...json.preview })
      .to.include({ evidenceClass: 0, isFrozen: false })
      .and.have.property("bookAssets")
      .match(/^[1-9]/);
  });

  it("stays refused while the timer runs, and not for a bid that begins long after it has stopped", async () => {
    await begin();
    await w.registry.revokeAttestation(1, 1);
    for (let count = 0; count < 2; count++) {
      await w.time.increase(60 * DAY);
      expect((await w.run(w.alice, BID)).text).to.contain("Seen_Changed");
    }
    await w.time.increase(91 * DAY);
    await w.done(w.alice, `${BID} --accept-unchecked-lot`);
  });

  it("is bought by `exit buy`, which shows the same evidence", async () => {
    expect((await w.run(w.alice, "exit buy --lot 99 --yes")).text).to.contain("lot 99 is not for sale");
    await w.registry.revokeAttestation(1, 1);
    await w.asset.connect(w.bob).transfer(w.admin, await w.asset.balanceOf(w.bob));
    expect((await w.run(w.bob, "exit buy --lot 1 --yes --json --accept-unchecked-lot")).out).to.match(
      /"waiting":.*Cannot buy lot 1/s,
    );
    for (const line of ["exit buy --lot 1 --yes", "operator buy --lot 1"])
      expect((await w.run(w.alice, line)).text).to.match(/no attestation.*--accept-unchecked-lot/);
    const { text } = await w.done(w.alice, "exit buy --lot 1 --yes --accept-unchecked-lot");
    expect(text).to.contain("Step: buy lot 1 for at most").and.contain("The lot has no attestation");
    expect((await w.registry.lot(1)).operator).to.equal(w.alice.address);
  });

  it("is bought before a custodian's payoff, which then takes no money", async () => {
    const { calls } = await w.save(w.operator.address, `workout pay-off --facility ${loan.address}`);
    const had = await loan.cashOf(w.operator);
    await w.done(w.stranger, "operator buy --lot 1");
    for (const { to, data } of calls.slice(0, -1)) await w.operator.sendTransaction({ to, data });
    const { to, data } = calls.at(-1)!;
    expect(await accepted(w.operator.sendTransaction({ to, data }))).to.equal(false);
    expect(await loan.cashOf(w.operator)).to.equal(had);
  });
});
