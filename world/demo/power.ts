import { send } from "../../server/protocol/contracts.ts";
import { DAY_SEC, HOUR_SEC } from "../../server/protocol/seconds.ts";
import { headAt } from "../blockTime.ts";
import { fund } from "../seed.ts";
import type { SeenLot } from "./lots.ts";
import type { Scene } from "./scene.ts";

// A simulated grid operator offers demand response to each site, and announces an event a week to those that joined.
// No public programme has these terms: assumed.

const DEMAND_RESPONSE = 0;
const TERMS = {
  kind: DEMAND_RESPONSE,
  minEvidenceClass: 2,
  toleranceBps: 2_000,
  utcOffsetSec: -6 * HOUR_SEC,
  capAssetsPerMWh: 5_000_000_000n,
};
const ASSETS_PER_MWH = 1_000_000_000n;
const WANTED_WH = 1_000_000n;
const EVENT_HOUR_COUNT = 2;
/** An event begins at 21:00 UTC, two days after the day of its announcement. */
const NOTICE_SEC = 2 * DAY_SEC + 21 * HOUR_SEC;
const PAUSE_SEC = 4 * DAY_SEC;

/** Does what is open for all sites. The simulated operator joins, and commits its lot that has no lease. */
export async function offerPower(scene: Scene, ownLot: SeenLot): Promise<void> {
  const { cast, model } = scene;
  const { registry } = scene.as(cast.gridOperator);
  const [power, own] = [scene.as(cast.gridOperator).power!, scene.as(cast.operator).power!];
  const opened = () =>
    power.queryFilter(power.filters.ProgrammeOpened(undefined, undefined, cast.gridOperator.address));
  const siteIds = new Set((await opened()).map(({ args }) => args.siteId));
  for (let siteId = await registry.siteCount(); siteId > 0n; siteId--)
    if (!siteIds.has(siteId)) await send(power.open({ ...TERMS, siteId }, "Demo peak relief"));

  const nowAt = Math.max(scene.startAt, await headAt(scene.provider));
  const announced = (programmeId: bigint) => power.queryFilter(power.filters.EventAnnounced(undefined, programmeId));
  for (const { args } of await opened()) {
    const { programmeId } = args;
    const isOwn = args.siteId === ownLot.siteId;
    if (!(await power.programmeOf(programmeId)).isJoined) {
      if (!isOwn) continue;
      await send(own.join(programmeId));
    }
    if (Number((await announced(programmeId)).at(-1)?.args.terms.untilAt ?? 0n) + PAUSE_SEC > nowAt) continue;
    const fromAt = nowAt - (nowAt % DAY_SEC) + NOTICE_SEC;
    const untilAt = fromAt + EVENT_HOUR_COUNT * HOUR_SEC;
    await fund(scene, cast.gridOperator, await power.getAddress(), ASSETS_PER_MWH);
    const terms = { programmeId, fromAt, untilAt, wantedWh: WANTED_WH, assetsPerMWh: ASSETS_PER_MWH };
    await send(power.announce(terms, "Evening peak"));
    if (!isOwn) continue;
    const { eventId } = (await announced(programmeId)).at(-1)!.args;
    await send(own.commit(eventId, ownLot.lotId, ownLot.gpuCount * BigInt(model.tdpW * EVENT_HOUR_COUNT)));
  }
}
