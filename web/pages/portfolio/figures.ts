import { sum } from "../../../server/protocol/bigints.ts";
import { addMonths } from "../../../server/protocol/calendar.ts";
import type { CalendarDate } from "../../../server/schemas/facilities.ts";
import type { Portfolio, Position, Wealth } from "../../../server/schemas/money.ts";
import type { EquityOutcome } from "../../../server/schemas/outcomes.ts";
import { roundedParts, shownSum } from "../../../server/wording/shownAmounts.ts";

// What an account has earned and what it can expect, from the API's answers.

export type Loan = Portfolio["loans"][number];
export type VaultPosition = NonNullable<Portfolio["vault"]>;

export function vaultsIn({ vault, otherVaults = [] }: Portfolio): VaultPosition[] {
  return vault === null ? otherVaults : [vault, ...otherVaults];
}

/** The part of a portfolio that is in one token. Amounts in different tokens are never added up. */
export function selectToken(portfolio: Portfolio, token: string): Portfolio {
  const isIn = ({ asset }: { asset: string }) => asset === token;
  return {
    ...portfolio,
    positions: portfolio.positions.filter(isIn),
    totals: portfolio.totals.filter(isIn),
    vault: vaultsIn(portfolio).find(isIn) ?? null,
    otherVaults: [],
    loans: portfolio.loans.filter(isIn),
    facilityLoans: portfolio.facilityLoans?.filter(isIn) ?? [],
    wealth: portfolio.wealth.filter(isIn),
  };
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
    lending: wealth.marketInterestAssets === null ? null : BigInt(wealth.marketInterestAssets),
  };
  const amounts = Object.values(parts);
  return {
    parts,
    earnedAssets: amounts.every((assets) => assets !== null) ? shownSum(amounts, wealth.assetDecimalCount) : null,
    xirrBps: total?.xirrBps ?? null,
    isCostUnknown: lacksCost || lacksGain,
  };
}

/** What is neither interest nor principal is paid to the equity. */
export interface Payment {
  readonly dueAt: string;
  readonly assets: bigint;
  readonly interestAssets: bigint;
  readonly principalAssets: bigint;
}

/** The coming payments of a whole senior tranche; none if its facility has left the schedule. */
export function scheduledPayments(calendar: readonly CalendarDate[], classIndex: number): Payment[] {
  return calendar.flatMap(({ state, dueAt, classes }) => {
    const interestAssets = BigInt(classes[classIndex]?.interestDueAssets ?? 0);
    const principalAssets = BigInt(classes[classIndex]?.principalDueAssets ?? 0);
    const assets = interestAssets + principalAssets;
    return state === "Paid" || assets === 0n ? [] : [{ dueAt, assets, interestAssets, principalAssets }];
  });
}

/** The equity has no schedule, so its payments are those of the base case. */
export function equityPayments(outcomes: readonly Pick<EquityOutcome, "scenario" | "payments">[]): Payment[] {
  const payments = outcomes.find(({ scenario }) => scenario === "Base")?.payments ?? [];
  return payments.map(({ dueAt, assets }) => ({
    dueAt,
    assets: BigInt(assets),
    interestAssets: 0n,
    principalAssets: 0n,
  }));
}

/** An account's parts of the payments of whole tranches, added up by date. */
export function ownPayments(
  tranches: readonly { payments: readonly Payment[]; shares: bigint; totalShares: bigint }[],
): Payment[] {
  const parts = tranches.flatMap(({ payments, ...held }) => payments.map((payment) => ({ ...payment, ...held })));
  return [...Map.groupBy(parts, ({ dueAt }) => dueAt)]
    .map(([dueAt, own]) => {
      const part = (pick: (payment: Payment) => bigint) =>
        sum(own.map((one) => (pick(one) * one.shares) / one.totalShares));
      const interestAssets = part((one) => one.interestAssets);
      const principalAssets = part((one) => one.interestAssets + one.principalAssets) - interestAssets;
      return { dueAt, assets: part((one) => one.assets), interestAssets, principalAssets };
    })
    .sort((one, other) => Number(one.dueAt) - Number(other.dueAt));
}

/** The payments that are due within twelve calendar months. */
export function keepNextYear(payments: readonly Payment[], nowAt: bigint): Payment[] {
  const untilAt = addMonths(nowAt, 12);
  return payments.filter(({ dueAt }) => BigInt(dueAt) <= untilAt);
}

export const PAYMENT_PARTS = ["interest", "principal", "equity"] as const;

/** The total of payments, and its parts in cents that add up to it. */
export function sumPayments(payments: readonly Payment[], decimalCount: number) {
  const total = (field: Exclude<keyof Payment, "dueAt">) => sum(payments.map((one) => one[field]));
  const [assets, scheduled] = [total("assets"), [total("interestAssets"), total("principalAssets")]];
  const [interest, principal, equity] = roundedParts([...scheduled, assets - sum(scheduled)], decimalCount);
  return { assets, interest: interest!, principal: principal!, equity: equity! };
}
