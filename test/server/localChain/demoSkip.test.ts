import { expect } from "chai";

import { ROLES } from "../../../server/deploy/governance.ts";
import { FACILITY_STATES } from "../../../server/protocol/deal.ts";
import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { skipEndAt } from "../../../world/demo/skips.ts";

describe("the demo's skips", () => {
  const facility = (state: (typeof FACILITY_STATES)[number], day: number) => ({
    state: () => Promise.resolve(BigInt(FACILITY_STATES.indexOf(state))),
    nextPaymentAt: () => Promise.resolve(BigInt(day * DAY_SEC)),
  });
  const dayAfter = async (...facilities: ReturnType<typeof facility>[]) =>
    (await skipEndAt("payment", 28 * DAY_SEC + HOUR_SEC, facilities)) / DAY_SEC;

  it("stops at a visitor's loan that pays before the first facility", async () => {
    expect(await dayAfter(facility("Performing", 59), facility("CashTrap", 38))).to.equal(38);
  });

  it("passes over a facility that does not pay, and a date that is already due", async () => {
    const idle = [facility("Raising", 30), facility("Closed", 31), facility("Performing", 28)];
    expect(await dayAfter(...idle, facility("Performing", 59))).to.equal(59);
    expect(await dayAfter(...idle)).to.equal(29);
  });

  it("skips a week that outlasts the delay of an agent's call from the end of the open hour", async () => {
    expect(await skipEndAt("week", HOUR_SEC, [facility("Performing", 3)])).to.equal(HOUR_SEC + ROLES.ENFORCER.delaySec);
  });
});
