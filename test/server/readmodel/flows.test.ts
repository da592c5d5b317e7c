import { expect } from "chai";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getAddress, ZeroAddress } from "ethers";
import { readSheet } from "read-excel-file/node";
import { statementPdf } from "../../../server/api/papers/statementPdf.ts";
import { taxFileOf } from "../../../server/api/tables/taxFile.ts";
import { insertBlocks, insertEvents } from "../../../server/chain/events.ts";
import { interestOf } from "../../../server/model/holding.ts";
import { ledgersOf } from "../../../server/readmodel/account/portfolio.ts";
import { openTokens } from "../../../server/readmodel/tokens.ts";
import { viewsOf } from "../../../server/readmodel/views.ts";
import { readModel, type Sources } from "../../../server/readmodel/readmodel.ts";
import type { Store } from "../../../server/store/store.ts";
import type { Flow } from "../../../server/schemas/money.ts";
import type { TaxForm } from "../../../server/schemas/taxForms.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import type { Json } from "../../../server/protocol/eventJson.ts";
import { needs } from "../../needs.ts";
import { silentContracts, silentParts } from "./silent.ts";
import { openStoreIn } from "../../worlds/database.ts";

// Ways of shares that a small world does not go: collateral that is seized, leverage, gifts, a write-off.

const word = (n: number): Hex => `0x${n.toString(16).padStart(64, "0")}`;
const account = (n: number) => getAddress(`0x${n.toString(16).padStart(40, "0")}`);
const names = ["asset", "facility", "token", "holder", "other", "markets", "leverage", "exchange", "vault"] as const;
const at = Object.fromEntries(names.map((name, place) => [name, account(place + 1)])) as Record<
  (typeof names)[number],
  string
>;
const RAY = 10n ** 27n;
type TestEvent = [contract: string, address: string, name: string, args: Record<string, Json>];

describe("flows out of events", () => {
  let folder: string;
  let store: Store;
  let model: Sources;
  let block = 0n;

  /** One transaction in a block of its own, a day after the one before. */
  const addEvents = async (...events: TestEvent[]) => {
    block += 1n;
    await insertBlocks(store.db, [{ number: block, hash: word(Number(block)), time: block * 86_400n }]);
    await insertEvents(
      store.db,
      events.map(([contract, address, name, args], logIndex) => ({
        block,
        logIndex,
        txHash: word(Number(block)),
        contract,
        address,
        name,
        args,
      })),
    );
  };
  const moved = (from: string, to: string, value: string): TestEvent => [
    "classToken",
    at.token,
    "Transfer",
    { from, to, value },
  ];
  const market = (name: string, args: Record<string, string>): TestEvent => [
    "markets",
    at.markets,
    name,
    { id: word(7), ...args },
  ];
  const traded = (seller: string, buyer: string, shares: string, priceAssets: string): TestEvent => {
    const price = { asset: at.asset, shares, priceAssets, accruedAssets: "0", feeAssets: "0" };
    return ["exchange", at.exchange, "Traded", { shareToken: at.token, seller, buyer, ...price }];
  };
  const flows = () => model.flows(at.holder, { limit: 100 }, { method: "fifo" });
  const newest = async () => (await flows()).at(-1)!;
  const shown = ({ kind, shares, assets, basisAssets, gainAssets, heldShares, costAssets }: Flow) =>
    [kind, shares, assets, basisAssets, gainAssets, heldShares, costAssets].join(" ");

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-flows-"));
    store = await openStoreIn(join(folder, "data"));
    model = readModel({
      ...silentParts,
      store,
      deployment: { chainId: 1, addresses: at as object } as Deployment,
    });
    const settings = { asset: at.asset, classes: [{ name: "A", symbol: "A", terms: {} }] };
    await addEvents([
      "facilities",
      account(20),
      "FacilityCreated",
      { facility: at.facility, classTokens: [at.token], settings },
    ]);
    await addEvents([
      "markets",
      at.markets,
      "CreateMarket",
      { id: word(7), params: { loanToken: at.asset, collateralToken: at.token, lltv: "0" } },
    ]);
    await addEvents(moved(ZeroAddress, at.holder, "1000"), moved(ZeroAddress, at.other, "1000"));
  });

  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it("leave collateral the account's, until it is seized for the debt that it repays", async () => {
    const posted = { caller: at.holder, onBehalf: at.holder, collateralShares: "600" };
    await addEvents(market("SupplyCollateral", posted), moved(at.holder, at.markets, "600"));
    expect(shown(await newest())).to.equal("Posted 0 0 0 0 1000 1000");
    const back = { caller: at.holder, onBehalf: at.holder, receiver: at.holder, collateralShares: "100" };
    await addEvents(market("WithdrawCollateral", back), moved(at.markets, at.holder, "100"));
    expect(shown(await newest())).to.equal("Returned 0 0 0 0 1000 1000");
    const seized = { caller: at.other, borrower: at.holder, seizedCollateralShares: "200", repaidAssets: "190" };
    await addEvents(market("Borrow", { onBehalf: at.holder, assets: "180", shares: "18" }));
    await addEvents(
      market("Liquidate", { ...seized, repaidShares: "18", badDebtShares: "0", badDebtAssets: "0" }),
      moved(at.markets, at.other, "200"),
    );
    expect(shown(await newest())).to.equal("Seized -200 190 200 -10 800 800");
    const liquidator = (await model.flows(at.other, { limit: 10 }, { method: "fifo" })).at(-1)!;
    expect(shown(liquidator)).to.equal("Bought 200 -190 190 0 1200 1190");
  });

  it("take the leverage helper for the account in the account's own transactions, and in no others", async () => {
    const bought = { caller: at.leverage, onBehalf: at.holder, collateralShares: "100" };
    await addEvents(
      traded(at.other, at.leverage, "100", "96"),
      moved(at.other, at.leverage, "100"),
      market("SupplyCollateral", bought),
      moved(at.leverage, at.markets, "100"),
      ["leverage", at.leverage, "Leveraged", { id: word(7), account: at.holder, postedShares: "100" }],
    );
    expect((await flows()).slice(-2).map(shown)).to.deep.equal([
      "Bought 100 -96 96 0 900 896",
      "Posted 0 0 0 0 900 896",
    ]);
    const count = (await flows()).length;
    await addEvents(
      moved(at.other, at.leverage, "50"),
      market("SupplyCollateral", { caller: at.leverage, onBehalf: at.other, collateralShares: "50" }),
      ["leverage", at.leverage, "Leveraged", { id: word(7), account: at.other, postedShares: "50" }],
    );
    expect((await flows()).length).to.equal(count);
  });

  it("tell a sale by the trade before the movement, and what has no price as a gift", async () => {
    await addEvents(
      ...[traded(at.holder, at.other, "10", "9"), moved(at.holder, account(99), "10")],
      ...[traded(at.holder, at.other, "10", "8"), moved(at.holder, at.other, "10")],
    );
    expect((await flows()).slice(-2).map(shown)).to.deep.equal([
      "Sold -10 9 10 -1 890 886",
      "Sold -10 8 10 -2 880 876",
    ]);
    await addEvents(moved(at.holder, at.other, "80"));
    expect(shown(await newest())).to.equal("Sent -80 0 80 0 800 796");
    await addEvents(moved(at.other, at.holder, "80"));
    expect(shown(await newest())).to.equal("Received 80 0 0 0 880 796");
  });

  it("lose cost with what is written off, and end with nothing left over", async () => {
    const accrued = { interestAssets: "0", principalAssets: "0", interestPerShareRay: "0" };
    await addEvents(["classToken", at.token, "Accrued", { ...accrued, principalPerShareRay: String(RAY / 2n) }]);
    expect(await newest()).to.include({ unknownCostShares: "80", uncertainGainAssets: "40" });
    expect(shown(await newest())).to.equal("Principal 0 0 398 42 880 398"); // no cash until it is claimed
    expect((await newest()).accruedAssets).to.equal("440");
    await addEvents(["classToken", at.token, "LossAccrued", { lossAssets: "1", lossPerShareRay: String(RAY / 2n) }]);
    expect(shown(await newest())).to.equal("Loss 0 0 398 -398 880 0");
    const year = await model.taxYear(at.holder, 1970, "fifo");
    expect(year.totals[0]).to.include({ principalAssets: "440", lossAssets: "398", proceedsAssets: "207" });
    expect(year.totals[0]).to.include({ gainAssets: String(-10 - 1 - 2 + 42 - 398), basisAssets: "220" });
    expect(year.totals[0]).to.deep.include({ unknownFields: ["gainAssets", "lossAssets"], knownGainAssets: "-409" });
  });

  it("have claimed cash in a total of its own, and do not count it as income again", async () => {
    const totalOf = async () => (await model.taxYear(at.other, 1970, "fifo")).totals[0]!;
    const before = await totalOf();
    for (const assets of ["300", "45"])
      await addEvents(["classToken", at.token, "Claimed", { holder: at.other, to: account(98), assets }]);
    expect(await totalOf()).to.deep.equal({ ...before, claimedAssets: "345" });
  });

  describe("of a year, with the vault and loans", () => {
    const saver = account(30);
    const vault = (name: string, args: Record<string, string>): TestEvent => ["vault", at.vault, name, args];
    const fileOf = async (form: TaxForm, of = saver, year = 1970) =>
      taxFileOf(await model.taxBooks(of, year, "fifo"), form);
    const rowsOf = async (form: TaxForm, of = saver) =>
      (await fileOf(form, of)).body
        .toString()
        .trim()
        .split("\r\n")
        .map((line) => line.split(","));

    before(async () => {
      block = 40n;
      const [money, shares] = ["1000500000", "1000000000"];
      await addEvents(
        vault("Transfer", { from: ZeroAddress, to: saver, value: shares }),
        vault("Deposit", { sender: saver, owner: saver, assets: money, shares }),
      );
      await addEvents(
        vault("Transfer", { from: saver, to: at.vault, value: "400000000" }),
        vault("RedeemRequest", { owner: saver, controller: saver, shares: "400000000" }),
      );
      await addEvents(vault("Withdraw", { receiver: saver, owner: saver, assets: "410200000", shares: "400000000" }));
      await addEvents(market("Supply", { onBehalf: saver, assets: "100000000", shares: "100" }));
      await addEvents(market("Withdraw", { onBehalf: saver, assets: "51000000", shares: "50" }));
      await addEvents(market("Borrow", { onBehalf: saver, assets: "40000000", shares: "40" }));
      await addEvents(market("Repay", { onBehalf: saver, assets: "40250000", shares: "40" }));
    });

    it("have the vault's gain and the interest of both sides of a market", async () => {
      const [total] = (await model.taxYear(saver, 1970, "fifo")).totals;
      expect(total).to.include({ vaultGainAssets: "10000000", lendingInterestAssets: "1000000" });
      expect(total).to.include({ loanInterestAssets: "250000", interestAssets: "0" });
    });

    it("are a workbook with dates and whole tokens, named for the year", async () => {
      const { body, headers } = await fileOf("excel");
      expect(headers["content-disposition"]).to.include("Rackbond tax 1970 0x00000000.xlsx");
      const [titles, ...rows] = await readSheet(body);
      const column = (title: string) => rows.map((row) => row[titles!.indexOf(title)]);
      expect(column("Activity")).to.deep.equal(["Bought", "Sold", "Lent", "Withdrawn", "Borrowed", "Repaid"]);
      expect(column("Cash")).to.deep.equal([-1000.5, 410.2, -100, 51, 40, -40.25]);
      expect(column("Time (UTC)")[0]).to.deep.equal(new Date("1970-02-11T00:00:00Z"));
      expect(await readSheet(body, "Totals 1970")).to.deep.include(["Gain on the vault", 10, "USDX"]);
      expect(await readSheet((await fileOf("excel", saver, 1971)).body)).to.have.length(1);
      expect((await rowsOf("table"))[2]!.slice(0, 7).join()).to.equal(
        "1970-02-13 00:00:00,Vault,USDX,Sold,-400,USDX,410.2",
      );
    });

    it("are the rows that Koinly imports", async () => {
      const rows = (await rowsOf("koinly")).map((row) => [...row.slice(0, 5), row[9]].join());
      expect(rows).to.deep.equal([
        "Date,Sent Amount,Sent Currency,Received Amount,Received Currency,Label",
        "1970-02-11 00:00:00,1000.5,USDX,1000,NULL1,",
        "1970-02-13 00:00:00,400,NULL1,410.2,USDX,",
        "1970-02-14 00:00:00,100,USDX,,,",
        "1970-02-15 00:00:00,,,50,USDX,",
        "1970-02-15 00:00:00,,,1,USDX,lending interest",
        "1970-02-16 00:00:00,,,40,USDX,loan",
        "1970-02-17 00:00:00,40,USDX,,,loan repayment",
        "1970-02-17 00:00:00,0.25,USDX,,,loan fee",
      ]);
    });

    it("are the rows that CoinTracking imports, in which a class is its outstanding principal", async () => {
      const [header, ...rows] = await rowsOf("cointracking", at.holder);
      expect(header!.join()).to.equal(
        "Type,Buy Amount,Buy Currency,Sell Amount,Sell Currency,Fee,Fee Currency,Exchange,Trade-Group,Comment,Date",
      );
      expect(rows[0]!.at(-1)).to.equal("04.01.1970 00:00:00");
      expect(rows.slice(-2).map((row) => row.slice(0, 5).join())).to.deep.equal([
        "Trade,0.00044,USDX,0.00044,RBND2",
        "Lost,,,0.00044,RBND2",
      ]);
      const unitsOf = (amount: number, currency: number) =>
        rows
          .filter((row) => row[currency] === "RBND2")
          .reduce((sum, row) => sum + Math.round(Number(row[amount]) * 1e6), 0);
      expect(unitsOf(1, 2), "nothing is left of a class that was repaid and written off").to.equal(unitsOf(3, 4));
    });

    it("leave out a false token that a stranger lent in the account's name, until the account takes it", async () => {
      const [victim, id] = [account(31), word(8)];
      const params = { loanToken: account(32), collateralToken: at.token, lltv: "0" };
      const lent = { id, caller: at.other, onBehalf: victim, assets: "9000000", shares: "9" };
      const kinds = async () => (await model.taxBooks(victim, 1970, "fifo")).entries.map(({ kind }) => kind);
      await addEvents(["markets", at.markets, "CreateMarket", { id, params }], market("Supply", lent));
      expect(await kinds()).to.deep.equal([]);
      await addEvents(market("Withdraw", { ...lent, caller: victim }));
      expect(await kinds()).to.deep.equal(["Lent", "Withdrawn"]);
    });

    describe("with shares that came without a price", () => {
      const [heir, lost, successor] = [account(40), account(41), account(42)];
      const sale = (seller: string, buyer: string, shares: string, assets: string) =>
        addEvents(traded(seller, buyer, shares, assets), moved(seller, buyer, shares));

      before(async () => {
        await addEvents(moved(at.other, heir, "100000000"));
        await sale(at.other, heir, "200000000", "198000000");
        await sale(heir, at.other, "150000000", "147000000");
        await sale(heir, at.other, "100000000", "98000000");
        await addEvents(vault("Transfer", { from: account(43), to: heir, value: "5000000" }));
        await addEvents(vault("Withdraw", { receiver: heir, owner: heir, assets: "6000000", shares: "5000000" }));
      });

      it("call their cost and gain unknown in every file, and keep those of other shares", async () => {
        expect((await rowsOf("table", heir)).slice(1).map((row) => [row[10], row[11], row[15]].join())).to.deep.equal([
          "unknown,0,100",
          "198,0,",
          "unknown,unknown,100",
          "99,-1,",
          "unknown,0,5",
          "unknown,unknown,5",
        ]);
        expect(await readSheet((await fileOf("excel", heir)).body, "Totals 1970")).to.deep.include.members([
          ["Cost of shares sold", "unknown", "USDX"],
          ["Gain on the vault", "unknown", "USDX"],
          ["Of these gains, on shares of known cost", -1.5, "USDX"],
        ]);
        for (const form of ["koinly", "cointracking"] as const)
          expect((await fileOf(form, heir)).body.toString()).to.include("Received (cost unknown)");
      });

      it("have no average cost", async () => {
        const last = (await model.flows(heir, { limit: 10 }, { method: "average" })).at(-1)!;
        expect(last).to.include({ unknownCostShares: "100000000", uncertainGainAssets: last.gainAssets });
      });

      it("are a printed statement, whose holdings go on into the next year", async function () {
        needs(this, spawnSync("pdftotext", ["-v"]).error === undefined, "install Debian's poppler-utils");
        const printed = async (year: number) => {
          const books = await model.taxBooks(heir, year, "fifo");
          const input = await statementPdf({ ...books, loans: [], wealth: [] }, "en");
          return execFileSync("pdftotext", ["-raw", "-", "-"], { input, encoding: "utf8" });
        };
        const text = await printed(1970);
        for (const part of ["write-offs unknown", "147.00 unknown unknown", "98.00 99.00 -1.00", "is not over"])
          expect(text).to.include(part);
        expect(await printed(1971))
          .to.include(`A ${at.token} 50.00`)
          .and.not.include("unknown");
      });

      it("keep the cost that a lost wallet paid, also of its collateral", async () => {
        await sale(at.other, lost, "100", "90");
        await sale(at.other, lost, "100", "70");
        await addEvents(market("SupplyCollateral", { caller: lost, onBehalf: lost, collateralShares: "50" }));
        await addEvents(moved(lost, successor, "150"), ["classToken", at.token, "Recovered", { lost, to: successor }]);
        await addEvents(
          market("WithdrawCollateral", {
            caller: successor,
            onBehalf: lost,
            receiver: successor,
            collateralShares: "50",
          }),
          market("SupplyCollateral", { caller: successor, onBehalf: successor, collateralShares: "50" }),
          market("Recover", { lost, successor }),
        );
        await sale(successor, at.other, "100", "88");
        const own = await model.flows(successor, { limit: 10 }, { method: "fifo" });
        expect(shown(own.at(-1)!)).to.equal("Sold -100 88 90 -2 100 70");
        expect(own.filter((flow) => "unknownCostShares" in flow)).to.deep.equal([]);
      });

      it("count a lost wallet's unclaimed interest once, for its last successor and on its own date", async () => {
        const [first, second, third] = [account(91), account(92), account(93)];
        const emitted = (name: string, args: Record<string, string>): TestEvent => ["classToken", at.token, name, args];
        const accrue = async (percent: bigint) => {
          await addEvents(
            emitted("Accrued", {
              interestAssets: "0",
              principalAssets: "0",
              interestPerShareRay: String((RAY * percent) / 100n),
              principalPerShareRay: String(RAY / 2n),
            }),
          );
          return block * 86_400n;
        };
        const claim = (holder: string, assets: string) => addEvents(emitted("Claimed", { holder, to: holder, assets }));
        const rowsOf = async (holder: string) => {
          const { entries } = await model.taxBooks(holder, 1970, "fifo");
          expect(new Set(entries.map(({ key }) => key)).size).to.equal(entries.length);
          return entries.filter(({ kind }) => kind === "Interest").map((entry) => [entry.at, entry.incomeAssets]);
        };
        await addEvents(moved(ZeroAddress, first, "1000"));
        const claimedAt = await accrue(1n);
        await claim(first, "10");
        await addEvents(moved(ZeroAddress, second, "100"), moved(ZeroAddress, third, "200"));
        const openAt = await accrue(3n);
        await claim(second, "2");
        await addEvents(moved(first, second, "1000"), emitted("Recovered", { lost: first, to: second }));
        await addEvents(moved(second, third, "1100"), emitted("Recovered", { lost: second, to: third }));
        expect(await rowsOf(first)).to.deep.equal([[claimedAt, 10n]]);
        expect(await rowsOf(second)).to.deep.equal([[openAt, 2n]]);
        expect(await rowsOf(third)).to.deep.equal([
          [openAt, 4n],
          [openAt, 20n],
        ]);
        const earned = (holder: string) =>
          viewsOf(store)(async (now) => {
            const tokens = openTokens(() => silentContracts, silentParts.provider);
            const [ledger] = await ledgersOf(now, tokens, { account: holder, addresses: at, method: "fifo" });
            return interestOf(ledger!.holding);
          });
        expect(await Promise.all([first, second, third].map(earned))).to.deep.equal([10n, 2n, 24n]);
      });

      it("have rows for all the money that comes along, so that they add up to what is claimed", async () => {
        const [first, second] = [account(94), account(95)];
        const emitted = (name: string, args: Record<string, string>): TestEvent => ["classToken", at.token, name, args];
        const perShare = { interestPerShareRay: String(RAY / 20n), principalPerShareRay: String((RAY * 6n) / 10n) };
        await addEvents(moved(ZeroAddress, first, "1000"));
        await addEvents(emitted("Accrued", { interestAssets: "0", principalAssets: "0", ...perShare }));
        await addEvents(moved(first, second, "1000"), emitted("Recovered", { lost: first, to: second }));
        await addEvents(emitted("Claimed", { holder: second, to: second, assets: "120" }));
        const rowsOf = async (holder: string) =>
          (await model.taxBooks(holder, 1970, "fifo")).entries.map((row) => [row.kind, row.assets, row.accruedAssets]);
        expect(await rowsOf(second)).to.deep.equal([
          ["Interest", 0n, 20n],
          ["Received", 0n, 0n],
          ["Carried", 0n, 100n],
          ["Claimed", 120n, 0n],
        ]);
        expect((await rowsOf(first)).slice(1)).to.deep.equal([
          ["Principal", 0n, 100n],
          ["Sent", 0n, 0n],
          ["Carried", 0n, -100n],
        ]);
      });
    });

    it("never merge two classes that have one symbol", async () => {
      const books = await model.taxBooks(at.holder, 1970, "fifo");
      const other = account(77);
      const entries = [books.entries[0]!, { ...books.entries[0]!, shareToken: other }];
      const file = taxFileOf(
        { ...books, entries, shareTokens: [...books.shareTokens, other] },
        "koinly",
      ).body.toString();
      expect(file.match(/NULL\d+/g)).to.deep.equal(["NULL2", `NULL${books.shareTokens.length + 1}`]);
    });

    it("keep a symbol as text, whatever it begins with", async () => {
      const books = await model.taxBooks(saver, 1970, "fifo");
      const named = books.entries.map((entry) => ({ ...entry, coin: { symbol: "=1+1", decimalCount: 6 } }));
      for (const form of ["table", "koinly", "cointracking"] as const)
        expect(taxFileOf({ ...books, entries: named }, form).body.toString())
          .to.include(",'=1+1")
          .and.not.include(",=");
    });
  });

  describe("at the end of a year", () => {
    const owner = account(50);
    const [dollars, yen, falseOnes] = [word(20), word(21), word(22)];
    const create = (id: string, loanToken: string): TestEvent => [
      "markets",
      at.markets,
      "CreateMarket",
      { id, params: { loanToken, collateralToken: at.token, lltv: "0" } },
    ];
    const move = (name: string, id: string, caller: string, assets: string) =>
      market(name, { id, caller, onBehalf: owner, assets, shares: `${assets}000000` });
    const readLoans = async (year: number) => {
      const { loans } = await model.closingOf(await model.taxYear(owner, year, "fifo"));
      return loans.map(({ kind, place, assets }) => [kind, place, assets]);
    };

    before(async () => {
      block = 362n;
      await addEvents(create(dollars, at.asset), create(yen, account(51)), create(falseOnes, account(52)));
      await addEvents(
        move("Supply", dollars, owner, "100"),
        move("Borrow", yen, owner, "20"),
        move("Supply", falseOnes, at.other, "9000"),
      );
      await addEvents(move("Supply", dollars, owner, "3")); // in the first second of 1971
      block = 800n;
      const accrual = { interestAssets: "0", feeShares: "0", ratePerSecondWad: "0" };
      await addEvents(...[dollars, yen, falseOnes].map((id) => market("AccrueInterest", { id, ...accrual })));
    });

    it("leave deposits and debts in each of the account's tokens, but none in a stranger's false token", async () => {
      expect(await readLoans(1970)).to.deep.equal([
        ["Lent", dollars, 100n],
        ["Borrowed", yen, -20n],
      ]);
    });

    it("leave a debt in a second token that did not move in that year", async () => {
      expect(await readLoans(1971)).to.deep.equal([
        ["Lent", dollars, 103n],
        ["Borrowed", yen, -20n],
      ]);
    });
  });
});
