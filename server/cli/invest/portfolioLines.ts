import { figureText } from "../../actions/figures.ts";
import { describeRepayment } from "../../actions/lending/lendersLoss.ts";
import { netInvestedOf, netValueOf } from "../../model/netValue.ts";
import { NET_VALUE_WORDS, UNKNOWN, UNKNOWN_COST_NOTE } from "../../wording/portfolioFigures.ts";
import type { AccountPosition } from "../../schemas/markets.ts";
import type { Portfolio, Wealth } from "../../schemas/money.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import { moment, money, number, rate, section } from "./statement.ts";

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

/** The net value in each token, with the parts that the table of sums lacks. */
function netValueLines(wealth: readonly Wealth[]): string[] {
  const lines = wealth.map((one) => {
    const shown = (assets: bigint | string | null) => (assets === null ? UNKNOWN.en : money(assets, unitIn(one)));
    const owed =
      one.facilityDebtAssets === "0" ? "" : `, and after ${shown(one.facilityDebtAssets)} owed to facilities`;
    return `  Net value: ${shown(netValueOf(one, one.assetDecimalCount))}, with ${shown(one.cashAssets)} in the wallet${owed}.`;
  });
  return lines.length === 0 ? [] : [...lines, `  ${NET_VALUE_WORDS.en.notCounted}`];
}

function describeMonth(course: { readonly repaidAt: string | null } | null | undefined): string {
  const repaidAt = course?.repaidAt ?? null;
  return figureText(describeRepayment(course ? { repaidAt: repaidAt === null ? null : BigInt(repaidAt) } : null));
}

/** The tables of an account's loans and deposits. `inMarkets` has what is expected of them. */
function marketLines(
  loans: Portfolio["loans"],
  inMarkets: readonly AccountPosition[],
  unitOf: (token: string) => Unit,
) {
  const rows = loans.map((one) => ({
    ...one,
    expected: inMarkets.find(({ marketId }) => marketId === one.marketId),
    show: (assets: string | null | undefined) =>
      typeof assets === "string" ? money(assets, unitOf(one.asset)) : UNKNOWN.en,
  }));
  return [
    ...section(
      "Loans against shares",
      ["market", "debt", "held money", "income", "loan's rate", "repaid by"],
      rows
        .filter((one) => [one.borrowAssets, one.heldAssets, one.incomeAssets].some((assets) => assets !== "0"))
        .map((one) => [
          one.symbol,
          ...[one.borrowAssets, one.heldAssets, one.incomeAssets].map(one.show),
          rate(one.borrowAssets === "0" ? null : one.borrowRateBps),
          one.borrowAssets === "0" ? "-" : describeMonth(one.expected?.course),
        ]),
    ),
    ...section(
      "Deposits",
      ["market", "worth", "to take now", "still expected", "back by", "collected"],
      rows
        .filter((one) => one.supplyAssets !== "0" || one.collectedAssets !== "0")
        .map((one) => [
          one.isWindingUp ? `${one.symbol}, in its wind-up` : one.symbol,
          ...[one.supplyAssets, one.cashAssets, one.expected?.outlook?.expectedAssets].map(one.show),
          describeMonth(one.expected?.outlook),
          one.show(one.collectedAssets),
        ]),
    ),
  ];
}

/** A portfolio as a statement: first the sums, then a row for each class, older vault and loan. */
export function portfolioLines(portfolio: Portfolio, inMarkets: readonly AccountPosition[], usual: Unit): string[] {
  const { account, asOfAt, positions, vault, otherVaults = [], loans, facilityLoans = [], wealth } = portfolio;
  const vaults = vault === null ? otherVaults : [vault, ...otherVaults];
  const unitOf = (token: string) => wealth.filter(({ asset }) => asset === token).map(unitIn)[0] ?? usual;
  const notes = positions.flatMap((one) => {
    const { symbol, assetDecimalCount: decimalCount, unlockAt } = one;
    return [
      one.postedShares !== "0" &&
        `Of these shares, ${number(one.postedShares, decimalCount)} ${symbol} are posted as collateral.`,
      one.frozenShares !== "0" && `${number(one.frozenShares, decimalCount)} ${symbol} are frozen.`,
      unlockAt !== null && BigInt(unlockAt) > BigInt(asOfAt) && `${symbol} is locked until ${moment(unlockAt)}.`,
      one.lossAssets !== "0" && `${money(one.lossAssets, unitIn(one))} of ${symbol} were written off.`,
      valueNote(one),
    ].filter((note) => note !== false);
  });
  const lacksCost = [...positions, ...vaults].some(
    (one) => (one.unknownCostShares ?? one.uncertainGainAssets) !== undefined,
  );
  const isEmpty = positions.length + loans.length + vaults.length + facilityLoans.length === 0;
  return [
    `Portfolio of ${account} on ${moment(asOfAt)}${isEmpty ? ": it has nothing yet" : ""}`,
    ...section(
      "In all",
      ["net, without cash", "tranches", ...(vaults.length > 0 ? ["vault"] : []), "lent", "held", "to claim", "debt"],
      wealth.map((one) => {
        const inVaults = vaults.length > 0 ? [one.vaultAssets] : [];
        const parts = [
          one.classAssets,
          ...inVaults,
          one.lentAssets,
          one.heldAssets,
          one.claimableAssets,
          one.debtAssets,
        ];
        return [netInvestedOf(one, one.assetDecimalCount), ...parts].map((assets) => money(assets, unitIn(one)));
      }),
    ),
    ...netValueLines(wealth),
    ...section(
      "Tranches",
      ["tranche", "shares", "in", "cost", "worth", "interest", "repaid", "realised", "to claim", "yearly return"],
      positions.map((one) => {
        const shown = (units: string | null) => number(units, one.assetDecimalCount);
        return [
          one.symbol,
          shown(String(BigInt(one.shares) + BigInt(one.postedShares))),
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
      "Income vault (leave it with rackbond exit redeem)",
      ["shares", "in the queue", "cost", "worth", "realised", "to claim"],
      vaults.map((one) => [
        ...[one.shares, one.queuedShares].map((shares) => number(shares, one.shareDecimalCount)),
        unless(one.unknownCostShares, money(one.costAssets, unitOf(one.asset))),
        money(one.valueAssets, unitOf(one.asset)),
        unless(one.uncertainGainAssets, money(one.realisedAssets, unitOf(one.asset))),
        money(one.claimableAssets, unitOf(one.asset)),
      ]),
    ),
    ...marketLines(loans, inMarkets, unitOf),
    ...section(
      "Loans on your hardware",
      ["facility", "debt", "coupon, before other costs"],
      facilityLoans.map((one) => [one.facilityName, money(one.owedAssets, unitOf(one.asset)), rate(one.rateBps)]),
    ),
    ...(lacksCost ? ["", UNKNOWN_COST_NOTE.en] : []),
  ];
}
