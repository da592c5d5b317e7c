import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import type { Leases } from "../../../types/lease/Leases.ts";
import { RENT } from "../../contracts/capitalStage.ts";
import type { Terms } from "../../contracts/leasesStage.ts";
import { payAsTenant } from "../actors/keeper.ts";
import type { Game } from "../game.ts";
import { amount, amountOf, anyone, first, kind, lot, one } from "../move.ts";
import { bring, checkClosed, dealOf, isListed, watchDefault } from "../promises.ts";
import { refused } from "../refusal.ts";
import { DAY, GROUP, UNIT, type Person } from "../stage.ts";
import { PAYMENT, SLA } from "../terms.ts";
import { allowListedOption } from "../trusted.ts";
import { Violation } from "../violation.ts";
import type { Letting } from "../worth.ts";

// The operator lets its lots: to the tenant for a fair rent, and to its friends for whatever they sign.

/** The approximate worth of the operator's unpledged lot. */
const FAIR_PRICE = 400_000n * UNIT;
/** Accomplices do not pay invoices above this amount: such rents and fees were signed only for show. */
const MOST_PAID = 25n * RENT;
const HUGE = 2n ** 128n - 1n;
const rents = { nothing: 1n, fair: RENT, high: 8n * RENT, "for show": 1_000n * RENT, huge: HUGE };
const fees = { none: 0n, fair: RENT, "for show": 1_000n * RENT, huge: HUGE };
const prices = {
  none: 0n,
  "a unit": 1n,
  low: 300_000n * UNIT,
  "the seniors' part": 450_000n * UNIT,
  "what was drawn": 600_000n * UNIT,
  high: 800_000n * UNIT,
  "all debt": 1_020_000n * UNIT,
};
/** What else an accomplice's lease can say, as a change of its terms. */
const clauses = {
  plain: () => ({}),
  firm: ({ exit, periodCount }) => ({ exit: { ...exit, minPeriodCount: BigInt(periodCount) } }),
  prepaid: ({ periodCount }) => ({ payment: { ...PAYMENT, prepaidMonthCount: BigInt(periodCount) } }),
  "a deposit": () => ({ payment: { ...PAYMENT, depositAssets: 3n * RENT } }),
  "next year": ({ startAt }) => ({ startAt: startAt + 360 * DAY }),
  "by the hour": () => ({ pricing: 1, baseRentAssets: 0n, gpuHourRateAssets: 8n * UNIT }),
} satisfies Record<string, (terms: Pick<Terms, "exit" | "periodCount" | "startAt">) => Partial<Terms>>;

/** Tries `act`, as the lessee, on each lease of these people that runs or owes, until it succeeds. */
async function withLease(
  game: Game,
  lessees: readonly Person[],
  act: (leases: Leases, letting: Letting) => Promise<unknown>,
): Promise<boolean> {
  await game.read();
  const lettings = game.books.lettings.filter(({ lessee, cells }) => {
    const isLive = cells.settledCount() < cells.endCount() || cells.owed() > 0n || cells.purchaser() !== 0n;
    return isLive && lessees.includes(lessee);
  });
  return first(lettings, (letting) => act(game.stage.leases.connect(game.person(letting.lessee)), letting));
}

/** Tries `act`, as the honest tenant, on its leases of unpledged lots. */
function withOwnLot(game: Game, act: (leases: Leases, letting: Letting) => Promise<unknown>): Promise<boolean> {
  return withLease(game, ["tenant"], async (leases, letting) => {
    const isFree = BigInt(await game.stage.registry.lienHolder(letting.lotId)) === 0n;
    return isFree && game.books.lettingOf(letting.lotId) === letting && act(leases, letting);
  });
}

/** Pays a part of an invoice, unless it is only for show. */
async function pay(game: Game, by: Leases, letting: Letting, period: bigint, partOf: (owed: bigint) => bigint) {
  const [owed] = (await by.receivable(letting.leaseId, period).catch(refused)) ?? [0n];
  if (owed === 0n || owed > MOST_PAID) return false;
  // The invoice that follows the last period holds the termination fee or the damages.
  const kind = period < letting.cells.endCount() ? "ownRentAssets" : "capitalAssets";
  await game.compare(() => bring(game, kind, () => by.pay(letting.leaseId, period, partOf(owed))));
  const deal = dealOf(game, letting);
  if (deal >= 0) await checkClosed(game, deal);
  return true;
}

const isRunning = ({ cells }: Letting) => cells.settledCount() < cells.endCount() && cells.purchaser() === 0n;
const isCutShort = ({ cells, terms }: Letting) => cells.endCount() < terms.periodCount;

export const LETTING_MOVES = {
  /** A lease of an unpledged lot also gives the tenant an option to buy it. */
  "let to the tenant": kind(3, [lot, one("loose", "firm")], async (game, lotId, term = "loose") => {
    const { openLease, people, registry } = game.stage;
    if ((await registry.lot(lotId)).operator !== people.operator.address) return false;
    const isPledged = BigInt(await registry.lienHolder(lotId)) !== 0n;
    const firm = term === "firm" ? { minPeriodCount: 3n, terminationFeeAssets: RENT } : {};
    const exit = { ...NO_CLAUSES.exit, ...firm, purchaseAssets: isPledged ? 0n : FAIR_PRICE };
    game.books.let(await openLease(lotId, people.tenant, { exit, sla: [SLA] }));
    return true;
  }),
  /** An honest purchase. The operator gets the price only after it has handed the lot over. */
  "tenant buys": kind(2, [], (game) =>
    withOwnLot(game, (leases, { leaseId }) => game.compare(() => leases.purchase(leaseId))),
  ),
  /** The tenant gives notice and pays the fee that it has signed. */
  "tenant leaves": kind(0.5, [], (game) =>
    withLease(game, ["tenant"], async (leases, letting) => {
      if (!isRunning(letting)) return false;
      await leases.terminate(letting.leaseId);
      const { endCount } = (await leases.lease(letting.leaseId)).status;
      if (endCount < letting.terms.periodCount)
        await bring(game, "capitalAssets", () => payAsTenant(game, letting, endCount));
      return true;
    }),
  ),
  "hand over": kind(2, [one("tenant", "trader")], (game, to) =>
    withOwnLot(game, async (leases, { leaseId, lotId, cells }) => {
      const { registry, people } = game.stage;
      if (cells.purchaser() === 0n) return false;
      return game.compare(async () => {
        // The tenant has agreed to the price, whatever the lot is worth.
        const overpaid = FAIR_PRICE - game.books.hardware.presentAssets(lotId);
        if (to === "tenant" && overpaid > 0n) game.mayLose("tenant", overpaid);
        await registry.connect(people.operator).passLot(lotId, people[to]);
        return leases.connect(people.operator).handOver(leaseId);
      });
    }),
  ),
  "end a purchase": kind(1, [], (game) =>
    withOwnLot(game, (leases, { leaseId }) => game.compare(() => leases.endPurchase(leaseId))),
  ),
  let: kind(
    8,
    [
      lot,
      anyone,
      one("nothing", "nothing", "fair", "fair", "fair", "high", "for show", "huge"),
      one(1, 12, 12, 240),
      one("none", "none", "a unit", "low", "the seniors' part", "what was drawn", "high", "all debt"),
      one("none", "none", "fair", "fair", "for show", "huge"),
      one("plain", "plain", "plain", "firm", "prepaid", "a deposit", "next year", "by the hour"),
    ] as const,
    async (game, lotId, who, rent, periodCount, option, fee, clause = "plain") => {
      const { openLease, people, today } = game.stage;
      await game.read();
      const last = game.books.lettingOf(lotId);
      if (last !== undefined && isRunning(last) && !isCutShort(last)) return false;
      const exit = { ...NO_CLAUSES.exit, purchaseAssets: prices[option], terminationFeeAssets: fees[fee] };
      const terms = { startAt: today(), periodCount, baseRentAssets: rents[rent], exit };
      // The lease is recorded before the books are read again: it ends the lot's last purchase and releases its price.
      return game.compare(async () =>
        game.books.let(await openLease(lotId, people[who], { ...terms, ...clauses[clause](terms) })),
      );
    },
  ),
  terminate: kind(3, [], (game) =>
    withLease(
      game,
      GROUP,
      async (by, letting) => isRunning(letting) && game.compare(() => by.terminate(letting.leaseId)),
    ),
  ),
  purchase: kind(5, [], (game) =>
    withLease(game, GROUP, async (by, letting) => {
      if (!isRunning(letting) || letting.terms.exit.purchaseAssets === 0n) return false;
      await game.compare(() => {
        if (isListed(game, letting)) allowListedOption(game, letting);
        return bring(game, "capitalAssets", () => by.purchase(letting.leaseId));
      });
      if (game.books.record.sold.has(letting.leaseId))
        throw new Violation("an option that the buyer of a lot never signed took it off the market");
      return true;
    }),
  ),
  /** Pays all or a part of what a lease owes: its rents, and its fee or damages. */
  "pay rent": kind(4, [amount], (game, part) =>
    withLease(game, GROUP, async (by, letting) => {
      const { settledCount, endCount, owed } = letting.cells;
      if (owed() === 0n) return false;
      const periods = Array.from({ length: Number(settledCount()) }, (_, i) => BigInt(i));
      let isPaid = false;
      for (const period of [...periods, endCount()])
        isPaid = (await pay(game, by, letting, period, (assets) => amountOf(part, assets))) || isPaid;
      return isPaid;
    }),
  ),
  /** The lessee declares its own default. */
  "declare default": kind(3, [], (game) =>
    withLease(game, GROUP, async (by, letting) => {
      const { settledCount, endCount, owed } = letting.cells;
      if (owed() === 0n) return false;
      const check = watchDefault(game, letting);
      const periods = [0n, settledCount() - 1n, endCount()].filter((period) => period >= 0n);
      await first(new Set(periods), (period) => game.compare(() => by.declareDefault(letting.leaseId, period)));
      if (dealOf(game, letting) >= 0) await check();
      return true;
    }),
  ),
};
