import { ZeroAddress } from "ethers";

import type { Basis } from "../../model/basis.ts";
import {
  accrueTo,
  bring,
  costIn,
  give,
  inheritInterest,
  loseTo,
  openHolding,
  outstandingOf,
  post,
  receive,
  sharesIn,
  take,
  type Effect,
  type Holding,
} from "../../model/holding.ts";
import { sum } from "../../protocol/bigints.ts";
import type { BasisMethod, Flow, FlowKind } from "../../schemas/money.ts";
import type { Addresses } from "../../protocol/deployment.ts";
import type { View } from "../../chain/events.ts";
import { shareEvents, type HeldClass, type ShareEvent, type ShareEventOf } from "./shareEvents.ts";
import type { TokenFacts } from "../tokens.ts";

// An account's flows in one class: what each event means for the account, such as bought, sold or interest.

/** An account's holding in one class as it is now, and all flows that led to it. */
export interface Ledger {
  readonly held: HeldClass;
  readonly asset: TokenFacts;
  readonly holding: Holding;
  readonly flows: readonly Flow[];
  /** By the key of a flow: how much outstanding principal came with it; negative if some went. */
  readonly principals: ReadonlyMap<string, bigint>;
  /** The flows of interest since the last claim. */
  readonly unclaimed: readonly Flow[];
  /** Unclaimed principal that came with a recovery, or left with one. The earlier wallet keeps its flows. */
  readonly carried: readonly Flow[];
}

export interface LedgerOptions {
  readonly account: string;
  readonly addresses: Pick<Addresses, "markets" | "leverage" | "vault" | "asset">;
  readonly method: BasisMethod;
}

/** The fields of a flow that depend on the kind of event. `flowOf` adds those from the holding after the event. */
interface FlowPart {
  readonly kind: FlowKind;
  readonly shares?: bigint;
  readonly assets?: bigint;
  readonly accruedAssets?: bigint;
  readonly incomeAssets?: bigint;
  readonly feeAssets?: bigint;
  readonly counterparty?: string | undefined;
  readonly effect?: Effect;
}

/** Builds an account's ledger in one class by replaying all events that concern its shares, or those before `until`. */
export async function ledgerOf(
  view: View,
  { account, addresses, method }: LedgerOptions,
  held: HeldClass,
  asset: TokenFacts,
  until?: ShareEvent,
): Promise<Ledger> {
  const all = await shareEvents(view, { account, leverage: addresses.leverage }, held);
  const events = until === undefined ? all : all.filter((event) => isBefore(event, until));
  const holding = openHolding(method);
  const transactions = Map.groupBy(events, ({ transactionHash }) => transactionHash);
  // A lost wallet and its successor have one owner, so recovered shares keep their cost. Unclaimed interest moves
  // to the successor too, and keeps its date so that it stays in its tax year.
  const inherited = new Map<ShareEvent, Basis>();
  const interest = new Map<ShareEvent, Flow[]>();
  const cameAlong = new Map<ShareEvent, bigint>();
  for (const recovery of events.filter(isRecovery)) {
    const { lost } = recovery.args;
    if (lost === account) continue;
    const move = transactions
      .get(recovery.transactionHash)!
      .findLast((event) => isBefore(event, recovery) && giverOf(event) === lost);
    const earlier = await ledgerOf(view, { account: lost, addresses, method }, held, asset, move ?? recovery);
    if (move !== undefined) inherited.set(move, earlier.holding.basis);
    interest.set(
      recovery,
      earlier.unclaimed.map((flow) => ({ ...flow, counterparty: lost })),
    );
    cameAlong.set(recovery, sumUnclaimed([...earlier.flows, ...earlier.carried]) - sumUnclaimed(earlier.unclaimed));
  }
  const principals = new Map<string, bigint>();
  const flows = new Set<Flow>();
  let unclaimed: Flow[] = [];
  const carried: Flow[] = [];
  const book = (flow: Flow, principal: bigint) => {
    flows.add(flow);
    principals.set(flow.key, principal);
    if (flow.kind === "Interest") unclaimed.push(flow);
  };
  for (const event of events) {
    if (isRecovery(event) && event.args.lost === account)
      for (const flow of unclaimed.splice(0)) {
        flows.delete(flow);
        inheritInterest(holding, -BigInt(flow.incomeAssets));
      }
    for (const flow of interest.get(event) ?? []) {
      book({ ...flow, key: freeKey(flow.key, principals) }, 0n);
      inheritInterest(holding, BigInt(flow.incomeAssets));
    }
    if (isRecovery(event)) {
      const { lost } = event.args;
      const accruedAssets = cameAlong.get(event) ?? -sumUnclaimed([...flows, ...carried]);
      const part = { kind: "Principal", accruedAssets, counterparty: lost === account ? undefined : lost } as const;
      if (accruedAssets !== 0n) carried.push(flowOf(held, asset, holding, event, part, 0));
    }
    const before = outstandingOf(holding);
    const whole = transactions.get(event.transactionHash) ?? [];
    const parts = partsOf(holding, event, { account, addresses, whole, earlier: inherited.get(event) });
    let unexplained = outstandingOf(holding) - before;
    for (const [partIndex, part] of parts.entries()) {
      // The last part of an event takes the rest, so that the principals add up to the unit.
      const { shares = 0n } = part;
      const ofShares = shares < 0n ? -outstandingOf(holding, -shares) : outstandingOf(holding, shares);
      const principal = partIndex === parts.length - 1 ? unexplained : ofShares;
      unexplained -= principal;
      book(flowOf(held, asset, holding, event, part, partIndex), principal);
    }
    // A market pays out only the income of the pledged shares.
    if (event.name === "Claimed" || (event.name === "TakeIncome" && holding.heldShares === 0n)) unclaimed = [];
  }
  return { held, asset, holding, flows: [...flows], principals, unclaimed, carried };
}

/** What these flows have added to claim, less what they have claimed. */
function sumUnclaimed(flows: readonly Flow[]): bigint {
  return sum(
    flows.map(({ kind, assets, accruedAssets }) => BigInt(accruedAssets) - BigInt(kind === "Claimed" ? assets : 0)),
  );
}

function isRecovery(event: ShareEvent): event is ShareEventOf<"Recovered" | "Recover"> {
  return event.name === "Recovered" || event.name === "Recover";
}

/** The key itself, or that of the next free part of its event. */
function freeKey(key: string, taken: ReadonlyMap<string, unknown>): string {
  while (taken.has(key)) key = key.replace(/\d+$/, (part) => String(Number(part) + 1));
  return key;
}

function isBefore(one: ShareEvent, other: ShareEvent): boolean {
  return one.block === other.block ? one.logIndex < other.logIndex : one.block < other.block;
}

function giverOf({ name, args }: ShareEvent): string | undefined {
  return name === "Transfer" ? args.from : name === "WithdrawCollateral" ? args.onBehalf : undefined;
}

interface FlowContext {
  readonly account: string;
  readonly addresses: Pick<Addresses, "markets" | "leverage">;
  /** All events of the transaction. */
  readonly whole: readonly ShareEvent[];
  /** The shares of the lost wallet, if the event recovers them. */
  readonly earlier: Basis | undefined;
}

function partsOf(holding: Holding, event: ShareEvent, context: FlowContext): FlowPart[] {
  switch (event.name) {
    case "Accrued": {
      const { interestPerShareRay, principalPerShareRay } = event.args;
      const now = { interestRay: BigInt(interestPerShareRay), principalRay: BigInt(principalPerShareRay) };
      const { interestAssets, principalAssets, principal } = accrueTo(holding, event.at, now);
      return [
        ...(interestAssets > 0n
          ? [{ kind: "Interest", accruedAssets: interestAssets, incomeAssets: interestAssets } as const]
          : []),
        ...(principalAssets > 0n || principal.basisAssets > 0n
          ? [{ kind: "Principal", accruedAssets: principalAssets, effect: principal } as const]
          : []),
      ];
    }
    // Shares that were bought after their principal was repaid have no write-off, but lose their cost at the close.
    case "FacilityClosed":
    case "LossAccrued": {
      const lossRay = event.name === "LossAccrued" ? BigInt(event.args.lossPerShareRay) : holding.lossRay;
      const { lossAssets, ...effect } = loseTo(holding, lossRay);
      return lossAssets > 0n || effect.basisAssets > 0n ? [{ kind: "Loss", effect }] : [];
    }
    // Income that repays a loan goes to the markets themselves, and the repayment has an entry of its own.
    case "TakeIncome":
    case "Claimed": {
      const assets = BigInt(event.args.assets);
      holding.claimedAssets += assets;
      const counterparty = event.name === "Claimed" ? event.args.to : event.args.receiver;
      return assets > 0n ? [{ kind: "Claimed", assets, counterparty }] : [];
    }
    case "Transfer":
      return event.args.value === "0" ? [] : transfer(holding, event, context);
    case "SupplyCollateral":
    case "WithdrawCollateral":
    case "Liquidate":
      return collateral(holding, event, context);
    default:
      return []; // handled with the transfers of the same transaction
  }
}

/**
 * Whether an address acts for the account: the account itself, or the leverage helper in a transaction for the account.
 */
function isOwn({ account, addresses, whole }: FlowContext, address: string): boolean {
  if (address === account) return true;
  return address === addresses.leverage && whole.some(({ contract }) => contract === "leverage");
}

function transfer(
  holding: Holding,
  { at, args, logIndex }: ShareEventOf<"Transfer">,
  context: FlowContext,
): FlowPart[] {
  const { from, to } = args;
  const shares = BigInt(args.value);
  const isIn = isOwn(context, to);
  if (isIn === isOwn(context, from)) return [];
  const other = isIn ? from : to;
  if (other === context.addresses.markets) return []; // the market's own event says whose shares they are
  if (other === ZeroAddress) {
    const price = { assets: shares, incomeAssets: 0n };
    return isIn
      ? [{ kind: "Subscribed", shares, assets: -shares, effect: bring(holding, at, shares, price) }]
      : [{ kind: "Refunded", shares: -shares, assets: shares, effect: take(holding, at, shares, price) }];
  }
  // The exchange emits `Traded` before it moves the shares.
  const trade = context.whole
    .filter((each) => each.name === "Traded")
    .findLast(
      ({ args: traded, logIndex: place }) =>
        place < logIndex &&
        traded.seller === from &&
        BigInt(traded.shares) === shares &&
        (!isIn || isOwn(context, traded.buyer)),
    );
  if (trade === undefined) {
    return isIn
      ? [{ kind: "Received", shares, counterparty: other, effect: receive(holding, shares, "held", context.earlier) }]
      : [{ kind: "Sent", shares: -shares, counterparty: other, effect: give(holding, shares, "held") }];
  }
  const priceAssets = BigInt(trade.args.priceAssets);
  const incomeAssets = BigInt(trade.args.accruedAssets);
  const feeAssets = BigInt(trade.args.feeAssets);
  if (isIn) {
    const effect = bring(holding, at, shares, { assets: priceAssets, incomeAssets });
    const assets = -(priceAssets + incomeAssets);
    return [{ kind: "Bought", shares, assets, incomeAssets: -incomeAssets, counterparty: other, effect }];
  }
  const proceeds = priceAssets - feeAssets; // the seller pays the fee out of the price
  const effect = take(holding, at, shares, { assets: proceeds, incomeAssets });
  return [
    {
      kind: "Sold",
      shares: -shares,
      assets: proceeds + incomeAssets,
      incomeAssets,
      feeAssets,
      counterparty: other,
      effect,
    },
  ];
}

/** Flows from a market's collateral events. Posted shares still belong to the account that they are posted for. */
function collateral(
  holding: Holding,
  event: ShareEventOf<"SupplyCollateral" | "WithdrawCollateral" | "Liquidate">,
  context: FlowContext,
): FlowPart[] {
  if (event.name === "Liquidate") {
    const { at, args } = event;
    const { caller, borrower } = args;
    const shares = BigInt(args.seizedCollateralShares);
    const price = { assets: BigInt(args.repaidAssets), incomeAssets: 0n };
    const parts: FlowPart[] = [];
    if (isOwn(context, borrower)) {
      const effect = take(holding, at, shares, price, "posted");
      parts.push({ kind: "Seized", shares: -shares, assets: price.assets, counterparty: caller, effect });
    }
    if (isOwn(context, caller)) {
      const effect = bring(holding, at, shares, price);
      parts.push({ kind: "Bought", shares, assets: -price.assets, counterparty: borrower, effect });
    }
    return parts;
  }
  const { caller, onBehalf } = event.args;
  const shares = BigInt(event.args.collateralShares);
  const isMine = isOwn(context, onBehalf);
  if (event.name === "SupplyCollateral") {
    if (!isMine)
      return [{ kind: "Sent", shares: -shares, counterparty: onBehalf, effect: give(holding, shares, "held") }];
    if (isOwn(context, caller)) return [{ kind: "Posted", effect: post(holding, shares) }];
    return [{ kind: "Received", shares, counterparty: caller, effect: receive(holding, shares, "posted") }];
  }
  const { receiver } = event.args;
  if (!isMine) {
    if (!isOwn(context, receiver)) return []; // the account only sent the transaction
    return [
      { kind: "Received", shares, counterparty: onBehalf, effect: receive(holding, shares, "held", context.earlier) },
    ];
  }
  if (isOwn(context, receiver)) return [{ kind: "Returned", effect: post(holding, -shares) }];
  return [{ kind: "Sent", shares: -shares, counterparty: receiver, effect: give(holding, shares, "posted") }];
}

function flowOf(
  { deal, classIndex, token }: HeldClass,
  asset: TokenFacts,
  holding: Holding,
  event: ShareEvent,
  part: FlowPart,
  partIndex: number,
): Flow {
  return {
    key: `${event.block}-${event.logIndex}-${partIndex}`,
    at: String(event.at),
    kind: part.kind,
    facility: deal.address,
    classIndex,
    token,
    symbol: deal.settings.classes[classIndex]!.symbol,
    asset: deal.settings.asset,
    assetSymbol: asset.symbol,
    shares: String(part.shares ?? 0n),
    assets: String(part.assets ?? 0n),
    accruedAssets: String(part.accruedAssets ?? 0n),
    incomeAssets: String(part.incomeAssets ?? 0n),
    feeAssets: String(part.feeAssets ?? 0n),
    basisAssets: String(part.effect?.basisAssets ?? 0n),
    gainAssets: String(part.effect?.gainAssets ?? 0n),
    heldShares: String(sharesIn(holding)),
    costAssets: String(costIn(holding)),
    counterparty: part.counterparty ?? null,
    blockNumber: String(event.block),
    transactionHash: event.transactionHash,
    ...(part.effect?.unknownCostShares !== undefined && { unknownCostShares: String(part.effect.unknownCostShares) }),
    ...(part.effect?.uncertainGainAssets !== undefined && {
      uncertainGainAssets: String(part.effect.uncertainGainAssets),
    }),
  };
}
