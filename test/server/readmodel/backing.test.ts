import { expect } from "chai";
import { MaxUint256 } from "ethers";

import {
  backingOf,
  findCommittedTerm,
  compareDebtWithSale,
  leasesAhead,
  stakeOf,
} from "../../../server/model/backing.ts";
import { resultsOf } from "../../../server/model/buying.ts";
import { SALE_SEC } from "../../../server/model/premises.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import { INTERFACES, send, sendAppraisal } from "../../../server/protocol/contracts.ts";
import { tryAgentCall } from "../../../server/protocol/scheduledCalls.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import type { Facility, LotDetail } from "../../../server/schemas/api.ts";
import type { Lease, Receivable } from "../../../server/schemas/leases.ts";
import type { FacilityListing } from "../../../server/schemas/listing.ts";
import type { EquityOutcomes, Stop } from "../../../server/schemas/outcomes.ts";
import type { FacilityPool } from "../../../server/schemas/pool.ts";
import type { FacilityValue, LotValue } from "../../../server/schemas/values.ts";
import { dayAt, KINDS, startFiveDeals, USD, type Kind } from "../../worlds/fiveDeals.ts";
import { advanceTo, getJson, type Page } from "../../worlds/withProgram.ts";

// The figures of the Collateral tab, from the API's answers. The tests follow one another in time.

/** The lessees may leave after five months, on June 2. */
const EXIT_AT = dayAt(6, 2);

describe("what stands behind a facility's shares", () => {
  let five: Awaited<ReturnType<typeof startFiveDeals>>;

  function inWorld(isAppraised: boolean, minPeriodCount = 5) {
    before(async () => {
      five = await startFiveDeals(minPeriodCount, isAppraised);
      for (const { address, lotIds } of isAppraised ? Object.values(five.deals) : [])
        await sendAppraisal(five.as(five.world.cast.admin).valuation, address, lotIds);
    });
    after(async () => {
      await five.program.stop();
      await five.world.stop();
    });
  }

  const goTo = (at: number) => advanceTo(five.world.provider, at);
  const get = <T>(kind: Kind, path = "") =>
    getJson<T>(five.program, `/v1/facilities/${five.deals[kind].address}${path}`);

  async function read(kind: Kind) {
    const { program, deals } = five;
    await program.follow();
    const pledges = {
      facility: await get<Facility>(kind),
      value: await get<FacilityValue>(kind, "/value"),
      lots: (await getJson<Page<LotDetail>>(program, `/v1/lots?facility=${deals[kind].address}`)).items,
      leases: (await getJson<Page<Lease>>(program, `/v1/leases?payee=${deals[kind].address}`)).items,
      lotValues: (await get<Page<LotValue>>(kind, "/lot-values")).items,
      listing: await get<FacilityListing>(kind, "/listing"),
      outcomes: await get<EquityOutcomes>(kind, "/outcomes"),
    };
    const { facility, outcomes } = pledges;
    const backing = backingOf(pledges);
    const leases = leasesAhead(pledges, backing.lots, () => null);
    const cover = compareDebtWithSale(outcomes, facility.classes.at(-1)!);
    const stop = (name: Stop["scenario"]) => outcomes.stops!.find(({ scenario }) => scenario === name)!;
    return { pledges, facility, outcomes, backing, leases, cover, stop, commitment: findCommittedTerm(leases, cover) };
  }

  /** Invoices the month that ended on the 2nd, and lets the lessee pay it. */
  async function payRent(month: number, kinds: readonly Kind[]): Promise<void> {
    await goTo(dayAt(month, 6));
    for (const leaseId of kinds.flatMap((kind) => five.deals[kind].leaseIds)) {
      await send(five.leases().settle(leaseId, month - 2));
      await five.payAll(leaseId, month - 2);
    }
  }

  describe("on the first day", () => {
    inWorld(true);

    for (const kind of KINDS)
      it(`adds up to the contracts' value and debt in the ${kind}, with the sale of the scenarios`, async () => {
        const { facility, outcomes, backing, cover, stop } = await read(kind);
        const { exitAssets } = await five.program.contracts.valuation.facilityValue(facility.address);
        const { rentAssets, hardwareAssets, reserveAssets, otherAssets, lots } = backing;
        expect(backing.totalAssets).to.equal(exitAssets);
        expect(rentAssets + hardwareAssets).to.equal(sum(lots.map((lot) => lot.exitAssets!)));
        expect(rentAssets + hardwareAssets + reserveAssets + otherAssets!).to.equal(exitAssets);
        expect(otherAssets, "only fees, just after an appraisal").to.be.within(-exitAssets / 20n, exitAssets / 1000n);

        const seniors = facility.classes.slice(0, -1);
        const owed = await Promise.all(seniors.map(({ classIndex }) => five.facilityOf(kind).owedAssets(classIndex)));
        expect(compareDebtWithSale(outcomes, seniors[0]!)[0]!.debtAssets).to.equal(owed[0]);
        expect(cover[0]).to.include({
          debtAssets: sum(owed),
          bookAssets: backing.bookAssets,
          saleAssets: backing.saleAssets,
        });
        // The downturn sells on the same day at half the price.
        const soldAssets = backing.saleAssets! - reserveAssets;
        expect(2n * BigInt(stop("Downturn").sale!.assets)).to.be.closeTo(soldAssets, 4n + soldAssets / 10n ** 12n);
        expect(stop("Default").classLossAssets).to.deep.equal(outcomes.defaultLossAssets);
        expect(outcomes.outcomes).to.have.length(facility.ownership === "loan" ? 0 : 4);
        if (facility.ownership === "loan")
          expect(outcomes.stops!.flatMap(({ payments }) => payments)).to.deep.equal([]);
      });

    it("commits the rent to the first exit if leaving is cheap, to the end if it is not, and rent by use never", async () => {
      for (const kind of ["loan", "pool", "yen"] as const) {
        const { commitment, stop } = await read(kind);
        expect(commitment, kind).to.include({ untilAt: BigInt(EXIT_AT), isShort: true, partBps: 10_000 });
        expect(commitment.largest).to.nested.include({ "way.kind": "fee", boundCount: 5, laterCount: 7 });
        expect(commitment.largest!.boundAssets).to.equal(5n * commitment.largest!.monthlyAssets!);
        expect(stop("Leaving").stopAt).to.equal(String(EXIT_AT));
      }
      const { pledges, backing, cover, stop } = await read("purchase");
      // A purchase begins with fixed rent alone. Its second lot is taken to be let again by the hour.
      const lots = backing.lots.map((lot, place) =>
        place === 0 ? lot : { ...lot, lease: { ...lot.lease!, pricing: "Metered" as const } },
      );
      const withUse = (assets: bigint | null) =>
        findCommittedTerm(
          leasesAhead(pledges, lots, () => assets),
          cover,
        );
      const commitment = withUse(null);
      const { way, endAt, monthlyAssets } = commitment.largest!;
      expect([way.kind, way.at < endAt]).to.deep.equal(["whole", true]);
      expect(commitment).to.include({ untilAt: endAt, isShort: false, usedAssets: null, partBps: null });
      expect(stop("Leaving").feeAssets).to.equal(String(way.cutAssets));
      expect(withUse(monthlyAssets! / 4n)).to.include({ untilAt: endAt, partBps: 8000 });
      expect(withUse(2n * monthlyAssets!)).to.include({ untilAt: null, isShort: true });
    });

    it("gives a holder its part of a tranche's loss, and a visitor that of 1,000 tokens", async () => {
      for (const kind of ["pool", "yen"] as const) {
        const { facility, outcomes } = await read(kind);
        const thousand = 1000n * 10n ** BigInt(facility.assetDecimalCount);
        for (const of of facility.classes.slice(0, -1)) {
          const result = resultsOf(facility, of, outcomes).Downturn!;
          const [whole, example] = [stakeOf(facility, of, BigInt(of.totalShares))!, stakeOf(facility, of, 0n)!];
          expect([whole.assets, example.assets]).to.deep.equal([BigInt(of.owedAssets), thousand]);
          expect(whole.lostIn(result)).to.equal(result.lossBps === 10_000 ? whole.assets : result.unpaidAssets);
          expect(example.lostIn(result)).to.be.closeTo(
            (thousand * BigInt(result.lossBps)) / 10_000n,
            thousand / 10_000n,
          );
          const token = thousand / 1000n;
          expect(example.shownLossIn(result) % token).to.equal(0n);
          expect(example.shownLossIn(result)).to.be.closeTo(example.lostIn(result), token / 2n);
          expect(example.partOf(BigInt(of.owedAssets))).to.be.closeTo(thousand, token / 100n);
        }
      }
    });

    it("lets a holder lose no more at an exit than it is then owed", async () => {
      const { facility, outcomes, stop } = await read("pool");
      const of = facility.classes[1]!;
      const [stake, result] = [stakeOf(facility, of, 0n)!, resultsOf(facility, of, outcomes).Leaving!];
      const thenAssets = stake.partOf(BigInt(stop("Leaving").classOwedAssets[1]!));
      expect([result.lossBps, thenAssets < stake.assets]).to.deep.equal([10_000, true]);
      expect(stake.shownLossIn(result, thenAssets)).to.equal(thenAssets);
    });

    it("knows no sale without the scenarios, and no lot's value on older contracts", async () => {
      const { pledges } = await read("pool");
      const older = backingOf({
        ...pledges,
        facility: { ...pledges.facility, isOlder: true },
        lotValues: [],
        outcomes: undefined,
      });
      expect(older).to.include({ saleAssets: null, bookAssets: null, totalAssets: BigInt(pledges.value.exitAssets) });
      expect(older.lots.map(({ exitAssets }) => exitAssets)).to.deep.equal([null, null]);
      expect(older.rentAssets + older.hardwareAssets).to.equal(BigInt(pledges.value.parts.lotExitAssets));
    });
  });

  describe("as the months pass", () => {
    inWorld(false);

    it("has no committed rent and no exit in a default, whose sale comes after 90 days", async () => {
      const [defaulted, [leaseId]] = [five.facilityOf("default"), five.deals.default.leaseIds];
      for (const month of [2, 3]) {
        await payRent(month, month === 2 ? ["loan", "pool", "default"] : ["loan", "pool"]);
        if (month === 3) await send(five.leases().settle(leaseId!, 1));
        await goTo(dayAt(month, 20));
        for (const kind of ["loan", "pool", "default"] as const) await send(five.facilityOf(kind).distribute());
      }
      await goTo(dayAt(3, 27));
      await send(five.leases().declareDefault(leaseId!, 1));
      await send(defaulted.declareInterestDefault(0));
      const { outcomes, backing, commitment, cover, stop } = await read("default");
      expect(commitment).to.include({ largest: undefined, untilAt: null, isShort: true, fixedAssets: 0n });
      expect(backing, "without an appraisal").to.include({ totalAssets: null, otherAssets: null });
      expect(backing.lots[0]!.lease!.state).to.equal("Defaulted");
      expect(outcomes.stops!.map(({ scenario }) => scenario)).to.deep.equal(["Default", "Downturn"]);
      expect(stop("Default").sale).to.deep.equal({
        soldAt: String(BigInt(outcomes.asOfAt) + SALE_SEC),
        assets: String(backing.saleAssets),
        isForced: true,
      });
      // Without other rent or cash, only the interest and fees until the sale lie between the chart's gap and the loss.
      const { gapAssets, debtAssets } = cover[0]!;
      expect(BigInt(stop("Default").seniorLossAssets) - gapAssets).to.be.within(debtAssets / 40n, debtAssets / 25n);
    });

    it("lists the invoices of one lease", async () => {
      const leaseId = String(five.deals.pool.leaseIds[1]);
      const { items } = await get<Page<Receivable>>("pool", `/invoices?lease=${leaseId}`);
      expect(items.map((one) => one.leaseId)).to.deep.equal([leaseId, leaseId]);
    });

    it("foretells what the contracts pay after a loan's lessee leaves, and after a pool's lessee stops paying", async () => {
      const told = { loan: (await read("loan")).stop("Leaving"), pool: (await read("pool")).stop("Default") };
      const { earlyExit } = await get<FacilityPool>("loan", "/pool");
      expect(told.loan.classOwedAssets).to.deep.equal([earlyExit!.owedAssets]);
      const [leaseId] = five.deals.loan.leaseIds;
      const runs = (["loan", "pool"] as const).map((kind) => ({ kind, soldAt: Infinity, isOver: false }));
      const { provider, cast } = five.world;
      const agent = five.as(cast.admin);
      const data = INTERFACES.facility.encodeFunctionData("accelerate");
      const mayAccelerate = async (to: string) => {
        const chain = { contracts: agent, ethCall: (params: unknown[]) => provider.send("eth_call", params) };
        return (await tryAgentCall(chain, { proposer: cast.admin.address, to, data })).kind === "Passes";
      };

      for (let month = 4; runs.some(({ isOver }) => !isOver); month++) {
        expect(month).to.be.below(24);
        if (month === 6) {
          await goTo(EXIT_AT - 60);
          await send(five.leases().terminate(leaseId!));
          expect(String((await five.leases().receivable(leaseId!, 5)).assets)).to.equal(told.loan.feeAssets);
        }
        if (month <= 6) await payRent(month, ["loan"]);
        if (month === 6) await five.payAll(leaseId!, 5);
        const dueAt = dayAt(month, 20);
        const open = runs.filter(({ isOver }) => !isOver);
        const accelerated = new Set<Kind>();
        for (const { kind } of open)
          if (await mayAccelerate(five.deals[kind].address)) {
            await send(agent.authority.schedule(five.deals[kind].address, data, dueAt - DAY_SEC));
            accelerated.add(kind);
          }
        // A minute later each month, so that an auction of 30 days has ended.
        await goTo(dueAt - DAY_SEC + 60 * month);
        for (const run of open) {
          const facility = five.facilityOf(run.kind);
          // As the scenarios assume, enforcement counts from a payment date.
          if (accelerated.has(run.kind)) {
            await send(agent.facility(five.deals[run.kind].address).accelerate());
            run.soldAt = dueAt + Number(SALE_SEC);
          }
          for (const declare of [facility.declareInterestDefault, facility.declareMaturityDefault])
            if (
              await declare.staticCall(0).then(
                () => true,
                () => false,
              )
            ) {
              await send(declare(0));
              run.soldAt = dueAt + Number(SALE_SEC);
            }
          run.isOver = run.soldAt <= dueAt;
          // Three auctions bring the price below the debt, so that all of it goes to the senior tranches.
          for (const lotId of five.deals[run.kind].lotIds)
            if (run.soldAt <= dayAt(month + 3, 20) && !run.isOver) await send(facility.startAuction(lotId));
            else if (run.isOver) await send(facility.buy(lotId, MaxUint256));
        }
        await goTo(dueAt);
        for (const { kind } of open) await send(five.facilityOf(kind).distribute());
        for (const { kind, soldAt } of open.filter(({ isOver }) => isOver)) {
          const facility = five.facilityOf(kind);
          const { sale, classLossAssets, seniorLossAssets } = told[kind];
          const prices = (await facility.queryFilter(facility.filters.LotSold())).map(({ args }) => args.priceAssets);
          const owed = await Promise.all(classLossAssets.map((_, index) => facility.owedAssets(index)));
          expect(sale, kind).to.include({ soldAt: String(soldAt), isForced: true });
          // An auction does not end at exactly the assumed bid, and each token less is a token more of loss.
          expect(sum([...owed, ...prices]), kind).to.be.closeTo(BigInt(seniorLossAssets) + BigInt(sale!.assets), USD);
        }
      }
    });
  });

  describe("while all rent is paid", () => {
    inWorld(false);

    it("foretells what the contracts pay the first tranche on each date", async () => {
      const kinds = ["loan", "pool", "yen"] as const;
      await payRent(2, kinds);
      const told = await Promise.all(kinds.map(async (kind) => (await read(kind)).outcomes.seniorPayments!.Base));
      for (const month of [2, 3, 4]) {
        if (month > 2) await payRent(month, kinds);
        await goTo(dayAt(month, 20));
        for (const [place, kind] of kinds.entries()) {
          await send(five.facilityOf(kind).distribute());
          const { interestPaidAssets, principalPaidAssets } = (await read(kind)).facility.classes[0]!;
          const dates = told[place]!.filter(({ dueAt }) => Number(dueAt) <= dayAt(month, 20));
          const toldAssets = sum(dates.map(({ assets }) => BigInt(assets)));
          expect(toldAssets, kind)
            .to.be.above(0n)
            .and.equal(BigInt(interestPaidAssets) + BigInt(principalPaidAssets));
        }
      }
    });
  });

  describe("once a lessee may leave on any day", () => {
    inWorld(false, 1);

    it("gives the warning and the scenario the same debt for an exit in the middle of a month", async () => {
      const kinds = ["loan", "pool", "yen"] as const;
      await payRent(2, kinds);
      for (const kind of kinds) {
        const { stopAt, classOwedAssets } = (await read(kind)).stop("Leaving");
        const { earlyExit } = await get<FacilityPool>(kind, "/pool");
        expect(Number(stopAt)).to.be.within(dayAt(2, 6), dayAt(2, 7));
        expect(earlyExit, kind).to.include({ exitAt: stopAt, owedAssets: String(sum(classOwedAssets.map(BigInt))) });
      }
    });
  });
});
