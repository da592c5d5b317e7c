import { expect } from "chai";
import { ZeroAddress } from "ethers";

import { dayOf } from "../../../server/model/deal/dates.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { LOAN, LOT } from "./amendmentStage.ts";
import { withWorld, type CommandWorld } from "./commandWorld.ts";
import { ENFORCEMENT } from "./keeperWorld.ts";

// A loan with hourly rent, whose lease is never invoiced because no oracle runs. It has no call date.

const HOURLY = {
  ...LOAN,
  callableMonth: undefined,
  lots: [{ ...LOT, lease: { ...LOT.lease, pricing: "metered" } }],
  classes: [{ principal: "3,000,000", coupon: "9.5%", callPremium: "2%" }],
};

describe("The commands on a loan in enforcement", function () {
  this.timeout(900_000);
  let w: CommandWorld;
  let lotIds: bigint[];
  let loan: Awaited<ReturnType<CommandWorld["raise"]>>;
  withWorld(async (world) => {
    w = world;
    lotIds = await w.addLots(HOURLY);
    loan = await w.raise(HOURLY, lotIds);
    await loan.perform();
    // The keeper stays away, so the enforcement is due but not declared.
    await w.time.increaseTo((await loan.facility.paymentAt(8)) + BigInt(16 * DAY));
    while (await accepted(loan.facility.distribute()));
  });

  const enforce = async () => {
    await loan.facility.declareMaturityDefault(0);
    expect(await loan.facility.state()).to.equal(ENFORCEMENT);
  };
  const raiseSuccessor = async () => {
    const file = { ...HOURLY, name: "successor", start: dayOf((await w.time.latest()) + 2 * DAY) };
    return await w.raise({ ...file, classes: [{ principal: "4,000,000", coupon: "12%" }] }, lotIds);
  };
  const move = (to: string) => w.run(w.operator, `exit move --from ${loan.address} --to ${to} --yes`);

  it("pays it off at the previewed price with its call premium, which ends its auction at once", async () => {
    await enforce();
    await loan.facility.startAuction(lotIds[0]!);
    const had = await loan.coin.balanceOf(w.operator);
    const line = `workout pay-off --facility ${loan.address}`;
    const { out } = await w.done(w.operator, `${line} --json`);
    const paidAssets = had - (await loan.coin.balanceOf(w.operator));
    expect(paidAssets).to.be.closeTo(BigInt(/"priceAssets": ?"(\d+)"/.exec(out)![1]!), loan.unit);
    expect(await loan.facility.owedAssets(0)).to.equal(0n);
    expect(await w.registry.lienHolder(lotIds[0]!)).to.equal(ZeroAddress);
    expect((await w.run(w.operator, line)).text).to.contain("nothing to pay off");
  });

  it("tells a bidder that the rent of late invoices stays with the facility, and lets it keep no such lease", async () => {
    await enforce();
    await loan.facility.startAuction(lotIds[0]!);
    const leaseId = await w.leases.leaseOf(lotIds[0]!);
    await w.leases.connect(w.lessee).prepay(leaseId, 500_000n * w.unit);
    const line = `operator buy --lot ${lotIds[0]}`;
    expect((await w.run(w.alice, `${line} --keep-lease`)).text).to.contain("Operator_LeaseBehind");
    const { text } = await w.done(w.alice, line);
    expect(text).to.contain("all its rent stays with the facility").and.not.contain("Prepaid rent");
    expect(await w.leases.payeeOf(leaseId)).to.equal(loan.address);
  });

  it("moves it to no successor that was created before the enforcement", async () => {
    const next = await raiseSuccessor();
    await enforce();
    const { code, text } = await move(next.address);
    expect([code, text.includes("went into enforcement after")], text).to.deep.equal([1, true]);
    expect(await w.registry.lienHolder(lotIds[0]!)).to.equal(loan.address);
  });

  it("moves it to a successor whose subscribers could know of the enforcement", async () => {
    await enforce();
    const next = await raiseSuccessor();
    const { text } = await move(next.address);
    expect(await w.registry.lienHolder(lotIds[0]!), text).to.equal(next.address);
  });
});
