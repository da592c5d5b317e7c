import { expect } from "chai";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { PURCHASE, keptWorld } from "./coreWorld.ts";

// Each case marks the limit of a protective rule, for the party that a wider or a narrower rule would harm.

describe("Findings: the limits of three rules", () => {
  let w: Awaited<ReturnType<typeof keptWorld>>;
  beforeEach(async () => (w = await keptWorld(PURCHASE)));

  it("lets no lender enforce for a cured breach while all rent is paid", async () => {
    await w.abroadOnPaper(0);
    expect([await w.state(), await w.facility.breachCount()]).to.deep.equal(["EarlyAmortisation", 0n]);
    expect(await accepted(w.facility.connect(w.alice).declareMaturityDefault(0))).to.equal(false);
  });

  it("has the keeper leave a lot alone whose next lease pays well", async () => {
    await w.punctual(0, 36);
    const startAt = (Math.floor((await w.time.latest()) / DAY) + 1) * DAY;
    await w.open({ ...w.termsOf(0, w.facility.target as string), startAt: String(startAt) });
    await w.leases.connect(w.lessee).prepay(2, 3_000_000n * w.unit);
    await w.pass(120, 30);
    expect(await accepted(w.facility.auctionPriceAssets(1)), "the lot is offered").to.equal(false);
  });

  it("ends no lease for a fifth of one rent, but for a fifth of two", async () => {
    const outcomes = [];
    for (const month of [0, 1]) {
      await w.invoice(month);
      await w.leases.connect(w.lessee).pay(1, month, ((await w.leases.receivable(1, month)).assets * 4n) / 5n);
      await w.time.increase(31 * DAY);
      outcomes.push(await accepted(w.leases.declareDefault.staticCall(1, 0)));
    }
    expect(outcomes).to.deep.equal([false, true]);
  });
});
