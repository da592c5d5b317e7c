import type { LotDetail } from "../../schemas/api.ts";
import type { Alert } from "../../schemas/registry.ts";
import { eventSql } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { ALL } from "../pages.ts";
import { bondsOf, disputesBefore } from "./bonds.ts";
import { haltOf, newestEpochs } from "../telemetry/epochs.ts";
import { lotsAfter } from "./lots.ts";
import { nodesAfter, type NodeFacts } from "./sites.ts";

// Alerts: what needs somebody's attention at the head. An alert is shown as long as its cause lasts.

const MAX_COUNT = 1_000; // of each kind
const EXPIRING_SEC = 30n * 86_400n;
const GRAVITY: readonly Alert["severity"][] = ["critical", "warning", "notice"];

const NOTHING = {
  sinceAt: null,
  deadlineAt: null,
  operator: null,
  lotId: null,
  nodeId: null,
  disputeId: null,
  epoch: null,
  assets: null,
  level: null,
};

/** Which alerts to return. A field that is not given does not restrict them. */
export interface AlertFilter {
  readonly operator?: string | undefined;
  readonly kind?: Alert["kind"] | undefined;
}

/** Returns the query of the alerts. Only those of nodes can change within a block, so the others are read once for each. */
export function alertsReader(): (view: View, nodes: NodeFacts, filter: AlertFilter) => Promise<Alert[]> {
  let kept: ({ hash: string } & Awaited<ReturnType<typeof chainAlerts>>) | undefined;
  return async (view, nodes, filter) => {
    const { hash } = view.head;
    if (kept?.hash !== hash) kept = { hash, ...(await chainAlerts(view)) };
    const { alerts, ofUnattested } = kept;
    const all = [...alerts, ...(await nodeAlerts(view, nodes, filter.operator))];
    return [...ranked(all, filter), ...ranked(ofUnattested, filter)];
  };
}

/**
 * Of a lot that was never attested only a freeze is told, and a short bond if it is pledged. Anyone can register such a
 * lot, and pledge it or have it frozen, so these alerts are kept apart and come last.
 */
async function chainAlerts(view: View): Promise<{ alerts: Alert[]; ofUnattested: Alert[] }> {
  const lots = await lotsAfter(view, { limit: ALL }, { wasAttested: true });
  const copies = await lotsAfter(view, { limit: MAX_COUNT }, { wasAttested: false, isFrozen: true });
  const pledged = await lotsAfter(view, { limit: MAX_COUNT }, { wasAttested: false, isPledged: true });
  const alerts = [
    ...(await haltAlerts(view)),
    ...(await freezeAlerts(view, lots, lots)),
    ...(await disputeAlerts(view)),
    ...(await bondAlerts(view, lots)),
    ...lots.flatMap((lot) => evidenceAlerts(lot, view.head.time)),
  ];
  const frozen = await freezeAlerts(view, copies, [...lots, ...pledged]);
  return { alerts, ofUnattested: [...frozen, ...(await bondAlerts(view, pledged))] };
}

/** The most severe first. Among equally severe ones, the newest come first. */
function ranked(all: readonly Alert[], { operator, kind }: AlertFilter): Alert[] {
  return all
    .filter((alert) => operator === undefined || alert.operator === null || alert.operator === operator)
    .filter((alert) => kind === undefined || alert.kind === kind)
    .sort((a, b) => {
      const graver = GRAVITY.indexOf(a.severity) - GRAVITY.indexOf(b.severity);
      return graver !== 0 ? graver : Number(BigInt(b.sinceAt ?? 0) - BigInt(a.sinceAt ?? 0));
    });
}

async function haltAlerts(view: View): Promise<Alert[]> {
  const halt = await haltOf(view);
  if (halt === undefined) return [];
  const [epoch, sinceAt] = [String(halt.fromEpoch), String(halt.sinceAt)];
  return [{ ...NOTHING, alertId: `halted/${epoch}`, kind: "Halted", severity: "critical", epoch, sinceAt }];
}

/**
 * Two alerts for each proven duplicate: the lot at fault is frozen, and the other lot's operator learns that one of its
 * boards was registered there too.
 */
async function freezeAlerts({ db }: View, lots: readonly LotDetail[], others: readonly LotDetail[]): Promise<Alert[]> {
  const proven = eventSql("registry", "DuplicateProven", "e");
  const provenLotId = proven.text("lotId");
  const { rows } = await db.query<{ lotId: string; injuredLotId: string; at: bigint }>(
    `select distinct on (${provenLotId}) ${provenLotId} "lotId", ${proven.text("injuredLotId")} "injuredLotId",
       b.time at from events e join blocks b on b.number = e.block
     where ${proven.is} order by ${provenLotId}, e.block desc, e.log_index desc`,
  );
  const byId = new Map(lots.map((lot) => [lot.lotId, lot]));
  const operators = new Map([...others, ...lots].map(({ lotId, operator }) => [lotId, operator]));
  return rows.flatMap(({ lotId, injuredLotId, at }): Alert[] => {
    const lot = byId.get(lotId);
    if (lot?.isFrozen !== true) return [];
    const sinceAt = String(at);
    const { operator } = lot;
    const injured = operators.get(injuredLotId) ?? null;
    return [
      { ...NOTHING, alertId: `frozen/${lotId}`, kind: "Frozen", severity: "critical", operator, lotId, sinceAt },
      {
        ...NOTHING,
        alertId: `duplicate/${injuredLotId}/${lotId}`,
        kind: "Duplicate",
        severity: "warning",
        operator: injured,
        lotId: injuredLotId,
        sinceAt,
      },
    ];
  });
}

async function disputeAlerts(view: View): Promise<Alert[]> {
  const disputes = await disputesBefore(view, { limit: MAX_COUNT }, { isOpen: true });
  return disputes.map(({ disputeId, state, operator, lotId, epoch, disputedAt, deadlineAt }) => ({
    ...NOTHING,
    alertId: `dispute/${disputeId}`,
    kind: "Dispute",
    severity: state === "Open" ? "critical" : "warning",
    operator,
    lotId,
    disputeId,
    epoch,
    sinceAt: disputedAt,
    deadlineAt,
  }));
}

/** Lots whose bond is too small. Only pledged lots count, because nobody relies on the others. */
async function bondAlerts(view: View, lots: readonly LotDetail[]): Promise<Alert[]> {
  const pledged = new Set(lots.flatMap(({ lotId, lienHolder }) => (lienHolder === null ? [] : [lotId])));
  if (pledged.size === 0) return [];
  return (await bondsOf(view, undefined, [...pledged])).flatMap(
    ({ kind, lotId, operator, isMet, assets, requiredAssets }): Alert[] => {
      if (kind !== "lot" || lotId === null || isMet || !pledged.has(lotId)) return [];
      const missing = BigInt(requiredAssets) - BigInt(assets);
      return [
        {
          ...NOTHING,
          alertId: `bond/${lotId}`,
          kind: "BondShort",
          severity: "warning",
          operator,
          lotId,
          assets: String(missing > 0n ? missing : 0n),
        },
      ];
    },
  );
}

/** Levels of evidence that expire within thirty days, or have expired. */
function evidenceAlerts({ lotId, operator, levels, isRetired }: LotDetail, nowAt: bigint): Alert[] {
  if (isRetired) return [];
  return levels.flatMap(({ level, expiresAt }): Alert[] => {
    const leftSec = BigInt(expiresAt) - nowAt;
    if (leftSec > EXPIRING_SEC) return [];
    return [
      {
        ...NOTHING,
        alertId: `evidence/${lotId}/${level}`,
        kind: "EvidenceExpiring",
        operator,
        lotId,
        level,
        severity: leftSec > 0n ? "notice" : "warning",
        deadlineAt: expiresAt,
      },
    ];
  });
}

async function nodeAlerts(view: View, facts: NodeFacts, operator?: string): Promise<Alert[]> {
  const lastEpoch = facts.presence?.epoch ?? (await newestEpochs(view)).lastEpoch;
  const epoch = lastEpoch === null ? null : String(lastEpoch);
  const nodes = await nodesAfter(view, facts, { limit: MAX_COUNT }, { operator, isMissing: true });
  return nodes.map((node) => ({
    ...NOTHING,
    alertId: `node/${node.nodeId}`,
    kind: "MissingNode",
    severity: "warning",
    operator: node.operator,
    lotId: node.lotId,
    nodeId: node.nodeId,
    epoch,
    sinceAt: node.lastEpoch === null ? null : String((BigInt(node.lastEpoch) + 1n) * 3600n),
  }));
}
