import { sum } from "../../protocol/bigints.ts";
import type { Reserve } from "../../schemas/history.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import type { RequiredContract } from "../../protocol/systemContracts.ts";
import type { PageAfter } from "../pages.ts";
import { eventSql } from "../../chain/eventFields.ts";
import { inTurn, type BlockRow, type View } from "../../chain/events.ts";
import { vaultsOf, withVault } from "../../protocol/currencies.ts";
import { marketFundsOf } from "../compute/funds.ts";
import { listedIn } from "../currencies.ts";
import { marketBookOf } from "../markets/books.ts";
import type { Tokens } from "../tokens.ts";
import { CREATED, type Created } from "./deals.ts";

// Reserves: what contracts owe by their own books, and the tokens that they hold, at the view's block. Events tell what
// to ask the contracts for. The contracts are called after the view is closed, so that no database connection waits for
// a chain node.

const FREE_LEASE_COUNT = 1_000;

type Parts = Reserve["parts"];
type Held = Pick<Reserve, "kind" | "address" | "asset"> & {
  /** Finds out from the events which calls the parts need, and returns the function that makes them. */
  readonly partsOf: (view: View) => Promise<AskParts>;
};
type AskParts = (contracts: Contracts) => Promise<Parts>;

/** A contract with the function that asks it for its parts. */
export type AskedReserve = Pick<Reserve, "kind" | "address" | "asset"> & { readonly ask: AskParts };

export interface ReserveOptions {
  /** The contracts in their state after the view's block. */
  readonly contracts: Contracts;
  readonly tokens: Tokens;
}

/** A reserve's place in the list. The leases and the markets have a reserve for each listed token. */
export function reserveKey({ kind, address, asset }: Omit<Held, "partsOf">, usual: { readonly asset: string }): string {
  return (kind === "leases" || kind === "markets") && asset !== usual.asset ? `${address}-${asset}` : address;
}

/**
 * One page of the contracts that hold settlement tokens, sorted by address. Undefined if `after` is not one of them.
 */
export async function reservesAfter(
  view: View,
  deployment: Pick<Deployment, "addresses" | "vaults">,
  { limit, after }: PageAfter<string>,
): Promise<AskedReserve[] | undefined> {
  const keyOf = (one: Held) => reserveKey(one, deployment.addresses);
  const listed = (await listedIn(view, deployment.addresses.asset)).map(({ token }) => token);
  const held = [...(await facilitiesOf(view)), ...systemOf(deployment, listed)].sort((one, other) =>
    keyOf(one).toLowerCase() < keyOf(other).toLowerCase() ? -1 : 1,
  );
  const place = held.findIndex((one) => keyOf(one) === after);
  if (after !== undefined && place === -1) return undefined;
  const asked: AskedReserve[] = [];
  for (const { partsOf, ...where } of held.slice(place + 1, place + 1 + limit))
    asked.push({ ...where, ask: await partsOf(view) });
  return asked;
}

/**
 * Whether the reserves count against the visitors' budget of node requests. They ask the node about every lease, and
 * anybody can open leases. With few of them, an open page must not use up its visitor's share.
 */
export async function hasManyLeases({ db }: View): Promise<boolean> {
  const { is } = eventSql("leases", "Opened", "e");
  return (await db.query(`select from events e where ${is} offset $1 limit 1`, [FREE_LEASE_COUNT])).rowCount === 1;
}

/** The reserves of these contracts: what they owe by their own books, and their token balances. */
export async function reservesOf(
  asked: readonly AskedReserve[],
  block: Pick<BlockRow, "hash">,
  { contracts, tokens }: ReserveOptions,
): Promise<Reserve[]> {
  const reserveOf = async ({ ask, ...where }: AskedReserve): Promise<Reserve> => {
    const [balance, { symbol, decimalCount }, parts] = await Promise.all([
      contracts.classToken(where.asset).balanceOf(where.address),
      tokens.factsOf(where.asset, block),
      ask(contracts),
    ]);
    const booked = parts.reduce((sum, { assets }) => sum + BigInt(assets), 0n);
    return {
      ...where,
      assetSymbol: symbol,
      assetDecimalCount: decimalCount,
      parts,
      bookedAssets: String(booked),
      balanceAssets: String(balance),
    };
  };
  return await Promise.all(asked.map(reserveOf));
}

function part(name: Parts[number]["part"], assets: bigint): Parts[number] {
  return { part: name, assets: String(assets) };
}

async function facilitiesOf({ db }: View): Promise<Held[]> {
  const { rows } = await db.query<Created>(CREATED);
  return rows.map(({ address, tokens, settings }) => ({
    kind: "facility" as const,
    address,
    asset: settings.asset,
    partsOf: () => Promise.resolve((contracts: Contracts) => facilityParts(contracts, address, tokens)),
  }));
}

async function facilityParts(contracts: Contracts, address: string, tokens: readonly string[]): Promise<Parts> {
  const facility = contracts.facility(address);
  const [escrow, collections, reserve, trapped, payees, ...holders] = await Promise.all([
    facility.escrowAssets(),
    facility.collectionsAssets(),
    facility.reserveAssets(),
    facility.trappedAssets(),
    facility.totalClaimableAssets(),
    ...tokens.map((token) => facility.unclaimedAssets(token)),
  ]);
  return [
    part("escrow", escrow),
    part("collections", collections),
    part("reserve", reserve),
    part("trapped", trapped),
    part("payees", payees),
    part("holders", sum(holders)),
  ];
}

function systemOf(deployment: Pick<Deployment, "addresses" | "vaults">, listed: readonly string[]): Held[] {
  const { addresses } = deployment;
  const { asset, compute } = addresses;
  const own = (kind: Reserve["kind"] & RequiredContract, partsOf: Held["partsOf"]): Held => ({
    kind,
    address: addresses[kind],
    asset,
    partsOf,
  });
  const simply = (ask: AskParts) => () => Promise.resolve(ask);
  return [
    ...listed.flatMap((token) => [
      { ...own("leases", (view) => leaseParts(view, token)), asset: token },
      { ...own("markets", (view) => marketParts(view, token, isOlderSystem(addresses))), asset: token },
    ]),
    ...vaultsOf(deployment).map((place) => ({
      kind: "vault" as const,
      address: place.address,
      asset: place.asset,
      partsOf: simply(async (contracts) => {
        const { vault } = withVault(contracts, place);
        const [cash, redemptions] = await Promise.all([vault.cashAssets(), vault.setAsideAssets()]);
        return [part("cash", cash), part("redemptions", redemptions)];
      }),
    })),
    own(
      "bonds",
      simply(async ({ bonds }) => [part("booked", await bonds.ledgerAssets())]),
    ),
    own(
      "disputes",
      simply(async ({ disputes }) => [part("booked", await disputes.ledgerAssets())]),
    ),
    ...(compute === undefined ? [] : [{ kind: "compute" as const, address: compute, asset, partsOf: computeParts }]),
  ];
}

async function computeParts(view: View): Promise<AskParts> {
  const funds = await marketFundsOf(view);
  const parts = (["hours", "sellerBonds", "bids", "kept"] as const).map((name) => part(name, funds[name]));
  return () => Promise.resolve(parts);
}

/** The deposits and prepaid rent of all leases, and rent that payees have not collected. */
async function leaseParts({ db }: View, asset: string): Promise<AskParts> {
  const opened = eventSql("leases", "Opened", "e");
  const assigned = eventSql("leases", "Assigned", "e");
  const { rows: leaseIds } = await db.query<{ leaseId: bigint }>(
    `select ${opened.text("leaseId")}::int8 "leaseId" from events e where ${opened.is}
       and ${opened.text("terms.asset")} = $1`,
    [asset],
  );
  // Several events have a payee, so that field is read from whichever event has it.
  const { rows: payees } = await db.query<{ payee: string }>(
    `select distinct payee from events e, lateral (values (e.args ->> 'payee'),
       (case when ${assigned.is} then ${assigned.text("to")} when ${opened.is} then ${opened.text("operator")} end)
     ) earner (payee) where e.contract = 'leases' and payee is not null`,
  );
  return async ({ leases }) => {
    const [states, uncollected] = await Promise.all([
      Promise.all(leaseIds.map(async ({ leaseId }) => (await leases.lease(leaseId)).status)),
      Promise.all(payees.map(({ payee }) => leases.collectableAssets(payee, asset))),
    ]);
    return [
      part("deposits", sum(states.map(({ depositAssets }) => depositAssets))),
      part("prepaid", sum(states.map(({ prepaidAssets }) => prepaidAssets))),
      part("uncollected", sum(uncollected)),
    ];
  };
}

/**
 * `lendable` is what suppliers may withdraw or collect now. The totals still have the cash that they have collected, and
 * count `held` money as lent. Interest since the last accrual is not in them: it would add the same to supply and debt.
 * `collateralIncome` is income on posted shares that their owners have not claimed; there is one book for each
 * collateral token over all markets.
 */
async function marketParts({ db }: View, asset: string, isOlder: boolean): Promise<AskParts> {
  const created = eventSql("markets", "CreateMarket", "e");
  const { rows } = await db.query<{ id: Hex; loanToken: string; collateralToken: string }>(
    `select ${created.text("id")} id, ${created.text("params.loanToken")} "loanToken",
       ${created.text("params.collateralToken")} "collateralToken"
     from events e where ${created.is}`,
  );
  const ids = rows.filter(({ loanToken }) => loanToken === asset).map(({ id }) => id);
  const positions = (await inTurn(ids, (id) => marketBookOf(db, id, isOlder))).flatMap((book) => [
    ...book!.positions.values(),
  ]);
  const collectedAssets = sum(positions.map((position) => position.collectedAssets));
  const heldAssets = sum(positions.map((position) => position.heldAssets));
  const collaterals = [...new Set(rows.map(({ collateralToken }) => collateralToken))];
  return async ({ markets }) => {
    const [totals, books] = await Promise.all([
      Promise.all(ids.map((id) => markets.market(id))),
      Promise.all(collaterals.map((token) => markets.incomeBook(token))),
    ]);
    const own = books.filter((book) => book.asset === asset);
    return [
      part(
        "lendable",
        sum(totals.map((market) => market.totalSupplyAssets - market.totalBorrowAssets)) - collectedAssets,
      ),
      ...(isOlder ? [] : [part("held", heldAssets)]),
      part("collateralIncome", sum(own.map(({ cashAssets }) => cashAssets))),
    ];
  };
}
