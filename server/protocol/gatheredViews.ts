import { runCalls } from "./callRunner.ts";
import { isReading } from "./views.ts";

// Sends the views that are called together as one call. A list of 350 lots then costs a few requests, and not hundreds.

/** Sends the parameters of `eth_call` to a node. */
export type EthCall = (params: unknown[]) => Promise<unknown>;

export interface Gathering {
  /** Fewer views than this are sent as they are. */
  readonly leastCount: number;
  /** Runs the function once the calls of this moment have arrived. */
  soon(send: () => void): void;
}

interface View {
  readonly call: { readonly to: string; readonly data: string };
  readonly block: string;
}

interface Waiting extends View {
  /** Takes the call's result, or null if the call has to be sent by itself. */
  readonly settle: (result: string | null) => void;
}

const TOGETHER_COUNT = 50;
/** A node that has failed at a group gets none for this time. It may take no state override, or may have been away. */
const REST_MS = 600_000;
/** Returns the gas that is left: mstore(0, gas) return(0, 32). */
const GAUGE = { to: "0x00000000000000000000000000000000000f0ca6", data: "0x" };
const OVERRIDES = { [GAUGE.to]: { code: "0x5a60005260206000f3" } };

/** An `eth_call` that gathers plain views. At a node that takes no state override, each is sent by itself. */
export function gatheredViews(ethCall: EthCall, gathering: Gathering): EthCall {
  let waiting: Waiting[] = [];
  let restsUntilMs = 0;

  const together = async (group: readonly Waiting[], block: string): Promise<(string | null)[]> => {
    if (group.length < gathering.leastCount) return [];
    const calls = [GAUGE, ...group.map(({ call }) => call), GAUGE];
    const run = { block, isStatic: true, overrides: OVERRIDES };
    const results = (await runCalls(ethCall, calls, run).catch(() => undefined)) ?? [];
    // The calls share their gas, and a view that catches errors could answer wrongly for lack of it.
    const isSound = Number(results.at(-1)) > Number(results[0]) / 2;
    restsUntilMs = isSound ? 0 : Date.now() + REST_MS;
    return isSound ? results.slice(1) : [];
  };

  const sendWaiting = () => {
    const byBlock = new Map<string, Waiting[][]>();
    for (const one of waiting) {
      const groups = byBlock.get(one.block) ?? [[]];
      if (groups.at(-1)!.length === TOGETHER_COUNT) groups.push([]);
      groups.at(-1)!.push(one);
      byBlock.set(one.block, groups);
    }
    waiting = [];
    for (const [block, groups] of byBlock)
      for (const group of groups)
        void together(group, block).then((results) => group.forEach(({ settle }, at) => settle(results[at] ?? null)));
  };

  return async (params) => {
    const view = viewIn(params);
    if (view === undefined || Date.now() < restsUntilMs) return await ethCall(params);
    if (waiting.length === 0) gathering.soon(sendWaiting);
    const result = await new Promise<string | null>((settle) => waiting.push({ ...view, settle }));
    return result ?? (await ethCall(params));
  };
}

/** The call, if it is a plain view at the newest block or at a number. No view of the contracts depends on its caller. */
function viewIn(params: unknown[]): View | undefined {
  const [{ to, data = "", from: _, ...rest }, block, ...others] = params as [Record<string, string>, ...unknown[]];
  const isPlain = Object.keys(rest).length === 0 && others.length === 0;
  const isAtBlock = typeof block === "string" && /^(latest|0x[0-9a-f]{1,16})$/.test(block);
  return isPlain && isAtBlock && to !== undefined && isReading(data) ? { call: { to, data }, block } : undefined;
}
