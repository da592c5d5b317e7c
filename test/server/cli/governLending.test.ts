import { expect } from "chai";

import { lltvOf } from "../../../server/cli/deploy/facilityDefaults.ts";
import { governanceOf } from "../../../server/cli/govern/authority.ts";
import { LLTV_WAD } from "../../../server/deploy/parameters.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { PERMITS, selectorOf } from "../../../server/protocol/permits.ts";
import { startDeployed } from "../../worlds/deployed.ts";

describe("a deployment whose factory is closed to unlisted lots, and whose LLTV is 77 %", function () {
  this.timeout(300_000);
  let world: Awaited<ReturnType<typeof startDeployed>>;
  const admin = () => world.cast.admin.connect(world.provider);

  before(async () => {
    world = await startDeployed();
    const { authority, facilities } = contractsAt(world.deployment.addresses, admin());
    await send(authority.setTargetFunctionRole(facilities, [selectorOf(PERMITS.CLOSED)], PERMITS.CLOSED.roleId));
  });
  after(() => world.stop());

  it("is not guarded, and gives new facilities the LLTV that it has enabled", async () => {
    expect(await lltvOf(await governanceOf(world.deployment, world.provider))).to.equal(LLTV_WAD);
  });
});
