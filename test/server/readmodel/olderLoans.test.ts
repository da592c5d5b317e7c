import { join } from "node:path";

import { expect } from "chai";
import { MaxUint256, type Wallet } from "ethers";

import { marketsIn } from "../../../server/actions/lending/markets.ts";
import type { Program } from "../../../server/local.ts";
import { startWatch } from "../../../server/notify/watch.ts";
import { contractsAt, send, sendAppraisal } from "../../../server/protocol/contracts.ts";
import type { Entry } from "../../../server/readmodel/account/entries.ts";
import type { Deadline } from "../../../server/schemas/deadlines.ts";
import type { Reserve } from "../../../server/schemas/history.ts";
import { fund } from "../../../world/seed.ts";
import { getJson, runHour, startRunning, startWorld, type Page, type RunningWorld } from "../../worlds/withProgram.ts";

const USD = 10n ** 6n;

describe("a loan on a deployment of 0.10.0", function () {
  this.timeout(300_000);
  this.bail(true);
  let world: RunningWorld;
  let program: Program;
  let borrower: Wallet;
  let bidder: Wallet;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const market = () => marketsIn(world.deployment)[0]!;
  const appraise = () => sendAppraisal(as(bidder).valuation, world.deployment.facilities[0]!.address, [1n, 2n]);
  async function readRows() {
    await program.follow();
    const { entries } = await program.sources.taxBooks(borrower.address, 2026, "fifo");
    return entries.filter(({ product }) => product === "Market");
  }
  async function readRisks({ address: account }: Wallet) {
    await program.follow();
    const watched = {
      api: new URL(program.apiUrl),
      account,
      rpc: world.rpcUrl,
      facilities: [],
      agents: [],
      marginBps: 0,
    };
    const notices = [...(await startWatch(watched, 1)()).bySource.values()].flat();
    return notices
      .filter(({ subject }) => subject === "LoanAtRisk" || subject === "Unwatched")
      .map((one) => one.severity);
  }

  before(async () => {
    world = await startWorld({ release: "0.10.0" });
    program = await startRunning(world, join(world.folder, "program"));
    [borrower, bidder] = world.cast.investors as [Wallet, Wallet];
    for (let count = 0; count < 2; count++) await runHour(world, program);
    await appraise();
    const { markets, classToken } = as(borrower);
    await send(classToken(market().params.collateralToken).approve(markets, 1_000n * USD));
    await send(markets.supplyCollateral(market().params, 1_000n * USD, borrower, "0x"));
    await send(markets.borrow(market().params, 300n * USD, 0n, borrower, borrower));
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  it("is cash at once, and nothing is held or due", async () => {
    expect((await readRows()).map(({ kind, assets }) => [kind, assets])).to.deep.equal([["Borrowed", 300n * USD]]);
    const { loans, wealth } = await program.sources.portfolio(borrower.address, "fifo");
    expect(wealth[0]).to.include({ heldAssets: "0", debtAssets: loans[0]!.borrowAssets });
    const { items } = await getJson<Page<Reserve>>(program, "/v1/reserves");
    const { bookedAssets, balanceAssets } = items.find(({ kind }) => kind === "markets")!;
    expect(bookedAssets).to.equal(balanceAssets);
    expect((await getJson<Page<Deadline>>(program, "/v1/deadlines?kind=LoanHeld")).items).to.deep.equal([]);
  });

  it("has its borrower, and nobody else, warned that strangers can liquidate it", async () => {
    expect([await readRisks(borrower), await readRisks(bidder)]).to.deep.equal([["warning"], []]);
    const withdrawn = { asOfAt: (await world.provider.getBlock("latest"))!.timestamp, maxAgeSec: 0, lesseeBucket: 4 };
    for (const lessee of world.cast.lessees) await send(as(world.cast.admin).valuation.rate(lessee, withdrawn));
    const cuts = [10_000, 9_500, 9_500, 9_500, 9_500] as const;
    await send(as(world.cast.admin).valuation.setHaircuts([...cuts], [10_000, 10_000, 10_000, 10_000, 10_000]));
    await appraise();
    expect(await readRisks(borrower)).to.deep.equal(["critical"]);
  });

  it("keeps its liquidation in the tax file, which moves no cash", async () => {
    const { addresses } = world.deployment;
    await fund({ ...world, addresses }, bidder, addresses.markets, 1_000n * USD);
    const { markets } = as(bidder).released!;
    await send(markets.bid(market().params, borrower, 100n * USD, 0n, MaxUint256, MaxUint256));
    await program.follow();
    const { entries } = await program.sources.taxBooks(borrower.address, 2026, "fifo");
    const [seized, repaid] = entries.slice(-2) as [Entry, Entry];
    expect([seized.kind, seized.shares, repaid.kind]).to.deep.equal(["Seized", -100n * USD, "Liquidated"]);
    expect([seized.assets > 0n, seized.assets + repaid.assets]).to.deep.equal([true, 0n]);
  });
});
