import { expect } from "chai";
import { AbiCoder, concat, id } from "ethers";

import { lltvOf } from "../../../server/cli/deploy/facilityDefaults.ts";
import { governanceOf } from "../../../server/cli/govern/authority.ts";
import { LLTV_WAD } from "../../../server/deploy/parameters.ts";
import { contractsAt, deployed, send } from "../../../server/protocol/contracts.ts";
import { PERMITS, selectorOf } from "../../../server/protocol/permits.ts";
import { Authority__factory } from "../../../types/factories/governance/Authority__factory.ts";
import olderMarkets from "../../vectors/olderMarkets.json" with { type: "json" };
import { runHere } from "../../worlds/commands.ts";
import { startDeployed } from "../../worlds/deployed.ts";

describe("a deployment whose factory is closed to unlisted lots, and whose LLTV is 77 %", function () {
  this.timeout(300_000);
  let world: Awaited<ReturnType<typeof startDeployed>>;
  const admin = () => world.cast.admin.connect(world.provider);
  const run = (line: string) => {
    const place = { RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: world.chain.url };
    return runHere(world.folder, { ...place, RACKBOND_GAS_KEY: `plain:${admin().privateKey}` }, line.split(" "));
  };
  const govern = (line: string) => run(`govern ${line}`);
  /** What the constructor of 0.6.0's markets gives at an address. */
  const olderCodeAt = (address: string): Promise<string> => {
    const authority = AbiCoder.defaultAbiCoder().encode(["address"], [world.deployment.addresses.authority]);
    const code = concat([olderMarkets.bytecode, authority]);
    return world.provider.send("eth_call", [{ to: address }, "latest", { [address]: { code } }]) as Promise<string>;
  };

  before(async () => {
    world = await startDeployed();
    const { authority, facilities } = contractsAt(world.deployment.addresses, admin());
    await send(authority.setTargetFunctionRole(facilities, [selectorOf(PERMITS.CLOSED)], PERMITS.CLOSED.roleId));
  });
  after(() => world.stop());

  it("is not guarded with today's markets, and gives new facilities the LLTV that it has enabled", async () => {
    expect(await lltvOf(await governanceOf(world.deployment, world.provider))).to.equal(LLTV_WAD);
  });

  it("passes `deploy verify` with the frozen markets of 0.6.0 and a warning, but not with code that is near them", async () => {
    // The hash in that version's test/snapshots/bytecode.txt.
    expect(id(olderMarkets.bytecode)).to.equal("0x7d149ca86edb6124c6dd197cb4c58fab69fed2b0930d21a92e7f1bcf65290a04");
    const { markets, vault } = world.deployment.addresses;
    const verified = async (code: string) => {
      await world.provider.send("anvil_setCode", [markets, code]);
      return await run("deploy verify --json");
    };
    const code = await olderCodeAt(markets);
    const sound = await verified(code);
    expect(sound.code, sound.said).to.equal(0);
    expect(JSON.parse(sound.out)).to.deep.include({ differing: [], older: ["markets"] });
    expect(sound.said).to.contain("must keep lending closed");
    // The second one would accept signatures that were made for another address.
    for (const other of [`${code}00`, await olderCodeAt(vault)]) {
      const { code: exitCode, said } = await verified(other);
      expect([exitCode, said.includes(`markets at ${markets}: the code differs`)], said).to.deep.equal([1, true]);
    }
  });

  it("keeps lending closed with the markets of 0.6.0, but lets them move to another access manager", async () => {
    const { markets } = world.deployment.addresses;
    await world.provider.send("anvil_setCode", [markets, await olderCodeAt(markets)]);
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
