import { expect } from "chai";
import { openExchange } from "./capitalExchange.ts";
import { openMarkets } from "./capitalPlaces.ts";
import { A, capitalStage, DAY, HOUR, UNIT } from "./capitalStage.ts";

// The capital stage in a typical state: valuations are fresh, Alice was paid a loan, and Dave has posted residual shares.

export async function capitalFixture() {
  const stage = await capitalStage();
  const credit = await openMarkets(stage);
  const trade = await openExchange(stage);
  const { markets, places } = credit;
  const [senior, residual] = [places[0]!, places[1]!];
  const { alice, dave, networkHelpers, ethers } = stage;
  await stage.fixYesterday(200);
  await stage.appraise();

  await markets.connect(alice).supplyCollateral(senior.params, 100_000n * UNIT, alice, "0x");
  await markets.connect(alice).borrow(senior.params, 40_000n * UNIT, 0, alice, alice);
  await credit.showAlive(senior);
  await markets.settleLoan(senior.params, alice);
  await markets.connect(dave).supplyCollateral(residual.params, 100_000n * UNIT, dave, "0x");

  const oracleOf = async (place: (typeof places)[0]) => ethers.getContractAt("ClassPrice", place.params.oracle);
  /** The most that a position may owe at today's price. */
  const mostOf = async (place: (typeof places)[0], who: string) => {
    const { collateralShares } = await markets.position(place.id, who);
    const price = await (await oracleOf(place)).price();
    return (((collateralShares * price) / 10n ** 36n) * place.params.lltv) / 10n ** 18n;
  };
  /** Advances a day, fixes the index at `cents` a GPU-hour, and appraises both facilities. */
  const reprice = async (cents: number) => {
    await networkHelpers.time.increase(DAY);
    await stage.fixYesterday(cents);
    await stage.appraise();
  };
  /** Advances some hours and appraises both facilities again. */
  const refresh = async (hours = 1) => {
    await networkHelpers.time.increase(hours * HOUR);
    await stage.appraise();
  };
  return {
    ...stage,
    ...credit,
    ...trade,
    senior,
    residual,
    oracleOf,
    mostOf,
    reprice,
    refresh,
  };
}

export type CapitalFixture = Awaited<ReturnType<typeof capitalFixture>>;

/** Checks that without a usable valuation loans and deposits are refused, while repaying and withdrawing work. */
export async function expectClosed(w: CapitalFixture, error: string): Promise<void> {
  const { markets, senior, valuation, alice, bob, erin, deal1 } = w;
  const refused = [
    () => markets.connect(alice).borrow(senior.params, 1, 0, alice, alice),
    () => markets.connect(erin).supply(senior.params, UNIT, 0, erin, "0x"),
  ];
  for (const call of refused) await expect(call()).to.be.revertedWithCustomError(valuation, error);

  await markets.connect(alice).repay(senior.params, UNIT, 0, alice, "0x");
  await markets.connect(alice).supplyCollateral(senior.params, 1, alice, "0x");
  await markets.connect(alice).repayFromIncome(senior.params, alice);
  await markets.connect(erin).withdraw(senior.params, UNIT, 0, erin, erin);
  await markets.connect(alice).repayAndWithdraw(senior.params, UNIT, alice, alice);
  await deal1.tokens[A]!.connect(alice).transfer(bob, 1);
  const owed = (await markets.position(senior.id, alice)).borrowShares;
  await markets.connect(alice).repay(senior.params, 0, owed, alice, "0x");
  const { collateralShares } = await markets.position(senior.id, alice);
  await markets.connect(alice).withdrawCollateral(senior.params, collateralShares, alice, alice);
}
