import { ZeroAddress, dataSlice, getAddress } from "ethers";

import { answerOr, explainRevert, failedCallOf } from "../../protocol/contracts.ts";
import { namedAddresses } from "../../protocol/deployment.ts";
import { isContractFailure } from "../../protocol/nodeError.ts";
import { Refusal } from "../../protocol/refusal.ts";
import type { Call } from "../action.ts";
import type { Text } from "../figures.ts";
import { assetOfClass } from "../planAsset.ts";
import { readTokenStatus, type TransferRole } from "./tokenStatus.ts";
import {
  directTransfersOf,
  possibleTransfersOf,
  type ChainView,
  type TokenTransfers,
  type Transfer,
} from "./tokenTransfers.ts";
import { isApproval, unitOf } from "./wallet.ts";

// Names what a stablecoin's issuer has put in the way of a payment. The tokens do not: Tether reverts without a reason,
// and Circle with a string that names no account. Both look like a missing approval in a trial.

/** What the token would do to a transfer. */
interface Obstacle {
  readonly refusal: Refusal;
  /** `fails`: the call reverts. `loses`: it passes, and the money is frozen. `warns`: it is worth sending anyway. */
  readonly result: "fails" | "loses" | "warns";
}

const ROLES: readonly TransferRole[] = ["sender", "spender", "recipient"];

function paused(symbol: string): Refusal {
  return new Refusal("Token_Paused", {
    en: `The issuer of ${symbol} has paused all its transfers. Try again when the pause has ended. Due dates keep running, so tell the payee and the deal's agent if you owe a payment.`,
    ja: `${symbol}の発行者がすべての送金を停止しています。再開後にやり直してください。支払期限は進行するため、支払義務がある場合は受取人と案件のエージェントに連絡してください。`,
  });
}

function blocklisted(symbol: string, who: Text): Refusal {
  return new Refusal("Token_Blocklisted", {
    en: `The issuer of ${symbol} has blocklisted ${who.en}, so the token refuses this payment. Only the issuer can lift that. Try again when it has, or choose another counterparty for a trade.`,
    ja: `${symbol}の発行者が${who.ja}をブロックリストに登録しているため、この支払いは拒否されます。解除できるのは発行者だけです。解除後にやり直すか、取引の場合は別の相手を選んでください。`,
  });
}

function frozenOnArrival(symbol: string, who: Text): Refusal {
  return new Refusal("Token_RecipientBlocklisted", {
    en: `The issuer of ${symbol} has blocklisted ${who.en}. The token would deliver this payment, but the money could not leave again, and the issuer can destroy it. Wait until the issuer lifts that, unless the payment is due. Unclaimed money stays yours.`,
    ja: `${symbol}の発行者が${who.ja}をブロックリストに登録しています。この支払いは届きますが、その資金は動かせなくなり、発行者が消却することもできます。期限のある支払いでなければ、解除を待ってください。未受領の資金の権利は失われません。`,
  });
}

function feeTaken(symbol: string, percent: string): Refusal {
  return new Refusal("Token_TransferFee", {
    en: `The issuer of ${symbol} has switched on a transfer fee of up to ${percent} %. The contracts refuse payments that arrive short, and what they pay out arrives less the fee. Wait until the issuer removes the fee, and tell the payee and the deal's agent if you owe a payment.`,
    ja: `${symbol}の発行者が最大${percent}%の送金手数料を有効にしています。コントラクトは額の不足する入金を拒否し、払い出しは手数料を差し引かれて届きます。手数料の廃止を待ち、支払義務がある場合は受取人と案件のエージェントに連絡してください。`,
  });
}

function nameOf({ deployment }: ChainView, account: string, caller: string): Text {
  if (account === getAddress(caller)) return { en: `your account ${account}`, ja: `ご自身のアカウント${account}` };
  const [name] = namedAddresses(deployment.addresses).find(([, address]) => address === account) ?? [];
  if (name !== undefined) return { en: `the ${name} contract ${account}`, ja: `${name}コントラクト${account}` };
  const isFacility = deployment.facilities.some(({ address }) => address === account);
  return isFacility ? { en: `the facility ${account}`, ja: `案件${account}` } : { en: account, ja: account };
}

/** The obstacles to transfers of one token. It takes one request if there are none. */
async function obstaclesTo(view: ChainView, caller: string, { token, transfers }: TokenTransfers): Promise<Obstacle[]> {
  const parties = transfers.flatMap((transfer) =>
    ROLES.flatMap((role) => (transfer[role] ? [{ transfer, role, account: getAddress(transfer[role]) }] : [])),
  );
  const status = await readTokenStatus(view.provider, token, [...new Set(parties.map(({ account }) => account))]);
  const listed = parties.filter(({ account }) => status.blocklisted?.includes(account));
  const feeBps = status.feeBps ?? 0n;
  if (status.isPaused !== true && listed.length === 0 && feeBps === 0n) return [];
  const { symbol } = await unitOf(view, token);
  const resultOf = (stopped: readonly Transfer[]) => (stopped.every((one) => one.isOptional) ? "warns" : "fails");
  const obstacles: Obstacle[] = status.isPaused ? [{ refusal: paused(symbol), result: resultOf(transfers) }] : [];
  for (const { transfer, role, account } of listed) {
    const who = nameOf(view, account, caller);
    if (status.refusedRoles.includes(role))
      obstacles.push({ refusal: blocklisted(symbol, who), result: resultOf([transfer]) });
    else if (role === "recipient")
      obstacles.push({
        refusal: frozenOnArrival(symbol, who),
        result: transfer.isOwed || transfer.isOptional ? "warns" : "loses",
      });
  }
  // The contracts measure what they take with an allowance, but not what they pay out.
  const taken = transfers.filter(({ spender }) => spender !== undefined);
  if (feeBps > 0n) obstacles.push({ refusal: feeTaken(symbol, String(Number(feeBps) / 100)), result: resultOf(taken) });
  return obstacles;
}

const spenderOf = ({ data }: Call) => getAddress(dataSlice(data, 16, 36));

/**
 * Refuses calls that the token would refuse, or whose money it would freeze, and returns warnings about the rest.
 * `passed` are the calls that the chain has accepted in a trial: they may move nothing, as a lease without a deposit does.
 */
export async function checkTokens(
  view: ChainView,
  caller: string,
  calls: readonly Call[],
  passed: readonly Call[] = [],
): Promise<Text[]> {
  const approvals = calls.filter(isApproval);
  const mains = calls.filter((call) => !isApproval(call));
  const moves = await Promise.all(
    mains.map((call) => directTransfersOf(view, caller, call, approvedTokenOf(view, approvals, call))),
  );
  // An approval by itself serves an order or a lease that is signed now and carried out later.
  const isLater = mains.length === 0;
  if (isLater && approvals.length > 0) moves.push(await laterTransfersOf(view, caller, approvals.at(-1)!));
  const isPassed = mains.every((call) => passed.some(({ to, data }) => to === call.to && data === call.data));
  const byToken = Map.groupBy(
    moves.filter((move) => move !== undefined),
    ({ token }) => getAddress(token),
  );
  const found = await Promise.all(
    [...byToken].map(([token, own]) =>
      obstaclesTo(view, caller, { token, transfers: own.flatMap((one) => one.transfers) }),
    ),
  );
  const obstacles = found.flat().filter(({ result }) => result !== "fails" || isLater || !isPassed);
  const worst =
    obstacles.find(({ result }) => result === "fails" && !isLater) ??
    obstacles.find(({ result }) => result === "loses");
  if (worst !== undefined) throw worst.refusal;
  const texts = obstacles.map(({ refusal: { facts } }) => ({ en: String(facts["en"]), ja: String(facts["ja"]) }));
  return [...new Map(texts.map((text) => [text.en, text])).values()];
}

/** The token that a call takes, if the plan approves it. The exchange and the markets also take shares. */
function approvedTokenOf({ deployment: { addresses } }: ChainView, approvals: readonly Call[], { to }: Call) {
  if (to === addresses.exchange || to === addresses.markets) return undefined;
  return approvals.find((approval) => spenderOf(approval) === to)?.to;
}

async function laterTransfersOf(view: ChainView, caller: string, approval: Call): Promise<TokenTransfers> {
  const [token, spender] = [approval.to, spenderOf(approval)];
  if (spender !== view.deployment.addresses.exchange)
    return { token, transfers: [{ sender: caller, spender, recipient: spender, isOwed: true }] };
  const asset = token === view.deployment.addresses.asset ? token : await answerOr(assetOfClass(view, token), token);
  return { token: asset, transfers: [asset === token ? { sender: caller, spender } : { spender, recipient: caller }] };
}

/** The refusals in which a token's own revert arrives. */
const OF_TOKENS = ["Error", "SafeERC20FailedOperation"];

/** The issuer's measure that made a call fail, as a refusal. If there is none, the error itself. */
export async function withTokenCause(view: ChainView, error: unknown): Promise<unknown> {
  const refusal = error instanceof Refusal ? error : explainRevert(error);
  const isShort = refusal?.code === "Settlement_WrongAmount";
  const isOfToken = refusal === undefined ? isContractFailure(error) : OF_TOKENS.includes(refusal.code);
  const call = failedCallOf(error);
  if (call === undefined || !(isShort || isOfToken)) return error;
  // If the search fails too, the first error says more.
  const obstacles = await obstaclesToCall(view, call.from ?? ZeroAddress, call).catch(() => []);
  const cause = obstacles.find(
    ({ result, refusal: { code } }) => result === "fails" && (code === "Token_TransferFee") === isShort,
  );
  if (cause === undefined) return error;
  return isShort ? new Refusal(refusal.code, { ...refusal.facts, ...cause.refusal.facts }) : cause.refusal;
}

async function obstaclesToCall(view: ChainView, caller: string, call: Call): Promise<Obstacle[]> {
  const moves = isApproval(call)
    ? { token: call.to, transfers: [{ sender: caller, spender: spenderOf(call) }] }
    : await possibleTransfersOf(view, caller, call);
  return moves === undefined ? [] : await obstaclesTo(view, caller, moves);
}
