import { expect } from "chai";

import { shipped } from "../../contracts/dealFileWorld.ts";
import { TEMPLATE, withWorld, type CommandWorld } from "../facility/commandWorld.ts";

/** The admin gets this fee. As the sponsor, it therefore withdraws to itself, and pays the operator by a transfer. */
const WITH_FEE = { ...TEMPLATE, fees: [{ name: "servicer", fixed: "2500" }] };

describe("What the batch of a draw tells its signers", function () {
  this.timeout(900_000);
  let w: CommandWorld;
  withWorld((world) => Promise.resolve((w = world)));

  async function descriptionFor(sponsor: string, file: object = shipped("h200-japan")) {
    const deal = await w.raise(file, await w.addLots(file), sponsor);
    await deal.fund();
    const { batch } = await w.save(sponsor, `sponsor draw --lot ${deal.lotIds[0]} --pay operator`);
    return (JSON.parse(batch) as { meta: { description: string } }).meta.description;
  }

  it("warns a custodian of a payment that does not depend on the draw", async () => {
    expect(await descriptionFor(w.stranger.address)).to.contain("only if all steps before it have succeeded");
  });

  it("warns a custodian whose account delegates to a contract too", async () => {
    await w.ethers.provider.send("hardhat_setCode", [w.admin.address, `0xef0100${"11".repeat(20)}`]);
    const description = await descriptionFor(w.admin.address, WITH_FEE);
    expect(description.match(/only if all steps before it have succeeded/g)).to.have.length(1);
  });

  it("does not warn a Safe of it", async () => {
    const description = await descriptionFor((await w.newSafe()).address);
    expect(description).to.contain("1,500,000,000").and.not.contain("only if all steps");
  });
});
