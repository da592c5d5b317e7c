import { formatAssets } from "../../protocol/units.ts";
import type { Entry } from "../../readmodel/account/entries.ts";
import type { TokenFacts } from "../../readmodel/tokens.ts";

// An account's entries as the rows that Koinly and CoinTracking import. These programs know tokens that come and go, but
// no repayment that leaves the shares in place. So a class is counted in its outstanding principal, as brokers count
// bonds that amortise, and repaid principal is a sale at par. Amounts are net of fees.

interface Side {
  readonly units: bigint;
  readonly token: TokenFacts;
}

/** How each program names a kind of movement. Koinly knows trades and transfers by their sides. */
const KINDS = {
  trade: { koinly: "", cointracking: "Trade" },
  in: { koinly: "", cointracking: "Deposit" },
  out: { koinly: "", cointracking: "Withdrawal" },
  interest: { koinly: "lending interest", cointracking: "Interest Income" },
  income: { koinly: "income", cointracking: "Other Income" },
  cost: { koinly: "cost", cointracking: "Other Expense" },
  lost: { koinly: "lost", cointracking: "Lost" },
  loan: { koinly: "loan", cointracking: "Receive Loan" },
  repayment: { koinly: "loan repayment", cointracking: "Repay Loan" },
  loanInterest: { koinly: "loan fee", cointracking: "Borrowing Fee" },
} as const;

type Kind = keyof typeof KINDS;

interface Movement {
  readonly kind: Kind;
  readonly sent: Side | undefined;
  readonly received: Side | undefined;
}

/** The movements of an entry. A claim and posted collateral have none: what they move was the account's before. */
function movementsOf(entry: Entry, symbolOf: (shareToken: string) => string): Movement[] {
  const { kind, coin, shareToken, quantityUnits, incomeAssets, gainAssets } = entry;
  const token = shareToken === null ? entry.token : { ...entry.token, symbol: symbolOf(shareToken) };
  const one = (units: bigint, of: TokenFacts, ifIn: Kind, ifOut: Kind): Movement[] => {
    if (units === 0n) return [];
    return units > 0n
      ? [{ kind: ifIn, sent: undefined, received: { units, token: of } }]
      : [{ kind: ifOut, sent: { units: -units, token: of }, received: undefined }];
  };
  const priceAssets = entry.assets + entry.accruedAssets - incomeAssets;
  switch (kind) {
    case "Claimed":
    case "Posted":
    case "Returned":
      return [];
    case "Received":
    case "Sent":
      return one(quantityUnits, token, "in", "out");
    case "Carried":
      return one(entry.accruedAssets, coin, "in", "out");
    case "Loss":
      return one(quantityUnits, token, "in", "lost");
    case "Lent":
    case "Withdrawn":
    case "Collected":
    case "WrittenOff":
      return [
        ...one(entry.assets - incomeAssets - gainAssets, coin, "in", "out"),
        ...one(incomeAssets, coin, "interest", "lost"),
        ...one(gainAssets, coin, "income", "lost"),
      ];
    // Held money is no loan before it is paid out. Interest that it pays is borrowed, and repaid later.
    case "Held":
    case "PaidOut":
    case "TakenBack":
    case "Borrowed":
    case "Repaid":
    case "Unpaid":
    case "PassedOn":
    case "Inherited":
      return [
        ...one(entry.assets - incomeAssets - gainAssets, coin, "loan", "repayment"),
        ...one(incomeAssets, coin, "income", "loanInterest"),
        ...one(gainAssets, coin, "income", "cost"),
      ];
    case "Liquidated":
      return [...one(priceAssets, coin, "loan", "repayment"), ...one(incomeAssets, coin, "income", "loanInterest")];
    default: {
      const sides = [...one(priceAssets, coin, "income", "cost"), ...one(quantityUnits, token, "in", "out")];
      const [sent, received] = [sides.find((side) => side.sent)?.sent, sides.find((side) => side.received)?.received];
      const traded: Movement[] = sent && received ? [{ kind: "trade", sent, received }] : sides;
      return [...traded, ...one(incomeAssets, coin, "interest", "cost")];
    }
  }
}

/**
 * Both programs know an asset by its symbol alone, and two facilities' classes may have the same one, or that of a listed
 * coin. So shares are named by their number in the deployment, which is the same in every year and for every account.
 */
const numbered = (prefix: string, shareTokens: readonly string[]) => (shareToken: string) =>
  `${prefix}${shareTokens.indexOf(shareToken) + 1}`;

const cellsOf = (side: Side | undefined) =>
  side === undefined ? ["", ""] : [formatAssets(side.units, side.token.decimalCount), side.token.symbol];

/** A time as `2026-02-03 00:30:00`, in UTC. */
export function utcText(at: bigint): string {
  return new Date(Number(at) * 1000).toISOString().slice(0, 19).replace("T", " ");
}

/** Both programs compute costs themselves, so the comment says where the user must enter one. */
function commentOf({ product, kind, token, shareToken, coin, basisAssets, unknownCostShares }: Entry): string {
  const known = kind === "Received" ? ` (cost ${formatAssets(basisAssets, coin.decimalCount)})` : "";
  const cost = unknownCostShares === undefined ? known : " (cost unknown)";
  return `${product} ${token.symbol}${shareToken === null ? "" : ` (${shareToken})`}: ${kind}${cost}`;
}

/** Koinly's universal template, with its header. Of tokens that it does not list, Koinly takes only NULL1, NULL2 and so on. */
export function koinlyRows(entries: readonly Entry[], shareTokens: readonly string[]): string[][] {
  const header =
    "Date,Sent Amount,Sent Currency,Received Amount,Received Currency,Fee Amount,Fee Currency,Net Worth Amount," +
    "Net Worth Currency,Label,Description,TxHash";
  const rows = entries.flatMap((entry) =>
    movementsOf(entry, numbered("NULL", shareTokens)).map(({ kind, sent, received }) => [
      utcText(entry.at),
      ...cellsOf(sent),
      ...cellsOf(received),
      ...cellsOf(undefined),
      ...cellsOf(undefined),
      KINDS[kind].koinly,
      commentOf(entry),
      entry.transactionHash,
    ]),
  );
  return [header.split(","), ...rows];
}

/** CoinTracking's CSV import, with its header. */
export function coinTrackingRows(entries: readonly Entry[], shareTokens: readonly string[]): string[][] {
  const header =
    "Type,Buy Amount,Buy Currency,Sell Amount,Sell Currency,Fee,Fee Currency,Exchange,Trade-Group,Comment,Date";
  const rows = entries.flatMap((entry) =>
    movementsOf(entry, numbered("RBND", shareTokens)).map(({ kind, sent, received }) => [
      KINDS[kind].cointracking,
      ...cellsOf(received),
      ...cellsOf(sent),
      ...cellsOf(undefined),
      "Rackbond",
      entry.product,
      `${commentOf(entry)} ${entry.transactionHash}`,
      utcText(entry.at).replace(/^(\d+)-(\d+)-(\d+)/, "$3.$2.$1"),
    ]),
  );
  return [header.split(","), ...rows];
}
