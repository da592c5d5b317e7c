import { expect } from "chai";
import { id } from "ethers";
import { LLTV_WAD } from "../../../server/deploy/parameters.ts";
import { DAY } from "../../contracts/capitalStage.ts";
import { loan, template } from "./capitalWorld.ts";
import { expectAbout, GUARDED, lending, type World } from "./lendingWorld.ts";

// The histories of agreedEvidence.test.ts and blocklistedPrice.test.ts, with the valuation and the prices of 0.9.0.

const OLDER = { isOlder: true };
const lapse = async (w: World) => w.registry.renew(4, 2, (await w.time.latest()) + DAY, id("report"));
const renew = (w: World) => w.registry.renew(4, 2, 2n ** 40n, id("report")).then(w.appraise);

describe("Findings: up to 0.9.0, evidence below the deal's class only lowers a price", function () {
  this.timeout(3_600_000);

  it("lets an operator take 390,535 from a borrower after a default, or 82,241 from the depositors", async () => {
    const w = await lending(template(), 10, OLDER);
    const back = await w.mark();
    const play = async (allCents: number[]) => {
      await w.lowerIndex(allCents);
      const market = await w.open({ ...GUARDED, isLone: true });
      expect(await market.borrow()).to.equal("ok");
      await w.fail();
      await lapse(w);
      w.facts.offAt = (await w.today()) + DAY / 4;
      await w.passDark(5);
      await w.liquidateAll([market]);
      await renew(w);
      const result = await market.result();
      await back();
      return result;
    };
    const [flat, fallen] = [await play([]), await play([170, 145])];
    expect(flat.lenders).to.equal(0);
    expectAbout(flat.borrower, 390_535);
    expectAbout(fallen.lenders, 82_241);
  });

  it("liquidates sound loans when evidence expires under an unrated lessee", async () => {
    const lot = loan().lots[0]!;
    const w = await lending({ ...loan(), lots: [{ ...lot, lease: { ...lot.lease, unrated: true } }] }, 12, OLDER);
    await lapse(w);
    const [high, low] = [await w.open({ lltvWad: LLTV_WAD }), await w.open(GUARDED)];
    expect([await high.borrow(750_000n), await low.borrow()]).to.deep.equal(["ok", "ok"]);
    await w.wait(DAY);
    await w.liquidateAll([high, low]);
    await renew(w);
    expectAbout((await high.result()).lenders, 51_725);
    expectAbout((await low.result()).borrower, 213_450);
  });
});

describe("Findings: up to 0.9.0, a blocklisting leaves a tranche its price", function () {
  this.timeout(3_600_000);

  it("lends 499,000 on frozen cash, whether the facility or the leases are listed", async () => {
    const w = await lending(template(), 1, OLDER);
    for (const account of [w.facility, w.leases]) {
      const market = await w.open(GUARDED);
      await w.asset.setBlacklisted(account, true);
      expect(await market.borrow()).to.equal("ok");
      expect((await market.result()).lent).to.equal(499_000);
      await w.asset.setBlacklisted(account, false);
    }
  });
});
