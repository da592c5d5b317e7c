import { findDepositWorth, findUnbackedDebt } from "../../model/depositWorth.ts";
import { findDepositCash, owedAssets, PRICE_SCALE } from "../../model/market.ts";
import { netInvestedOf, netValueOf } from "../../model/netValue.ts";
import { sum } from "../../protocol/bigints.ts";
import type { FacilityLoan, Portfolio, PortfolioTotal, Position, Wealth } from "../../schemas/money.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import type { Addresses } from "../../protocol/deployment.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { WAD } from "../../protocol/units.ts";
import { inTurn, type BlockRow, type View } from "../../chain/events.ts";
import { withVault } from "../../protocol/currencies.ts";
import { marketBookOf, marketIds, type MarketBook } from "../markets/books.ts";
import { answerOrNull, marketNow, yearlyBps } from "../markets/markets.ts";
import { ALL } from "../pages.ts";
import type { TokenFacts, Tokens } from "../tokens.ts";
import type { AccountBooks } from "./accountBooks.ts";
import { unknownCostFields, type Entry } from "./entries.ts";
import type { LoanOwner } from "./loanEvents.ts";
import type { VaultLedger } from "./vaultEntries.ts";

// What an account has besides its classes, in the vault and in lending markets, and what all of it is worth together.

const textOf = (value: bigint | null) => (value === null ? null : String(value));

/** The markets in which an account ever had a position. */
export async function marketsOf({ db }: View, { account, addresses }: LoanOwner): Promise<MarketBook[]> {
  const books = await inTurn(await marketIds(db, { limit: ALL }), (id) =>
    marketBookOf(db, id, isOlderSystem(addresses)),
  );
  return books.filter((book): book is MarketBook => book?.positions.has(account) === true);
}

export interface WealthOptions {
  readonly account: string;
  readonly addresses: Addresses;
  readonly head: BlockRow;
  readonly contracts: Contracts;
  readonly tokens: Tokens;
  readonly books: AccountBooks;
  readonly markets: readonly MarketBook[];
  readonly facilityLoans: readonly FacilityLoan[];
}

type Others = Pick<Portfolio, "vault" | "otherVaults" | "loans" | "facilityLoans" | "wealth">;

/** The parts of a portfolio that are not classes. */
export async function wealthOf(
  options: WealthOptions,
  { positions, totals }: Pick<Portfolio, "positions" | "totals">,
): Promise<Others> {
  const { account, head, contracts, tokens, books, facilityLoans } = options;
  const [vaults, loans] = await Promise.all([
    inTurn(books.vaults, (ledger) => vaultPositionOf(options, ledger)),
    loansOf(options, positions),
  ]);
  const assets = new Set([...books.entries, ...loans, ...facilityLoans].map(({ asset }) => asset));
  const wealth = await inTurn([...assets], async (asset) => {
    const parts = {
      total: totals.find((one) => one.asset === asset),
      vault: vaults.find((one) => one?.asset === asset) ?? null,
      loans: loans.filter((one) => one.asset === asset),
      facilityLoans: facilityLoans.filter((one) => one.asset === asset),
      entries: books.entries.filter((one) => one.asset === asset),
      inheritedAssets: sum(
        books.loans.filter((one) => one.params.loanToken === asset).map((one) => one.inheritedAssets),
      ),
      cashAssets: await answerOrNull(contracts.classToken(asset).balanceOf(account)),
    };
    return wealthIn(asset, await tokens.factsOf(asset, head), parts);
  });
  const otherVaults = vaults.slice(1).filter((one) => one !== null);
  return {
    vault: vaults[0] ?? null,
    ...(otherVaults.length > 0 && { otherVaults }),
    loans,
    ...(facilityLoans.length > 0 && { facilityLoans: [...facilityLoans] }),
    wealth,
  };
}

async function vaultPositionOf(
  { account, contracts }: WealthOptions,
  ledger: VaultLedger,
): Promise<Portfolio["vault"]> {
  const { place, entries, costAssets } = ledger;
  const [first] = entries;
  if (first === undefined) return null;
  const { vault } = withVault(contracts, place);
  const [shares, claimableAssets, requestIds] = await Promise.all([
    vault.balanceOf(account),
    vault.maxWithdraw(account),
    vault.requestIds(account),
  ]);
  const queued = await Promise.all(
    [...requestIds].flatMap((id) => [
      vault.pendingRedeemRequest(id, account),
      vault.claimableCancelRedeemRequest(id, account),
    ]),
  );
  const queuedShares = sum(queued);
  return {
    asset: place.asset,
    symbol: first.token.symbol,
    shareDecimalCount: first.token.decimalCount,
    shares: String(shares),
    queuedShares: String(queuedShares),
    valueAssets: String(await vault.convertToAssets(shares + queuedShares)),
    claimableAssets: String(claimableAssets),
    costAssets: String(costAssets),
    realisedAssets: String(sum(entries.map(({ gainAssets }) => gainAssets))),
    ...unknownCostFields(ledger.unknownCostShares, entries),
  };
}

async function loansOf(options: WealthOptions, positions: readonly Position[]): Promise<Portfolio["loans"]> {
  const { account, addresses, books, head, contracts, tokens, markets } = options;
  const found = await inTurn(markets, async (book) => {
    const own = book.positions.get(account)!;
    const { loanToken, collateralToken } = book.params;
    // On an older deployment anyone can open a market for a false token, and post to it in another's name.
    if (loanToken !== addresses.asset && !books.entries.some(({ asset }) => asset === loanToken)) return [];
    if ((await answerOrNull(tokens.factsOf(loanToken, head))) === null) return [];
    // The income of collateral stays in the market when the collateral is taken back.
    const incomeAssets = (await answerOrNull(contracts.markets.claimableIncome(book.params, account))) ?? 0n;
    if (own.supplyShares + own.borrowShares + own.collateralShares + own.heldAssets + incomeAssets === 0n) return [];
    const collateral = await answerOrNull(tokens.factsOf(collateralToken, head));
    const now = await marketNow(contracts, book, head.time);
    const { totals, state, ratePerSecondWad } = now;
    const debtAssets = owedAssets(totals, own.borrowShares);
    // The price at which the portfolio counts the posted shares, so that the loan cannot cost more than they are worth.
    const priceWad = positions.find(({ token }) => token === collateralToken)?.exitPriceWad ?? null;
    const unbackedAssets = findUnbackedDebt(
      [{ ...own, owedAssets: debtAssets, incomeAssets }],
      priceWad === null ? null : (BigInt(priceWad) * PRICE_SCALE) / WAD,
    );
    return [
      {
        marketId: book.id,
        asset: loanToken,
        symbol: collateral?.symbol ?? "",
        supplyAssets: textOf(findDepositWorth(totals, own, now.unbackedAssets)),
        cashAssets: String(findDepositCash(totals, own, state)),
        collectedAssets: String(own.collectedAssets),
        isWindingUp: state.isWindingUp,
        borrowAssets: String(debtAssets),
        countedDebtAssets: String(debtAssets - (unbackedAssets ?? 0n)),
        heldAssets: String(own.heldAssets),
        incomeAssets: String(incomeAssets),
        collateralShares: String(own.collateralShares),
        borrowRateBps: yearlyBps(ratePerSecondWad),
      },
    ];
  });
  return found.flat();
}

interface Parts extends Pick<Portfolio, "vault" | "loans"> {
  readonly total: PortfolioTotal | undefined;
  readonly facilityLoans: readonly FacilityLoan[];
  readonly entries: readonly Entry[];
  readonly inheritedAssets: bigint;
  readonly cashAssets: bigint | null;
}

/** Adds up what an account has in one token. */
function wealthIn(asset: string, coin: TokenFacts, parts: Parts): Wealth {
  const { total, vault, loans, facilityLoans, entries, inheritedAssets, cashAssets } = parts;
  const ofLoans = (field: "supplyAssets" | "countedDebtAssets" | "heldAssets" | "incomeAssets") =>
    sum(loans.map((loan) => BigInt(loan[field] ?? 0)));
  const claimableAssets =
    BigInt(total?.claimableAssets ?? 0) + BigInt(vault?.claimableAssets ?? 0) + ofLoans("incomeAssets");
  const lentAssets = loans.some(({ supplyAssets }) => supplyAssets === null) ? null : ofLoans("supplyAssets");
  const [heldAssets, debtAssets] = [ofLoans("heldAssets"), ofLoans("countedDebtAssets")];
  const amounts = {
    classAssets: total === undefined ? "0" : total.valueAssets,
    vaultAssets: vault?.valueAssets ?? "0",
    lentAssets: textOf(lentAssets),
    heldAssets: String(heldAssets),
    claimableAssets: String(claimableAssets),
    debtAssets: String(debtAssets),
    cashAssets: textOf(cashAssets),
    facilityDebtAssets: String(sum(facilityLoans.map(({ owedAssets }) => BigInt(owedAssets)))),
  };
  const movedAssets = entries
    .filter(({ product }) => product === "Market")
    .map(({ kind, assets, gainAssets }) => (kind === "Liquidated" ? assets - gainAssets : assets));
  return {
    asset,
    assetSymbol: coin.symbol,
    assetDecimalCount: coin.decimalCount,
    ...amounts,
    netAssets: textOf(netInvestedOf(amounts)),
    netValueAssets: textOf(netValueOf(amounts)),
    marketInterestAssets:
      lentAssets === null ? null : String(lentAssets + heldAssets - debtAssets + inheritedAssets + sum(movedAssets)),
  };
}
