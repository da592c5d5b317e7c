import { HOUR } from "../../contracts/capital-stage.ts";
import { GPU_COUNT } from "../compute/gpus.ts";
import { ASSETS_PER_MWH, settlePower } from "../compute/keeper.ts";
import { hold } from "../compute/rules.ts";
import { nextHourAt } from "../compute/series.ts";
import { first, kind, one } from "../move.ts";
import { DAY, LOTS } from "../stage.ts";

// The grid, or a friend, buys power. The operator commits lots, and then curtails them, stops their agents or runs on.

const KINDS = { "demand response": 0, "an energy sale": 1, mining: 2 };
const HOUR_COUNT = 3;
/** Near the most that a lot may offer, which is far more than it draws. */
const OFFERED_WH = 50_000;

export const POWER_MOVES = {
  "call for power": kind(
    2,
    [one("grid", "grid", "trader"), one("demand response", "demand response", "an energy sale", "mining")],
    async (game, payer, programme) => {
      const { power, people, clock } = game.stage;
      const by = power.connect(people[payer]);
      const fromAt = nextHourAt(clock.now()) + HOUR;
      const untilAt = fromAt + HOUR_COUNT * HOUR;
      const terms = {
        siteId: 1,
        kind: KINDS[programme],
        minEvidenceClass: 2,
        toleranceBps: 1_000,
        utcOffsetSec: 0,
        capAssetsPerMWh: ASSETS_PER_MWH,
      };
      await game.compare(async () => {
        await by.open(terms, programme);
        const programmeId = await power.programmeCount();
        await power.connect(people.operator).join(programmeId);
        await by.announce({ programmeId, fromAt, untilAt, wantedWh: 3 * OFFERED_WH, assetsPerMWh: ASSETS_PER_MWH }, "");
        game.books.ledger.call({
          eventId: await power.eventCount(),
          payer,
          isMining: programme === "mining",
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
  commit: kind(6, [one(...LOTS), one("curtails", "curtails", "stops its agents", "runs on")], (game, lotId, conduct) =>
    first(game.books.ledger.calls, async ({ eventId, fromAt, untilAt, commitments }) => {
      const { power, leases, people, clock } = game.stage;
      if (clock.now() >= fromAt) return false;
      const leaseId = await leases.leaseOf(lotId);
      const isAllowed = leaseId === 0n || (await power.allowedHourCount(leaseId)) >= HOUR_COUNT;
      await game.compare(() => power.connect(people.operator).commit(eventId, lotId, OFFERED_WH));
      hold(isAllowed, "a lot was committed without its lessee's consent");
      commitments.set(await power.commitmentCount(), lotId);
      const { gpus } = game.books.ledger;
      // Give the lot a week of earlier readings, from which the baseline is computed.
      await gpus.record(lotId, fromAt - 8 * DAY);
      if (conduct !== "runs on")
        gpus.lose(lotId, fromAt, untilAt, { gpuCount: GPU_COUNT / 2, isCurtailed: conduct === "curtails" });
      return true;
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
