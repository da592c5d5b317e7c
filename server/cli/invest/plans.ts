import { priceWad } from "../../model/book.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { Order } from "../../protocol/order.ts";
import { Refusal, demand } from "../../protocol/refusal.ts";
import { approvals } from "../../protocol/approvals.ts";
import type { Call } from "../sender.ts";

// The transactions of an investor's verbs, and their effect. Both are computed from the chain's newest block.

/** The calls of a verb and their effect, computed before anything is sent. */
export interface Plan {
  /** In the order in which they are sent. Approvals come first. */
  readonly calls: readonly Call[];
  /** The effect, by name. Amounts are in base units of their token. */
  readonly preview: Readonly<Record<string, unknown>>;
}

export interface Investor {
  readonly deployment: Deployment;
  readonly contracts: Contracts;
  readonly account: string;
}

type Place = Deployment["facilities"][number];

/** The facility with this address, or the only one. */
export function facilityOf({ facilities }: Deployment, address: string | undefined): Place {
  const [only] = facilities;
  if (address === undefined) {
    if (only === undefined || facilities.length > 1)
      throw new Refusal("Invest_WhichFacility", { facilityCount: facilities.length });
    return only;
  }
  const found = facilities.find((place) => place.address.toLowerCase() === address.toLowerCase());
  if (found === undefined) throw new Refusal("Invest_UnknownFacility", { address });
  return found;
}

/** The share token of a class. Senior classes come first, the residual class is last. */
export function classTokenOf(place: Place, classIndex: bigint): string {
  const token = place.classTokens[Number(classIndex)];
  if (token === undefined)
    throw new Refusal("Invest_UnknownClass", { classIndex, classCount: place.classTokens.length });
  return token;
}

/** Refuses an amount that the account does not hold. */
export async function demandHeld({ contracts, account }: Investor, token: string, units: bigint): Promise<void> {
  const heldUnits = await contracts.classToken(token).balanceOf(account);
  demand(heldUnits >= units, "Invest_NotEnough", { token, askedUnits: units, heldUnits });
}

// Classes

export async function subscribePlan(
  investor: Investor,
  place: Place,
  classIndex: bigint,
  assets: bigint,
): Promise<Plan> {
  const { contracts, account } = investor;
  const facility = contracts.facility(place.address);
  const token = classTokenOf(place, classIndex);
  const [{ terms, raisedAssets }, asset, mayHold] = await Promise.all([
    facility.classAt(classIndex),
    facility.asset(),
    contracts.classToken(token).canReceive(account),
  ]);
  demand(mayHold, "Invest_NoCredential", { account, token });
  await demandHeld(investor, asset, assets);
  const data = facility.interface.encodeFunctionData("subscribe", [classIndex, assets]);
  return {
    calls: [...(await approvals(investor, asset, place.address, assets)), { to: place.address, data }],
    preview: {
      facility: place.address,
      classIndex,
      paidAssets: assets,
      gotShares: assets,
      couponBps: terms.couponBps,
      leftToRaiseAssets: terms.targetAssets - raisedAssets - assets,
    },
  };
}

/** Takes back all subscriptions to a facility whose raise failed. */
export async function refundPlan({ contracts, account }: Investor, { address }: Place): Promise<Plan> {
  const facility = contracts.facility(address);
  const gotAssets = await facility.refund.staticCall(account, { from: account });
  return {
    calls: [{ to: address, data: facility.interface.encodeFunctionData("refund", [account]) }],
    preview: { facility: address, gotAssets },
  };
}

export async function claimPlan({ contracts, account }: Investor, token: string): Promise<Plan> {
  const class_ = contracts.classToken(token);
  const claimableAssets = await class_.claimableAssets(account);
  demand(claimableAssets > 0n, "Invest_NothingToClaim", { account, token });
  return {
    calls: [{ to: token, data: class_.interface.encodeFunctionData("claim", [account]) }],
    preview: { token, gotAssets: claimableAssets },
  };
}

export async function transferPlan(
  { contracts, account }: Investor,
  token: string,
  to: string,
  shares: bigint,
): Promise<Plan> {
  const class_ = contracts.classToken(token);
  const [balance, mayPass] = await Promise.all([class_.balanceOf(account), class_.canTransfer(account, to, shares)]);
  demand(mayPass, "Invest_MayNotTransfer", { token, to, askedShares: shares, heldShares: balance });
  return {
    calls: [{ to: token, data: class_.interface.encodeFunctionData("transfer", [to, shares]) }],
    preview: { token, to, givenShares: shares, leftShares: balance - shares },
  };
}

// The exchange

/** Lets the exchange take what the order offers, so that it can be filled. The order itself is only signed. */
export async function orderPlan(investor: Investor, order: Order): Promise<Plan> {
  const { exchange } = investor.deployment.addresses;
  const [token, units] = order.isSell
    ? [order.shareToken, order.shares]
    : [order.asset, order.assets + order.maxAccruedAssets];
  await demandHeld(investor, token, units);
  return {
    calls: await approvals(investor, token, exchange, units),
    preview: {
      side: order.isSell ? "sell" : "buy",
      token: order.shareToken,
      shares: order.shares,
      pricePerShareWad: priceWad(order),
      assets: order.assets,
      maxAccruedAssets: order.maxAccruedAssets,
      expiresAt: order.expiresAt,
    },
  };
}

/** Fills an order: with so many shares, or with all that it still offers. */
export async function fillPlan(investor: Investor, order: Order, signature: Hex, asked?: bigint): Promise<Plan> {
  const shares =
    asked ?? (await investor.contracts.exchange.statusOf(order, signature, investor.account)).fillableShares;
  return await fillsPlan(investor, [{ order, signature, shares }]);
}

/** Shares to take from a signed order. */
interface Fill {
  readonly order: Order;
  readonly signature: string;
  readonly shares: bigint;
}

/** Fills orders of one side of one class, one after the other, with one approval for all. */
export async function fillsPlan(investor: Investor, fills: readonly Fill[]): Promise<Plan> {
  const { contracts, account, deployment } = investor;
  const { isSell, shareToken, asset } = fills[0]!.order;
  const quotes = await Promise.all(fills.map((fill) => quoteOf(investor, fill)));
  const sum = (field: Exclude<keyof (typeof quotes)[number], "data">) =>
    quotes.reduce((total, quote) => total + quote[field], 0n);
  const [shares, priceAssets, accruedAssets, feeAssets] = [
    sum("shares"),
    sum("priceAssets"),
    sum("accruedAssets"),
    sum("feeAssets"),
  ];
  const [token, units] = isSell ? [asset, priceAssets + accruedAssets] : [shareToken, shares];
  if (isSell) demand(await contracts.classToken(shareToken).canReceive(account), "Invest_NoCredential", { account });
  await demandHeld(investor, token, units);
  const { exchange } = deployment.addresses;
  return {
    calls: [
      ...(await approvals(investor, token, exchange, isSell ? sum("limitAssets") : units)),
      ...quotes.map(({ data }) => ({ to: exchange, data })),
    ],
    preview: {
      you: isSell ? "buy" : "sell",
      token: shareToken,
      shares,
      pricePerShareWad: priceWad({ assets: priceAssets, shares }),
      priceAssets,
      accruedAssets,
      ...(isSell ? { paidAssets: units } : { gotAssets: priceAssets + accruedAssets - feeAssets, feeAssets }),
    },
  };
}

async function quoteOf({ contracts: { exchange }, account }: Investor, { order, signature, shares }: Fill) {
  const [status, fillableShares] = await exchange.statusOf(order, signature, account);
  demand(fillableShares >= shares && shares > 0n, "Invest_NotFillable", {
    status,
    askedShares: shares,
    fillableShares,
  });
  const { priceAssets, accruedAssets, feeAssets } = await exchange.quote(order, shares);
  // Interest accrues until the block, and the buyer pays it too. So a hundredth more, or less, is still accepted.
  const totalAssets = priceAssets + accruedAssets;
  const spareAssets = totalAssets / 100n;
  const limitAssets = order.isSell ? totalAssets + spareAssets : totalAssets - feeAssets - spareAssets;
  const data = exchange.interface.encodeFunctionData("fill", [order, signature, shares, limitAssets, account]);
  return { shares, priceAssets, accruedAssets, feeAssets, limitAssets, data };
}

// The vault

export async function depositPlan(investor: Investor, assets: bigint): Promise<Plan> {
  const { contracts, account, deployment } = investor;
  const { vault, asset } = deployment.addresses;
  demand(await contracts.vault.canReceive(account), "Invest_NoCredential", { account });
  demand(!(await contracts.vault.isPaused()), "Vault_Paused", {});
  const maxAssets = await contracts.vault.maxDeposit(account);
  demand(assets <= maxAssets, "Invest_OverDeposit", { askedAssets: assets, maxAssets });
  await demandHeld(investor, asset, assets);
  const gotShares = await contracts.vault.previewDeposit(assets);
  const data = contracts.vault.interface.encodeFunctionData("deposit", [assets, account]);
  return {
    calls: [...(await approvals(investor, asset, vault, assets)), { to: vault, data }],
    preview: {
      paidAssets: assets,
      gotVaultShares: gotShares,
      exitAssets: await contracts.vault.convertToAssets(gotShares),
    },
  };
}

/** Asks the vault for money back. The vault pays when it has cash, and `takePlan` then collects the money. */
export async function redeemPlan(investor: Investor, asked?: bigint): Promise<Plan> {
  const { contracts, account, deployment } = investor;
  const { vault } = contracts;
  const heldShares = await vault.balanceOf(account);
  const shares = asked ?? heldShares;
  demand(shares > 0n, "Invest_NoVaultShares", { heldShares });
  await demandHeld(investor, deployment.addresses.vault, shares);
  return {
    calls: [
      {
        to: deployment.addresses.vault,
        data: vault.interface.encodeFunctionData("requestRedeem", [shares, account, account]),
      },
    ],
    preview: {
      askedVaultShares: shares,
      exitAssets: await vault.convertToAssets(shares),
      leftVaultShares: heldShares - shares,
    },
  };
}

/** Takes the shares that still wait out of the queue, and back into the wallet. */
export async function cancelRedemptionPlan({ contracts: { vault }, account, deployment }: Investor): Promise<Plan> {
  const to = deployment.addresses.vault;
  const calls: Call[] = [];
  let gotVaultShares = 0n;
  for (const id of await vault.requestIds(account)) {
    const pendingShares = await vault.pendingRedeemRequest(id, account);
    const shares = pendingShares + (await vault.claimableCancelRedeemRequest(id, account));
    if (pendingShares > 0n)
      calls.push({ to, data: vault.interface.encodeFunctionData("cancelRedeemRequest", [id, account]) });
    if (shares > 0n)
      calls.push({ to, data: vault.interface.encodeFunctionData("claimCancelRedeemRequest", [id, account, account]) });
    gotVaultShares += shares;
  }
  demand(gotVaultShares > 0n, "Vault_NothingPending", { controller: account });
  return { calls, preview: { gotVaultShares } };
}

/** Collects what the vault paid for redeemed shares. */
export async function takePlan({ contracts, account, deployment }: Investor): Promise<Plan> {
  const { vault } = contracts;
  const [shares, gotAssets] = await Promise.all([vault.maxRedeem(account), vault.maxWithdraw(account)]);
  demand(shares > 0n, "Invest_NothingReady", { account });
  const data = vault.interface.encodeFunctionData("redeem", [shares, account, account]);
  return { calls: [{ to: deployment.addresses.vault, data }], preview: { filledVaultShares: shares, gotAssets } };
}
