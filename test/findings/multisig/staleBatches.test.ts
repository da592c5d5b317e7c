import { expect } from "chai";

import { contractsAt } from "../../../server/protocol/contracts.ts";
import { accepted, shipped } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { payHeldLoan } from "../../worlds/heldLoans.ts";
import { LOAN } from "../facility/twoDealsWorld.ts";
import { TEMPLATE, lotOf, withWorld, type CommandWorld } from "../facility/commandWorld.ts";

// A plan's warnings and refusals are computed when its batch is saved. The batch never expires, so it advises a dry run.

describe("Batches that are executed after a fire", function () {
  this.timeout(900_000);
  let w: CommandWorld;
  let loan: Awaited<ReturnType<CommandWorld["raise"]>>;
  let safe: Awaited<ReturnType<CommandWorld["newSafe"]>>;
  withWorld(async (world) => {
    w = world;
    [safe, loan] = [await w.newSafe(), await w.raise(LOAN, [1n])];
    await loan.perform();
    await w.months([1n], 0, 1);
  });

  /** Three days later the guardian has paused loans, and the auditor has revoked the lot's attestation. */
  async function burn() {
    await w.markets.pauseBorrowing(loan.markets[0]!);
    await w.registry.revokeAttestation(1, 1);
    await w.turnAt((await w.time.latest()) + 3 * DAY);
  }

  it("stays a risk: an earlier lender leaves with a deposit, and only the advised dry run warns", async () => {
    await w.done(w.stranger, "invest lend --amount 480000");
    await w.done(w.alice, "invest post-collateral --shares 1000000");
    await w.done(w.alice, "invest borrow --amount 480000");
    await payHeldLoan(contractsAt(w.addresses, w.alice), loan.markets[0]!, w.alice.address);
    const { calls, batch } = await w.save(safe.address, "invest lend --amount 500000");
    expect(batch).to.match(/dry.run/);
    // Until the auditor revokes the attestation, the shares keep their price.
    await w.markets.pauseBorrowing(loan.markets[0]!);
    await w.turnAt((await w.time.latest()) + 3 * DAY);
    expect((await w.run(safe.address, "invest lend --amount 500000 --dry-run")).code).not.to.equal(0);
    const had = await loan.cashOf(w.stranger);
    await accepted(safe.execute(calls));
    await w.run(w.stranger, "invest withdraw --amount all");
    expect((await loan.cashOf(w.stranger)) - had, "what the earlier lender takes out").to.be.above(480_000);
  });

  it("stays a risk: shares are bought at a price that the advised dry run refuses by then", async () => {
    await w.done(w.alice, "invest order --class 0 --side sell --shares 1000000 --price-per-share 0.97 --days 14");
    const fill = "invest fill --order order.json --side buy --class 0 --shares 1000000 --limit-price 0.97";
    const { calls, batch } = await w.save(safe.address, fill);
    expect(batch).to.match(/dry.run/);
    await burn();
    expect((await w.run(safe.address, `${fill} --dry-run`)).text).to.contain("Invest_FarPrice");
    await accepted(safe.execute(calls));
    expect(20_000_000 - (await loan.cashOf(safe.address)), "what the Safe pays").to.be.above(960_000);
  });
});

describe("What signers and custodians get", function () {
  this.timeout(900_000);
  let w: CommandWorld;
  withWorld((world) => Promise.resolve((w = world)));

  it("tells the signers of a draw that it sells the lot for a tenth of its price", async () => {
    const safe = await w.newSafe();
    const deal = await w.raise(TEMPLATE, [1n], safe.address);
    await deal.fund();
    const { text, batch } = await w.save(safe.address, "sponsor draw --lot 1 --amount 1000000 --pay operator");
    expect(text).to.contain("SELLS the lot for 1,000,000.00");
    expect((JSON.parse(batch) as { meta: { description: string } }).meta.description).to.contain("1,000,000");
  });

  it("does not let a custodian pay the operator after its draw has failed", async () => {
    const file = shipped("h200-japan");
    const deal = await w.raise(file, await w.addLots(file), w.stranger.address);
    await deal.fund();
    await w.setYen(149);
    const line = `sponsor draw --lot ${deal.lotIds[0]} --amount 1489999999 --pay operator`;
    const { calls } = await w.save(w.stranger.address, line);
    await w.setYen(148.9);
    const had = await deal.cashOf(w.stranger);
    for (const { to, data } of calls) await accepted(w.stranger.sendTransaction({ to, data }));
    expect(await deal.facility.totalDrawnAssets()).to.equal(0n);
    expect(had - (await deal.cashOf(w.stranger)), "what the sponsor pays from its own money").to.equal(0);
  });

  it("gives the operator none of the fees that a sponsor's claim can hold by then", async () => {
    const deal = await w.raise({ ...TEMPLATE, fees: [{ name: "servicer", fixed: "2500" }] }, [1n], w.admin.address);
    await deal.fund();
    const { calls, batch } = await w.save(w.admin.address, "sponsor draw --lot 1 --pay operator");
    expect(calls[1]!.data).to.equal(deal.facility.interface.encodeFunctionData("withdraw", [w.admin.address]));
    expect(batch).to.contain("only if all steps before it have succeeded");
  });

  it("does not warn a Safe of a transfer that fails with its draw", async () => {
    const file = { ...TEMPLATE, lots: [1, 2].map((site) => ({ ...lotOf(128), name: `Site ${site}` })) };
    const safe = await w.newSafe();
    const deal = await w.raise(file, await w.addLots(file), safe.address);
    await deal.fund();
    await safe.execute((await w.save(safe.address, `sponsor draw --lot ${deal.lotIds[0]} --pay sponsor`)).calls);
    const { calls, batch } = await w.save(safe.address, `sponsor draw --lot ${deal.lotIds[1]} --pay operator`);
    expect([calls.length, batch.includes("only if all steps")]).to.deep.equal([3, false]);
  });

  it("gives the operator no draw on another's lot", async () => {
    const file = { ...TEMPLATE, lots: [1, 2].map((site) => ({ ...lotOf(128), name: `Site ${site}` })) };
    const deal = await w.raise(file, await w.addLots(file, [w.operator, w.bob]), w.stranger.address);
    await deal.fund();
    const [first, second] = deal.lotIds;
    for (const lotId of [first, second])
      await w.done(w.stranger, `sponsor draw --lot ${lotId} --amount 4000000 --pay sponsor`);
    const { calls } = await w.save(w.stranger.address, `sponsor draw --lot ${first} --pay operator`);
    await deal.facility.connect(w.stranger).draw(second!, 1_000_000n * w.unit);
    const had = await deal.cashOf(w.operator);
    for (const { to, data } of calls) await w.stranger.sendTransaction({ to, data });
    expect((await deal.cashOf(w.operator)) - had).to.equal(1_000_000);
  });
});
