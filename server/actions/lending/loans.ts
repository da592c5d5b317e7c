import { HOLD_SEC, liquidAssets, measureLoan, settleLoan, utilizationWad } from "../../model/market.ts";
import { sum } from "../../protocol/bigints.ts";
import { answerOr, answerOrRefusal } from "../../protocol/contracts.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { stepOf, type ActionContext, type CallStep, type Plan } from "../action.ts";
import { change, figureText, time, type Text } from "../figures.ts";
import { demandOpenLending } from "../modules.ts";
import { demandAllowed } from "../newBusiness.ts";
import { asking, stopping } from "../risks.ts";
import { checkTokens } from "../stablecoin/tokenRefusals.ts";
import { readTokenStatus } from "../stablecoin/tokenStatus.ts";
import { approvalSteps, holdingOf, sharesEffect, walletEffect, type Holding } from "../stablecoin/wallet.ts";
import { planPrice } from "./lendingPrice.ts";
import { demandCash, isWholeRepayment, makeMove, planSweep, type Made, type Move, type Standing } from "./loanMove.ts";
import { compareLoans, LOAN_WORDS, previewLoan } from "./loanPreview.ts";
import { compareUtilization } from "./marketFigures.ts";
import { marketNow, type MarketNow, type MarketPlace } from "./marketNow.ts";
import { demandKnownMarket, MARKETS_NAME } from "./markets.ts";
import { framingOf, isMined, PAY_OUT } from "./marketSentences.ts";
import { findAddingLoss } from "./unbackedLoan.ts";

// A borrower's plans in a lending market.

export type { Move };

/**
 * One move, a pledge with its loan, or a repayment with the shares that it frees. All calls are known at once, so a
 * wallet can send them as one batch. `mined` has the labels of the steps that an earlier attempt completed.
 */
export async function movesPlan(
  context: ActionContext,
  market: MarketPlace,
  wished: readonly Move[],
  mined: ReadonlySet<string> = new Set(),
): Promise<Plan> {
  const left = wished.filter(({ verb }) => !isMined(verb, mined));
  const has = (...verbs: readonly Move["verb"][]) => left.some(({ verb }) => verbs.includes(verb));
  await demandOpening(context, market, has("supplyCollateral"), has("borrow"));
  const [now, cash, shares] = await Promise.all([
    marketNow(context, market, context.account),
    holdingOf(context, market.params.loanToken),
    has("supplyCollateral", "withdrawCollateral") ? holdingOf(context, market.params.collateralToken) : undefined,
  ]);
  demand(now.isCreated, "Market_Unknown", { id: market.id });
  const { isBorrowingPaused, isWindingUp, isOlder } = now.state;
  // The model refuses these loans for a cause that no price would change.
  const isRefused = ({ asked }: Move) =>
    isBorrowingPaused || isWindingUp || asked === "all" || asked > liquidAssets(now.totals);
  const needsPrice = left.some((move) => move.verb === "borrow" && !isRefused(move));
  const priced = needsPrice ? await planPrice(context, market) : undefined;
  const before = { ...now, state: { ...now.state, price: priced?.price ?? now.state.price } };
  const { state, position } = before;

  const moves = left.map((move): Move => (isWholeRepayment(move, before, cash) ? { ...move, asked: "all" } : move));
  const isWhole = (move?: Move) => move?.verb === "repay" && move.asked === "all";
  // The income can only go to the debt. It goes first, unless the user has named the amount that the wallet pays.
  const isSweeping =
    !isOlder && position.borrowShares > 0n && (isWhole(moves[0]) || moves[0]?.verb === "withdrawCollateral");
  const sweep = isSweeping ? await planSweep(context, market, before) : undefined;
  let after: Standing = sweep ?? { ...before, openShares: position.borrowShares };
  const made: Made[] = [];
  for (const move of moves) {
    if (isWhole(move) && after.openShares === 0n && (sweep !== undefined || position.heldAssets > 0n)) continue;
    const next = await makeMove({ context, market, state, cash, shares }, move, after);
    made.push(next);
    after = next;
  }
  const paidAssets = sum(made.map((one) => one.paidAssets));
  demandCash(cash, paidAssets, before);
  if (paidAssets > 0n) await demandReturns(context, market, before, has("withdrawCollateral"));
  const payOut = await planPayOut(context, market, { ...before, ...after });
  const last = payOut ?? after;
  const borrowed = made.find(({ verb }) => verb === "borrow");
  if (borrowed !== undefined) await demandBorrower(context, market, borrowed.movedAssets);
  const steps = [
    ...(sweep ? [sweep.step] : []),
    ...(await listSteps(context, made, priced?.steps ?? [], { cash, shares })),
    ...(payOut ? [payOut.step] : []),
  ];
  demand(steps.length > 0, "Market_ZeroAmount", {});

  const loan = borrowed && (await previewLoan(context, market, before, after, cash));
  const loss = paidAssets > 0n || has("supplyCollateral") ? await findAddingLoss(context, market, before) : undefined;
  const addedAssets = (payOut?.movedAssets ?? 0n) - paidAssets;
  const addedShares = position.collateralShares - last.position.collateralShares;
  const [was, is] = [measureLoan(before.totals, position, state), measureLoan(last.totals, last.position, state)];
  // A step's label names its amount, unless interest makes that uncertain.
  const isUnnamed = payOut !== undefined || made.some((one) => one.mostAssets > one.paidAssets);
  return {
    ...(made.length > 0 && framingOf(made)),
    steps,
    effects: [
      ...(shares ? [{ ...sharesEffect(shares, addedShares), moved: undefined }] : []),
      ...(addedAssets === 0n ? [] : [{ ...walletEffect(cash, addedAssets), ...(!isUnnamed && { moved: undefined }) }]),
      ...(sweep ? [{ label: LOAN_WORDS.income, ...change(sweep.incomeAssets, -sweep.movedAssets, cash) }] : []),
      ...(loan?.effects ?? []),
      ...compareLoans(before, last, state, { cash, shares }),
      ...(was.owedAssets === is.owedAssets ? [] : [compareUtilization(before.totals, last.totals)]),
    ],
    warnings: [
      ...(loss ? [stopping("unbackedLoan", loss)] : []),
      ...(isOlder && is.owedAssets > 0n ? warnOfOlder(has("withdrawCollateral")) : (loan?.warnings ?? [])),
    ],
    preview: {
      verb: wished.at(-1)!.verb,
      market: market.id,
      movedAssets: sum(made.map(({ movedAssets }) => movedAssets)),
      movedShares: sum(made.map(({ movedShares }) => movedShares)),
      sweptAssets: sweep?.movedAssets ?? 0n,
      paidOutAssets: payOut?.movedAssets ?? 0n,
      owedBeforeAssets: was.owedAssets,
      owedAfterAssets: is.owedAssets,
      heldAfterAssets: last.position.heldAssets,
      maxDebtAfterAssets: is.maxAssets,
      utilizationAfterWad: utilizationWad(last.totals),
      ...loan?.preview,
    },
  };
}

/** The checks of the moves that put shares at risk. The others lead out of a market, and must always be possible. */
async function demandOpening(context: ActionContext, market: MarketPlace, isPledging: boolean, isBorrowing: boolean) {
  if (isPledging) await demandAllowed(context, { group: "invest", name: "supply-collateral" }, { market });
  if (isBorrowing) await demandAllowed(context, { group: "invest", name: "borrow" }, { market });
  if (isPledging) await demandOpenLending(context);
  if (isPledging || isBorrowing) demandKnownMarket(context, market);
}

/** The moves with their approvals. An allowance that suffices for each of two payments may not do so for both. */
async function listSteps(
  context: ActionContext,
  made: readonly Made[],
  appraisal: readonly CallStep[],
  { cash, shares }: { readonly cash: Holding; readonly shares: Holding | undefined },
): Promise<CallStep[]> {
  const approve = (held: Holding, units: bigint) =>
    approvalSteps(context, held, units, context.deployment.addresses.markets, MARKETS_NAME);
  const mostAssets = sum(made.map((one) => one.mostAssets));
  const steps = mostAssets > 0n ? await approve(cash, mostAssets) : [];
  for (const { verb, units, step } of made) {
    if (verb === "supplyCollateral") steps.push(...(await approve(shares!, units)));
    steps.push(...(verb === "borrow" ? appraisal : []), step);
  }
  return steps;
}

/**
 * Pays out the held money of a position that is left without debt. A multisig leaves that to the keeper, who would
 * otherwise come first, and so make the whole batch fail.
 */
async function planPayOut(context: ActionContext, { params }: MarketPlace, after: MarketNow & Standing) {
  const { contracts, account, signingDelaySec } = context;
  const { totals, position, state } = after;
  if (position.heldAssets === 0n || position.borrowShares > 0n || signingDelaySec !== undefined) return undefined;
  if (!(await mayBePaid(context, params))) return undefined;
  const call = await stepOf(PAY_OUT.label, contracts.markets.settleLoan.populateTransaction(params, account));
  return { ...settleLoan(totals, position, state), step: { ...call, ...PAY_OUT } };
}

async function mayBePaid({ contracts, provider, account }: ActionContext, params: MarketPlace["params"]) {
  const share = contracts.classToken(params.collateralToken);
  const [maySend, frozenShares, { blocklisted = [] }] = await Promise.all([
    share.canSend(account),
    share.getFrozenTokens(account),
    readTokenStatus(provider, params.loanToken, [account]),
  ]);
  return maySend && frozenShares === 0n && blocklisted.length === 0;
}

/** Refuses a payment for shares that cannot come back, or beside held money that could then neither come nor repay. */
async function demandReturns(
  context: ActionContext,
  { params }: MarketPlace,
  { position }: MarketNow,
  takesShares: boolean,
): Promise<void> {
  const { contracts, account } = context;
  if (takesShares)
    demand(
      await answerOr(contracts.classToken(params.collateralToken).canReceive(account), true),
      "ERC7943CannotReceive",
      { account },
    );
  if (position.heldAssets === 0n) return;
  const until = figureText(time(position.borrowedAt + HOLD_SEC));
  demand(await mayBePaid(context, params), "Invest_HeldForGood", {
    en: `Your held money cannot be paid out while your account or shares are frozen, and only a debt lets it go back. Wait until ${until}, when it repays the debt, and then repay the rest. Without a keeper, run "rackbond exit claim" first.`,
    ja: `アカウントまたは持分が凍結されている間、留保中の借入金は払い出せず、債務がなければ返済にも充てられません。${until}に債務の返済に充てられるのを待ってから、残りを返済してください。`,
  });
}

/**
 * Refuses a loan before its shares are pledged or appraised; the contract checks the price and the limit last. It also
 * refuses one that the token would not pay out, which would only cost interest.
 */
async function demandBorrower(context: ActionContext, { params }: MarketPlace, assets: bigint): Promise<void> {
  const { account } = context;
  const { borrow, settleLoan: payOut } = context.contracts.markets;
  const answer = await answerOrRefusal(borrow.staticCall(params, assets, 0n, account, account, { from: account }));
  if (answer instanceof Refusal && !["Market_Unhealthy", "Valuation_Stale"].includes(answer.code)) throw answer;
  await checkTokens(context, account, [await payOut.populateTransaction(params, account)]);
}

function warnOfOlder(takesSharesBack: boolean): Text[] {
  return takesSharesBack ? asking(LOAN_WORDS.older) : [LOAN_WORDS.older];
}
