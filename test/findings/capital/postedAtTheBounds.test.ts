import { expect } from "chai";
import { MaxUint256 } from "ethers";

import { accepted } from "../../contracts/dealFileWorld.ts";
import { held, shipped, template } from "./capitalWorld.ts";
import { show } from "./lendingWorld.ts";

// All of tranche A is posted, and secures a loan of 45 % that its income repays.

const sized = (gpus: number, cost: string, rentPerGpuHour: string, principal: string) => {
  const file = template();
  const lot = file.lots[0]!;
  const lots = [{ ...lot, gpus, cost, lease: { ...lot.lease, rentPerGpuHour } }];
  return { ...file, lots, classes: [{ ...file.classes[0]!, principal }] };
};
const YEN = { currency: { code: "JPY", decimals: 18, perDollar: "150" }, calendar: "Tokyo" };
const DEALS: Record<string, [file: object, monthCount: number]> = {
  "one GPU for seven years": [{ ...sized(1, "39,000", "2.40", "25,000"), termMonths: 84 }, 84],
  "20 billion dollars": [sized(512_000, "20bn", "2.40", "13bn"), 36],
  "79 billion yen, the most that a tranche holds": [{ ...sized(20_000, "117bn", "380", "79bn"), ...YEN }, 36],
  "h200-japan": [shipped("h200-japan"), 48],
};

describe("Posted shares at the bounds of size and time", function () {
  this.timeout(3_600_000);
  for (const [name, [file, monthCount]] of Object.entries(DEALS))
    it(name, async () => {
      const w = await held(file, 1);
      const { markets, token, facility, asset, alice, erin } = w;
      const { market } = w;
      await asset.mint(w.lessees[0]!, 10n ** 12n * w.one);
      const [shares, claimAssets] = [await token.totalSupply(), await facility.claimAssets(0)];
      await markets.connect(erin).supply(market, claimAssets, 0, erin, "0x");
      await markets.connect(alice).supplyCollateral(market, shares, alice, "0x");
      await markets.connect(alice).borrow(market, (claimAssets * 45n) / 100n, 0, alice, alice);
      await w.showAlive();
      await markets.settleLoan(market, alice);
      let leastBps = 10_000n;
      for (let month = 1; month < monthCount; month++) {
        await w.months(1);
        await markets.repayFromIncome(market, alice);
        await accepted(markets.connect(alice).claimIncome(market, alice, alice));
        const bps = (await facility.claimAssets(0)) === 0n ? leastBps : await w.coverBps(0);
        if (bps < leastBps) leastBps = bps;
      }
      await markets.connect(alice).withdrawCollateral(market, shares, alice, alice);
      await markets.connect(erin).withdraw(market, 0, claimAssets * 10n ** 6n, erin, erin);
      show({ leastBps, state: await w.state(), leftUnits: await asset.balanceOf(markets) });
      expect(await facility.claimAssets(0)).to.equal(0n);
      expect(await asset.balanceOf(markets)).to.be.below(w.one / 1_000n);
      expect(await asset.balanceOf(facility)).to.equal(await facility.ledgerAssets());
      await facility.startAuction(4);
      await asset.mint(w.dave, 10n ** 12n * w.one);
      await facility.connect(w.dave).buy(4, MaxUint256);
      await facility.close();
    });
});
