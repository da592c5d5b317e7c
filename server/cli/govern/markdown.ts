import { isMarkdown, markdownAdvice, WITHDRAWAL } from "../../actions/staff/markdown.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { accessOf, type Governance, type OfficeCall } from "./authority.ts";
import type { Act } from "./transactions.ts";

/** If the acts propose a markdown, says what the guardian can pause. */
export async function markdownWarnings(governance: Governance, from: string, acts: readonly Act[]): Promise<string[]> {
  const { nowAt } = governance;
  let readyAt = 0;
  for (const act of acts)
    if (act.verb === "propose" && (await isMarkdown(governance, act)))
      readyAt = Math.max(readyAt, act.wishedAt ?? 0, nowAt + (await accessOf(governance, from, act)).delaySec);
  if (readyAt === 0) return [];
  const advice = await markdownAdvice(governance, nowAt, readyAt);
  return [...advice, ...(acts.some(isWithdrawal) ? [WITHDRAWAL] : [])].map(({ en }) => en);
}

function isWithdrawal({ data }: OfficeCall): boolean {
  const call = INTERFACES.valuation.parseTransaction({ data });
  return call?.name === "rate" && (call.args[1] as { maxAgeSec: bigint }).maxAgeSec === 0n;
}
