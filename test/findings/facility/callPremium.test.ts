import { expect } from "chai";
import { A, enforcementWorld } from "../../contracts/enforcementWorld.ts";
import { at } from "../../contracts/facilityWorld.ts";

// Nobody may profit by buying at the value just before a call premium is paid. The premium accrues to the class over the
// year before the facility is callable, so a newcomer pays for what has accrued.

const YEAR = 365 * 86_400;

describe("Findings: the premium of a call", () => {
  it("accrues by the second over the year before the call", async () => {
    const w = await enforcementWorld();
    const { networkHelpers, unit, alice, bob, carol } = w;
    const callableAt = at("2029-02-10");
    const later = await w.created({ callableAt, raiseUntilAt: at("2027-02-20"), firstPaymentAt: at("2027-03-31") });
    for (const [i, who] of [alice, bob, carol].entries()) {
      await w.asset.connect(who).approve(later, w.ethers.MaxUint256);
      await later.connect(who).subscribe(i, w.dealSettings.classes[i]!.terms.targetAssets);
    }
    const { targetAssets, callPremiumBps } = w.dealSettings.classes[A]!.terms;
    const full = (targetAssets * BigInt(callPremiumBps)) / 10_000n;
    expect(full).to.be.above(unit);
    for (const [timeAt, part] of [
      [callableAt - YEAR, 0n],
      [callableAt - YEAR / 2, full / 2n],
      [callableAt, full],
      [callableAt + YEAR, full],
    ] as const) {
      await networkHelpers.time.increaseTo(timeAt);
      expect(await later.callPremiumAssets(A), String(timeAt)).to.be.within(part, part + 1n);
    }
  });
});
