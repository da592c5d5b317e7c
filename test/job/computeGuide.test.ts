import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";
import type { Wallet } from "ethers";

import { send } from "../../server/protocol/contracts.ts";
import { SSH_KEY } from "../server/cli/compute/keys.ts";
import { FREE, USD, hour, outage, startMarket, type MarketStage } from "../worlds/market.ts";
import type { Served } from "../server/agent/places.ts";
import { serveApi } from "../server/power/servedApi.ts";
import { runShell } from "../worlds/commands.ts";

// The guide to the compute market, followed to the letter: each block of commands in turn, by whom it names.

const ROOT = join(import.meta.dirname, "../..");

describe("the guide to buying and selling GPU-hours", function () {
  this.timeout(1_200_000);
  let s: MarketStage;
  let api: Served;
  const names: Record<string, string> = {};
  const place = () => ({
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: s.rpcUrl,
  });

  before(async () => {
    s = await startMarket();
    for (const wallet of [s.alice, s.bob, s.cast.operator])
      await send(s.coinOf(wallet).approve(s.contracts.compute!, 0));
    await s.reach(hour(-12));
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(s.deployment));
    writeFileSync(join(s.folder, "id_ed25519.pub"), `${SSH_KEY} bob@laptop\n`);
    api = await serveApi(s, "deployment.json");
    Object.assign(names, { API: api.url, OTHER: s.alice.address, OTHER_KEY: `plain:${s.alice.privateKey}` });
  });
  after(async () => {
    await api.close();
    await s.stop();
  });

  async function run(command: string, by: Wallet): Promise<string> {
    const variables = { ...place(), ...names, RACKBOND_GAS_KEY: `plain:${by.privateKey}` };
    const { code, out, said } = await runShell(s.folder, variables, command);
    expect(code, `${command}\n${said}`).to.equal(0);
    return out;
  }

  /** Notes the names that the guide takes from what a command printed. */
  function note(command: string, out: string): void {
    const [, first, second] = /^(?:series|rights): (\S+) ?(\S*)\nsent in/m.exec(out) ?? [];
    if (first === undefined) return;
    if (command.includes(" offer ")) names[names["SERIES"] === undefined ? "SERIES" : "MONTH"] = first;
    else if (command.includes(" split ")) names["LATER_RIGHT"] = second!;
    else names["RIGHT"] ??= first;
  }

  /** Waits until the API knows the series. */
  async function reachApi(): Promise<void> {
    while (!(await (await fetch(`${names["API"]}/v1/compute/series`)).text()).includes("InfiniBand")) await sleep(200);
  }

  it("every command does what it says", async () => {
    const page = readFileSync(join(ROOT, "docs/guide/compute.md"), "utf8");
    const { operator } = s.cast;
    const moneyOf = (wallet: Wallet) => s.coinOf(wallet).balanceOf(wallet);
    const before = await Promise.all([s.bob, s.alice, operator].map(moneyOf));
    const outs = new Map<string, string>();
    for (const [, who, when, body] of page.matchAll(/^```sh follow (\w+) ?(\w*)\n([^]*?)^```/gm)) {
      if (when === "running") {
        await s.report(8);
        expect((await s.keeper()()).did).to.deep.equal(["assign allocation 1"]);
        await s.report(9);
      } else if (when === "over") {
        await s.report(24, outage(FREE, Object.fromEntries([9, 10, 11, 12, 13, 14, 15, 16].map((at) => [at, 3n]))));
        await s.reach(hour(73));
      }
      for (const command of body!.trim().split("\n")) {
        if (command.includes("$API")) await reachApi();
        const out = await run(command, who === "seller" ? operator : s.bob);
        note(command, out);
        outs.set(/compute (\w+)/.exec(command)![1]!, out);
      }
    }
    expect(outs.get("quote")).to.contain("total: 64 ");
    expect(outs.get("allocations")).to.equal(`expiry-time="202601011700Z" ${SSH_KEY} allocation-1\n`);
    expect(outs.get("settle")).to.contain(`settle series ${names["SERIES"]}, day 2026-01-01\n`);

    // Three GPUs were up for the four that were sold, so each GPU-hour gets 0.50 back. Bob had 20, and Alice 12.
    const bidAssets = 2n * 672n * 1_800_000n;
    const resaleAssets = 4n * 1_900_000n;
    const gains = (await Promise.all([s.bob, s.alice, operator].map(moneyOf))).map((now, at) => now - before[at]!);
    const { funds } = await s.contracts.compute!.statusOf(
      (await s.contracts.compute!.queryFilter(s.contracts.compute!.filters.SeriesIssued()))[1]!.args.seriesId,
    );
    expect(gains).to.deep.equal([
      -76n * USD - bidAssets + resaleAssets + 10n * USD,
      -resaleAssets + 6n * USD,
      60n * USD - funds.bondAssets,
    ]);
  });
});
