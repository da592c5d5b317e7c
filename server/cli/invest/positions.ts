import type { Command } from "commander";

import { addressIn } from "../../actions/fields.ts";
import { marketNow, type MarketPlace } from "../../actions/lending/marketNow.ts";
import { marketsIn } from "../../actions/lending/markets.ts";
import { LOAN_WORDS } from "../../actions/lending/loanPreview.ts";
import { unitOf } from "../../actions/stablecoin/wallet.ts";
import { listVaults, readVaultStake, type HeldVault } from "../../exit/vaultStake.ts";
import { findDepositClaim } from "../../model/depositWorth.ts";
import { findDepositCash, HOLD_SEC, measureLoan } from "../../model/market.ts";
import { answerOrRefusal } from "../../protocol/contracts.ts";
import { assetFacts } from "../../wording/refusals/telling.ts";
import { withKey, type SendingOptions } from "../commandContext.ts";
import { runWithKey, type ChainContext, type VerbResult } from "../verb.ts";
import { moment, money, number, section } from "./statement.ts";
import { decimalsOf, INVEST } from "./style.ts";

type InToken = ReturnType<typeof assetFacts>;

/** Adds `invest positions`. */
export function addPositions(invest: Command): void {
  withKey(invest.command("positions"), INVEST.whose)
    .description("show what an account has, from the chain alone: tranche shares, payments to claim, loans")
    .option("--account <address>", "account to show instead of the key's own")
    .action((options: SendingOptions & { readonly account?: string }, own: Command) =>
      runWithKey(options, own, INVEST, (context) => positions(context, addressIn(options.account ?? context.account))),
    );
}

async function positions(context: ChainContext, account: string): Promise<VerbResult> {
  const { contracts, deployment, asset } = context;
  const [cashAssets, classes, markets, vaults] = await Promise.all([
    contracts.classToken(deployment.addresses.asset).balanceOf(account),
    classesOf(context, account),
    loansOf(context, account),
    Promise.all(listVaults(context).map((held) => vaultOf(context, held, account))),
  ]);
  const [vault, ...otherVaults] = vaults;
  const loans = markets.filter((one) => one.collateralShares + one.owedAssets + one.heldAssets + one.incomeAssets > 0n);
  const cash = (assets: bigint, one: InToken) =>
    money(assets, { symbol: one.assetSymbol, decimalCount: one.assetDecimalCount });
  const vaultRow = (one: (typeof vaults)[number]) => [
    number(one.vaultShares, one.shareDecimalCount),
    cash(one.exitAssets, one),
    number(one.queuedVaultShares, one.shareDecimalCount),
    cash(one.readyAssets, one),
  ];
  return {
    json: {
      account,
      cashAssets,
      classes,
      vault,
      ...(otherVaults.length > 0 && { otherVaults }),
      markets,
      decimals: decimalsOf(asset),
    },
    lines: [
      `Account ${account} has ${money(cashAssets, asset)} in its wallet.`,
      ...section(
        "Tranches",
        ["tranche", "shares", "worth", "to claim", "valued at"],
        classes.map((one) => [
          one.symbol,
          number(one.shares, one.assetDecimalCount),
          cash(one.exitAssets, one),
          cash(one.claimableAssets, one),
          moment(one.computedAt),
        ]),
      ),
      ...section(
        "Income vault (leave it with rackbond exit redeem)",
        ["shares", "worth", "in the queue", "to claim"],
        vaults.filter((one) => one.vaultShares + one.readyAssets + one.queuedVaultShares > 0n).map(vaultRow),
      ),
      ...section(
        "Loans against shares",
        ["market", "pledged shares", "debt", "debt limit", "held money", "income"],
        loans.map((one) => [
          one.symbol,
          number(one.collateralShares, one.assetDecimalCount),
          cash(one.owedAssets, one),
          one.maxDebtAssets === null ? "no price" : cash(one.maxDebtAssets, one),
          cash(one.heldAssets, one),
          cash(one.incomeAssets, one),
        ]),
      ),
      ...loans.flatMap((one) => (one.owedAssets === 0n ? [] : describeDebt(one, contracts.released !== undefined))),
      ...section(
        "Deposits",
        ["market", "to take now", "only if borrowers repay", "collected"],
        markets
          .filter(({ supplyShares }) => supplyShares > 0n)
          .map((one) => [
            one.isWindingUp ? `${one.symbol}, in its wind-up` : one.symbol,
            cash(one.freeAssets, one),
            one.lentAssets === null ? "see invest portfolio" : cash(one.lentAssets - one.freeAssets, one),
            cash(one.collectedAssets, one),
          ]),
      ),
    ],
  };
}

function describeDebt({ symbol, takeBackAt }: { symbol: string; takeBackAt: bigint | null }, isOlder: boolean) {
  if (isOlder) return [`  ${LOAN_WORDS.older.en}`];
  return takeBackAt === null
    ? []
    : [`  Held money of ${symbol} that is not paid out by ${moment(takeBackAt)} repays the debt.`];
}

/** What an account has in a vault of an older deployment. */
async function vaultOf(context: ChainContext, { vault, address, asset }: HeldVault, account: string) {
  const [stake, cash, share] = await Promise.all([
    readVaultStake(vault, account),
    unitOf(context, asset),
    unitOf(context, address),
  ]);
  const vaultShares = stake.heldShares + stake.cancelledShares;
  const exitAssets = await vault.convertToAssets(vaultShares);
  const units = { ...assetFacts(cash), shareDecimalCount: share.decimalCount };
  return { vaultShares, exitAssets, readyAssets: stake.readyAssets, queuedVaultShares: stake.waitingShares, ...units };
}

async function classesOf({ contracts, deployment }: ChainContext, account: string) {
  const classes = [];
  for (const { address: facility, classTokens } of deployment.facilities) {
    for (const [classIndex, token] of classTokens.entries()) {
      const contract = contracts.classToken(token);
      const [symbol, shares, claimableAssets, supplyShares, value] = await Promise.all([
        contract.symbol(),
        contract.balanceOf(account),
        contract.claimableAssets(account),
        contract.totalSupply(),
        contracts.valuation.classValue(facility, classIndex),
      ]);
      if (shares === 0n && claimableAssets === 0n) continue;
      const exitAssets = supplyShares === 0n ? 0n : (value.exitAssets * shares) / supplyShares;
      const { computedAt } = value;
      const unit = assetFacts(await unitOf({ contracts }, await contracts.facility(facility).asset()));
      classes.push({ facility, classIndex, symbol, token, shares, exitAssets, computedAt, claimableAssets, ...unit });
    }
  }
  return classes;
}

/** A market whose collateral pays no income refuses the question. */
async function incomeIn({ contracts }: ChainContext, { params }: MarketPlace, account: string): Promise<bigint> {
  const assets = await answerOrRefusal(contracts.markets.claimableIncome(params, account));
  return typeof assets === "bigint" ? assets : 0n;
}

async function loansOf(context: ChainContext, account: string) {
  const loans = [];
  for (const market of marketsIn(context.deployment)) {
    const { totals, position, state, isCreated } = await marketNow(context, market, account);
    if (!isCreated) continue;
    const { supplyShares, borrowShares, collateralShares, heldAssets, borrowedAt, collectedAssets } = position;
    // The income of collateral stays in the market when the collateral is taken back.
    const incomeAssets = await incomeIn(context, market, account);
    if (supplyShares + borrowShares + collateralShares + heldAssets + incomeAssets === 0n) continue;
    const { owedAssets, maxAssets: maxDebtAssets } = measureLoan(totals, position, state);
    const { symbol } = await unitOf(context, market.params.collateralToken);
    // The books of a market that winds up can keep debt that nobody will pay.
    const isUnknown = state.isWindingUp && supplyShares > 0n && totals.totalBorrowShares > 0n;
    loans.push({
      market: market.id,
      symbol,
      collateralShares,
      owedAssets,
      maxDebtAssets,
      heldAssets,
      takeBackAt: heldAssets > 0n && borrowShares > 0n ? borrowedAt + HOLD_SEC : null,
      supplyShares,
      lentAssets: isUnknown ? null : findDepositClaim(totals, position),
      freeAssets: findDepositCash(totals, position, state),
      collectedAssets,
      isWindingUp: state.isWindingUp,
      incomeAssets,
      ...assetFacts(await unitOf(context, market.params.loanToken)),
    });
  }
  return loans;
}
