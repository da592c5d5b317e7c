import { toUtf8String } from "ethers";
import { LRUCache } from "lru-cache";

import { RetryLater } from "../base/retryLater.ts";
import { answerOr, type Contracts } from "../protocol/contracts.ts";
import { isBeforeRevision, isOlder, lacksWorkout } from "../older/marks.ts";
import type { CallProvider } from "../chain/contractCalls.ts";
import type { BlockRow } from "../chain/events.ts";

/** Facts about a token that no event has. They do not change. */
export interface TokenFacts {
  readonly symbol: string;
  readonly decimalCount: number;
}

/** Facts about settlement tokens and classes. The answers of the contracts are kept. */
export interface Tokens {
  factsOf(token: string, block: Pick<BlockRow, "hash">): Promise<TokenFacts>;
  /** Whether the classes of a facility accrue in whole days, as those of older deployments do. */
  accruesByDays(facility: string, block: Pick<BlockRow, "hash">): Promise<boolean>;
  /** Whether a facility runs on older contracts, whose rules are in server/older. */
  isOlder(facility: string, block: Pick<BlockRow, "hash">): Promise<boolean>;
  /** Whether a facility runs on contracts of version 0.4.0 or later. */
  hasWorkout(facility: string, block: Pick<BlockRow, "hash">): Promise<boolean>;
  /** Whether the system's contracts are later than 0.10.0. */
  hasAgentPowers(block: Pick<BlockRow, "hash">): boolean;
  /** Whether the system's contracts are from 0.9.0 or earlier. */
  isBeforeRevision(block: Pick<BlockRow, "hash">): Promise<boolean>;
}

const KEPT = 256;
/** A re-org may give the address of a new class token to another one, so a token is asked again after this time. */
const KEPT_MS = 3_600_000;

export function openTokens(
  contractsAfter: (
    block: Pick<BlockRow, "hash">,
  ) => Pick<Contracts, "classToken" | "facility" | "valuation" | "released">,
  provider: CallProvider,
  keptMs = KEPT_MS,
): Tokens {
  const known = new LRUCache<string, TokenFacts>({ max: KEPT, ttl: keptMs });
  const byDays = new Map<string, boolean>();
  const older = new Map<string, boolean>();
  const lacking = new Map<string, boolean>();
  let isOlderSystem: boolean | undefined;
  const readCode = async (address: string) => (await provider.send("eth_getCode", [address, "latest"])) as string;
  let hasAgentPowers: boolean | undefined;
  return {
    hasAgentPowers: (block) => (hasAgentPowers ??= contractsAfter(block).released === undefined),
    async isBeforeRevision(block) {
      return (isOlderSystem ??= await isBeforeRevision(contractsAfter(block), readCode));
    },
    async hasWorkout(address, block) {
      if (!lacking.has(address))
        lacking.set(address, await lacksWorkout("facility", contractsAfter(block).facility(address)));
      return !lacking.get(address)!;
    },
    async isOlder(address, block) {
      if (!older.has(address)) older.set(address, await isOlder("facility", contractsAfter(block).facility(address)));
      return older.get(address)!;
    },
    async factsOf(address, block) {
      const found = known.get(address);
      if (found !== undefined) return found;
      const token = contractsAfter(block).classToken(address);
      const [decimalCount, symbol] = await Promise.all([token.decimals(), token.symbol().catch(symbolOfBytes)]);
      const facts = { decimalCount: Number(decimalCount), symbol };
      known.set(address, facts);
      return facts;
    },
    async accruesByDays(address, block) {
      if (!byDays.has(address)) {
        // Facilities that accrue by the second have this function, and no state makes it fail.
        const answer = await answerOr(contractsAfter(block).facility(address).lettingRules(), undefined);
        byDays.set(address, answer === undefined);
      }
      return byDays.get(address)!;
    },
  };
}

/** Some tokens return their symbol as bytes32; others have none, and then it is empty. */
function symbolOfBytes(error: unknown): string {
  if (error instanceof RetryLater) throw error; // the token was not asked, so nothing may be kept
  const value = (error as { value?: unknown }).value;
  if (typeof value !== "string" || !/^0x[0-9a-f]{64}$/.test(value)) return "";
  try {
    return toUtf8String(value.replace(/(00)+$/, ""));
  } catch {
    return "";
  }
}
