import { expect } from "chai";
import { id, type ContractTransactionResponse } from "ethers";
import { LOT_1 } from "../enforcementWorld.ts";
import { USD } from "../facilityWorld.ts";
import { MODEL } from "../reports.ts";
import { computeStage, hour, partOf, PRICE, type Stage } from "./stage.ts";

describe("ComputeMarket: rights", () => {
  let s: Stage;
  let alice: Stage["market"];
  let bob: Stage["market"];
  let seriesId: bigint;
  let rightId: bigint;
  beforeEach(async () => {
    s = await computeStage();
    [alice, bob] = [s.market.connect(s.alice), s.market.connect(s.bob)];
    seriesId = await s.issue({ firstDeviceIndex: 4, gpuCount: 4 });
    rightId = await s.buy(s.alice, seriesId, 2, 12, 3);
  });
  const lacks = (sent: Promise<unknown>) =>
    expect(sent).to.be.revertedWithCustomError(s.market, "ERC1155InsufficientBalance");
  const devicesOf = async (sent: Promise<ContractTransactionResponse>) =>
    (await s.eventsOf(sent, "DevicesAssigned")).flatMap((event) =>
      Array.from(event["deviceIndexes"] as bigint[], Number),
    );

  it("move as whole GPUs", async () => {
    await s.refuses(alice.safeTransferFrom(s.alice, s.bob, rightId, 15, "0x"), "PartOfGpu");
    await s.refuses(alice.safeBatchTransferFrom(s.alice, s.bob, [rightId, rightId], [10, 5], "0x"), "PartOfGpu");
    await alice.safeTransferFrom(s.alice, s.bob, rightId, 20, "0x");
    expect(await s.market.balanceOf(s.bob, rightId)).to.equal(20);
  });

  it("have no balance under an id without hours", async () => {
    const emptyId = partOf(rightId, 5, 5);
    await s.refuses(s.market.refundRight(s.alice, emptyId), "NothingHeld");
    await lacks(alice.allocate(emptyId, 1, "")).withArgs(s.alice, 0, 1, emptyId);
  });

  it("can be split by their holder, at an inner hour that has not begun", async () => {
    for (const index of [2, 12]) await s.refuses(alice.split(rightId, 1, hour(index)), "BadHour");
    await lacks(bob.split(rightId, 1, hour(5)));
    await s.refuses(bob.split(rightId, 0, hour(5)), "BadGpuCount");
    await alice.split(rightId, 2, hour(3));
    const ids = [rightId, partOf(rightId, 2, 3), partOf(rightId, 3, 12)];
    expect(await s.market.balanceOfBatch([s.alice, s.alice, s.alice], ids)).to.deep.equal([10n, 2n, 18n]);
    await s.reach(hour(10));
    await s.refuses(alice.split(rightId, 1, hour(10)), "BadHour");
    await alice.split(rightId, 1, hour(11));
  });

  it("are resold up to what was listed and is still held", async () => {
    await s.refuses(alice.list(rightId, 4, USD), "BadGpuCount");
    await s.refuses(alice.list(rightId, 1, 0), "PriceBelow");
    await s.refuses(alice.list(rightId, 2, PRICE + 1n), "PriceAbove").withArgs(PRICE + 1n, PRICE);
    await alice.list(rightId, 2, PRICE);
    await s.refuses(bob.buyListed(1, 1, PRICE - 1n), "PriceAbove");
    expect(await s.gainOf(s.alice, () => bob.buyListed(1, 1, PRICE))).to.equal(10n * PRICE);
    expect(await s.market.balanceOf(s.bob, rightId)).to.equal(10);
    await s.refuses(bob.buyListed(1, 2, PRICE), "BadGpuCount");
    await alice.allocate(rightId, 2, "");
    await s.refuses(bob.buyListed(1, 1, PRICE), "BadGpuCount");
    await s.refuses(bob.delist(1), "NotAllowed");
    await alice.delist(1);
    await s.refuses(bob.buyListed(1, 1, PRICE), "BadGpuCount");
  });

  it("of an auction are resold up to their refund cap", async () => {
    const wonId = await s.auction(s.alice, 1, { gpuCount: 4 });
    await s.refuses(alice.list(wonId, 1, 3n * USD + 1n), "PriceAbove").withArgs(3n * USD + 1n, 3n * USD);
    await alice.list(wonId, 1, 3n * USD);
  });

  describe("describe themselves to wallets", () => {
    const decoded = (uri: string, type: string) => {
      expect(uri.split(",")[0]).to.equal(`data:${type};base64`);
      return Buffer.from(uri.split(",")[1]!, "base64").toString();
    };
    const metadataOf = async (ofId: bigint) =>
      JSON.parse(decoded(await s.market.uri(ofId), "application/json")) as { image: string; properties: object };

    it("in JSON with a picture, and without a server", async () => {
      const { image, ...rest } = await metadataOf(rightId);
      expect(rest).to.deep.equal({
        name: "H100 SXM hours, 2027-01-04 02:00 to 2027-01-04 12:00 UTC",
        description:
          "One unit is one GPU of lot 1 for one hour. The right moves in multiples of 10, and lapses with its hours.",
        decimals: 0,
        properties: {
          seriesId: String(seriesId),
          lotId: "1",
          model: MODEL,
          country: "US",
          fromAt: hour(2),
          untilAt: hour(12),
          sale: "spot",
          priceAssets: String(PRICE),
          asset: s.terms.asset.toLowerCase(),
        },
      });
      expect(decoded(image, "image/svg+xml")).to.match(/^<svg .*>H100 SXM<.*>from 2027-01-04 02:00 UTC<.*<\/svg>$/);
      const wonId = await s.auction(s.alice, 1, { gpuCount: 4 });
      expect((await metadataOf(wonId)).properties).to.include({ sale: "auction", priceAssets: String(PRICE) });
      for (const wrongId of [1n, partOf(rightId, 5, 5), partOf(rightId, 0, 49)])
        await s.refuses(s.market.uri(wrongId), "UnknownSeries");
    });

    it("with the letters, digits and plain signs in the name of a model", async () => {
      const model = "AZ az (0-9)";
      await s.registry.addModel(model, 700);
      await s.registry.connect(s.sponsor).registerLot(1, id(model), 8, USD, 1, id("plain"));
      await s.registry.attest(3, 2, 2n ** 40n, id("report"));
      expect((await metadataOf(await s.issue({ lotId: 3n, modelId: id(model) }))).properties).to.include({ model });
    });

    it("with no markup from the name of a model", async () => {
      const model = `a"}\\<b>&'\n`;
      await s.registry.addModel(model, 700);
      await s.registry.connect(s.sponsor).registerLot(1, id(model), 8, USD, 1, id("odd"));
      await s.registry.attest(3, 2, 2n ** 40n, id("report"));
      const { image, properties } = await metadataOf(await s.issue({ lotId: 3n, modelId: id(model) }));
      expect(properties).to.include({ model: "a????b????" });
      expect(decoded(image, "image/svg+xml")).to.contain(">a????b????<");
    });
  });

  it("are not resold once their lot no longer backs them, or they were reclaimed or have begun", async () => {
    await s.seller.reclaim(seriesId, hour(12));
    await alice.list(rightId, 1, USD);
    await s.registry.revokeAttestation(LOT_1, 2);
    await s.refuses(bob.buyListed(1, 1, USD), "NotBacked");
    await s.seller.reclaim(seriesId, hour(11));
    await s.reach(hour(1));
    await s.refuses(bob.buyListed(1, 1, USD), "HoursEnded");
    await s.reach(hour(2));
    await s.refuses(bob.buyListed(1, 1, USD), "TooLate");
  });

  it("are used once, on devices that nobody else has in these hours", async () => {
    const [earlyId, lateId] = [await s.buy(s.bob, seriesId, 0, 5, 1), await s.buy(s.bob, seriesId, 5, 20, 1)];
    expect(await devicesOf(alice.allocate(rightId, 3, "key"))).to.deep.equal([]);
    await lacks(alice.allocate(rightId, 1, "key"));
    await s.refuses(alice.allocate(rightId, 0, "key"), "BadGpuCount");
    await s.refuses(bob.allocate(earlyId, 1, "k".repeat(1025)), "KeyTooLong");
    await s.refuses(s.market.assign(1), "TooEarly").withArgs(hour(1));
    await s.reach(hour(-1));
    expect(await devicesOf(bob.allocate(earlyId, 1, "key"))).to.deep.equal([4]);
    await s.reach(hour(1));
    expect(await devicesOf(s.market.assign(1))).to.deep.equal([5, 6, 7]);
    for (const allocationId of [1, 9]) await s.refuses(s.market.assign(allocationId), "AllocationNotOpen");
    await s.reach(hour(4));
    expect(await devicesOf(bob.allocate(lateId, 1, "key"))).to.deep.equal([4]);
  });

  it("are used from the next hour on if they have begun, and the rest lapses", async () => {
    await s.reach(hour(7));
    await expect(alice.allocate(rightId, 1, ""))
      .to.emit(s.market, "DevicesAssigned")
      .withArgs(1, hour(8), hour(12), [4]);
    await s.reach(hour(11));
    await s.refuses(alice.allocate(rightId, 1, ""), "TooLate");
    await s.record([0, 24]);
    await s.market.settle(seriesId, 1);
    expect(await s.supplyOf(seriesId)).to.deep.equal([192, 96, 0, 4, 0, 92]);
  });

  it("name the most devices of a series within the gas of one transaction", async () => {
    await s.registry.connect(s.sponsor).registerLot(1, id(MODEL), 5_000, USD, 1, id("large"));
    await s.registry.attest(3, 2, 2n ** 40n, id("report"));
    await s.refuses(s.issue({ lotId: 3n, gpuCount: 4_097 }), "BadDevices");
    const largeSeriesId = await s.issue({ lotId: 3n, gpuCount: 4_096 });
    const largeId = await s.buy(s.bob, largeSeriesId, 0, 1, 4_096);
    await s.seller.markDevices(largeSeriesId, 0, 1, true); // all devices are then gone through twice
    await s.reach(hour(-1));
    expect(await devicesOf(bob.allocate(largeId, 4_096, ""))).to.deep.equal([...Array(4_096).keys()]);
  });
});
