import { runCalls } from "../../server/protocol/callRunner.ts";
import { isReading } from "../../server/protocol/views.ts";
import type { Eip1193Provider } from "./eip1193.ts";

// A preview reads a hundred figures, and a wallet takes no batch of requests.

type Request = Parameters<Eip1193Provider["request"]>[0];

interface Waiting {
  readonly call: { readonly to: string; readonly data: string };
  /** Takes the call's result, or null if the call has to be sent by itself. */
  readonly settle: (result: string | null) => void;
}

const READS = /^eth_(call|chainId|blockNumber|getBlockByNumber|getCode|getLogs)$/;
const TOGETHER_COUNT = 40;
/** ethers passes each request on from a timer, so calls that were made together arrive a moment apart. */
const GATHER_MS = 4;
/** Returns the gas that is left: mstore(0, gas) return(0, 32). */
const GAUGE = { to: "0x00000000000000000000000000000000000f0ca6", data: "0x" };
const RUN = { block: "latest", isStatic: true, overrides: { [GAUGE.to]: { code: "0x5a60005260206000f3" } } };

/**
 * A wallet that asks each question once, and sends the views that are called together as one call. Its answers never
 * change, so it serves only one preview or one refresh.
 */
export function gatheredReads(wallet: Eip1193Provider): Eip1193Provider {
  const answers = new Map<string, Promise<unknown>>();
  const waiting: Waiting[] = [];
  let canGather = true;

  const together = async (group: readonly Waiting[]): Promise<(string | null)[]> => {
    if (group.length === 1 || !canGather) return [];
    const calls = [GAUGE, ...group.map(({ call }) => call), GAUGE];
    const ethCall = (params: unknown[]) => wallet.request({ method: "eth_call", params });
    const results = (await runCalls(ethCall, calls, RUN).catch(() => undefined)) ?? [];
    // The calls share their gas, and a view that catches errors could answer wrongly for lack of it.
    canGather = Number(results.at(-1)) > Number(results[0]) / 2;
    return canGather ? results.slice(1) : [];
  };

  const sendWaiting = () => {
    while (waiting.length > 0) {
      const group = waiting.splice(0, TOGETHER_COUNT);
      void together(group).then((results) => group.forEach(({ settle }, place) => settle(results[place] ?? null)));
    }
  };

  const ask = async (request: Request): Promise<unknown> => {
    const call = viewIn(request);
    if (call === undefined) return await wallet.request(request);
    if (waiting.length === 0) setTimeout(sendWaiting, GATHER_MS);
    const result = await new Promise<string | null>((settle) => waiting.push({ call, settle }));
    return result ?? (await wallet.request(request));
  };

  return {
    request(request) {
      if (!READS.test(request.method)) return wallet.request(request);
      const key = JSON.stringify(request);
      const answer = answers.get(key) ?? ask(request);
      answers.set(key, answer);
      answer.catch(() => answers.delete(key));
      return answer;
    },
  };
}

/** The request's call, if that is a plain view of the newest block. No view of the contracts depends on its caller. */
function viewIn({ method, params }: Request): Waiting["call"] | undefined {
  if (method !== "eth_call") return undefined;
  const [{ to, data = "", from: _, ...rest }, ...others] = params as [Record<string, string>, ...unknown[]];
  const isPlain = Object.keys(rest).length === 0 && others.length === 1 && others[0] === "latest";
  return isPlain && to !== undefined && isReading(data) ? { to, data } : undefined;
}
