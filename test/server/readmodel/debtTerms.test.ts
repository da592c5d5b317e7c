import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { encodeBytes32String, hexlify, id, toUtf8Bytes, ZeroAddress, type Wallet } from "ethers";

import { ConvertedIndex__factory } from "../../../types/factories/facility/ConvertedIndex.sol/ConvertedIndex__factory.ts";
import { MockCoin__factory } from "../../../types/factories/mocks/MockCoin__factory.ts";
import { MockFeed__factory } from "../../../types/factories/mocks/MockFeed__factory.ts";
import { chainReader } from "../../../server/chain/chainReader.ts";
import type { Program } from "../../../server/local.ts";
import { formulaText } from "../../../server/model/formulas.ts";
import { openCurrencies } from "../../../server/model/income/currencies.ts";
import type { IncomeEvent } from "../../../server/model/income/facts.ts";
import { replay } from "../../../server/model/replay.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { CalendarDate } from "../../../server/schemas/facilities.ts";
import type { HistoryEvent } from "../../../server/schemas/history.ts";
import type { FacilityValue } from "../../../server/schemas/values.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { formatAssets, WAD } from "../../../server/protocol/units.ts";
import { facilitySettings, openFacility } from "../../../world/facility.ts";
import { presentCredential } from "../../../world/seed.ts";
import { fixDay } from "../../../world/quotes.ts";
import { runHere } from "../../worlds/commands.ts";
import {
  advanceTo,
  getJson,
  START_AT,
  startRunning,
  startWorld,
  type Page,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

// One deal in yen, from the draft of its lease to its second quarterly date: a rent in steps, a coupon that floats by
// actual/365, and a reserve that shrinks.

const TONA = encodeBytes32String("TONA");
const LOT_ID = 3;
const [SENIOR, COST] = [7_300_000n * WAD, 10_000_000n * WAD];
const FUNDED_AT = START_AT + DAY_SEC;
const DATES_AT = [100, 191, 282, 373].map((dayCount) => FUNDED_AT + dayCount * DAY_SEC);

describe("a deal with debt terms and a rent in steps", () => {
  let world: RunningWorld;
  let program: Program;
  let [yen, address, leaseId] = ["", "", 0n];

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const publish = (rateE7: number, indexId = TONA) =>
    send(as(world.cast.admin).referenceRates!.publish(indexId, rateE7));
  const get = async <T>(path = "") => {
    await program.follow();
    return await getJson<T>(program, `/v1/facilities/${address}${path}`);
  };
  const run = async (by: Wallet, words: string, code = 0) => {
    await program.follow();
    const variables = {
      RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_DEPLOYMENT: "public.json",
    };
    const outcome = await runHere(world.folder, variables, words.split(" "));
    expect(outcome.code, outcome.out + outcome.said).to.equal(code);
    return outcome.out + outcome.said;
  };
  const lease = (by: Wallet, words: string, code = 0) =>
    run(by, `operator lease ${words} --api ${program.apiUrl}`, code);
  const listing = () => run(world.cast.equity, `invest listing --facility ${address} --api ${program.apiUrl}`);

  before(async () => {
    world = await startWorld();
    const { cast, provider, folder, fleet } = world;
    writeFileSync(join(folder, "public.json"), JSON.stringify(world.deployment));
    await advanceTo(provider, START_AT);
    const admin = cast.admin.connect(provider);
    const coin = await new MockCoin__factory(admin).deploy(18);
    const feed = await new MockFeed__factory(admin).deploy(8, 666_667);
    yen = await coin.getAddress();
    await send(as(admin).currencies!.list(yen, hexlify(toUtf8Bytes("JPY")), feed, 7 * DAY_SEC, 100));
    for (const holder of [cast.equity, cast.operator, cast.lessees[0]!]) await send(coin.mint(holder, 10n * COST));
    await send(
      as(cast.operator).registry.registerLot(1, id(fleet[0]!.model.name), 2, 10n ** 11n, START_AT, id("third")),
    );
    await send(as(cast.auditor).registry.attest(LOT_ID, 3, DATES_AT[3]!, id("inventory")));
    // No oracle runs, so rent is invoiced without meters.
    program = await startRunning({ ...world, cast: { ...cast, oracles: [] } }, join(folder, "program"));
  });

  after(async () => {
    await program.stop();
    await world.stop();
  });

  it("is drafted, shown, signed, withdrawn and opened with its steps, but not on a pledged lot", async () => {
    const [{ operator }, lessee] = [world.cast, world.cast.lessees[0]!];
    const terms = `--lessee ${lessee.address} --currency JPY --months 12 --rent 3000000 --prepaid-months 6 --rent-steps 1:0,2:100,5:95`;
    expect(await lease(operator, `draft --lot 1 ${terms}`, 2)).to.contain("--rent-steps: A pledged lot");
    const signed = async () => {
      const [draftId] = /0x[0-9a-f]{64}/.exec(await lease(operator, `draft --lot ${LOT_ID} ${terms}`))!;
      expect(await lease(lessee, `sign --draft ${draftId}`)).to.match(/from month 5: 2,?850,?000\b.*\(95%\)/);
      return draftId;
    };
    await lease(lessee, `withdraw --draft ${await signed()}`);
    const draftId = await signed();
    await lease(operator, `open --draft ${draftId}`);
    expect(await lease(operator, "drafts"))
      .to.contain(`${draftId} of lot 3: opened`)
      .and.to.contain("withdrawn");
    leaseId = await program.contracts.leases.leaseOf(LOT_ID);
    expect(await program.contracts.leases.rentAt(leaseId, 4)).to.equal(2_850_000n * WAD);
  });

  it("shows a subscriber the index, its limits, today's rate, the reserve's rule and the steps", async () => {
    const { cast, deployment } = world;
    for (const rateE7 of [10_000, 47_725]) await publish(rateE7);
    await advanceTo(world.provider, START_AT + DAY_SEC / 2);
    const offering = { name: "Yen", symbol: "Y", seniorAssets: SENIOR, costAssets: COST };
    const usual = facilitySettings(deployment.addresses, cast, {
      ...offering,
      raiseUntilAt: FUNDED_AT,
      firstPaymentAt: DATES_AT[0]!,
    });
    const senior = usual.classes[0]!;
    const scheduledWad = [3n, 2n, 1n, 0n].map((count) => (count * WAD) / 4n);
    const terms = { ...senior.terms, principalKind: 1, dayCount: 2, couponBps: 300, termMonthCount: 4, scheduledWad };
    const letting = { minRentBps: 0, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 };
    const creation = as(cast.admin).facilities.createWithOwnership(
      { ...usual, asset: yen, reserveTargetAssets: 400_000n * WAD, classes: [{ ...senior, terms }, usual.classes[1]!] },
      { letting, listings: [{ lotId: LOT_ID, leaseId }], datesAt: DATES_AT, bonds: ZeroAddress },
      {
        floating: [{ indexId: TONA, floorBps: 10, capBps: 200 }],
        reserveBps: 500,
        reserveFloorAssets: 100_000n * WAD,
        cutOffDayCount: 15,
      },
      false,
      cast.operator,
    );
    const { facility, classTokens } = await openFacility(as(cast.admin), creation);
    address = facility;
    const facilities = [...deployment.facilities, { address, classTokens, prices: [], markets: [] }];
    writeFileSync(join(world.folder, "public.json"), JSON.stringify({ ...deployment, facilities }));
    const rule = "TONA plus 3% a year. TONA counts as at least 0.1% and at most 2%.";
    expect(await listing())
      .to.contain(rule)
      .and.to.contain("3.47725% if a period started now")
      .and.to.match(/5% of the senior principal.* now 365,?000\b/)
      .and.to.contain("ended 15 or more days before")
      .and.to.contain("from month 5");
    const { runningYieldBps, scheduledYieldBps } = (await get<FacilityValue>("/value")).classes[0]!;
    // 3.47725 % is 3.52 % when it is compounded quarterly.
    expect([runningYieldBps, scheduledYieldBps]).to.deep.equal([348, 352]);
    expect(await run(cast.equity, `invest subscribe --class YA --amount 7300000`)).to.contain(rule);
  });

  it("keeps a period's rate when the index moves, and expects the newest one for later periods", async () => {
    const { cast, provider } = world;
    await presentCredential(world, as(cast.admin), cast.operator.address, START_AT);
    await send(as(cast.operator).classToken(yen).approve(address, COST));
    await send(
      as(cast.operator)
        .facility(address)
        .subscribe(1, COST - SENIOR),
    );
    const facility = as(cast.sponsor).facility(address);
    await provider.send("evm_setNextBlockTimestamp", [FUNDED_AT]);
    await send(facility.startFunding());
    await send(as(cast.operator).registry.offerLien(LOT_ID, address));
    await send(facility.draw(LOT_ID, COST));
    await send(facility.startPerforming());
    await publish(250_000);
    await publish(0, encodeBytes32String("SOFR"));
    await advanceTo(provider, FUNDED_AT + 3.25 * DAY_SEC);
    expect(await listing())
      .to.contain("3.47725% for the next payment date, from TONA at 0.47725%, published 4 days ago")
      .and.to.contain("newest fixing is TONA at 2.5%, published 3 days ago");
    const { items } = await get<Page<CalendarDate>>("/calendar");
    // 7,300,000 × 3.47725 % × 100 / 365, and then 5,475,000 × 5 % × 91 / 365 at the cap.
    expect(items.slice(0, 2).map(({ classes }) => BigInt(classes[0]!.interestDueAssets!))).to.deep.equal([
      69_545n * WAD,
      68_250n * WAD,
    ]);
  });

  it("has the converted index that the audit expects", async () => {
    const { cast, provider, deployment, rpcUrl, fleet } = world;
    const { currencies, computeIndex } = as(cast.admin);
    const [dayAt, modelId] = [FUNDED_AT + 4 * DAY_SEC, id(fleet[0]!.model.name)];
    await send(currencies!.convertIndex(computeIndex, yen));
    await send(currencies!.fix(yen));
    await advanceTo(provider, dayAt + DAY_SEC);
    await fixDay(computeIndex, cast.publishers, fleet, dayAt);
    await send(
      MockFeed__factory.connect((await currencies!.currencyOf(yen)).feed, cast.admin.connect(provider)).set(700_000),
    );
    await send(currencies!.fix(yen));
    const known = openCurrencies();
    for (const event of await chainReader({ rpcUrl, deployment, contracts: ["currencies"] }).events(() => undefined))
      known.add(event as unknown as IncomeEvent);
    const index = await currencies!.convertedIndexOf(computeIndex, yen);
    const expectedWad = known.convertedWad(index, await computeIndex.rateWad(modelId, dayAt), BigInt(dayAt));
    expect(await ConvertedIndex__factory.connect(index, provider).rateWad(modelId, dayAt))
      .to.equal(expectedWad)
      .and.above(0n);
  });

  it("owes what the contract says while dates are late, and an outsider recomputes each payment", async () => {
    const { cast, provider } = world;
    const facility = as(cast.sponsor).facility(address);
    for (let period = 0; period < 6; period++) {
      await advanceTo(provider, Date.UTC(2026, period + 1, 6) / 1000);
      await send(as(cast.sponsor).leases.settle(leaseId, period));
    }
    await publish(-5_000);
    await advanceTo(provider, DATES_AT[1]! + DAY_SEC);
    for (const rateE7 of [347_725, 500_000, 310_000]) {
      const { owedAssets, floating } = (await get<Facility>()).classes[0]!;
      expect(BigInt(owedAssets)).to.equal(await facility.owedAssets(0));
      expect([floating!.rateE7, Number(await facility.couponE7(0))]).to.deep.equal([rateE7, rateE7]);
      if ((await facility.paymentCount()) < 2n) await send(facility.distribute());
    }
    const events: HistoryEvent[] = [];
    for (let after: string | null = "0"; after !== null;) {
      const { items, next }: Page<HistoryEvent> = await get(`/events?limit=7&after=${after}`);
      events.push(...items);
      after = next;
    }
    const { dates, differenceCount } = replay(events);
    expect(differenceCount).to.equal(0);
    // The sixth month ended after the cut-off.
    expect(await get()).to.include({ collectionsAssets: String(2_850_000n * WAD), principalAssets: "0" });
    expect(
      dates[1]!.steps.slice(2, 4).map(({ formula }) => formulaText(formula, (assets) => formatAssets(assets, 18))),
    ).to.deep.equal(["5475000 × (2 % + 3.00 %) × 91 / 365", "min(400000; max(100000; ceil(5475000 × 5.00 %)))"]);
    expect(replay(events.filter(({ name }) => name !== "RatePublished")).differenceCount).to.be.above(0);
    const report = await fetch(`${program.apiUrl}/v1/facilities/${address}/reports/2026-07.csv`);
    expect(await report.text()).to.match(/Rate at the end\W+3\.10000/);
  });

  it("has invoices that the audit makes again, in their own token", async () => {
    expect(await run(world.cast.auditor, `audit --income-only --deployment public.json --rpc ${world.rpcUrl}`))
      .to.contain(`rent in the token ${yen}: 14700000 JPY`)
      .and.to.contain("6 invoices");
  });
});
