import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { toBeHex } from "ethers";

import { insertBlocks } from "../../../server/chain/events.ts";
import { MAX_LEDGER_EVENT_COUNT } from "../../../server/readmodel/account/ledgerEvents.ts";
import { loanEntriesOf } from "../../../server/readmodel/account/loanEntries.ts";
import { readLoanLedgers } from "../../../server/readmodel/account/loanLedgers.ts";
import { shareEvents } from "../../../server/readmodel/account/shareEvents.ts";
import { vaultLedgerOf } from "../../../server/readmodel/account/vaultEntries.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { answerOrRefusal } from "../../../server/protocol/contracts.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";

const TOO_MANY = MAX_LEDGER_EVENT_COUNT + 1;
const addressOf = (n: number) => toBeHex(n, 20);
const [HOLDER, FLOODED, LOST, STRANGER] = [addressOf(1), addressOf(2), addressOf(3), addressOf(4)];
const [CLASS, VAULT, MARKETS, COIN, FALSE_COIN] = [
  addressOf(5),
  addressOf(6),
  addressOf(7),
  addressOf(8),
  addressOf(9),
];
const HEAD = { number: 1n, hash: toBeHex(1, 32) as Hex, time: 1n };
const TOKENS = { factsOf: () => Promise.resolve({ symbol: "USDC", decimalCount: 6 }) } as never;

describe("an account's ledgers beside a stranger's events", function () {
  this.timeout(60_000);
  let folder: string;
  let store: Store;
  let storedCount = 0;
  const ADDRESSES = { classToken: CLASS, vault: VAULT, markets: MARKETS };

  async function tell(contract: keyof typeof ADDRESSES, name: string, args: object, count = 1, transaction = 1) {
    await store.db.query(
      `insert into events (block, log_index, tx_hash, address, contract, name, args)
       select 1, $1 + n, sha256($2::text::bytea), $3, $4, $5, $6 from generate_series(1, $7::int) n`,
      [storedCount, transaction, ADDRESSES[contract], contract, name, args, count],
    );
    storedCount += count;
  }
  const lend = (id: string, caller: string, onBehalf: string, count = 1) =>
    tell("markets", "Supply", { id, caller, onBehalf, assets: "1", shares: "1" }, count);

  const view = () => ({ db: store.db, head: HEAD });
  const readClass = (account: string) =>
    shareEvents(view(), { account, leverage: addressOf(10) }, {
      token: CLASS,
      deal: { address: addressOf(11) },
    } as never);
  const readVault = (account: string) =>
    vaultLedgerOf(view(), TOKENS, { account, method: "fifo" } as never, { address: VAULT, asset: COIN, code: "USD" });
  const readLoans = async (account: string) =>
    loanEntriesOf(await readLoanLedgers(view(), { account, addresses: { asset: COIN, vault: VAULT } }), TOKENS, HEAD);

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-ledgers-"));
    store = await openStoreIn(folder);
    await insertBlocks(store.db, [HEAD]);
    for (const contract of ["classToken", "vault"] as const) {
      await tell(contract, "Transfer", { from: STRANGER, to: HOLDER, value: "0" }, TOO_MANY);
      await tell(contract, "Transfer", { from: STRANGER, to: HOLDER, value: "7" });
      await tell(contract, "Transfer", { from: STRANGER, to: FLOODED, value: "1" }, TOO_MANY);
    }
    await tell("vault", "Deposit", { sender: STRANGER, owner: HOLDER, assets: "0", shares: "0" });
    await tell("classToken", "Transfer", { from: LOST, to: HOLDER, value: "0" }, 1, 2);
    await tell("classToken", "Recovered", { lost: LOST, to: HOLDER, shares: "0" }, 1, 2);
    for (const [id, loanToken] of Object.entries({ real: COIN, false: FALSE_COIN, chosen: FALSE_COIN }))
      await tell("markets", "CreateMarket", { id, params: { loanToken, collateralToken: addressOf(12) } });
    await lend("false", STRANGER, HOLDER, TOO_MANY);
    await lend("real", STRANGER, HOLDER);
    await lend("chosen", STRANGER, HOLDER);
    await lend("chosen", HOLDER, HOLDER);
    await lend("real", STRANGER, FLOODED, TOO_MANY);
    await store.db.query("analyze events");
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true });
  });

  it("leave out the empty transfers of a class, except that of a recovery", async () => {
    expect((await readClass(HOLDER)).map(({ args }) => args)).to.deep.equal([
      { from: STRANGER, to: HOLDER, value: "7" },
      { from: LOST, to: HOLDER, value: "0" },
      { lost: LOST, to: HOLDER, shares: "0" },
    ]);
  });

  it("leave out the empty transfers and deposits of a vault", async () => {
    expect((await readVault(HOLDER)).entries.map(({ shares }) => shares)).to.deep.equal([7n]);
  });

  it("leave out a market of another token, unless the account has acted there", async () => {
    expect((await readLoans(HOLDER)).map(({ asset }) => asset)).to.deep.equal([COIN, FALSE_COIN, FALSE_COIN]);
  });

  for (const [what, read] of Object.entries({ "a class": readClass, "a vault": readVault, "the markets": readLoans }))
    it(`are refused beyond their limit in ${what}`, async () => {
      expect(await answerOrRefusal<unknown>(read(FLOODED))).to.include({ code: "Account_TooManyEvents" });
    });
});
