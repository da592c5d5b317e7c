import type { IdentitySearch } from "../../schemas/registry.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { identityAnchor, nodeKeyHash } from "../../protocol/telemetry/identity.ts";
import { type EventArgs, type EventName, type NamedEvent, eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import type { Board } from "../../protocol/telemetry/boardNames.ts";
import type { ClaimedPlace, FoundBoards, FoundPlace, RootRow } from "./boardSearch.ts";
import { listAttestedSizes } from "../../chain/attestedLots.ts";
import { lotsWith } from "./lots.ts";

// The lots in which a board is or was registered. The identity roots come from events, and boardSearch.ts finds the
// board in the published files behind them.

/** Every root of every lot, the oldest first. */
export async function rootsOf({ db }: View): Promise<RootRow[]> {
  const registered = eventSql("registry", "LotRegistered", "e");
  const swapped = eventSql("registry", "DevicesSwapped", "e");
  const retired = eventSql("registry", "LotRetired", "e");
  const changed = eventSql("registry", ["LotRegistered", "DevicesSwapped", "LotRetired"], "e");
  const { rows } = await db.query<RootRow & { isEnd: boolean }>(
    `select ${changed.text("lotId")}::int8 "lotId", (${retired.is}) "isEnd",
       coalesce(${registered.text("lot.identityRoot")}, ${swapped.text("identityRoot")}) "identityRoot",
       b.time "fromAt", lead(b.time) over own "untilAt", coalesce(lead(${retired.is}) over own, false) "isRetired"
     from events e join blocks b on b.number = e.block where ${changed.is}
     window own as (partition by ${changed.text("lotId")} order by e.block, e.log_index)
     order by e.block, e.log_index`,
  );
  const sizes = await listAttestedSizes(db);
  return rows.filter(({ isEnd }) => !isEnd).map((row) => ({ ...row, attestedCount: sizes.get(row.lotId) ?? 0 }));
}

const LIEN_EVENTS = {
  LienOffered: "Offered",
  LienTaken: "Taken",
  LienReleased: "Released",
  LotPassed: "Passed",
} as const satisfies { readonly [Name in EventName<"registry">]?: string };

/**
 * The result of a search for an anchor: the lots where the board was found, proven duplicates, and liens on these lots.
 */
export async function searchOf(view: View, anchor: Hex, found: FoundBoards): Promise<IdentitySearch> {
  const all: readonly FoundPlace[] = [...found.places, ...found.claims];
  const lotIds = [...new Set(all.map(({ lotId }) => lotId))];
  const lots = new Map((await lotsWith(view, lotIds.map(String))).map((lot) => [BigInt(lot.lotId), lot]));
  const keys = await keysOf(view, all);
  const placeOf = ({ lotId, deviceIndex, board, identityRoot, fromAt, untilAt, isRetired }: FoundPlace) => {
    const lot = lots.get(lotId);
    const { nodeId } = board;
    return {
      lotId: String(lotId),
      deviceIndex,
      identityRoot,
      nodeKeyHash: keys.get(nodeId) ?? `0x${"0".repeat(64)}`,
      nodeId: keys.has(nodeId) ? String(nodeId) : null,
      state: untilAt === null ? ("Live" as const) : isRetired ? ("Retired" as const) : ("Swapped" as const),
      fromAt: String(fromAt),
      untilAt: untilAt === null ? null : String(untilAt),
      operator: lot?.operator ?? `0x${"0".repeat(40)}`,
      evidenceClass: lot?.evidenceClass ?? 0,
      isFrozen: lot?.isFrozen ?? false,
      lienHolder: lot?.lienHolder ?? null,
      ...namesShown(board),
    };
  };
  const claimOf = (claim: ClaimedPlace) => ({
    ...placeOf(claim),
    sharedAnchor: claim.sharedAnchor,
    saidByLotIds: claim.saidByLotIds.map(String),
  });
  return {
    anchor,
    places: found.places.map(placeOf),
    claims: found.claims.map(claimOf),
    duplicates: await duplicatesOf(view, [anchor, ...all.map(({ board }) => identityAnchor(board.name))]),
    ...(await liensOf(view, lotIds)),
    unknownRoots: found.unknownRoots,
    unnamedRoots: found.unnamedRoots,
  };
}

function namesShown({ name, uuid, serial, ueid }: Board) {
  const names = { uuid: uuid ?? null, serial: serial ?? null, ueid: ueid ?? null };
  return { anchor: identityAnchor(name), registeredName: name, ...names };
}

async function keysOf({ db }: View, places: readonly FoundPlace[]): Promise<Map<bigint, Hex>> {
  const registered = eventSql("registry", "NodeRegistered", "e");
  const nodeId = registered.text("nodeId");
  const { rows } = await db.query<{ nodeId: bigint; x: Hex; y: Hex }>(
    `select ${nodeId}::int8 "nodeId", ${registered.text("publicX")} x, ${registered.text("publicY")} y from events e
     where ${registered.is} and ${nodeId} = any ($1::text[])`,
    [places.map(({ board }) => String(board.nodeId))],
  );
  return new Map(rows.map(({ nodeId, x, y }) => [nodeId, nodeKeyHash(x, y)]));
}

async function duplicatesOf({ db }: View, anchors: readonly Hex[]): Promise<IdentitySearch["duplicates"]> {
  const proven = eventSql("registry", "DuplicateProven", "e");
  const { rows } = await db.query<{
    args: EventArgs<"registry", "DuplicateProven">;
    at: bigint;
    transactionHash: Hex;
  }>(
    `select e.args, b.time at, e.tx_hash "transactionHash" from events e join blocks b on b.number = e.block
     where ${proven.is} and ${proven.text("anchor")} = any ($1::text[])
     order by e.block, e.log_index`,
    [anchors],
  );
  return rows.map(({ args, at, transactionHash }) => ({
    lotId: args.lotId,
    injuredLotId: args.injuredLotId,
    provenAt: String(at),
    bountyTo: args.bountyTo,
    lienHolder: args.lienHolder,
    transactionHash,
    anchor: args.anchor as Hex,
  }));
}

/** An offer costs its operator little gas. Each kind is counted by itself, so that offers hide no lien that was taken. */
const MAX_LIEN_EVENT_COUNT = 10;

/** The newest lien events of each kind of these lots, the oldest first. */
export async function liensOf(
  { db }: View,
  lotIds: readonly bigint[],
): Promise<Pick<IdentitySearch, "liens" | "omittedLienCount">> {
  const lotId = eventSql("registry", ["LienOffered", "LienTaken", "LienReleased", "LotPassed"], "e").text("lotId");
  const { rows } = await db.query<
    NamedEvent<"registry", keyof typeof LIEN_EVENTS> & { at: bigint; transactionHash: Hex; allCount: number }
  >(
    `select e.name, e.args, b.time at, e.tx_hash "transactionHash", r."allCount"
     from (select e.block, e.log_index, count(*) over ()::int4 "allCount",
         row_number() over (partition by ${lotId}, e.name order by e.block desc, e.log_index desc) place
       from events e where e.contract = 'registry' and e.name = any ($1::text[]) and ${lotId} = any ($2::text[])) r
       join events e using (block, log_index) join blocks b on b.number = e.block
     where r.place <= $3 order by e.block, e.log_index`,
    [Object.keys(LIEN_EVENTS), lotIds.map(String), MAX_LIEN_EVENT_COUNT],
  );
  const liens = rows.map(({ name, args, at, transactionHash }) => ({
    lotId: args.lotId,
    event: LIEN_EVENTS[name],
    account: "holder" in args ? args.holder : "to" in args ? args.to : args.operator,
    at: String(at),
    transactionHash,
  }));
  const omittedLienCount = (rows[0]?.allCount ?? 0) - rows.length;
  return { liens, ...(omittedLienCount > 0 && { omittedLienCount }) };
}
