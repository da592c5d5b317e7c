import { expect } from "chai";
import { deployIndebted, ethers, idOf, networkHelpers, pass, payIncome, usd, WAD } from "../marketsWorld.ts";

type World = Awaited<ReturnType<typeof deployBusy>>;

/** The borrower was paid a loan. The stranger's is held and can be paid. The holder has no debt. All have income. */
async function deployBusy() {
  const world = await deployIndebted();
  const { markets, params, stranger, holder, oracle } = world;
  for (const account of [stranger, holder])
    await markets.connect(account).supplyCollateral(params, usd(1000), account, "0x");
  await markets.connect(stranger).borrow(params, usd(300), 0, stranger, stranger);
  await oracle.setAlive(await networkHelpers.time.latest());
  await payIncome(world, usd(1));
  return world;
}

interface Verb {
  call: (world: World) => Promise<unknown>;
  needsPrice?: true;
  isLending?: true;
  /** It leaves the market's totals alone. */
  skipsInterest?: true;
}

const VERBS: Record<string, Verb> = {
  "supply beside debt": {
    call: ({ markets, params, lender }) => markets.connect(lender).supply(params, 1, 0, lender, "0x"),
    needsPrice: true,
  },
  withdraw: { call: ({ markets, params, lender }) => markets.connect(lender).withdraw(params, 1, 0, lender, lender) },
  borrow: {
    call: ({ markets, params, borrower }) => markets.connect(borrower).borrow(params, 1, 0, borrower, borrower),
    needsPrice: true,
    isLending: true,
  },
  settleLoan: {
    call: ({ markets, params, stranger }) => markets.settleLoan(params, stranger),
    needsPrice: true,
    isLending: true,
  },
  repay: { call: ({ markets, params, borrower }) => markets.connect(borrower).repay(params, 1, 0, borrower, "0x") },
  supplyCollateral: {
    call: ({ markets, params, stranger }) => markets.connect(stranger).supplyCollateral(params, 1, stranger, "0x"),
    skipsInterest: true,
  },
  withdrawCollateral: {
    call: ({ markets, params, holder }) => markets.connect(holder).withdrawCollateral(params, 1, holder, holder),
    skipsInterest: true,
  },
  repayAndWithdraw: {
    call: ({ markets, params, borrower }) => markets.connect(borrower).repayAndWithdraw(params, 1, borrower, borrower),
  },
  claimIncome: { call: ({ markets, params, holder }) => markets.connect(holder).claimIncome(params, holder, holder) },
  repayFromIncome: { call: ({ markets, params, borrower }) => markets.repayFromIncome(params, borrower) },
  recover: {
    call: async ({ markets, params, share, borrower, holder }) => {
      await share.setSuccessor(borrower, holder);
      await markets.connect(holder).recover(params, borrower);
    },
  },
  accrueInterest: { call: ({ markets, params }) => markets.accrueInterest(params) },
};

const STATES = {
  sound: { isPaused: false, hasPrice: true },
  paused: { isPaused: true, hasPrice: true },
  "without a price": { isPaused: false, hasPrice: false },
};

describe("Markets: what works when", () => {
  for (const [state, { isPaused, hasPrice }] of Object.entries(STATES)) {
    describe(`while the market is ${state}`, () => {
      for (const [title, { call, needsPrice = false, isLending = false, skipsInterest }] of Object.entries(VERBS)) {
        const isRefused = (isPaused && isLending) || (!hasPrice && needsPrice);
        it(`${title} ${isRefused ? "is refused" : "works"}`, async () => {
          const world = await networkHelpers.loadFixture(deployBusy);
          const { markets, params, id, oracle } = world;
          if (isPaused) await markets.pauseBorrowing(params);
          if (!hasPrice) await oracle.set(0, false);
          await pass(100n);
          if (isPaused && isLending)
            await expect(call(world)).to.be.revertedWithCustomError(markets, "Market_BorrowingPaused").withArgs(id);
          else if (isRefused) await expect(call(world)).to.be.revertedWithCustomError(oracle, "MockPrice_None");
          else await call(world);
          if (!isRefused && !skipsInterest)
            expect((await markets.market(id)).lastUpdateAt).to.equal(await networkHelpers.time.latest());
        });
      }
    });
  }

  it("a price must be between 1 and 2^192", async () => {
    const world = await networkHelpers.loadFixture(deployBusy);
    const { markets, id, oracle } = world;
    for (const price of [0n, 2n ** 192n + 1n, ethers.MaxUint256]) {
      await oracle.set(price, true);
      for (const { call } of Object.values(VERBS).filter(({ needsPrice }) => needsPrice))
        await expect(call(world)).to.be.revertedWithCustomError(markets, "Market_BadPrice").withArgs(id, price);
    }
    for (const price of [1n, 2n ** 192n]) {
      await oracle.set(price, true);
      await VERBS["supply beside debt"]!.call(world);
    }
    await VERBS["borrow"]!.call(world);
  });

  it("a deposit needs a price beside a single share of debt, and none without", async () => {
    const { markets, params, id, oracle, lender, borrower } = await networkHelpers.loadFixture(deployIndebted);
    const own = markets.connect(lender);
    await oracle.set(0, false);
    await own.repay(params, 0, (await markets.position(id, borrower)).borrowShares - 1n, borrower, "0x");
    await expect(own.supply(params, 1, 0, lender, "0x")).to.be.revertedWithCustomError(oracle, "MockPrice_None");
    await own.repay(params, 0, 1, borrower, "0x");
    await own.supply(params, 1, 0, lender, "0x");
  });

  it("a pause concerns one market, emits an event, and ends when the market is resumed", async () => {
    const { markets, params, id, borrower } = await networkHelpers.loadFixture(deployBusy);
    await markets.enableLltv(WAD / 4n);
    const other = { ...params, lltv: WAD / 4n };
    await markets.createMarket(other);
    await expect(markets.pauseBorrowing(params)).to.emit(markets, "PauseBorrowing").withArgs(id);
    expect(await markets.isBorrowingPaused(id)).to.equal(true);
    expect(await markets.isBorrowingPaused(idOf(other))).to.equal(false);
    await expect(markets.pauseBorrowing(params)).to.be.revertedWithCustomError(markets, "Market_AlreadySet");
    const before = await markets.market(id);
    await expect(markets.resumeBorrowing(params)).to.emit(markets, "ResumeBorrowing").withArgs(id);
    expect(await markets.market(id)).to.deep.equal(before);
    await expect(markets.resumeBorrowing(params)).to.be.revertedWithCustomError(markets, "Market_AlreadySet");
    await markets.connect(borrower).borrow(params, 1, 0, borrower, borrower);
  });

  it("only their roles can pause and resume, and only an existing market", async () => {
    const { markets, params, stranger } = await networkHelpers.loadFixture(deployBusy);
    for (const verb of ["pauseBorrowing", "resumeBorrowing"] as const) {
      await expect(markets.connect(stranger)[verb](params)).to.be.revertedWithCustomError(
        markets,
        "AccessManagedUnauthorized",
      );
      await expect(markets[verb]({ ...params, lltv: 1n })).to.be.revertedWithCustomError(markets, "Market_Unknown");
    }
  });

  it("a paused market keeps its income's book: collateral that pays income still does", async () => {
    const { markets, params, borrower } = await networkHelpers.loadFixture(deployBusy);
    await markets.pauseBorrowing(params);
    const owed = await markets.claimableIncome(params, borrower);
    expect(owed).to.be.above(0n);
    await expect(markets.connect(borrower).supplyCollateral(params, usd(1), borrower, "0x")).to.changeTokenBalance(
      ethers,
      await ethers.getContractAt("MockShare", params.collateralToken),
      borrower,
      -usd(1),
    );
    expect(await markets.claimableIncome(params, borrower)).to.equal(owed);
  });
});
