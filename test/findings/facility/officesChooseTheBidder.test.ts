import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { domainOf } from "../../contracts/leasesStage.ts";
import { eachFrom, keeperWorld, type KeeperWorld } from "./keeperWorld.ts";

// The guarded template is in enforcement. Alice, the senior holder, bids ten days into the second auction. The
// stranger has a friend in an office, who shuts her out until governance can remove that friend. This stays a stated
// risk: both offices are trusted, and a standstill holds the price.

/** The second auction loses a fifth of the book value of day 225 in 30 days. */
const DAILY_FALL = 7_690_000 / 5 / 30;
const FIELDS = "address holder,address provider,bytes2 country,uint8 category,uint48 issuedAt,uint48 expiresAt";
const CREDENTIAL = { Credential: FIELDS.split(",").map((f) => ({ type: f.split(" ")[0]!, name: f.split(" ")[1]! })) };

describe("Finding: a KYC provider or the freezer chooses who may bid", function () {
  this.timeout(600_000);
  let w: KeeperWorld;
  let turn: () => Promise<unknown>;
  before(async () => (w = await keeperWorld()));
  eachFrom(
    () => w,
    async () => {
      await w.perform();
      await w.admit(w.stranger.address);
      await w.gate.listProvider(w.lessee, true);
      turn = await w.keeper();
      await w.enforcedOn(turn, 45, 300);
      await accepted(w.facility.startAuction(1));
      // The second auction starts at book value, and falls by a fifth.
      await w.time.increase(30 * DAY);
      await w.facility.startAuction(1);
      await w.time.increase(10 * DAY);
    },
  );

  /** The price, and what each tranche has got by the close. */
  async function sale(delayDays: number) {
    const { facility, unit } = w;
    const price = () => facility.auctionPriceAssets(1);
    let paid = await price();
    if (!(await accepted(facility.connect(w.alice).buy(1, MaxUint256)))) {
      await w.time.increase(delayDays * DAY);
      paid = await price();
      await facility.connect(w.stranger).buy(1, MaxUint256);
    }
    for (let count = 0; count < 3 && (await facility.state()) === 5n; count++) {
      await w.time.increase(190 * DAY);
      await turn();
    }
    const got = async (i: number) => Number((await facility.unclaimedAssets(await facility.classToken(i))) / unit);
    const end = { price: Number(paid / unit), senior: await got(0), equity: await got(1) };
    return end;
  }
  let fair: Awaited<ReturnType<typeof sale>>;

  it("control: the holder's bid", async () => void (fair = await sale(0)));

  it("stays a risk: a provider can end another's credential, and its removal does not restore that", async () => {
    const nowAt = await w.time.latest();
    const [holder, provider] = [w.alice.address, w.lessee.address];
    const card = { holder, provider, country: "0x5553", category: 1, issuedAt: nowAt, expiresAt: nowAt + 30 };
    const domain = { ...(await domainOf(w.leases)), name: "Rackbond Gate", verifyingContract: w.addresses.gate };
    await w.time.setNextBlockTimestamp(nowAt + 1); // the chain's clock would add the time that earlier tests took
    await w.gate.present(card, await w.lessee.signTypedData(domain, CREDENTIAL, card));
    await w.time.increase(30);
    const end = await sale(2);
    await w.gate.listProvider(w.lessee, false);
    expect(await w.gate.isVerified(w.alice)).to.equal(false);
    expect(fair.equity - end.equity).to.be.closeTo(2 * DAILY_FALL, 1_000);
  });

  it("stays a risk: a freeze of five days lowers the price by a thirtieth", async () => {
    await w.gate.freeze(w.alice, true);
    expect(fair.price - (await sale(5)).price).to.be.closeTo(5 * DAILY_FALL, 1_000);
  });

  it("a standstill holds the price meanwhile", async () => {
    await w.gate.freeze(w.alice, true);
    await w.facility.standstill(6 * DAY);
    expect((await sale(5)).price).to.be.at.least(fair.price - 100);
  });
});
