import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id, MaxUint256, ZeroAddress, ZeroHash, type Wallet } from "ethers";

import { MockAppraisal__factory } from "../../../types/factories/mocks/MockAppraisal.sol/MockAppraisal__factory.ts";
import { TestStable__factory } from "../../../types/factories/mocks/TestStable__factory.ts";
import type { Program } from "../../../server/local.ts";
import { termsOf } from "../../../server/model/offers.ts";
import { replay } from "../../../server/model/replay.ts";
import { startWatch } from "../../../server/notify/watch.ts";
import {
  answerOrRefusal,
  contractsAt,
  INTERFACES,
  send,
  sendAppraisal,
  deployed,
} from "../../../server/protocol/contracts.ts";
import { signOrder } from "../../../server/protocol/order.ts";
import type { Refusal } from "../../../server/protocol/refusal.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { formatAssets } from "../../../server/protocol/units.ts";
import type { Facility, Summary } from "../../../server/schemas/api.ts";
import type { HistoryEvent } from "../../../server/schemas/history.ts";
import type { FacilityValue, LotValue, SeniorFees } from "../../../server/schemas/values.ts";
import type { LotAuction } from "../../../server/schemas/workout.ts";
import { createdIn, facilitySettings, PLAIN_DEBT } from "../../../world/facility.ts";
import { fund } from "../../../world/seed.ts";
import { runHere } from "../../worlds/commands.ts";
import {
  advanceTo,
  getJson,
  runHour,
  START_AT,
  startRunning,
  startWorld,
  type Page,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

// The world's purchase loses its lessee, and loans beside it end early. The API, the order book and the notices are compared
// with the contracts. Only the loans' appraisal is a double, so that a lot can go dark without a week of reports.

const USD = 10n ** 6n;

describe("deals in trouble, as holders see them", () => {
  let world: RunningWorld;
  let program: Program;
  let purchase: string;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const now = async () => (await world.provider.getBlock("latest"))!.timestamp;
  const skipDays = async (count: number) => advanceTo(world.provider, (await now()) + count * DAY_SEC);
  const get = async <T>(path: string) => {
    await program.follow();
    return await getJson<T>(program, `/v1/${path}`);
  };
  const shown = (address: string) => get<Facility>(`facilities/${address}`);
  const listed = async <T>(address: string, list: string) =>
    (await get<Page<T>>(`facilities/${address}/${list}?limit=200`)).items;
  const textOf = async (path: string) => await (await fetch(program.apiUrl + path)).text();
  const told = async (subject: string, address: string, account?: string) => {
    await program.follow();
    const watched = {
      api: new URL(program.apiUrl),
      facilities: [address],
      account,
      rpc: world.rpcUrl,
      agents: [],
      marginBps: 0,
    };
    const notices = [...(await startWatch(watched, 1)()).bySource.values()].flat();
    return notices
      .filter((one) => [subject, "Unwatched"].includes(one.subject))
      .map(({ severity, text }) => `${severity}: ${text}`)
      .join("\n");
  };
  const give = (wallet: Wallet, spender: string) =>
    fund({ provider: world.provider, addresses: world.deployment.addresses }, wallet, spender, 100_000n * USD);

  /** A loan on two new lots, in its raise. The holder of the world's equity is its sponsor and its borrower. */
  const createLoan = async () => {
    const { cast, deployment, fleet, provider, folder } = world;
    const lotIds: bigint[] = [];
    for (let count = 0; count < 2; count++) {
      const lotId = (await program.contracts.registry.lotCount()) + 1n;
      await send(
        as(cast.operator).registry.registerLot(
          1,
          id(fleet[0]!.model.name),
          2,
          1_000n * USD,
          START_AT,
          id(String(lotId)),
        ),
      );
      await send(as(cast.auditor).registry.attest(lotId, 3, (await now()) + 300 * DAY_SEC, id("inventory")));
      lotIds.push(lotId);
    }
    const raiseUntilAt = (await now()) + DAY_SEC;
    const offering = { name: "Loan", symbol: "L", seniorAssets: 999n * USD, costAssets: 1_000n * USD, raiseUntilAt };
    const usual = facilitySettings(deployment.addresses, cast, {
      ...offering,
      firstPaymentAt: raiseUntilAt + 20 * DAY_SEC,
    });
    const appraisal = await deployed(new MockAppraisal__factory(cast.admin.connect(provider)).deploy());
    const letting = { minRentBps: 0, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 };
    const creation = as(cast.admin).facilities.createWithOwnership(
      { ...usual, sponsor: cast.equity.address, appraisal, callableAt: 1 },
      { letting, listings: [], datesAt: [], bonds: ZeroAddress },
      PLAIN_DEBT,
      false,
      cast.equity,
    );
    const { facility: address, classTokens } = createdIn(await send(creation));
    writeFileSync(
      join(folder, "public.json"),
      JSON.stringify({ ...deployment, facilities: [{ address, classTokens, prices: [], markets: [] }] }),
    );
    const facility = as(cast.equity).facility(address);
    const draw = async () => {
      await give(cast.equity, address);
      await send(facility.subscribe(0, 999n * USD - (await facility.classAt(0)).raisedAssets));
      await send(facility.subscribe(1, USD));
      await send(facility.startFunding());
      for (const lotId of lotIds) {
        await send(as(cast.operator).registry.offerLien(lotId, address));
        await send(facility.draw(lotId, 500n * USD));
      }
      await send(facility.startPerforming());
    };
    return { address, classTokens, lotIds, facility, draw };
  };

  /** The API's ledger is the contract's, its summary adds up, and the model replays its events. */
  const expectExact = async (address: string) => {
    const facility = program.contracts.facility(address);
    const { collectionsAssets, principalAssets, lotIds, classes } = await shown(address);
    expect(
      [collectionsAssets, principalAssets, lotIds.length, classes[0]!.outstandingAssets].map(BigInt),
    ).to.deep.equal(
      await Promise.all([
        facility.collectionsAssets(),
        facility.principalAssets(),
        facility.lotCount(),
        facility.outstandingAssets(0),
      ]),
    );
    const { received, ...parts } = (await get<Summary>("summary")).cash;
    expect(Object.values(parts).reduce((sum, assets) => sum + BigInt(assets), 0n)).to.equal(BigInt(received));
    const replayed = replay(await listed<HistoryEvent>(address, "events"));
    expect([replayed.differenceCount, replayed.facility.terms.ownership]).to.deep.equal([0, "loan"]);
  };

  /** Signs a bid, saves it as order.json, and hands it to the book. Returns the code of its refusal. */
  const bid = async (shareToken: string) => {
    const [maker, { asset, exchange }] = [world.cast.investors[0]!, world.deployment.addresses];
    await give(maker, exchange);
    const amounts = { shares: USD, assets: USD, maxAccruedAssets: 0n, maxFeeBps: 100n };
    const life = { nonce: 0n, expiresAt: BigInt((await now()) + 60 * DAY_SEC), salt: ZeroHash };
    const order = { maker: maker.address, taker: ZeroAddress, shareToken, asset, isSell: false, ...amounts, ...life };
    const signature = await signOrder(maker, domainOf(await program.contracts.exchange.eip712Domain()), order);
    const body = JSON.stringify({ order: termsOf(order), signature });
    writeFileSync(join(world.folder, "order.json"), body);
    await program.follow();
    const answer = await fetch(`${program.apiUrl}/v1/orders`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body,
    });
    return ((await answer.json()) as { code?: string }).code;
  };

  /** All three ways to trade a class refuse it with this sentence. */
  const expectNoTrade = async (symbol: string, sentence: string) => {
    const variables = {
      RACKBOND_GAS_KEY: `plain:${world.cast.equity.privateKey}`,
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_DEPLOYMENT: "public.json",
    };
    for (const words of [
      `fill --order order.json --class ${symbol} --side sell --limit-price 1`,
      `buy --class ${symbol} --limit-price 1 --api ${program.apiUrl}`,
      `order --class ${symbol} --side sell --price-per-share 1 --out other.json`,
    ])
      expect((await runHere(world.folder, variables, `invest ${words} --shares 1`.split(" "))).said, words).to.contain(
        sentence,
      );
  };

  const inWorld = (hasOracles: boolean) => {
    before(async () => {
      world = await startWorld({ isPurchase: true });
      purchase = world.deployment.facilities[0]!.address;
      const cast = hasOracles ? world.cast : { ...world.cast, oracles: [] };
      program = await startRunning({ ...world, cast }, join(world.folder, "program"));
      await (hasOracles ? runHour(world, program) : advanceTo(world.provider, START_AT));
    });
    after(async () => {
      await program.stop();
      await world.stop();
    });
  };

  describe("after the first report, which values need", () => {
    inWorld(true);

    it("has values of lots that add up to the appraisal, less the fixed fees", async () => {
      const { address, lotIds, draw } = await createLoan();
      await draw();
      await sendAppraisal(as(world.cast.admin).valuation, address, lotIds);
      const lots = await listed<LotValue>(address, "lot-values");
      const { fixedAssets } = await get<SeniorFees>(`facilities/${address}/senior-fees`);
      const { parts } = await get<FacilityValue>(`facilities/${address}/value`);
      const netAssets = lots.reduce((sum, { exitAssets }) => sum + Number(exitAssets), -Number(fixedAssets));
      expect(Number(fixedAssets)).to.be.above(Number(USD));
      // The hardware ages between the appraisal and the questions.
      expect(netAssets).to.be.closeTo(Number(parts.lotExitAssets), Number(USD / 100n));
    });

    it("names the cause of rent in doubt, and the class that has no price for it", async () => {
      const { valuation, leases } = as(world.cast.admin);
      expect(await shown(purchase)).to.deep.include({
        ownership: "purchase",
        borrower: null,
        hasWorkout: true,
      });
      expect(await told("RentInDoubt", purchase)).to.equal("");
      const { lessee } = await leases.standing(1);
      const { lesseeBucket } = await valuation.ratingOf(lessee);
      await send(valuation.rate(lessee, { asOfAt: await now(), maxAgeSec: 3 * DAY_SEC, lesseeBucket }));
      await skipDays(4);
      await sendAppraisal(valuation, purchase, [1n, 2n]);
      expect((await listed<LotValue>(purchase, "lot-values"))[0]).to.include({
        isKnown: false,
        rentDoubt: "RatingExpired",
      });
      expect((await get<FacilityValue>(`facilities/${purchase}/value`)).classes[1]!.unknownCause).to.equal(
        "RentInDoubt",
      );
      expect(await told("RentInDoubt", purchase)).to.match(
        /^warning: .* lot 1 is in doubt\. The lessee's rating has expired/,
      );
      await send(valuation.rate(lessee, { asOfAt: await now(), maxAgeSec: 400 * DAY_SEC, lesseeBucket }));
      expect(await told("RentInDoubt", purchase)).to.equal("");
    });
  });

  describe("without reports, so that months are invoiced without meters", () => {
    inWorld(false);

    it("does not trade a loan's equity, and keeps exact books through a casualty and a payoff", async () => {
      const { admin, equity } = world.cast;
      const { address, classTokens, lotIds, facility, draw } = await createLoan();
      await draw();
      expect(await shown(address)).to.include({ ownership: "loan", borrower: equity.address });
      expect(await bid(classTokens[1]!)).to.equal("Order_LoanEquity");
      await expectNoTrade("LR", "the borrower's own stake");

      await send(facility.declareCoverage(lotIds[0]!, await now()));
      // The new facility has no roles, so the call is the administrator's.
      await give(admin, address);
      // Half of the pool is lost, so the price is the net debt.
      const price = formatAssets(await facility.netDebtAssets(), 6);
      await send(as(admin).facility(address).releaseLost(lotIds[0]!, MaxUint256));
      await expectExact(address);
      expect(await told("LossSettled", address)).to.contain(
        `lot ${lotIds[0]} was replaced with ${price.replace(/(\d{3}\.\d\d)\d*/, ",$1").replace(".00", "")} tUSD`,
      );
      await send(facility.payOff(MaxUint256));
      await expectExact(address);
      await send(facility.close());
      expect(await told("PaidOff", address)).to.match(/^notice: .* paid the facility off/);
      expect(await textOf(`/v1/facilities/${address}/reports/2026-01.csv`)).to.match(
        new RegExp(`Lost lot settled: lot \\d.*for it,${price}\\b.*Workout,Paid off`, "s"),
      );
    });

    it("warns of an unwinding while it is scheduled, and takes the shares off the book afterwards", async () => {
      const { admin, auditor, investors } = world.cast;
      const { address, classTokens, draw } = await createLoan();
      await draw();
      expect(await bid(classTokens[0]!)).to.equal(undefined);
      const orderCount = async (more = "") =>
        (await get<Page<unknown>>(`orders?shareToken=${classTokens[0]}${more}`)).items.length;
      const data = INTERFACES.facility.encodeFunctionData("unwind");
      await send(as(admin).authority.grantRole(0, auditor, DAY_SEC));
      const { authority } = as(auditor);
      const readyAt = (await now()) + DAY_SEC + 600;
      await send(authority.schedule(address, `${data}00`, readyAt));
      expect((await shown(address)).unwindableAt).to.equal(String(readyAt));
      await skipDays(9);
      expect((await shown(address)).unwindableAt, "expired").to.equal(null);
      await send(authority.schedule(address, data, 0));
      expect(await told("Unwind", address)).to.match(/^critical: .* has scheduled/);
      expect(await orderCount()).to.equal(1);
      await skipDays(1);
      const { timestamp } = await (await send(authority.execute(address, data))).getBlock();
      expect(await shown(address)).to.include({ unwindableAt: null, unwoundAt: String(timestamp) });
      await expectExact(address);
      expect(await told("Unwind", address)).to.match(/^notice: .* was unwound/);
      expect([await orderCount(), await orderCount(`&maker=${investors[0]!.address}`)]).to.deep.equal([0, 1]);
      expect(await bid(classTokens[0]!)).to.equal("Order_Unwound");
      await expectNoTrade("LA", "was unwound");
    });

    it("follows a purchase from an overdue rent to its auction, whose clock a standstill stops", async () => {
      const { leases, facility: at } = as(world.cast.admin);
      const facility = at(purchase);
      // The prepaid rent runs out.
      let month = 0;
      for (; (await leases.owedAssets(1, purchase)) === 0n; month++) {
        await advanceTo(world.provider, Date.UTC(2026, month + 1, 20) / 1000);
        await send(leases.settle(1, month));
      }
      await skipDays(41);
      expect((await listed<LotValue>(purchase, "lot-values"))[0]!.rentDoubt).to.equal("Overdue");
      await send(leases.declareDefault(1, month - 1));
      await skipDays(60);
      while ((await leases.leaseOf(1)) !== 0n) await send(leases.settle(1, month++));
      // A gift repays the senior class as soon as the deal amortises early.
      const coin = TestStable__factory.connect(world.deployment.addresses.asset, facility.runner);
      await send(coin.mint(purchase, 2n * (await facility.outstandingAssets(0))));
      await send(facility.sync());
      while ((await facility.owedAssets(0)) > 0n) {
        const runAt = Number(await facility.nextPaymentAt()) + 16 * DAY_SEC;
        if (runAt > (await now())) await advanceTo(world.provider, runAt);
        await send(facility.distribute());
      }
      await send(facility.standstill(DAY_SEC));
      await skipDays(1);
      await send(facility.startAuction(1));
      await skipDays(1);
      await send(facility.standstill(10 * DAY_SEC));
      const untilAt = String(await facility.standstillUntilAt());
      expect((await shown(purchase)).standstill).to.deep.equal({ untilAt, leftSec: 169 * DAY_SEC });
      const [auction] = await listed<LotAuction>(purchase, "auctions");
      expect(auction).to.include({
        priceAssets: String(await facility.auctionPriceAssets(1)),
        stoppedUntilAt: untilAt,
      });
      expect(await told("LotForSale", purchase)).to.match(
        /stops the auction's clock.* Bid, .* operator buy --lot 1 --max-price PRICE$/,
      );
      expect((await textOf("/metrics/deals")).split("\n")).to.include.members([
        `rackbond_facility_lots_for_sale{facility="${purchase}"} 1`,
        `rackbond_facility_standstill_until_seconds{facility="${purchase}"} ${untilAt}`,
      ]);
      expect(await told("Standstill", purchase)).to.match(/^notice: .* 169 more days/);
      await skipDays(4);
      expect(await told("Standstill", purchase)).to.match(/^warning: /);
      await send(facility.standstill(0));
      expect(await told("Standstill", purchase)).to.equal("");
      const [{ endsAt }] = (await listed<LotAuction>(purchase, "auctions")) as [LotAuction];
      const refusal = await answerOrRefusal(facility.startAuction.staticCall(1));
      expect(String((refusal as Refusal).facts["untilAt"])).to.equal(endsAt);
    });

    it("names the date on which a low DSCR starts early amortisation, also after a standstill", async () => {
      const { address, facility, draw } = await createLoan();
      await draw();
      const runDate = async () => {
        await advanceTo(world.provider, Number(await facility.paymentAt(await facility.paymentCount())) + DAY_SEC);
        await send(facility.distribute());
        return await shown(address);
      };
      for (let count = 0; count < 2; count++) expect((await runDate()).lowDscr).to.equal(null);
      const sinceAt = Number(await facility.paymentAt(2));
      expect((await runDate()).lowDscr).to.include({
        sinceAt: String(sinceAt),
        cureUntilAt: String(sinceAt + 30 * DAY_SEC),
      });
      expect(await told("LowDscr", address)).to.match(/^critical: .* cure period ends/);
      await send(
        as(world.cast.admin)
          .facility(address)
          .standstill(40 * DAY_SEC),
      );
      const { state, lowDscr, nextPaymentAt } = await runDate();
      expect([state, lowDscr?.amortisesAt, lowDscr?.cureUntilAt]).to.deep.equal([
        "CashTrap",
        nextPaymentAt,
        String(await facility.standstillUntilAt()),
      ]);
      expect(await runDate()).to.include({ state: "EarlyAmortisation", lowDscr: null });
    });
  });
});
