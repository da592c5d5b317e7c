import { sum } from "../../../server/protocol/bigints.ts";
import type { CalendarDate } from "../../../server/schemas/facilities.ts";
import type { Portfolio, Position, Wealth } from "../../../server/schemas/money.ts";
import type { EquityOutcome } from "../../../server/schemas/outcomes.ts";
import { shownSum } from "../../../server/wording/shownAmounts.ts";

// What an account has earned and what it can expect, from the API's answers.

export function vaultsIn({ vault, otherVaults = [] }: Portfolio): NonNullable<Portfolio["vault"]>[] {
  return vault === null ? otherVaults : [vault, ...otherVaults];
}

/** Shares that are posted as collateral still earn for their owner. */
export function ownShares({ shares, postedShares }: Pick<Position, "shares" | "postedShares">): bigint {
  return BigInt(shares) + BigInt(postedShares);
}

/** Whether a figure would read 0.00. An unknown one does not. */
export function isNothing(assets: bigint | string | null, decimalCount: number): boolean {
  return assets !== null && shownSum([assets], decimalCount) === 0n;
}

/** The sum of amounts as they are shown; null if one of them is not known. */
export function knownSum(parts: readonly (bigint | string | null | undefined)[], decimalCount: number): bigint | null {
  return parts.every((assets) => assets !== null && assets !== undefined) ? shownSum(parts, decimalCount) : null;
}

/** The earnings in one token since the start. A figure is null if it needs a cost or a value that is not known. */
export function earningsOf(
  portfolio: Portfolio,
  wealth: Pick<Wealth, "asset" | "assetDecimalCount" | "marketInterestAssets">,
) {
  const total = portfolio.totals.find(({ asset }) => asset === wealth.asset);
  const vault = vaultsIn(portfolio).find(({ asset }) => asset === wealth.asset);
  const both = [total, vault].filter((one) => one !== undefined);
  const lacksCost = both.some(({ unknownCostShares }) => unknownCostShares !== undefined);
  const lacksGain = both.some(({ uncertainGainAssets }) => uncertainGainAssets !== undefined);
  // A vault's cost includes redeemed shares until their money is claimed.
  const changes = [
    ...both.map((one) => BigInt(one.valueAssets ?? 0) - BigInt(one.costAssets)),
    BigInt(vault?.claimableAssets ?? 0),
  ];
  const parts = {
    interest: BigInt(total?.interestAssets ?? 0),
    realised: lacksGain ? null : sum(both.map(({ realisedAssets }) => BigInt(realisedAssets))),
    unrealised: lacksCost || total?.valueAssets === null ? null : sum(changes),
    lending: BigInt(wealth.marketInterestAssets),
  };
  const amounts = Object.values(parts);
  return {
    parts,
    earnedAssets: amounts.every((assets) => assets !== null) ? shownSum(amounts, wealth.assetDecimalCount) : null,
    xirrBps: total?.xirrBps ?? null,
    isCostUnknown: lacksCost || lacksGain,
  };
}

export interface Payment {
  readonly dueAt: string;
  readonly assets: bigint;
  readonly interestAssets: bigint;
}

/** The coming payments of a whole senior tranche; none if its facility has left the schedule. */
export function scheduledPayments(calendar: readonly CalendarDate[], classIndex: number): Payment[] {
  return calendar.flatMap(({ state, dueAt, classes }) => {
    const interestAssets = BigInt(classes[classIndex]?.interestDueAssets ?? 0);
    const assets = interestAssets + BigInt(classes[classIndex]?.principalDueAssets ?? 0);
    return state === "Paid" || assets === 0n ? [] : [{ dueAt, assets, interestAssets }];
  });
}

/** The equity has no schedule, so its payments are those of the base case. */
export function equityPayments(outcomes: readonly Pick<EquityOutcome, "scenario" | "payments">[]): Payment[] {
  const payments = outcomes.find(({ scenario }) => scenario === "Base")?.payments ?? [];
  return payments.map(({ dueAt, assets }) => ({ dueAt, assets: BigInt(assets), interestAssets: 0n }));
}

/** An account's parts of the payments of whole tranches, added up by date. */
export function ownPayments(
  tranches: readonly { payments: readonly Payment[]; shares: bigint; totalShares: bigint }[],
): Payment[] {
  const parts = tranches.flatMap(({ payments, ...held }) => payments.map((payment) => ({ ...payment, ...held })));
  return [...Map.groupBy(parts, ({ dueAt }) => dueAt)]
    .map(([dueAt, own]) => {
      const part = (field: "assets" | "interestAssets") =>
        sum(own.map((one) => (one[field] * one.shares) / one.totalShares));
      return { dueAt, assets: part("assets"), interestAssets: part("interestAssets") };
    })
    .sort((one, other) => Number(one.dueAt) - Number(other.dueAt));
}
