import { expect } from "chai";

import { INTERFACES } from "../../../server/protocol/contracts.ts";
import type { PublicDeployment } from "../../../server/protocol/deployment.ts";
import { modulesOf, type Switches } from "../../../server/protocol/modules.ts";
import { PERMITS, selectorOf } from "../../../server/protocol/permits.ts";
import { PUBLIC_ROLE_ID } from "../../../server/protocol/restricted.ts";

const FIRST = { facilities: "factory", markets: "markets", vault: "dollars" };
const GUARDED: Switches = {
  mayHoldShares: () => Promise.resolve(false),
  isPaused: () => Promise.resolve(true),
  roleOf: (_, selector) =>
    Promise.resolve((Object.values(PERMITS).find((one) => selectorOf(one) === selector) ?? PERMITS.CLOSED).roleId),
  membersOf: (roleId) => Promise.resolve(roleId === 0n ? ["administrator"] : []),
  lacksPermits: () => Promise.resolve(false),
};

function read(changed: Partial<Switches>, addresses: object = { ...FIRST, compute: "compute", power: "power" }) {
  const deployment = { addresses, vaults: [{ code: "JPY", address: "yen" }] } as PublicDeployment;
  return modulesOf(deployment, { ...GUARDED, ...changed });
}

describe("the states of the modules", () => {
  const OPEN = { unsafeFacilities: "open", spot: "open", auctions: "open", power: "open" };

  it("are open if a permit has no role, or everybody's", async () => {
    for (const roleId of [0n, PUBLIC_ROLE_ID])
      expect(await read({ roleOf: () => Promise.resolve(roleId) })).to.include(OPEN);
  });

  it("are open in older contracts whatever the permits' roles, and closed without a contract", async () => {
    const older = { lacksPermits: () => Promise.resolve(true) };
    expect(await read(older)).to.include({ ...OPEN, lending: "closed", vault: "closed" });
    expect(await read(older, FIRST)).to.include({ spot: "closed", auctions: "closed", power: "closed" });
  });

  it("keep auctions closed while no auctioneer may sell", async () => {
    const membersOf = (roleId: bigint) => Promise.resolve([`holder of ${roleId}`]);
    expect(await read({ membersOf })).to.include({ spot: "limited", auctions: "closed" });
  });

  it("show a factory's function that was given to an office again", async () => {
    const { selector } = INTERFACES.facilities.getFunction("createWithTerms");
    const roleOf = (contract: string, one: string) =>
      one === selector ? Promise.resolve(0n) : GUARDED.roleOf(contract, one);
    expect(await read({ roleOf })).to.include({ unsafeFacilities: "limited" });
  });

  it("call the vault closed only if none takes deposits", async () => {
    expect(await read({ isPaused: (vault) => Promise.resolve(vault !== "yen") })).to.include({ vault: "limited" });
  });
});
