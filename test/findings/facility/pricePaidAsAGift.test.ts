import { expect } from "chai";
import { id } from "ethers";
import { MODEL } from "../../contracts/reports.ts";
import { A, B, R, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { DAY, USD, at } from "../../contracts/facilityWorld.ts";

// Found money prepays nothing. If a sale outside enforcement set it off, the lot would leave, the debt would stay, and
// its interest would eat the money that was counted for the junior classes.

const [BIG, SMALL, BALLOON, MONTHS] = [3n, 4n, 2, 36];

async function sold(isGift: boolean) {
  const w = await enforcementWorld();
  const { registry, sponsor, leases, asset, networkHelpers, alice: buyer } = w;
  const classes = w.dealSettings.classes.map(({ terms, ...names }) => ({
    ...names,
    terms: terms.kind === 0 ? { ...terms, principalKind: BALLOON, balloonAssets: 0n, termMonthCount: MONTHS } : terms,
  }));
  const settings = { ...w.dealSettings, classes, raiseUntilAt: at("2027-01-10") };
  const address = await w.facilities.create.staticCall(settings);
  await w.facilities.create(settings);
  const facility = (w.facility = await w.subscribed(await w.ethers.getContractAt("Facility", address)));
  await facility.startFunding();
  for (const [lotId, cost] of [
    [BIG, 1_240_000n * USD],
    [SMALL, 10_000n * USD],
  ] as const) {
    await registry.connect(sponsor).registerLot(1, id(MODEL), 8, cost, 1, id(`root ${lotId}`));
    await registry.attest(lotId, 3, 2n ** 40n, id("report"));
    await registry.connect(sponsor).offerLien(lotId, facility);
    await facility.connect(sponsor).draw(lotId, (cost * 8n) / 10n);
  }
  await facility.connect(sponsor).startPerforming();
  await w.deposit(40_000n * USD); // pays the interest until the sale
  const lease = await openLease(w, buyer, { lotId: BIG, periodCount: 1, baseRentAssets: USD });
  await settle(w, lease, 0n);
  await networkHelpers.time.increase(DAY);
  await leases.declareDefault(lease, 0);
  await facility.declareVacant(BIG, lease);
  await networkHelpers.time.increase(60 * DAY);
  while ((await facility.nextPaymentAt()) <= BigInt(await networkHelpers.time.latest())) await facility.distribute();

  await asset.mint(buyer, 2_000_000n * USD);
  if (isGift) {
    const lacking = 1_000_000n * USD - (await facility.collectionsAssets());
    await asset.connect(buyer).transfer(facility, lacking - USD);
    await facility.sync();
  }
  await facility.startAuction(BIG);
  await facility.connect(buyer).buy(BIG, 2_000_000n * USD);
  while ((await facility.paymentCount()) < MONTHS) await w.runDate(facility);
  const left = await Promise.all([A, B, R].map(async (i) => (await facility.outstandingAssets(i)) / USD));
  return left;
}

describe("Finding: a lot's price that was paid as a gift freed the lot and repaid nobody", () => {
  it("repays all classes if the price is paid", async () => expect(await sold(false)).to.deep.equal([0n, 0n, 0n]));
  it("repays them too if their claim is given to the facility first", async () =>
    expect(await sold(true)).to.deep.equal([0n, 0n, 0n]));
});
