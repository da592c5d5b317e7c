import { expect } from "chai";
import { ZeroAddress } from "ethers";
import { PERMITS, selectorOf } from "../../../server/protocol/permits.ts";
import { enforcementWorld } from "../enforcementWorld.ts";
import { NO_DEBT_TERMS, NO_TERMS, at } from "../facilityWorld.ts";

describe("Facilities: the permit for unsafe loans", () => {
  it("is needed without listed lots or without bonds, and not with one lot and bonds", async () => {
    const w = await enforcementWorld();
    const { facilities, admin } = w;
    const { CLOSED } = PERMITS;
    const manager = await w.ethers.getContractAt("Authority", await facilities.authority());
    await manager.setTargetFunctionRole(facilities, [selectorOf(CLOSED)], CLOSED.roleId);
    const settings = { ...w.dealSettings, raiseUntilAt: at("2027-01-10") };
    // The bonds are first called at a draw, so any address stands for them.
    const safe = { ...NO_TERMS, listings: [{ lotId: 1n, leaseId: 0n }], bonds: w.carol.address };
    const create = (changed: object) =>
      facilities.createWithOwnership(settings, { ...safe, ...changed }, NO_DEBT_TERMS, false, w.sponsor);
    for (const unsafe of [{ listings: [] }, { bonds: ZeroAddress }])
      await expect(create(unsafe))
        .to.be.revertedWithCustomError(facilities, "Permit_Missing")
        .withArgs(admin, CLOSED.roleId);
    await expect(create({})).to.emit(facilities, "OwnershipSet");
    await manager.grantRole(CLOSED.roleId, admin, 0);
    await expect(create({ listings: [] })).to.emit(facilities, "OwnershipSet");
  });
});
