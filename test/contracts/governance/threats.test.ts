import { expect } from "chai";
import { readFileSync } from "node:fs";
import { join } from "node:path";

import { CONTRACT_ROLES, delayText, ROLES, type Office, type RoleName } from "../../../server/deploy/governance.ts";
import { startDeployed, type Deployed } from "../governanceWorld.ts";

// Checks what docs/rules/threats.md says that each office could do to others, on the system as it is deployed and
// handed over.

const PAGE = readFileSync(join(import.meta.dirname, "../../../docs/rules/threats.md"), "utf8");
const rows = [...PAGE.matchAll(/^\| ([A-Z]+) +\| ([^|]+?) +\|/gm)].map(([, role, waits]) => ({
  role: role as RoleName,
  waits,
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

  it("name the delay that its holder really has", async () => {
    for (const { role, waits } of rows) {
      const holder =
        role in CONTRACT_ROLES
          ? d.deployment.addresses[CONTRACT_ROLES[role as keyof typeof CONTRACT_ROLES][0]]
          : d.cast.offices[role === "ENFORCER" ? "AGENT" : (role as Office)].address;
      const [isMember, delaySec] = await d.contracts.authority.hasRole(ROLES[role].roleId, holder);
      expect([isMember, delayText(Number(delaySec))], role).to.deep.equal([true, waits]);
    }
  });
});
