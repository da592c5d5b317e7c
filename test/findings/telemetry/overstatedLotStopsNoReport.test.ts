import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, id } from "ethers";

import type { Program } from "../../../server/local.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { identityLine, namedIdentityRoot } from "../../../server/protocol/telemetry/identityTree.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { runHere } from "../../worlds/commands.ts";
import { runHour, startRunning, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

// A stranger registers a lot with more GPUs than its list has. An honest auditor sees the one listed GPU, and runs the
// ordinary command. A report counts its GPUs in 32 bits, so such a lot stopped the reports of all deals.

describe("A lot whose list has one GPU", function () {
  this.timeout(120_000);
  let world: RunningWorld;
  let program: Program;
  before(async () => {
    world = await startWorld();
    program = await startRunning(world, join(world.folder, "program"));
    writeFileSync(join(world.folder, "public.json"), JSON.stringify(world.deployment));
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  /** Registers such a lot, publishes its list, and has the auditor compare it. */
  async function inventory(gpuCount: bigint) {
    const stranger = new Wallet(id("stranger"), world.provider);
    await world.provider.send("anvil_setBalance", [stranger.address, "0xde0b6b3a7640000"]);
    const { registry } = contractsAt(world.deployment.addresses, stranger);
    const { x, y } = nodeKeyOf("stranger", `host ${gpuCount}`);
    await send(registry.registerSite("0x5553", id("garage")));
    const siteId = await registry.siteCount();
    await send(registry.registerNodes(siteId, [{ x, y }]));
    const board = { name: String(1_650_000_000_000n + gpuCount), nodeId: await registry.nodeCount() };
    const root = namedIdentityRoot([board], () => nodeKeyHash(x, y));
    await send(registry.registerLot(siteId, (await registry.lot(1)).modelId, gpuCount, 30_000e6, 1, root));
    const lotId = await registry.lotCount();
    await program.follow();
    const upload = { method: "PUT", headers: { "content-type": "application/x-ndjson" } };
    const body = `${identityLine(board)}\n`;
    const answer = await fetch(`${program.apiUrl}/v1/files/identities/${root}`, { ...upload, body });
    expect(answer.ok, await answer.text()).to.equal(true);

    writeFileSync(join(world.folder, "seen.csv"), `serial\n${board.name}\n`);
    const variables = {
      RACKBOND_GAS_KEY: `plain:${world.cast.auditor.privateKey}`,
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_DEPLOYMENT: "public.json",
    };
    const words = ["auditor", "inventory", "--api", program.apiUrl, "--lot", String(lotId), "--list", "seen.csv"];
    const { said } = await runHere(world.folder, variables, words);
    return { lotId, said, level: await registry.evidenceClass(lotId) };
  }

  it("is attested if it is registered with one", async () => {
    const { said, level } = await inventory(1n);
    expect(level, said).to.equal(1n);
  });

  it("is not attested if it is registered with 256", async () => {
    const { said, level } = await inventory(256n);
    expect(said).to.include("registered with 256 GPUs");
    expect(level).to.equal(0n);
  });

  it("is left out of the reports if it is registered with 4,294,967,295, and the auditor bypasses the command", async () => {
    const { lotId, said, level } = await inventory(2n ** 32n - 1n);
    expect(said).to.include("registered with 4294967295 GPUs");
    expect(level).to.equal(0n);
    const { registry, telemetry } = contractsAt(world.deployment.addresses, world.cast.auditor.connect(world.provider));
    await send(registry.attest(lotId, 1, 2n ** 40n, id("inventory")));
    const epoch = await runHour(world, program);
    expect([await telemetry.firstEpoch(1), await telemetry.firstEpoch(lotId)]).to.deep.equal([epoch, 0n]);
    const place = ["--deployment", "public.json", "--rpc", world.rpcUrl, "--files", "program/files"];
    const { out } = await runHere(world.folder, {}, ["audit", ...place, "--json"]);
    expect(JSON.parse(out)).to.deep.include({ differences: [], reportCount: 1 });
  });
});
