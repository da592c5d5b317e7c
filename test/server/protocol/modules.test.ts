import { expect } from "chai";

import type { PublicDeployment } from "../../../server/protocol/deployment.ts";
import { modulesOf, type Switches } from "../../../server/protocol/modules.ts";
import { PERMITS, selectorOf } from "../../../server/protocol/permits.ts";
import { PUBLIC_ROLE_ID } from "../../../server/protocol/restricted.ts";

const FIRST = { facilities: "factory", markets: "markets" };
const GUARDED: Switches = {
  mayHoldShares: () => Promise.resolve(false),
  roleOf: (_, selector) =>
    Promise.resolve((Object.values(PERMITS).find((one) => selectorOf(one) === selector) ?? PERMITS.CLOSED).roleId),
  membersOf: (roleId) => Promise.resolve(roleId === 0n ? ["administrator"] : []),
};

function read(changed: Partial<Switches>, addresses: object = { ...FIRST, compute: "compute", power: "power" }) {
  const deployment = { addresses } as PublicDeployment;
  return modulesOf(deployment, { ...GUARDED, ...changed });
}

describe("the states of the modules", () => {
  const OPEN = { unsafeFacilities: "open", spot: "open", auctions: "open", power: "open" };

  it("are open if a permit has no role, or everybody's", async () => {
    for (const roleId of [0n, PUBLIC_ROLE_ID])
      expect(await read({ roleOf: () => Promise.resolve(roleId) })).to.include(OPEN);
  });

  it("are closed without a contract, and all on an older deployment", async () => {
    const open = { roleOf: () => Promise.resolve(PUBLIC_ROLE_ID), mayHoldShares: () => Promise.resolve(true) };
    expect(await read(open, FIRST)).to.include({
      lending: "open",
      spot: "closed",
      auctions: "closed",
      power: "closed",
    });
    const older = await read(open, { ...FIRST, compute: "compute", power: "power", vault: "vault" });
    expect(Object.values(older)).to.deep.equal(Array(5).fill("closed"));
  });

  it("keep auctions closed while no auctioneer may sell", async () => {
    const membersOf = (roleId: bigint) => Promise.resolve([`holder of ${roleId}`]);
    expect(await read({ membersOf })).to.include({ spot: "limited", auctions: "closed" });
  });

  it("show unsafe facilities as limited once their permit has a holder", async () => {
    expect(await read({})).to.include({ unsafeFacilities: "closed" });
    const membersOf = (roleId: bigint) => Promise.resolve(roleId === PERMITS.CLOSED.roleId ? ["lender"] : []);
    expect(await read({ membersOf })).to.include({ unsafeFacilities: "limited" });
  });
});
