import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { CHAOS_FACTORS } from "../../scripts/chaos/ground.ts";
import { openClosing } from "../../server/base/closing.ts";
import { freePort } from "../../server/base/freePort.ts";
import { methodologyText } from "../../server/protocol/telemetry/methodology.ts";
import { launch } from "../../world/launch.ts";
import { until } from "../../world/until.ts";
import { needs } from "../needs.ts";
import { runHere, startService, untilReady } from "../worlds/commands.ts";
import { databaseOf } from "../worlds/database.ts";
import { HOUR_SEC, START_AT, advanceTo, outsideReading, startWorld, type RunningWorld } from "../worlds/withProgram.ts";

const HAPROXY = "/usr/sbin/haproxy";

const post = (url: string, body: unknown) =>
  fetch(url, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) });

const answered = (status: number, ask: () => Promise<Response>) =>
  until(async () => (await ask().catch(() => undefined))?.status === status, `status ${status}`, { everyMs: 200 });

describe("replicas behind a balancer", function () {
  this.timeout(300_000);
  const closing = openClosing();
  let world: RunningWorld;
  before(async function () {
    needs(this, existsSync(HAPROXY), "install Debian's haproxy");
    world = await startWorld();
    closing.add(() => world.stop());
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    writeFileSync(
      join(world.folder, "methodology.json"),
      methodologyText({ factors: CHAOS_FACTORS, exceptions: new Map() }),
    );
    writeFileSync(join(world.folder, "session"), "5a".repeat(32), { mode: 0o600 });
  });
  after(() => closing.close());

  const settingsOf = async (database: string) => ({
    DATABASE_URL: await databaseOf(join(world.folder, database)),
    RACKBOND_DATA: database,
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: world.rpcUrl,
  });

  async function start(verb: string, variables: Record<string, string>) {
    const service = await startService(world.folder, variables, verb);
    closing.add(service.stop);
    return service;
  }

  /** Two processes, and a balancer with the defaults of the compose file. */
  async function startTwo(verb: string, variables: Record<string, string>) {
    const both = await Promise.all([0, 1].map((n) => start(verb, { ...variables, RACKBOND_DATA: `${verb}-${n}` })));
    const [address, file] = [`127.0.0.1:${await freePort()}`, join(world.folder, `${verb}.cfg`)];
    const [defaults] = readFileSync("packages/hosting/haproxy.cfg", "utf8").split("\nresolvers");
    const servers = both.map(({ url }, n) => `server s${n} ${new URL(url).host} check\n`).join("");
    writeFileSync(file, `${defaults}\nlisten all\nbind ${address}\n${servers}`);
    for (const { url } of both) await untilReady(url);
    const balancer = launch([HAPROXY, "-db", "-n", "100", "-f", file]);
    closing.add(balancer.stop);
    await balancer.ready(async () => (await fetch(`http://${address}/ready`)).ok);
    return { one: both[0]!, other: both[1]!, url: `http://${address}` };
  }

  it("take a sign-in challenge of another replica, once only", async () => {
    const { one, other, url } = await startTwo("api", {
      ...(await settingsOf("api")),
      RACKBOND_SESSION_KEY_FILE: "session",
      RACKBOND_PUBLIC_URL: "https://portal.example",
    });
    const wallet = world.cast.keeper;
    const signed = async () => {
      const { message } = (await (
        await post(`${one.url}/v1/session/challenge`, { address: wallet.address })
      ).json()) as { message: string };
      return { message, signature: await wallet.signMessage(message) };
    };
    const [first, second] = [await signed(), await signed()];
    expect((await post(`${other.url}/v1/session`, first)).ok).to.equal(true);
    expect(await (await post(`${one.url}/v1/session`, first)).text()).to.contain("Session_ChallengeUsed");
    const race = await Promise.all(Array.from({ length: 6 }, () => post(`${url}/v1/session`, second)));
    expect(race.filter(({ ok }) => ok)).to.have.length(1);
  });

  it("store readings for their oracle alone, also after one is killed", async () => {
    const settings = { ...(await settingsOf("oracle")), RACKBOND_PEERS: world.rpcUrl, RACKBOND_CLOCK: "chain" };
    expect((await runHere(world.folder, settings, ["intake"])).said).to.contain("start the oracle first");
    const oracle = await start("oracle", {
      ...settings,
      RACKBOND_REPORT_KEY: `plain:${world.cast.oracles[0]!.privateKey}`,
      RACKBOND_GAS_KEY: `plain:${world.cast.transmitter.privateKey}`,
    });
    const { one, url } = await startTwo("intake", settings);
    const send = (to: string) => post(`${to}/v1/readings`, outsideReading(world, BigInt(START_AT / HOUR_SEC)));
    expect((await send(url)).ok).to.equal(false);
    await advanceTo(world.provider, START_AT + HOUR_SEC);
    await answered(202, () => send(one.url));
    await post(`${one.url}/v1/readings`, {});
    expect(await (await fetch(`${one.url}/metrics`)).text())
      .to.contain('rackbond_http_refusals_total{route="/v1/readings",status="4')
      .and.contain('_count{method="POST",route="/v1/readings",status="202"} 1\n')
      .and.match(/^rackbond_http_requests_open [12]$/m);
    await one.stop("SIGKILL");
    for (const to of [url, url, oracle.url]) await answered(200, () => send(to));
  });
});
