import { eventSql, type NamedEvent } from "../../chain/eventFields.ts";
import { settledBlock, type View } from "../../chain/events.ts";
import type { LotSpan } from "../../audit/sample.ts";
import { max, min } from "../../protocol/bigints.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { monthNameOf, monthOf } from "../../protocol/calendar.ts";
import { demand } from "../../protocol/refusal.ts";
import { DAY_SEC, epochEndAt, epochOf, epochStartAt } from "../../protocol/units.ts";
import type { LotDetail } from "../../schemas/api.ts";
import { MISSING_HOUR_COUNT, type CollateralQuery } from "../../schemas/papers.ts";
import { dayStartAt, dayText, type PaperPeriod } from "../audit/paperTable.ts";
import { ALL } from "../pages.ts";
import { lotsWith } from "../registry/lots.ts";
import { profilesAfter } from "../registry/profiles.ts";
import { filedHours, newestEpochs } from "../telemetry/epochs.ts";

// What a collateral report takes from the chain's events. Nothing that happened to a lot after the period counts.

const MAX_DAY_COUNT = 366n;
const CHANGES = [
  "LotRegistered",
  "LotPassed",
  "LotRetired",
  "DevicesSwapped",
  "Attested",
  "AttestationVoided",
  "DuplicateProven",
  "Unfrozen",
  "LienTaken",
  "LienReleased",
] as const;
type Change = NamedEvent<"registry", (typeof CHANGES)[number]> & { readonly at: bigint };

export type CollateralFacts = Awaited<ReturnType<typeof collateralFacts>>;
export type CollateralLot = ReturnType<typeof lotAfter>;

export async function collateralFacts(now: View, query: CollateralQuery) {
  const { lastEpoch, finalEpoch } = await newestEpochs(now);
  const period = periodOf(query, lastEpoch === null ? now.head.time : epochStartAt(lastEpoch), now.head.time);
  const [fromEpoch, toEpoch] = [epochOf(period.fromAt), epochOf(period.untilAt) - 1n];
  const hours = await filedHours(now, fromEpoch, toEpoch);
  const filed = { fromEpoch: hours[0]?.epoch ?? fromEpoch, toEpoch: hours.at(-1)?.epoch ?? -1n };
  const changes = Map.groupBy(await changesOf(now, query, period), ({ args }) => args.lotId);
  const lots = (await lotsWith(now, [...changes.keys()]))
    .map((lot) => lotAfter(lot, changes.get(lot.lotId)!, query.holder, filed))
    .filter(({ isHeld, spans }) => isHeld || spans.length > 0);
  const [fromDay, toDay] = [dayText(period.fromAt), dayText(period.untilAt - 1n)];
  demand(lots.length > 0, "Collateral_NoLots", { fromDay, toDay });

  const asOfAt = lots.reduce(
    (at, lot) => max(at, lot.changedAt),
    max(period.fromAt, epochEndAt(hours.at(-1)?.epoch ?? 0n)),
  );
  const recentEpoch = epochOf(asOfAt) - BigInt(MISSING_HOUR_COUNT);
  const head = (await settledBlock(now.db, period.untilAt - 1n))!;
  const accounts = lots.flatMap(({ operator, lienHolder }) => [operator, query.holder ?? lienHolder ?? operator]);
  const profiles = await profilesAfter({ ...now, head }, { limit: ALL }, accounts);
  return {
    ...period,
    fromDay,
    toDay,
    asOfAt,
    lots,
    hours,
    /** The hours that decide which GPUs are missing. They can lie before a short period. */
    lastObserved: await filedHours(now, 0n, toEpoch, { isObserved: true, lastCount: MISSING_HOUR_COUNT }),
    /** The first hour that decides on a schedule's GPUs, and the hours from it up to a short period. */
    recentEpoch,
    earlier: await filedHours(now, recentEpoch, fromEpoch - 1n),
    previous: (await filedHours(now, 0n, fromEpoch - 1n, { lastCount: 1 })).at(0),
    names: new Map(profiles.map(({ account, name }) => [account, name])),
    isFinal: finalEpoch !== null && finalEpoch >= toEpoch,
    head: now.head,
  };
}

/** A day that is not given is the first or last of the other one's month, or of the month of `newestAt`. */
function periodOf({ from, to }: CollateralQuery, newestAt: bigint, nowAt: bigint): PaperPeriod {
  const month = monthOf(monthNameOf(dayStartAt(from ?? to ?? dayText(newestAt))));
  const fromAt = from === undefined ? month.fromAt : dayStartAt(from);
  const untilAt = to === undefined ? month.untilAt : dayStartAt(to) + DAY_SEC;
  const isPeriod = fromAt < untilAt && fromAt <= nowAt && untilAt - fromAt <= MAX_DAY_COUNT * DAY_SEC;
  demand(isPeriod, "Collateral_BadPeriod", { today: dayText(nowAt) });
  return { fromAt, untilAt };
}

async function changesOf({ db }: View, { holder, lot }: CollateralQuery, { untilAt }: PaperPeriod): Promise<Change[]> {
  const change = eventSql("registry", [...CHANGES], "e");
  const taken = eventSql("registry", "LienTaken", "t");
  const { rows } = await db.query<Change>(
    `select e.name, e.args, b.time at from events e join blocks b on b.number = e.block
     where ${change.is} and b.time < $1 and ($2::text is null or ${change.text("lotId")} = $2)
       and ($3::text is null or ${change.text("lotId")} in
         (select ${taken.text("lotId")} from events t where ${taken.is} and ${taken.text("holder")} = $3))
     order by e.block, e.log_index`,
    [untilAt, lot ?? null, holder ?? null],
  );
  return rows;
}

/** A lot after its changes. An hour counts if at its end the lot had been attested once, and `holder` had its lien. */
function lotAfter(
  { lotId, modelName, gpuCount, costAssets, commissionedAt }: LotDetail,
  changes: readonly Change[],
  holder: string | undefined,
  filed: Pick<LotSpan, "fromEpoch" | "toEpoch">,
) {
  const state = { operator: "", lienHolder: null as string | null, isFrozen: false, isHeld: false };
  const roots: { identityRoot: Hex; fromAt: bigint }[] = [];
  const spans: LotSpan[] = [];
  let attestedUntilAt: bigint | undefined;
  for (const [place, { name, args, at }] of changes.entries()) {
    if (name === "LotRegistered" || name === "LotPassed") state.operator = args.operator;
    if (name === "LotRegistered") roots.push({ identityRoot: args.lot.identityRoot as Hex, fromAt: at });
    if (name === "DevicesSwapped") roots.push({ identityRoot: args.identityRoot as Hex, fromAt: at });
    if (name === "Attested" && args.level === "1") attestedUntilAt = BigInt(args.expiresAt);
    if (name === "AttestationVoided" && args.level === "1") attestedUntilAt &&= at;
    if (name === "DuplicateProven" || name === "Unfrozen") state.isFrozen = name === "DuplicateProven";
    if (name === "LienTaken" || name === "LienReleased") state.lienHolder = name === "LienTaken" ? args.holder : null;
    if (holder !== undefined) state.isHeld = state.lienHolder === holder;
    else if (name === "LotRegistered" || name === "LotRetired") state.isHeld = name === "LotRegistered";

    const nextAt = changes[place + 1]?.at;
    const fromEpoch = max(filed.fromEpoch, epochOf(at));
    const toEpoch = nextAt === undefined ? filed.toEpoch : min(filed.toEpoch, epochOf(nextAt) - 1n);
    if (state.isHeld && attestedUntilAt !== undefined && fromEpoch <= toEpoch)
      spans.push({ lotId: BigInt(lotId), gpuCount: BigInt(gpuCount), fromEpoch, toEpoch });
  }
  const openingAt = epochStartAt(spans[0]?.fromEpoch ?? filed.fromEpoch);
  return {
    ...state,
    lotId: BigInt(lotId),
    modelName,
    gpuCount,
    costAssets: BigInt(costAssets),
    commissionedAt: BigInt(commissionedAt),
    attestedUntilAt,
    changedAt: changes.at(-1)!.at,
    spans,
    /** The lot's lists of GPUs from its first counted hour on. */
    roots: roots.filter((_, place) => (roots[place + 1]?.fromAt ?? openingAt) >= openingAt),
  };
}
