import { concat, dataLength, id, zeroPadValue, type JsonRpcApiProvider, type Provider } from "ethers";

import { runCalls } from "../../protocol/callRunner.ts";
import { isContractFailure } from "../../protocol/nodeError.ts";

// What the issuer of a stablecoin has switched on: a pause, a blocklist or a fee. ERC-20 has no views for these, so
// those of the large issuers are tried.

/** An account's part in a transfer. The spender is the contract that uses an allowance. */
export type TransferRole = "sender" | "spender" | "recipient";

/** A field is undefined if the token has no view for it that is known here. That means unknown, not "no". */
export interface TokenStatus {
  readonly isPaused: boolean | undefined;
  /** Those of the given accounts that are on the token's blocklist, as they were given. */
  readonly blocklisted: readonly string[] | undefined;
  /** The roles in which the token refuses a blocklisted account. Empty if the blocklist is unknown. */
  readonly refusedRoles: readonly TransferRole[];
  /** The fee that the token keeps of each transfer. */
  readonly feeBps: bigint | undefined;
}

/** With `send`, all views are read in one request. Without it, they are read at the block that `call` uses. */
export type TokenReader = Pick<Provider, "call"> & Partial<Pick<JsonRpcApiProvider, "send">>;

const EVERY_ROLE = ["sender", "spender", "recipient"] as const;
const selectorOf = (signature: string) => id(signature).slice(0, 10);

const BLOCKLISTS: readonly { readonly selector: string; readonly roles: readonly TransferRole[] }[] = [
  { selector: selectorOf("isBlacklisted(address)"), roles: EVERY_ROLE }, // Circle: USDC, EURC
  { selector: selectorOf("isBlackListed(address)"), roles: ["sender"] }, // Tether on Ethereum
  { selector: selectorOf("isBlocked(address)"), roles: ["sender", "spender"] }, // Tether on other chains, USDT0
  { selector: selectorOf("isFrozen(address)"), roles: EVERY_ROLE }, // Paxos: PYUSD, USDG
  { selector: selectorOf("frozen(address)"), roles: EVERY_ROLE }, // USD1
];
/** The last two are Tether's on Ethereum. Its fee is the rate up to the maximum, so it needs both. */
const SWITCHES = ["paused()", "basisPointsRate()", "maximumFee()"].map(selectorOf);

/** Whether a token is paused or takes a fee, and which of the accounts it blocklists. A node's own error is thrown. */
export async function readTokenStatus(
  reader: TokenReader,
  token: string,
  accounts: readonly string[],
): Promise<TokenStatus> {
  const listCall = (selector: string, account: string) => concat([selector, zeroPadValue(account, 32)]);
  const listCalls = BLOCKLISTS.flatMap(({ selector }) => accounts.map((account) => listCall(selector, account)));
  const wordOf = await openViews(reader, token, [...SWITCHES, ...listCalls]);
  // Any address shows which blocklist the token has.
  const probes = BLOCKLISTS.map(({ selector }) => listCall(selector, accounts[0] ?? token));
  const [paused, rateBps, maxFee, ...probed] = await Promise.all([...SWITCHES, ...probes].map(wordOf));
  const list = BLOCKLISTS.find((_, index) => flagOf(probed[index]) !== undefined);
  const flags = list && (await Promise.all(accounts.map((account) => wordOf(listCall(list.selector, account)))));
  const isKnown = flags?.every((flag) => flagOf(flag) !== undefined) === true;
  return {
    isPaused: flagOf(paused),
    blocklisted: isKnown ? accounts.filter((_, index) => flags[index] === 1n) : undefined,
    refusedRoles: isKnown ? list!.roles : [],
    feeBps: maxFee === 0n ? 0n : rateBps,
  };
}

function flagOf(word: bigint | undefined): boolean | undefined {
  return word === undefined || word > 1n ? undefined : word === 1n;
}

/** Reads the `expected` views in one call if the node allows it. Any other view is read once, when it is needed. */
async function openViews(reader: TokenReader, to: string, expected: readonly string[]) {
  const together = await runCalls(
    (params) => reader.send?.("eth_call", params) ?? Promise.resolve("0x"),
    expected.map((data) => ({ to, data })),
    { block: "latest", isStatic: true, overrides: {} },
  );
  const answers = new Map(together?.map((answer, index) => [expected[index]!, Promise.resolve(answer)]));
  const read = (data: string) =>
    reader.call({ to, data }).catch((error: unknown) => {
      if (isContractFailure(error)) return null;
      throw error;
    });
  return async (data: string): Promise<bigint | undefined> => {
    if (!answers.has(data)) answers.set(data, read(data));
    const answer = await answers.get(data)!;
    return answer !== null && dataLength(answer) === 32 ? BigInt(answer) : undefined;
  };
}
