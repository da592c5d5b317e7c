import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, encryptKeystoreJson } from "ethers";

import { startJob, type Job } from "../../world/job.ts";
import { readOptions } from "../../world/options.ts";
import { ROOT } from "../architecture/project.ts";
import { keyFolder } from "../server/keys/bench.ts";
import { runShell } from "../worlds/commands.ts";

// The guide for auditors, followed word for word by a newcomer to the main job, with a key of its own.

const GUIDE = readFileSync(join(ROOT, "docs/guide/auditor.md"), "utf8");
const COMMANDS = [...GUIDE.matchAll(/^```sh follow\n([^]*?)^```/gm)].flatMap(([, body]) => body!.trim().split("\n"));
const PASSWORD = "a newcomer's password";

describe("the guide for auditors", function () {
  this.timeout(900_000);
  const folder = keyFolder();
  let job: Job;
  let env: Record<string, string>;

  before(async () => {
    const args = ["--once", "--demo", "--data", join(folder.path, "data"), "--port", "0", "--rpc-port", "0"];
    job = await startJob(readOptions(args), () => undefined);
    for (let hour = 0; hour < 2; hour++) await job.passHour();
    await job.demo!.answer();
    const portal = job.program.apiUrl;
    // What "Try it" does. The key is in the form that the guide names for a real deployment.
    const wallet = new Wallet(Wallet.createRandom().privateKey);
    const body = JSON.stringify({ address: wallet.address, role: "auditor" });
    await fetch(`${portal}/v1/demo/faucet`, { method: "POST", headers: { "content-type": "application/json" }, body });
    folder.write("auditor.json", await encryptKeystoreJson(wallet, PASSWORD, { scrypt: { N: 1024 } }));
    folder.write("password", PASSWORD);
    folder.write("deployment.json", await (await fetch(`${portal}/v1/deployment`)).text());
    env = {
      PATH: process.env["PATH"]!,
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: job.chainUrl,
      RACKBOND_GAS_KEY: /`(keystore:[^`]+)`/.exec(GUIDE)![1]!,
      PORTAL: portal,
      LOT: (await job.demo!.state()).waitingLotId!,
    };
  });
  after(async () => {
    await job.stop();
    folder.remove();
  });

  it("runs word for word, and ends with a lot attested, a statement recorded and working papers saved", async () => {
    const { registry } = job.program.contracts;
    expect(await registry.evidenceClass(env["LOT"]!)).to.equal(0n);
    let printed = "";
    for (const command of COMMANDS) {
      await job.program.follow();
      const following = setInterval(() => void job.program.follow(), 500);
      const { code, out, said } = await runShell(folder.path, env, command);
      printed += out;
      clearInterval(following);
      expect(code, `${command}\n${out}${said}`).to.equal(0);
    }
    expect(await registry.evidenceClass(env["LOT"]!)).to.equal(1n);
    expect(printed).to.contain(`registered in lot ${env["LOT"]}, index 0`).and.to.contain("\nproven: lot");
    expect(existsSync(join(folder.path, "working-papers/working-papers.pdf"))).to.equal(true);
    expect(readFileSync(join(folder.path, "working-papers/statements.csv"), "utf8")).to.contain("Nothing differed.");
  });
});
