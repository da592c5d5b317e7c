import type { BasisMethod, TaxYear } from "../../schemas/money.ts";
import { inTurn, type View } from "../../chain/events.ts";
import type { VaultPlace } from "../../protocol/currencies.ts";
import type { Tokens } from "../tokens.ts";
import { classEntries, comparePlaces, yearOf, type Entry } from "./entries.ts";
import type { Ledger, LedgerOptions } from "./flows.ts";
import { loanEntriesOf } from "./loanEntries.ts";
import { readLoanLedgers, type LoanLedger } from "./loanLedgers.ts";
import { ledgersOf } from "./portfolio.ts";
import { vaultLedgerOf, type VaultLedger } from "./vaultEntries.ts";

// All that an account did, in classes, in lending markets and in an older deployment's vaults, and the taxable amounts of a year.

export interface AccountBooks {
  readonly ledgers: readonly Ledger[];
  readonly vaults: readonly VaultLedger[];
  readonly loans: readonly LoanLedger[];
  /** Of all three, in the order of the chain. */
  readonly entries: readonly Entry[];
}

export async function accountBooksOf(
  view: View,
  tokens: Tokens,
  options: LedgerOptions,
  places: readonly VaultPlace[],
): Promise<AccountBooks> {
  const ledgers = await ledgersOf(view, tokens, options);
  const vaults = await inTurn(places, (place) => vaultLedgerOf(view, tokens, options, place));
  const loans = await readLoanLedgers(view, options);
  const entries = [
    ...ledgers.flatMap(classEntries),
    ...vaults.flatMap((vault) => vault.entries),
    ...(await loanEntriesOf(loans, tokens, view.head)),
  ];
  return { ledgers, vaults, loans, entries: entries.sort((a, b) => comparePlaces(a.key, b.key)) };
}

/** The shares of a tranche or a vault that an account has, with those posted or queued. */
export type Balance = Pick<Entry, "token" | "shares"> & { readonly shareToken: string };

/** What an account holds after these entries. */
export function balancesOf(entries: readonly Entry[]): Balance[] {
  return [...Map.groupBy(entries, ({ shareToken }) => shareToken)].flatMap(([shareToken, own]) => {
    const shares = own.reduce((total, entry) => total + entry.shares, 0n);
    return shareToken === null || shares === 0n ? [] : [{ shareToken, token: own[0]!.token, shares }];
  });
}

const SALES: readonly Entry["kind"][] = ["Sold", "Refunded", "Seized"];
const OF_DEPOSITS: readonly Entry["kind"][] = ["Withdrawn", "Collected", "WrittenOff"];
const OF_DEBTS: readonly Entry["kind"][] = ["Repaid", "TakenBack", "Liquidated", "Unpaid", "PassedOn"];

/** An account's taxable amounts in a calendar year (UTC), by settlement token. */
export function taxYearOf(
  entries: readonly Entry[],
  { account, year, method }: { readonly account: string; readonly year: number; readonly method: BasisMethod },
  hasVault: boolean,
): TaxYear {
  const totals = [...Map.groupBy(entries, ({ asset }) => asset)].map(([asset, own]) => {
    const counted = (product: Entry["product"], kinds?: readonly Entry["kind"][]) =>
      own.filter(
        (entry) => entry.product === product && yearOf(entry.at) === year && (kinds?.includes(entry.kind) ?? true),
      );
    const sum = (product: Entry["product"], field: (entry: Entry) => bigint, kinds?: readonly Entry["kind"][]) =>
      String(counted(product, kinds).reduce((total, entry) => total + field(entry), 0n));
    const fromCosts = [
      ["basisAssets", counted("Class", SALES)],
      ["gainAssets", counted("Class")],
      ["lossAssets", counted("Class", ["Loss"])],
      ["vaultGainAssets", counted("Vault")],
    ] as const;
    const unknownFields = fromCosts
      .filter(([, some]) => some.some(({ uncertainGainAssets }) => uncertainGainAssets !== undefined))
      .map(([field]) => field);
    const knownGainAssets = [...counted("Class"), ...counted("Vault")].reduce(
      (total, { gainAssets, uncertainGainAssets = 0n }) => total + gainAssets - uncertainGainAssets,
      0n,
    );
    const debtReliefAssets = sum("Market", ({ gainAssets }) => gainAssets, OF_DEBTS);
    const lendingLossAssets = sum("Market", ({ gainAssets }) => -gainAssets, OF_DEPOSITS);
    const { coin } = own[0]!;
    return {
      asset,
      assetSymbol: coin.symbol,
      assetDecimalCount: coin.decimalCount,
      interestAssets: sum("Class", ({ incomeAssets }) => incomeAssets),
      principalAssets: sum("Class", ({ accruedAssets }) => accruedAssets, ["Principal"]),
      proceedsAssets: sum("Class", ({ assets, incomeAssets }) => assets - incomeAssets, SALES),
      basisAssets: sum("Class", ({ basisAssets }) => basisAssets, SALES),
      gainAssets: sum("Class", ({ gainAssets }) => gainAssets),
      lossAssets: sum("Class", ({ basisAssets }) => basisAssets, ["Loss"]),
      feeAssets: sum("Class", ({ feeAssets }) => feeAssets),
      ...(hasVault && { vaultGainAssets: sum("Vault", ({ gainAssets }) => gainAssets) }),
      lendingInterestAssets: sum("Market", ({ incomeAssets }) => incomeAssets, OF_DEPOSITS),
      loanInterestAssets: sum("Market", ({ incomeAssets }) => -incomeAssets, OF_DEBTS),
      claimedAssets: sum("Class", ({ assets }) => assets, ["Claimed"]),
      ...(lendingLossAssets !== "0" && { lendingLossAssets }),
      ...(debtReliefAssets !== "0" && { debtReliefAssets }),
      ...(unknownFields.length > 0 && { unknownFields, knownGainAssets: String(knownGainAssets) }),
    };
  });
  return { account, year, method, totals };
}
