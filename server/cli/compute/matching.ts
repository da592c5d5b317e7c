import { toUtf8String } from "ethers";
import { Value } from "typebox/value";

import { apiAt } from "../../base/apiClient.ts";
import { Failure } from "../../base/failure.ts";
import { MatchSchema, type Match } from "../../protocol/api/compute/match.ts";
import { INTERCONNECTS } from "../../protocol/compute/names.ts";
import { rightOf } from "../../protocol/compute/rights.ts";
import { HOUR_SEC } from "../../protocol/units.ts";
import { modelNamed, seriesOf, type MarketContext } from "./context.ts";
import { priceIn, spanOf, type SpanOptions } from "./input.ts";

// Asks the API for the cheapest hours that meet a request. The API only chooses: what it chose is checked against the
// chain, and the prices are the chain's.

export interface MatchOptions extends SpanOptions {
  readonly api?: string;
  readonly model: string;
  readonly gpus: bigint;
  readonly price?: string;
  readonly countries?: string;
  readonly interconnect?: bigint;
  readonly evidence?: bigint;
  readonly efficiency?: bigint;
  readonly oneSite?: boolean;
  readonly unbroken?: boolean;
}

/** GPUs for some hours of a series. */
export interface Wanted {
  readonly seriesId: bigint;
  readonly fromAt: bigint;
  readonly untilAt: bigint;
  readonly gpuCount: bigint;
}

const MAX_HOUR_COUNT = 168n;

export async function matched(context: MarketContext, options: MatchOptions): Promise<Wanted[]> {
  const { api, gpus, price, interconnect, evidence, efficiency, oneSite, unbroken } = options;
  if (api === undefined)
    throw new Failure("Config_NoApi", "matching needs the address of a portal or an API; give it with --api");
  const span = spanOf(options, context.nowAt);
  if (span.hourCount > MAX_HOUR_COUNT)
    throw new Failure("Config_NoHours", `only the next ${MAX_HOUR_COUNT} hours are sold on the spot; bid for longer`);
  const modelId = modelNamed(context, options.model);
  const countries = options.countries?.toUpperCase().replaceAll(" ", "");
  const match = await asked(api, {
    model: modelId,
    gpuCount: gpus,
    hourCount: span.hourCount,
    fromAt: span.fromAt,
    countries,
    minInterconnect: interconnect === undefined ? undefined : INTERCONNECTS[Number(interconnect)],
    minEvidenceClass: evidence,
    maxPriceAssets: price === undefined ? undefined : priceIn("--price", price, context.asset),
    minGpuHoursPerMWh: efficiency,
    isOneSite: oneSite,
    isUnbroken: unbroken,
  });
  if (!match.isMatched)
    throw new Failure(
      "Compute_NoMatch",
      `nothing meets this request: ${match.seriesCount} series fit it, with ${match.mostGpuCount} GPUs free in the tightest hour; ask for less, or allow more`,
    );
  const wanted = match.purchases.map(({ seriesId, fromAt, untilAt, gpuCount }) => ({
    seriesId: BigInt(seriesId),
    fromAt: BigInt(fromAt),
    untilAt: BigInt(untilAt),
    gpuCount: BigInt(gpuCount),
  }));
  const fault = await faultOf(context, wanted, { ...options, ...span, modelId, countries: countries?.split(",") });
  if (fault !== undefined)
    throw new Failure("Compute_BadMatch", `the API's answer ${fault}, so it is not used; check --api and --deployment`);
  return wanted;
}

type Request = Omit<MatchOptions, "countries"> &
  ReturnType<typeof spanOf> & { readonly modelId: string; readonly countries: string[] | undefined };

/** How some purchases miss a request; undefined if they meet it. Efficiency is not checked. */
async function faultOf(
  context: MarketContext,
  wanted: readonly Wanted[],
  request: Request,
): Promise<string | undefined> {
  const { fromAt, untilAt, modelId, countries, interconnect = 0n, evidence = 0n } = request;
  const siteIds = new Set<bigint>();
  for (const one of wanted) {
    if (context.book.series.get(rightOf(one.seriesId).seriesKey)?.seriesId !== one.seriesId)
      return "has an unknown series";
    const { terms } = seriesOf(context, one.seriesId);
    if (terms.modelId !== modelId || terms.interconnect < interconnect || terms.minEvidenceClass < evidence)
      return "has GPUs of another grade";
    if (countries?.includes(toUtf8String(terms.country)) === false) return "has GPUs in another country";
    if (one.fromAt < fromAt || one.untilAt > untilAt) return "has other hours";
    if (request.unbroken === true && one.untilAt - one.fromAt !== untilAt - fromAt) return "changes GPUs on the way";
    if (request.oneSite === true) siteIds.add((await context.contracts.registry.lot(terms.lotId)).siteId);
  }
  if (siteIds.size > 1) return "has several sites";
  for (let at = fromAt; at < untilAt; at += HOUR_SEC) {
    const running = wanted.filter((one) => one.fromAt <= at && at < one.untilAt);
    if (running.reduce((sum, { gpuCount }) => sum + gpuCount, 0n) !== request.gpus) return "has another number of GPUs";
  }
  return undefined;
}

async function asked(api: string, fields: Record<string, string | bigint | boolean | undefined>): Promise<Match> {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(fields)) if (value !== undefined) query.set(name, String(value));
  // A newer API may tell more than this version knows.
  const match = Value.Clean(MatchSchema, await apiAt(api).request("GET", `v1/compute/match?${query.toString()}`));
  if (Value.Check(MatchSchema, match)) return match;
  throw new Failure("Compute_BadMatch", "the API's answer is not a match; check --api");
}
