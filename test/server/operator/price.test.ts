import { expect } from "chai";
import { encodeBytes32String, hexlify, id, toUtf8Bytes, ZeroAddress, ZeroHash, type Wallet } from "ethers";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import type { Advance } from "../../../server/schemas/operators.ts";
import type { LotPrice, Price } from "../../../server/schemas/price.ts";
import { addMonths, DAY_COUNTS } from "../../../server/protocol/calendar.ts";
import { answerOrRefusal, contractsAt, send } from "../../../server/protocol/contracts.ts";
import { PRINCIPAL_KINDS, STEP_KINDS } from "../../../server/protocol/deal.ts";
import { listedTerms } from "../../../server/protocol/financing/listing.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import type { Refusal } from "../../../server/protocol/refusal.ts";
import { DAY_SEC, YEAR_SEC } from "../../../server/protocol/seconds.ts";
import { domainOf, structOf } from "../../../server/protocol/typed.ts";
import { Leases__factory } from "../../../types/factories/lease/Leases__factory.ts";
import { MockCoin__factory } from "../../../types/factories/mocks/MockCoin__factory.ts";
import { MockFeed__factory } from "../../../types/factories/mocks/MockFeed__factory.ts";
import type { MockFeed } from "../../../types/mocks/MockFeed.ts";
import { STEPPED_TERMS } from "../../../server/protocol/leaseTerms.ts";
import { facilitySettings, openFacility } from "../../../world/facility.ts";
import { fund } from "../../../world/seed.ts";
import { runHere } from "../../worlds/commands.ts";
import { createLoan } from "../../worlds/loans.ts";
import {
  advanceTo,
  getJson,
  START_AT,
  startRunning,
  startWorld,
  statusOf,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

const [USD, YEN] = [10n ** 6n, 10n ** 18n];
/** Dollars for a yen, with 8 decimals: 160 and 200 yen a dollar. */
const [PRICE, WEAK_PRICE] = [625_000n, 500_000n];
const TONA = encodeBytes32String("TONA");
/** The yen facility lists the first two lots. The dollar facility lists none. */
const [STEPPED, SLOW, SHORT, IDLE] = [3n, 4n, 5n, 6n];
const monthAt = (count: number) => Number(addMonths(BigInt(START_AT), count));

describe("the price of financing", () => {
  let world: RunningWorld;
  let feed: MockFeed;
  let yen: string;
  let inYen: string;
  let inDollars: string;
  /** What the lessees and the keeper will do, each with its time. */
  const agenda: [at: number, act: () => Promise<unknown>][] = [];

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const sponsored = (facility: string) => as(world.cast.sponsor).facility(facility);
  const give = (asset: string, wallet: Wallet, spender: string, assets: bigint) =>
    fund({ provider: world.provider, addresses: { ...world.deployment.addresses, asset } }, wallet, spender, assets);

  async function run(verb: string, lotId: bigint, facility: string, flags = "", code = 0): Promise<string> {
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${world.cast.operator.privateKey}`,
    };
    const line = `operator ${verb} --lot ${lotId} --facility ${facility} ${flags}`;
    const outcome = await runHere(world.folder, variables, line.trim().split(" "));
    expect(outcome.code, outcome.out + outcome.said).to.equal(code);
    return outcome.out || outcome.said;
  }
  const priced = async (lotId: bigint, facility: string, flags = "", code = 0) =>
    JSON.parse(await run("price", lotId, facility, `--json ${flags}`, code)) as LotPrice;
  const advanced = async (lotId: bigint, facility: string) =>
    (JSON.parse(await run("advance", lotId, facility, "--json")) as { advances: Advance[] }).advances[0]!;
  const triedDraw = (lotId: bigint, facility: string, assets: bigint) =>
    answerOrRefusal(sponsored(facility).draw.staticCall(lotId, assets));

  async function letLot(
    lotId: bigint,
    rent: { asset: string; baseRentAssets: bigint; periodCount: number },
    dueDays: number,
    steps: { fromPeriodIndex: number; rentBps: number }[] = [],
  ) {
    const [lessee, { operator }] = [world.cast.lessees[0]!, world.cast];
    const { leases } = as(operator);
    const terms = {
      ...NO_CLAUSES,
      ...rent,
      lotId,
      lessee: lessee.address,
      payee: operator.address,
      pricing: 0,
      startAt: START_AT,
      gpuHourRateAssets: 0n,
      payment: { ...NO_CLAUSES.payment, dueSec: dueDays * DAY_SEC, prepaidMonthCount: 1n },
      documentHash: id("lease"),
      salt: ZeroHash,
    };
    const domain = domainOf(await leases.eip712Domain());
    const { types } = structOf(Leases__factory.abi, "open", "terms");
    await give(rent.asset, lessee, await leases.getAddress(), 100n * rent.baseRentAssets);
    await send(
      steps.length === 0
        ? leases.open(terms, await lessee.signTypedData(domain, types, terms))
        : leases.openWithSteps(terms, steps, await lessee.signTypedData(domain, STEPPED_TERMS.types, { terms, steps })),
    );
    const leaseId = await leases.leaseCount();
    for (let index = 0; index < rent.periodCount; index++) {
      const pay = async () => {
        const { assets } = await leases.receivable(leaseId, index);
        if (assets > 0n) await send(as(lessee).leases.pay(leaseId, index, assets));
      };
      // No oracle reports here, so an invoice waits three days.
      agenda.push([monthAt(index + 1) + 3 * DAY_SEC, () => send(leases.settle(leaseId, index))]);
      agenda.push([monthAt(index + 1) + dueDays * DAY_SEC, pay]);
    }
    return { lotId, leaseId };
  }

  async function subscribe(facility: string, wallet: Wallet, classIndex: number, assets: bigint) {
    await give(await sponsored(facility).asset(), wallet, facility, assets);
    await send(as(wallet).facility(facility).subscribe(classIndex, assets));
  }

  function settingsOf(name: string, seniorAssets: bigint, costAssets: bigint, firstPaymentAt: number) {
    const amounts = { seniorAssets, costAssets, initialReserveAssets: seniorAssets / 100n };
    const offering = { name, symbol: name, ...amounts, raiseUntilAt: START_AT, firstPaymentAt };
    return { ...facilitySettings(world.deployment.addresses, world.cast, offering), advanceBps: 7_000 };
  }

  /** Quarterly dates with a cut-off, a floating coupon by actual/365, and a reserve that shrinks. */
  async function createInYen() {
    const steps = [0, 10_000, 9_000].map((rentBps, at) => ({ fromPeriodIndex: [0, 1, 6][at]!, rentBps }));
    const listings = [
      await letLot(STEPPED, { asset: yen, baseRentAssets: 2_500_000n * YEN, periodCount: 12 }, 10, steps),
      await letLot(SLOW, { asset: yen, baseRentAssets: 2_000_000n * YEN, periodCount: 9 }, 30),
    ];
    const datesAt = [3, 6, 9, 12].map((count) => BigInt(monthAt(count + 1) + 5 * DAY_SEC));
    const settings = settingsOf("Yen", 18_000_000n * YEN, 21_000_000n * YEN, Number(datesAt[0]));
    const terms = {
      ...settings.classes[0]!.terms,
      principalKind: PRINCIPAL_KINDS.indexOf("Scheduled"),
      dayCount: DAY_COUNTS.indexOf("Actual365"),
      couponBps: 300n,
      termMonthCount: 3n,
      scheduledWad: [(7n * YEN) / 10n, (3n * YEN) / 10n, 0n],
    };
    const listed = listedTerms(ZeroAddress, listings, datesAt);
    const creation = as(world.cast.admin).facilities.createWithOwnership(
      { ...settings, asset: yen, classes: [{ ...settings.classes[0]!, terms }, settings.classes[1]!] },
      { ...listed, letting: { ...listed.letting, minRentBps: 14_500 } },
      {
        floating: [{ indexId: TONA, floorBps: 0, capBps: 500 }],
        reserveBps: 400,
        reserveFloorAssets: 0,
        cutOffDayCount: 20,
      },
      false,
      world.cast.operator,
    );
    return (await openFacility(as(world.cast.admin), creation)).facility;
  }

  before(async () => {
    world = await startWorld({ isListed: true });
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    const { admin, operator, auditor, equity } = world.cast;
    const { currencies, referenceRates } = as(admin);
    const deployer = admin.connect(world.provider);
    const created = async (creation: Promise<object>) =>
      (await send(deployer.sendTransaction(await creation))).contractAddress!;
    yen = await created(new MockCoin__factory().getDeployTransaction(18));
    feed = MockFeed__factory.connect(await created(new MockFeed__factory().getDeployTransaction(8, PRICE)), deployer);
    await send(currencies!.list(yen, hexlify(toUtf8Bytes("JPY")), feed, DAY_SEC / 2, 100));
    await send(referenceRates!.publish(TONA, 47_700));
    for (const lotId of [STEPPED, SLOW, SHORT, IDLE]) {
      const [model, commissionedAt] = [id(world.fleet[0]!.model.name), START_AT - 3 * DAY_SEC];
      await send(as(operator).registry.registerLot(1, model, 4, 100_000n * USD, commissionedAt, id(`lot ${lotId}`)));
      await send(as(auditor).registry.attest(lotId, 3, START_AT + 2 * YEAR_SEC, id("inventory")));
    }
    await advanceTo(world.provider, START_AT - DAY_SEC);
    await send(feed.set(PRICE));
    // A forecast assumes that the draws end now, so the clock stands still unless a test moves it.
    await world.provider.send("anvil_setBlockTimestampInterval", [0]);

    inYen = await createInYen();
    await subscribe(inYen, equity, 0, 18_000_000n * YEN);
    // Only the borrower may subscribe the residual class. It keeps a quarter.
    await subscribe(inYen, operator, 1, 3_180_000n * YEN);
    await send(sponsored(inYen).startFunding());
    const residual = as(operator).classToken(await sponsored(inYen).classToken(1));
    await send(residual.transfer(equity, 2_385_000n * YEN));
    await send(referenceRates!.publish(TONA, 72_700));

    await letLot(SHORT, { asset: world.deployment.addresses.asset, baseRentAssets: 4_000n * USD, periodCount: 3 }, 30);
    const settings = settingsOf("Dollar", 200_000n * USD, 300_000n * USD, monthAt(1));
    inDollars = (await createLoan(as(admin), settings, equity)).facility;
  });
  after(() => world.stop());

  it("is the same while a facility raises as once it has reached its targets", async () => {
    const { price } = await priced(SHORT, inDollars);
    await subscribe(inDollars, world.cast.equity, 0, 200_000n * USD);
    await subscribe(inDollars, world.cast.equity, 1, 102_000n * USD);
    await send(sponsored(inDollars).startFunding());
    expect(price).to.deep.equal({ ...(await priced(SHORT, inDollars)).price, isRaising: true });
  });

  it("shows the limit in yen, a stale rate and the mean of steps as the facility judges them", async () => {
    const { registry } = as(world.cast.operator);
    await send(registry.offerLien(STEPPED, inYen));
    const limitAssets = 11_200_000n * YEN;
    expect(await advanced(STEPPED, inYen)).to.deep.include({ limitAssets: String(limitAssets), obstacles: [] });
    await sponsored(inYen).draw.staticCall(STEPPED, limitAssets);
    expect(await triedDraw(STEPPED, inYen, limitAssets + 1n)).to.include({ code: "Facility_OverAdvance" });

    await advanceTo(world.provider, START_AT - DAY_SEC / 4);
    expect((await advanced(STEPPED, inYen)).obstacles.map(({ code }) => code)).to.deep.equal(["StaleRate"]);
    expect(await triedDraw(STEPPED, inYen, 1n)).to.include({ code: "Facility_StaleRate" });

    // At 200 yen the facility needs 29,000,000 a year. The base rent would do, but the mean step is 86.66 %.
    await send(feed.set(WEAK_PRICE));
    const figures = [25_998_000n, 29_000_000n].map((whole) => String(whole * YEN));
    expect((await advanced(STEPPED, inYen)).obstacles).to.deep.equal([
      { code: "RentTooLow", found: figures[0], needed: figures[1] },
    ]);
    expect(((await triedDraw(STEPPED, inYen, 1n)) as Refusal).message).to.contain(figures[0]);
    await send(feed.set(PRICE));
  });

  it("says why there is none, and takes an assumed rent and draw", async () => {
    expect(await run("price", IDLE, inDollars, "", 1)).to.contain("Add --rent");
    expect((await priced(IDLE, inYen, "", 1)).gap).to.equal("CannotDraw");
    expect((await priced(SHORT, inDollars, "--amount 70000.01", 1)).gap).to.equal("OverLimit");
    expect(await run("price", IDLE, inDollars, "--rent 0", 1)).to.contain("more than 0");
    const price = (await priced(IDLE, inDollars, "--rent 4000 --amount 50000")).price!;
    expect(price).to.include({ drawAssets: String(50_000n * USD), freeAt: price.dates.at(-1)!.dueAt, defaultAt: null });
    // The residual class takes the excess as income until date 60. Its 17,563 then need five payments of 3,860.
    expect(price.dates).to.have.length(64);
    expect(BigInt(price.totalCostAssets)).to.equal((64n * 4_000n - 50_000n) * USD);
    // 64 rents of 4,000 repay 50,000 at 7.94 % a month, which is 150 % a year.
    expect(price.rateBps).to.be.closeTo(15_000, 150);
    expect(await run("price", IDLE, inDollars, "--rent 200")).to.contain("anyone can start an enforcement");
  });

  it("is the same in the API as on the command line, and part of the preview of a pledge", async () => {
    const dataDir = join(world.folder, "data");
    mkdirSync(dataDir);
    const program = await startRunning(world, dataDir);
    try {
      const path = `/v1/lots/${STEPPED}/financing/${inYen}`;
      expect(await getJson(program, `${path}?drawAssets=${10_000_000n * YEN}&rentAssets=${YEN}`)).to.deep.equal(
        await priced(STEPPED, inYen, "--amount 10000000 --rent 1"),
      );
      expect(await statusOf(program, `${path}?rentAssets=0`)).to.equal(400);
      expect(await statusOf(program, `/v1/lots/${STEPPED}/financing/${yen}`)).to.equal(404);
      expect(await statusOf(program, `/v1/lots/99/financing/${inYen}`)).to.equal(404);
    } finally {
      await program.stop();
    }
    const said = await run("pledge", SHORT, inDollars, "--dry-run --accept-others-deal");
    for (const words of ["Effective yearly rate", "not within the lease", "nothing comes back", "the lot can be sold"])
      expect(said).to.contain(words);
  });

  describe("against what the facilities then pay", () => {
    let stepped: Price;
    let slow: Price;
    let short: Price;

    before(async () => {
      const draw = async (lotId: bigint, facility: string) => {
        const price = (await priced(lotId, facility)).price!;
        await send(as(world.cast.operator).registry.offerLien(lotId, facility));
        await send(sponsored(facility).draw(lotId, price.drawAssets));
        return price;
      };
      [stepped, slow, short] = [await draw(STEPPED, inYen), await draw(SLOW, inYen), await draw(SHORT, inDollars)];
      for (const [facility, { dates }] of [
        [inYen, stepped],
        [inDollars, short],
      ] as const) {
        await send(sponsored(facility).startPerforming());
        for (const { dueAt } of dates)
          agenda.push([Number(dueAt) + 15 * DAY_SEC, () => send(sponsored(facility).distribute())]);
      }
      for (const [at, act] of agenda.toSorted(([one], [other]) => one - other)) {
        await advanceTo(world.provider, at);
        await act();
      }
    });

    /** Compares each date with the events of a facility that is shared by so many lots with equal draws. */
    async function expectPaid(address: string, { dates }: Price, lotCounts: readonly bigint[]) {
      const facility = sponsored(address);
      const made = await facility.queryFilter(facility.filters.PaymentMade());
      const steps = await facility.queryFilter(facility.filters.StepPaid());
      const [started] = await facility.queryFilter(facility.filters.PerformingStarted());
      const kept = [started!.args.reserveAssets, ...made.map(({ args }) => args.reserveAssets + args.trappedAssets)];
      expect(dates).to.have.length(lotCounts.length);
      dates.forEach((date, index) => {
        const part = (assets: bigint) => assets / lotCounts[index]!;
        const ofDate = steps.filter(({ transactionHash }) => transactionHash === made[index]!.transactionHash);
        const paid = (kind: string) =>
          part(
            ofDate
              .filter(({ args }) => STEP_KINDS[Number(args.step.kind)] === kind)
              .reduce((sum, { args }) => sum + args.paidAssets, 0n),
          );
        expect(date, `date ${index}`).to.include({
          dueAt: String(made[index]!.args.dueAt),
          feeAssets: String(paid("Fee")),
          interestAssets: String(paid("Interest")),
          principalAssets: String(paid("Principal")),
          reserveAssets: String(part(kept[index + 1]!) - part(kept[index]!)),
          residualAssets: String(paid("Residual") - BigInt(date.backAssets)),
        });
      });
    }

    it("is exact for two lots in yen, with rent in steps, 30 days to pay and a floating coupon", async () => {
      await expectPaid(inYen, stepped, [2n, 2n, 2n, 1n]);
      await expectPaid(inYen, slow, [2n, 2n, 2n]);
      expect(stepped.dates.map(({ rentAssets }) => BigInt(rentAssets) / YEN)).to.deep.equal([
        5_000_000n,
        7_500_000n,
        6_750_000n,
        6_750_000n,
      ]);
      expect(stepped.coupons).to.deep.equal([{ name: "Yen Senior A", couponBps: 373, isFloating: true }]);
      expect(BigInt(stepped.atCap!.totalCostAssets)).to.be.greaterThan(BigInt(stepped.totalCostAssets));
    });

    it("has the cost that the operator's wallet shows in the end, and frees the lot", async () => {
      const { operator } = world.cast;
      const { classToken } = as(operator);
      await send(classToken(await sponsored(inYen).classToken(1)).claim(operator.address));
      const backAssets = await classToken(yen).balanceOf(operator.address);
      const costAssets = (26_000_000n + 18_000_000n + 795_000n - 21_000_000n) * YEN - backAssets;
      // Each lot's part of each date is rounded down.
      expect(Number(BigInt(stepped.totalCostAssets) + BigInt(slow.totalCostAssets) - costAssets)).to.be.within(-1, 8);
      expect([stepped.freeAt, slow.freeAt]).to.deep.equal([String(monthAt(12)), slow.dates[2]!.dueAt]);
      await send(sponsored(inYen).release(STEPPED));
    });

    it("is exact for rent that misses its date and ends before the debt, so that the lot stays pledged", async () => {
      await expectPaid(inDollars, short, [1n, 1n, 1n, 1n]);
      expect(short.dates.map(({ rentAssets }) => BigInt(rentAssets) / USD)).to.deep.equal([4_000n, 0n, 4_000n, 4_000n]);
      const facility = sponsored(inDollars);
      const owedAssets = (await facility.outstandingAssets(0)) + (await facility.outstandingAssets(1));
      const unpaidAssets = owedAssets - (await facility.cashAssets());
      expect(short).to.include({
        freeAt: null,
        unpaidAssets: String(unpaidAssets),
        totalCostAssets: String(unpaidAssets + (12_000n - 70_000n) * USD),
      });
      expect(await answerOrRefusal(facility.release.staticCall(SHORT))).to.have.property("code");
      expect((await priced(SHORT, inDollars, "", 1)).gap).to.equal("Pledged");
    });
  });
});
