import type { PastScrape } from "../server/local.ts";
import { HOUR_SEC } from "../server/protocol/seconds.ts";
import type { Exporter } from "./exporter.ts";

/** The time between two scrapes of a simulated host. */
export const SCRAPE_SEC = HOUR_SEC / 2;

/**
 * A host's scrapes in the hours between two times, hour by hour. Hours up to its newest reading are left out. Without a
 * reading of the hour before, the host is also scraped at the start of the first hour.
 */
export function scrapesByHour(host: Exporter, signedEpoch: bigint, fromAt: number, untilAt: number): PastScrape[][] {
  const signedUntilAt = (Number(signedEpoch) + 1) * HOUR_SEC;
  const hours: PastScrape[][] = [];
  let atSec = Math.max(fromAt, signedUntilAt + SCRAPE_SEC);
  for (let endAt = Math.max(fromAt, signedUntilAt) + HOUR_SEC; endAt <= untilAt; endAt += HOUR_SEC) {
    const scrapes: PastScrape[] = [];
    for (; atSec <= endAt; atSec += SCRAPE_SEC) {
      const text = host.scrape(atSec);
      if (text !== undefined) scrapes.push({ atSec, text, wallEnergyMJ: host.wallEnergyMJ?.(atSec) });
    }
    hours.push(scrapes);
  }
  return hours;
}
