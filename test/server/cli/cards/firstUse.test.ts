import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";

import { expect } from "chai";
import { Wallet, id } from "ethers";

import { readDeployment } from "../../../../server/cli/commandContext.ts";
import { program } from "../../../../server/cli/program.ts";
import { contractsAt } from "../../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../../server/protocol/deployment.ts";
import { runHere } from "../../../worlds/commands.ts";
import { startWorld, type RunningWorld } from "../../../worlds/withProgram.ts";
import { serve, type Served } from "../../agent/places.ts";

const STRANGER = new Wallet(id("stranger")).address;
const OTHER_ID = "v3-00000000-0000-4000-8000-000000000000";

describe("the first use of a portal", () => {
  let world: RunningWorld;
  let portal: Served;
  let served: Deployment;
  let file: string;

  const variables = () => ({
    HOME: world.folder,
    RACKBOND_API: portal.url,
    RACKBOND_RPC_URL: world.rpcUrl,
    RACKBOND_GAS_KEY: `plain:${world.cast.operator.privateKey}`,
  });
  const run = (more = {}) => runHere(world.folder, { ...variables(), ...more }, ["operator", "models"]);

  before(async () => {
    world = await startWorld();
    portal = await serve(({ url }, response) => {
      const { identities: _, ...shown } = served;
      response.writeHead(url === "/v1/deployment" ? 200 : 404).end(JSON.stringify(shown));
    });
    file = join(world.folder, ".rackbond/portals", `@127.0.0.1+${new URL(portal.url).port}`, "deployment.json");
  });
  beforeEach(() => {
    served = world.deployment;
    rmSync(join(world.folder, ".rackbond"), { recursive: true, force: true });
  });
  after(async () => {
    await portal.close();
    await world.stop();
  });

  it("saves all that an honest portal names, and says so once", async () => {
    const { said } = await run();
    expect(said).to.contain(`saved in ${file}`).and.not.contain("Warning");
    expect(readDeployment(file)).to.deep.equal({ ...world.deployment, identities: [] });
    expect(await run()).to.include({ code: 0, said: "" });
  });

  it("asks nobody at a terminal, so its first payment rests on the portal's word and gets only a note", async () => {
    const asset = contractsAt(world.deployment.addresses, world.provider).classToken(world.deployment.addresses.asset);
    const before = await asset.balanceOf(world.cast.operator);
    const real = Object.getOwnPropertyDescriptor(process, "stdin")!;
    const { code, said } = await runHere(world.folder, variables(), "invest mint --amount 1".split(" "), (name) => {
      Object.defineProperty(process, "stdin", { value: Object.assign(Readable.from(["n\n"]), { isTTY: true }) });
      process.stderr.isTTY = true;
      return program(name);
    }).finally(() => Object.defineProperty(process, "stdin", real));
    expect(code, said).to.equal(0);
    expect(said).to.contain("replace that file by the platform's from another source");
    expect((await asset.balanceOf(world.cast.operator)) > before).to.equal(true);
  });

  it("saves no facility, tranche or market that the chain does not have", async () => {
    const real = world.deployment.facilities[0]!;
    const markets = [
      ...real.markets.map((market) => ({ ...market, oracle: STRANGER })),
      { ...real.markets[0]!, id: id("unknown") },
    ];
    const facilities = [
      { ...real, classTokens: [STRANGER], markets },
      { ...real, address: STRANGER },
    ];
    served = { ...world.deployment, facilities };
    expect((await run()).said).to.contain("Warning: the portal names other facilities, markets than the chain has");
    expect(readDeployment(file).facilities).to.deep.equal([real]);
  });

  it("is corrected by the platform's file, which the portal then cannot change", async () => {
    const { deployment } = world;
    served = { ...deployment, addresses: { ...deployment.addresses, exchange: STRANGER } };
    await run();
    const text = JSON.stringify(deployment);
    writeFileSync(file, text);
    const { code, said } = await run();
    expect(code).to.equal(0);
    expect(said).to.contain("other contracts").and.contain(`replace ${file}`).and.not.contain("delete");
    served = deployment;
    expect(await run()).to.include({ code: 0, said: "" });
    expect(readFileSync(file, "utf8")).to.equal(text);
  });

  it("fixes the id on a public chain, because that names the folder of what an account has seen", async () => {
    const text = JSON.stringify({ ...world.deployment, chainId: 84_532 });
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
    served = { ...world.deployment, chainId: 84_532, id: OTHER_ID };
    const { code, said } = await run();
    expect(code).to.equal(1);
    expect(said).to.contain("another deployment than at its first use").and.contain("replace that file");
    expect(readFileSync(file, "utf8")).to.equal(text);
  });

  it("needs a home that can be written, unless the command has a file", async () => {
    const [HOME, own] = [join(world.folder, "no folder"), join(world.folder, "own.json")];
    writeFileSync(HOME, "");
    writeFileSync(own, JSON.stringify(world.deployment));
    expect((await run({ HOME })).said).to.contain("set HOME to a folder that can be written");
    expect(await run({ HOME, RACKBOND_DEPLOYMENT: own })).to.include({ code: 0 });
  });
});
