import type { Warning } from "../../actions/risks.ts";
import { isMarkdown, markdownAdvice, WITHDRAWAL } from "../../actions/staff/markdown.ts";
import { inTurn } from "../../chain/events.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import type { Act } from "./transactions.ts";

/** If the acts propose a markdown, says what the guardian can pause. */
export async function markdownWarnings(governance: Governance, acts: readonly Act[]): Promise<Warning[]> {
  const proposals = acts.filter(({ verb }) => verb === "propose");
  if (!(await inTurn(proposals, (act) => isMarkdown(governance, act))).includes(true)) return [];
  return [...markdownAdvice(governance), ...(acts.some(isWithdrawal) ? [WITHDRAWAL] : [])];
}

function isWithdrawal({ data }: OfficeCall): boolean {
  const call = INTERFACES.valuation.parseTransaction({ data });
  return call?.name === "rate" && (call.args[1] as { maxAgeSec: bigint }).maxAgeSec === 0n;
}
