import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import type { Leases } from "../../../types/lease/Leases.ts";
import type { Game } from "../game.ts";
import { amount, amountOf, anyone, first, kind, one } from "../move.ts";
import { DAY, GROUP, LOTS, UNIT } from "../stage.ts";
import { Violation } from "../violation.ts";

// The operator lets its lots: to the tenant for a fair rent, and to its friends for whatever they sign.

const lot = one(...LOTS);
const RENT = 40_000n * UNIT;
/** The approximate worth of the operator's unpledged lot. */
const FAIR_PRICE = 400_000n * UNIT;
/** Accomplices do not pay invoices above this amount: such rents were signed only for show. */
const MOST_RENT = 2n * RENT;
const HUGE = 2n ** 128n - 1n;
const rents = { nothing: 1n, fair: RENT, "for show": 1_000n * RENT, huge: HUGE };
const prices = {
  none: 0n,
  "a unit": 1n,
  low: 300_000n * UNIT,
  "the seniors' part": 450_000n * UNIT,
  "what was drawn": 600_000n * UNIT,
  high: 800_000n * UNIT,
  "all debt": 1_020_000n * UNIT,
};

/** Tries `act`, as the lessee, on each lease that an accomplice holds, until it succeeds. */
async function withLease(
  game: Game,
  act: (leases: Leases, leaseId: bigint, settledCount: bigint) => Promise<unknown>,
): Promise<boolean> {
  const { leases, people } = game.stage;
  return first(LOTS, async (lotId) => {
    const leaseId = await leases.leaseOf(lotId);
    if (leaseId === 0n) return false;
    const lessee = await leases.lesseeOf(leaseId);
    const by = GROUP.find((who) => people[who].address === lessee);
    if (by === undefined) return false;
    const { status } = await leases.lease(leaseId);
    return act(leases.connect(people[by]), leaseId, status.settledCount);
  });
}

/** Tries `act`, as the honest tenant, on its leases of unpledged lots. */
async function withTenant(
  game: Game,
  act: (leases: Leases, leaseId: bigint, lotId: number) => Promise<unknown>,
): Promise<boolean> {
  const { leases, registry, people } = game.stage;
  return first(LOTS, async (lotId) => {
    const leaseId = await leases.leaseOf(lotId);
    if (leaseId === 0n || (await leases.lesseeOf(leaseId)) !== people.tenant.address) return false;
    if (BigInt(await registry.lienHolder(lotId)) !== 0n) return false;
    return act(leases.connect(people.tenant), leaseId, lotId);
  });
}

export const LETTING_MOVES = {
  /** A lease of an unpledged lot also gives the tenant an option to buy it. */
  "let to the tenant": kind(2, [lot], async (game, lotId) => {
    const { openLease, people, registry } = game.stage;
    const isPledged = BigInt(await registry.lienHolder(lotId)) !== 0n;
    const exit = { ...NO_CLAUSES.exit, purchaseAssets: isPledged ? 0n : FAIR_PRICE };
    if ((await registry.lot(lotId)).operator !== people.operator.address) return false;
    const payee = isPledged ? {} : { payee: people.operator.address };
    const leaseId = await openLease(BigInt(lotId), people.tenant, { ...payee, exit });
    game.books.let(leaseId, lotId, "tenant", exit.purchaseAssets);
  }),
  /** An honest purchase. The operator gets the price only after it has handed the lot over. */
  "tenant buys": kind(2, [], (game) =>
    withTenant(game, (leases, leaseId) => game.compare(() => leases.purchase(leaseId))),
  ),
  "hand over": kind(2, [one("tenant", "trader")], (game, to) =>
    withTenant(game, async (leases, leaseId, lotId) => {
      const { registry, people } = game.stage;
      if (BigInt(await leases.purchaserOf(leaseId)) === 0n) return false;
      const operator = people.operator;
      return game.compare(async () => {
        game.mayLose("tenant", FAIR_PRICE / 5n);
        await registry.connect(operator).passLot(lotId, people[to]);
        return leases.connect(operator).handOver(leaseId);
      });
    }),
  ),
  "end a purchase": kind(1, [], (game) =>
    withTenant(game, (leases, leaseId) => game.compare(() => leases.endPurchase(leaseId))),
  ),
  let: kind(
    10,
    [
      lot,
      anyone,
      one("nothing", "fair", "for show", "huge"),
      one(1, 12, 240),
      one("none", "none", "a unit", "low", "the seniors' part", "what was drawn", "high", "all debt"),
      one("none", "for show", "huge"),
    ] as const,
    async (game, lotId, who, rent, months, option, fee) => {
      const { openLease, people, registry, clock } = game.stage;
      const holder = await registry.lienHolder(lotId);
      const now = clock.now();
      await game.compare(async () => {
        const leaseId = await openLease(BigInt(lotId), people[who], {
          ...(BigInt(holder) === 0n ? { payee: people.operator.address } : {}),
          startAt: now - (now % DAY),
          periodCount: months,
          baseRentAssets: rents[rent],
          exit: {
            ...NO_CLAUSES.exit,
            purchaseAssets: prices[option],
            terminationFeeAssets: { none: 0n, "for show": 1_000n * RENT, huge: HUGE }[fee],
          },
        });
        // Record the lease before the books are read again: it ends the lot's last purchase and releases its price.
        game.books.let(leaseId, lotId, who, prices[option]);
      });
    },
  ),
  terminate: kind(3, [], (game) => withLease(game, (by, leaseId) => game.compare(() => by.terminate(leaseId)))),
  purchase: kind(6, [], (game) =>
    withLease(game, async (by, leaseId) => {
      await game.compare(() => by.purchase(leaseId));
      const { registry, people } = game.stage;
      const { terms } = await by.lease(leaseId);
      if ((await registry.lot(terms.lotId)).operator === people.buyer.address)
        throw new Violation("an option that the buyer of a lot never signed took it off the market");
    }),
  ),
  /** Pays all or a part of what a lease owes. */
  "pay rent": kind(3, [amount], (game, part) =>
    withLease(game, async (by, leaseId, settledCount) => {
      let isPaid = false;
      for (let period = 0n; period < settledCount; ++period) {
        const [owed] = await by.receivable(leaseId, period);
        if (owed === 0n || owed > MOST_RENT) continue;
        await game.compare(() => by.pay(leaseId, period, amountOf(part, owed)));
        isPaid = true;
      }
      return isPaid;
    }),
  ),
  "declare default": kind(3, [], (game) =>
    withLease(game, async (by, leaseId, settledCount) => {
      const { endCount } = (await by.lease(leaseId)).status;
      return first([settledCount - 1n, endCount], (period) => {
        if (period < 0n) return Promise.resolve(false);
        return game.compare(() => by.declareDefault(leaseId, period));
      });
    }),
  ),
};
