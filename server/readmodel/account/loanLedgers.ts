import { inTurn, type View } from "../../chain/events.ts";
import { acquire, costOf, dispose, openBasis, release, type Basis } from "../../model/basis.ts";
import { max, min } from "../../protocol/bigints.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import type { Entry } from "./entries.ts";
import { readLoanEvents, type LoanEvent, type LoanOwner, type Place } from "./loanEvents.ts";
import { findShortfalls, type Shortfall } from "./shortfalls.ts";

// What an account lent and borrowed. Interest counts when money moves: it is what a withdrawal or a repayment has more
// than the average cost of its shares. In a wind-up, collected money is interest only once the whole cost is back.

type Figures = Pick<Entry, "kind" | "assets"> &
  Partial<Pick<Entry, "accruedAssets" | "incomeAssets" | "basisAssets" | "gainAssets">>;

/** An account's deposit and loan in one market. */
export interface LoanLedger {
  readonly id: Hex;
  readonly params: LoanEvent["params"];
  readonly rows: (Figures & Place & { readonly partIndex: number })[];
  /** The deposit and the debt, each at its cost. */
  readonly lent: Basis;
  readonly owed: Basis;
  heldAssets: bigint;
  collectedAssets: bigint;
  /** The cost of the deposit and of the debt that was written off, and that no late money has brought back. */
  lostAssets: bigint;
  unpaidAssets: bigint;
  /** The debt, less its held money, that came from lost wallets; negative if it went to a successor. */
  inheritedAssets: bigint;
}

/** An account's ledger in each market in which it lent or borrowed, after all events or those before `until`. */
export async function readLoanLedgers(view: View, owner: LoanOwner, until?: Place): Promise<LoanLedger[]> {
  const isOlder = isOlderSystem(owner.addresses);
  const byMarket = Map.groupBy(await readLoanEvents(view, owner), ({ args }) => args.id as Hex);
  return await inTurn([...byMarket], async ([id, events]) => {
    const { params } = events[0]!;
    const ledger = openLedger(id, params);
    const shortfalls = isOlder ? [] : await findShortfalls(view, { id, ...params }, owner.account);
    for (const event of [...events, ...shortfalls].sort(compareOrder)) {
      if (until !== undefined && compareOrder(event, until) >= 0) break;
      const { block, logIndex, at, transactionHash } = event;
      const add = (figures: Figures | undefined, partIndex = 0) =>
        figures && ledger.rows.push({ ...figures, block, logIndex, at, transactionHash, partIndex });
      // The parts 0 and 1 of these events may be flows of shares.
      if (event.name === "Shortfall") {
        add(writeDepositOff(ledger, event), 2);
        add(writeDebtOff(ledger, event), 3);
      } else if (event.name === "Liquidate") add(enter(ledger, event), 2);
      else if (isOlder) add({ ...enterOlder(ledger, event), ...(event.lost !== null && { assets: 0n }) });
      else if (event.lost === null) add(enter(ledger, event));
      else if (event.name === "Borrow") {
        const repaid = { ...event, logIndex: logIndex - 1 };
        const earlier = await readLoanLedgers(view, { ...owner, account: event.lost }, repaid);
        const lost = earlier.find((one) => one.id === id)!;
        add(inherit(ledger, lost, BigInt(event.args.shares)));
      } else add(passOn(ledger));
    }
    return ledger;
  });
}

function openLedger(id: Hex, params: LoanLedger["params"]): LoanLedger {
  return {
    id,
    params,
    rows: [],
    lent: openBasis("average"),
    owed: openBasis("average"),
    heldAssets: 0n,
    collectedAssets: 0n,
    lostAssets: 0n,
    unpaidAssets: 0n,
    inheritedAssets: 0n,
  };
}

/** A shortfall is the state after its whole block. */
function compareOrder(one: Place & { name?: string }, other: Place & { name?: string }): number {
  const isLast = ({ name }: typeof one) => Number(name === "Shortfall");
  return Number(one.block - other.block) || isLast(one) - isLast(other) || one.logIndex - other.logIndex;
}

function enter(ledger: LoanLedger, event: LoanEvent): Figures {
  const { lent, owed } = ledger;
  const { name, args } = event;
  if (name === "Liquidate") {
    const assets = BigInt(args.repaidAssets);
    const incomeAssets = dispose(owed, BigInt(args.repaidShares)) - assets;
    // Debt that the collateral did not cover is written off.
    return { kind: "Liquidated", assets: -assets, incomeAssets, gainAssets: dispose(owed, BigInt(args.badDebtShares)) };
  }
  const assets = BigInt(args.assets);
  switch (name) {
    case "Supply":
      acquire(lent, BigInt(args.shares), assets);
      return { kind: "Lent", assets: -assets };
    case "Withdraw":
      return { kind: "Withdrawn", ...receive(ledger, assets, dispose(lent, BigInt(args.shares))) };
    case "Collect":
      ledger.collectedAssets += assets;
      return { kind: "Collected", ...receive(ledger, assets, release(lent, assets, costOf(lent))) };
    case "Borrow":
      acquire(owed, BigInt(args.shares), assets);
      ledger.heldAssets += assets;
      return { kind: "Held", assets: 0n, accruedAssets: assets };
    case "PayOut":
      ledger.heldAssets -= assets;
      return { kind: "PaidOut", assets };
    case "Repay": {
      const overAssets = assets - dispose(owed, BigInt(args.shares));
      const revivedAssets = min(max(overAssets, 0n), ledger.unpaidAssets);
      ledger.unpaidAssets -= revivedAssets;
      const figures = { incomeAssets: revivedAssets - overAssets, gainAssets: -revivedAssets };
      if (!event.isTakenBack) return { kind: "Repaid", assets: -assets, ...figures };
      ledger.heldAssets -= assets;
      return { kind: "TakenBack", assets: 0n, accruedAssets: -assets, ...figures };
    }
  }
}

/** Contracts of 0.10.0 and earlier pay a loan at once. A recovery counts as a repayment and a new loan. */
function enterOlder(ledger: LoanLedger, event: LoanEvent): Figures {
  if (event.lost !== null && "assets" in event.args)
    ledger.inheritedAssets += BigInt(event.args.assets) * (event.name === "Borrow" ? 1n : -1n);
  if (event.name !== "Borrow") return enter(ledger, event);
  const assets = BigInt(event.args.assets);
  acquire(ledger.owed, BigInt(event.args.shares), assets);
  return { kind: "Borrowed", assets };
}

/** Money above its cost first makes up for what was written off. Only the rest is interest. */
function receive(ledger: LoanLedger, assets: bigint, costAssets: bigint): Omit<Figures, "kind"> {
  const gainAssets = min(max(assets - costAssets, 0n), ledger.lostAssets);
  ledger.lostAssets -= gainAssets;
  return { assets, incomeAssets: assets - costAssets - gainAssets, gainAssets };
}

function writeDepositOff(ledger: LoanLedger, { mostAssets }: Shortfall): Figures | undefined {
  const costAssets = costOf(ledger.lent);
  const assets = costAssets - (mostAssets - ledger.collectedAssets);
  if (assets <= 0n) return undefined;
  ledger.lostAssets += release(ledger.lent, assets, costAssets);
  return { kind: "WrittenOff", assets: 0n, basisAssets: assets, gainAssets: -assets };
}

/** The debt has no recourse beyond the posted shares, so the borrower keeps what they did not repay. */
function writeDebtOff(ledger: LoanLedger, { payableAssets }: Shortfall): Figures | undefined {
  const costAssets = costOf(ledger.owed);
  const assets = costAssets - payableAssets;
  if (assets <= 0n) return undefined;
  ledger.unpaidAssets += release(ledger.owed, assets, costAssets);
  return { kind: "Unpaid", assets: 0n, gainAssets: assets };
}

/** A lost wallet and its successor have one owner, so the debt keeps its cost, and its interest counts when it is paid. */
function inherit(ledger: LoanLedger, lost: LoanLedger, shares: bigint): Figures {
  const costAssets = costOf(lost.owed) + lost.unpaidAssets;
  acquire(ledger.owed, shares, costAssets);
  ledger.heldAssets += lost.heldAssets;
  ledger.inheritedAssets += costAssets - lost.heldAssets;
  return { kind: "Inherited", assets: 0n, accruedAssets: lost.heldAssets, basisAssets: costAssets };
}

function passOn(ledger: LoanLedger): Figures {
  const { owed, heldAssets, unpaidAssets } = ledger;
  const costAssets = dispose(owed, owed.total.shares) + unpaidAssets;
  ledger.inheritedAssets -= costAssets - heldAssets;
  [ledger.heldAssets, ledger.unpaidAssets] = [0n, 0n];
  return {
    kind: "PassedOn",
    assets: 0n,
    accruedAssets: -heldAssets,
    basisAssets: costAssets,
    gainAssets: -unpaidAssets,
  };
}
