import { ZeroAddress, isError } from "ethers";

import type { Hex } from "../protocol/bytes.ts";
import { answerOr, type Contracts } from "../protocol/contracts.ts";
import { vaultsOf } from "../protocol/currencies.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { isContractFailure } from "../protocol/nodeError.ts";
import { nodeKeyHash } from "../protocol/telemetry/identity.ts";
import type { Db } from "../store/db.ts";
import { eventSql, type EventName, type NamedEvent } from "./eventFields.ts";

// What the stored events say about the state of the contracts. A contract that says otherwise has emitted an event that
// is not stored. Only views that every version has are used, except `changeCount`.
// No query joins two kinds of events that strangers can add. With old statistics, PostgreSQL would try every pair.

/** A value according to the stored events, and the call that gives it. */
export interface Tally {
  readonly what: string;
  /** A number only ever grows on the chain. A text or a flag can change either way. */
  readonly stored: bigint | string | boolean;
  readonly ask: (contracts: Contracts) => Promise<bigint | string | boolean> | undefined;
}

export interface TallyOptions {
  readonly deployment: Pick<Deployment, "addresses" | "vaults"> & Partial<Pick<Deployment, "facilities">>;
  /** Strangers can add any number of nodes, lots, leases and holders, so only this page of each is compared, or none. */
  readonly page: number | undefined;
}

const PAGE_COUNT = 50;
/** Each lot, facility or token takes several calls. */
const SHORT_PAGE_COUNT = 10;

/** The tallies of all stored events. `db` must show one state of them. */
export async function talliesOf(db: Db, { deployment, page }: TallyOptions): Promise<Tally[]> {
  const { lots, ...registered } = await registryOf(db);
  const always = [
    ...(await countedTallies(db)),
    ...(await telemetryTallies(db)),
    ...lots.filter(({ wasAttested }) => wasAttested).flatMap(standingTallies),
  ];
  if (page === undefined) return always;
  const paged = async <Row extends object>(query: string, count: number): Promise<Row[]> => {
    const { rows } = await db.query<Row>(
      `select * from (select *, row_number() over (order by key) - 1 place, count(*) over () total from (${query}) q) r
       where place / $2::int8 = $1::int8 % ((total + $2::int8 - 1) / $2::int8)`,
      [page, count],
    );
    return rows;
  };
  const first = SHORT_PAGE_COUNT * (page % Math.ceil(lots.length / SHORT_PAGE_COUNT));
  return [
    ...always,
    ...lots.slice(first, first + SHORT_PAGE_COUNT).flatMap(lotTallies),
    ...(await nodeTallies(paged, registered)),
    ...(await moneyTallies(paged, deployment)),
    ...(await createdTallies(db, deployment)),
  ];
}

/** Says how the contracts differ from the tallies; undefined if they agree. Throws if the node does not answer. */
export async function differenceIn(tallies: readonly Tally[], contracts: Contracts): Promise<string | undefined> {
  // One call shows whether the node has the state. Version 0.1.0 lacks this view, and a call that fails without a reason
  // would make all others of its Multicall3 go alone.
  const hasChangeCount = (await answerOr(contracts.registry.changeCount(0), undefined)) !== undefined;
  const asked = tallies.filter(({ what }) => hasChangeCount || !what.startsWith(CHANGES));
  const answers = await Promise.all(asked.map(({ ask }) => answerOf(ask(contracts))));
  for (const [place, { what, stored }] of asked.entries()) {
    const answer = answers[place];
    if (answer !== undefined && (typeof stored === "bigint" ? BigInt(answer) > stored : answer !== stored))
      return `${what}: ${answer} on the chain, but ${stored} by the stored events`;
  }
  return undefined;
}

/** Undefined if the contract lacks the view, or does not exist yet. */
async function answerOf<T>(call: Promise<T> | undefined): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (isContractFailure(error) || isError(error, "BAD_DATA")) return undefined;
    throw error;
  }
}

type Paged = <Row extends object>(query: string, count: number) => Promise<Row[]>;

const is = (...[contract, event]: { [Name in Counting]: [Name, EventName<Name>] }[Counting]) =>
  `e.contract = '${contract}' and e.name = '${event}'`;
type Counting = "registry" | "telemetry" | "leases" | "disputes" | "power" | "compute";

const COUNTED: readonly (readonly [what: string, condition: string, ask: Tally["ask"]])[] = [
  ["sites", is("registry", "SiteRegistered"), ({ registry }) => registry.siteCount()],
  ["nodes", is("registry", "NodeRegistered"), ({ registry }) => registry.nodeCount()],
  ["lots", is("registry", "LotRegistered"), ({ registry }) => registry.lotCount()],
  [
    "lists of devices",
    eventSql("registry", ["LotRegistered", "DevicesSwapped"], "e").is,
    ({ registry }) => registry.rootCount(),
  ],
  ["sets of oracles", is("telemetry", "ConfigSet"), ({ telemetry }) => telemetry.configCount()],
  ["leases", is("leases", "Opened"), ({ leases }) => leases.leaseCount()],
  ["disputes", is("disputes", "Disputed"), ({ disputes }) => disputes.disputeCount()],
  ["power programmes", is("power", "ProgrammeOpened"), ({ power }) => power?.programmeCount()],
  ["power events", is("power", "EventAnnounced"), ({ power }) => power?.eventCount()],
  ["commitments to power events", is("power", "LotCommitted"), ({ power }) => power?.commitmentCount()],
];

async function countedTallies(db: Db): Promise<Tally[]> {
  const conditions = [...COUNTED.map(([, condition]) => condition), is("compute", "Allocated")];
  const { rows } = await db.query<Record<number, bigint>>(
    `select ${conditions.map((condition, place) => `(select count(*) from events e where ${condition}) "${place}"`).join()}`,
  );
  // The market has no counter, but numbers its allocations from 1.
  const nextId = rows[0]![COUNTED.length]! + 1n;
  return [
    ...COUNTED.map(([what, , ask], place) => ({ what, stored: rows[0]![place]!, ask })),
    {
      what: `allocation ${nextId} exists`,
      stored: false,
      ask: ({ compute }) => compute?.allocationOf(nextId).then(({ gpuCount }) => gpuCount > 0n),
    },
  ];
}

/** Epochs are filed one after the other, from the opening and again from each rollback. */
async function telemetryTallies(db: Db): Promise<Tally[]> {
  const mark = eventSql("telemetry", ["Opened", "Halted", "Resolved"], "e");
  const { rows } = await db.query<{ name: string; epoch: string; isBack: boolean; time: bigint; filedCount: bigint }>(
    `select e.name, ${mark.text("epoch")} epoch, e.args @> '{"rolledBack": true}' "isBack", b.time,
       (select count(*) from events f where ${eventSql("telemetry", ["Submitted", "Skipped"], "f").is}
         and (f.block, f.log_index) > (e.block, e.log_index)) "filedCount"
     from events e join blocks b on b.number = e.block where ${mark.is} order by e.block, e.log_index`,
  );
  const starts = rows.filter(({ name, isBack }) => name === "Opened" || isBack);
  if (starts[0]?.name !== "Opened")
    return [
      { what: "the telemetry is open", stored: false, ask: ({ telemetry }) => isPositive(telemetry.lastEpoch()) },
    ];
  return [
    ...starts.map(({ epoch, filedCount }, place): Tally => {
      const next = starts[place + 1];
      const stored = BigInt(epoch) - 1n + filedCount - (next?.filedCount ?? 0n);
      if (next === undefined)
        return { what: "the last of the filed epochs", stored, ask: ({ telemetry }) => telemetry.lastEpoch() };
      return { what: "the last epoch before a rollback", stored, ask: () => Promise.resolve(BigInt(next.epoch) - 1n) };
    }),
    { what: "rollbacks", stored: BigInt(starts.length - 1), ask: ({ telemetry }) => telemetry.rollbackCount() },
    {
      what: "the telemetry is halted",
      stored: rows.at(-1)!.name === "Halted",
      ask: ({ telemetry }) => isPositive(telemetry.haltedFromEpoch()),
    },
    {
      what: "the end of the last halt",
      stored: rows.findLast(({ name }) => name === "Resolved")?.time ?? 0n,
      ask: ({ telemetry }) => telemetry.resolvedAt(),
    },
  ];
}

const isPositive = async (answer: Promise<bigint>) => (await answer) > 0n;

const LOT_EVENTS = [
  "SiteRegistered",
  "NodeRevoked",
  "LotRegistered",
  "LotMoved",
  "LotPassed",
  "DevicesSwapped",
  "Attested",
  "AttestationVoided",
  "DuplicateProven",
  "Unfrozen",
  "LotRetired",
  "LienTaken",
  "LienReleased",
] as const satisfies readonly EventName<"registry">[];

interface StoredLot {
  readonly lotId: string;
  /** By level. */
  readonly expiresAt: Record<string, string>;
  siteId: string;
  operator: string;
  lienHolder: string;
  /** The registry counts swaps, moves, and the keys that a site's operator revokes while the lot is there. */
  changeCount: bigint;
  isFrozen: boolean;
  wasAttested: boolean;
}

interface Registered {
  /** By site. */
  readonly operators: ReadonlyMap<string, string>;
  readonly revokedIds: ReadonlySet<string>;
}

/** The registry according to its events. Retired lots are left out. */
async function registryOf(db: Db): Promise<Registered & { lots: StoredLot[] }> {
  const { rows } = await db.query<NamedEvent<"registry", (typeof LOT_EVENTS)[number]>>(
    `select e.name, e.args from events e where ${eventSql("registry", LOT_EVENTS, "e").is} order by e.block, e.log_index`,
  );
  const revokedIds = new Set(rows.flatMap(({ name, args }) => (name === "NodeRevoked" ? [args.nodeId] : [])));
  const node = eventSql("registry", "NodeRegistered", "e");
  const revoked = await db.query<{ nodeId: string; siteId: string }>(
    `select ${node.text("nodeId")} "nodeId", ${node.text("siteId")} "siteId" from events e
     where ${node.is} and ${node.text("nodeId")}::int8 = any ($1::int8[])`,
    [[...revokedIds]],
  );
  const siteIds = new Map(revoked.rows.map(({ nodeId, siteId }) => [nodeId, siteId]));
  const [operators, lots] = [new Map<string, string>(), new Map<string, StoredLot>()];
  // When a lot comes to a site, the operator's earlier revocations are subtracted. All are added when it leaves.
  const revokedCounts = new Map<string | undefined, bigint>();
  const revokedAt = (siteId: string) => revokedCounts.get(operators.get(siteId)) ?? 0n;
  for (const { name, args } of rows) {
    const lot = "lotId" in args ? lots.get(args.lotId) : undefined;
    if (name === "SiteRegistered") operators.set(args.siteId, args.operator);
    else if (name === "NodeRevoked") {
      const siteId = siteIds.get(args.nodeId) ?? "";
      revokedCounts.set(operators.get(siteId), revokedAt(siteId) + 1n);
    } else if (name === "LotRegistered") {
      const { lotId, siteId, operator } = args;
      const fresh = { expiresAt: {}, lienHolder: ZeroAddress, isFrozen: false, wasAttested: false };
      lots.set(lotId, { lotId, siteId, operator, changeCount: -revokedAt(siteId), ...fresh });
    } else if (lot === undefined) continue;
    else if (name === "LotMoved") {
      lot.changeCount += 1n + revokedAt(lot.siteId) - revokedAt(args.siteId);
      lot.siteId = args.siteId;
    } else if (name === "DevicesSwapped") lot.changeCount += 1n;
    else if (name === "Attested") [lot.expiresAt[args.level], lot.wasAttested] = [args.expiresAt, true];
    else if (name === "AttestationVoided") lot.expiresAt[args.level] = "0";
    else if (name === "LotPassed") lot.operator = args.operator;
    else if (name === "LienTaken") lot.lienHolder = args.holder;
    else if (name === "LienReleased") lot.lienHolder = ZeroAddress;
    else if (name === "LotRetired") lots.delete(args.lotId);
    else lot.isFrozen = name === "DuplicateProven";
  }
  for (const lot of lots.values()) lot.changeCount += revokedAt(lot.siteId);
  return { lots: [...lots.values()], operators, revokedIds };
}

const CHANGES = "swaps, moves and revoked keys";

function levelTally({ lotId, expiresAt }: StoredLot, level: number): Tally {
  return {
    what: `the end of level ${level} of lot ${lotId}`,
    stored: expiresAt[level] ?? "0",
    ask: ({ registry }) => registry.levelExpiresAt(lotId, level).then(String),
  };
}

/** What decides whether a lot's readings count. */
function standingTallies(lot: StoredLot): Tally[] {
  const { lotId, changeCount, isFrozen } = lot;
  return [
    { what: `${CHANGES} of lot ${lotId}`, stored: changeCount, ask: ({ registry }) => registry.changeCount(lotId) },
    { what: `lot ${lotId} is frozen`, stored: isFrozen, ask: ({ registry }) => registry.isFrozen(lotId) },
    { what: `lot ${lotId} is retired`, stored: false, ask: ({ registry }) => registry.isRetired(lotId) },
    levelTally(lot, 1),
  ];
}

function lotTallies(lot: StoredLot): Tally[] {
  const { lotId } = lot;
  return [
    ...(lot.wasAttested ? [] : standingTallies(lot)),
    ...[2, 3, 4].map((level) => levelTally(lot, level)),
    { what: `the lien on lot ${lotId}`, stored: lot.lienHolder, ask: ({ registry }) => registry.lienHolder(lotId) },
    {
      what: `site and operator of lot ${lotId}`,
      stored: `${lot.siteId} ${lot.operator}`,
      ask: ({ registry }) => registry.lot(lotId).then(({ siteId, operator }) => `${siteId} ${operator}`),
    },
  ];
}

/** A lot's count of changes lacks the keys that were revoked before it was registered. */
async function nodeTallies(paged: Paged, { operators, revokedIds }: Registered): Promise<Tally[]> {
  const node = eventSql("registry", "NodeRegistered", "e");
  const nodes = await paged<{ key: bigint; siteId: string; x: Hex; y: Hex }>(
    `select ${node.text("nodeId")}::int8 "key", ${node.text("siteId")} "siteId", ${node.text("publicX")} x,
       ${node.text("publicY")} y from events e where ${node.is}`,
    PAGE_COUNT,
  );
  return nodes.map(({ key, siteId, x, y }) => ({
    what: `node ${key} is revoked`,
    stored: revokedIds.has(String(key)),
    // A missing site shows in the number of sites.
    ask: ({ registry }) =>
      registry.nodes(operators.get(siteId) ?? ZeroAddress, nodeKeyHash(x, y)).then((found) => found.revoked),
  }));
}

async function moneyTallies(paged: Paged, deployment: TallyOptions["deployment"]): Promise<Tally[]> {
  const lease = eventSql("leases", ["Opened", "Invoiced"], "e");
  const leases = await paged<{ key: bigint; count: bigint }>(
    `select ${lease.text("leaseId")}::int8 "key", count(*) filter (where ${is("leases", "Invoiced")}) count
     from events e where ${lease.is} group by 1`,
    PAGE_COUNT,
  );
  const created = eventSql("facilities", "FacilityCreated", "e");
  const facilities = await paged<{ key: string; count: bigint }>(
    `select ${created.text("facility")} "key", (select count(*) from events p where p.address = ${created.text("facility")}
       and ${eventSql("facility", "PaymentMade", "p").is}) count from events e where ${created.is}`,
    SHORT_PAGE_COUNT,
  );
  const sum = (value: string, condition: string) =>
    `(select coalesce(${value}, 0)::text from events a where a.address = t.key and ${condition})`;
  const [accrued, lost] = [eventSql("classToken", "Accrued", "a"), eventSql("classToken", "LossAccrued", "a")];
  const moved = eventSql("classToken", "Transfer", "a");
  const [from, to, shares] = [moved.text("from"), moved.text("to"), `${moved.text("value")}::numeric`];
  const issued = `sum(${shares} * ((${from} = '${ZeroAddress}')::int - (${to} = '${ZeroAddress}')::int))`;
  const tokens = await paged<Record<"key" | "supply" | "interest" | "principal" | "loss" | "contract", string>>(
    `select *, ${sum(issued, "a.name = 'Transfer'")} supply,
       ${sum(`max(${accrued.text("interestPerShareRay")}::numeric)`, accrued.is)} interest,
       ${sum(`max(${accrued.text("principalPerShareRay")}::numeric)`, accrued.is)} principal,
       ${sum(`max(${lost.text("lossPerShareRay")}::numeric)`, lost.is)} loss
     from (select jsonb_array_elements_text(${created.json("classTokens")}) "key", 'classToken' contract
       from events e where ${created.is}
       union select address, contract from events e where ${eventSql("vault", "VaultUpdate", "e").is}) t`,
    SHORT_PAGE_COUNT,
  );
  const holders = await paged<{ token: string; account: string; shares: string; contract: string }>(
    `select a.address || account "key", a.address token, a.contract, account, sum(sign * ${shares})::text shares
     from events a cross join lateral (values (${from}, -1), (${to}, 1)) side (account, sign)
     where a.contract in ('classToken', 'vault') and a.name = 'Transfer' and account <> '${ZeroAddress}'
     group by a.address, a.contract, account having sum(sign * ${shares}) <> 0`,
    PAGE_COUNT,
  );
  // The events of a vault end when it is taken out of the deployment file.
  const isFollowed = (contract: string, token: string) =>
    contract !== "vault" || vaultsOf(deployment).some(({ address }) => address === token);
  // A vault answers the calls of ERC-20 as a class token does.
  const ofToken = (
    what: string,
    key: string,
    stored: string,
    view: "totalSupply" | `${Accrual}PerShareRay`,
  ): Tally => ({
    what: `${what} of ${key}`,
    stored,
    ask: ({ classToken }) => classToken(key)[view]().then(String),
  });
  return [
    ...leases.map(({ key, count }): Tally => ({
      what: `invoices of lease ${key}`,
      stored: count,
      ask: ({ leases: all }) => all.lease(key).then(({ status }) => status.settledCount),
    })),
    ...facilities.map(({ key, count }): Tally => ({
      what: `payment dates of ${key}`,
      stored: count,
      ask: ({ facility }) => facility(key).paymentCount(),
    })),
    ...tokens
      .filter(({ contract, key }) => isFollowed(contract, key))
      .flatMap(({ key, contract, supply, ...perShare }) => [
        ofToken("shares", key, supply, "totalSupply"),
        ...(contract === "vault" ? [] : ACCRUALS).map((kind) =>
          ofToken(`${kind} per share`, key, perShare[kind], `${kind}PerShareRay`),
        ),
      ]),
    ...holders
      .filter(({ contract, token }) => isFollowed(contract, token))
      .map(({ token, account, shares: stored }): Tally => ({
        what: `shares of ${token} that ${account} holds`,
        stored,
        ask: ({ classToken }) => classToken(token).balanceOf(account).then(String),
      })),
  ];
}

const ACCRUALS = ["interest", "principal", "loss"] as const;
type Accrual = (typeof ACCRUALS)[number];

/** The factory has no counter, so only the facilities of the deployment file are known to be missing. */
async function createdTallies(db: Db, { facilities = [] }: TallyOptions["deployment"]): Promise<Tally[]> {
  const created = eventSql("facilities", "FacilityCreated", "e");
  const { rows } = await db.query<{ address: string }>(
    `select unnest($1::text[]) address except select lower(${created.text("facility")}) from events e where ${created.is}`,
    [facilities.map(({ address }) => address.toLowerCase())],
  );
  return rows.map(({ address }) => ({
    what: `facility ${address} exists`,
    stored: false,
    ask: (contracts) => contracts.facilities.isFacility(address),
  }));
}
