import { roundedWealth } from "../../wording/portfolioFigures.ts";
import type { Portfolio } from "../../schemas/money.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import { health, moment, money, number, rate, section } from "./statement.ts";

const unitIn = (of: { assetSymbol: string; assetDecimalCount: number }): Unit => ({
  symbol: of.assetSymbol,
  decimalCount: of.assetDecimalCount,
});

function valueNote({
  symbol,
  valueAssets,
  valueState,
  isValueUsable,
  valueComputedAt,
}: Portfolio["positions"][number]) {
  if (valueAssets === null || isValueUsable) return false;
  if (valueState === "Escrow") return `The money for ${symbol} is in escrow.`;
  if (valueState === "None") return `${symbol} has no appraisal now.`;
  return `The value of ${symbol} is not usable now; it is that of ${moment(valueComputedAt)}.`;
}

/** A portfolio as a statement: first the sums, then a row for each class, the vault and each loan. */
export function portfolioLines(portfolio: Portfolio, usual: Unit): string[] {
  const { account, asOfAt, positions, vault, otherVaults = [], loans, wealth } = portfolio;
  const vaults = vault === null ? otherVaults : [vault, ...otherVaults];
  const unitOf = (token: string) => wealth.filter(({ asset }) => asset === token).map(unitIn)[0] ?? usual;
  const notes = positions.flatMap((one) => {
    const { symbol, assetDecimalCount: decimalCount, unlockAt } = one;
    return [
      one.postedShares !== "0" && `${number(one.postedShares, decimalCount)} ${symbol} are posted as collateral.`,
      one.frozenShares !== "0" && `${number(one.frozenShares, decimalCount)} ${symbol} are frozen.`,
      unlockAt !== null && BigInt(unlockAt) > BigInt(asOfAt) && `${symbol} is locked until ${moment(unlockAt)}.`,
      one.lossAssets !== "0" && `${money(one.lossAssets, unitIn(one))} of ${symbol} were written off.`,
      valueNote(one),
    ].filter((note) => note !== false);
  });
  const isEmpty = positions.length + loans.length + vaults.length === 0;
  return [
    `Portfolio of ${account} on ${moment(asOfAt)}${isEmpty ? ": it has nothing yet" : ""}`,
    ...section(
      "In all",
      ["net worth", "classes", "vault", "lent", "to claim", "debt"],
      wealth
        .map(roundedWealth)
        .map((one) =>
          [one.netAssets, one.classAssets, one.vaultAssets, one.lentAssets, one.claimableAssets, one.debtAssets].map(
            (assets) => money(assets, unitIn(one)),
          ),
        ),
    ),
    ...section(
      "Classes",
      ["class", "shares", "in", "cost", "worth", "interest", "repaid", "realised", "to claim", "yearly return"],
      positions.map((one) => {
        const sums = [
          one.costAssets,
          one.valueAssets,
          one.interestAssets,
          one.principalAssets,
          one.realisedAssets,
          one.claimableAssets,
        ];
        const shown = (units: string | null) => number(units, one.assetDecimalCount);
        return [one.symbol, shown(one.shares), one.assetSymbol, ...sums.map(shown), rate(one.xirrBps)];
      }),
    ),
    ...notes.map((note) => `  ${note}`),
    ...section(
      "Income vault",
      ["shares", "in the queue", "cost", "worth", "realised", "to claim"],
      vaults.map((one) => [
        ...[one.shares, one.queuedShares].map((shares) => number(shares, one.shareDecimalCount)),
        ...[one.costAssets, one.valueAssets, one.realisedAssets, one.claimableAssets].map((assets) =>
          money(assets, unitOf(one.asset)),
        ),
      ]),
    ),
    ...section(
      "Lending markets",
      ["market", "lent", "debt", "income to claim", "health"],
      loans.map((one) => [
        one.symbol,
        ...[one.supplyAssets, one.borrowAssets, one.incomeAssets].map((assets) => money(assets, unitOf(one.asset))),
        health(one.healthWad),
      ]),
    ),
  ];
}
