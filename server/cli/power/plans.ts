import { filingAt } from "../../protocol/filingAt.ts";
import { Failure } from "../../base/failure.ts";
import { PROGRAMME_KINDS, type Programme, type ProgrammeKind } from "../../protocol/api/power.ts";
import { approvals } from "../../protocol/approvals.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { earnedAssets, escrowAssets, mostOfferedWh } from "../../protocol/power/amounts.ts";
import { Refusal, demand } from "../../protocol/refusal.ts";
import { filingCall } from "../../protocol/telemetry/report.ts";
import { EPOCH_SEC, DAY_SEC, epochStartAt } from "../../protocol/units.ts";
import type { Plan } from "../invest/plans.ts";
import type { Call } from "../sender.ts";
import { commitmentIn, eventIn, lotIn, programmeIn, type PowerContext } from "./context.ts";

// The transactions of the verbs of `rackbond power`, and their effect. Both are computed from the chain's newest block.

/** An account at the programmes. */
export interface Party extends PowerContext {
  readonly account: string;
}

export interface ProgrammeOffer {
  readonly siteId: bigint;
  readonly kind: ProgrammeKind;
  readonly name: string;
  readonly mwhCapAssets: bigint;
  readonly minEvidenceClass: bigint;
  readonly toleranceBps: bigint;
  readonly utcOffsetSec: bigint;
}

/** An event that is to be announced. */
export interface Announcement {
  readonly name: string;
  readonly startEpoch: bigint;
  readonly hourCount: bigint;
  readonly wantedWh: bigint;
  readonly mwhPriceAssets: bigint;
}

/** The contract's limits for an event. They are checked here too, because its approval is sent before it. */
const MAX_AHEAD_SEC = 31n * DAY_SEC;
const MAX_HOUR_COUNT = 24n;
const MAX_NAME_BYTES = 128;
const MAX_WH = 2n ** 64n - 1n;

export async function openPlan({ power }: Party, offer: ProgrammeOffer): Promise<Plan> {
  const maxAssetsPerMWh = await power.maxAssetsPerMWh();
  demand(offer.mwhCapAssets <= maxAssetsPerMWh, "Power_BadTerms", { maxAssetsPerMWh });
  const terms = { ...offer, kind: PROGRAMME_KINDS.indexOf(offer.kind), capAssetsPerMWh: offer.mwhCapAssets };
  return { calls: [await power.open.populateTransaction(terms, offer.name)], preview: { ...offer } };
}

export async function joinPlan(party: Party, programmeId: bigint, isJoining: boolean): Promise<Plan> {
  const { name, siteId, payer, kind, mwhCapAssets } = programmeIn(party, programmeId);
  return {
    calls: [await party.power[isJoining ? "join" : "quit"].populateTransaction(programmeId)],
    preview: { programmeId, name, siteId, payer, kind, mwhCapAssets, isJoined: isJoining },
  };
}

export async function allowPlan({ power }: Party, leaseId: bigint, hourCount: bigint): Promise<Plan> {
  return {
    calls: [await power.allow.populateTransaction(leaseId, hourCount)],
    preview: { leaseId, formerHourCount: await power.allowedHourCount(leaseId), hourCount },
  };
}

/** The programme, if the account can announce events of it. */
export function ownProgramme(party: Party, programmeId: bigint): Programme {
  const programme = programmeIn(party, programmeId);
  demand(programme.payer === party.account, "Power_NotAllowed", { allowed: programme.payer });
  demand(programme.isJoined, "Power_NotJoined", { programmeId });
  return programme;
}

/** Refuses an event that the contract would refuse. */
export function checkAnnouncement({ nowAt }: PowerContext, programme: Programme, one: Announcement): void {
  const [fromAt, latestAt] = [epochStartAt(one.startEpoch), nowAt + MAX_AHEAD_SEC];
  const isInTime = nowAt < fromAt && fromAt <= latestAt && one.hourCount > 0n && one.hourCount <= MAX_HOUR_COUNT;
  demand(isInTime, "Power_BadHours", { latestAt });
  const capAssetsPerMWh = BigInt(programme.mwhCapAssets);
  demand(one.mwhPriceAssets > 0n && one.mwhPriceAssets <= capAssetsPerMWh, "Power_BadPrice", { capAssetsPerMWh });
  demand(one.wantedWh > 0n && one.wantedWh <= MAX_WH, "Power_BadEnergy", { maxWh: MAX_WH });
  const byteCount = Buffer.byteLength(one.name);
  demand(byteCount <= MAX_NAME_BYTES, "Power_NameTooLong", { byteCount, maxCount: MAX_NAME_BYTES });
}

/** The event of a programme that has this name. The contract takes a name twice, so this is what prevents it. */
export function announcedAs({ book }: PowerContext, { programmeId }: Programme, name: string) {
  return name === "" ? undefined : book.events.find((one) => one.programmeId === programmeId && one.name === name);
}

/** Announces events that were checked, with one approval for all of them. */
export async function announcePlan(
  party: Party,
  { programmeId }: Programme,
  all: readonly Announcement[],
): Promise<Plan> {
  const { power, contracts, deployment, account } = party;
  const events = all.map(({ name, startEpoch, hourCount, wantedWh, mwhPriceAssets }) => ({
    name,
    fromAt: epochStartAt(startEpoch),
    untilAt: epochStartAt(startEpoch + hourCount),
    wantedWh,
    mwhPriceAssets,
    escrowAssets: escrowAssets(wantedWh, mwhPriceAssets),
  }));
  const askedUnits = events.reduce((sum, event) => sum + event.escrowAssets, 0n);
  const { asset } = deployment.addresses;
  const heldUnits = await contracts.classToken(asset).balanceOf(account);
  demand(heldUnits >= askedUnits, "Wallet_NotEnough", { askedUnits, heldUnits });
  const calls = events.map((event) =>
    power.announce.populateTransaction({ ...event, programmeId, assetsPerMWh: event.mwhPriceAssets }, event.name),
  );
  return {
    calls: [...(await approvals(party, asset, await power.getAddress(), askedUnits)), ...(await Promise.all(calls))],
    preview: { programmeId, paidAssets: askedUnits, events },
  };
}

export async function commitPlan(party: Party, eventId: bigint, lotId: bigint, offeredWh: bigint): Promise<Plan> {
  const event = eventIn(party, eventId);
  const maxWh = mostOfferedWh(await lotIn(party, lotId), event);
  demand(offeredWh <= maxWh, "Power_BadEnergy", { maxWh });
  const { kind, fromAt, untilAt, mwhPriceAssets } = event;
  const mostAssets = earnedAssets(offeredWh, BigInt(mwhPriceAssets));
  return {
    calls: [await party.power.commit.populateTransaction(eventId, lotId, offeredWh)],
    preview: { eventId, lotId, kind, fromAt, untilAt, offeredWh, mwhPriceAssets, mostAssets },
  };
}

/** Records the meters that are missing, and settles. */
export async function settlePlan(party: Party, commitmentId: bigint): Promise<Plan> {
  const { power, contracts } = party;
  const { telemetry } = contracts;
  const { eventId, lotId, offeredWh } = commitmentIn(party, commitmentId);
  const tried = await answerOrRefusal(power.settle.staticCall(commitmentId));
  if (tried instanceof Refusal && !tried.code.startsWith("Telemetry_")) throw tried;
  // The newest comes first: if it is not Final yet, nothing is sent.
  const epochs = [...new Set(await power.meterEpochs(commitmentId))].sort((a, b) => Number(b - a));
  if (tried instanceof Refusal && epochs[0]! > (await telemetry.lastEpoch()))
    throw new Failure(
      "Power_NotReported",
      "the oracles have not reported all hours that are measured; try again later",
    );
  const records: Call[] = [];
  for (const epoch of tried instanceof Refusal ? epochs : []) {
    if (!((await answerOrRefusal(telemetry.meterAt(lotId, epoch))) instanceof Refusal)) continue;
    const filing = await filingAt(telemetry, epoch);
    const place = filing.meters.findIndex((meter) => meter.lotId === BigInt(lotId));
    if (place !== -1) records.push(await telemetry.record.populateTransaction(epoch, filingCall(filing), [place]));
  }
  return {
    calls: [...records, await power.settle.populateTransaction(commitmentId)],
    preview: {
      commitmentId,
      eventId,
      lotId,
      offeredWh,
      recordedMeterCount: records.length,
      paidAssets: tried instanceof Refusal ? null : tried,
    },
  };
}

export async function reclaimPlan(party: Party, eventId: bigint, to: string): Promise<Plan> {
  const { reclaimableAssets, state } = eventIn(party, eventId);
  return {
    calls: [await party.power.reclaim.populateTransaction(eventId, to)],
    preview: { eventId, to, reclaimedAssets: reclaimableAssets, closesEvent: state === "Open" },
  };
}

/** The hours of a commitment or an event. */
export function epochsOf({ fromAt, untilAt }: { readonly fromAt: string; readonly untilAt: string }) {
  return { startEpoch: BigInt(fromAt) / EPOCH_SEC, endEpoch: BigInt(untilAt) / EPOCH_SEC };
}
