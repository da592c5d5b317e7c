import { HOLD_SEC, owedAssets } from "../../model/market.ts";
import { min, sum } from "../../protocol/bigints.ts";
import { trial } from "../../protocol/contracts.ts";
import { Refusal } from "../../protocol/refusal.ts";
import { causeOf, type Cause, type Wait } from "../../protocol/waits.ts";
import { readTokenStatus } from "../stablecoin/tokenStatus.ts";
import type { Caller, DueCall, WatchedMarket } from "./call.ts";
import { showLife, type WaitingLoan } from "./life.ts";

// What is due in a lending market: sweeps, the payment of held money, and the start of a wind-up. An older deployment
// has none of this.

/** Sweeps these borrowers' income, and pays out or takes back their held money. Returns what has to wait. */
export async function keepLoans(caller: Caller, market: WatchedMarket, borrowers: readonly string[]): Promise<Wait[]> {
  const waits = await sweepLoans(caller, market, borrowers);
  return [...waits, ...(await settleLoans(caller, market, borrowers))];
}

/** Repays these borrowers' debts from the income of their shares. Returns what has to wait. */
export async function sweepLoans(caller: Caller, market: WatchedMarket, borrowers: readonly string[]): Promise<Wait[]> {
  const { contracts, amount } = caller;
  const { loanToken, oracle } = market.params;
  const waits: Wait[] = [];
  for (const { borrower, debtAssets, incomeAssets } of await readLoans(caller, market, borrowers)) {
    const assets = min(incomeAssets, debtAssets);
    if (assets === 0n) continue;
    // Once the facility is ending, the smallest debt stops all withdrawals.
    const isWorthwhile =
      assets >= (await caller.dustAssets(loanToken)) ||
      (assets === debtAssets && (await contracts.classPrice(oracle).isEnding()));
    if (!isWorthwhile) continue;
    const text = `repay ${amount?.(assets, loanToken) ?? assets} of the loan of ${borrower} from its shares' income`;
    const call = { ...describeCall(caller, market, "repayFromIncome", borrower), verb: "sweep", text } as const;
    const refusal = await trial(call.method.staticCall(...call.args));
    if (refusal instanceof Refusal) waits.push({ subject: `sweep ${call.subject}`, cause: causeOf(refusal) });
    else await caller.attempt(call);
  }
  return waits;
}

/** Pays out or takes back these borrowers' held money, and shows life where that is all it lacks. Returns what waits. */
export async function settleLoans(
  caller: Caller,
  market: WatchedMarket,
  borrowers: readonly string[],
): Promise<Wait[]> {
  const causes = new Map<string, Cause>();
  const waiting = new Map<string, WaitingLoan>();
  const settleEach = async (some: readonly string[]) => {
    for (const loan of await readLoans(caller, market, some)) {
      const obstacle = await settle(caller, market, loan);
      waiting.delete(loan.borrower);
      if (obstacle === undefined) continue;
      if ("kind" in obstacle) causes.set(loan.borrower, obstacle);
      else waiting.set(loan.borrower, obstacle);
    }
  };
  await settleEach(borrowers);
  if (waiting.size > 0) {
    const explain = await showLife(caller, market, [...waiting.values()]);
    const aliveAt = await caller.contracts.classPrice(market.params.oracle).aliveAt();
    await settleEach([...waiting].filter(([, { borrowedAt }]) => borrowedAt <= aliveAt).map(([borrower]) => borrower));
    for (const [borrower, loan] of waiting) causes.set(borrower, explain(loan));
  }
  return [...causes].map(([borrower, cause]) => ({ subject: `loan of ${nameLoan(market, borrower)}`, cause }));
}

/**
 * Whether a market winds up with debt that its borrowers' held money, their waiting income and the facility's cash do
 * not end. Only then is the first `collect` due, because it ends `withdraw` for good.
 */
export async function isWindUpDue(
  caller: Caller,
  market: WatchedMarket,
  borrowers: readonly string[],
): Promise<boolean> {
  const { markets, classToken } = caller.contracts;
  if (!(await markets.isWindingUp(market.params))) return false;
  const facility = caller.contracts.facility(market.facility);
  const [loans, [comingAssets = 0n], allShares] = await Promise.all([
    readLoans(caller, market, borrowers),
    facility.cashAssets().then((cashAssets) => facility.enforcementAssets(cashAssets)),
    classToken(market.params.collateralToken).totalSupply(),
  ]);
  const staying = loans.map(({ debtAssets, heldAssets, incomeAssets, collateralShares }) => {
    const payingAssets = heldAssets + incomeAssets + (comingAssets * collateralShares) / allShares;
    return debtAssets - min(debtAssets, payingAssets);
  });
  return sum(staying) >= (await caller.dustAssets(market.params.loanToken));
}

type Loan = Awaited<ReturnType<typeof readLoans>>[number];

/** The debts are those of the market's last accrual. */
async function readLoans({ contracts: { markets } }: Caller, { id, params }: WatchedMarket, all: readonly string[]) {
  return await Promise.all(
    all.map(async (borrower) => {
      const [totals, { borrowShares, collateralShares }, held, incomeAssets] = await Promise.all([
        markets.market(id),
        markets.position(id, borrower),
        markets.heldLoan(id, borrower),
        markets.claimableIncome(params, borrower),
      ]);
      const debtAssets = owedAssets(totals, borrowShares);
      return {
        borrower,
        debtAssets,
        collateralShares,
        incomeAssets,
        heldAssets: held.assets,
        borrowedAt: held.borrowedAt,
      };
    }),
  );
}

/** Settles one loan as far as that is due. Returns the loan if it lacks only a sign of life, or else why it waits. */
async function settle(caller: Caller, market: WatchedMarket, loan: Loan): Promise<Cause | WaitingLoan | undefined> {
  const { borrower, debtAssets, heldAssets, borrowedAt } = loan;
  const { loanToken } = market.params;
  if (heldAssets < (await caller.dustAssets(loanToken))) return undefined;
  const call = describeCall(caller, market, "settleLoan", borrower);
  const money = `the ${caller.amount?.(heldAssets, loanToken) ?? heldAssets} that are held for ${borrower}`;
  const expiresAt = borrowedAt + HOLD_SEC;
  if (debtAssets > 0n && caller.nowAt > expiresAt) {
    const text = `repay the loan with ${money}, because they were not paid out in seven days`;
    if ((await caller.attempt({ ...call, verb: "takeBack", text })) !== undefined) return undefined;
    const [left] = (await readLoans(caller, market, [borrower])) as [Loan];
    return left.debtAssets === 0n ? await settle(caller, market, left) : undefined;
  }
  const refusal = await trial(call.method.staticCall(...call.args));
  if (refusal instanceof Refusal && refusal.code !== "Market_NotShownAlive") return causeOf(refusal);
  const obstacle = await findObstacle(caller, market, loan);
  if (obstacle !== undefined) return obstacle;
  if (refusal instanceof Refusal) return { borrowedAt, expiresAt, assets: min(heldAssets, debtAssets) };
  await caller.attempt({ ...call, verb: "payOut", text: `pay out ${money}` });
  return undefined;
}

/**
 * What would stop a payment even after a sign of life, which is then not worth its gas. Tether would pay into a
 * blocklisted wallet, where its issuer can destroy the money.
 */
async function findObstacle(
  { contracts }: Caller,
  { params }: WatchedMarket,
  { borrower, debtAssets }: Loan,
): Promise<Cause | undefined> {
  const share = contracts.classToken(params.collateralToken);
  const [price, maySend, frozenShares, { isPaused, blocklisted = [] }] = await Promise.all([
    debtAssets === 0n ? undefined : trial(contracts.classPrice(params.oracle).price()),
    share.canSend(borrower),
    share.getFrozenTokens(borrower),
    readTokenStatus(contracts.markets.runner!.provider!, params.loanToken, [borrower]),
  ]);
  if (price instanceof Refusal) return causeOf(price);
  if (!maySend || frozenShares > 0n) return { kind: "Refused", code: "Market_MayNotSend" };
  if (isPaused === true) return { kind: "Refused", code: "Token_Paused" };
  return blocklisted.length > 0 ? { kind: "PayeeBlocklisted" } : undefined;
}

function describeCall(
  { contracts }: Caller,
  market: WatchedMarket,
  name: "repayFromIncome" | "settleLoan",
  borrower: string,
): Pick<DueCall, "method" | "args" | "subject"> {
  const method = contracts.markets.getFunction<DueCall["method"]>(name);
  return { method, args: [market.params, borrower], subject: nameLoan(market, borrower) };
}

function nameLoan({ id }: WatchedMarket, borrower: string): string {
  return `${borrower} in market ${id}`;
}
