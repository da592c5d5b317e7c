import { chmodSync, globSync, lstatSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";
import { Wallet, toQuantity } from "ethers";

import { startChild } from "../../scripts/compat/child.ts";
import { ROOT } from "../../scripts/packages/files.ts";
import { LOCAL_CHAIN_ID, startChain } from "../../world/chain.ts";
import { openClosing } from "../../server/base/closing.ts";
import { freePort } from "../../server/base/freePort.ts";
import { connectChain } from "../../server/local.ts";
import { VERSION } from "../../server/base/version.ts";
import type { Running } from "../../world/launch.ts";
import { followTrial } from "./trial.ts";

// Installs the archive of `npm pack` into an empty folder, and uses it there with the machine's own Node.
// INSTALLED_IN names a folder in which the package is installed already, for example from a git URL.

const PATH = (process.env["PATH"] ?? "")
  .split(delimiter)
  .filter((folder) => !folder.includes("node_modules"))
  .join(delimiter);

describe("the installed package rackbond", function () {
  this.timeout(900_000);
  const closing = openClosing();
  let folder: string;
  let modules: string;
  let installedMs: number;

  function rackbond(line: string, settings: Record<string, string> = {}): Running {
    const child = startChild(folder, [join(modules, ".bin", "rackbond"), ...line.split(" ")], { PATH, ...settings });
    closing.add(() => child.stop());
    return child;
  }

  async function textAt(url: string): Promise<string> {
    const answer = await fetch(url);
    expect(answer.status, url).to.equal(200);
    return await answer.text();
  }

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-installed-"));
    chmodSync(folder, 0o755); // under root, PostgreSQL runs as another user
    const given = process.env["INSTALLED_IN"];
    if (given === undefined) {
      await startChild(ROOT, ["npm", "pack", "--pack-destination", folder], { PATH }).output();
      const install = ["npm", "install", "--prefer-offline", "--prefix", folder, `./rackbond-${VERSION}.tgz`];
      await startChild(folder, install, { PATH }).output();
    }
    modules = join(given ?? folder, "node_modules");
    installedMs = Date.now();
  });

  afterEach("has written nothing below node_modules", async () => {
    await closing.close();
    const paths = [modules, ...globSync(join(modules, "**"))];
    expect(paths.filter((path) => lstatSync(path).mtimeMs > installedMs)).to.deep.equal([]);
  });

  after(() => rmSync(folder, { recursive: true, force: true }));

  it("has its version, passes exit codes on, and brings no tool of the build", async () => {
    expect(await rackbond("--version").output()).to.equal(`${VERSION}\n`);
    expect(await rackbond("--help").output()).to.contain("\nFor investors:\n  invest ");
    expect(await rackbond("audit").output().catch(String)).to.contain("ended with 2");
    expect(globSync("{solc,vite,react,typescript,mocha}", { cwd: modules })).to.deep.equal([]);
  });

  it("runs the main job, whose hours pass the audit, and stops in order", async () => {
    const job = rackbond("start --data world --factor 1800 --port 0 --rpc-port 0");
    const [rpc, api] = [await job.ready(/chain \d+ at (\S+)\s/), await job.ready(/portal (\S+)\s/)];
    while (!(await textAt(`${api}/v1/epochs`)).includes("reportHash")) await sleep(500);
    const audit = await rackbond(
      `audit --deployment world/world.json --rpc ${rpc} --files ${api} --allow-private --json`,
    ).output();
    expect(JSON.parse(audit)).to.deep.include({ differences: [] }).and.property("reportCount").is.above(0);
    await job.stop("SIGINT");
    expect(await job.output()).to.contain('"cash"');
  });

  it("deploys with fresh keys, and serves that as API with portal and as oracle", async () => {
    const chain = await startChain({ genesisAt: Math.floor(Date.now() / 1000), port: 0, folder, isKept: false });
    closing.add(() => chain.stop());
    const provider = await connectChain(chain.url, chain.chainId);
    closing.add(() => provider.destroy());
    const payer = Wallet.createRandom();
    const oracles = Array.from({ length: 4 }, () => Wallet.createRandom());
    await provider.send("hardhat_setBalance", [payer.address, toQuantity(10n ** 21n)]);
    const settings = {
      RACKBOND_RPC_URL: chain.url,
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_GAS_KEY: `plain:${payer.privateKey}`,
      RACKBOND_DATA: "data",
    };
    const parties = `--oracles ${oracles.map(({ address }) => address).join()} --auditor ${payer.address}`;
    await rackbond(`deploy --chain-id ${LOCAL_CHAIN_ID} --asset test ${parties}`, settings).output();
    await rackbond("deploy verify", settings).output();
    const { id } = JSON.parse(readFileSync(join(folder, "deployment.json"), "utf8")) as { id: string };

    const api = rackbond("api", settings);
    const url = await api.ready();
    expect(await textAt(`${url}/v1/deployment`)).to.contain(id);
    await textAt(url + /src="(\/[^"]+\.js)"/.exec(await textAt(url))![1]!);
    await textAt(`${url}/docs`);
    await api.stop("SIGKILL"); // returns only if no Node stays behind

    const port = await freePort();
    const own = `http://127.0.0.1:${port}`;
    await rackbond("oracle", {
      ...settings,
      RACKBOND_PORT: String(port),
      RACKBOND_REPORT_KEY: `plain:${oracles[0]!.privateKey}`,
      RACKBOND_PEERS: oracles.map(() => own).join(),
    }).ready();
    expect(await textAt(`${own}/ready`)).to.contain("ready");
  });

  it("leads from an empty chain to the first reading and the first draw, word for word", async () => {
    const empty = mkdtempSync(join(folder, "work-"));
    chmodSync(empty, 0o755);
    await followTrial(empty, [join(modules, ".bin"), PATH].join(delimiter));
  });

  it("simulates a shipped deal on threads", async () => {
    const result = await rackbond("simulate --deal xai-2026 --paths 4 --json").output();
    expect(JSON.parse(result)).to.have.keys("deal", "paths");
  });
});
