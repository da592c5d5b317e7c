import { expect } from "chai";

import { LOAN, withAmendmentStage } from "./amendmentStage.ts";
import type { CommandWorld } from "./commandWorld.ts";

describe("A key's draw that pays the vendor", function () {
  this.timeout(600_000);
  let w: CommandWorld;
  let lotIds: bigint[];
  withAmendmentStage((...given) => ([w, lotIds] = given));

  it("reports what each run has paid, so that nobody pays again by hand", async () => {
    const made = await w.raise(LOAN, lotIds);
    await made.fund();
    const had = await made.cashOf(w.stranger);
    const line = `sponsor draw --lot ${lotIds[0]} --vendor ${w.stranger.address} --vendor-amount 6000000`;
    expect((await w.done(w.operator, line)).out).to.match(/^paid: 6000000 /m);
    expect((await w.done(w.operator, line)).out).to.match(/^paid: 0 /m);
    expect((await made.cashOf(w.stranger)) - had).to.equal(6_000_000);
  });
});
