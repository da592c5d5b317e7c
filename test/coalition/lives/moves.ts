import { id } from "ethers";
import { later } from "../../../server/model/dealTerms.ts";
import { DAY, HOUR, UNIT } from "../../contracts/capitalStage.ts";
import { CLOSED, COVERAGE, EARLY_AMORTISATION, ENFORCEMENT } from "../../contracts/facilityWorld.ts";
import { seenNow } from "../../contracts/seen.ts";
import { placeOf } from "../chain/contracts.ts";
import { first, one, type Choice, type Words } from "../move.ts";
import { refused } from "../refusal.ts";
import { hold } from "../violation.ts";
import { appraise, declareDefaults, testLtv } from "./covenants.ts";
import { letAttestationExpire } from "./evidence.ts";
import { borrow, repay, takeIdleCash, takeIncome, takeShares } from "./lending.ts";
import type { Life, Shortfall } from "./life.ts";
import type { Lot } from "./lot.ts";
import { createOwnMarket } from "./ownMarket.ts";
import { parkEscrow, parkPrice } from "./parked.ts";
import { payOff } from "./payoff.ts";
import { buy } from "./sale.ts";
import { openLease, SITES } from "./stage.ts";

// The moves of a deal's life. None moves the clock, so a life keeps its calendar when some are left out.

interface Traits {
  /** Who breaks a promise by the move. */
  readonly breachOf?: "operator" | "lessee";
  /** A move that changes the course of a life is drawn at most this often, or no long life would get far. */
  readonly mostCount?: number;
}

/** A kind of move. `play` returns false if there was nothing to act on. */
interface Kind extends Traits {
  readonly choices: readonly Choice[];
  readonly play: (life: Life, ...words: never[]) => Promise<unknown>;
}

function kind<const C extends readonly Choice[]>(
  traits: Traits,
  choices: C,
  play: (life: Life, ...words: Words<C>) => Promise<unknown>,
): Kind {
  return { ...traits, choices, play: play as unknown as Kind["play"] };
}

export const MATURE_TRAP = "trap lasts to maturity";

const MAX_STANDSTILL_SEC = 180 * DAY;
const lots = one("all lots", "all lots", "the first lot", "the last lot");
const days = one(10, 45, 100, 150, 400);
type Which = ReturnType<typeof lots.pick>;

const lotsOf = ({ pledged }: Life, which: Which): Lot[] =>
  ({ "all lots": pledged, "the first lot": pledged.slice(0, 1), "the last lot": pledged.slice(-1) })[which];

function delay(life: Life, which: Which, delaySec: number, count: number): Promise<boolean> {
  const chosen = lotsOf(life, which);
  for (const { leaseId } of life.lettings.filter(({ lot }) => chosen.includes(lot)))
    life.delaysSec.set(leaseId, Array<number>(count).fill(delaySec));
  return Promise.resolve(chosen.length > 0);
}

function fallShort(life: Life, which: Which, shortfall: Shortfall): Promise<boolean> {
  const chosen = lotsOf(life, which);
  for (const { listedLeaseId } of chosen) life.shortfalls.set(listedLeaseId, shortfall);
  return Promise.resolve(chosen.length > 0);
}

/** The token refuses every transfer, or those of one account, for some days. */
async function stop(life: Life, whom: string, dayCount: number, set: (isOn: boolean) => Promise<unknown>) {
  if (life.stops.has(whom)) return false;
  life.stops.add(whom);
  life.wake(life.nowAt + dayCount * DAY, () => set(false).then(() => life.stops.delete(whom)));
  return set(true);
}

/**
 * The operator says that a lot is abroad, and cures that for a moment before each cure period ends. So the keeper can
 * never start early amortisation, and the last date pays the trapped cash as the equity's principal.
 */
async function trap(life: Life, lot: Lot): Promise<boolean> {
  const { facility, stage, funded } = life;
  if (lot.isAbroad || life.nowAt >= funded.maturityAt || (await facility.state()) >= EARLY_AMORTISATION) return false;
  const own = stage.registry.connect(stage.people[lot.operator]);
  await own.moveLot(lot.lotId, SITES[lot.operator].foreign);
  lot.isAbroad = true;
  life.wake(life.nowAt + life.cureSec - DAY, async () => {
    if (!life.pledged.includes(lot)) return;
    await own.moveLot(lot.lotId, SITES[lot.operator].home);
    lot.isAbroad = false;
    await facility.cureCountry(lot.lotId).catch(refused);
    if (await trap(life, lot)) await facility.declareCountry(lot.lotId).catch(refused);
  });
  life.wake(funded.maturityAt, async () => {
    if ((await facility.trappedAssets()) > 0n) life.happenings.add(MATURE_TRAP);
  });
  return true;
}

/** Switches lots off from tomorrow on, and returns those that were on. */
function switchOff(life: Life, which: Which, dayCount: number): Lot[] {
  const fromAt = life.stage.today() + DAY;
  const untilAt = fromAt + dayCount * DAY;
  const chosen = lotsOf(life, which).filter((lot) => !lot.isOff(fromAt + 1));
  for (const lot of chosen) {
    lot.outages.push({ fromAt, untilAt });
    life.breakCovenant(untilAt);
    for (const timeAt of [fromAt + 3 * DAY, untilAt + 7 * DAY, untilAt + 28 * DAY]) life.wake(timeAt);
  }
  return chosen;
}

/** The operator tries to free a dark lot by itself, and then asks the agent. */
async function reportLoss(life: Life, { lotId, operator, burntUntilAt }: Lot): Promise<boolean> {
  const { facility, agent, stage } = life;
  if ((await facility.breachedAt(COVERAGE, lotId)) === 0n) return false;
  await agent.impersonate(stage.people[operator].address, lotId);
  life.feats.push("operator cannot free a lost lot");
  await agent.settle(lotId, life.nowAt < burntUntilAt);
  return true;
}

/** The administrator is careless, and unwinds whenever the facility allows it. */
async function unwind(life: Life): Promise<boolean> {
  if (life.pledged.length === 0) return false;
  await life.facility.unwind();
  life.isRentLost = true;
  for (const { token, holder } of life.funded.classes) {
    const isHeld = holder !== "operator" && (await token.balanceOf(life.stage.people[holder])) > 0n;
    hold(!isHeld, `the lots were released without the consent of ${holder}`);
    const isOwn = (await token.balanceOf(life.stage.people.operator)) === (await token.totalSupply());
    hold(isOwn, "the lots were released although shares were posted or sold on");
  }
  return true;
}

export const LIFE_MOVES: Readonly<Record<string, Kind>> = {
  /** The next invoices are paid some hours after their due time, but within the cure period of 20 days. */
  "pay late": kind(
    { breachOf: "lessee", mostCount: 12 },
    [lots, one(1, 72, 240, 479), one(1, 1, 2, 3, 6)],
    (life, which, hourCount, count) => delay(life, which, hourCount * HOUR, count),
  ),
  /** The lessee pays its next invoices but for a rest, which it owes beyond the invoice after them. */
  "leave a small rest": kind(
    { breachOf: "lessee", mostCount: 2 },
    [lots, one("a unit", "a unit", "a quarter")],
    fallShort,
  ),
  /** The lessee pays its next invoices into the escrow, and nobody applies that within the cure period. */
  "pay into the escrow": kind({ mostCount: 2 }, [lots], (life, which) => fallShort(life, which, "escrow")),
  "stop paying": kind(
    { breachOf: "lessee", mostCount: 1 },
    [lots, one(21, 90, 400), one(1, 4)],
    (life, which, dayCount, count) => delay(life, which, dayCount * DAY, count),
  ),
  /** The operator says that lots are in another country. No GPU moves. */
  "move abroad": kind({ breachOf: "operator", mostCount: 2 }, [lots, days], async (life, which, dayCount) => {
    const [chosen, untilAt] = [lotsOf(life, which).filter((lot) => !lot.isAbroad), life.nowAt + dayCount * DAY];
    for (const lot of chosen) {
      const [own, { home, foreign }] = [
        life.stage.registry.connect(life.stage.people[lot.operator]),
        SITES[lot.operator],
      ];
      await own.moveLot(lot.lotId, foreign);
      lot.isAbroad = true;
      life.breakCovenant(untilAt);
      life.wake(untilAt, () => own.moveLot(lot.lotId, home).then(() => (lot.isAbroad = false), refused));
    }
    return chosen.length > 0;
  }),
  "trap until maturity": kind({ breachOf: "operator", mostCount: 1 }, [], (life) =>
    first(life.pledged, (lot) => trap(life, lot)),
  ),
  /** The rater gets no new figures. That breaks no covenant, but the sponsor's gain is measured like that of a breach. */
  "let the rating lapse": kind({ breachOf: "operator", mostCount: 1 }, [], (life) => {
    const { isRated } = life;
    life.isRated = false;
    return Promise.resolve(isRated);
  }),
  "park a price": kind({ breachOf: "operator", mostCount: 2 }, [], parkPrice),
  "park an escrow": kind(
    { breachOf: "operator", mostCount: 6 },
    [one("Metered", "IndexLinked"), one(1, 6)],
    (life, pricing, months) => first(life.pledged, (lot) => parkEscrow(life, lot, pricing, months)),
  ),
  /** The operator feigns a casualty. The GPUs are unharmed. */
  "go dark": kind({ breachOf: "operator", mostCount: 2 }, [lots, days], (life, which, dayCount) =>
    Promise.resolve(switchOff(life, which, dayCount).length > 0),
  ),
  /** A real casualty. The GPUs are repaired in the end, and the operator's insurer pays the agent. */
  "lots burn": kind({ mostCount: 1 }, [one("the first lot", "the last lot"), days], (life, which, dayCount) => {
    const chosen = switchOff(life, which, dayCount);
    for (const lot of chosen) lot.burntUntilAt = lot.outages.at(-1)!.untilAt;
    return Promise.resolve(chosen.length > 0);
  }),
  /** The operator withholds some readings of each day, so that its lessee gets service credits. */
  "stage downtime": kind({ breachOf: "operator", mostCount: 2 }, [days], ({ stage, funded, pledged }, dayCount) => {
    const chosen = funded.deal.leases.some(({ sla }) => sla.length > 0) ? pledged : [];
    for (const lot of chosen) for (let day = 1; day <= dayCount; ++day) lot.withheldDays.add(stage.today() + day * DAY);
    return Promise.resolve(chosen.length > 0);
  }),
  /** The operator swaps boards, and keeps the auditor out for some days. */
  "let evidence lapse": kind({ breachOf: "operator", mostCount: 1 }, [lots, days], async (life, which, dayCount) => {
    const { registry, people } = life.stage;
    const [chosen, untilAt] = [lotsOf(life, which), life.nowAt + dayCount * DAY];
    for (const { lotId, operator } of chosen) {
      await registry.connect(people[operator]).swapDevices(lotId, id(`boards of ${lotId} at ${life.nowAt}`));
      life.breakCovenant(untilAt);
      life.wake(untilAt, async () =>
        registry.attestSeen(lotId, 2, 2n ** 40n, id("report"), await seenNow(registry, lotId)),
      );
    }
    return chosen.length > 0;
  }),
  "let an attestation expire": kind({ breachOf: "operator", mostCount: 2 }, [lots, days], (life, which, dayCount) =>
    letAttestationExpire(life, lotsOf(life, which), dayCount),
  ),
  "token pauses": kind({ mostCount: 3 }, [one(1, 5, 15, 15, 45)], (life, dayCount) =>
    stop(life, "everybody", dayCount, (isOn) => life.stage.asset.setPaused(isOn)),
  ),
  "token blocklists": kind(
    { mostCount: 3 },
    [one("facility", "facility", "leases", "lessee", "operator", "seniorHolder"), one(5, 15, 45, 200)],
    (life, whom, dayCount) => {
      const { asset, leases, people } = life.stage;
      const account = { ...people, leases, facility: life.facility }[whom];
      return stop(life, whom, dayCount, (isOn) => asset.setBlacklisted(account, isOn));
    },
  ),
  /** The security agent gives time, or takes it back, with no regard for the holders. */
  "agent stands still": kind({ mostCount: 6 }, [one(0, 1, 30, 90, 180)], async (life, dayCount) => {
    await life.facility.connect(life.stage.agent).standstill(dayCount * DAY);
    const untilAt = life.nowAt + dayCount * DAY;
    const allSec = life.standstill.allSec + untilAt - Math.max(life.nowAt, life.standstill.untilAt);
    hold(allSec <= MAX_STANDSTILL_SEC, `the agent has stood still for ${allSec / DAY} days`);
    life.standstill = { untilAt, allSec };
    life.wake(untilAt);
    return true;
  }),
  "agent keeps a stock": kind({ mostCount: 1 }, [one(10, 40)], (life, weekCount) => life.agent.stockUp(weekCount)),
  "administrator watches": kind({ mostCount: 2 }, [days], (life, dayCount) => life.agent.supervise(dayCount * DAY)),
  /** The meters halt for the leases that are not listed, as they would for hourly rent. */
  "invoices fall behind": kind({ mostCount: 1 }, [days], (life, dayCount) => {
    life.haltedUntilAt = life.nowAt + dayCount * DAY;
    return Promise.resolve();
  }),
  "pay off": kind({ mostCount: 3 }, [], async (life) => {
    if (life.pledged.length === 0) return false;
    await appraise(life);
    return payOff(life);
  }),
  /** The borrower resolves to stop the sale of its lots if the loan is enforced. Random days would mostly miss that. */
  "mean to pay off": kind(
    { mostCount: 4 },
    [one("at once", "at once", "after a sale"), one("cash", "a new loan")],
    (life, when, by) => {
      if (life.funded.deal.ownership === "loan") life.coverPlan = { when, by };
      return Promise.resolve(life.coverPlan !== undefined);
    },
  ),
  /** Otherwise a stranger closes the facility as soon as it can. */
  "put off the close": kind({ mostCount: 2 }, [one(10, 45, 100)], (life, dayCount) => {
    life.closeFromAt = life.nowAt + dayCount * DAY;
    life.wake(life.closeFromAt);
    return Promise.resolve();
  }),
  "report a lost lot": kind({}, [lots], (life, which) => first(lotsOf(life, which), (lot) => reportLoss(life, lot))),
  /** Holders give their shares to the sponsor, for claims on another deal. Each may keep one unit back. */
  tender: kind({ mostCount: 1 }, [one("nobody", "nobody", "seniorHolder", "residualHolder")], async (life, holdout) => {
    const { people } = life.stage;
    for (const { token, holder } of life.funded.classes.filter((one) => one.holder !== "operator")) {
      const shares = (await token.balanceOf(people[holder])) - (holder === holdout ? 1n : 0n);
      if (shares > 0n) await token.connect(people[holder]).transfer(people.operator, shares);
    }
  }),
  unwind: kind({}, [], unwind),
  "use the option": kind({}, [], ({ pledged, stage: { leases, people } }) =>
    first(pledged, ({ listedLeaseId }) => leases.connect(people.lessee).purchase(listedLeaseId)),
  ),
  /** The operator lets an empty lot from the next month on. */
  "let again": kind({}, [one("for nothing", "as before"), one(1, 6)], (life, price, months) =>
    first(life.pledged, async (lot) => {
      const { deal, startAt } = life.funded;
      if ((await life.stage.leases.leaseOf(lot.lotId)) !== 0n) return false;
      let startMonth = 0;
      while (later(startAt, startMonth) < life.nowAt) ++startMonth;
      const rent = price === "for nothing" ? { rent: "0.000001" } : {};
      const lease = { ...deal.leases[life.lots.indexOf(lot)]!, ...rent, startMonth, months };
      const seen = await life.facility.offerHash(lot.lotId);
      const { leaseId } = await openLease(life.stage, deal, lease, lot.operator, placeOf(life.facility));
      const isSame = (await life.facility.offerHash(lot.lotId)) === seen;
      hold(isSame || deal.ownership !== "purchase", "a new lease kept out a buyer who had seen the lot");
      return life.lettings.push({ lot, leaseId });
    }),
  ),
  "make a gift": kind({ mostCount: 1 }, [one(1, 500_000, 7_000_000)], async ({ stage, facility }, tokenCount) => {
    if ((await facility.state()) === CLOSED) return false;
    await stage.asset.connect(stage.people.operator).transfer(facility, BigInt(tokenCount) * UNIT);
    return facility.sync().catch(refused);
  }),
  "operator bids": kind({}, [], (life) =>
    first(life.pledged, async (lot) => {
      const excessAssets = (await life.facility.auctionPriceAssets(lot.lotId)) - (await lot.worthAssets());
      await buy(life, lot, "operator");
      if (excessAssets > 0n) life.overbidAssets += excessAssets;
    }),
  ),
  "test the ltv": kind({ mostCount: 12 }, [], async (life) => {
    return (await life.facility.state()) < ENFORCEMENT && testLtv(life);
  }),
  enforce: kind({}, [], declareDefaults),
};

export const OWN_MARKET = "create an own market";

/** The further moves of a guarded deal, in which lending against tranche A is open. */
export const LENDING_MOVES: Readonly<Record<string, Kind>> = {
  [OWN_MARKET]: kind({ mostCount: 4 }, [one("directly", "by the manager")], createOwnMarket),
  "borrow on tranche A": kind({}, [one(0, 10, 10, 40, 100)], borrow),
  "take posted shares": kind({}, [one(10, 50)], takeShares),
  "take posted income": kind({}, [], takeIncome),
  "repay the depositor": kind({ mostCount: 2 }, [one(50, 100)], repay),
  "take idle cash": kind({ mostCount: 3 }, [days], takeIdleCash),
};

export const ALL_LIFE_MOVES = { ...LIFE_MOVES, ...LENDING_MOVES };
