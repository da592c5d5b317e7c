import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { readDeployment } from "../../server/cli/commandContext.ts";
import { OFFICES, ROLES } from "../../server/deploy/governance.ts";
import { contractsAt } from "../../server/protocol/contracts.ts";
import { INVESTOR_CATEGORIES } from "../../server/protocol/deal.ts";
import { blocks } from "../docs/markdown.ts";
import { runShell } from "../worlds/commands.ts";
import { AUDITOR, DEPLOYER, ORACLES, startDeployStage, type DeployStage } from "../worlds/deploying.ts";

const STAFF = `0x${"5".repeat(40)}`;

describe("the guarded launch of the guide to a first deal", () => {
  let stage: DeployStage;
  before(async () => {
    stage = await startDeployStage();
  });
  after(() => stage.stop());

  it("shuts out retail investors, lets only the markets hold shares, and leaves the deployer no office", async () => {
    const { folder, chain, provider } = stage;
    await stage.fund(DEPLOYER.address, 1n);
    const seats = { ...Object.fromEntries(OFFICES.map((office) => [office, STAFF])), AUDITOR };
    writeFileSync(join(folder, "seats.json"), JSON.stringify(seats));
    const launch = blocks(readFileSync("docs/guide/first-deal.md", "utf8")).find(({ info }) => info === "sh launch")!;
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: chain.url,
      RACKBOND_GAS_KEY: `plain:${DEPLOYER.privateKey}`,
      CHAIN_ID: String(chain.chainId),
      STABLECOIN: "test",
      ORACLES: ORACLES.map(({ address }) => address).join(),
      AUDITOR,
      TREASURY: STAFF,
      KYC_PROVIDER: STAFF,
    };
    const { code, out, said } = await runShell(folder, variables, launch.code);
    expect(code, said).to.equal(0);
    expect(out).to.contain("marketCreation: restricted");

    const { addresses } = readDeployment(join(folder, "deployment.json"));
    const { gate, authority } = contractsAt(addresses, provider);
    expect(INVESTOR_CATEGORIES[Number(await gate.minCategory())]).to.equal("Professional");
    expect(await gate.isProvider(STAFF)).to.equal(true);
    for (const [name, address] of Object.entries(addresses))
      expect(await gate.canReceive(address), name).to.equal(name === "markets");
    for (const role of [...OFFICES, "ENFORCER"] as const)
      expect((await authority.hasRole(ROLES[role].roleId, DEPLOYER)).isMember, role).to.equal(false);
    expect([...(await authority.hasRole(ROLES.ENFORCER.roleId, STAFF))]).to.deep.equal([true, 7n * 86_400n]);
  });
});
