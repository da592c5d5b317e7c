import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";

import { expect } from "chai";
import { encodeBytes32String, hexlify, id, MaxUint256, toUtf8Bytes, ZeroAddress, ZeroHash, type Wallet } from "ethers";

import { moneyOf } from "../../../server/api/papers/report/money.ts";
import type { Program } from "../../../server/local.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import { contractsAt, deployed, send, sendAppraisal } from "../../../server/protocol/contracts.ts";
import { PRINCIPAL_KINDS, STEP_KINDS } from "../../../server/protocol/deal.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { domainOf, structOf } from "../../../server/protocol/typed.ts";
import { WAD } from "../../../server/protocol/units.ts";
import { decimalText } from "../../../server/wording/shownAmounts.ts";
import { Leases__factory } from "../../../types/factories/lease/Leases__factory.ts";
import { MockCoin__factory } from "../../../types/factories/mocks/MockCoin__factory.ts";
import { MockFeed__factory } from "../../../types/factories/mocks/MockFeed__factory.ts";
import { createdIn, facilitySettings, PLAIN_DEBT, reserveTargetOf } from "../../../world/facility.ts";
import { needs } from "../../needs.ts";
import { advanceTo, START_AT, startRunning, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

// Five deals live through the same months. Amounts have digits below a cent, so that every figure is rounded.

const USD = 10n ** 6n;
const TONA = encodeBytes32String("TONA");
const NO_RULES = { minRentBps: 0, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 };
const MONTHS = ["2026-01", "2026-02", "2026-03", "2026-04"];
const KINDS = ["loan", "purchase", "pool", "yen", "default"] as const;
type Kind = (typeof KINDS)[number];

const dayAt = (month: number, day: number) => Date.UTC(2026, month - 1, day) / 1000;

describe("the monthly report's paper, beside the contracts", () => {
  let world: RunningWorld;
  let program: Program;
  const deals = {} as Record<Kind, { address: string; lotIds: bigint[]; leaseIds: bigint[] }>;
  /** By deal and month: the contract's accounts and tranches at the month's end. */
  const balances = new Map<string, bigint[]>();
  /** The default's March, as it was printed on the first day of April. */
  let march: Buffer;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const facilityOf = (kind: Kind) => as(world.cast.equity).facility(deals[kind].address);
  const leases = () => as(world.cast.lessees[0]!).leases;
  const factsOf = async (kind: Kind, month: string) => (await program.sources.reportFacts(deals[kind].address, month))!;
  const pdfOf = async (kind: Kind, month: string) => {
    const answer = await fetch(`${program.apiUrl}/v1/facilities/${deals[kind].address}/reports/${month}.pdf`);
    expect(answer.status).to.equal(200);
    return Buffer.from(await answer.arrayBuffer());
  };
  const wordsOf = async (kind: Kind, month: string) =>
    String(execFileSync("pdftotext", ["-raw", "-", "-"], { input: await pdfOf(kind, month) })).replace(/\s+/g, " ");

  async function openDeal(kind: Kind, name: string, asset: string, unit: bigint): Promise<void> {
    const { cast, deployment, fleet } = world;
    const lotIds: bigint[] = [];
    while (lotIds.length < (kind === "pool" ? 2 : 1)) {
      const lotId = (await program.contracts.registry.lotCount()) + 1n;
      const modelId = id(fleet[0]!.model.name);
      await send(as(cast.operator).registry.registerLot(1, modelId, 2, 60_001n * USD, START_AT, id(String(lotId))));
      await send(as(cast.auditor).registry.attest(lotId, 3, dayAt(12, 1), id("inventory")));
      lotIds.push(lotId);
    }
    const lotAssets = (410_000n * unit) / 7n;
    const costAssets = lotAssets * BigInt(lotIds.length);
    const seniorAssets = (costAssets * 4n) / 5n;
    const initialReserveAssets =
      kind === "default" ? 0n : kind === "pool" ? reserveTargetOf(seniorAssets) : (1_000n * unit) / 3n;
    const usual = facilitySettings(deployment.addresses, cast, {
      name,
      symbol: kind.toUpperCase(),
      seniorAssets,
      costAssets,
      initialReserveAssets,
      raiseUntilAt: dayAt(1, 2),
      firstPaymentAt: dayAt(2, 20),
      operatingFee: { collectionsBps: 1_111, capAssets: costAssets },
    });
    const settings = { ...usual, asset, sponsor: cast.equity.address, callableAt: 1 };
    if (kind === "default") {
      settings.reserveTargetAssets = 0n;
      settings.performingSteps = settings.performingSteps.filter((step) => STEP_KINDS[step.kind] !== "Reserve");
    }
    if (kind === "yen") settings.classes[0]!.terms.principalKind = PRINCIPAL_KINDS.indexOf("Balloon");
    if (kind === "pool") addJuniorTranche(settings);
    const terms = { letting: NO_RULES, listings: [], datesAt: [], bonds: ZeroAddress };
    const floating = [{ indexId: TONA, floorBps: 0, capBps: 200 }];
    const debt = kind === "yen" ? { ...PLAIN_DEBT, floating, reserveBps: 60, reserveFloorAssets: unit } : PLAIN_DEBT;
    const creation = as(cast.admin).facilities.createWithOwnership(settings, terms, debt, false, cast.equity);
    const { facility: address } = createdIn(await send(creation));
    deals[kind] = { address, lotIds, leaseIds: [] };
    const facility = facilityOf(kind);
    await send(as(cast.equity).classToken(asset).approve(address, MaxUint256));
    for (const [index, one] of settings.classes.entries())
      await send(facility.subscribe(index, one.terms.targetAssets));
    await send(facility.startFunding());
    for (const lotId of lotIds) {
      await send(as(cast.operator).registry.offerLien(lotId, address));
      await send(facility.draw(lotId, lotAssets));
    }
    await send(facility.startPerforming());
    for (const lotId of lotIds) deals[kind].leaseIds.push(await openLease(lotId, address, asset, lotAssets / 31n));
  }

  /** Splits the senior tranche in two, each with its own steps of interest and principal. */
  function addJuniorTranche(settings: ReturnType<typeof facilitySettings>): void {
    const senior = settings.classes[0]!;
    const targetAssets = senior.terms.targetAssets / 3n;
    const restAssets = senior.terms.targetAssets - targetAssets;
    const terms = { ...senior.terms, targetAssets, minimumAssets: targetAssets, couponBps: 1_275n };
    Object.assign(senior.terms, { targetAssets: restAssets, minimumAssets: restAssets });
    settings.classes.splice(1, 0, { name: senior.name.replace(/A$/, "B"), symbol: "POOLB", terms });
    for (const list of ["performingSteps", "amortisationSteps", "enforcementSteps"] as const)
      settings[list] = settings[list].flatMap((step) => {
        if (STEP_KINDS[step.kind] === "Residual") return { ...step, subjectIndex: 2 };
        const junior = (["Interest", "Principal"] as const).map((name) => ({
          kind: STEP_KINDS.indexOf(name),
          subjectIndex: 1,
        }));
        return STEP_KINDS[step.kind] === "Principal" ? [step, ...junior] : step;
      });
  }

  async function openLease(lotId: bigint, payee: string, asset: string, baseRentAssets: bigint): Promise<bigint> {
    const lessee = world.cast.lessees[0]!;
    const terms = {
      ...NO_CLAUSES,
      lotId,
      lessee: lessee.address,
      payee,
      asset,
      pricing: 0,
      startAt: dayAt(1, 2),
      periodCount: 12,
      baseRentAssets,
      gpuHourRateAssets: 0n,
      documentHash: ZeroHash,
      salt: ZeroHash,
      payment: { ...NO_CLAUSES.payment, dueSec: 10 * DAY_SEC, cureSec: 5 * DAY_SEC },
      exit: { ...NO_CLAUSES.exit, minPeriodCount: 2, terminationFeeAssets: baseRentAssets / 7n },
    };
    const own = as(world.cast.operator).leases;
    const { types } = structOf(Leases__factory.abi, "open", "terms");
    await send(own.open(terms, await lessee.signTypedData(domainOf(await own.eip712Domain()), types, terms)));
    return await own.leaseCount();
  }

  async function payAll(leaseId: bigint, period: number): Promise<void> {
    const { assets } = await leases().receivable(leaseId, period);
    if (assets > 0n) await send(leases().pay(leaseId, period, assets));
  }

  async function invoice(month: number, unpaid: readonly Kind[] = []): Promise<void> {
    await advanceTo(world.provider, dayAt(month, 6));
    for (const kind of KINDS)
      for (const leaseId of deals[kind].leaseIds) {
        await send(leases().settle(leaseId, month - 2));
        if (!unpaid.includes(kind)) await payAll(leaseId, month - 2);
      }
  }

  async function distribute(month: number, kinds: readonly Kind[]): Promise<void> {
    await advanceTo(world.provider, dayAt(month, 20));
    for (const kind of kinds) await send(facilityOf(kind).distribute());
  }

  async function endMonth(month: number, name = MONTHS[month - 1]!): Promise<void> {
    await advanceTo(world.provider, dayAt(month + 1, 1));
    for (const kind of KINDS) {
      const own = facilityOf(kind);
      const [all, principal] = await Promise.all([own.collectionsAssets(), own.principalAssets()]);
      const tranches = (kind === "pool" ? [0, 1, 2] : [0, 1]).map((index) => own.outstandingAssets(index));
      const accounts = [own.escrowAssets(), all - principal, principal, own.reserveAssets(), own.trappedAssets()];
      balances.set(`${kind} ${name}`, await Promise.all([...accounts, ...tranches].map(async (one) => await one)));
    }
  }

  before(async function () {
    world = await startWorld({ isPurchase: true });
    const { cast, provider, deployment } = world;
    await advanceTo(provider, START_AT);
    // No oracle runs, so rent is invoiced without meters.
    program = await startRunning({ ...world, cast: { ...cast, oracles: [] } }, join(world.folder, "program"));
    needs(this, spawnSync("pdftotext", ["-v"]).error === undefined, "install Debian's poppler-utils");
    const admin = cast.admin.connect(provider);
    const [dollar, yen] = [
      deployment.addresses.asset,
      await (await deployed(new MockCoin__factory(admin).deploy(18))).getAddress(),
    ];
    const feed = await deployed(new MockFeed__factory(admin).deploy(8, 666_667));
    await send(as(admin).currencies!.list(yen, hexlify(toUtf8Bytes("JPY")), feed, 7 * DAY_SEC, 100));
    await send(as(admin).referenceRates!.publish(TONA, 47_725));
    for (const token of [dollar, yen])
      for (const wallet of [cast.equity, cast.lessees[0]!]) {
        const coin = MockCoin__factory.connect(token, wallet.connect(provider));
        await send(coin.mint(wallet, 10n ** (token === yen ? 27n : 13n)));
        await send(coin.approve(deployment.addresses.leases, MaxUint256));
      }
    // The purchase's second lease is by use, which cannot be invoiced without meters.
    deals.purchase = { address: deployment.facilities[0]!.address, lotIds: [1n, 2n], leaseIds: [1n] };
    await openDeal("loan", "Loan", dollar, USD);
    await openDeal("pool", "Pool", dollar, USD);
    await openDeal("yen", "石狩ファンド", yen, 150n * WAD);
    await openDeal("default", "Dark Fleet", dollar, USD);
    const [defaulted, [lotId], [leaseId]] = [facilityOf("default"), deals.default.lotIds, deals.default.leaseIds];
    await sendAppraisal(as(admin).valuation, deals.default.address, [lotId!]);
    await distribute(1, ["purchase"]);
    await endMonth(1);

    await invoice(2);
    await distribute(2, KINDS);
    await endMonth(2);

    // Nobody runs the pool's date of March, so April has two. One of its lessees leaves for a fee.
    await invoice(3, ["default"]);
    await send(leases().terminate(deals.pool.leaseIds[1]!));
    await distribute(3, ["loan", "purchase", "yen", "default"]);
    await advanceTo(provider, dayAt(3, 27));
    await send(leases().declareDefault(leaseId!, 1));
    await send(defaulted.declareInterestDefault(0));
    await endMonth(3);
    await program.follow();
    march = await pdfOf("default", "2026-03");

    await invoice(4, ["default"]);
    await payAll(deals.pool.leaseIds[1]!, 3);
    await send(leases().pay(leaseId!, 1, 100n * USD));
    await send(defaulted.startAuction(lotId!));
    await advanceTo(provider, dayAt(4, 12));
    await send(defaulted.buy(lotId!, MaxUint256));
    await distribute(4, [...KINDS, "pool"]);
    await send(facilityOf("loan").payOff(MaxUint256));
    await endMonth(4);

    // A facility that is owed rent can close a year after its last lot has left. The damages come later still.
    await advanceTo(provider, dayAt(16, 15));
    while ((await defaulted.nextPaymentAt()) < dayAt(16, 15)) await send(defaulted.distribute());
    await send(defaulted.close());
    for (const period of [1, 2, 3]) await payAll(leaseId!, period);
    await send(defaulted.collect());
    await endMonth(16, "2027-04");
    await program.follow();
  });

  after(async () => {
    await program.stop();
    await world.stop();
  });

  for (const kind of KINDS)
    it(`adds up in each month of the ${kind}, from one closing balance of the contract to the next`, async () => {
      const coin = kind === "yen" ? WAD : USD / 100n;
      let closing: bigint[] | undefined;
      for (const month of kind === "default" ? [...MONTHS, "2027-04"] : MONTHS) {
        const facts = await factsOf(kind, month);
        const { accounts, tranches, waterfalls, cash } = moneyOf(facts);
        const rows = [...Object.values(accounts), ...tranches.map(({ whole }) => whole)];
        if (closing)
          expect(
            rows.map(({ start }) => start),
            month,
          ).to.deep.equal(closing);
        closing = balances.get(`${kind} ${month}`)!.map((assets) => assets - (assets % coin));
        expect(
          rows.map(({ end }) => end),
          month,
        ).to.deep.equal(closing);
        for (const one of Object.values(accounts)) expect(one.start + one.in - one.out, month).to.equal(one.end);
        for (const one of tranches.flatMap(({ whole, share }) => [whole, share!]))
          expect(one.start + one.issued - one.principal - one.loss, month).to.equal(one.end);
        for (const { sources, lines } of waterfalls)
          expect(sum(lines.map(({ paid }) => paid)), month).to.equal(sum(Object.values(sources)));
        const printed = [...rows, cash, ...waterfalls.map(({ sources }) => sources)].flatMap((one) =>
          Object.values(one),
        );
        expect(
          printed.filter((assets) => assets % coin !== 0n),
          month,
        ).to.deep.equal([]);
        // No money is unexplained, and rounding moves no figure far from the exact one.
        const slack = BigInt(2 + waterfalls.length) * coin;
        const exact = facts.report.cash;
        const isSale = kind === "default" && month === "2026-04";
        const rentAssets = BigInt(exact.rentAssets) - (BigInt(exact.rentAssets) % coin);
        expect([cash.other, cash.rent, cash.sales > 0n], month).to.deep.equal([0n, rentAssets, isSale]);
        for (const gap of [
          cash.rounding,
          cash.fees + BigInt(exact.feesAssets),
          cash.tranches + BigInt(exact.classesAssets),
        ])
          expect(gap, month).to.be.within(-slack, slack);
      }
    });

  for (const kind of KINDS)
    it(`prints the ${kind}'s accounts and tranches so that they add up`, async () => {
      const words = await wordsOf(kind, "2026-04");
      const figuresAfter = (label: string, count: number) => {
        const figure = kind === "yen" ? "[\\d,]+" : "[\\d,]+\\.\\d\\d";
        const [, row] = new RegExp(`${label}((?: ${figure}){${count}}) `).exec(words) ?? expect.fail(`no row ${label}`);
        return row!
          .trim()
          .split(" ")
          .map((text) => BigInt(text.replace(/\D/g, "")));
      };
      const closings = ["Rent collected", "Principal account", "Reserve", "Cash held back"].map((label) => {
        const [start, inflow, out, end] = figuresAfter(label, 4) as [bigint, bigint, bigint, bigint];
        expect(start + inflow - out, label).to.equal(end);
        return end;
      });
      const [start, , principal, paid, loss, end] = figuresAfter("Total", 6) as [bigint, ...bigint[]];
      const held = balances.get(`${kind} 2026-04`)!.map((assets) => assets / (kind === "yen" ? WAD : USD / 100n));
      expect([...closings, end, start - principal! - loss!]).to.deep.equal([
        ...held.slice(1, 5),
        sum(held.slice(5)),
        end,
      ]);
      const [opening, , , closing] = figuresAfter("All accounts", 4);
      expect(opening! + figuresAfter("Received", 1)[0]! - figuresAfter("Spent", 1)[0]!).to.equal(closing);
      expect(figuresAfter("Paid to the tranches", 1)).to.deep.equal([paid]);
    });

  it("reads right for a month without a payment date, with one that nobody ran, and with two", async () => {
    expect(await wordsOf("pool", "2026-01"))
      .to.contain("no payment was due (the next is on Feb 20, 2026)")
      .and.not.contain("Where the rent went");
    expect(await wordsOf("pool", "2026-03")).to.contain("the payment of Mar 20 has not been made");
    expect(await wordsOf("pool", "2026-04")).to.match(
      /Payments 2 to 3 of 60.*got all that was due on Mar 20 and Apr 20.*Mar 20, 2026 Due.*Senior 2 interest 12\.75%.*Apr 20, 2026 Due/,
    );
  });

  it("tells exit fees, damages, a sale and a payoff from rent", async () => {
    const text = (assets: bigint) => decimalText(assets, 6, 2);
    const { terms } = await leases().lease(deals.pool.leaseIds[1]!);
    expect(await wordsOf("pool", "2026-04")).to.contain(
      `Exit fees ${text(9n * terms.exit.terminationFeeAssets)} Damages None`,
    );
    expect(await wordsOf("default", "2027-04")).to.contain(
      `Exit fees None Damages ${text(9n * terms.exit.terminationFeeAssets)}`,
    );
    const [defaulted, loan] = [facilityOf("default"), facilityOf("loan")];
    const price = text((await defaulted.queryFilter(defaulted.filters.LotSold()))[0]!.args.priceAssets);
    expect(await wordsOf("default", "2026-04"))
      .to.contain(`Sales of lots ${price}`)
      .and.to.match(new RegExp(`Assumed Price Lot \\d+ Apr 12 60,001.00 30,000.50 [\\d,.]+ ${price}`));
    const [paidOff] = await loan.queryFilter(loan.filters.PaidOff());
    expect(await wordsOf("loan", "2026-04")).to.contain(`Payoff or refinancing ${text(paidOff!.args.priceAssets)}`);
  });

  it("names a yen deal and its floating rate", async () => {
    expect(await wordsOf("yen", "2026-03"))
      .to.contain("石狩ファンド")
      .and.contain("Senior interest 9.97725% for 30 days of 360")
      .and.contain("Senior pays TONA plus 9.50%");
  });

  it("puts a default's arrears and dates under the first sentence, and ages its unpaid rent", async () => {
    const [top] = (await wordsOf("default", "2026-03")).split("Paid per Senior share");
    expect(top).to.match(
      /less than was due.*In arrears: [\d,.]+ tUSD since Mar 20, 2026.*Overdue since Mar 16, 2026.*Default on Mar 27, 2026.*Enforcement since Mar 27, 2026/,
    );
    expect(await wordsOf("default", "2026-04")).to.match(/Rent, exit fees and damages [\d,.]+ [\d,.]+ None None None/);
    expect(await wordsOf("default", "2027-04")).to.match(/of principal was written off.*Senior recovered/);
  });

  it("is the same file a year later, when the lot is sold and the rent is paid", async () => {
    expect((await pdfOf("default", "2026-03")).equals(march)).to.equal(true);
    const {
      leases: [lease],
      lots: [lot],
    } = await factsOf("default", "2026-02");
    expect([lease!.state, lot!.lienHolder]).to.deep.equal(["Running", deals.default.address]);
  });
});
