import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { MaxUint256, ZeroAddress, type Wallet } from "ethers";

import type { Program } from "../../../server/local.ts";
import { worstAt } from "../../../server/model/call/worst.ts";
import { payoffValuerOf, readLot } from "../../../server/model/lotsAhead.ts";
import { contractsAt, send, sendAppraisal } from "../../../server/protocol/contracts.ts";
import { rateRayOf } from "../../../server/protocol/currencies.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import type { EquityOutcomes } from "../../../server/schemas/outcomes.ts";
import { facilitySettings, openFacility, PLAIN_DEBT } from "../../../world/facility.ts";
import { gpuModel } from "../../../world/catalogue.ts";
import { generateHost } from "../../../world/exporter.ts";
import { fund } from "../../../world/seed.ts";
import { runHere } from "../../worlds/commands.ts";
import {
  getJson,
  runHour,
  SEED,
  START_AT,
  startRunning,
  startWorld,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

const USD = 10n ** 6n;

describe("the yield to worst of a live facility", () => {
  let world: RunningWorld;
  let program: Program;
  let address: string;
  let facilities: object[];

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const now = async () => (await world.provider.getBlock("latest"))!.timestamp;
  const give = (wallet: Wallet) =>
    fund({ provider: world.provider, addresses: world.deployment.addresses }, wallet, address, 1_000_000n * USD);
  const outcomes = async () => {
    await program.follow();
    return await getJson<EquityOutcomes>(program, `/v1/facilities/${address}/outcomes`);
  };
  const invest = async (words: string, wallet = world.cast.investors[0]!) => {
    await program.follow();
    writeFileSync(join(world.folder, "public.json"), JSON.stringify({ ...world.deployment, facilities }));
    const variables = {
      RACKBOND_GAS_KEY: `plain:${wallet.privateKey}`,
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_DEPLOYMENT: "public.json",
    };
    const { out, said } = await runHere(world.folder, variables, `invest ${words}`.split(" "));
    return said + out;
  };
  const figureIn = (said: string) => /Yield to worst:? +(.*)/.exec(said)?.[1];

  /** A second purchase of the world's lot, in its raise. */
  const raising = async (callDayCount?: number, raiseDayCount = 1) => {
    const { cast, deployment } = world;
    const raiseUntilAt = (await now()) + raiseDayCount * DAY_SEC;
    const { costAssets } = await program.contracts.registry.lot(1);
    const settings = facilitySettings(deployment.addresses, cast, {
      name: "Second",
      symbol: "S",
      seniorAssets: costAssets / 2n,
      costAssets,
      raiseUntilAt,
      firstPaymentAt: raiseUntilAt + 35 * DAY_SEC,
    });
    const letting = { minRentBps: 0, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 };
    // The least table that repays what was drawn.
    if (callDayCount !== undefined) settings.classes[1]!.terms.scheduledWad = [10n ** 18n];
    const creation = as(cast.admin).facilities.createWithOwnership(
      { ...settings, callableAt: callDayCount === undefined ? 0 : raiseUntilAt + callDayCount * DAY_SEC },
      { letting, listings: [{ lotId: 1, leaseId: 1 }], datesAt: [], bonds: ZeroAddress },
      PLAIN_DEBT,
      true,
      ZeroAddress,
    );
    const { facility, classTokens } = await openFacility(as(cast.admin), creation);
    facilities.push({ address: facility, classTokens, prices: [], markets: [] });
    return `subscribe --facility ${facility} --amount 1000 --dry-run --class`;
  };

  before(async () => {
    const model = gpuModel("H100");
    const host = { seed: SEED, startAt: START_AT, hostIndex: 0, gpuCount: 2, modelName: model.name, tdpW: model.tdpW };
    const fleet = [{ model, hosts: [generateHost({ ...host, quantiles: undefined })], gpuCount: 2 }];
    world = await startWorld({ fleet, isPurchase: true, callableAt: 1 });
    ({ address } = world.deployment.facilities[0]!);
    facilities = [...world.deployment.facilities];
    program = await startRunning(world, join(world.folder, "program"));
    await runHour(world, program);
    await give(world.cast.investors[0]!);
    // The world's first date comes before any rent, so without a gift the base case would be an enforcement.
    const giver = as(world.cast.investors[0]!);
    await send(giver.classToken(world.deployment.addresses.asset).transfer(address, 5_000n * USD));
    await send(giver.facility(address).sync());
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  it("is in the preview of a subscription to callable equity, the same with a portal and without", async () => {
    const subscribe = await raising(365);
    const figure = figureIn(await invest(`${subscribe} 1`));
    expect(figure).to.match(/\d %$/);
    expect(figureIn(await invest(`${subscribe} 1 --api ${program.apiUrl}`))).to.equal(figure);
    expect(await invest(`facilities --api ${program.apiUrl}`)).to.contain(`yield to worst is ${figure}`);
    for (const other of [`${subscribe} 0`, `${await raising()} 1`])
      expect(await invest(other))
        .to.contain("Subscribe")
        .and.not.contain("worst");
  });

  it("comes with the wait of a long raise, which lowers the yields of both tranches", async () => {
    const subscribe = await raising(undefined, 265);
    const api = `--api ${program.apiUrl}`;
    const rateIn = (said: string, label: string) => Number(new RegExp(`${label}:? +(-?[\\d.]+) %`).exec(said)![1]);
    const [senior, equity] = [await invest(`${subscribe} 0 ${api}`), await invest(`${subscribe} 1 ${api}`)];
    const [waited, unwaited] = [rateIn(senior, "its deadline"), rateIn(senior, "without the wait")];
    // The money works for about 2.5 years on average, after lying idle for 0.73.
    expect(Math.abs(waited / unwaited - 2.5 / 3.23)).to.be.below(0.03);
    expect(rateIn(equity, "its deadline")).to.be.below(rateIn(equity, "in the base case"));
    expect(senior).to.match(/Loss if[^]+cannot be withdrawn[^]+20\d\d-\d\d-\d\d[^]+minimum/);
    expect(await invest(`${subscribe} 0`)).to.match(/cannot be withdrawn[^]+Add --api/);
    expect(await invest(`facilities ${api}`)).to.contain(`${waited.toFixed(2)} % to ${unwaited.toFixed(2)} %`);
  });

  it("follows a buyer's price, and is not known without a portal", async () => {
    const order = `order --facility ${address} --class 1 --shares 100 --out order.json --price-per-share`;
    const api = `--api ${program.apiUrl} --dry-run`;
    expect(figureIn(await invest(`${order} 3 --side buy --accept-price ${api}`))).to.match(/^a loss of/);
    expect(await invest(`${order} 0.95 --side sell`, world.cast.equity)).not.to.contain("worst");
    const fill = `fill --order order.json --side buy --facility ${address} --class 1 --shares 100 --limit-price 0.95`;
    expect(figureIn(await invest(`${fill} ${api}`))).to.match(/^[\d.]+ %$/);
    expect(figureIn(await invest(`${fill} --dry-run`))).to.equal("not known");
  });

  it("values lots as a payoff does, and promises no more than one leaves", async () => {
    const { contracts } = program;
    const { admin, sponsor } = world.cast;
    const { asset } = world.deployment.addresses;
    const { lessee } = await contracts.leases.standing(1);
    await send(as(admin).valuation.rate(lessee, { asOfAt: await now(), maxAgeSec: 0, lesseeBucket: 0 }));
    const { baseRateBps, spreadBps } = await contracts.valuation.rates();
    let untestedAssets = 0;
    // The lot counts at its cost at the usual rate, so only a higher one compares the discounting.
    for (const rateBps of [baseRateBps + 100n, baseRateBps]) {
      await send(as(admin).valuation.setDiscount(rateBps, [...spreadBps]));
      await sendAppraisal(as(admin).valuation, address, [1n]);
      const [nowAt, rateRay] = [BigInt(await now()), await rateRayOf(contracts, asset)];
      const source = { contracts, address, asset, nowAt, rateRay };
      const [valued, lot] = [await payoffValuerOf(source), await readLot(source, "1")];
      const { hardwareAssets } = await contracts.valuation.getFunction("valueOf")(address);
      expect(hardwareAssets < lot.costAssets).to.equal(rateBps > baseRateBps);
      const compareWithChain = async (letting: typeof lot.letting) =>
        (await valued({ ...lot, letting })).payoffValueAt(nowAt, 0n) / Number(hardwareAssets);

      // This lessee saves rent only by leaving as its last month begins. The model weighs that month, but the chain
      // tests only some dates (docs/rules/values.md), so the two agree without it.
      const { terms, periodCount } = lot.letting!;
      const leavingFrom = (minPeriodCount: number) =>
        compareWithChain({ ...lot.letting!, terms: { ...terms, exit: { ...terms.exit, minPeriodCount } } });
      expect(await leavingFrom(periodCount)).to.be.within(0.999, 1.000001);
      const part = await compareWithChain(lot.letting);
      expect(part)
        .to.equal(await leavingFrom(periodCount - 1))
        .and.be.below(1);
      untestedAssets = ((await leavingFrom(periodCount)) - part) * Number(hardwareAssets);
    }

    const facility = as(sponsor).facility(address);
    const unclaimed = async () => await facility.unclaimedAssets(await facility.classToken(1));
    const [{ least }, earlierAssets] = [worstAt(await outcomes(), USD)!, await unclaimed()];
    await give(sponsor);
    await send(facility.payOff(MaxUint256));
    expect(await outcomes()).not.to.have.property("payoffs");
    await send(facility.close());
    const leftAssets = Number((await unclaimed()) - earlierAssets);
    expect(Number(least.backAssets)).to.be.at.most(leftAssets);
    // The equity also gets what the model took off for that last month.
    expect(Number(least.backAssets) / (leftAssets - untestedAssets)).to.be.at.least(0.99);
  });
});
