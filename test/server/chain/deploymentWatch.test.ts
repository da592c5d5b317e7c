import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { ZeroHash, type TransactionRequest } from "ethers";
import { freePort } from "../../../server/base/freePort.ts";
import { watchDeployment } from "../../../server/chain/deploymentWatch.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { marketId } from "../../../server/protocol/marketId.ts";
import { until } from "../../../world/until.ts";
import { startProcess, startService } from "../../worlds/commands.ts";
import { startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

type Facility = Deployment["facilities"][number];

describe("a deployment file that changes while a service runs", () => {
  let world: RunningWorld;
  let whole: Deployment;
  let facility: Facility;
  let file: string;
  const withFacilities = (...facilities: Facility[]): Deployment => ({ ...whole, facilities });
  const withoutDeal = (): Deployment => ({ ...whole, facilities: [], indexFeeds: [] });
  const write = (json: object) => {
    writeFileSync(`${file}.new`, JSON.stringify(json));
    renameSync(`${file}.new`, file);
  };

  function watch(first: Deployment) {
    write(first);
    const node = { callCount: 0, state: "current" as "current" | "late" | "away" };
    const call = async (request: TransactionRequest) => {
      node.callCount += 1;
      if (node.state === "away") throw new Error("no answer");
      return node.state === "late" ? ZeroHash : await world.provider.call(request);
    };
    const [deployment, lines] = [structuredClone(first), [] as string[]];
    const provider = { provider: null, call };
    const watching = watchDeployment({ file, deployment, provider, log: (line) => lines.push(line) });
    const look = () => watching.look().then(() => watching.look());
    return { deployment, node, look, warnings: () => lines.filter((line) => line.startsWith("warning")) };
  }

  before(async () => {
    world = await startWorld();
    whole = JSON.parse(JSON.stringify(world.deployment)) as Deployment;
    facility = whole.facilities[0]!;
    file = join(world.folder, "deployment.json");
    expect(facility.markets).to.not.have.length(0);
  });
  after(() => world.stop());

  it("gives an added facility for one request, and its market for none", async () => {
    const { deployment, node, look, warnings } = watch(withoutDeal());
    await look();
    expect(node.callCount).to.equal(0);
    write(withFacilities({ ...facility, markets: [] }));
    await look();
    write(whole);
    await look();
    expect([deployment, node.callCount, warnings()]).to.deep.equal([whole, 1, []]);
  });

  it("is followed through the links of a ConfigMap", async () => {
    const { deployment, look } = watch(withoutDeal());
    const publish = (name: string, json: object) => {
      mkdirSync(join(world.folder, name));
      writeFileSync(join(world.folder, name, "deployment.json"), JSON.stringify(json));
      symlinkSync(name, join(world.folder, "..data_tmp"));
      renameSync(join(world.folder, "..data_tmp"), join(world.folder, "..data"));
    };
    publish("..first", withoutDeal());
    rmSync(file);
    symlinkSync("..data/deployment.json", file);
    await look();
    publish("..second", whole);
    await look();
    expect(deployment).to.deep.equal(whole);
  });

  it("changes nothing while it is half written, missing or damaged, and warns once", async () => {
    const { deployment, look, warnings } = watch(withoutDeal());
    writeFileSync(file, JSON.stringify(whole).slice(0, 500));
    await look();
    rmSync(file);
    await look();
    write({ ...whole, addresses: {} });
    await look();
    expect([deployment, warnings().length]).to.deep.equal([withoutDeal(), 1]);
    write(whole);
    await look();
    expect(deployment).to.deep.equal(whole);
  });

  it("gives a facility only when the node confirms it", async () => {
    const { deployment, node, look, warnings } = watch(withoutDeal());
    write(whole);
    for (const state of ["late", "away"] as const) {
      node.state = state;
      await look();
    }
    expect([deployment.facilities, warnings().length]).to.deep.equal([[], 1]);
    node.state = "current";
    await look();
    expect(deployment).to.deep.equal(whole);
  });

  it("gives no stranger's contract as a facility, and no market with wrong terms", async () => {
    const { deployment, look, warnings } = watch(withoutDeal());
    const market = facility.markets[0]!;
    const { loanToken, oracle, irm, lltv } = market;
    const ofNoClass = { ...market, collateralToken: irm, id: marketId([loanToken, irm, oracle, irm, lltv]) };
    const markets = [{ ...market, lltv: "1" }, ofNoClass];
    write(withFacilities({ ...facility, address: whole.addresses.gate }, { ...facility, markets }));
    await look();
    expect([deployment.facilities, warnings().length]).to.deep.equal([[{ ...facility, markets: [] }], 3]);
  });

  it("leaves a changed contract to a restart, and gives the facility beside it", async () => {
    const { deployment, look, warnings } = watch(withoutDeal());
    write({ ...whole, addresses: { ...whole.addresses, faults: whole.addresses.gate } });
    await look();
    expect(deployment).to.deep.equal(whole);
    expect(warnings()).to.deep.equal([`warning: ${file}: a change of its addresses takes effect only at a restart`]);
  });

  it("leaves a removed or changed facility, and all of another deployment, to a restart", async () => {
    for (const [first, next] of [
      [whole, withFacilities()],
      [whole, withFacilities({ ...facility, markets: [] })],
      [whole, withFacilities({ ...facility, prices: [] })],
      [withoutDeal(), { ...whole, id: "0".repeat(36) }],
    ] as const) {
      const { deployment, look, warnings } = watch(first);
      write(next);
      await look();
      expect([deployment, warnings().length]).to.deep.equal([first, 1]);
    }
  });

  const variables = () => ({ RACKBOND_DEPLOYMENT: file, RACKBOND_RPC_URL: world.rpcUrl });

  it("makes the API answer as after a restart, without a new block", async () => {
    const serve = () =>
      startService(world.folder, { ...variables(), RACKBOND_PORT: "0", RACKBOND_DATA: "data" }, "api");
    const paths = ["deployment", "markets?inDeployment=true", "prices", "deadlines", `facilities/${facility.address}`];
    const answersAt = (url: string) =>
      Promise.all(paths.map(async (path) => (await (await fetch(`${url}/v1/${path}`)).text()).replaceAll(url, "")));
    write(withoutDeal());
    const first = await serve();
    let answers: string[];
    try {
      expect((await answersAt(first.url))[1]).to.not.contain(facility.markets[0]!.id);
      write(whole);
      await until(async () => (await answersAt(first.url))[0]!.includes(facility.address), "the facility");
      answers = await answersAt(first.url);
    } finally {
      await first.stop();
    }
    expect(answers[1]).to.contain(facility.markets[0]!.id);
    const second = await serve();
    expect(await answersAt(second.url).finally(() => second.stop())).to.deep.equal(answers);
  });

  it("makes the keeper serve the facility, and name it in its status", async () => {
    const port = String(await freePort());
    const own = { RACKBOND_GAS_KEY: `plain:${world.cast.keeper.privateKey}`, RACKBOND_KEEPER_PORT: port };
    const served = async () =>
      ((await (await fetch(`http://127.0.0.1:${port}/ready`)).json()) as { facilities: string[] }).facilities;
    write(withoutDeal());
    const { printed, ready, stop } = startProcess(world.folder, { ...variables(), ...own }, ["keeper", "--every", "1"]);
    try {
      await ready(/every 1 s/);
      expect(await served()).to.deep.equal([]);
      write(whole);
      await until(() => printed.out.includes(facility.address), "work for the facility");
      expect(await served()).to.deep.equal([facility.address]);
    } finally {
      await stop();
    }
  });
});
