import type { Log } from "ethers";

/** The topic of `Transfer(address,address,uint256)`. */
const TRANSFER = "0xddf252ad1be2c89b69c2b068fc378daa952ba7f163c4a11628f55a4df523b3ef";

/** What an account gained of each ERC-20 token in these logs, in base units. Losses are below zero, and come first. */
export function movesOf(account: string, logs: readonly Pick<Log, "address" | "topics" | "data">[]) {
  const gains = new Map<string, bigint>();
  const isOwn = (topic: string) => BigInt(BigInt(topic) === BigInt(account));
  for (const { address, topics, data } of logs) {
    // ERC-721's event has the same topic, but no data.
    if (topics[0] !== TRANSFER || topics.length !== 3 || data.length !== 66) continue;
    gains.set(address, (gains.get(address) ?? 0n) + BigInt(data) * (isOwn(topics[2]!) - isOwn(topics[1]!)));
  }
  const moves = [...gains].map(([token, units]) => ({ token, units }));
  return [...moves.filter(({ units }) => units < 0n), ...moves.filter(({ units }) => units > 0n)];
}
