import { expect } from "chai";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { actorsOf } from "../../../world/actors.ts";
import { fixDay } from "../../../world/quotes.ts";
import { FIRST_EPOCH, FIRST_PAYMENT_AT, readingOf, startStage, wire, type Stage } from "../../worlds/withOracles.ts";

const DAY_SEC = 86_400;
const LAST = FIRST_EPOCH + 743n;
const FEBRUARY_AT = Date.UTC(2026, 1, 1) / 1000;

describe("the keeper, with the oracles", function () {
  let stage: Stage;
  let world: Stage["world"];
  let provider: Stage["provider"];
  let readings: ReturnType<typeof readingOf>[];
  // January's last hour is reported, and the index fixed for its last day.
  beforeEach(async () => {
    stage = await startStage(LAST);
    ({ world, provider } = stage);
    const oracles = await stage.startOracles();
    readings = [0, 1, 2].map((n) => readingOf(stage, n, LAST));
    await Promise.all(oracles.map((oracle) => oracle.ingest(readings.map(wire), BigInt(FEBRUARY_AT))));
    await stage.close(oracles);
    await stage.stopOracles();
    await fixDay(stage.contracts.computeIndex, world.cast.publishers, stage.fleet, FEBRUARY_AT - DAY_SEC);
  });
  afterEach(() => stage.stop());

  const nowAt = async () => (await provider.getBlock("latest"))!.timestamp;
  const keeperOf = (isDryRun = false) => startKeeper(stage.contracts, world.deployment, { isDryRun });
  const run = async (keeper = keeperOf()) => {
    const { actions } = await keeper.run(BigInt(await nowAt()));
    return actions.map(({ verb, subject }) => `${verb} ${subject}`);
  };
  const place = () => world.deployment.facilities[0]!;

  it("values the lots anew after a payment date", async () => {
    await stage.advanceTo(FIRST_PAYMENT_AT);
    // What would be settled brings rent that is not there yet: the payment date waits for it.
    expect((await run(keeperOf(true))).map((action) => action.split(" ")[0])).to.deep.equal([
      "record",
      "settle",
      "settle",
      "observe",
      "observe",
      "appraise",
      "update",
    ]);
    await run();
    await actorsOf(world, stage.fleet, provider).payRent();
    expect((await run(keeperOf(true))).map((action) => action.split(" ")[0])).to.deep.equal([
      "collect",
      "distribute",
      "appraise",
    ]);
    expect((await run()).slice(-2)).to.deep.equal([`distribute ${place().address}`, `appraise ${place().address}`]);
  });

  it("pays out a loan on the reports that four oracles have made of the hours after it", async () => {
    const [borrower] = world.cast.investors;
    const own = contractsAt(world.deployment.addresses, borrower!.connect(provider));
    const market = place().markets[0]!;
    await run();
    await send(own.classToken(market.collateralToken).approve(own.markets, 10n ** 10n));
    await send(own.markets.supplyCollateral(market, 10n ** 10n, borrower!, "0x"));
    await send(own.markets.borrow(market, 10n ** 9n, 0n, borrower!, borrower!));
    const oracles = await stage.startOracles();
    for (const epoch of [LAST + 1n, LAST + 2n]) {
      readings = readings.map((before, n) => readingOf(stage, n, epoch, { before }));
      await Promise.all(oracles.map((oracle) => oracle.ingest(readings.map(wire), (epoch + 1n) * 3600n)));
      await stage.close(oracles);
    }
    await stage.stopOracles();
    await stage.advanceTo((await nowAt()) + DAY_SEC);
    await fixDay(stage.contracts.computeIndex, world.cast.publishers, stage.fleet, FEBRUARY_AT);
    expect(await run()).to.include(`payOut ${borrower!.address} in market ${market.id}`);
    expect(await own.classToken(market.loanToken).balanceOf(borrower!)).to.equal(10n ** 9n);
  });
});
