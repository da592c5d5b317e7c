import { expect } from "chai";
import { readFileSync } from "node:fs";
import { join } from "node:path";

import {
  CONTRACT_ROLES,
  delayText,
  RESTRICTIONS,
  ROLES,
  type Office,
  type RoleName,
} from "../../../server/deploy/governance.ts";
import { startDeployed, type Deployed } from "../governance-world.ts";

// Checks what docs/rules/threats.md says that each office could do to others, on the system as it is deployed and
// handed over.

const PAGE = readFileSync(join(import.meta.dirname, "../../../docs/rules/threats.md"), "utf8");
const rows = [...PAGE.matchAll(/^\| ([A-Z]+) +\| ([^|]+?) +\| ([^|]*?) *\|/gm)].map(([, role, waits, functions]) => ({
  role: role as RoleName,
  waits,
  functions: [...functions!.matchAll(/`(\w+\.\w+)`/g)].map(([, name]) => name),
}));

describe("the threats of offices", function () {
  let d: Deployed;
  before(async () => {
    d = await startDeployed();
  });
  after(() => d.stop());

  it("are described once for every role", () => {
    expect(rows.map(({ role }) => role)).to.deep.equal(Object.keys(ROLES));
  });

  it("name every function that the role has on the deployed contracts, and no other", async () => {
    const { authority } = d.contracts;
    for (const { role, functions } of rows) {
      const found = [];
      for (const restriction of RESTRICTIONS) {
        const roleId = await authority.getTargetFunctionRole(d.targetOf(restriction), restriction.selector);
        if (roleId === ROLES[role].roleId) found.push(`${restriction.contract}.${restriction.name}`);
      }
      expect(functions, role).to.have.members(found);
    }
  });

  it("name the delay that its holder really has", async () => {
    for (const { role, waits } of rows) {
      const holder =
        role in CONTRACT_ROLES
          ? d.deployment.addresses[CONTRACT_ROLES[role as keyof typeof CONTRACT_ROLES][0]]
          : d.cast.offices[role as Office].address;
      const [isMember, delaySec] = await d.contracts.authority.hasRole(ROLES[role].roleId, holder);
      expect([isMember, delayText(Number(delaySec))], role).to.deep.equal([true, waits]);
    }
  });
});
