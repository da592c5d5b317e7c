import { expect } from "chai";

import { startAttesting, type AttestingStage } from "./attestingStage.ts";

describe("attest beside the lots of strangers", function () {
  this.timeout(170_000);
  let stage: AttestingStage;
  before(async () => void (stage = await startAttesting()));
  after(() => stage.stop());

  it("reads the lists of the 100 newest lots that were never attested, and says how many it leaves out", async () => {
    const list = stage.newList(2);
    const copy = await stage.register({}, list);
    const lot = await stage.register({}, list);
    const claim = `The list of lot ${copy.lotId}, which no auditor has attested`;
    expect((await stage.vendor(lot, "--dry-run")).said)
      .to.include(claim)
      .and.not.include("older lots");
    for (let count = 0; count < 100; count++) await stage.register({}, stage.newList(1), false);
    const { code, said } = await stage.vendor(lot, "--dry-run");
    expect(code, said).to.equal(0);
    expect(said).to.include("older lots that were never attested").and.not.include(claim);
  });
});
