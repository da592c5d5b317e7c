import { pagesOf } from "../base/pages.ts";
import type { LogFilter } from "./logsBloom.ts";

/** By default, Geth refuses a log filter with more addresses than this, or with more topics at one position. */
export const MAX_FILTER_COUNT = 1_000;

/** Reads the logs of a filter in as many requests as its lists need, and returns them in the chain's order. */
export async function readInParts<Log extends { blockNumber: string; logIndex: string }>(
  filter: LogFilter,
  read: (part: LogFilter) => Promise<Log[]>,
): Promise<Log[]> {
  const lists = [filter.address, ...(filter.topics ?? [])];
  const place = lists.findIndex((list) => Array.isArray(list) && list.length > MAX_FILTER_COUNT);
  if (place < 0) return await read(filter);
  const items = new Set((lists[place] as string[]).map((item) => item.toLowerCase()));
  const found: Log[][] = [];
  for (const page of pagesOf([...items], MAX_FILTER_COUNT)) {
    const part = place === 0 ? { address: page } : { topics: filter.topics!.with(place - 1, page) };
    found.push(await readInParts({ ...filter, ...part }, read));
  }
  return found
    .flat()
    .sort((a, b) => Number(a.blockNumber) - Number(b.blockNumber) || Number(a.logIndex) - Number(b.logIndex));
}
