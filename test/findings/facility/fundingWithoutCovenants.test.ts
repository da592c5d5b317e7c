import { expect } from "chai";
import { isFundingOver } from "../../../server/actions/due/fundingEnd.ts";
import { enforcementWorld, LOT_1, LOT_2 } from "../../contracts/enforcementWorld.ts";
import { at, DAY, USD } from "../../contracts/facilityWorld.ts";

describe("Finding: a sponsor kept a facility in funding, where no covenant is tested, for a long first period", () => {
  for (const [lotIds, verb, refusal, event] of [
    [[LOT_1], "startPerforming", "Facility_CannotPerform", "PerformingStarted"],
    [[LOT_1, LOT_2], "declareFailed", "Facility_RaiseNotFailed", "RefundingStarted"],
  ] as const)
    it(`lets anyone call ${verb} after 31 days`, async () => {
      const w = await enforcementWorld();
      const { time } = w.networkHelpers;
      const listings = lotIds.map((lotId) => ({ lotId, leaseId: 0n }));
      const dates = { raiseUntilAt: at("2027-01-10"), firstPaymentAt: at("2027-07-01") };
      const facility = await w.subscribed(await w.createdWith({ listings }, dates));
      await facility.startFunding();
      const endAt = (await time.latest()) + 31 * DAY;
      await w.registry.connect(w.sponsor).offerLien(LOT_1, facility);
      await facility.connect(w.sponsor).draw(LOT_1, 600_000n * USD);
      expect([await isFundingOver(facility, endAt - 1), await isFundingOver(facility, endAt)]).to.deep.equal([
        false,
        true,
      ]);
      await time.setNextBlockTimestamp(endAt - 1);
      await expect(facility[verb]()).to.be.revertedWithCustomError(facility, refusal);
      await time.setNextBlockTimestamp(endAt);
      await expect(facility[verb]()).to.emit(facility, event);
    });
});
