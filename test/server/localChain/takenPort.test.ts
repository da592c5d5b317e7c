import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { openClosing } from "../../../server/base/closing.ts";
import { messageOf } from "../../../server/base/failure.ts";
import { freePort } from "../../../server/base/freePort.ts";
import { startJob } from "../../../world/job.ts";
import { readOptions } from "../../../world/options.ts";
import { SETTINGS_FILE, openOrMakeTrial } from "../../../world/trial/folder.ts";
import { launch } from "../../../world/launch.ts";

const PROGRAM = join(import.meta.dirname, "../../../packages/rackbond/program.ts");

describe("findings: a taken port was noticed only after the deployment", function () {
  this.timeout(120_000);
  const closing = openClosing();
  let folder: string;
  let port: number;
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-port-"));
    closing.add(() => rmSync(folder, { recursive: true }));
    const other = createServer().listen(0, "127.0.0.1");
    closing.add(() => other.close());
    await once(other, "listening");
    ({ port } = other.address() as AddressInfo);
  });
  afterEach(() => closing.close());

  const refusalOfStart = (apiPort: number, rpcPort: number) =>
    startJob(readOptions(["--data", folder, "--port", `${apiPort}`, "--rpc-port", `${rpcPort}`]), (line) =>
      expect.fail(`it went on to: ${line}`),
    ).catch(messageOf);

  it("refuses the demo's port, and leaves its folder empty", async () => {
    expect(await refusalOfStart(port, 0)).to.contain(`port ${port} of 127.0.0.1 is in use`);
    expect(readdirSync(folder)).to.deep.equal([]);
  });

  it("refuses one port for the portal and the chain", async () => {
    const free = await freePort();
    expect(await refusalOfStart(free, free)).to.contain("cannot share");
  });

  it("names a trial's port and its files before any service starts", async () => {
    const trial = await openOrMakeTrial(folder);
    writeFileSync(trial.at(SETTINGS_FILE), "");
    for (const taken of [{ chainPort: port }, { apiPort: port }, { oracles: [{ ...trial.oracles[0], port }] }]) {
      writeFileSync(
        trial.at("trial.json"),
        JSON.stringify({ ...trial, chainPort: 0, apiPort: 0, oracles: [], ...taken }),
      );
      const { said } = await launch([process.execPath, PROGRAM, "trial", "start", folder]).ended;
      expect(said).to.match(new RegExp(`port ${port} .*trial.json`));
      expect(readdirSync(folder)).not.to.contain("logs");
    }
  });
});
