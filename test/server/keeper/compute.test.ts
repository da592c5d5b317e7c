import { expect } from "chai";
import { id, type Wallet } from "ethers";

import { startKeeper } from "../../../server/keeper/keeper.ts";
import { rightName, seriesName } from "../../../server/protocol/compute/book.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import {
  FREE,
  LEASED,
  PAYMENT_AT,
  RENT,
  USD,
  hour,
  outage,
  startMarket,
  type MarketStage,
} from "../../worlds/market.ts";
import { isValuing } from "../../worlds/valuing.ts";

const epochBefore = (index: number) => hour(index) / 3600 - 1;

describe("the keeper in the compute market", function () {
  let s: MarketStage;
  let restore: () => Promise<void>;
  before(async () => {
    s = await startMarket();
    restore = await s.mark();
  });
  afterEach(() => restore());
  after(() => s.stop());

  const gainOf = async (wallet: Wallet, act: () => Promise<unknown>) => {
    const before = await s.coinOf(wallet).balanceOf(wallet);
    await act();
    return (await s.coinOf(wallet).balanceOf(wallet)) - before;
  };
  const order = (seriesId: bigint, changed: object = {}) => ({
    seriesId,
    gpuCount: 1,
    hourCount: 2,
    maxPriceAssets: 3n * USD,
    expiresAt: hour(5),
    isAllOrNone: false,
    ...changed,
  });

  it("clears an auction when it closes, and counts what rated buyers won", async () => {
    const seriesId = await s.issue({ forward: { gpuCount: 6, closesAt: hour(-24) } });
    const name = seriesName(seriesId);
    await send(s.marketOf(s.bob).bid(seriesId, 3, 3n * USD));
    const turn = s.keeper();
    expect((await turn(hour(-25))).did).to.deep.equal([]);
    expect((await s.keeper({ isDryRun: true })(hour(-24))).did).to.deep.equal([`clear auction of series ${name}`]);
    expect((await turn()).did).to.deep.equal([`clear auction of series ${name}`]);
    expect(await s.contracts.compute!.balanceOf(s.bob, seriesId)).to.equal(3n * 48n);
    expect((await turn(hour(-20))).did).to.deep.equal([]);
  });

  it("returns the bids of an auction that was taken back, and pays nothing for one without bids", async () => {
    const forward = { gpuCount: 4, closesAt: hour(-24) };
    const ids = [await s.issue({ forward, gpuCount: 4 }), await s.issue({ forward, gpuCount: 4, firstDeviceIndex: 4 })];
    await send(s.marketOf(s.bob).bid(ids[0]!, 1, 3n * USD));
    for (const seriesId of ids) await send(s.marketOf(s.cast.operator).reclaim(seriesId, hour(0)));
    const gain = await gainOf(s.bob, async () =>
      expect((await s.keeper()()).did).to.deep.equal([`clear auction of series ${seriesName(ids[0]!)}`]),
    );
    expect(gain).to.equal(48n * 3n * USD);
  });

  it("fills the orders that the price and the free GPUs allow, and closes those that expire", async () => {
    const seriesId = await s.issue();
    const orders = [{ gpuCount: 5 }, { gpuCount: 4, isAllOrNone: true }, { maxPriceAssets: USD }, { gpuCount: 4 }];
    for (const changed of orders) await send(s.marketOf(s.bob).placeOrder(order(seriesId, changed), "key"));
    const turn = s.keeper();
    expect((await turn(hour(-2))).did, "the next hour is not in the window").to.deep.equal([]);
    expect(await turn(hour(-1))).to.deep.equal({ did: ["fill order 1", "fill order 4"], waits: [] });
    expect((await s.contracts.compute!.orderOf(4)).openGpuCount).to.equal(1n);
    expect((await turn()).did).to.deep.equal([]);
    expect((await turn(hour(1))).did).to.deep.equal(["fill order 2", "fill order 4"]);
    expect(
      await gainOf(s.bob, async () => expect((await turn(hour(5))).did).to.deep.equal(["close order 3"])),
    ).to.equal(2n * USD);
  });

  it("says why an order that the price allows is not filled", async () => {
    const seriesId = await s.issue();
    await send(s.marketOf(s.bob).placeOrder(order(seriesId), ""));
    await s.reach(hour(0) - 60);
    await send(
      s.marketOf(s.cast.operator).setFloor(seriesId, { minAssets: USD, centsPerMWh: Array<number>(24).fill(0) }),
    );
    const turn = s.keeper();
    const waiting = await turn(hour(0));
    expect(waiting.did).to.deep.equal([]);
    expect(waiting.waits.join()).to.match(/^fill order 1: the market lets the keeper do this from 2026-01-01 /);
    expect(await turn(), "it rests").to.deep.equal(waiting);
    expect((await turn(hour(1))).did).to.deep.equal(["fill order 1"]);
  });

  it("records once an hour at most that a series may not sell, or may again", async () => {
    const seriesId = await s.issue({ lotId: FREE });
    const repriced = [`reprice series ${seriesName(seriesId)}`];
    const { registry } = s.as(s.cast.auditor);
    await send(registry.revokeAttestation(FREE, 2));
    const turn = s.keeper();
    expect((await turn(hour(-2))).did, "no step is near").to.deep.equal([]);
    expect((await turn(hour(-1))).did).to.deep.equal(repriced);
    const [{ identityRoot, siteId }, changeCount] = [await registry.lot(FREE), await registry.changeCount(FREE)];
    await send(registry.attestSeen(FREE, 3, hour(24 * 365), id("again"), { identityRoot, siteId, changeCount }));
    expect((await turn()).did).to.deep.equal([]);
    expect((await turn(hour(0))).did).to.deep.equal(repriced);
    expect((await turn(hour(1))).did).to.deep.equal([]);
  });

  it("pays a stopped allocation the hours that its seller had taken back", async () => {
    const seriesId = await s.issue();
    await send(s.marketOf(s.bob).allocate(await s.buy(s.bob, seriesId, 0, 10, 1), 1, "key"));
    await send(s.marketOf(s.cast.operator).reclaim(seriesId, hour(6)));
    await send(s.marketOf(s.bob).stop(1, true));
    const turn = s.keeper();
    const gain = await gainOf(s.bob, async () => expect((await turn()).did).to.deep.equal(["refund allocation 1"]));
    expect(gain).to.equal(8n * USD);
    expect(await turn()).to.deep.equal({ did: [], waits: [] });
  });

  it("names the devices of an allocation in the hour before it, whatever its access key is", async () => {
    const rightId = await s.buy(s.bob, await s.issue(), 3, 6, 2);
    const { to, data } = await s.marketOf(s.bob).allocate.populateTransaction(rightId, 2, "????");
    const notUtf8 = data.replace("3f3f3f3f", "ff00c0fe");
    await send(s.bob.connect(s.provider).sendTransaction({ to, data: notUtf8 }));
    const turn = s.keeper();
    expect((await turn(hour(1))).did).to.deep.equal([]);
    expect((await turn(hour(2))).did).to.deep.equal(["assign allocation 1"]);
    expect((await turn()).did).to.deep.equal([]);
  });

  it("pays no gas for dust, and only so much a day for the rest, the most valuable first", async () => {
    const seriesId = await s.issue({ lotId: FREE }, 1n);
    for (const maxPriceAssets of [1n, USD / 100n, USD / 2n, USD, USD / 4n])
      await send(s.marketOf(s.bob).placeOrder(order(seriesId, { maxPriceAssets, expiresAt: hour(-50) }), ""));
    const turn = s.keeper({ dayErrandCount: 2 });
    const { did, waits } = await turn(hour(-50));
    expect(did).to.deep.equal(["close order 4", "close order 3"]);
    expect(waits).to.have.length(1);
    expect(waits[0]).to.match(/^close order 5: the keeper has paid for as many .* goes on at 2025-12-30 00:00 UTC/);
    expect(await turn(hour(-48))).to.deep.equal({ did: ["close order 5"], waits: [] });
  });

  it("voids a series whose swapped board is not attested when the registry's grace ends", async () => {
    const seriesId = await s.issue({ lotId: FREE, fromAt: hour(96), untilAt: hour(96 + 240) });
    await s.buy(s.bob, seriesId, 96, 98, 1);
    await send(s.as(s.cast.operator).registry.swapDevices(FREE, id("one new board")));
    const turn = s.keeper();
    expect((await turn()).did).to.deep.equal([]);
    const voided = `void series ${seriesName(seriesId)}`;
    expect((await turn(hour(-60 + 13 * 24))).did).not.to.include(voided);
    expect((await turn(hour(-59 + 14 * 24))).did).to.include(voided);
  });

  it("leaves the auditor a week to restore an attestation that it has withdrawn", async () => {
    const seriesId = await s.issue({ lotId: FREE, fromAt: hour(96), untilAt: hour(96 + 240) });
    await s.buy(s.bob, seriesId, 96, 98, 1);
    await send(s.as(s.cast.auditor).registry.revokeAttestation(FREE, 2));
    const turn = s.keeper();
    expect((await turn()).did).to.deep.equal([]);
    expect((await turn(hour(-59 + 7 * 24))).did).to.include(`void series ${seriesName(seriesId)}`);
  });

  it("pays out the premium of a resale once its hours are over", async () => {
    const seriesId = await s.issue({ lotId: FREE, forward: { gpuCount: 1, closesAt: hour(-48) } });
    await send(s.marketOf(s.alice).bid(seriesId, 1, 2n * USD));
    const turn = s.keeper();
    await turn(hour(-48));
    await send(s.marketOf(s.alice).list(seriesId, 1, 3n * USD));
    await send(s.marketOf(s.bob).buyListed(1, 1, 3n * USD));
    expect((await turn()).did).to.deep.equal([]);
    await send(s.marketOf(s.cast.operator).reclaim(seriesId, hour(0)));
    expect((await turn()).did).to.include("refund premium 1");
    expect(await turn()).to.deep.equal({ did: [], waits: [] });
  });

  it("voids the series of a retired lot at once, and pays its refunds in the same turn", async () => {
    const seriesId = await s.issue({ lotId: FREE });
    const rightId = await s.buy(s.bob, seriesId, 0, 10, 1);
    await send(s.as(s.cast.operator).registry.retireLot(FREE));
    const gain = await gainOf(s.bob, async () =>
      expect((await s.keeper()()).did).to.deep.equal([
        `void series ${seriesName(seriesId)}`,
        `refund right ${rightName(rightId)} of ${s.bob.address}`,
      ]),
    );
    expect(gain).to.equal(20n * USD);
  });

  it("goes on if a stranger's contract holds the lien of a lot and refuses everything", async () => {
    const { operator, saver: holder } = s.cast;
    const half = { lotId: FREE, gpuCount: 4 };
    const auctionOf = (closesAt: number) => ({ ...half, forward: { gpuCount: 1, closesAt } });
    const [soldId, openId] = [
      await s.issue(auctionOf(hour(-50))),
      await s.issue({ ...auctionOf(hour(-3)), firstDeviceIndex: 4 }),
    ];
    await send(s.marketOf(s.bob).bid(soldId, 1, 2n * USD));
    for (const seriesId of [soldId, await s.issue()]) await send(s.marketOf(s.bob).placeOrder(order(seriesId), ""));
    await s.keeper()(hour(-50));
    await send(s.as(operator).registry.offerLien(FREE, holder));
    await send(s.as(holder).registry.takeLien(FREE));
    await s.provider.send("anvil_setCode", [holder.address, "0x60206000fd"]); // reverts with a word of zeros
    expect(await s.keeper()(hour(-1))).to.deep.equal({
      did: [`reprice series ${seriesName(soldId)}`, `clear auction of series ${seriesName(openId)}`, "fill order 2"],
      waits: [],
    });
  });

  it("starts again from the first event when the chain has changed", async () => {
    const seriesId = await s.issue();
    const turn = s.keeper();
    const issued = await s.mark();
    await send(s.marketOf(s.bob).placeOrder(order(seriesId, { maxPriceAssets: USD }), ""));
    await turn();
    await issued();
    await send(s.marketOf(s.alice).placeOrder(order(seriesId), ""));
    expect((await turn(hour(0))).did).to.deep.equal(["fill order 1"]);
  });

  it("leaves the market alone if the deployment does not have it", async () => {
    await s.issue({ forward: { gpuCount: 6, closesAt: hour(-24) } });
    await s.reach(hour(-24));
    const { compute: _, maintenance: __, ...addresses } = s.deployment.addresses;
    const contracts = contractsAt(addresses, s.cast.keeper.connect(s.provider));
    const { actions } = await startKeeper(contracts, { ...s.deployment, addresses }).run(BigInt(hour(-24)));
    expect(actions.filter((action) => !isValuing(action))).to.deep.equal([]);
  });

  describe("after two metered days", () => {
    let name: string;
    let [hit, whole] = [0n, 0n];
    let start: typeof restore;
    // The pledged lot has half its GPUs down in hour 30, and the leased lot all of them in its announced hour 10.
    before(async () => {
      const seriesId = await s.issue();
      name = `series ${seriesName(seriesId)}`;
      await s.issue({ lotId: FREE });
      [hit, whole] = [await s.buy(s.bob, seriesId, 30, 32, 8), await s.buy(s.alice, seriesId, 4, 6, 1)];
      await send(s.as(s.cast.lessees[0]!).maintenance!.agree(1, 10));
      await send(s.as(s.cast.operator).maintenance!.announce(1, 0, hour(10), hour(11), 0));
      const [payer, own] = [s.as(s.bob).power!, s.as(s.cast.operator).power!];
      const limits = { minEvidenceClass: 3, toleranceBps: 0, utcOffsetSec: 0, capAssetsPerMWh: 100n * USD };
      await send(payer.open({ siteId: 1, kind: 2, ...limits }, "mining"));
      await send(own.join(1));
      await send(s.coinOf(s.bob).approve(payer, USD));
      // The second commitment could earn less than a tenth of a token.
      for (const [place, wantedWh] of [5_000, 999].entries()) {
        const hours = { fromAt: hour(40 + place), untilAt: hour(41 + place) };
        await send(payer.announce({ programmeId: 1, ...hours, wantedWh, assetsPerMWh: 100n * USD }, ""));
        await send(own.commit(place + 1, FREE, wantedWh));
      }
      await s.fix(-4, 2n * USD);
      await s.report(48, outage(2n, { 30: 4n }), outage(LEASED, { 10: 0n }));
      [start, restore] = [restore, await s.mark()];
    });
    after(async () => await (restore = start)());

    it("settles a whole day from its midnights, and says what the next one waits for", async () => {
      const turn = s.keeper();
      const { did, waits } = await turn(hour(49));
      expect(did.filter((text) => !text.endsWith("which has nothing sold"))).to.deep.equal([
        `record lot 2, epoch ${epochBefore(24)}`,
        `settle ${name}, day 2026-01-01`,
        `collect ${s.facility}`,
        "update the feed of 3 lots from 1 to 3, for 2026-01-01",
      ]);
      expect(did).to.have.length(5);
      expect(waits).to.include(
        `${name}, day 2026-01-02: the report of hour ${epochBefore(48)} can still be challenged; it is final at 2026-01-04 00:01 UTC`,
      );
      expect(await turn()).to.deep.equal({ did: [], waits });
      expect(await s.contracts.compute!.balanceOf(s.alice, whole), "it is owed nothing").to.equal(2n);
    });

    it("records the edges of a day with an outage, waits for its index, and pays the refund", async () => {
      const turn = s.keeper();
      const { did, waits } = await turn(hour(73));
      expect(did).to.include.members([30, 32].map((index) => `record lot 2, epoch ${epochBefore(index)}`));
      expect(waits).to.have.length(1);
      expect(waits[0]).to.match(/day 2026-01-02: its refunds need the compute rate .* from 2026-01-06 00:00 UTC$/);
      await s.fix(1, 25n * (USD / 10n));
      const gain = await gainOf(s.bob, async () =>
        expect((await turn()).did).to.deep.equal([
          `settle ${name}, day 2026-01-02`,
          `refund right ${rightName(hit)} of ${s.bob.address}`,
          `collect ${s.facility}`,
        ]),
      );
      expect(gain).to.equal(8n * USD); // four GPU-hours at their price
      expect(await turn()).to.deep.equal({ did: [], waits: [] });
    });

    it("settles a power commitment once its meters are Final, also if its lot has lost its evidence, but no dust", async () => {
      const ofPower = (lines: string[]) => lines.filter((text) => /power|record lot 3/.test(text));
      const turn = s.keeper();
      expect(ofPower((await turn(hour(49))).waits)).to.deep.equal([
        `power commitment 1: the report of hour ${epochBefore(41)} can still be challenged; it is final at 2026-01-03 17:01 UTC`,
      ]);
      await send(s.as(s.cast.auditor).registry.revokeAttestation(FREE, 3));
      expect(ofPower((await turn(hour(68))).did)).to.deep.equal([
        ...[41, 40].map((index) => `record lot 3, epoch ${epochBefore(index)}`),
        "settle power commitment 1",
      ]);
      expect(await s.contracts.leases.collectableAssets(s.cast.operator, s.terms.asset)).to.equal(168_000n);
      expect(ofPower((await turn(hour(70))).did)).to.deep.equal([]);
    });

    it("records the ends of a lease's maintenance, which then costs the lot no credit", async () => {
      const { did } = await s.keeper()(hour(73));
      expect(did.slice(0, 4)).to.deep.equal([
        ...[48, 10, 11].map((index) => `record lot 1, epoch ${epochBefore(index)}`),
        "settle lease 1, period 0",
      ]);
      const { leases } = s.contracts;
      expect((await leases.queryFilter(leases.filters.Invoiced()))[0]!.args.statement.dueAssets).to.equal(RENT);
    });
  });

  it("settles a power commitment that is dust if the baseline of another waits for it", async () => {
    const [payer, own] = [s.as(s.bob).power!, s.as(s.cast.operator).power!];
    const limits = { minEvidenceClass: 3, toleranceBps: 0, utcOffsetSec: 0, capAssetsPerMWh: 100n * USD };
    await send(payer.open({ siteId: 1, kind: 0, ...limits }, ""));
    await send(own.join(1));
    await send(s.coinOf(s.bob).approve(payer, USD));
    for (const [place, wantedWh] of [1, 5_000].entries()) {
      const hours = { fromAt: hour(5 + 24 * place), untilAt: hour(6 + 24 * place) };
      await send(payer.announce({ programmeId: 1, ...hours, wantedWh, assetsPerMWh: 100n * USD }, ""));
      await send(own.commit(place + 1, FREE, wantedWh));
    }
    await s.report(33);
    const turn = s.keeper();
    const did = [...(await turn(hour(58))).did, ...(await turn()).did];
    expect(did.filter((text) => text.includes("power"))).to.deep.equal(
      [1, 2].map((id) => `settle power commitment ${id}`),
    );
  });

  it("says that a payment date waits for a series' day, and for which report", async () => {
    const seriesId = await s.issue();
    await s.buy(s.bob, seriesId, 4, 6, 1);
    await send(s.as(s.cast.lessees[0]!).leases.terminate(1));
    await s.report(1);
    const { waits } = await s.keeper()(PAYMENT_AT);
    expect(waits).to.deep.equal([
      `payment 0 of ${s.facility}: series ${seriesName(seriesId)}, day 2026-01-01: the report of hour ${epochBefore(24)} is not on the chain yet`,
    ]);
  });
});
