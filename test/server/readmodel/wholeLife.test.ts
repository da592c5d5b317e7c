import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { parse } from "csv-parse/sync";
import { getAddress, ZeroAddress } from "ethers";

import { statementPdf } from "../../../server/api/papers/statementPdf.ts";
import { taxFileOf, type TaxBooks } from "../../../server/api/tables/taxFile.ts";
import { insertBlocks, insertEvents } from "../../../server/chain/events.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import type { Json } from "../../../server/protocol/eventJson.ts";
import { RAY } from "../../../server/protocol/units.ts";
import { readModel, type Sources } from "../../../server/readmodel/readmodel.ts";
import type { Store } from "../../../server/store/store.ts";
import { Random } from "../../differential/random.ts";
import { needs } from "../../needs.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { silentParts } from "./silent.ts";

// Tells seeded lives of a holding as the contracts' events, keeps the wallet beside them, and adds up the statements.

const word = (n: number): Hex => `0x${n.toString(16).padStart(64, "0")}`;
const account = (n: number) => getAddress(`0x${n.toString(16).padStart(40, "0")}`);
const names = ["asset", "other", "markets", "exchange"] as const;
const at = Object.fromEntries(names.map((name, place) => [name, account(place + 1)])) as Record<
  (typeof names)[number],
  string
>;
const SUPPLY = 7_000_000_000_003n;
const SEED_COUNT = 24;
/** Blocks are so far apart that a life has two tax years or three. */
const BLOCK_SEC = 12n * 86_400n;

type Told = [contract: string, address: string, name: string, args: Record<string, Json | bigint>];

/** An investor in a class of its own. Each method adds one transaction, and moves the wallet as the contracts would. */
function openLife(number: number, isOlder = true) {
  const [holder, token, facility] = [1000, 2000, 3000].map((base) => account(base + number)) as [
    string,
    string,
    string,
  ];
  const id = word(number);
  const settings = { asset: at.asset, classes: [{ name: "A", symbol: "A", terms: {} }] };
  const transactions: Told[][] = [
    [["facilities", account(99), "FacilityCreated", { facility, classTokens: [token], settings }]],
    [
      [
        "markets",
        at.markets,
        "CreateMarket",
        { id, params: { loanToken: at.asset, collateralToken: token, lltv: "0" } },
      ],
    ],
  ];
  const moved = (from: string, to: string, value: bigint): Told => [
    "classToken",
    token,
    "Transfer",
    { from, to, value },
  ];
  const market = (name: string, args: Told[3]): Told => [
    "markets",
    at.markets,
    name,
    { id, caller: holder, onBehalf: holder, receiver: holder, ...args },
  ];
  const own = { held: 0n, posted: 0n, debt: 0n, waiting: 0n, wallet: 0n, leftAssets: SUPPLY };
  /** Unclaimed income, in rays of a unit. */
  const pots = { held: 0n, posted: 0n };
  const total = { interest: 0n, principal: 0n };
  const rayOf = (assets: bigint) => (assets * RAY) / SUPPLY;
  const takeFrom = (pot: keyof typeof pots, most = SUPPLY) => {
    const assets = pots[pot] / RAY < most ? pots[pot] / RAY : most;
    pots[pot] -= assets * RAY;
    return assets;
  };
  return {
    holder,
    transactions,
    own,
    market,
    subscribe(shares: bigint) {
      transactions.push([moved(ZeroAddress, holder, shares)]);
      [own.held, own.wallet] = [own.held + shares, own.wallet - shares];
    },
    /** Buys, or sells if `change` is negative. */
    trade(change: bigint, priceAssets: bigint, accruedAssets = 0n, feeAssets = 0n) {
      const [seller, buyer, shares] = change > 0n ? [at.other, holder, change] : [holder, at.other, -change];
      const trade = { shareToken: token, seller, buyer, shares, priceAssets, accruedAssets, feeAssets };
      transactions.push([["exchange", at.exchange, "Traded", trade], moved(seller, buyer, shares)]);
      own.held += change;
      own.wallet += change > 0n ? -priceAssets - accruedAssets : priceAssets + accruedAssets - feeAssets;
    },
    /** Pledges, or takes back if `change` is negative. */
    pledge(change: bigint) {
      transactions.push(
        change > 0n
          ? [market("SupplyCollateral", { collateralShares: change }), moved(holder, at.markets, change)]
          : [market("WithdrawCollateral", { collateralShares: -change }), moved(at.markets, holder, -change)],
      );
      [own.held, own.posted] = [own.held - change, own.posted + change];
    },
    borrow(assets: bigint) {
      transactions.push([market("Borrow", { assets, shares: assets })]);
      own.debt += assets;
      own[isOlder ? "wallet" : "waiting"] += assets;
    },
    /** Pays the held money out, or repays the debt with it. */
    settle(isLate: boolean) {
      const [isTakenBack, owed] = [isLate && own.debt > 0n, (own.debt * 11n) / 10n];
      const assets = isTakenBack && owed < own.waiting ? owed : own.waiting;
      const shares = assets === owed ? own.debt : (assets * 10n) / 11n;
      const settled: Told = [
        "markets",
        at.markets,
        isTakenBack ? "TakeBack" : "PayOut",
        { id, borrower: holder, assets },
      ];
      transactions.push(isTakenBack ? [market("Repay", { assets, shares }), settled] : [settled]);
      own.waiting -= assets;
      if (isTakenBack) own.debt -= shares;
      else own.wallet += assets;
    },
    /** Each share of the debt has grown by a tenth. */
    repay(isFromIncome: boolean) {
      const owed = (own.debt * 11n) / 10n;
      const assets = isFromIncome ? takeFrom("posted", owed) : owed;
      const shares = assets === owed ? own.debt : (assets * 10n) / 11n;
      const taken = isFromIncome ? [market("TakeIncome", { receiver: at.markets, assets })] : [];
      transactions.push([...taken, market("Repay", { assets, shares })]);
      own.debt -= shares;
      if (!isFromIncome) own.wallet -= assets;
    },
    /** All pledged shares are sold for a part of the debt, and the rest of it is written off. */
    liquidate(repaidShares: bigint) {
      const sale = { seizedCollateralShares: own.posted, repaidShares, repaidAssets: (repaidShares * 11n) / 10n };
      const args = { id, caller: at.other, borrower: holder, ...sale, badDebtShares: own.debt - repaidShares };
      transactions.push([["markets", at.markets, "Liquidate", args], moved(at.markets, at.other, own.posted)]);
      [own.posted, own.debt] = [0n, 0n];
    },
    pay(interest: bigint, principal: bigint) {
      const before = rayOf(total.interest) + rayOf(total.principal);
      [total.interest, total.principal] = [total.interest + interest, total.principal + principal];
      const [interestPerShareRay, principalPerShareRay] = [rayOf(total.interest), rayOf(total.principal)];
      transactions.push([["classToken", token, "Accrued", { interestPerShareRay, principalPerShareRay }]]);
      for (const pot of ["held", "posted"] as const)
        pots[pot] += own[pot] * (interestPerShareRay + principalPerShareRay - before);
      own.leftAssets -= principal;
    },
    claim(pot: keyof typeof pots) {
      const assets = takeFrom(pot);
      const claimed: Told = ["classToken", token, "Claimed", { holder, to: holder, assets }];
      transactions.push([pot === "held" ? claimed : market("TakeIncome", { assets })]);
      own.wallet += assets;
    },
    /** Writes off the principal that is left. */
    close() {
      const loss: Told = ["classToken", token, "LossAccrued", { lossPerShareRay: rayOf(own.leftAssets) }];
      transactions.push([["facility", facility, "FacilityClosed", {}], ...(own.leftAssets > 0n ? [loss] : [])]);
    },
  };
}

type Life = ReturnType<typeof openLife>;

function randomLife(seed: number, isOlder: boolean): Life {
  const [random, life] = [new Random(seed), openLife(seed, isOlder)];
  const { own } = life;
  const priceOf = (shares: bigint) => (((shares * own.leftAssets) / SUPPLY + 1000n) * random.big(70, 130)) / 100n;
  const trade = (change: bigint) => {
    const price = priceOf(change < 0n ? -change : change);
    if (change !== 0n) life.trade(change, price, random.part(price / 50n), random.part(price / 100n));
  };
  const steps = [
    () => trade(random.amount(7, 10)),
    () => trade(-random.part(own.held)),
    () => own.held > 0n && life.pledge(1n + random.part(own.held - 1n)),
    () => own.posted > 0n && own.debt === 0n && life.pledge(-1n - random.part(own.posted - 1n)),
    () => own.posted > 1n && life.borrow(own.posted / 2n),
    () => own.debt > 0n && life.repay(random.chance(0.7)),
    () =>
      isOlder
        ? own.debt > 0n && life.liquidate(random.part(own.debt))
        : own.waiting > 0n && life.settle(random.chance(0.5)),
    () => life.pay(random.amount(9, 11), random.part(own.leftAssets / 3n)),
    () => life.pay(random.amount(9, 11), random.chance(0.1) ? own.leftAssets : 0n),
    () => life.claim(random.pick(["held", "posted"])),
  ];
  life.subscribe(random.amount(7, 10));
  for (let count = 0; count < 40; count++) random.pick(steps)();
  life.pay(0n, random.chance(0.5) ? own.leftAssets : random.part(own.leftAssets));
  life.close();
  if (random.chance(0.3)) life.pay(random.amount(9, 11), 0n); // money that comes after the close
  if (own.debt > 0n) life.repay(false);
  if (own.waiting > 0n) life.settle(false);
  for (const pot of ["held", "posted"] as const) life.claim(pot);
  return life;
}

describe("an investor's statements over a holding's whole life", () => {
  let folder: string;
  let store: Store;
  let model: Sources;
  let olderModel: Sources;
  let block = 0n;

  /** Adds a life's transactions to the chain, and returns the years in which they are. */
  async function tell({ transactions }: Pick<Life, "transactions">): Promise<number[]> {
    const blocks = transactions.map(() => ({ number: ++block, hash: word(Number(block)), time: block * BLOCK_SEC }));
    await insertBlocks(store.db, blocks);
    const events = blocks.flatMap(({ number, hash }, place) =>
      transactions[place]!.map(([contract, address, name, given], logIndex) => {
        const entries = Object.entries(given).map(([key, one]) => [key, typeof one === "bigint" ? String(one) : one]);
        const args = Object.fromEntries(entries) as Record<string, Json>;
        return { block: number, logIndex, txHash: hash, contract, address, name, args };
      }),
    );
    await insertEvents(store.db, events);
    return [...new Set(blocks.map(({ time }) => new Date(Number(time) * 1000).getUTCFullYear()))];
  }
  const booksOf = (holder: string, years: readonly number[], method: "fifo" | "average" = "fifo", isOlder = true) =>
    Promise.all(years.map((year) => (isOlder ? olderModel : model).taxBooks(holder, year, method)));
  const rowsOf = (years: readonly TaxBooks[], form: "table" | "koinly" | "cointracking") =>
    years.flatMap((books) => parse<Record<string, string>>(taxFileOf(books, form).body, { bom: true, columns: true }));
  const totalOf = (rows: readonly Record<string, string>[], title: string) =>
    rows.reduce((total, row) => total + Math.round(Number(row[title]) * 1e6), 0);

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-life-"));
    store = await openStoreIn(join(folder, "data"));
    const open = (addresses: object) =>
      readModel({ ...silentParts, store, deployment: { chainId: 1, addresses } as Deployment });
    [model, olderModel] = [open(at), open({ ...at, vault: account(20), leverage: account(21) })];
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it("have income and gains that equal the cash out less the cash in, in the totals and in every file", async function () {
    this.timeout(120_000);
    const kinds = new Set<string>();
    for (let seed = 0; seed < 2 * SEED_COUNT; seed++) {
      const isOlder = seed < SEED_COUNT;
      const life = randomLife(seed, isOlder);
      const years = await booksOf(life.holder, await tell(life), seed % 2 === 0 ? "fifo" : "average", isOlder);
      const [table, wallet] = [rowsOf(years, "table"), Number(life.own.wallet)];
      // Up to a unit each of interest and principal stays unclaimed as a fraction, in the class and in the market.
      const expectWallet = (assets: number | bigint, what: string) =>
        expect(Number(assets), `${what} of seed ${seed}`).to.be.closeTo(wallet, 2);
      expect(totalOf(table, "Cash"), `cash of seed ${seed}`).to.equal(wallet);
      expectWallet(totalOf(table, "Of which interest") + totalOf(table, "Gain"), "the table");
      const earned = years
        .flatMap(({ sums }) => sums.totals)
        .flatMap((one) => [
          one.interestAssets,
          one.gainAssets,
          one.debtReliefAssets ?? 0,
          -BigInt(one.loanInterestAssets),
        ]);
      expectWallet(sum(earned.map(BigInt)), "the totals");
      for (const [form, got, gave] of [
        ["koinly", "Received", "Sent"],
        ["cointracking", "Buy", "Sell"],
      ] as const) {
        const rows = rowsOf(years, form);
        const cashOf = (side: string) =>
          totalOf(
            rows.filter((row) => row[`${side} Currency`] === "USDX"),
            `${side} Amount`,
          );
        expectWallet(cashOf(got) - cashOf(gave), form);
      }
      for (const { kind, gainAssets } of years.flatMap(({ entries }) => entries))
        kinds.add(`${kind} ${Math.sign(Number(gainAssets))}`);
    }
    const wanted = ["Principal -1", "Principal 1", "Sold -1", "Sold 1", "Loss -1", "Seized -1", "Liquidated 1"];
    expect([...kinds]).to.include.members([...wanted, "Held 0", "PaidOut 0", "TakenBack 0"]);
  });

  it("lose the cost of shares that were bought after their principal was repaid, at the close", async () => {
    const life = openLife(100);
    life.pay(0n, SUPPLY);
    life.trade(1_000_000n, 50_000n);
    life.close();
    const entries = (await booksOf(life.holder, await tell(life))).flatMap((books) => books.entries);
    expect(entries.at(-1)).to.include({ kind: "Loss", gainAssets: -50_000n });
  });

  it("have no cash for a debt that passes to a recovered wallet", async () => {
    const [life, successor] = [openLife(101), account(4000)];
    life.borrow(100n);
    life.transactions.push([
      life.market("Repay", { assets: 110n, shares: 100n }),
      life.market("Borrow", { onBehalf: successor, assets: 110n, shares: 100n }),
      life.market("Recover", { lost: life.holder, successor }),
    ]);
    life.transactions.push([life.market("Repay", { onBehalf: successor, assets: 115n, shares: 100n })]);
    const years = await tell(life);
    const figuresOf = async (holder: string) =>
      (await booksOf(holder, years)).flatMap(({ entries }) =>
        entries.map((one) => `${one.assets} ${one.incomeAssets}`),
      );
    expect(await figuresOf(life.holder)).to.deep.equal(["100 0", "0 -10"]);
    expect(await figuresOf(successor)).to.deep.equal(["0 0", "-115 -5"]);
  });

  it("pass held money and the cost of a debt to a recovered wallet, which pays the interest", async () => {
    const [life, successor] = [openLife(103, false), account(4001)];
    life.borrow(100n);
    life.settle(false);
    life.borrow(50n);
    life.transactions.push(
      [
        life.market("Repay", { assets: 165n, shares: 150n }),
        life.market("Borrow", { onBehalf: successor, assets: 165n, shares: 150n }),
        life.market("Recover", { lost: life.holder, successor }),
      ],
      [life.market("PayOut", { onBehalf: "", borrower: successor, assets: 50n })],
      [life.market("Repay", { onBehalf: successor, assets: 170n, shares: 150n })],
    );
    const years = await tell(life);
    const readRows = async (holder: string) =>
      (await booksOf(holder, years, "fifo", false)).flatMap(({ entries }) =>
        entries.map((one) => `${one.kind} ${one.assets} ${one.accruedAssets} ${one.incomeAssets}`),
      );
    expect((await readRows(life.holder)).slice(2)).to.deep.equal(["Held 0 50 0", "PassedOn 0 -50 0"]);
    expect(await readRows(successor)).to.deep.equal(["Inherited 0 50 0", "PaidOut 50 0 0", "Repaid -170 0 -20"]);
  });

  it("import an unpaid loan as the depositor's loss and as the borrower's income", async () => {
    const [life, saver] = [openLife(104, false), account(4002)];
    const own = { caller: saver, onBehalf: saver };
    life.transactions.push([life.market("Supply", { ...own, assets: 100_000_000n, shares: 10n ** 14n })]);
    life.transactions.push([life.market("Borrow", { assets: 30_000_000n, shares: 3n * 10n ** 13n })]);
    life.transactions.push([life.market("PayOut", { borrower: life.holder, assets: 30_000_000n })]);
    life.transactions.push([life.market("Collect", { ...own, assets: 70_000_000n })]);
    life.close();
    const years = await tell(life);
    const readRows = async (holder: string) =>
      rowsOf(await booksOf(holder, years, "fifo", false), "koinly").map((row) =>
        [row["Sent Amount"], row["Received Amount"], row["Label"]].join(),
      );
    expect(await readRows(saver)).to.deep.equal(["100,,", ",70,", ",30,", "30,,lost"]);
    expect(await readRows(life.holder)).to.deep.equal([",30,loan", "30,,loan repayment", ",30,income"]);
  });

  it("print the income of pledged shares, and the loss of a premium", async function () {
    needs(this, spawnSync("pdftotext", ["-v"]).error === undefined, "install Debian's poppler-utils");
    const life = openLife(102);
    life.trade(10_000_000_000n, 10_200_000_000n);
    life.pledge(10_000_000_000n);
    life.pay(0n, SUPPLY);
    life.claim("posted");
    const pdfs = await Promise.all(
      (await booksOf(life.holder, await tell(life))).map((one) =>
        statementPdf({ ...one, loans: [], wealth: [] }, "en"),
      ),
    );
    const text = pdfs.map((input) => spawnSync("pdftotext", ["-raw", "-", "-"], { input }).stdout).join("");
    expect(text).to.contain("write-offs -200.00").and.to.contain("Cash claimed from tranches 10,000.00");
  });
});
