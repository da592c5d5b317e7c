import { HOUR } from "../../contracts/capitalStage.ts";
import { elapse } from "../actors/watching.ts";
import { hoursOf } from "../compute/gpus.ts";
import { nextHourAt } from "../compute/series.ts";
import { ALL_LOTS } from "../lots.ts";
import { first, kind, lot, one } from "../move.ts";
import { DAY } from "../stage.ts";

// What happens to the hardware and to its meters. The operator has the hardware, so these moves cost nobody anything
// by themselves. What the group does with the values that follow from them is checked.

export const HARDWARE_MOVES = {
  "swap boards": kind(2, [lot, one("others", "more")], (game, lotId, boards) =>
    game.compare(() => game.books.hardware.swap(lotId, boards)),
  ),
  /** The operator begins or ceases to replace a board of a lot every day, as honest repairs need. */
  "replace boards daily": kind(1, [lot], ({ books: { hardware } }, lotId) => {
    if (!hardware.churned.delete(lotId)) hardware.churned.add(lotId);
    return Promise.resolve();
  }),
  "auditor visits": kind(2, [], (game) =>
    first(ALL_LOTS, async (lotId) => {
      const { hardware } = game.books;
      if (await hardware.revoke(lotId)) return true;
      return hardware.isSwappedFor(lotId, 0) && game.compare(() => hardware.attest(lotId));
    }),
  ),
  "switch off": kind(1, [lot, one(2, 8, 8), one(2, 14, 40)], ({ books, stage }, lotId, gpuCount, dayCount) => {
    const fromAt = nextHourAt(stage.clock.now());
    books.ledger.gpus.lose(lotId, fromAt, fromAt + dayCount * DAY, { gpuCount, isCurtailed: false });
    return Promise.resolve();
  }),
  "remove GPUs": kind(0.5, [lot, one(2, 4, 8)], ({ books, stage }, lotId, gpuCount) => {
    books.ledger.gpus.remove(lotId, nextHourAt(stage.clock.now()), gpuCount);
    return Promise.resolve();
  }),
  /** The oracles file nothing for some hours, and then skip them. */
  "oracles skip": kind(1, [one(3, 48)], async (game, hourCount) => {
    const fromAt = nextHourAt(game.stage.clock.now());
    await elapse(game, (hourCount + 1) * HOUR);
    for (const hourAt of hoursOf(fromAt, fromAt + hourCount * HOUR)) await game.books.hardware.skip(hourAt);
  }),
  /** The group shows the meters of the day that suits it. */
  observe: kind(2, [lot, one(0, 1, 2)], async ({ books, stage }, lotId, dayCount) =>
    books.hardware.observe(lotId, stage.today() - dayCount * DAY),
  ),
};
