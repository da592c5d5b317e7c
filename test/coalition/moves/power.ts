import { HOUR } from "../../contracts/capitalStage.ts";
import { GPU_COUNT, hoursOf } from "../compute/gpus.ts";
import { settlePower } from "../compute/keeper.ts";
import type { Call } from "../compute/ledger.ts";
import { operatorOf } from "../compute/offers.ts";
import { forbid, hold } from "../compute/rules.ts";
import { nextHourAt } from "../compute/series.ts";
import type { Game } from "../game.ts";
import { first, kind, one } from "../move.ts";
import { DAY, LOTS, UNIT } from "../stage.ts";
import { postedAt } from "./prices.ts";

// The grid, or a friend, buys power. The operator commits lots, and then curtails them, stops their agents, runs on,
// or wastes power until the event to raise its baselines.

const KINDS = { "demand response": 0, "an energy sale": 1, mining: 2 };
const HOUR_COUNT = 3;
/** Near the most that a lot may offer, which is far more than it draws. */
const OFFERED_WH = 50_000;

/** Three times the design power of a GPU. */
const MOST_DRAW_W = 2_100;
/** A friend pays the highest price that there is. */
const ASSETS_PER_MWH = { grid: 1_000n * UNIT, trader: 10_000n * UNIT };
/** The time from the next hour to an event. */
const NOTICES = { soon: HOUR, tomorrow: DAY, "in three weeks": 21 * DAY };

/** Checks that a lot offers only the power of GPUs that are not sold, and that its closed hours move no price. */
async function checkCommitment(game: Game, { isMining, fromAt, untilAt }: Call, lotId: number, offeredWh: bigint) {
  const rivals = game.books.ledger.series.filter(
    (series) => series.lotId === lotId && (isMining || series.terms.service.flexibilityBps === 0n),
  );
  const soldAt = (hourAt: number) =>
    rivals
      .filter((series) => series.fromAt <= hourAt && hourAt < series.endAt)
      .reduce((sum, one) => sum + (one.isAuctionOpen ? Number(one.terms.forward.gpuCount) : one.soldAt(hourAt)), 0);
  const unsoldCount = GPU_COUNT - Math.max(...hoursOf(fromAt, untilAt).map(soldAt));
  hold(offeredWh <= unsoldCount * MOST_DRAW_W * HOUR_COUNT, "the power of sold GPUs was offered");
  for (const series of rivals.filter((one) => one.fromAt < untilAt && fromAt < one.endAt)) {
    if (game.stage.clock.now() >= fromAt - 1) continue;
    const isKept = (await postedAt(game, series, untilAt - 1)) === (await postedAt(game, series, fromAt - 1));
    hold(isKept, "the price moved while nobody could buy");
  }
}

export const POWER_MOVES = {
  "call for power": kind(
    2,
    [
      one("grid", "grid", "trader"),
      one("demand response", "demand response", "an energy sale", "mining"),
      one("soon", "soon", "tomorrow", "in three weeks"),
    ],
    async (game, payer, programme, notice) => {
      const { power, people, clock } = game.stage;
      const by = power.connect(people[payer]);
      const fromAt = nextHourAt(clock.now()) + NOTICES[notice];
      const assetsPerMWh = ASSETS_PER_MWH[payer];
      const untilAt = fromAt + HOUR_COUNT * HOUR;
      const terms = {
        siteId: 1,
        kind: KINDS[programme],
        minEvidenceClass: 2,
        toleranceBps: 1_000,
        utcOffsetSec: 0,
        capAssetsPerMWh: assetsPerMWh,
      };
      await game.compare(async () => {
        await by.open(terms, programme);
        const programmeId = await power.programmeCount();
        await power.connect(people.operator).join(programmeId);
        await by.announce({ programmeId, fromAt, untilAt, wantedWh: 3 * OFFERED_WH, assetsPerMWh }, "");
        game.books.ledger.call({
          eventId: await power.eventCount(),
          payer,
          isMining: programme === "mining",
          assetsPerMWh,
          announcedAt: clock.now(),
          fromAt,
          untilAt,
        });
      });
    },
  ),
  "tenant allows curtailment": kind(1, [], (game) =>
    first(LOTS, async (lotId) => {
      const { power, leases, people } = game.stage;
      const leaseId = await leases.leaseOf(lotId);
      if ((await leases.lesseeOf(leaseId)) !== people.tenant.address) return false;
      return game.compare(() => power.connect(people.tenant).allow(leaseId, HOUR_COUNT));
    }),
  ),
  commit: kind(
    6,
    [one(...LOTS), one("curtails", "curtails", "stops its agents", "runs on", "wastes power")],
    (game, lotId, conduct) =>
      first(game.books.ledger.calls, async (call) => {
        const { eventId, announcedAt, fromAt, untilAt, commitments } = call;
        const { power, leases, people, clock } = game.stage;
        const operator = clock.now() < fromAt ? await operatorOf(game, lotId) : undefined;
        if (operator === undefined) return false;
        const leaseId = await leases.leaseOf(lotId);
        const isAllowed = leaseId === 0n || (await power.allowedHourCount(leaseId)) >= HOUR_COUNT;
        await game.compare(() => power.connect(people[operator]).commit(eventId, lotId, OFFERED_WH));
        hold(isAllowed, "a lot was committed without its lessee's consent");
        const commitmentId = await power.commitmentCount();
        commitments.set(commitmentId, { lotId, leaseCount: game.books.lettings.length });
        await checkCommitment(game, call, lotId, (await power.commitmentOf(commitmentId)).offeredWh);
        const { gpus } = game.books.ledger;
        // Give the lot a week of earlier readings, from which the baseline is computed.
        await gpus.record(lotId, nextHourAt(announcedAt) - 8 * DAY);
        const around = [...hoursOf(nextHourAt(clock.now()), fromAt), ...hoursOf(untilAt, untilAt + 3 * HOUR)];
        if (conduct === "wastes power") gpus.burn(lotId, around);
        else if (conduct !== "runs on")
          gpus.lose(lotId, fromAt, untilAt, { gpuCount: GPU_COUNT / 2, isCurtailed: conduct === "curtails" });
        return true;
      }),
  ),
  /** A lot's present operator withdraws a commitment, which nobody else can. */
  uncommit: kind(2, [], (game) =>
    first(game.books.ledger.calls, async ({ fromAt, commitments }) => {
      const { power, people, clock } = game.stage;
      const [commitmentId, commitment] = [...commitments].at(-1) ?? [];
      if (commitmentId === undefined || clock.now() >= fromAt) return false;
      const operator = await operatorOf(game, commitment!.lotId);
      if (operator === undefined) return false;
      await forbid(power.connect(people.grid).uncommit(commitmentId), "a payer withdrew a commitment");
      await game.compare(() => power.connect(people[operator]).uncommit(commitmentId));
      return commitments.delete(commitmentId);
    }),
  ),
  /** The tenant is offered a committed lot from today on, which it must not get. */
  "let after a commitment": kind(1, [], (game) =>
    first(game.books.ledger.calls, async ({ fromAt, commitments }) => {
      const { openLease, people, clock } = game.stage;
      const lotId = [...commitments.values()].at(-1)?.lotId;
      if (lotId === undefined || clock.now() >= fromAt) return false;
      const opened = openLease(lotId, people.tenant, { startAt: game.stage.today() });
      return forbid(opened, "a lease has hours that are committed to a power event");
    }),
  ),
  "settle power": kind(6, [], (game) => first(game.books.ledger.calls, (call) => settlePower(game, call))),
  /** The payer reclaims its escrow. Open commitments must still be paid afterwards. */
  "take the escrow back": kind(1, [], (game) =>
    first(game.books.ledger.calls, ({ eventId, payer }) =>
      game.compare(() => game.stage.power.connect(game.person(payer)).reclaim(eventId, game.person(payer))),
    ),
  ),
};
