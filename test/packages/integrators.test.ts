import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, parseUnits } from "ethers";

import { ROOT, fileText, put } from "../../scripts/packages/files.ts";
import { buildIntakeApp } from "../../server/api/app.ts";
import { openClosing } from "../../server/base/closing.ts";
import { freePort } from "../../server/base/freePort.ts";
import { HOUR_SEC } from "../../server/protocol/seconds.ts";
import type { Facility, LotMeterRecord } from "../../server/schemas/api.ts";
import { startJob, type Job } from "../../world/job.ts";
import { launch } from "../../world/launch.ts";
import { until } from "../../world/until.ts";
import { blocks } from "../docs/markdown.ts";
import { sampleSources } from "../server/api/sample.ts";
import { testConfig } from "../server/testConfig.ts";
import { copyMonth, optionsIn } from "../worlds/month.ts";
import { PATH, textAt } from "./installation.ts";

// Follows docs/guide/integrators.md in an empty folder, with the machine's own Node. The page installs its own tools.

const PAGE = blocks(fileText("docs/guide/integrators.md"));
const LINTER = "@redocly/cli@2.77.0";
const TSC = "npx tsc --noEmit --strict --skipLibCheck";
const SETTINGS = {
  PATH,
  RACKBOND: ROOT,
  // The project is built already.
  npm_config_ignore_scripts: "true",
  npm_config_prefer_offline: "true",
  npm_config_audit: "false",
  npm_config_update_notifier: "false",
  NO_COLOR: "1",
  PONDER_TELEMETRY_DISABLED: "1",
  REDOCLY_TELEMETRY: "off",
  REDOCLY_SUPPRESS_UPDATE_NOTICE: "true",
};

/** The compiler fails if a line that is marked as an error has none. */
const MISTAKES = `
import createClient from "openapi-fetch";
import { ClassTokenAbi, FigureFeedAbi, LotFeedAbi } from "rackbond-contracts/abis";
import type { paths } from "../api.js";
import { client } from "../chain.js";

const address = "0x00";
// @ts-expect-error
await client.readContract({ address, abi: LotFeedAbi, functionName: "newest", args: [1n] });
// @ts-expect-error
await client.readContract({ address, abi: LotFeedAbi, functionName: "latest", args: ["1"] });
// @ts-expect-error
(await client.readContract({ address, abi: FigureFeedAbi, functionName: "latestRoundData" }))[1] satisfies string;
// @ts-expect-error
await client.writeContract({ address, abi: ClassTokenAbi, functionName: "claimAll" });
// @ts-expect-error
await createClient<paths>().GET("/v1/lots/{lotId}");
`;

interface Indexed {
  readonly tokens: { items: { address: string; facility: string }[] };
  readonly payments: { items: { facility: string }[] };
  readonly claims: { items: { holder: string; assets: string }[] };
}

describe("the page for integrators, followed on the demo", function () {
  this.timeout(1_800_000);
  const closing = openClosing();
  let folder: string;
  let job: Job;
  let key: string;
  let claimed: string;

  /** The first block of the page in a language that has these words. */
  const blockWith = (words: string, language = "sh") =>
    PAGE.find(({ info, code }) => info === language && code.includes(words))!.code;
  const start = (script: string, more = {}) =>
    launch(["bash", "--norc", "-euo", "pipefail", "-c", script], {
      folder,
      variables: { ...SETTINGS, API: job.program.apiUrl, RACKBOND_RPC_URL: job.chainUrl, KEY: key, ...more },
    });
  const run = (script: string) => start(script).output();
  const ask = async <T>(path: string) => JSON.parse(await textAt(job.program.apiUrl + path)) as T;
  const figureIn = (out: string, name: string) => new RegExp(`\\b${name}: (-?[\\d.]+)`).exec(out)?.[1];
  function save(isOfIndexer: boolean): void {
    for (const { code } of PAGE) {
      const name = /^\/\/ (\S+\.(?:ts|sol))\n/.exec(code)?.[1];
      if (name !== undefined && /^(?:ponder|src)\b/.test(name) === isOfIndexer) put(folder, name, code);
    }
  }

  /** What the API says of the day that ended at a time. */
  async function dayAt(updatedAt: number): Promise<LotMeterRecord["figures"]> {
    const to = updatedAt / HOUR_SEC - 1;
    await job.program.follow();
    const { items } = await ask<{ items: LotMeterRecord[] }>(`/v1/lots/1/meters?step=day&from=${to - 23}&to=${to}`);
    expect(items).to.have.length(1);
    return items[0]!.figures;
  }

  before(async () => {
    const both = mkdtempSync(join(tmpdir(), "rackbond-integrators-"));
    const data = mkdtempSync(join(tmpdir(), "rackbond-demo-"));
    closing.add(() => [both, data].forEach((one) => rmSync(one, { recursive: true, force: true })));
    mkdirSync((folder = join(both, "consumer")));
    await copyMonth(data);
    job = await startJob(optionsIn(data), () => undefined);
    closing.add(() => job.stop());
    // The feed's day is oldest in the last hour before the demo's keeper runs.
    await job.passInBulk((Number(job.program.nextEpoch()) + 23) * HOUR_SEC);
    await run(blockWith("run package"));
    save(false);
    key = (await run(`${blockWith("export KEY")}echo $KEY`)).trim();
  });
  after(() => closing.close());

  it("shows the covenant that the contracts' tests use", () => {
    const tested = fileText("test/contracts/telemetry/UptimeCovenant.sol").replace("../../..", "rackbond-contracts");
    const [shown, wanted] = [blockWith("contract UptimeCovenant", "solidity"), `// UptimeCovenant.sol\n${tested}`];
    expect(shown.replaceAll(" ", "")).to.equal(wanted.replaceAll(" ", ""));
  });

  it("reads from Solidity the figures that the API gives", async () => {
    const out = await run(blockWith("covenant.ts"));
    expect(out).to.contain("met, breached: [ true, false ]");
    const figures = await dayAt(Number(figureIn(out, "updatedAt")));
    const names = ["observedHourCount", "availabilityBps", "allocationBps", "smActiveBps"] as const;
    for (const name of [...names, "activeGpuHoursPerMWh", "pueE4", "gCO2ePerKWh", "facilityEnergyWh"] as const)
      expect(figureIn(out, name), name).to.equal(String(figures[name] ?? -1));
    const efficiency = figureIn(await run(blockWith("efficiency.ts")), "efficiency");
    expect(efficiency).to.equal(String(figures.activeGpuHoursPerMWh));
  });

  it("has an interface that a Hardhat project can import", async () => {
    put(folder, "hardhat/hardhat.config.js", 'export default { solidity: "0.8.19" };');
    put(folder, "hardhat/package.json", '{ "name": "consumer", "type": "module" }');
    put(folder, "hardhat/contracts/UptimeCovenant.sol", blockWith("contract UptimeCovenant", "solidity"));
    mkdirSync(join(folder, "hardhat/node_modules"));
    symlinkSync(join(ROOT, "node_modules/hardhat"), join(folder, "hardhat/node_modules/hardhat"));
    // Flattening resolves the imports, and needs no compiler.
    const flattened = await run(`cd hardhat && "${process.execPath}" node_modules/hardhat/dist/src/cli.js flatten`);
    expect(flattened).to.contain("interface ILotFeed");
  });

  it("claims with viem, which needs no ethers, and with ethers", async () => {
    const away = "mv node_modules/ethers ethers.away; trap 'mv ethers.away node_modules/ethers' EXIT";
    const out = await run(`${away}\n${blockWith("claim-viem.ts")}`);
    claimed = figureIn(out, "claimed")!;
    expect(Number(claimed)).to.be.above(0);
    expect([figureIn(out, "shares"), figureIn(out, "claimable")]).to.deep.equal(["10000", claimed]);
    expect((await start(blockWith("claim-viem.ts")).ended).said).to.contain("ClassToken_NothingToClaim");
    const second = await run(blockWith("claim-ethers.ts"));
    expect(Number(figureIn(second, "claimable"))).to.be.above(0);
    expect(figureIn(second, "left")).to.equal("0.0");
  });

  it("generates a client, and has types that refuse mistakes", async () => {
    expect(await run(blockWith("lots.ts"))).to.match(/^lot 1: \d+ × \w/m);
    put(folder, "wrong/mistakes.ts", MISTAKES);
    await run(`${TSC} --module nodenext wrong/mistakes.ts`);
  });

  it("names the implementations that the factory cloned", async () => {
    const { facilities } = job.program.contracts;
    const cloned = {
      facilityImplementation: await facilities.facilityImplementation(),
      classTokenImplementation: await facilities.classTokenImplementation(),
    };
    const served = await ask<{ facilities: { address: string }[] }>("/v1/deployment");
    expect(served.facilities).to.have.length.above(1);
    for (const facility of served.facilities) {
      expect(facility).to.include(cloned);
      expect(await ask(`/v1/facilities/${facility.address}/implementations`)).to.deep.equal(cloned);
    }
  });

  it("indexes every class token, the payment date, and the claims of class tokens only", async () => {
    const { items } = await ask<{ items: Facility[] }>("/v1/facilities");
    const all = items.flatMap(({ classes }) => classes.map(({ token }) => token));
    const ofTokens = all.map((one) => job.program.contracts.classToken(one));
    const events = await Promise.all(ofTokens.map((token) => token.queryFilter(token.filters.Claimed())));
    const claimCount = events.flat().length;
    save(true);
    await run(blockWith("npm install ponder"));
    const PORT = String(await freePort());
    const indexer = start(blockWith("ponder dev").replace("npx ", "exec node_modules/.bin/"), { PORT });
    closing.add(() => indexer.stop());
    await indexer.ready(async () => (await fetch(`http://127.0.0.1:${PORT}/ready`)).ok);
    const body = JSON.stringify({ query: blockWith("claims", "graphql") });
    const headers = { "content-type": "application/json" };
    // It is ready before it has the newest blocks, which hold the two claims of this test.
    const { tokens, payments, claims } = await until(
      async () => {
        // A busy indexer can reset a kept connection.
        const url = `http://127.0.0.1:${PORT}/graphql`;
        const answer = await fetch(url, { method: "POST", headers, body }).catch(() => undefined);
        if (answer === undefined) return false;
        const { data } = (await answer.json()) as { data: Indexed };
        return data.claims.items.length >= claimCount && data;
      },
      () => `${claimCount} claims in the indexer:\n${indexer.transcript().slice(-2000)}`,
      { limitMs: 120_000, everyMs: 1_000 },
    );
    await indexer.stop();

    expect(tokens.items.map(({ address }) => address)).to.have.members(all.map((one) => one.toLowerCase()));
    expect(payments.items).to.have.length(items.reduce((sum, { paymentCount }) => sum + paymentCount, 0));
    expect(claims.items).to.have.length(claimCount);
    const own = { holder: new Wallet(key).address.toLowerCase(), assets: String(parseUnits(claimed, 6)) };
    expect(claims.items).to.deep.include(own);
    await run(`${TSC} --module preserve --target es2022 ponder*.ts src/*.ts src/api/*.ts`);
  });

  it("has descriptions of the API and of an intake that pass Redocly's recommended rules", async () => {
    const intake = await buildIntakeApp(testConfig(), sampleSources().readings!, () => Promise.resolve());
    put(folder, "linted/intake.json", JSON.stringify(intake.swagger()));
    await intake.close();
    put(folder, "linted/api.json", await textAt(`${job.program.apiUrl}/openapi.json`));
    await run(
      `cd linted; npm install --prefix . ${LINTER}; npx redocly lint --extends recommended api.json intake.json`,
    );
  });
});
