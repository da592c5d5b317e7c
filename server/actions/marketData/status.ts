import { id } from "ethers";

import type { PublisherListedEvent } from "../../../types/valuation/ComputeIndex.ts";
import { indexStaleAt, isIndexLive } from "../../protocol/financing/referenceDay.ts";
import { MissingHistory } from "../../protocol/history.ts";
import type { LeaseDraft } from "../../protocol/leasing/drafts.ts";
import { PAGE_COUNT } from "../../protocol/pages.ts";
import { hintedEvents } from "../../protocol/searches.ts";
import { DAY_SEC } from "../../protocol/units.ts";
import { NO_LIVE_INDEX } from "../../wording/indexWords.ts";
import { chainTimeAt } from "../action.ts";
import type { Text } from "../figures.ts";
import { modelNames, type EventSource } from "../operator/events.ts";
import { limitsOf } from "./fixing.ts";

/** The publishers of the GPU price index, and for each model its newest rate and whether values follow it. */
export async function indexStatusOf(chain: EventSource) {
  const { computeIndex, valuation } = chain.contracts;
  const nowAt = Number(await chainTimeAt(chain));
  const models = [];
  for (const model of await modelNames(chain)) {
    const [{ dayAt, newestWad }, { referenceWad }, isLive] = await Promise.all([
      computeIndex.newest(id(model)),
      valuation.curve(id(model)),
      isIndexLive(chain.contracts, id(model), nowAt),
    ]);
    models.push({
      model,
      dayAt: newestWad === 0n ? null : dayAt,
      rateWad: newestWad === 0n ? null : newestWad,
      isLive,
      referenceWad: referenceWad === 0n ? null : referenceWad,
      staleAt: referenceWad === 0n ? null : BigInt(indexStaleAt(Number(dayAt))),
    });
  }
  return { publishers: await publishersOf(chain), neededCount: (await limitsOf(computeIndex)).neededCount, models };
}

async function publishersOf(chain: EventSource): Promise<string[]> {
  const { computeIndex } = chain.contracts;
  const events = await hintedEvents(chain, computeIndex, computeIndex.filters.PublisherListed(), async (found, at) => {
    const listed = listedIn(found);
    const areListed = await Promise.all(listed.map((publisher) => computeIndex.isPublisher(publisher, at)));
    return !areListed.includes(false) && BigInt(listed.length) === (await computeIndex.publisherCount(at));
  });
  return listedIn(events);
}

function listedIn(events: readonly PublisherListedEvent.Log[]): string[] {
  const publishers = new Set<string>();
  for (const { args } of events)
    if (args.isListed) publishers.add(args.publisher);
    else publishers.delete(args.publisher);
  return [...publishers];
}

/** The newest day whose rate is the reference of a model's present curve; 0 if the curve follows no index. */
export async function referenceDayIn({ contracts }: EventSource, modelId: string): Promise<number> {
  const { computeIndex, valuation } = contracts;
  const [{ referenceWad }, { dayAt }] = await Promise.all([valuation.curve(modelId), computeIndex.newest(modelId)]);
  if (referenceWad === 0n) return 0;
  for (let topAt = dayAt; topAt > 0n; topAt -= BigInt(PAGE_COUNT) * DAY_SEC) {
    const daysAt = Array.from({ length: PAGE_COUNT }, (_, place) => topAt - BigInt(place) * DAY_SEC).filter(
      (at) => at > 0n,
    );
    const ratesWad = await Promise.all(daysAt.map((at) => computeIndex.rateWad(modelId, at)));
    if (ratesWad.includes(referenceWad)) return Number(daysAt[ratesWad.indexOf(referenceWad)]);
  }
  throw new MissingHistory("it shows no day with the rate that the curve refers to");
}

/** A warning if a lease's rent follows an index that is not being published. */
export async function indexWarnings(chain: EventSource, { pricing, lotId }: LeaseDraft["terms"]): Promise<Text[]> {
  if (pricing !== "IndexLinked") return [];
  const { modelId } = await chain.contracts.registry.lot(lotId);
  return (await isIndexLive(chain.contracts, modelId, Number(await chainTimeAt(chain)))) ? [] : [NO_LIVE_INDEX];
}
