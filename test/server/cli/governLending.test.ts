import { expect } from "chai";

import { lltvOf } from "../../../server/cli/deploy/facilityDefaults.ts";
import { governanceOf } from "../../../server/cli/govern/authority.ts";
import { LLTV_WAD } from "../../../server/deploy/parameters.ts";
import { contractsAt, deployed, send } from "../../../server/protocol/contracts.ts";
import { PERMITS, selectorOf } from "../../../server/protocol/permits.ts";
import { Authority__factory } from "../../../types/factories/governance/Authority__factory.ts";
import { runHere } from "../../worlds/commands.ts";
import { startDeployed } from "../../worlds/deployed.ts";
import { readOlderMarkets } from "../older/olderMarkets.ts";

describe("a deployment whose factory is closed to unlisted lots, and whose LLTV is 77 %", function () {
  this.timeout(300_000);
  let world: Awaited<ReturnType<typeof startDeployed>>;
  const admin = () => world.cast.admin.connect(world.provider);
  const run = (line: string) => {
    const place = { RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: world.chain.url };
    return runHere(world.folder, { ...place, RACKBOND_GAS_KEY: `plain:${admin().privateKey}` }, line.split(" "));
  };
  const govern = (line: string) => run(`govern ${line}`);

  before(async () => {
    world = await startDeployed();
    const { authority, facilities } = contractsAt(world.deployment.addresses, admin());
    await send(authority.setTargetFunctionRole(facilities, [selectorOf(PERMITS.CLOSED)], PERMITS.CLOSED.roleId));
  });
  after(() => world.stop());

  it("is not guarded with today's markets, and gives new facilities the LLTV that it has enabled", async () => {
    expect(await lltvOf(await governanceOf(world.deployment, world.provider))).to.equal(LLTV_WAD);
  });

  it("fails `deploy verify` with the markets of 0.6.0, because its other contracts are today's", async () => {
    const { markets } = world.deployment.addresses;
    await world.provider.send("anvil_setCode", [markets, await readOlderMarkets(world.provider, world.deployment)]);
    const { code, said } = await run("deploy verify --json");
    expect([code, said.includes(`markets at ${markets}: the code differs`)], said).to.deep.equal([1, true]);
  });

  it("keeps lending closed with the markets of 0.6.0, but lets them move to another access manager", async () => {
    const { markets } = world.deployment.addresses;
    await world.provider.send("anvil_setCode", [markets, await readOlderMarkets(world.provider, world.deployment)]);
    const opening = await govern("call gate.listHolder markets true");
    expect([opening.code, opening.said.includes("from version 0.6.0 or earlier")], opening.said).to.deep.equal([
      1,
      true,
    ]);
    const other = await deployed(new Authority__factory(admin()).deploy(admin()));
    const moving = await govern(`call authority.updateAuthority markets ${await other.getAddress()}`);
    expect(moving.code, moving.said).to.equal(0);
  });
});
