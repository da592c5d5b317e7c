import { roundedWealth, UNKNOWN, UNKNOWN_COST_NOTE } from "../../wording/portfolioFigures.ts";
import type { Portfolio } from "../../schemas/money.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import { health, moment, money, number, rate, section } from "./statement.ts";

const unitIn = (of: { assetSymbol: string; assetDecimalCount: number }): Unit => ({
  symbol: of.assetSymbol,
  decimalCount: of.assetDecimalCount,
});

/** A figure, unless the API says that a part of it is unknown. */
const unless = (unknownPart: string | undefined, text: string) => (unknownPart === undefined ? text : UNKNOWN.en);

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
  const lacksCost = [...positions, ...vaults].some(
    (one) => (one.unknownCostShares ?? one.uncertainGainAssets) !== undefined,
  );
  const isEmpty = positions.length + loans.length + vaults.length === 0;
  return [
    `Portfolio of ${account} on ${moment(asOfAt)}${isEmpty ? ": it has nothing yet" : ""}`,
    ...section(
      "In all",
      ["net, without cash", "tranches", "vault", "lent", "to claim", "debt"],
      wealth
        .map(roundedWealth)
        .map((one) =>
          [one.netAssets, one.classAssets, one.vaultAssets, one.lentAssets, one.claimableAssets, one.debtAssets].map(
            (assets) => money(assets, unitIn(one)),
          ),
        ),
    ),
    ...section(
      "Tranches",
      ["tranche", "shares", "in", "cost", "worth", "interest", "repaid", "realised", "to claim", "yearly return"],
      positions.map((one) => {
        const shown = (units: string | null) => number(units, one.assetDecimalCount);
        return [
          one.symbol,
          shown(one.shares),
          one.assetSymbol,
          unless(one.unknownCostShares, shown(one.costAssets)),
          ...[one.valueAssets, one.interestAssets, one.principalAssets].map(shown),
          unless(one.uncertainGainAssets, shown(one.realisedAssets)),
          shown(one.claimableAssets),
          rate(one.xirrBps),
        ];
      }),
    ),
    ...notes.map((note) => `  ${note}`),
    ...section(
      "Income vault",
      ["shares", "in the queue", "cost", "worth", "realised", "to claim"],
      vaults.map((one) => [
        ...[one.shares, one.queuedShares].map((shares) => number(shares, one.shareDecimalCount)),
        unless(one.unknownCostShares, money(one.costAssets, unitOf(one.asset))),
        money(one.valueAssets, unitOf(one.asset)),
        unless(one.uncertainGainAssets, money(one.realisedAssets, unitOf(one.asset))),
        money(one.claimableAssets, unitOf(one.asset)),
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
    ...(lacksCost ? ["", UNKNOWN_COST_NOTE.en] : []),
  ];
}
