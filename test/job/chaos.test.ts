import { join } from "node:path";

import { expect } from "chai";

import { launch } from "../../world/launch.ts";
import { IS_DEEP } from "../deep.ts";

// Chaos runs, started as a user would: four oracle processes, faults, and all rules checked.

interface ResultJson {
  epochCount: number;
  readingCount: number;
  faults: Record<string, number>;
  checks: { rule: string; violations: string[] }[];
}

const SCRIPT = join(import.meta.dirname, "../../scripts/chaos.ts");

/** Runs the script, and expects that every rule held. */
async function survived(epochCount: number, faults: string): Promise<ResultJson> {
  const args = ["--seed", "5", "--epochs", String(epochCount), "--nodes", "12", "--faults", faults, "--json"];
  // Eight processes can miss rounds of 400 ms on a slow machine, and this test is not about speed.
  const { code, out, said } = await launch([process.execPath, SCRIPT, ...args, "--slow", "2"]).ended;
  expect(code, said + out).to.equal(0);
  const result = JSON.parse(out) as ResultJson;
  expect(result.checks.filter(({ violations }) => violations.length > 0)).to.deep.equal([]);
  expect(result.checks.length).to.be.greaterThan(8);
  expect(result.epochCount).to.be.at.least(epochCount);
  expect(result.readingCount).to.be.greaterThan(20 * epochCount);
  return result;
}

describe("npm run chaos", function () {
  this.timeout(1_200_000);

  // Two epochs have five faults, so each kind comes once. Starts of oracles take most of the processor time.
  it("holds every rule through a kill, a cut, a database reset, an RPC outage and a re-org", async () => {
    const { faults } = await survived(2, "kill,cut,dbDrop,rpcOut,reorg");
    expect(faults).to.have.keys("kill", "cut", "dbDrop", "rpcOut", "reorg");
  });

  if (IS_DEEP)
    it("holds every rule through a longer run with a liar", async () => {
      const { faults } = await survived(3, "kill,killTwo,cut,dbDrop,reorg,reorgReplay,liar");
      expect(faults).to.include.keys("kill", "cut", "reorg", "liar");
    });
});
