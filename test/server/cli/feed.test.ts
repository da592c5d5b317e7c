import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { readDeployment } from "../../../server/cli/commandContext.ts";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { FigureFeed__factory } from "../../../types/factories/valuation/FigureFeed__factory.ts";
import { runHere } from "../../worlds/commands.ts";
import { HOUR_SEC, START_AT, advanceTo, runHour, startRunning, startWorld } from "../../worlds/withProgram.ts";

// One story: an outsider adds adapters, and the keeper fills the feed.

describe("the telemetry feed on the command line", () => {
  let world: Awaited<ReturnType<typeof startWorld>>;
  const file = () => join(world.folder, "deployment.json");
  const nonce = () => world.provider.getTransactionCount(world.cast.saver.address);
  const run = (command: string) =>
    runHere(
      world.folder,
      {
        RACKBOND_DEPLOYMENT: file(),
        RACKBOND_RPC_URL: world.rpcUrl,
        RACKBOND_GAS_KEY: `plain:${world.cast.saver.privateKey}`,
      },
      command.split(" "),
    );
  const done = async (command: string) => {
    const outcome = await run(command);
    expect(outcome.code, `${command}\n${outcome.said}`).to.equal(0);
    return outcome;
  };
  const refused = async (command: string) => {
    const { code, said } = await run(command);
    expect(code, command).not.to.equal(0);
    return said;
  };
  const adapter = async (flags: string) =>
    (JSON.parse((await done(`deploy adapter ${flags} --json`)).out) as { address: string }).address;

  before(async () => {
    // The telemetry begins two hours before a midnight.
    world = await startWorld({ startEpoch: BigInt((START_AT + DAY_SEC) / HOUR_SEC - 2) });
    writeFileSync(file(), JSON.stringify(world.deployment));
    await advanceTo(world.provider, START_AT + DAY_SEC - 2 * HOUR_SEC);
    const program = await startRunning(world, join(world.folder, "data"));
    for (let hour = 0; hour < 2; hour++) await runHour(world, program);
    await program.stop();
    await advanceTo(world.provider, START_AT + 2 * DAY_SEC + HOUR_SEC);
  });
  after(() => world.stop());

  it("has no adapter and no keeper's duty in a deployment without it", async () => {
    const { lotFeed: _, ...addresses } = world.deployment.addresses;
    writeFileSync(file(), JSON.stringify({ ...world.deployment, addresses }));
    expect(await refused("deploy adapter --lot 1 --figure pue")).to.include("has no telemetry feed");
    expect((await done("keeper --dry-run")).out).not.to.include("the feed");
    writeFileSync(file(), JSON.stringify(world.deployment));
  });

  it("gets an adapter that says why it has no answer yet", async () => {
    const { said } = await done("deploy adapter --lot 1 --figure availability");
    expect(said).to.include("no answer at present").and.include("check that a keeper runs");
  });

  it("does not end the keeper's turn by an error of its own", async () => {
    const deployment = readDeployment(file());
    const lotFeed = { latest: () => Promise.reject(new Error("no answer")) } as never;
    const contracts = { ...contractsAt(deployment.addresses, world.cast.keeper.connect(world.provider)), lotFeed };
    const failed: string[] = [];
    const keeper = startKeeper(contracts, deployment, { isDryRun: true, onFailure: (subject) => failed.push(subject) });
    const { actions } = await keeper.run(BigInt(START_AT + 2 * DAY_SEC + HOUR_SEC));
    expect(actions).not.to.have.length(0);
    expect(failed).to.include("telemetry feed");
  });

  it("is updated last in the keeper's turn, for the lots that its flag allows", async () => {
    expect((await done("keeper --dry-run --feed-lots none")).out).not.to.include("the feed");
    const lines = (await done("keeper --once --feed-lots 1")).out
      .split("\n")
      .filter((line) => /^(?!waits)./.test(line));
    expect(lines.length).to.be.above(1);
    expect(lines.at(-1)).to.equal("update the feed of lot 1, for 2026-01-01");
    expect((await done("keeper --once")).out).to.include("update the feed of lot 2, for 2026-01-01");
    expect((await done("keeper --once")).out).not.to.include("the feed");
  });

  it("answers through each adapter with its own figure, and deploys none twice", async () => {
    const day = await contractsAt(readDeployment(file()).addresses, world.provider).lotFeed!.latest(1);
    const roundOf = async (flags: string) =>
      await FigureFeed__factory.connect(await adapter(flags), world.provider).latestRoundData();
    const before = await nonce();
    expect(day.activeGpuHoursPerMWh).to.be.above(0n);
    expect((await roundOf("--lot 1 --figure efficiency --min-hours 2"))[1]).to.equal(day.activeGpuHoursPerMWh);
    expect((await roundOf("--lot 1 --figure pue --min-hours 2"))[1]).to.equal(day.pueE4);
    expect(await roundOf("--lot 1 --figure availability").catch(String)).to.include("No data present");
    expect(await nonce()).to.equal(before + 2);
    expect(readDeployment(file()).figureFeeds).to.have.length(3);
  });

  it("refuses an adapter that could never be right", async () => {
    const before = await nonce();
    expect(await refused("deploy adapter --lot 3 --figure pue")).to.include("there is no lot 3");
    expect(await refused("deploy adapter --lot 0 --figure pue")).to.include("id of a lot");
    expect(await refused("deploy adapter --lot 1 --figure pue --min-hours 25")).to.include("from 1 to 24");
    expect(await refused("deploy adapter --lot 1 --figure energy --min-hours 23")).to.include("would read as a saving");
    expect(await nonce()).to.equal(before);
  });

  it("is compared with the build, as are its adapters", async () => {
    const deployment = readDeployment(file());
    const [first, ...others] = deployment.figureFeeds!;
    writeFileSync(file(), JSON.stringify({ ...deployment, figureFeeds: [{ ...first, lotId: "2" }, ...others] }));
    const { out } = await run("deploy verify --json");
    const { differing } = JSON.parse(out) as { differing: string[] };
    expect(differing).to.deep.equal(["adapter of lot 2: availability, 24 hours"]);
    const addresses = { ...deployment.addresses, lotFeed: first!.address };
    writeFileSync(file(), JSON.stringify({ ...deployment, addresses, figureFeeds: [] }));
    expect(await refused("deploy verify")).to.include("lotFeed at");
  });
});
