import { toBeHex } from "ethers";

import { PAGE_COUNT } from "../protocol/pages.ts";

// Anyone can add sites, hosts and lots to the registry, so its lists have no bound.

/** Nodes refuse a search that names more than 1,000 values of a topic. */
const MOST_TOPIC_COUNT = 500;

/** The ids from `count` down to 1, in pages, for a caller that may end early. */
export function* pagesDownFrom(count: bigint): Generator<bigint[]> {
  for (let topId = Number(count); topId > 0; topId -= PAGE_COUNT)
    yield Array.from({ length: Math.min(topId, PAGE_COUNT) }, (_, place) => BigInt(topId - place));
}

/** The topic of a search for the events of some ids. If they are too many, it matches all ids. */
export function topicOfIds(ids: ReadonlySet<bigint>): string[] | null {
  return ids.size > MOST_TOPIC_COUNT ? null : [...ids].map((id) => toBeHex(id, 32));
}
