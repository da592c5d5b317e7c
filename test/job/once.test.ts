import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { JsonRpcProvider } from "ethers";

import { audit } from "../../server/cli/audit/command.ts";
import { contractsAt } from "../../server/protocol/contracts.ts";
import { parseDeployment } from "../../server/protocol/deployment.ts";
import { LOCAL_CHAIN_ID, startChain, type LocalChain } from "../../world/chain.ts";
import { IS_DEEP } from "../deep.ts";
import { epochsFromStart, reportedEpochs, runJob, type Outcome } from "./mainJob.ts";
import { readLedger, readTransfers, type Ledger } from "./ledger.ts";

// A month of the main job, of which the two days from the month's end to its payment date are live. A second reader of
// the chain checks what the job said.

describe("npm start -- --once", function () {
  this.timeout(1_200_000);
  const folder = mkdtempSync(join(tmpdir(), "rackbond-test-"));
  const killed: Outcome[] = [];
  let outcome: Outcome;
  let chain: LocalChain | undefined;
  let provider: JsonRpcProvider | undefined;
  const connected = () => {
    if (provider === undefined) throw new Error("the chain did not start");
    return provider;
  };

  before(async () => {
    const args = ["--once", "--months", "1", "--port", "0", "--rpc-port", "0", "--data", folder];
    if (!IS_DEEP) args.push("--live-hours", "48");
    killed.push(await runJob(args, /reports 120/));
    killed.push(await runJob(args, IS_DEEP ? /reports 120/ : /live agents and oracles/));
    outcome = await runJob(args);
    chain = await startChain({ genesisAt: 1, port: 0, folder, isKept: true });
    provider = new JsonRpcProvider(chain.url, LOCAL_CHAIN_ID, { staticNetwork: true });
  });

  after(async () => {
    provider?.destroy();
    await chain?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  const summary = () => JSON.parse(outcome.stdout.trim().split("\n").at(-1) ?? "") as SummaryJson;
  const deployment = () => {
    const world = JSON.parse(readFileSync(join(folder, "world.json"), "utf8")) as { deployment: unknown };
    return parseDeployment(world.deployment);
  };

  it("goes on where it was killed with -9, and exits 0", () => {
    expect(killed.map(({ signal }) => signal)).to.deep.equal(["SIGKILL", "SIGKILL"]);
    expect(outcome.code, outcome.stderr).to.equal(0);
    expect(outcome.stderr).to.equal("");
  });

  it("ends standard output with a JSON object of months and cash", () => {
    const { months, cash } = summary();
    expect(months).to.equal(1);
    expect(Object.keys(cash)).to.have.members(["received", "fees", "claimable", "claimed", "reserve", "collections"]);
    for (const assets of Object.values(cash)) expect(assets).to.match(/^(0|[1-9]\d*)$/);
  });

  it("says of every amount what a second reader computes from the chain's events", async () => {
    const ledger = await readLedger(connected(), deployment());
    const said = Object.fromEntries(Object.entries(summary().cash).map(([name, assets]) => [name, BigInt(assets)]));
    expect(said).to.deep.equal(ledger);
  });

  it("conserves the rent to the unit: received = fees + claimable + claimed + reserve + collections", () => {
    const [received, ...rest] = ledgerOf(summary());
    expect(received).to.be.greaterThan(0n);
    expect(rest.reduce((sum, assets) => sum + assets, 0n)).to.equal(received);
  });

  it("holds in the facility what its books say, by the stablecoin's own transfers", async () => {
    const { rentToFacility, held } = await readTransfers(connected(), deployment());
    const { received, fees, claimable, reserve, collections } = asLedger(summary());
    // The reserve was funded at closing, and is still full.
    expect(rentToFacility).to.equal(received - reserve);
    // Fee payees have not drawn their claims; the sponsor has drawn its.
    expect(held).to.equal(fees + claimable + reserve + collections);
  });

  it("lets an investor sell to a saver after the date", () => {
    expect(outcome.stdout).to.match(/investor sells senior shares of \S+ to a saver for/);
  });

  it("pays every step of the date in full, and reports no arrears", async () => {
    const { addresses, facilities } = deployment();
    const facility = contractsAt(addresses, connected()).facility(facilities[0]!.address);
    const steps = (await facility.queryFilter(facility.filters.StepPaid())).map(({ args }) => args);
    expect(steps.map(({ paidAssets }) => paidAssets)).to.deep.equal(steps.map(({ dueAssets }) => dueAssets));
    expect(await facility.outstandingAssets(0)).to.be.below(1_787_040_000_000n);
    expect(outcome.stdout).to.match(/Payment 1 .*\n {2}step/);
  });

  it("has each hour on-chain exactly once, without a gap", async () => {
    const epochs = await reportedEpochs(connected(), deployment());
    expect(epochs).to.deep.equal(epochsFromStart(epochs.length));
    expect(String(epochs.at(-1))).to.equal(summary().lastEpoch);
  });

  it("leaves published files from which every report and recorded meter is made again", async () => {
    const result = await audit({
      deployment: deployment(),
      rpcUrl: chain?.url ?? "",
      sources: [join(folder, "files")],
      isPrivateAllowed: false,
      maxDifferences: 1,
      onProgress: () => undefined,
    });
    expect(result.differences).to.deep.equal([]);
    expect(String(result.lastEpoch)).to.equal(summary().lastEpoch);
    expect(result.reportCount).to.be.greaterThan(744);
    expect(result.recordedCount).to.be.greaterThan(0);
  });
});

interface SummaryJson {
  months: number;
  cash: Record<keyof Ledger, string>;
  lastEpoch: string;
}

function asLedger({ cash }: SummaryJson): Ledger {
  return Object.fromEntries(Object.entries(cash).map(([name, assets]) => [name, BigInt(assets)])) as unknown as Ledger;
}

function ledgerOf(summary: SummaryJson): bigint[] {
  const { received, fees, claimable, claimed, reserve, collections } = asLedger(summary);
  return [received, fees, claimable, claimed, reserve, collections];
}
