import { execFileSync, spawnSync } from "node:child_process";

import { expect } from "chai";
import { MaxUint256 } from "ethers";

import { summarizeMoney } from "../../../server/api/papers/report/money.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import { send, sendAppraisal } from "../../../server/protocol/contracts.ts";
import { YEAR_SEC } from "../../../server/protocol/seconds.ts";
import { WAD } from "../../../server/protocol/units.ts";
import { decimalText } from "../../../server/wording/shownAmounts.ts";
import { needs } from "../../needs.ts";
import { dayAt, KINDS, startFiveDeals, USD, type Kind } from "../../worlds/fiveDeals.ts";
import { advanceTo } from "../../worlds/withProgram.ts";

// Five deals live through the same months.

const MONTHS = ["2026-01", "2026-02", "2026-03", "2026-04"];

type Five = Awaited<ReturnType<typeof startFiveDeals>>;

describe("the monthly report's paper, beside the contracts", () => {
  let world: Five["world"];
  let program: Five["program"];
  let deals: Five["deals"];
  let facilityOf: Five["facilityOf"];
  let leases: Five["leases"];
  let payAll: Five["payAll"];
  /** By deal and month: the contract's accounts and tranches at the month's end. */
  const balances = new Map<string, bigint[]>();
  /** The default's March, as it was printed on the first day of April. */
  let march: Buffer;

  const factsOf = async (kind: Kind, month: string) => (await program.sources.reportFacts(deals[kind].address, month))!;
  const pdfOf = async (kind: Kind, month: string) => {
    const answer = await fetch(`${program.apiUrl}/v1/facilities/${deals[kind].address}/reports/${month}.pdf`);
    expect(answer.status).to.equal(200);
    return Buffer.from(await answer.arrayBuffer());
  };
  const wordsOf = async (kind: Kind, month: string) =>
    String(execFileSync("pdftotext", ["-raw", "-", "-"], { input: await pdfOf(kind, month) })).replace(/\s+/g, " ");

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
    const five = await startFiveDeals(2);
    ({ world, program, deals, facilityOf, leases, payAll } = five);
    needs(this, spawnSync("pdftotext", ["-v"]).error === undefined, "install Debian's poppler-utils");
    const { cast, provider } = world;
    const [defaulted, [lotId], [leaseId]] = [facilityOf("default"), deals.default.lotIds, deals.default.leaseIds];
    await sendAppraisal(five.as(cast.admin).valuation, deals.default.address, [lotId!]);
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
    // An auction stops near book value, so the lenders lose only once that has fallen.
    const { registry, valuation } = five.as(cast.admin);
    await send(valuation.setCurve((await registry.lot(lotId!)).modelId, dayAt(4, 6), YEAR_SEC, 0, [3_000, 1_000]));
    await send(defaulted.startAuction(lotId!));
    await advanceTo(provider, dayAt(4, 19));
    await send(defaulted.buy(lotId!, MaxUint256));
    await distribute(4, [...KINDS, "pool"]);
    await send(facilityOf("loan").payOff(MaxUint256));
    await endMonth(4);

    // A facility that is owed rent can close a year after its last lot has left. The damages come later still.
    await advanceTo(provider, dayAt(16, 19) + 3_600);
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
        const { accounts, tranches, waterfalls, cash } = summarizeMoney(facts);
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
      .and.to.match(new RegExp(`Assumed Price Lot \\d+ Apr 19 60,001.00 14,876.95 [\\d,.]+ ${price}`));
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
