import { expect } from "chai";
import { MaxUint256, id } from "ethers";

import { replay, type FacilityEvent } from "../../../server/model/replay.ts";
import type { Facility, Summary } from "../../../server/schemas/api.ts";
import type { CurvePoint, ForwardPoint, SpotPrice } from "../../../server/schemas/compute/curves.ts";
import type * as holdings from "../../../server/schemas/compute/holdings.ts";
import type { IncomeMonth } from "../../../server/schemas/compute/income.ts";
import type { Match } from "../../../server/schemas/compute/match.ts";
import type { Series, SeriesDay, SeriesHour } from "../../../server/schemas/compute/series.ts";
import type { NextPayment } from "../../../server/schemas/facilities.ts";
import type { MonthlyReport } from "../../../server/schemas/reports.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import { marketFundsOf } from "../../../server/readmodel/compute/funds.ts";
import { viewsOf } from "../../../server/readmodel/views.ts";
import type { Signer } from "../../contracts/capitalValues.ts";
import {
  ALL,
  AUCTIONED,
  BOND,
  PRICE,
  PRICING,
  computeStage,
  floorOf,
  hour,
  partOf,
  type Stage,
} from "../../contracts/compute/stage.ts";
import { LOT_1, LOT_2, RENT, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { DAY, FIRST_PAYMENT_AT, USD } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";
import { serve, type Served } from "./served.ts";

const OF_MODEL = `model=${encodeURIComponent(MODEL)}`;
const usd = (amount: number) => String(Math.round(amount * 1e6));
const at = (index: number) => String(hour(index));
const priced = (startAssets: bigint) => ({ pricing: { ...PRICING, startAssets } });

describe("the compute market in the API", function () {
  let s: Stage;
  let api: Served;
  before(async () => (api = await serve()));
  beforeEach(async () => (s = await computeStage()));
  after(() => api.stop());

  const seriesAt = (seriesId: bigint) => api.get<Series>(`/v1/compute/series/${seriesId}`);
  const own = <T>(account: Signer, name: string) =>
    api.list<T>(`/v1/compute/accounts/${account.address}/${name}`, account);
  const order = (buyer: Signer, seriesId: bigint, gpuCount: number, maxPriceAssets: bigint, key = "") =>
    s.market
      .connect(buyer)
      .placeOrder({ seriesId, gpuCount, hourCount: 2, maxPriceAssets, expiresAt: hour(10), isAllOrNone: false }, key);
  /** What the events say that the market owes is what it has. */
  const expectFunded = async () => {
    await api.ask("/v1/compute/series");
    const { hours, sellerBonds, bids, kept } = await viewsOf(api.store)(marketFundsOf);
    expect(hours + sellerBonds + bids + kept).to.equal(await s.asset.balanceOf(s.market));
    return { hours, sellerBonds, bids };
  };

  describe("a series", () => {
    it("has its terms, supply, funds, floor, price and maintenance", async () => {
      const seriesId = await s.issue(
        {},
        floorOf(1n, () => 10_000),
      );
      await s.buy(s.alice, seriesId, 0, 5, 3);
      await s.seller.announce(seriesId, hour(30), hour(32), 4);
      const series = await seriesAt(seriesId);
      const { gpuHourWh } = await s.market.statusOf(seriesId);
      expect(series).to.deep.include({
        state: "Selling",
        lotId: "1",
        seller: s.sponsor.address,
        endAt: at(48),
        spot: { hourAt: at(0), priceAssets: usd(2), freeGpuCount: 5 },
        supply: { issuedUnits: 384, freeUnits: 369, heldUnits: 15, usedUnits: 0, retiredUnits: 0, lapsedUnits: 0 },
        auction: null,
        maintenance: [{ fromAt: at(30), untilAt: at(32), reason: "Cooling" }],
      });
      expect(series.grade).to.include({ modelName: MODEL, country: "US", interconnect: "InfiniBand" });
      expect(series.floor.dayAssets).to.equal(String(gpuHourWh * 100n));
      expect(series.funds).to.include({
        escrowAssets: usd(30),
        lockedAssets: "0",
        bondAssets: String(BOND),
        sellableAssets: null,
      });
      expect(await api.list("/v1/compute/series")).to.deep.equal([series]);
    });

    it("has the floor of the index once its lot is pledged, and says why it does not sell", async () => {
      const seriesId = await s.issue();
      await s.fix(-5, 6n * USD);
      await s.perform();
      const series = await seriesAt(seriesId);
      expect([series.floor.dayAssets, series.spot?.priceAssets]).to.deep.equal([usd(3), usd(3)]);
      await s.fix(-6, 16n * USD);
      expect(await seriesAt(seriesId)).to.include({ state: "Suspended", suspendedBy: "Compute_FloorAboveCap" });
    });

    it("is filtered and paged, and leaves the open ones when its hours are taken back", async () => {
      const ids = [
        await s.issue(),
        await s.issue({ lotId: LOT_2 }),
        await s.issue({ fromAt: hour(240), untilAt: hour(264) }),
      ];
      const found = async (query: string) =>
        (await api.list<Series>(`/v1/compute/series?${query}`)).map(({ seriesId }) => ids.indexOf(BigInt(seriesId)));
      expect(await found(`${OF_MODEL}&lotId=1`)).to.deep.equal([2, 0]);
      expect(await found(`seller=${s.alice.address}`)).to.deep.equal([]);
      const { next } = await api.get<{ next: string }>("/v1/compute/series?limit=1");
      expect(await found(`before=${next}`)).to.deep.equal([1, 0]);
      expect((await seriesAt(ids[2]!)).state).to.equal("Upcoming");
      await s.seller.reclaim(ids[1]!, hour(0));
      expect([await found("isOpen=true"), await found("isOpen=false")]).to.deep.equal([[2, 0], [1]]);
      expect(await api.problem("/v1/compute/series/7/days")).to.deep.equal([404, "Series_Unknown"]);
    });

    it("shows who would win its auction, and then who did, also in the forward curve", async () => {
      const seriesId = await s.issue(AUCTIONED);
      await s.market.connect(s.alice).bid(seriesId, 4, PRICE);
      await s.market.connect(s.bob).bid(seriesId, 3, 3n * USD);
      await s.market.connect(s.carol).bid(seriesId, 1, PRICE);
      const curve = () => api.list<ForwardPoint>(`/v1/compute/forwards?${OF_MODEL}`);
      const open = (await seriesAt(seriesId)).auction!;
      expect(open.bids.map(({ gpuCount, wonGpuCount }) => [gpuCount, wonGpuCount])).to.deep.equal([
        [3, 3],
        [4, 3],
        [1, 0],
      ]);
      expect((await curve())[0]).to.include({ bidGpuCount: 6, bidAssets: usd(2), clearedAssets: null });
      expect((await expectFunded()).bids).to.equal(48n * 19n * USD);

      await s.reach(hour(-24));
      await s.market.clear(seriesId);
      expect((await seriesAt(seriesId)).auction).to.deep.equal({ ...open, isOpen: false });
      expect((await curve())[0]).to.include({ fromAt: at(0), soldGpuCount: 6, clearedAssets: usd(2), bidAssets: null });
      expect((await own<holdings.OwnBid>(s.alice, "bids"))[0]).to.include({ state: "Won", wonGpuCount: 3 });
      expect((await own<holdings.OwnBid>(s.carol, "bids"))[0]).to.include({ state: "Lost" });
      expect((await own<holdings.HeldRight>(s.bob, "rights"))[0]).to.include({ gpuCount: 3, priceAssets: usd(2) });
      expect(await expectFunded()).to.deep.equal({ hours: 576n * USD, sellerBonds: BOND, bids: 0n });
      const [first] = await api.list<SeriesHour>(`/v1/compute/series/${seriesId}/hours`);
      expect(first).to.include({ soldGpuCount: 6, freeGpuCount: 2 });
    });
  });

  describe("an account", () => {
    const readPayments = (account: Signer) => own<holdings.HoursPayment>(account, "payments");
    const readOpenings = () =>
      Promise.all(
        [s.alice, s.bob, s.carol].map(async (account) => {
          const paid = (await readPayments(account)).map(({ assets }) => BigInt(assets));
          return (await s.asset.balanceOf(account)) - sum(paid);
        }),
      );
    // Whatever a test does, the payments explain each change of the buyers' wallets.
    let openings: bigint[];
    beforeEach(async () => (openings = await readOpenings()));
    afterEach(async () => expect(await readOpenings()).to.deep.equal(openings));

    it("has a payment for a resale that was taken, and one for its premium", async () => {
      const seriesId = await s.auction(s.alice, 4);
      await s.market.connect(s.alice).list(seriesId, 2, 3n * USD);
      await s.market.connect(s.bob).buyListed(1, 1, 3n * USD);
      const [sale, earlier] = await readPayments(s.alice);
      expect(sale).to.include({ kind: "Resold", assets: usd(96), heldAssets: usd(48), gpuCount: 1, untilAt: at(48) });
      expect(await readPayments(s.bob)).to.containSubset([{ kind: "BoughtResale", assets: usd(-144) }]);
      const url = `/v1/compute/accounts/${s.alice.address}/payments`;
      expect((await api.list(`${url}?before=${sale!.eventId}`, s.alice))[0]).to.deep.equal(earlier);
      expect(await readPayments(s.sponsor)).to.containSubset([{ kind: "BondPosted", assets: String(-BOND) }]);

      await s.fix(0, 2n * USD);
      await s.record([0, 24, 48]);
      await s.market.settle(seriesId, 2);
      await s.market.settlePremium(1);
      expect((await readPayments(s.alice))[0]).to.include({ kind: "PremiumPaid", assets: usd(48) });
    });

    it("has the rights that the contract says, after a split, a transfer, a batch and a resale", async () => {
      const seriesId = await s.issue();
      const rightId = await s.buy(s.alice, seriesId, 0, 10, 4);
      const [early, late] = [partOf(rightId, 0, 4), partOf(rightId, 4, 10)];
      const alice = s.market.connect(s.alice);
      await alice.split(rightId, 3, hour(4));
      await alice.safeBatchTransferFrom(s.alice, s.bob, [early, late], [4, 12], "0x");
      await alice.safeTransferFrom(s.alice, s.alice, early, 4, "0x");
      await alice.list(early, 2, PRICE);
      await s.market.connect(s.carol).buyListed(1, 1, 3n * USD);
      const held = async (account: Signer) =>
        (await own<holdings.HeldRight>(account, "rights")).map((one) => [one.fromAt, one.untilAt, one.gpuCount]);
      expect(await held(s.alice)).to.deep.equal([
        [at(4), at(10), 1],
        [at(0), at(4), 1],
        [at(0), at(10), 1],
      ]);
      expect(await held(s.bob)).to.deep.equal([
        [at(4), at(10), 2],
        [at(0), at(4), 1],
      ]);
      const url = `/v1/compute/accounts/${s.bob.address}/rights`;
      const { next } = await api.get<{ next: string }>(`${url}?limit=1`, s.bob);
      expect(await api.list(`${url}?before=${next}`, s.bob)).to.have.length(1);
      expect([await api.problem(url), await api.problem(url, s.alice)]).to.deep.equal([
        [401, "Viewer_Unknown"],
        [403, "Viewer_NotAllowed"],
      ]);
    });

    it("has a listing only while it can be bought, and its premium", async () => {
      const seriesId = await s.auction(s.alice, 4);
      const rightId = seriesId;
      const alice = s.market.connect(s.alice);
      const listed = async (query = "") =>
        (await api.list<holdings.Listing>(`/v1/compute/listings${query}`)).map((one) => [one.listingId, one.gpuCount]);
      await alice.list(rightId, 4, 3n * USD);
      await alice.list(rightId, 1, PRICE);
      await s.market.connect(s.bob).buyListed(1, 1, 3n * USD);
      expect(await listed(`?seriesId=${seriesId}`)).to.deep.equal([
        ["2", 1],
        ["1", 2],
      ]);
      const premiums = (await api.list<holdings.Listing>("/v1/compute/listings")).map((one) => one.premiumAssets);
      expect(premiums).to.deep.equal(["0", usd(1)]);
      await alice.delist(2);
      await alice.allocate(rightId, 1, "");
      expect(await listed()).to.deep.equal([["1", 2]]);
      await alice.allocate(rightId, 2, "");
      expect([await listed(), await listed(`?seller=${s.alice.address}`)]).to.deep.equal([[], []]);
      await s.reach(hour(0));
      expect(await listed(`?seller=${s.alice.address}`)).to.deep.equal([]);
    });

    it("follows its allocation from the key to the refund; the seller sees the key, others do not", async () => {
      const seriesId = await s.issue({ firstDeviceIndex: 2, gpuCount: 6 });
      const rightId = await s.buy(s.alice, seriesId, 1, 5, 2);
      await s.market.connect(s.alice).allocate(rightId, 2, "ssh-ed25519 AAAA");
      const allocation = async () => (await own<holdings.Allocation>(s.alice, "allocations"))[0]!;
      expect(await allocation()).to.deep.include({ state: "Ahead", deviceIndexes: [], accessKey: "ssh-ed25519 AAAA" });
      const keyFor = async (viewer?: Signer) =>
        (await api.list<holdings.Allocation>(`/v1/compute/series/${seriesId}/allocations`, viewer))[0]!.accessKey;
      expect([await keyFor(), await keyFor(s.bob), await keyFor(s.sponsor)]).to.deep.equal([
        null,
        null,
        "ssh-ed25519 AAAA",
      ]);
      await s.reach(hour(0));
      await s.market.assign(1);
      await s.reach(hour(1));
      expect(await allocation()).to.deep.include({ state: "Begun", deviceIndexes: [2, 3] });

      await s.fix(0, 2_500_000n);
      await s.record([0, 1, 2, 3, 4, 5, 24], {
        1: { down: ALL },
        2: { down: ALL },
        3: { down: ALL },
        4: { down: ALL / 2 },
      });
      expect((await allocation()).state).to.equal("Over");
      await s.market.settle(seriesId, 1);
      const refund = { paidAssets: usd(12), indexAssets: "0", penaltyAssets: "0" };
      const settled = { state: "Settled", settledUnits: 8, missedGpuSec: "21600", refund };
      expect(await allocation()).to.deep.include({ ...settled, isRefunded: false });
      await expectFunded();
      await s.market.refundAllocation(1);
      expect(await allocation()).to.deep.include({ ...settled, isRefunded: true });
      expect((await own<holdings.PaidRefund>(s.alice, "refunds"))[0]).to.deep.include({ allocationId: "1", refund });
      expect((await expectFunded()).sellerBonds).to.equal(BOND);
      expect((await api.list<SeriesDay>(`/v1/compute/series/${seriesId}/days`))[0]).to.include({
        dayAt: at(0),
        soldUnits: 8,
        spotAssets: usd(4),
        refundAssets: usd(12),
        undeliveredGpuSec: "21600",
        isPenalised: true,
      });
    });

    it("sees its orders filled, closed and expired, and the open ones are the demand", async () => {
      const seriesId = await s.issue();
      await s.issue({ lotId: LOT_2, ...priced(3n * USD) });
      await s.buy(s.bob, seriesId, 0, 2, 5);
      await order(s.alice, seriesId, 4, 4n * USD, "key of the order");
      await order(s.alice, seriesId, 2, USD);
      await order(s.alice, seriesId, 1, USD);
      await s.market.connect(s.alice).closeOrder(3);
      const points = await api.list<CurvePoint>(`/v1/compute/curves?${OF_MODEL}&hourAt=${hour(0)}`);
      expect(points.map((one) => [one.priceAssets, one.supplyGpuCount, one.demandGpuCount])).to.deep.equal([
        [usd(1), 0, 6],
        [usd(2), 3, 4],
        [usd(3), 11, 4],
        [usd(4), 11, 4],
      ]);
      await s.market.fillOrder(1);
      const orders = async () =>
        (await own<holdings.StandingOrder>(s.alice, "orders")).map((one) => [
          one.state,
          one.filledGpuCount,
          one.heldAssets,
        ]);
      expect(await orders()).to.deep.equal([
        ["Closed", 0, "0"],
        ["Open", 0, usd(4)],
        ["Open", 3, usd(8)],
      ]);
      expect((await expectFunded()).bids).to.equal(12n * USD);
      expect((await own<holdings.Allocation>(s.alice, "allocations"))[0]!.accessKey).to.equal("key of the order");
      await s.reach(hour(10));
      expect((await orders())[1]).to.deep.equal(["Expired", 0, usd(4)]);
    });
  });

  describe("the history of prices", () => {
    it("weights purchases by their hours, and pages over the time without any", async () => {
      const seriesId = await s.issue({ pricing: { ...PRICING, stepBps: 500 } });
      const other = await s.issue({ lotId: LOT_2, ...priced(4n * USD) });
      await s.reach(hour(-30));
      await s.buy(s.alice, seriesId, 0, 1, 3);
      await s.buy(s.alice, other, 0, 1, 1);
      await s.reach(hour(1));
      await s.buy(s.alice, seriesId, 2, 4, 1);
      const url = `/v1/compute/prices?${OF_MODEL}&limit=5`;
      const { postedAssets } = await s.market.statusOf(seriesId);
      const { items, next } = await api.get<{ items: SpotPrice[]; next: string }>(url);
      expect(items.map((one) => [one.fromAt, one.meanAssets])).to.deep.equal([[at(1), String(postedAssets)]]);
      const mixed = {
        purchaseCount: 2,
        soldUnits: "4",
        meanAssets: usd(2.5),
        lowestAssets: usd(2),
        highestAssets: usd(4),
      };
      expect(await api.get(`${url}&before=${next}`)).to.deep.equal({
        items: [{ fromAt: at(-30), ...mixed }],
        next: null,
      });
      expect(await api.list(`${url}&step=day`)).to.have.length(2);
      const hours = await api.list<SeriesHour>(`/v1/compute/series/${seriesId}/hours`);
      expect(hours.slice(0, 3).map((one) => [one.soldGpuCount, one.postedAssets])).to.deep.equal([
        [3, null],
        [0, String(postedAssets)],
        [1, null],
      ]);
    });
  });

  describe("a match", () => {
    const matched = (query: string) => api.get<Match>(`/v1/compute/match?${OF_MODEL}&fromAt=${hour(0)}&${query}`);
    const expectBought = async ({ purchases, totalAssets }: Match) =>
      expect(await s.gainOf(s.bob, () => s.market.connect(s.bob).buy(purchases))).to.equal(-BigInt(totalAssets));

    it("is bought for its total, to the unit, where power prices and sales limit it", async () => {
      // The first series is the cheaper, but its power is dear from 04:00.
      const floor = floorOf(1n, (hourOfDay) => (hourOfDay < 4 ? 1_000 : 400_003));
      const cheap = await s.issue(priced(USD), floor);
      await s.issue({ lotId: LOT_2 });
      await s.buy(s.alice, cheap, 1, 2, 6);
      const found = await matched("gpuCount=6&hourCount=6");
      expect(found).to.include({ isMatched: true, isOptimal: true, method: "solver", totalAssets: usd(22 + 14 * 2) });
      await expectBought(found);
    });

    it("runs over the edge between two series, unless no job may move", async () => {
      await s.issue({ untilAt: hour(24) });
      await s.issue({ fromAt: hour(24) });
      expect(await matched("gpuCount=8&hourCount=30&isUnbroken=true")).to.include({
        isMatched: false,
        isOptimal: true,
      });
      const found = await matched("gpuCount=8&hourCount=30");
      expect(found.purchases.map(({ untilAt }) => untilAt)).to.deep.equal([at(24), at(30)]);
      await expectBought(found);
      expect(await matched("gpuCount=1&hourCount=31")).to.include({ isMatched: false, mostGpuCount: 0 });
    });

    it("keeps to region, interconnect, evidence, price, efficiency and one site", async () => {
      await s.issue();
      const sponsor = s.registry.connect(s.sponsor);
      await sponsor.registerSite("0x4649", id("FI"));
      await sponsor.registerLot(2, id(MODEL), 8, USD, 1, id("third"));
      await s.registry.attest(3, 3, 2n ** 40n, id("report"));
      const finnish = await s.issue({
        lotId: 3n,
        country: "0x4649",
        interconnect: 0,
        minEvidenceClass: 3,
        ...priced(USD),
      });
      const total = async (query: string) => (await matched(`hourCount=1&${query}`)).totalAssets;
      const perMWh = 1_000_000n / (await s.market.statusOf(finnish)).gpuHourWh;
      const totals = {
        "gpuCount=9": 10,
        "gpuCount=9&isOneSite=true": 0,
        "gpuCount=1&countries=US,CA": 2,
        "gpuCount=1&minInterconnect=RoCE": 2,
        "gpuCount=1&minInterconnect=NVLink": 0,
        "gpuCount=9&minEvidenceClass=3": 0,
        "gpuCount=8&maxPriceAssets=1999999": 8,
        "gpuCount=9&maxPriceAssets=1999999": 0,
        [`gpuCount=1&minGpuHoursPerMWh=${perMWh}`]: 1,
        [`gpuCount=1&minGpuHoursPerMWh=${perMWh + 1n}`]: 0,
      };
      for (const [query, amount] of Object.entries(totals)) expect(await total(query), query).to.equal(usd(amount));
      await sponsor.swapDevices(3, id("other"));
      expect(await total("gpuCount=1")).to.equal(usd(2));
    });

    it("refuses hours that are not sold on the spot, and an unknown model", async () => {
      const url = `/v1/compute/match?${OF_MODEL}&gpuCount=1`;
      for (const hours of ["169", `1&fromAt=${hour(0) + 1}`, `1&fromAt=${hour(-96)}`, `1&fromAt=${2n ** 63n - 1n}`])
        expect(await api.problem(`${url}&hourCount=${hours}`), hours).to.deep.equal([422, "Match_BadHours"]);
      expect(await api.get(`${url}&hourCount=168`)).to.include({ isMatched: false, seriesCount: 0 });
      expect(await api.problem("/v1/compute/match?model=Z80&gpuCount=1&hourCount=1")).to.deep.equal([
        404,
        "Model_Unknown",
      ]);
    });
  });

  describe("a facility whose lots earn beside rent", () => {
    /** Income of lot 1, as the power programmes remit it. */
    const remit = async (category: number, assets: bigint) => {
      const power = await s.ethers.getImpersonatedSigner(await s.power.getAddress());
      await s.networkHelpers.setBalance(power.address, 10n ** 18n);
      await s.asset.mint(power, assets);
      await s.asset.connect(power).approve(s.leases, MaxUint256);
      await s.leases.connect(power).remit(LOT_1, s.asset, category, assets, hour(0));
    };

    it("has each in its category, and its cash, report and replay hold", async () => {
      const address = await s.facility.getAddress();
      await remit(4, 100n * USD); // before the pledge, so it is the operator's
      await s.perform();
      const seriesId = await s.issue(AUCTIONED);
      const leaseId = await openLease(s, s.carol, { lotId: LOT_2, relatedParty: true });
      await s.market.connect(s.alice).bid(seriesId, 1, PRICE);
      await s.reach(hour(-24));
      await s.market.clear(seriesId);
      await s.buy(s.bob, seriesId, 0, 5, 1);
      await s.record([0, 24, 48]);
      for (const category of [2, 3, 4]) await remit(category, BigInt(category) * USD);

      await s.reach(FIRST_PAYMENT_AT);
      const next = () => api.get<NextPayment>(`/v1/facilities/${address}/next-payment`);
      expect((await next()).wait).to.include({ kind: "HoursNotSettled", untilAt: String(FIRST_PAYMENT_AT + 11 * DAY) });
      await s.market.settle(seriesId, 2);
      const balanced = async () => {
        const { received, ...parts } = (await api.get<Summary>("/v1/summary")).cash;
        expect(Object.values(parts).reduce((sum, assets) => sum + BigInt(assets), 0n)).to.equal(BigInt(received));
        return received;
      };
      expect([await balanced(), (await next()).wait]).to.deep.equal([usd(115), null]);
      await s.facility.distribute();
      expect(await balanced()).to.equal(usd(115));
      const report = await api.get<MonthlyReport>(`/v1/facilities/${address}/reports/2027-01`);
      expect(report.cash).to.include({ rentAssets: usd(115), otherAssets: "0" });
      const events = await api.list<FacilityEvent>(`/v1/facilities/${address}/events?limit=200`);
      expect(replay(events)).to.include({ differenceCount: 0 }).and.to.have.property("dates").with.length(1);

      await settle(s, leaseId, 0n);
      await s.leases.connect(s.carol).pay(leaseId, 0, RENT);
      const amounts = async (url: string) =>
        (await api.list<IncomeMonth>(url)).map(({ month, asset: _, ...sums }) => [month, ...Object.values(sums)]);
      const rent = Number(RENT / USD);
      const february = ["2027-02", ...[rent, 0, 0, 0, 0, 0, rent].map(usd)];
      const january = ["2027-01", ...[0, 10, 96, 2, 3, 4, 115].map(usd)];
      expect(await amounts(`/v1/facilities/${address}/income`)).to.deep.equal([february, january]);
      expect(await amounts("/v1/lots/2/income")).to.deep.equal([february]);
      expect(await amounts("/v1/lots/1/income")).to.deep.equal([
        january,
        ["2026-12", ...[0, 0, 0, 0, 0, 100, 100].map(usd)],
      ]);
      const { totalAssets, relatedAssets } = await s.leases.revenueAssets(address, s.asset);
      expect((await api.get<Facility>(`/v1/facilities/${address}`)).relatedPartyBps).to.equal(
        Number((relatedAssets * 10_000n + totalAssets - 1n) / totalAssets),
      );
    });
  });

  it("has empty lists in a deployment without the market, and refuses to match", async () => {
    const older = await serve(true);
    try {
      await s.issue();
      for (const path of ["series?", "listings?", "prices?", "curves?", "forwards?"])
        expect(await older.list(`/v1/compute/${path}${path === "listings?" ? "" : OF_MODEL}`), path).to.deep.equal([]);
      const url = `/v1/compute/match?${OF_MODEL}&gpuCount=1&hourCount=1`;
      expect(await older.problem(url)).to.deep.equal([422, "Deployment_NoContract"]);
    } finally {
      await older.stop();
    }
  });
});
