import { expect } from "chai";
import { ZeroHash, id } from "ethers";

import type { ActionContext } from "../../../server/actions/action.ts";
import { awaitsFirstReport } from "../../../server/actions/due/firstReport.ts";
import { planStart } from "../../../server/actions/operator/financing.ts";
import { warnOfDarkWeek } from "../../../server/actions/operator/firstTests.ts";
import { verdictOf } from "../../../server/actions/risks.ts";
import { startKeeper, type Keeper } from "../../../server/keeper/keeper.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { FACILITY_STATES } from "../../../server/protocol/deal.ts";
import { findNewLots } from "../../../server/readmodel/deadlines/chainFacts.ts";
import { FIRST_EPOCH, START_AT, readingOf, startStage, wire, type Stage } from "../../worlds/withOracles.ts";

// The lots were commissioned a month before the deal was closed. The first hour to be reported ends at a midnight.

const EPOCH = FIRST_EPOCH + 23n;
const [BEGIN_AT, END_AT] = [START_AT + 23 * 3600, START_AT + 24 * 3600];

describe("a deal that is closed before the first report", () => {
  let stage: Stage;
  let address: string;

  before(async () => {
    stage = await startStage(EPOCH);
    address = stage.world.deployment.facilities[0]!.address;
  });
  after(() => stage.stop());
  beforeEach(() => stage.advanceTo(BEGIN_AT));
  afterEach(() => stage.reset());

  const as = (party: "admin" | "auditor" | "operator") =>
    contractsAt(stage.world.deployment.addresses, stage.world.cast[party].connect(stage.provider));
  const warden = () => startKeeper(stage.contracts, stage.world.deployment, { isWarden: true });
  const verbs = async (keeper: Keeper, at: number) => {
    await stage.advanceTo(at);
    return (await keeper.run(BigInt(at))).actions.map(({ verb }) => verb);
  };
  const report = async (hostIndexes = [0, 1, 2]) => {
    const oracles = await stage.startOracles();
    const hours = hostIndexes.map((index) => wire(readingOf(stage, index, EPOCH)));
    await Promise.all(oracles.map((oracle) => oracle.ingest(hours, BigInt(END_AT))));
    await stage.close(oracles);
    await stage.stopOracles();
  };
  const context = () => {
    const { contracts, provider, world } = stage;
    const asset = { symbol: "USD", decimalCount: 6 };
    return { contracts, provider, deployment: world.deployment, asset } as unknown as ActionContext;
  };
  /** The warnings of the start, without the last one, which every start has. */
  const warnings = async () => {
    const plan = await planStart(context(), "startPerforming", {
      address,
      asset: stage.world.deployment.addresses.asset,
    });
    expect(verdictOf(plan)).to.deep.equal({ stops: [], asks: false });
    return plan.warnings!.slice(0, -1).map(({ en }) => en);
  };

  it("stays healthy, and has a price in the keeper's first turn after that report", async () => {
    const keeper = warden();
    expect(await verbs(keeper, BEGIN_AT + 60))
      .to.include("appraise")
      .and.not.include("declareCoverage");
    expect(await verbs(keeper, BEGIN_AT + 120)).to.deep.equal([]);
    // Anybody else could declare it.
    await stage.contracts.facility(address).declareCoverage.staticCall(1, START_AT);
    await report();
    expect(await verbs(keeper, END_AT + 1200)).to.include("appraise");
    expect(await stage.contracts.valuation.classPriceWad(address, 0)).to.be.above(0n);
    expect(await verbs(keeper, END_AT + 1260)).not.to.include("appraise");
    expect(await verbs(warden(), END_AT + 1320)).not.to.include("declareCoverage");
    expect(FACILITY_STATES[Number(await stage.contracts.facility(address).state())]).to.equal("Performing");
  });

  it("is declared in breach, after a warning, if no report will name a lot", async () => {
    await send(as("auditor").registry.revokeAttestation(2, 1));
    expect((await warnings()).join("\n")).to.match(/^Lot 2 can break a covenant .* has never reported/m);
    expect(await verbs(warden(), BEGIN_AT + 60)).to.include("declareCoverage");
    const breaches = [{ trigger: "Coverage", subjectId: "2", openedAt: String(BEGIN_AT + 60) } as const];
    expect(await findNewLots(stage.contracts, breaches, BigInt(END_AT))).to.deep.equal(["2"]);
  });

  it("tells a breach from before the first report from a later one, and from one that is not cured", async () => {
    await report();
    const find = (openedAt: number, nowAt: number) =>
      findNewLots(
        stage.contracts,
        [{ trigger: "Coverage", subjectId: "1", openedAt: String(openedAt) }],
        BigInt(nowAt),
      );
    expect(await find(BEGIN_AT, END_AT + 7200)).to.deep.equal(["1"]);
    expect(await find(END_AT + 7200, END_AT + 7200)).to.deep.equal([]);
    expect(await find(BEGIN_AT, END_AT + 4 * 86_400)).to.deep.equal([]);
  });

  it("awaits a later lot only if it was attested after the newest reported hour", async () => {
    const attestNew = async () => {
      const { registry } = as("operator");
      const lotId = (await registry.lotCount()) + 1n;
      await send(registry.registerLot(1, (await registry.lot(1)).modelId, 1, 10n ** 9n, START_AT, id(`${lotId}`)));
      await send(as("auditor").registry.attest(lotId, 1, END_AT + 86_400, ZeroHash));
      return lotId;
    };
    const early = await attestNew();
    await report();
    const late = await attestNew();
    expect(await awaitsFirstReport(stage.contracts, address, late)).to.equal(true);
    // As if the report had had no room for the earlier lot.
    const { reportedUntilAt } = stage.contracts.telemetry;
    const lacking = { ...stage.contracts, telemetry: { reportedUntilAt, firstEpoch: () => 0n } } as never;
    expect(await awaitsFirstReport(lacking, address, early)).to.equal(false);
  });

  describe("warns its sponsor at the start", () => {
    it("of each lot that is in no report, and of nothing after the report", async () => {
      const [first, ...others] = await warnings();
      expect(first).to.match(/^Lot 1 is in no report yet\. The first one is expected soon after .*00:00/);
      expect(others).to.have.length(1);
      await report();
      expect(await warnings()).to.deep.equal([]);
    });

    it("of dark midnights", async () => {
      await report([0, 1]);
      expect((await warnings()).join("\n")).to.match(/85\.71% of the GPUs of lot 2 reported, .* needs 90%/);
      expect(await warnOfDarkWeek(context(), address, 1n)).to.deep.equal([]);
      expect(await warnOfDarkWeek(context(), address, 2n)).to.have.length(1);
    });

    it("of a value that lacks a rating and evidence", async () => {
      await report();
      for (const { address: lessee } of stage.world.cast.lessees)
        await send(as("admin").valuation.rate(lessee, { asOfAt: START_AT, maxAgeSec: 0, lesseeBucket: 0 }));
      for (const lotId of [1, 2]) await send(as("auditor").registry.revokeAttestation(lotId, 1));
      expect((await warnings()).join("\n")).to.contain("the covenant on loan to value needs");
      expect(await verbs(warden(), END_AT + 1200)).to.include("declareLtv");
    });
  });
});
