import { expect } from "chai";

import { withoutOwner } from "../../../server/model/deal/ownership.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { TEMPLATE, dealWorld } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

const FILE = dealTemplate(TEMPLATE.start);
const limitOf = (file: object) => parseDeal("deal", file).content.letting?.maxMonths;

describe("Finding: a new lease of 240 months could hold off the template's close", () => {
  it("refuses a lease that outlasts the deal by more than four years", async () => {
    const w = await dealWorld(FILE);
    await w.invoice(0);
    await w.time.increase(35 * DAY);
    await w.leases.declareDefault(1, 0);
    await w.time.increase(3600);
    const startAt = String(Math.ceil((await w.time.latest()) / DAY) * DAY);
    const open = (periodCount: number) =>
      w.open({ ...w.termsOf(0, w.facility.target as string), startAt, periodCount });
    for (const months of [240, 84])
      await expect(open(months)).to.be.revertedWithCustomError(w.facility, "Facility_LeaseTooLong");
    await open(81);
    expect(await w.leases.leaseOf(1)).to.equal(2n);
  });

  it("moves the limit with the deal's term, unless the file writes its own", () => {
    const plain = { ...FILE, calendar: undefined };
    expect([36, 120].map((termMonths) => limitOf({ ...plain, termMonths }))).to.deep.equal([83, 167]);
    expect(limitOf({ ...FILE, letting: { ...FILE.letting, maxMonths: 0 } })).to.equal(0);
    expect(limitOf({ ...FILE, letting: { extraMonths: 240 } })).to.equal(240);
  });

  it("reads earlier files as before, and keeps the template usable on the oldest factories", () => {
    expect(limitOf({ ...FILE, letting: undefined })).to.equal(0);
    expect(limitOf(withoutOwner(FILE))).to.equal(undefined);
    expect(limitOf(withoutOwner({ ...FILE, letting: { maxMonths: 48 } }))).to.equal(48);
  });
});
