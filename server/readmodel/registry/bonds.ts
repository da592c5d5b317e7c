import type { Bond, Dispute } from "../../schemas/registry.ts";
import { DISPUTE_STATES } from "../../schemas/registry.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { BPS } from "../../protocol/units.ts";
import type { PageAfter, PageBefore } from "../pages.ts";
import { type EventArgs, type EventName, type NamedEvent, eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { listLots, lotIsRetired } from "./lots.ts";

// Bonds, what was slashed of them, and disputes, computed from the events of their contracts.

/** More lots than a facility can have. */
const MAX_LOT_COUNT = 10_000;

interface Pool {
  assets: bigint;
  shares: bigint;
  unbondingShares: bigint;
  slashedAssets: bigint;
}

/** Only contracts of 0.10.0 and earlier have covers. Anybody can give one there, so a bond lists only its largest. */
const LISTED_COVER_COUNT = 100;

interface Cover {
  readonly coverIndex: string;
  assets: bigint;
  readonly expiresAt: bigint;
  creditor: string | null;
}

interface Books {
  readonly pools: Map<string, Pool>;
  /** By lot, then by index. */
  readonly covers: Map<string, Map<string, Cover>>;
  readonly unmetAssets: Map<string, bigint>;
  lotBondBps: bigint;
  oracleBondAssets: bigint;
}

function poolOf({ pools }: Books, bondId: string): Pool {
  const known = pools.get(bondId);
  if (known !== undefined) return known;
  const pool: Pool = { assets: 0n, shares: 0n, unbondingShares: 0n, slashedAssets: 0n };
  pools.set(bondId, pool);
  return pool;
}

function addUnmet({ unmetAssets }: Books, lotId: string, assets: bigint): void {
  unmetAssets.set(lotId, (unmetAssets.get(lotId) ?? 0n) + assets);
}

type BondsEvent = EventName<"bonds">;

const ENTRIES: { readonly [Name in BondsEvent]?: (books: Books, args: EventArgs<"bonds", Name>) => void } = {
  Opened(books, { settings }) {
    books.lotBondBps = BigInt(settings.lotBondBps);
    books.oracleBondAssets = BigInt(settings.oracleBondAssets);
  },
  Posted(books, { bondId, assets, shares }) {
    const pool = poolOf(books, bondId);
    pool.assets += BigInt(assets);
    pool.shares += BigInt(shares);
  },
  UnbondingStarted: (books, { bondId, shares }) => (poolOf(books, bondId).unbondingShares += BigInt(shares)),
  UnbondingCancelled: (books, { bondId, shares }) => (poolOf(books, bondId).unbondingShares -= BigInt(shares)),
  Withdrawn(books, { bondId, assets, shares }) {
    const pool = poolOf(books, bondId);
    pool.assets -= BigInt(assets);
    pool.shares -= BigInt(shares);
    pool.unbondingShares -= BigInt(shares);
  },
  Slashed(books, { bondId, takenAssets }) {
    const pool = poolOf(books, bondId);
    pool.assets -= BigInt(takenAssets);
    pool.slashedAssets += BigInt(takenAssets);
    // When a whole bond was taken, its shares are void.
    if (pool.assets === 0n) [pool.shares, pool.unbondingShares] = [0n, 0n];
  },
  CoverGiven(books, { lotId, coverIndex, assets, expiresAt }) {
    const covers = books.covers.get(lotId) ?? new Map<string, Cover>();
    const cover = { coverIndex, assets: BigInt(assets), expiresAt: BigInt(expiresAt), creditor: null };
    books.covers.set(lotId, covers.set(coverIndex, cover));
  },
  CreditorNamed(books, { lotId, coverIndex, creditor }) {
    const cover = books.covers.get(lotId)?.get(coverIndex);
    if (cover !== undefined) cover.creditor = creditor;
  },
  CoverEnded: ({ covers }, { lotId, coverIndex }) => covers.get(lotId)?.delete(coverIndex),
  LossUnmet: (books, { lotId, assets }) => addUnmet(books, lotId, BigInt(assets)),
  LossMet(books, { lotId, coverIndex, assets }) {
    const cover = books.covers.get(lotId)?.get(coverIndex);
    if (cover !== undefined) cover.assets -= BigInt(assets);
    addUnmet(books, lotId, -BigInt(assets));
  },
  CoverRestored(books, { lotId, coverIndex, assets }) {
    const cover = books.covers.get(lotId)?.get(coverIndex);
    if (cover !== undefined) cover.assets += BigInt(assets);
    addUnmet(books, lotId, BigInt(assets));
  },
};

function enter<Name extends BondsEvent>(books: Books, { name, args }: NamedEvent<"bonds", Name>): void {
  ENTRIES[name]?.(books, args);
}

/**
 * The id of the bond of a lot's operator. `tenureIndex` is 0 for the first operator and grows by one with each sale.
 */
export function lotBondId(lotId: bigint | string, tenureIndex = 0): Hex {
  return `0x01${((BigInt(tenureIndex) << 64n) | BigInt(lotId)).toString(16).padStart(62, "0")}`;
}

function oracleBondId(signer: string): Hex {
  return `0x02${signer.slice(2).toLowerCase().padStart(62, "0")}`;
}

interface LotOwner {
  readonly lotId: string;
  /** The first operator, then each buyer. */
  readonly operators: readonly string[];
  readonly costAssets: string;
  readonly isRetired: boolean;
}

/**
 * The bonds of lots, then those of oracles. A lot in service is listed even without a bond. Operators that sold a lot
 * are listed if they posted a bond for it. With a facility: only the present bond of each lot that it lists or holds.
 * Without a facility, `lotIds` can name the only lots whose bonds are read.
 */
export async function bondsOf(view: View, facility?: string, lotIds?: readonly string[]): Promise<Bond[]> {
  const { db, head } = view;
  const wanted = facility === undefined ? lotIds : [...(await lotIdsOf(view, facility))];
  const books: Books = {
    pools: new Map(),
    covers: new Map(),
    unmetAssets: new Map(),
    lotBondBps: 0n,
    oracleBondAssets: 0n,
  };
  const { rows } = await db.query<NamedEvent<"bonds">>(
    "select name, args from events where contract = 'bonds' order by block, log_index",
  );
  for (const event of rows) enter(books, event);
  const registered = eventSql("registry", "LotRegistered", "o");
  const owned = eventSql("registry", ["LotRegistered", "LotPassed"], "o");
  const lotId = registered.text("lotId");
  const { rows: lots } = await db.query<LotOwner>(
    `select *, ${lotIsRetired('l."lotId"')} "isRetired"
     from (select ${lotId} "lotId", max(${registered.text("lot.costAssets")}) "costAssets",
         array_agg(${owned.text("operator")} order by o.block, o.log_index) operators
       from events o where ${owned.is} and ($1::text[] is null or ${lotId} = any($1)) group by 1) l`,
    [wanted ?? null],
  );
  const ofLots = lots.flatMap((lot) => lotBonds(books, lot, head.time)).sort((a, b) => (a.bondId < b.bondId ? -1 : 1));
  if (facility !== undefined) {
    const bondIds = new Set<string>(lots.map((lot) => lotBondId(lot.lotId, lot.operators.length - 1)));
    return ofLots.filter(({ bondId }) => bondIds.has(bondId));
  }
  const configured = eventSql("telemetry", "ConfigSet", "e");
  const { rows: configs } = await db.query<Pick<EventArgs<"telemetry", "ConfigSet">, "signers">>(
    `select ${configured.json("signers")} signers from events e where ${configured.is}
     order by e.block desc, e.log_index desc limit 1`,
  );
  const signers = new Map((configs[0]?.signers ?? []).map((signer) => [oracleBondId(signer), signer]));
  const oracleIds = new Set([...signers.keys(), ...[...books.pools.keys()].filter((id) => id.startsWith("0x02"))]);
  return [
    ...ofLots,
    ...[...oracleIds].sort().map((bondId) => oracleBond(books, bondId as Hex, signers.get(bondId as Hex))),
  ];
}

/** The lots that a facility holds, and those that it lists and has never held. */
async function lotIdsOf(view: View, facility: string): Promise<Set<string>> {
  const held = await listLots(view, { facility }, { limit: MAX_LOT_COUNT });
  const listed = eventSql("facilities", "LotListed", "e");
  const taken = eventSql("registry", "LienTaken", "t");
  const { rows } = await view.db.query<{ lotId: string }>(
    `select ${listed.text("lotId")} "lotId" from events e where ${listed.is} and ${listed.text("facility")} = $1
       and not exists (select 1 from events t where ${taken.is}
         and ${taken.text("lotId")} = ${listed.text("lotId")} and ${taken.text("holder")} = $1)`,
    [facility],
  );
  return new Set([...held, ...rows].map(({ lotId }) => lotId));
}

function lotBonds(books: Books, { lotId, operators, costAssets, isRetired }: LotOwner, nowAt: bigint): Bond[] {
  return operators.flatMap((operator, tenureIndex) => {
    const bondId = lotBondId(lotId, tenureIndex);
    const isNewest = tenureIndex === operators.length - 1;
    const isCurrent = isNewest && !isRetired;
    if (!isCurrent && !books.pools.has(bondId)) return [];
    const requiredAssets = isCurrent ? (BigInt(costAssets) * books.lotBondBps + BPS - 1n) / BPS : 0n;
    return {
      bondId,
      kind: "lot" as const,
      lotId,
      operator,
      signer: null,
      ...shownPool(poolOf(books, bondId), requiredAssets),
      ...(isNewest && showCovers(books, lotId, nowAt)),
    };
  });
}

/** Nothing for a lot that never had a cover or an unmet loss. */
function showCovers(books: Books, lotId: string, nowAt: bigint): Pick<Bond, "coverAssets" | "covers" | "unmetAssets"> {
  if (!books.covers.has(lotId) && !books.unmetAssets.has(lotId)) return {};
  const covers = [...(books.covers.get(lotId)?.values() ?? [])].filter(({ expiresAt }) => expiresAt > nowAt);
  return {
    coverAssets: String(covers.reduce((sum, { assets }) => sum + assets, 0n)),
    covers: covers
      .toSorted((a, b) => Number(b.assets - a.assets))
      .slice(0, LISTED_COVER_COUNT)
      .map((cover) => ({ ...cover, assets: String(cover.assets), expiresAt: String(cover.expiresAt) })),
    unmetAssets: String(books.unmetAssets.get(lotId) ?? 0n),
  };
}

function oracleBond(books: Books, bondId: Hex, signer: string | undefined): Bond {
  return {
    bondId,
    kind: "oracle",
    lotId: null,
    operator: null,
    signer: signer ?? `0x${bondId.slice(26)}`,
    ...shownPool(poolOf(books, bondId), signer === undefined ? 0n : books.oracleBondAssets),
  };
}

function shownPool({ assets, shares, unbondingShares, slashedAssets }: Pool, requiredAssets: bigint) {
  const worth = (part: bigint) => (shares === 0n ? 0n : (part * assets) / shares);
  return {
    assets: String(assets),
    unbondingAssets: String(worth(unbondingShares)),
    requiredAssets: String(requiredAssets),
    isMet: worth(shares - unbondingShares) >= requiredAssets,
    slashedAssets: String(slashedAssets),
  };
}

/** Which bonds to return. A field that is not given does not restrict them. */
export interface BondFilter {
  readonly operator?: string | undefined;
  readonly lotId?: bigint | undefined;
  readonly kind?: "lot" | "oracle" | undefined;
  readonly isMet?: boolean | undefined;
  /** Applied by `bondsOf`. */
  readonly facility?: string | undefined;
  /** Leaves out the empty bonds of lots that do not count in the totals of `operator`, or else of all operators. */
  readonly isCounted?: boolean | undefined;
}

/** Returns the query of a page of bonds. The whole list has a bond for every lot, so it is read once for each block. */
export function bondReader(): (view: View, page: PageAfter<Hex>, filter: BondFilter) => Promise<Bond[]> {
  let kept: { hash: string; bonds: Bond[] } | undefined;
  return async (view, page, filter) => {
    const { facility, lotId } = filter;
    if (facility !== undefined || lotId !== undefined)
      return await bondPage(view, await bondsOf(view, facility, [String(lotId)]), page, filter);
    const { hash } = view.head;
    if (kept?.hash !== hash) kept = { hash, bonds: await bondsOf(view) };
    return await bondPage(view, kept.bonds, page, filter);
  };
}

/** A page of bonds, by id. */
async function bondPage(
  view: View,
  bonds: readonly Bond[],
  { limit, after }: PageAfter<Hex>,
  filter: BondFilter,
): Promise<Bond[]> {
  const { operator, lotId, kind, isMet, isCounted } = filter;
  const uncounted = isCounted === true ? await listLots(view, { operator, isCounted: false }) : [];
  const uncountedIds = new Set<string | null>(uncounted.map((lot) => lot.lotId));
  return bonds
    .filter((bond) => bond.assets !== "0" || !uncountedIds.has(bond.lotId))
    .filter((bond) => kind === undefined || bond.kind === kind)
    .filter((bond) => isMet === undefined || bond.isMet === isMet)
    .filter((bond) => operator === undefined || bond.operator === operator)
    .filter((bond) => lotId === undefined || bond.lotId === String(lotId))
    .filter(({ bondId }) => after === undefined || bondId > after)
    .slice(0, limit);
}

interface DisputeRow {
  args: EventArgs<"disputes", "Disputed">;
  at: bigint;
  transactionHash: Hex;
  answer: EventArgs<"disputes", "Answered"> | null;
  decision: EventArgs<"disputes", "Decided"> | null;
}

/** Which disputes to return. A field that is not given does not restrict them. */
export interface DisputeFilter {
  readonly lotId?: bigint | undefined;
  readonly operator?: string | undefined;
  readonly isOpen?: boolean | undefined;
}

/** Disputes, the newest first, by disputeId. */
export async function disputesBefore(
  { db, head }: View,
  { limit, before }: PageBefore<bigint>,
  { lotId, operator, isOpen = false }: DisputeFilter,
): Promise<Dispute[]> {
  const disputed = eventSql("disputes", "Disputed", "e");
  const answered = eventSql("disputes", "Answered", "a");
  const decided = eventSql("disputes", "Decided", "c");
  const disputeId = disputed.text("disputeId");
  const { rows } = await db.query<DisputeRow>(
    `select * from (select e.args, b.time at, e.tx_hash "transactionHash",
         (select a.args from events a where ${answered.is} and ${answered.text("disputeId")} = ${disputeId}) answer,
         (select c.args from events c where ${decided.is} and ${decided.text("disputeId")} = ${disputeId}) decision
       from events e join blocks b on b.number = e.block where ${disputed.is}
         and ($1::int8 is null or ${disputeId}::int8 < $1)
         and ($2::text is null or ${disputed.text("lotId")} = $2)
         and ($3::text is null or ${disputed.text("operator")} = $3)) d
     where $4::bool is false or d.decision is null
     order by ${eventSql("disputes", "Disputed", "d").text("disputeId")}::int8 desc limit $5`,
    [before ?? null, lotId === undefined ? null : String(lotId), operator ?? null, isOpen, limit],
  );
  return rows.map(({ args, at, transactionHash, answer, decision }) => {
    const state = decision === null ? (answer === null ? 1 : 2) : Number(decision.state);
    const deadlineAt = decision === null ? (answer?.deadlineAt ?? args.deadlineAt) : null;
    const winner = decision?.winner;
    return {
      disputeId: args.disputeId,
      lotId: args.lotId,
      epoch: args.epoch,
      state: DISPUTE_STATES[state - 1] ?? "Open",
      disputer: args.disputer,
      operator: args.operator,
      evidenceHash: args.evidenceHash,
      answerHash: answer?.answerHash ?? null,
      disputedAt: String(at),
      deadlineAt,
      isDue: deadlineAt !== null && BigInt(deadlineAt) <= head.time,
      winner: winner === undefined || BigInt(winner) === 0n ? null : winner,
      loserAssets: decision?.loserAssets ?? "0",
      transactionHash,
    };
  });
}
