import { join } from "node:path";

import { expect } from "chai";

import type { Program } from "../../../server/local.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { KNOWN_ISSUES } from "../../../server/protocol/financing/knownIssues.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import { headAt } from "../../../world/blockTime.ts";
import { advanceTo, getJson, HOUR_SEC, startRunning, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

const HIGH = KNOWN_ISSUES.filter(({ severity }) => severity === "high").map(({ number }) => number);

describe("the high known issues of a loan on the chain", () => {
  let world: RunningWorld;
  let program: Program;

  const start = async (isFitToIssue: boolean) => {
    world = await startWorld({ isFitToIssue, isListed: isFitToIssue });
    program = await startRunning({ ...world, cast: { ...world.cast, oracles: [] } }, join(world.folder, "program"));
  };
  afterEach(async () => {
    await program.stop();
    await world.stop();
  });

  /** Reads them in the chain's next hour, from the facility's own route and from the list. */
  async function listHigh(): Promise<number[]> {
    await advanceTo(world.provider, (await headAt(world.provider)) + HOUR_SEC);
    await program.follow();
    const { address } = world.deployment.facilities[0]!;
    const { knownIssues } = await getJson<Facility>(program, `/v1/facilities/${address}`);
    const { items } = await getJson<{ items: Facility[] }>(program, "/v1/facilities");
    expect(items[0]!.knownIssues).to.deep.equal(knownIssues);
    return knownIssues.filter((number) => HIGH.includes(number));
  }

  it("are none while hardware and rated rent cover its debt, and those of a gap once the rating is gone", async () => {
    await start(true);
    expect(await listHigh()).to.deep.equal([]);
    const { valuation } = contractsAt(world.deployment.addresses, world.cast.admin.connect(world.provider));
    const nowAt = await headAt(world.provider);
    await send(valuation.rate(world.cast.lessees[0]!, { asOfAt: nowAt, maxAgeSec: HOUR_SEC - 60, lesseeBucket: 0 }));
    expect(await listHigh()).to.deep.equal([5, 6]);
  });

  it("include those of a gap if it lists no lots, because nobody can measure that", async () => {
    await start(false);
    expect(await listHigh()).to.deep.equal([5, 6, 16]);
  });
});
