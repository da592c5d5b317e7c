import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { startChild } from "../../scripts/compat/child.ts";
import { clientLibrary } from "../../scripts/packages/client.ts";
import { contractsLibrary } from "../../scripts/packages/contracts.ts";
import { ROOT, put } from "../../scripts/packages/files.ts";
import { makeLibrary } from "../../scripts/packages/library.ts";
import { openClosing } from "../../server/base/closing.ts";
import type { Program } from "../../server/local.ts";
import { runHour, startRunning, startWorld, type RunningWorld } from "../worlds/withProgram.ts";
import { installedNodes } from "./firstReading.ts";

/** An integrator's program. The compiler fails if a line that is marked as an error has none. */
const integrator = (apiUrl: string, rpcUrl: string) => `
import { JsonRpcProvider, Wallet } from "ethers";
import { ApiProblem, createClient } from "rackbond-client";
import { verifyLotHour } from "rackbond-client/verify";
import { Telemetry__factory, deployments, type Telemetry } from "rackbond-contracts";

const api = createClient("${apiUrl}/");
const provider = new JsonRpcProvider("${rpcUrl}");
const telemetry: Telemetry = Telemetry__factory.connect(deployments[31337].addresses.telemetry, provider);
const epoch: bigint = await telemetry.lastEpoch();
const lots: string[] = [];
for await (const lot of api.items("listLots", { query: { limit: "1" } })) lots.push(lot.lotId);
const wallet = Wallet.createRandom();
const { message } = await api.makeChallenge({ body: { address: wallet.address } });
await api.openSession({ body: { message, signature: await wallet.signMessage(message) } });
const refusal = (lotId: string) =>
  api.getLot({ params: { lotId } }).catch((error) => (error instanceof ApiProblem ? error.status : error.name));
const { verdict } = await verifyLotHour({
  ...(await api.getLot({ params: { lotId: "1" } })),
  chainId: 31337,
  telemetry: await telemetry.getAddress(),
  report: (await api.getEpoch({ params: { epoch: String(epoch) } })).report!,
  before: null,
  file: (kind, hash) => api.getFile({ params: { kind, hash } }),
  nodes: (await api.listNodes()).items,
});
console.log(JSON.stringify({
  verdict,
  epoch: (await api.getEpoch({ params: { epoch: String(epoch) } })).epoch,
  lots,
  isSignedIn: (await api.getSession()).viewer?.address === wallet.address,
  isCsv: (await api.response("listLots", { query: { format: "csv" } })).headers.get("content-type")?.includes("csv"),
  refusals: [await refusal("99"), await refusal("1/meters"), await refusal("..")],
}));
provider.destroy();

export async function mistakes() {
  // @ts-expect-error
  await api.getLot();
  // @ts-expect-error
  (await api.getSummary()).cash.received satisfies number;
  // @ts-expect-error
  api.items("getSummary");
  // @ts-expect-error
  (await telemetry.lastEpoch()) satisfies string;
}
`;

/** A program that uses each entry point. The factory's contract must be of the program's own build of ethers. */
const EVERY_ENTRY = `
import { BaseContract, VoidSigner, ZeroAddress } from "ethers";
import { createClient } from "rackbond-client";
import { verifyLotHour } from "rackbond-client/verify";
import { Telemetry__factory } from "rackbond-contracts";
import { TelemetryAbi } from "rackbond-contracts/abis";
import { deployments } from "rackbond-contracts/deployments";
import { ClassToken__factory } from "rackbond-contracts/types/factories/facility/ClassToken__factory.js";

const telemetry = Telemetry__factory.connect(deployments[31337].addresses.telemetry, new VoidSigner(ZeroAddress));
const functions = [createClient("http://127.0.0.1").getLot, verifyLotHour, ClassToken__factory.connect];
console.log([telemetry instanceof BaseContract, TelemetryAbi.length > 0, ...functions.map((one) => typeof one)].join(" "));
`;
const TSC = [process.execPath, join(ROOT, "node_modules/typescript/bin/tsc")];

describe("the packages for integrators, installed into an empty folder", function () {
  this.timeout(900_000);
  const closing = openClosing();
  let folder: string;
  let world: RunningWorld;
  let program: Program;
  const archives: string[] = [];
  const worldFile = () => join(world.folder, "world.json");

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-libraries-"));
    closing.add(() => rmSync(folder, { recursive: true, force: true }));
    world = await startWorld();
    closing.add(() => world.stop());
    for (const library of [await clientLibrary(), contractsLibrary([worldFile()])])
      archives.push(await makeLibrary(library, join(world.folder, library.name)));
    await startChild(folder, ["npm", "install", "--prefer-offline", "--prefix", folder, ...archives]).output();
    program = await startRunning(world, world.folder);
    closing.add(() => program.stop());
  });

  after(() => closing.close());

  it("give a program types, and let it use a running system under each Node", async () => {
    const epoch = String(await runHour(world, program));
    await program.follow();
    const code = integrator(program.apiUrl, world.rpcUrl);
    put(folder, "use.mts", code);
    put(
      folder,
      "use.cts",
      code
        .replace(/^const api =[^]*^provider\.destroy\(\);/m, (body) => `void (async () => {${body}})();`)
        .replace(/^export async function mistakes[^]*/m, ""),
    );
    await startChild(folder, [
      ...TSC,
      "--strict",
      "--skipLibCheck",
      "--module",
      "nodenext",
      "use.mts",
      "use.cts",
    ]).output();
    for (const [version, node] of installedNodes())
      for (const file of ["use.mjs", "use.cjs"]) {
        expect(JSON.parse(await startChild(folder, [node, file]).output()), `${file} under ${version}`).to.deep.equal({
          epoch,
          verdict: "proven",
          lots: ["1", "2"],
          isSignedIn: true,
          isCsv: true,
          refusals: [404, 400, "TypeError"],
        });
      }
  });

  for (const [module, resolution, type] of [
    ["node16", "node16", "commonjs"],
    ["commonjs", "node10", "commonjs"],
    ["nodenext", "nodenext", "module"],
    ["esnext", "bundler", "module"],
  ] as const)
    it(`have types and code at each entry point for a ${type} project with the resolution ${resolution}`, async () => {
      const project = join(folder, resolution);
      put(project, "package.json", JSON.stringify({ type }));
      put(project, "use.ts", EVERY_ENTRY);
      const settings = ["--strict", "--target", "es2020", "--module", module, "--moduleResolution", resolution];
      await startChild(project, [...TSC, ...settings, "use.ts"]).output();
      for (const [version, node] of installedNodes()) {
        // Jest and older versions of Node cannot require an ES module.
        const flags = node === process.execPath ? ["--no-experimental-require-module"] : [];
        const printed = await startChild(project, [node, ...flags, "use.js"]).output();
        expect(printed.trim(), version).to.equal("true true function function function");
      }
    });

  it("install beside ethers 5, which can use their ABIs", async () => {
    const project = join(world.folder, "with-ethers-5");
    put(project, "package.json", JSON.stringify({ dependencies: { ethers: "^5.7.2" } }));
    await startChild(project, ["npm", "install", "--prefer-offline", "--prefix", project, ...archives]).output();
    const use = `const { ethers } = require("ethers");
      const { functions } = new ethers.utils.Interface(require("rackbond-contracts/abis").TelemetryAbi);
      console.log(ethers.version, "lastEpoch()" in functions);`;
    expect(await startChild(project, [process.execPath, "-e", use]).output()).to.match(/^ethers\/5\S+ true/);
  });

  it("have sources that compile to the shipped ABI", () => {
    const solc = createRequire(import.meta.url)("solc") as { compile(input: string, callbacks: object): string };
    const read = (name: string) => readFileSync(createRequire(join(folder, "use.mjs")).resolve(name), "utf8");
    const source = "rackbond-contracts/contracts/facility/ClassToken.sol";
    const input = {
      language: "Solidity",
      sources: { [source]: { content: read(source) } },
      settings: { outputSelection: { [source]: { ClassToken: ["abi"] } } },
    };
    const output = solc.compile(JSON.stringify(input), { import: (name: string) => ({ contents: read(name) }) });
    const abi: unknown = JSON.parse(read("rackbond-contracts/abi/ClassToken.json"));
    expect(JSON.parse(output)).to.deep.include({ contracts: { [source]: { ClassToken: { abi } } } });
  });

  it("refuse two deployments of one chain, and a file that is not a deployment", () => {
    expect(() => contractsLibrary([worldFile(), worldFile()])).to.throw("second deployment on chain 31337");
    expect(() => contractsLibrary([join(ROOT, "package.json")])).to.throw("name a file that rackbond deploy wrote");
  });
});
