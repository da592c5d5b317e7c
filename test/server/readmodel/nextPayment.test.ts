import { expect } from "chai";
import { buildApp } from "../../../server/api/app.ts";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import type { NextPayment, ReleasePrices } from "../../../server/schemas/facilities.ts";
import { openReadModel } from "../../../server/readmodel/readmodel.ts";
import { actorsOf } from "../../../world/actors.ts";
import { sampleSources } from "../api/sample.ts";
import { FIRST_EPOCH, FIRST_PAYMENT_AT, readingOf, startStage, wire, type Stage } from "../../worlds/withOracles.ts";
import { testConfig } from "../testConfig.ts";

const LAST = FIRST_EPOCH + 743n;
const HOUR_SEC = 3600;
const DAY_SEC = 86_400;

describe("the next payment date in the API", function () {
  let stage: Stage;
  let app: Awaited<ReturnType<typeof buildApp>>;
  let facility: string;

  before(async () => {
    stage = await startStage(LAST);
    facility = stage.world.deployment.facilities[0]!.address;
    const { store, files, provider, station } = stage;
    const sources = openReadModel({ store, files, provider, follower: station.follower }, stage.world.deployment);
    app = await buildApp({ config: testConfig(), sources: sampleSources(sources) });
  });
  after(async () => {
    await app.close();
    await stage.stop();
  });

  const waitAt = async (at: number) => {
    await stage.advanceTo(at);
    const { block } = await stage.head();
    const answer = await app.inject(`/v1/facilities/${facility}/next-payment`);
    expect(answer.statusCode, answer.body).to.equal(200);
    const { wait, ...next } = answer.json<NextPayment>();
    expect(answer.headers["x-block-number"]).to.equal(String(block.number));
    expect(next).to.include({ address: facility, asOfAt: String(block.time) });
    return { wait, paymentIndex: next.paymentIndex };
  };

  it("waits for its day, an hour, its challenges, the invoice and the lessee, one after the other", async () => {
    const beforeAt = FIRST_PAYMENT_AT - HOUR_SEC;
    const day = { kind: "DateToCome", untilAt: String(FIRST_PAYMENT_AT), leaseId: null, epoch: null };
    expect((await waitAt(beforeAt)).wait).to.include(day);

    const rent = { leaseId: "1", periodIndex: 0 };
    const hour = { ...rent, epoch: String(LAST) };
    expect((await waitAt(FIRST_PAYMENT_AT)).wait).to.deep.equal({
      ...hour,
      kind: "HourNotReported",
      text: `lease 1, period 0: the report of hour ${LAST} is not on the chain yet`,
      untilAt: null,
    });

    const oracles = await stage.startOracles();
    const readings = [0, 1, 2].map((n) => wire(readingOf(stage, n, LAST)));
    await Promise.all(oracles.map((oracle) => oracle.ingest(readings, (LAST + 1n) * 3600n)));
    const { telemetry } = stage.contracts;
    await stage.close(oracles);
    await Promise.all(oracles.map((oracle) => oracle.stop())); // before they close the hours after it
    const { submittedAt } = (await telemetry.queryFilter(telemetry.filters.Submitted(LAST)))[0]!.args;
    const finalAt = Number(submittedAt) + DAY_SEC;
    expect((await waitAt(0)).wait).to.include({ ...hour, kind: "HourNotFinal", untilAt: String(finalAt) });
    expect((await waitAt(finalAt)).wait).to.include({ ...rent, kind: "NotSettled", epoch: null });

    const keeper = startKeeper(stage.contracts, stage.world.deployment);
    await keeper.run(BigInt(finalAt));
    const { dueAt } = await stage.contracts.leases.receivable(2, 0);
    // The first lessee has paid a month ahead.
    expect((await waitAt(0)).wait).to.include({ kind: "NotPaid", leaseId: "2", untilAt: String(dueAt + 1n) });
    await actorsOf(stage.world, stage.fleet, stage.provider).payRent();
    expect(await waitAt(0)).to.deep.equal({ wait: null, paymentIndex: 0 });
    await keeper.run(BigInt(finalAt) + 60n);
    expect((await waitAt(0)).paymentIndex).to.equal(1);
  });

  it("has the net debt beside it, and no release price for a lot without a listed option", async () => {
    await stage.head();
    const answer = await app.inject(`/v1/facilities/${facility}/release-prices`);
    const { netDebtAssets, lots } = answer.json<ReleasePrices>();
    expect(netDebtAssets).to.equal(String(await stage.contracts.facility(facility).netDebtAssets()));
    expect(lots.map(({ lotId }) => lotId)).to.deep.equal(["1", "2"]);
    expect(lots.map(({ priceAssets }) => priceAssets)).to.deep.equal([null, null]);
  });

  it("is unknown of what is no facility", async () => {
    const [token] = stage.world.deployment.facilities[0]!.classTokens;
    expect((await app.inject(`/v1/facilities/${token}/next-payment`)).statusCode).to.equal(404);
  });
});
