import { expect } from "chai";
import { id, ZeroAddress } from "ethers";

import { startKeeper, type KeeperOptions } from "../../../server/keeper/keeper.ts";
import { send, type Contracts } from "../../../server/protocol/contracts.ts";
import { Valuation__factory } from "../../../types/factories/valuation/Valuation__factory.ts";
import { createdIn, facilitySettings, PLAIN_DEBT } from "../../../world/facility.ts";
import {
  FREE,
  hour,
  LEASED,
  USD,
  MODEL,
  PLEDGED,
  startMarket,
  type Doing,
  type MarketStage,
} from "../../worlds/market.ts";
import { isValuing } from "../../worlds/valuing.ts";

const DAY_SEC = 86_400;

/** The second lot does nothing in any hour. */
const dead: Doing = (lotId, _hourIndex, before, ordinary) => (lotId === PLEDGED ? before : ordinary);

describe("the keeper of values", function () {
  let s: MarketStage;
  let restore: () => Promise<void>;
  before(async () => {
    s = await startMarket();
    await send(s.as(s.cast.admin).valuation.setCurve(id(MODEL.name), hour(-60), 400 * DAY_SEC, 0, [10_000]));
    await s.report(71, dead);
    restore = await s.mark();
  });
  afterEach(() => restore());
  after(() => s.stop());

  /** Starts a keeper. Its turn returns what it did for values. */
  const keeperOf = (options?: KeeperOptions, contracts: Contracts = s.contracts) => {
    const keeper = startKeeper(contracts, s.deployment, options);
    return async () => {
      const { actions } = await keeper.run(BigInt((await s.provider.getBlock("latest"))!.timestamp));
      return actions.filter(isValuing).map(({ verb, subject }) => `${verb} ${subject}`);
    };
  };
  const observing = (hourIndex: number) => [
    `record lots ${LEASED}, ${PLEDGED}, epoch ${hour(hourIndex) / 3600 - 1}`,
    `observe lot ${LEASED}`,
    `observe lot ${PLEDGED}`,
    `appraise ${s.facility}`,
  ];
  const exitAssets = async () => (await s.contracts.valuation.appraisal(s.facility)).exitAssets;

  it("observes the newest Final midnight of each pledged lot once, and then appraises a share that fell", async () => {
    const turn = keeperOf();
    expect(await keeperOf({ isDryRun: true })()).to.deep.equal(observing(24));
    expect(await turn()).to.deep.equal(observing(24));
    expect(await turn()).to.deep.equal([]);
    const whole = await exitAssets(); // a day without power is within the 5 % that cost nothing

    await s.report(73, dead);
    expect((await turn()).slice(1)).to.deep.equal(observing(48).slice(1));
    expect(await s.contracts.valuation.workingShareBps(LEASED)).to.equal(10_000n);
    expect(await s.contracts.valuation.workingShareBps(PLEDGED)).to.equal(9_774n); // 26 ÷ 28 ÷ 0.95
    const feeAssets = 1_400n * USD; // the fixed fees of ten dates
    expect(await exitAssets()).to.equal(((whole + feeAssets) * 19_774n) / 20_000n - feeAssets);
    expect(await turn()).to.deep.equal([]);
  });

  it("observes a listed lot before it is pledged", async () => {
    const offering = { name: "Two", symbol: "RB2", seniorAssets: 1_000n * USD, costAssets: 2_000n * USD };
    const dates = { raiseUntilAt: hour(24 * 10), firstPaymentAt: hour(24 * 40) };
    const settings = facilitySettings(s.deployment.addresses, s.cast, { ...offering, ...dates });
    const letting = { minRentBps: 0, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 };
    const terms = { letting, listings: [{ lotId: FREE, leaseId: 0 }], datesAt: [], bonds: ZeroAddress };
    const { facility, classTokens } = createdIn(
      await send(
        s.as(s.cast.admin).facilities.createWithOwnership(settings, terms, PLAIN_DEBT, false, s.cast.operator),
      ),
    );
    const facilities = [{ address: facility, classTokens, prices: [], markets: [] }];
    await startKeeper(s.contracts, { ...s.deployment, facilities }).run(
      BigInt((await s.provider.getBlock("latest"))!.timestamp),
    );
    expect((await s.contracts.valuation.observationOf(FREE)).dayAt).to.equal(BigInt(hour(24)));
  });

  it("appraises a fresh value again once it has moved by more than a hundredth", async () => {
    const turn = keeperOf();
    await turn();
    await send(s.as(s.cast.auditor).registry.revokeAttestation(PLEDGED, 1));
    expect(await turn()).to.deep.equal([`appraise ${s.facility}`]);
    expect(await turn()).to.deep.equal([]);
  });

  it("observes nothing once the newest Final midnight is more than three days old", async () => {
    await s.reach(hour(48 + 72) + 1);
    expect(await keeperOf()()).to.deep.equal([`appraise ${s.facility}`]);
  });

  it("only appraises on a valuation that has no working shares", async () => {
    // Such a valuation reverts without a reason, as this one does for any function that it lacks.
    const lacked = id("workingShareBps(uint64)").slice(0, 10);
    const wallet = s.cast.keeper.connect(s.provider);
    wallet.call = (request) =>
      s.provider.call(request.data?.startsWith(lacked) === true ? { ...request, data: "0x00000000" } : request);
    // A mark asks only a handle that lacks today's own interface.
    const older = Valuation__factory.connect(s.deployment.addresses.valuation, wallet);
    expect(await keeperOf({}, { ...s.contracts, valuation: older })()).to.deep.equal([`appraise ${s.facility}`]);
  });
});
