import { parseExposition } from "../../../server/protocol/telemetry/exposition.ts";
import { scrapeOf, type Scrape } from "../../../server/protocol/telemetry/scrape.ts";

/** The boards in a text in which every row must be well-formed, as an agent reads its journal. */
export function parseScrape(text: string): Scrape {
  return scrapeOf(parseExposition(text));
}
