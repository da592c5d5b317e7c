import { messageOf } from "../base/failure.ts";
import { outboundUrl, type OutboundAnswer } from "../base/outbound.ts";
import { askPatiently } from "../base/retryAfter.ts";
import type { AskPortal } from "../protocol/hints.ts";
import { printable } from "../protocol/printable.ts";
import type { Hints } from "../protocol/searches.ts";
import type { Problem } from "../schemas/api.ts";
import { sayAsCommand } from "./keeping.ts";

/** The portal answers with up to 4 MiB of decoded events, which are longer as logs. */
const LIMITS = { timeoutMs: 20_000, limitBytes: 32 << 20 };
const REASON_LENGTH = 200;

/** A command's hints from the portal at an address. A portal that gives no answer is not asked again. */
export function portalHints(address: string, readAt: Hints["readAt"]): Hints {
  let silence: Error | undefined;
  let isTold = false;

  const post = async (body: string): Promise<OutboundAnswer> => {
    if (silence !== undefined) throw silence;
    try {
      const base = outboundUrl(address.endsWith("/") ? address : `${address}/`, "--api");
      const headers = { "content-type": "application/json" };
      const outbound = { ...LIMITS, method: "POST" as const, headers, body, isPrivateAllowed: true };
      return await askPatiently(new URL("v1/chain/reads", base), outbound);
    } catch (error) {
      throw (silence = new Error(messageOf(error), { cause: error }));
    }
  };

  const portal: AskPortal = async (search) => {
    const answer = await post(JSON.stringify({ method: "eth_getLogs", params: [search] }));
    const { result, code, facts, detail = `it answers with status ${answer.status} and no events` } = jsonIn(answer);
    if (Array.isArray(result)) return result as unknown[];
    throw Object.assign(new Error(detail), { code, facts });
  };

  const onUnused = (reason: string) => {
    const why = printable(reason).slice(0, REASON_LENGTH);
    if (!isTold) sayAsCommand(`the portal's hints are of no use (${why}), so your node is asked about every block`);
    isTold = true;
  };
  return { portal, readAt, onUnused };
}

function jsonIn({ body }: OutboundAnswer): Partial<Problem> & { readonly result?: unknown } {
  try {
    return Object(JSON.parse(body.toString("utf8"))) as object;
  } catch {
    return {};
  }
}
