import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { id, Wallet, type JsonRpcProvider } from "ethers";

import { judgeCreation } from "../../server/actions/sponsor/creationChecks.ts";
import { apiAt } from "../../server/base/apiClient.ts";
import { contractsAt } from "../../server/protocol/contracts.ts";
import type { Deployment } from "../../server/protocol/deployment.ts";
import { KNOWN_ISSUES } from "../../server/protocol/financing/knownIssues.ts";
import { findMisassigned, readAgentSeat } from "../../server/protocol/securityAgent.ts";
import type { Facility } from "../../server/schemas/api.ts";
import { gpuModel } from "../../world/catalogue.ts";
import { fleetOf } from "../../world/fleet.ts";
import { startJob, type Job } from "../../world/job.ts";
import { optionsIn } from "../worlds/month.ts";
import { START_AT, startRunning, startWorld } from "../worlds/withProgram.ts";

async function listHighIssues({ apiUrl }: { apiUrl: string }): Promise<Record<string, number[]>> {
  const facilities = await apiAt(apiUrl).list<Facility>("v1/facilities", "after");
  const isHigh = (number: number) => KNOWN_ISSUES.some((one) => one.number === number && one.severity === "high");
  return Object.fromEntries(facilities.map(({ name, knownIssues }) => [name, knownIssues.filter(isHigh)]));
}

/** Why the issuer's tools would refuse each facility's creation, in the order of these. */
async function listRefusals(deployment: Deployment, provider: JsonRpcProvider): Promise<string[][]> {
  const contracts = contractsAt(deployment.addresses, provider);
  const codes = [];
  for (const created of await contracts.facilities.queryFilter(contracts.facilities.filters.FacilityCreated())) {
    const refusals = await judgeCreation({ contracts, deployment, provider }, (await created.getTransaction()).data);
    codes.push(refusals.map(({ code }) => code));
  }
  return codes;
}

describe("the deals of the main job", function () {
  this.timeout(600_000);
  const folder = mkdtempSync(join(tmpdir(), "rackbond-deals-"));
  after(() => rmSync(folder, { recursive: true, force: true }));

  it("lend less on a fleet with little fixed rent, so that the loan has no gap", async () => {
    const [large, small] = fleetOf({ ...optionsIn(folder), startAt: START_AT });
    const world = await startWorld({
      fleet: [{ ...small!, model: gpuModel("T4") }, large!],
      isListed: true,
      isFitToIssue: true,
    });
    const program = await startRunning(world, join(world.folder, "data"));
    try {
      await program.follow();
      expect(Number(world.seniorAssets) / Number(world.costAssets)).to.be.within(0.2, 0.5);
      expect(await listHighIssues(program)).to.deep.equal({ "Rackbond One": [] });
      expect(await listRefusals(world.deployment, world.provider)).to.deep.equal([[]]);
    } finally {
      await program.stop();
      await world.stop();
    }
  });

  describe("with the demo and a visitor as staff", () => {
    const visitor = new Wallet(id("a visiting agent"));
    let job: Job;

    before(async () => {
      job = await startJob(optionsIn(join(folder, "data")), () => undefined);
      await job.passHour();
      await job.demo!.admit(visitor.address, "staff");
    });
    after(() => job.stop());

    it("have no high known issue, except the facility that takes visitors' lots", async () => {
      expect(await listHighIssues(job.program)).to.deep.equal({
        "Rackbond One": [],
        "Rackbond Two": [],
        "Rackbond Three": [5, 6, 16],
        "Rackbond Four": [],
      });
    });

    it("would pass the issuer's tools, with the same exception", async () => {
      expect(await listRefusals(job.world.deployment, job.provider)).to.deep.equal([
        [],
        [],
        ["Deal_NothingListed"],
        [],
      ]);
    });

    it("have an agent with all its powers, and the visitor is one with the whole delay", async () => {
      const { deployment, cast } = job.world;
      const chain = { deployment, provider: job.provider, contracts: job.program.contracts };
      const agents = [cast.offices.AGENT.address, visitor.address];
      expect(await readAgentSeat(chain)).to.deep.equal({ agents, hasty: [] });
      expect(deployment.facilities).to.have.length(4);
      for (const { address } of deployment.facilities) expect(await findMisassigned(chain, address)).to.deep.equal([]);
    });
  });
});
