import { previewOffer } from "../server/model/enforcement.ts";
import { cloneFacility } from "../server/model/facility.ts";
import { meetsBidAt } from "../server/model/risk/bids.ts";
import { listedRent } from "../server/model/risk/lettings.ts";
import { calmCourse } from "../server/model/risk/course.ts";
import { openRun, units } from "../server/model/risk/run.ts";
import type { Start } from "../server/model/risk/start.ts";
import { bookOf } from "../server/model/risk/value.ts";
import { AGENT_SEC, chooseFloor, findRenewalAt, isWorthKeeping } from "../server/model/securityAgent.ts";
import { FACILITY_STATES } from "../server/protocol/deal.ts";
import { tryAgentCall } from "../server/protocol/scheduledCalls.ts";
import { openAnnouncements, type PlannedCall } from "./announcements.ts";
import { priceBids, readAuction } from "./bidders.ts";
import { exchangeBps, type Scenario } from "./scenario.ts";
import type { Stage } from "./stage.ts";
import type { Tenants } from "./tenants.ts";

/** The chain rounds a book value in its own way, and a floor that is a unit too low is refused. */
const BOOK_MARGIN = 1.001;

interface Helpers {
  readonly tenants: Pick<Tenants, "findDefaultAt">;
  /** Appraises the lots if a breach of the LTV needs a fresh value. */
  readonly appraise: () => Promise<void>;
  readonly onEnforced: () => Promise<void>;
}

/** Plays the honest security agent of the credit report, with its real role and delay. */
export function playAgent(stage: Stage, scenario: Scenario, start: Start, { tenants, appraise, onEnforced }: Helpers) {
  const { deal, chain, lotIds, parties, as, story } = stage;
  const contracts = as(parties.agent);
  const facility = contracts.facility(stage.facility);
  const durationSec = Number(stage.terms.auction.durationSec);
  const announcements = openAnnouncements(stage);
  const { tenancies } = openRun(start, calmCourse(start));
  let month = 0;
  let groundAt: number | undefined;
  let enforcedAt: number | undefined;
  /** The lots whose floors it has held in enforcement. */
  const held = new Set<number>();

  const readListedRent = async (index: number) => {
    const [listedId, leaseId] = [
      await facility.listedLeaseOf(lotIds[index]!),
      await contracts.leases.leaseOf(lotIds[index]!),
    ];
    const isPaying =
      leaseId !== 0n && leaseId === listedId && !(await contracts.leases.lease(leaseId)).status.isInDefault;
    return isPaying ? listedRent(tenancies[index], month - 1) : 0;
  };

  /** The floor for an offer at a later time; undefined if the running auction will find a buyer. */
  const foreseeFloor = async (index: number, callAt: number, isEnforced: boolean) => {
    const bidAt = priceBids(stage, scenario, index, month);
    const running = await readAuction(stage, lotIds[index]!);
    if (
      running &&
      meetsBidAt(running, bidAt, chain.nowAt()) < (isEnforced ? Infinity : running.startedAt + durationSec)
    )
      return undefined;
    const [books, lotId] = [cloneFacility(start.facility), String(index)];
    const exchange = exchangeBps(deal, scenario, month) / 10_000;
    const lot = books.lots.get(lotId)!;
    books.state = "Enforcement";
    books.lots.set(lotId, {
      ...lot,
      costAssets: units(Number(lot.costAssets) * exchange * BOOK_MARGIN),
      ...(running && { startedAt: BigInt(running.startedAt) }),
      ...(running && {
        startAssets: units(running.start * BOOK_MARGIN),
        floorAssets: units(running.floor * BOOK_MARGIN),
      }),
    });
    const offer = previewOffer(books, BigInt(callAt), lotId, {
      bookValues: new Map([[lotId, units(bookOf(deal, deal.lots[index]!, callAt) * exchange * BOOK_MARGIN)]]),
      listedRents: new Map([[lotId, units((await readListedRent(index)) * BOOK_MARGIN)]]),
    });
    return offer && chooseFloor(offer.leastAssets, bidAt, callAt + durationSec);
  };

  const planOffer = (index: number, isEnforced: boolean): PlannedCall => ({
    async encode(callAt) {
      const floorAssets = await foreseeFloor(index, callAt, isEnforced);
      if (floorAssets === undefined) return undefined;
      return facility.interface.encodeFunctionData("offerLot", [lotIds[index]!, floorAssets]);
    },
    onDone() {
      story.push(`the security agent offers ${deal.lots[index]!.name}`);
      return Promise.resolve(findRenewalAt(chain.nowAt(), durationSec));
    },
  });

  const accelerating = facility.interface.encodeFunctionData("accelerate");
  const acceleration: PlannedCall = {
    encode: () => Promise.resolve(accelerating),
    beforeRetry: appraise,
    onDone: () => onEnforced().then(() => undefined),
  };

  /** Since when an enforced lot should be sold at the market; `Infinity` while its listed rent is worth keeping. */
  const findSaleCauseAt = async (index: number) => {
    const lease = deal.leases.find(({ lot }) => lot === index);
    const endAt = lease === undefined ? 0 : start.endsAt[lease.startMonth + lease.months - 1]!;
    if (isWorthKeeping(await readListedRent(index), priceBids(stage, scenario, index, month), chain.nowAt(), endAt)) {
      held.add(index);
      return Infinity;
    }
    enforcedAt ??= (await (await facility.queryFilter(facility.filters.DefaultDeclared()))[0]!.getBlock()).timestamp;
    return held.has(index) ? chain.nowAt() : enforcedAt;
  };

  /** From when a purchase's lot has brought its last rent. */
  const findIdleAt = (index: number) => {
    if (deal.ownership !== "purchase") return Infinity;
    const leaseIndex = deal.leases.findIndex(({ lot }) => lot === index);
    return Math.min(tenants.findDefaultAt(leaseIndex), start.leases[leaseIndex]!.paidOutAt);
  };

  const isSeniorOwed = async () =>
    (await Promise.all(deal.classes.map((_, index) => facility.owedAssets(index)))).some((assets) => assets > 0n);

  return {
    hasIdleLot: () => lotIds.some((_, index) => findIdleAt(index) <= chain.nowAt()),
    /** Plans a call for each cause, and drops those whose causes have ended. */
    async watch(newMonth: number): Promise<void> {
      month = newMonth;
      const isEnforced = FACILITY_STATES[Number(await facility.state())] === "Enforcement";
      const wanted = new Map<string, { at: number; call: PlannedCall }>();
      if (groundAt !== undefined && !isEnforced)
        wanted.set("accelerate", { at: groundAt + AGENT_SEC, call: acceleration });
      for (const [index, lotId] of lotIds.entries()) {
        const isIdle = findIdleAt(index) <= chain.nowAt();
        if (!(isEnforced || (isIdle && (await isSeniorOwed()))) || !(await facility.isPledged(lotId))) continue;
        const causeAt = isEnforced ? await findSaleCauseAt(index) : findIdleAt(index);
        // Enforcement voids all offers, so the agent begins anew.
        const subject = `${isEnforced ? "enforced" : "idle"} lot ${lotId}`;
        if (causeAt < Infinity) wanted.set(subject, { at: causeAt + AGENT_SEC, call: planOffer(index, isEnforced) });
      }
      await announcements.keep(wanted);
    },
    /** Asks whether a loan could be accelerated after the payment date of `dateAt`, while its appraisal is fresh. */
    async noteGround(dateAt: number): Promise<void> {
      if (deal.ownership !== "loan" || FACILITY_STATES[Number(await facility.state())] !== "EarlyAmortisation") return;
      const call = { proposer: parties.agent.address, to: stage.facility, data: accelerating };
      const verdict = await tryAgentCall({ contracts, ethCall: chain.ethCall }, call);
      if (verdict.kind === "Unknown") throw new Error("the chain did not say whether the loan could be accelerated");
      groundAt = verdict.kind === "Passes" ? (groundAt ?? dateAt) : undefined;
    },
  };
}
