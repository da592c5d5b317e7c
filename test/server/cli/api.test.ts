import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { startWorld, type RunningWorld } from "../../worlds/withProgram.ts";
import { runHere, startService } from "../../worlds/commands.ts";

describe("rackbond api", function () {
  let world: RunningWorld;
  before(async () => {
    world = await startWorld();
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
  });
  after(() => world.stop());

  it("serves the chain without an oracle, ends when it is told to, and reads everything again on command", async () => {
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_PORT: "0",
      RACKBOND_DATA: "data",
    };
    const { url, stop } = await startService(world.folder, variables, "api");
    const [place] = world.deployment.facilities;
    const answer = await fetch(`${url}/v1/facilities/${place!.address}`);
    expect([answer.status, ((await answer.json()) as { address: string }).address]).to.deep.equal([
      200,
      place!.address,
    ]);
    const reading = await fetch(`${url}/v1/readings`, {
      method: "POST",
      body: "{}",
      headers: { "content-type": "application/json" },
    });
    expect(reading.status).to.be.within(400, 499);
    expect((await stop()).code).to.equal(0);

    const again = await runHere(world.folder, variables, ["api", "rebuild", "--json"]);
    expect(again.code, again.said).to.equal(0);
    const result = JSON.parse(again.out) as Record<"eventCount" | "missingCount" | "strayCount", number>;
    expect(result.eventCount).to.be.above(50);
    expect(result).to.include({ missingCount: 0, strayCount: 0 });
  });
});
