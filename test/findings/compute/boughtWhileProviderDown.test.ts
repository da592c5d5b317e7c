import { appendFileSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import type { Action } from "../../../server/actions/action.ts";
import { BUY, ORDER } from "../../../server/actions/compute/buying.ts";
import { EXTEND, RENT } from "../../../server/actions/compute/renting.ts";
import { planFromTexts } from "../../../server/actions/fields.ts";
import { unitOf } from "../../../server/actions/stablecoin/wallet.ts";
import { apiAt } from "../../../server/base/apiClient.ts";
import { SIGNALS } from "../../../server/protocol/compute/signals.ts";
import { addressOf } from "../../../server/protocol/compute/ssh.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { openBastion } from "../../../server/provider/bastion.ts";
import { serveChain, type Served } from "../../server/compute/served.ts";
import { needsSshd, startGround, type Ground } from "../../server/provider/ground.ts";
import { until } from "../../server/provider/stage.ts";
import { runHere, startProcess } from "../../worlds/commands.ts";
import { hour, startMarket, USD, type MarketStage } from "../../worlds/market.ts";

// Only `compute rent` once asked whether a buyer would be let in. The portal and standing orders paid in any case, and
// `watch` stayed unless leaving was free.

describe("Finding: hours of a seller whose provider is down", function () {
  this.timeout(180_000);
  let s: MarketStage;
  let g: Ground;
  let served: Served | undefined;
  let restore: () => Promise<void>;
  let seriesId: string;

  const variablesOf = (by = s.alice) => ({
    HOME: s.folder,
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: s.rpcUrl,
    RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
  });
  const run = (line: string, by = s.alice) => runHere(s.folder, variablesOf(by), ["compute", ...line.split(" ")]);
  const order = () => run(`order --series ${seriesId} --gpus 8 --price 2 --key ${g.key("buyer").file}.pub`);
  const balance = () => s.coinOf(s.alice).balanceOf(s.alice);

  function signal(state: "Ready" | "NotReady" | "Down"): void {
    const NotReady = [0, 60, 120, 180].map((sec) => SIGNALS.running(Date.now() / 1000 + sec));
    const Ready = [...NotReady, SIGNALS.ready(BigInt(seriesId))];
    openBastion(g.at("data"))([], { Ready, NotReady, Down: [] }[state]);
  }

  async function startApi(): Promise<string> {
    served = await serveChain(s.provider, s.deployment);
    expect(await served.problem("/v1/compute/series/1/provider")).to.deep.equal([404, "Series_Unknown"]);
    return await served.app.listen({ host: "127.0.0.1", port: 0 });
  }

  /** The warnings of a plan as the portal makes it, or its refusal. */
  async function shownBy(url: string, action: Action): Promise<string> {
    const { contracts, provider, deployment } = s;
    const asset = await unitOf(s, deployment.addresses.asset);
    const context = { contracts, provider, deployment, asset, account: s.alice.address, api: apiAt(url) };
    const key = g.key("buyer").accessKey;
    const texts = { series: seriesId, allocation: "1", gpus: "8", hours: "2", price: "2", key };
    return await planFromTexts(action, context, texts).then(
      ({ warnings = [] }) => `planned ${warnings.map(({ en, loss = "" }) => `${loss} ${en}`).join(" ")}`,
      String,
    );
  }

  before(async function () {
    needsSshd(this);
    s = await startMarket();
    g = await startGround();
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(s.deployment));
    const hosting = `--bastion ${g.bastion.user}@${addressOf(g.bastion)} --host-key ${g.at("bastion-key.pub")}`;
    const offer = `offer --lot 3 --from 2026-01-01 --days 9 --price 2 --step 0 ${hosting} --json`;
    ({ seriesId } = JSON.parse((await run(offer, s.cast.operator)).out) as { seriesId: string });
    await s.reach(hour(0));
    restore = await s.mark();
  });
  beforeEach(() => signal("Ready"));
  afterEach(async () => {
    await served?.stop();
    served = undefined;
    await restore();
  });
  after(async () => {
    await (g as Ground | undefined)?.stop();
    await (s as MarketStage | undefined)?.stop();
  });

  for (const [title, state, shown] of [
    ["are not bought, rented or ordered in the portal", "Down", /Compute_ProviderDown/],
    ["are not while a host has failed its check either", "NotReady", /Compute_HostsNotReady/],
    ["are without a warning once it runs", "Ready", /^planned (?!.*cannot be checked)/],
  ] as const)
    it(title, async () => {
      signal(state);
      const url = await startApi();
      expect((await shownBy(url, BUY)).includes("providerDown")).to.equal(state !== "Ready");
      for (const action of [RENT, ORDER]) expect(await shownBy(url, action), action.name).to.match(shown);
      await send(s.marketOf(s.alice).allocate(await s.buy(s.alice, BigInt(seriesId), 1, 2, 8), 8, "key"));
      expect(await shownBy(url, EXTEND), "an extension keeps the buyer's files").to.match(/^planned/);
    });

  it("are bought by the command only if they begin after a day, or the buyer accepts that", async () => {
    const buy = (more = "") => run(`buy --series ${seriesId} --hours 1 --gpus 8 --price 2${more}`);
    expect((await buy(" --dry-run")).code).to.equal(0);
    signal("Down");
    const before = await balance();
    expect((await buy(" --from +23h")).said)
      .to.contain("is not running")
      .and.contain("add --accept-provider-down");
    expect(await balance()).to.equal(before);
    for (const more of [" --from +25h", " --accept-provider-down"]) expect((await buy(more)).code, more).to.equal(0);
  });

  it("are not ordered by the command, and an earlier order is filled only when the provider is back", async () => {
    await order();
    signal("Down");
    const before = await balance();
    expect((await order()).said).to.contain("is not running");
    expect((await run("fill --order 1")).said).to.contain("is not running");
    expect(await balance()).to.equal(before);
    const turn = s.keeper();
    const { did, waits } = await turn();
    expect(did).not.to.include("fill order 1");
    expect(waits.join()).to.contain("fill order 1: the seller's provider or one of its hosts is down");
    signal("Ready");
    expect((await turn(hour(1))).did).to.include("fill order 1");
  });

  it("cost a buyer who watches 32 of a day's 384, if the seller fills the order itself", async () => {
    const before = await balance();
    expect((await order()).out).to.contain("you can lose up to 384");
    signal("Down");
    const line = `compute watch --every 1 --api ${await startApi()} --identity ${g.key("buyer").file}`;
    const watch = startProcess(s.folder, variablesOf(), line.split(" "));
    const told = () => watch.printed.said;
    const said = (text: string) => until(text, () => told().includes(text), told);
    /** Waits until a check begins, which shows in that it writes the bastion's key again. */
    const checked = async () => {
      const [file] = globSync(`${s.folder}/.rackbond/ssh/*/*-bastion.known`);
      appendFileSync(file!, "#");
      await until("a check", () => !readFileSync(file!, "utf8").endsWith("#"), told);
    };
    try {
      await said("order 1 is not filled yet");
      await send(s.marketOf(s.cast.operator).fillOrder(1));
      await s.reach(hour(1));
      await said("ALERT: no login");
      await s.reach(hour(1) + 300);
      await checked(); // this one may have read the chain before
      await checked();
      await s.reach(hour(1) + 600);
      await said("stopped with a complaint: no host was opened");
    } finally {
      await watch.stop();
    }
    expect(before - (await balance())).to.equal(32n * USD);
  });
});
