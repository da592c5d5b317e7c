import { max } from "../../protocol/bigints.ts";
import { centOf } from "../../wording/shownAmounts.ts";
import { BATCH_OPEN_SEC, BATCH_STEP_SEC, neededStepCount } from "../../model/batch.ts";
import { estimateMoneyBack } from "../../model/moneyBack.ts";
import { isOlder } from "../../older/marks.ts";
import { DOLLAR, vaultIn, vaultsOf, withVault, type VaultPlace } from "../../protocol/currencies.ts";
import { demand } from "../../protocol/refusal.ts";
import { assetFacts } from "../../wording/refusals/telling.ts";
import { BPS } from "../../protocol/units.ts";
import type { Vault } from "../../schemas/exchange.ts";
import type { VaultOutlook } from "../../schemas/vaultOutlook.ts";
import { demandEligible } from "../../wording/papers/credential.ts";
import { chainTimeAt, defineAction, stepOf, type ActionContext, type Plan, type Step } from "../action.ts";
import { AMOUNT, SHARES } from "../shares/classes.ts";
import { amountField, optional, wholeField } from "../fields.ts";
import { amount, change, figureText, sentence, time, type Text } from "../figures.ts";
import { demandOpenVault } from "../modules.ts";
import { folded, leading } from "../ranks.ts";
import { holdsOf, suspensionWarnings } from "./vaultHolds.ts";
import { approvalSteps, demandHeld, holdingOf, sharesEffect, unitOf, walletEffect } from "../stablecoin/wallet.ts";

// An account's actions in the income vault.

/** A deposit is refused if it would give this much fewer shares than were shown. */
const SLIPPAGE_BPS = 50n;

const WORDS = {
  vault: { en: "the vault", ja: "ボールト" },
  deposit: { en: "Deposit", ja: "預入" },
  ownWorth: { en: "Value of your shares", ja: "保有持分の評価額" },
  lossNote: (loss: string) => ({
    en: `If you redeemed right away, you would get ${loss} less than you deposit, because redemptions are valued after haircuts.`,
    ja: `償還はヘアカット控除後の評価額で行われるため、すぐに償還すると、受取額は預入額を${loss}下回ります。`,
  }),
  residuals: {
    en: "This vault may hold equity, whose value has no upper bound. Others can gain at your cost by depositing just before money arrives, and its allocator can sell them too cheaply.",
    ja: "このボールトは、価値に上限のない劣後持分を保有できます。入金の直前に預け入れた人が利益を得てその分を負担させられたり、アロケーターが不当に安く売却したりするおそれがあります。",
  },
  redeem: { en: "Request redemption", ja: "償還を申請" },
  inWaiting: { en: "Your shares in the queue", ja: "申請中の口数" },
  ahead: { en: "Whole queue", ja: "待機中の合計" },
  worthAtExit: { en: "Worth now", ja: "現在の評価額" },
  fillableFrom: { en: "Paid at the earliest", ja: "最短の支払日時" },
  notKnown: { en: "not known yet", ja: "未定" },
  expected: { en: "Expected to be paid in full", ja: "全額支払いの見込み" },
  unscheduled: { en: "not known: scheduled payments do not cover it", ja: "不明（予定分配金では賄えません）" },
  noApi: { en: "not known without --api", ja: "不明（--apiの指定が必要です）" },
  noAnswer: { en: "not known: the portal did not answer", ja: "不明（ポータルが応答しません）" },
  assumes: {
    en: "The expected date assumes that all rent is paid. New deposits can bring it forward. A default, or later requests that join your batch, put it off.",
    ja: "この見込みは、賃料を全額回収した場合のものです。新たな預入があれば早まることがあり、債務不履行や同じバッチへの後続の申請があれば遅れます。",
  },
  estimateNote: {
    en: "The price is set when the batch is paid, not now.",
    ja: "償還価格は申請時ではなく、バッチの支払時に確定します。",
  },
  lowExit: {
    en: "The redemption price is far below the deposit price, so the batch waits a day for each per cent beyond the allowed discount. With a valid credential you can cancel until it is paid; if you do not, you get the low price.",
    ja: "償還価格が預入価格を大きく下回るため、バッチは許容幅を超える差の1%につき1日待機します。有効な保有資格があれば、支払いまでは取り消せます。取り消さない場合は、低い価格で支払われます。",
  },
  claim: { en: "Claim", ja: "受け取る" },
  claimable: { en: "Ready to claim", ja: "受取可能額" },
  cancel: { en: "Cancel", ja: "取消" },
  takeBack: { en: "Take the shares back", ja: "持分の返還" },
  request: { en: "Request", ja: "申請" },
};

/** An account's request for redemption. */
export interface VaultRequest {
  readonly requestId: bigint;
  readonly pendingShares: bigint;
  readonly claimableShares: bigint;
  readonly cancelledShares: bigint;
}

/** The account's requests at the newest block. */
export async function requestsOf({
  contracts: { vault },
  account,
}: Pick<ActionContext, "contracts" | "account">): Promise<VaultRequest[]> {
  const requests = (await vault.requestIds(account)).map(async (requestId) => {
    const [pendingShares, claimableShares, cancelledShares] = await Promise.all([
      vault.pendingRedeemRequest(requestId, account),
      vault.claimableRedeemRequest(requestId, account),
      vault.claimableCancelRedeemRequest(requestId, account),
    ]);
    return { requestId, pendingShares, claimableShares, cancelledShares };
  });
  return await Promise.all(requests);
}

/** The shares of these requests that the vault has not paid yet. */
export function waitingIn(requests: readonly VaultRequest[]): bigint {
  return requests.reduce((sum, { pendingShares }) => sum + pendingShares, 0n);
}

/** The shares that wait in the batches after the last of these requests that still waits. */
export async function readLaterShares(
  { contracts: { vault } }: Pick<ActionContext, "contracts">,
  requests: readonly VaultRequest[],
): Promise<bigint> {
  const last = requests.findLast(({ pendingShares }) => pendingShares > 0n);
  if (last === undefined) return 0n;
  let laterShares = 0n;
  for (let requestId = last.requestId + 1n; ; requestId++) {
    const { openedAt, heldShares } = await vault.batch(requestId);
    if (openedAt === 0n) return laterShares;
    laterShares += heldShares;
  }
}

/** A context in which the vault and the settlement token are those of another currency. */
export async function inVault<Context extends Omit<ActionContext, "account">>(
  context: Context,
  named: Pick<VaultPlace, "code"> | undefined,
): Promise<Context> {
  // A page has the vault's address from the API, so only the currency is taken.
  const place = vaultIn(context.deployment, named?.code);
  if (place.code === DOLLAR) return context;
  const addresses = { ...context.deployment.addresses, vault: place.address, asset: place.asset };
  return {
    ...context,
    deployment: { ...context.deployment, addresses },
    contracts: withVault(context.contracts, place),
    asset: await unitOf(context, place.asset),
  };
}

export const CURRENCY = optional<VaultPlace>({
  kind: "code",
  label: { en: "Currency", ja: "通貨" },
  about: "currency of the vault, such as JPY; default: USD",
  suggest: ({ deployment }) => Promise.resolve(vaultsOf(deployment).map(({ code }) => code)),
  read: (text, { deployment }) => vaultIn(deployment, text),
});

/** One of the two tokens of the vault that `CURRENCY` names. */
const tokenOf =
  (part: "asset" | "address") =>
  (earlier: { currency?: VaultPlace }, { deployment }: ActionContext) =>
    (earlier.currency ?? vaultIn(deployment))[part];

const vaultShares = (context: ActionContext) => holdingOf(context, context.deployment.addresses.vault);

export const deposit = defineAction({
  group: "invest",
  name: "deposit",
  title: { en: "Deposit to the vault", ja: "ボールトへの預入" },
  about: "deposit money in the income vault",
  fields: { currency: CURRENCY, amount: amountField(AMOUNT, "amount in the vault's token", tokenOf("asset")) },
  async plan(given, { currency, amount: assets }) {
    const context = await inVault(given, currency);
    const { account } = context;
    const { vault } = context.contracts;
    await demandOpenVault(context);
    const [cash, shares, mayHold, isPaused, maxAssets] = await Promise.all([
      holdingOf(context),
      vaultShares(context),
      vault.canReceive(account),
      vault.isPaused(),
      vault.maxDeposit(account),
    ]);
    if (!mayHold) await demandEligible(context.contracts.gate, account);
    demand(mayHold, "Invest_NoCredential", { account });
    demand(!isPaused, "Vault_Paused", {});
    const isOlderVault = await isOlder("vault", vault);
    if (maxAssets === 0n && !isOlderVault) await demandCovered(context);
    demand(assets <= maxAssets, "Invest_OverDeposit", { askedAssets: assets, maxAssets, ...assetFacts(cash) });
    demandHeld(cash, assets);
    const gotShares = await vault.previewDeposit(assets);
    const [wasAssets, isAssets, exitAssets] = await Promise.all([
      vault.convertToAssets(shares.units),
      vault.convertToAssets(shares.units + gotShares),
      vault.convertToAssets(gotShares),
    ]);
    const isSeniorOnly = !isOlderVault && (await vault.isSeniorOnly());
    const transaction = isOlderVault
      ? vault.deposit.populateTransaction(assets, account)
      : vault.depositAtLeast.populateTransaction(assets, account, (gotShares * (BPS - SLIPPAGE_BPS)) / BPS);
    const step = await stepOf(WORDS.deposit, transaction);
    // Rounding alone loses a few base units. Prices have four decimals, and so show a loss from one basis point on.
    const lossAssets = assets - exitAssets;
    const isLoss = lossAssets >= centOf(cash.decimalCount) && lossAssets * BPS >= assets;
    return {
      heading: sentence("Deposit {0}", "{0}を預け入れ", amount(assets, cash)),
      done: sentence("You deposited {0} in the vault.", "ボールトに{0}を預け入れました。", amount(assets, cash)),
      steps: [...(await approvalSteps(context, cash, assets, shares.token, WORDS.vault)), step],
      effects: [
        walletEffect(cash, -assets),
        sharesEffect(shares, gotShares),
        { label: WORDS.ownWorth, ...change(wasAssets, isAssets - wasAssets, cash) },
      ],
      warnings: [
        ...(await suspensionWarnings(context)),
        ...(isLoss ? [WORDS.lossNote(figureText(amount(lossAssets, cash, 2)))] : []),
        ...(isSeniorOnly ? [] : [WORDS.residuals]),
      ],
      preview: { paidAssets: assets, gotVaultShares: gotShares, exitAssets },
    };
  },
});

/** Refuses a deposit, as the vault does, while its senior classes lack too much of their claims. */
async function demandCovered({ contracts: { vault } }: ActionContext): Promise<void> {
  const [lackingAssets, entryAssets, maxDiscountBps] = await Promise.all([
    vault.shortAssets(),
    vault.entryAssets(),
    vault.maxDiscountBps(),
  ]);
  const maxAssets = (entryAssets * maxDiscountBps) / BPS;
  demand(lackingAssets <= maxAssets, "Vault_SeniorsShort", { lackingAssets, maxAssets });
}

/** When a new request for these shares is paid in full, or why that is not known. A silent API stops no request. */
async function readPaidAt({ api }: ActionContext, currency: string, shares: bigint): Promise<bigint | Text> {
  if (api === undefined) return WORDS.noApi;
  const search = currency === DOLLAR ? "" : `?${String(new URLSearchParams({ currency }))}`;
  try {
    const [vault, outlook] = await Promise.all([
      api.request<Vault>("GET", `v1/vault${search}`),
      api.request<VaultOutlook>("GET", `v1/vault/outlook${search}`),
    ]);
    const back = estimateMoneyBack(vault, outlook, { addedShares: shares });
    return typeof back !== "string" ? back.at : back === "unscheduled" ? WORDS.unscheduled : WORDS.notKnown;
  } catch {
    return WORDS.noAnswer;
  }
}

/** Adds shares to the queue; by default all. `paidAt` says when so many shares are paid in full, or why it cannot. */
export async function redeemPlan(
  context: ActionContext,
  asked?: bigint,
  paidAt?: (shares: bigint) => Promise<bigint | Text>,
): Promise<Plan> {
  const { account } = context;
  const { vault } = context.contracts;
  const held = await vaultShares(context);
  const shares = asked ?? held.units;
  demand(shares > 0n, "Invest_NoVaultShares", { heldShares: held.units });
  demandHeld(held, shares);
  const [requestId, queuedShares, exitAssets, requests, nowAt] = await Promise.all([
    vault.requestRedeem.staticCall(shares, account, account, { from: account }),
    vault.pendingShares(),
    vault.convertToAssets(shares),
    requestsOf(context),
    chainTimeAt(context),
  ]);
  const { openedAt, requestedShares } = await vault.batch(requestId);
  const isOlderVault = await isOlder("vault", vault);
  const stepCount = isOlderVault ? 0n : await stepsAhead(context);
  // The first step needs no day of waiting.
  const waitSec = stepCount > 1n ? (stepCount - 1n) * BATCH_STEP_SEC : 0n;
  // In an older vault the hour runs from the batch's first request.
  const closedAt = (isOlderVault && requestedShares > 0n ? openedAt : nowAt) + BATCH_OPEN_SEC;
  const holds = await holdsOf(context, nowAt);
  const fillableAt = max(closedAt, holds.untilAt) + waitSec;
  const expected = paidAt && (holds.isOpenEnded ? WORDS.notKnown : await paidAt(shares));
  const paidInFullAt = typeof expected === "bigint" ? max(expected, fillableAt) : null;
  return {
    done: sentence("You asked the vault to buy back {0}.", "{0}の償還を申請しました。", amount(shares, held)),
    steps: [await stepOf(WORDS.redeem, vault.requestRedeem.populateTransaction(shares, account, account))],
    effects: [
      sharesEffect(held, -shares),
      ...folded(
        { label: WORDS.inWaiting, ...change(waitingIn(requests), shares, held) },
        { label: WORDS.ahead, ...change(queuedShares, shares, held) },
      ),
      leading({ label: WORDS.worthAtExit, after: amount(exitAssets, context.asset) }),
      { label: WORDS.fillableFrom, after: holds.isOpenEnded ? WORDS.notKnown : time(fillableAt) },
      ...(expected === undefined
        ? []
        : [{ label: WORDS.expected, after: typeof expected === "bigint" ? time(paidInFullAt!) : expected }]),
    ],
    warnings: [
      WORDS.estimateNote,
      ...(paidInFullAt !== null && paidInFullAt > fillableAt + BATCH_OPEN_SEC ? [WORDS.assumes] : []),
      ...holds.warnings,
      ...(stepCount > 0n ? [WORDS.lowExit] : []),
    ],
    preview: { askedVaultShares: shares, exitAssets, leftVaultShares: held.units - shares, paidInFullAt },
  };
}

/** The steps that a new request needs at the present values. */
async function stepsAhead({ contracts: { vault } }: ActionContext): Promise<bigint> {
  // The least value is that of the oldest batch.
  const [exitAssets, leastAssets, maxDiscountBps, { stepCount }] = await Promise.all([
    vault.totalAssets(),
    vault.leastTotalAssets(),
    vault.maxDiscountBps(),
    vault.batchIds().then(({ oldestId }) => vault.batchSteps(oldestId)),
  ]);
  return neededStepCount({ exitAssets, leastAssets, maxDiscountBps, stepCount });
}

export const redeem = defineAction({
  group: "invest",
  name: "redeem",
  title: { en: "Request redemption", ja: "償還の申請" },
  about: "ask the vault to buy back shares; default: all of them",
  fields: {
    currency: CURRENCY,
    shares: optional(amountField(SHARES, "number of shares, with decimals", tokenOf("address"))),
  },
  api: "optional",
  async plan(given, { currency, shares }) {
    const paidAt = (asked: bigint) => readPaidAt(given, vaultIn(given.deployment, currency?.code).code, asked);
    return await redeemPlan(await inVault(given, currency), shares, paidAt);
  },
});

export const cancelRedemption = defineAction({
  group: "invest",
  name: "cancel-redemption",
  title: { en: "Cancel the request", ja: "申請の取消" },
  about: "take back the shares that still wait in the vault's queue",
  fields: { currency: CURRENCY, request: optional(wholeField(WORDS.request, "only the request with this number")) },
  isRepeatable: true,
  async plan(given, { currency, request }) {
    const context = await inVault(given, currency);
    const { account } = context;
    const { vault } = context.contracts;
    const [held, all] = await Promise.all([vaultShares(context), requestsOf(context)]);
    const requests = all.filter(({ requestId }) => requestId === (request ?? requestId));
    const steps: Step[] = [];
    let gotVaultShares = 0n;
    for (const { requestId, pendingShares, cancelledShares } of requests) {
      if (pendingShares > 0n)
        steps.push(await stepOf(WORDS.cancel, vault.cancelRedeemRequest.populateTransaction(requestId, account)));
      const taking = vault.claimCancelRedeemRequest.populateTransaction(requestId, account, account);
      if (pendingShares + cancelledShares > 0n) steps.push(await stepOf(WORDS.takeBack, taking));
      gotVaultShares += pendingShares + cancelledShares;
    }
    demand(gotVaultShares > 0n, "Vault_NothingPending", { controller: account });
    const waitingShares = waitingIn(requests);
    return {
      steps,
      effects: [
        { label: WORDS.inWaiting, ...change(waitingShares, -waitingShares, held) },
        sharesEffect(held, gotVaultShares),
      ],
      preview: { gotVaultShares },
    };
  },
});

export const take = defineAction({
  group: "invest",
  name: "take",
  aliases: ["claim-redemption"],
  title: { en: "Claim your redemption", ja: "償還金の受取" },
  about: "claim the money that the vault paid for your redeemed shares",
  fields: { currency: CURRENCY },
  isRepeatable: true,
  async plan(given, { currency }) {
    const context = await inVault(given, currency);
    const { account } = context;
    const { vault } = context.contracts;
    const [cash, held, shares, gotAssets] = await Promise.all([
      holdingOf(context),
      vaultShares(context),
      vault.maxRedeem(account),
      vault.maxWithdraw(account),
    ]);
    demand(shares > 0n, "Invest_NothingReady", { account });
    return {
      steps: [await stepOf(WORDS.claim, vault.redeem.populateTransaction(shares, account, account))],
      effects: [...folded({ label: WORDS.claimable, ...change(shares, -shares, held) }), walletEffect(cash, gotAssets)],
      preview: { filledVaultShares: shares, gotAssets },
    };
  },
});

export const VAULT_ACTIONS = [deposit, redeem, cancelRedemption, take];
