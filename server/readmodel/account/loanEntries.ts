import { inTurn, type BlockRow } from "../../chain/events.ts";
import { answerOrNull } from "../markets/markets.ts";
import type { Tokens } from "../tokens.ts";
import { NO_FIGURES, type Entry } from "./entries.ts";
import type { LoanLedger } from "./loanLedgers.ts";

/** The entries of an account in all lending markets. A market whose loan token does not answer is left out. */
export async function loanEntriesOf(ledgers: readonly LoanLedger[], tokens: Tokens, head: BlockRow): Promise<Entry[]> {
  const markets = await inTurn(ledgers, async ({ params: { loanToken, collateralToken }, rows }) => {
    const coin = await answerOrNull(tokens.factsOf(loanToken, head));
    if (coin === null) return [];
    const token = (await answerOrNull(tokens.factsOf(collateralToken, head))) ?? { symbol: "", decimalCount: 0 };
    return rows.map(({ block, logIndex, partIndex, ...row }): Entry => ({
      ...NO_FIGURES,
      ...row,
      key: `${block}-${logIndex}-${partIndex}`,
      product: "Market",
      shareToken: null,
      asset: loanToken,
      coin,
      token,
    }));
  });
  return markets.flat();
}
