import { expect } from "chai";
import { HOUR } from "../../contracts/capitalStage.ts";
import { template } from "./capitalWorld.ts";
import { GUARDED, lending, show, type World } from "./lendingWorld.ts";

// Erin supplies 1,000,000 and never looks again. The last test shows a stated risk.

describe("Findings: a depositor who does not watch", function () {
  this.timeout(3_600_000);
  let w: World;
  let back: () => Promise<void>;
  before(async () => {
    w = await lending(template(), 24);
    back = await w.mark();
  });
  afterEach(() => back());

  it("is repaid from the shares' payments although nobody bids", async () => {
    const market = await w.open(GUARDED);
    await market.borrow();
    const debts: number[] = [];
    for (let month = 0; month < 11; month++) {
      await w.months(1);
      await w.outcome(w.markets.connect(w.mallory).flag(market.params, w.alice));
      debts.push(Number(((await w.markets.market(market.marketId)).totalBorrowAssets * 5n) / w.one));
    }
    show(debts, await market.result());
    expect(await market.result()).to.include({ lenders: 0, seizedPercent: 0 });
    expect(debts.at(-1)).to.be.below(100_000);
  });

  it("bears an earlier loan if she deposits after a fire, although the guardian has paused", async () => {
    const { params, marketId, part, borrow, result } = await w.open(GUARDED);
    const [alice, erin] = [w.markets.connect(w.alice), w.markets.connect(w.erin)];
    // Alice is the only lender of her own loan, which therefore costs her nothing.
    await erin.withdraw(params, part(1_000_000n), 0, w.erin, w.erin);
    await alice.supply(params, part(499_000n), 0, w.alice, "0x");
    expect(await borrow()).to.equal("ok");

    Object.assign(w.facts, { offAt: await w.time.latest(), isPaying: false });
    await w.markets.pauseBorrowing(params);
    await w.wait(3 * HOUR);
    await erin.supply(params, part(1_000_000n), 0, w.erin, "0x");
    expect(await borrow(100n)).to.equal("Market_BorrowingPaused");
    await alice.withdraw(params, 0, (await w.markets.position(marketId, w.alice)).supplyShares, w.alice, w.alice);
    for (const dayCount of [3, 9, 18]) await w.passDark(dayCount);
    const { lenders } = await result();
    show(lenders);
    expect(lenders).to.be.closeTo(371_750, 3_700);
  });
});
