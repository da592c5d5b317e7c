import { bytesOf, type Hex } from "../protocol/bytes.ts";
import { keccak256 } from "../protocol/keccak.ts";

// The Bloom filter in a block's header (Yellow Paper, 4.4.3): 2048 bits, of which each address and each topic of the
// block's logs sets three. It shows for certain that a block has no log of a contract, but not that it has one.

/** Which logs are wanted: any of the addresses, and at each place any of the topics. */
export interface LogFilter {
  readonly address?: string | readonly string[];
  readonly topics?: readonly (string | readonly string[] | null)[];
}

const BITS = 2_048;
/** With this many bits set, one of thirty addresses matches by chance in one block of twenty. */
const INFORMATIVE_BITS = BITS / 8;

function has(bloom: Uint8Array, item: string): boolean {
  const hash = keccak256(bytesOf(item.toLowerCase()));
  return [0, 2, 4].every((at) => {
    const bit = ((hash[at]! << 8) | hash[at + 1]!) % BITS;
    return (bloom[bloom.length - 1 - (bit >> 3)]! & (1 << (bit & 7))) !== 0;
  });
}

/** Whether a block with this filter in its header may have such logs. */
export function mayHold(logsBloom: Hex, { address, topics = [] }: LogFilter): boolean {
  const bloom = bytesOf(logsBloom);
  const hasAny = (items: string | readonly string[]) => [items].flat().some((item) => has(bloom, item));
  if (address !== undefined && !hasAny(address)) return false;
  return topics.every((topic) => topic === null || hasAny(topic));
}

/** Whether so few bits are set that a match is unlikely to be chance. */
export function isInformative(logsBloom: Hex): boolean {
  let count = 0;
  for (let byte of bytesOf(logsBloom)) for (; byte > 0; byte &= byte - 1) count += 1;
  return count > 0 && count <= INFORMATIVE_BITS;
}

/** Whether a log is one of those that are wanted. */
export function isWanted(log: { readonly address: string; readonly topics: readonly string[] }, filter: LogFilter) {
  const isAmong = (items: string | readonly string[], item: string | undefined) =>
    [items].flat().some((one) => one.toLowerCase() === item?.toLowerCase());
  if (filter.address !== undefined && !isAmong(filter.address, log.address)) return false;
  return (filter.topics ?? []).every((topic, place) => topic === null || isAmong(topic, log.topics[place]));
}
