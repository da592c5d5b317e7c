import { BEHIND_HEADER, MIN_BLOCK_HEADER, untilRead } from "../../server/protocol/serverLag.ts";

// The block of this tab's last transaction. Requests name it, so that the API reads it at once, or says that it has not.

let ownBlock = 0;
let isBehind = false;
const listeners = new Set<() => void>();

/** Notes that a transaction of the visitor is in this block. */
export function noteOwnBlock(blockNumber: number): void {
  ownBlock = Math.max(ownBlock, blockNumber);
}

/**
 * Sends a request with the header that names the block, and repeats it while the API refuses it for want of that block.
 * With `isNeeded`, an answer that lacks the block is waited out too. `isEarly` says that the wait was in vain.
 * A preview first asks for its own, later block. If the API cannot read that now, its answer is taken without it.
 */
export async function withOwnBlock(
  send: (headers: Record<string, string>) => Promise<Response>,
  isNeeded: boolean,
  previewBlock = 0,
): Promise<{ response: Response; isEarly: boolean }> {
  if (previewBlock > ownBlock) {
    const response = await send({ [MIN_BLOCK_HEADER]: String(previewBlock) });
    if (response.headers.get(BEHIND_HEADER) !== "true") return { response, isEarly: false };
    void response.body?.cancel();
  }
  if (ownBlock === 0) return { response: await send({}), isEarly: false };
  const askOnce = async () => {
    const named = ownBlock;
    const response = await send({ [MIN_BLOCK_HEADER]: String(named) });
    const said = response.headers.get(BEHIND_HEADER);
    if (said !== null && named === ownBlock) noteBehind(said === "true");
    const isEarly = said === "true" && (response.ok ? isNeeded : await isRefusedAsBehind(response));
    if (isEarly) void response.body?.cancel();
    return { response, isEarly };
  };
  return await untilRead(askOnce, { answer: ({ isEarly }) => isEarly });
}

async function isRefusedAsBehind(response: Response): Promise<boolean> {
  const text =
    response.status === 503
      ? await response
          .clone()
          .text()
          .catch(() => "")
      : "";
  return text.includes('"Server_Behind"');
}

function noteBehind(isNow: boolean): void {
  if (isBehind === isNow) return;
  isBehind = isNow;
  for (const listener of listeners) listener();
}

/** Whether the API is known to lack the visitor's last transaction. */
export const isApiBehind = (): boolean => isBehind;

/** Calls `listener` whenever that changes, until the returned function is called. */
export function watchApiBehind(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}
