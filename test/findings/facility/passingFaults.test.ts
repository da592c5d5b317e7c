import { expect } from "chai";
import { TEMPLATE, accepted, dealWorld, shipped } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";

describe("Findings: a passing fault changed a deal for good", () => {
  it("performs again after one rent was paid an hour late", async () => {
    const w = await dealWorld(shipped("xai-2026"));
    await w.punctual(0, 3);
    await w.anHourLate(3);
    expect(await w.state()).to.equal("CashTrap");
    await w.punctual(4, 9);
    expect([await w.state(), await w.facility.trappedAssets()]).to.deep.equal(["Performing", 0n]);
  });

  it("does not enforce a second class whose instalments repaid the first", async () => {
    const [lot, senior] = [TEMPLATE.lots[0], TEMPLATE.classes[0]];
    const w = await dealWorld({
      ...TEMPLATE,
      termMonths: 60,
      lots: [{ ...lot, lease: { lessee: "Lessee", rent: "220,000" } }],
      classes: [
        { ...senior, principal: "5,000,000" },
        { ...senior, name: "B", principal: "1,500,000" },
      ],
    });
    await w.abroadOnPaper(0);
    await w.punctual(5, 36);
    expect([await w.state(), await w.facility.owedAssets(1)]).to.deep.equal(["EarlyAmortisation", 0n]);
  });

  it("performs again, without damages, after a standstill in which the token refused four rents", async () => {
    const w = await dealWorld(TEMPLATE);
    await w.punctual(0, 3);
    await w.facility.standstill(180 * DAY);
    await w.asset.setBlacklisted(w.leases, true);
    for (let month = 3; month < 7; month++) {
      await w.invoice(month);
      expect(await accepted(w.pay(month))).to.equal(false);
      await w.time.increase(15 * DAY).then(w.keep);
      expect(await accepted(w.leases.declareDefault(1, 3))).to.equal(false);
    }
    await w.asset.setBlacklisted(w.leases, false);
    for (let month = 3; month < 7; month++) await w.pay(month);
    await w.punctual(7, 11);
    expect([await w.state(), await w.leases.arrearsAssets(1)]).to.deep.equal(["Performing", 0n]);
  });
});
