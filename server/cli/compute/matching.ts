import { id as hashOf, isHexString, toUtf8String } from "ethers";
import { Type, type Static } from "typebox";
import { Value } from "typebox/value";

import type { ActionContext, Field, Input, PortalApi } from "../../actions/action.ts";
import { bookOf, factsOf, seriesOf } from "../../actions/compute/book.ts";
import { quoted, type Purchase } from "../../actions/compute/buying.ts";
import { GPUS, LIMIT, percentIn, placeField, SPAN, spanOf } from "../../actions/compute/fields.ts";
import { addressField, optional, switchField } from "../../actions/fields.ts";
import { countField } from "../../actions/quantities.ts";
import { Failure } from "../../base/failure.ts";
import { MatchSchema } from "../../schemas/compute/match.ts";
import type { LotRecord } from "../../schemas/compute/series.ts";
import { seriesName, type Series } from "../../protocol/compute/book.ts";
import { machineIn } from "../../protocol/compute/machine.ts";
import { INTERCONNECTS } from "../../protocol/compute/names.ts";
import { rightOf } from "../../protocol/compute/rights.ts";
import { AHEAD_HOUR_COUNT } from "../../protocol/compute/sale.ts";
import { bastionIn } from "../../protocol/compute/ssh.ts";
import { printable } from "../../protocol/printable.ts";
import { BPS, HOUR_SEC } from "../../protocol/units.ts";
import { countryCodesOf } from "../../wording/countries.ts";
import { badValue } from "../../wording/typed.ts";

// Asks the API for the cheapest hours that meet a request. The API only chooses: what it chose is checked against the
// chain, and the prices are the chain's.

/** The id of a model, from its id, its name, or a part of the name that no other model has. */
export const MODEL: Field<string> = {
  kind: "name",
  label: { en: "GPU model", ja: "GPUモデル" },
  about: "model of the GPUs; a part of its name is enough",
  async read(text, context) {
    const { models } = await bookOf(context);
    const exact = isHexString(text, 32) ? text.toLowerCase() : hashOf(text);
    if (models.has(exact)) return exact;
    const found = [...models].filter(([, name]) => name.toLowerCase().includes(text.toLowerCase()));
    if (found.length === 1) return found[0]![0];
    const names = (found.length === 0 ? [...models] : found).map(([, name]) => `"${name}"`).join(", ");
    const shown = printable(text).slice(0, 80);
    throw new Failure("Compute_UnknownModel", `"${shown}" does not name one model; choose from ${names}`);
  },
};

export const CONDITIONS = {
  countries: optional({
    kind: "codes",
    label: { en: "Countries", ja: "国" },
    about: "countries in which the GPUs may be, such as US,CA",
    read(text) {
      const codes = countryCodesOf(text);
      if (codes !== undefined) return codes.join(",");
      throw badValue(
        text,
        "Give names or codes of countries, such as US,CA.",
        "US,CAのように国名か国コードを入力してください。",
      );
    },
  }),
  interconnect: optional(
    placeField(
      { en: "Interconnect", ja: "インターコネクト" },
      INTERCONNECTS,
      `slowest network: ${INTERCONNECTS.join(", ")}`,
    ),
  ),
  evidence: optional(
    countField({ en: "Evidence class", ja: "検証レベル" }, "lowest evidence class, 1 to 4", 1, 4, "class"),
  ),
  efficiency: optional(
    countField(
      { en: "Available GPU-hours per MWh", ja: "MWhあたり利用可能GPU時間" },
      "fewest available GPU-hours for a MWh of site energy, whatever their load",
      1,
      1e6,
    ),
  ),
  oneSite: switchField({ en: "One site", ja: "同じ拠点" }, "all GPUs are at one site"),
  unbroken: switchField({ en: "The same GPUs", ja: "同じGPU" }, "each GPU is the same for all hours"),
  availability: optional<bigint>({
    kind: "percent",
    label: { en: "Measured availability", ja: "実測稼働率" },
    about: "least availability of a lot, as measured over 7 and over 28 days",
    read: (text) => percentIn(text, 0n, BPS),
  }),
  silent: switchField({ en: "Silent lots", ja: "報告のないロット" }, "also lots that send no readings"),
  hosted: switchField({ en: "With a bastion", ja: "踏み台あり" }, "only series that let you in through a bastion"),
};

export const REQUEST = { model: MODEL, ...SPAN, gpus: GPUS, price: optional(LIMIT), ...CONDITIONS };

export const MATCH = {
  ...REQUEST,
  buyer: optional(addressField({ en: "Buyer", ja: "GPU利用者" }, "also series whose list of buyers has this account")),
};

/** What the command reads of an answer. */
const AnswerSchema = Type.Object({
  ...Type.Pick(MatchSchema, ["isMatched", "seriesCount", "mostGpuCount", "silentSeriesCount", "hostGpuCounts"])
    .properties,
  purchases: Type.Array(
    Type.Object(
      Type.Pick(MatchSchema.properties.purchases.items, ["seriesId", "fromAt", "untilAt", "gpuCount", "lotRecord"])
        .properties,
    ),
  ),
});

type Answer = Static<typeof AnswerSchema>;
type Request = Input<typeof REQUEST>;
type Wanted = Omit<Purchase, "series"> & { readonly seriesId: bigint };

/** What `match` shows: the purchases at the chain's prices, and how their lots have delivered. */
export async function shownMatch(context: ActionContext, { buyer, ...request }: Input<typeof MATCH>): Promise<object> {
  const purchases = await matched(context, request, buyer);
  const lots = new Map(purchases.map(({ series, lotRecord }) => [series.lotId, lotRecord]));
  const [shown, market] = await Promise.all([quoted(context, purchases), bookOf(context)]);
  return {
    ...shown,
    purchases: shown.purchases.map((one, at) => ({
      ...one,
      lotId: purchases[at]!.series.lotId,
      hasBastion: hasBastion(seriesOf(market, one.seriesId)),
    })),
    lots: [...lots].flatMap(([lotId, record]) => recordRow(lotId, record)),
    machines: machineRows(purchases.map(({ series }) => seriesOf(market, series.seriesId))),
  };
}

/** What the sellers of these series state about their hosts. */
export function machineRows(all: readonly Series[]): object[] {
  return [...new Set(all)].flatMap(({ seriesId, hosting }) =>
    hosting === undefined ? [] : [{ series: seriesName(seriesId), ...machineIn(hosting.bastion.hostKey) }],
  );
}

function recordRow(lotId: string, { isSilent, week, fourWeeks, complaintCount, burnedAssets }: LotRecord) {
  return {
    lotId,
    isSilent,
    weekAvailabilityBps: week.availabilityBps,
    fourWeekAvailabilityBps: fourWeeks.availabilityBps,
    measuredHourCount: fourWeeks.hourCount,
    complaintCount,
    burnedAssets,
  };
}

/** The purchases that the API finds for a request. */
export async function matched(
  context: ActionContext,
  request: Request,
  buyer = context.account,
): Promise<(Purchase & { readonly lotRecord: LotRecord })[]> {
  const { model, gpus, price, interconnect, evidence, efficiency, oneSite, unbroken } = request;
  if (context.api === undefined)
    throw new Failure("Config_NoApi", "matching needs the address of a portal or an API; give it with --api");
  const span = await spanOf(context, request);
  const hourCount = (span.untilAt - span.fromAt) / HOUR_SEC;
  if (hourCount > AHEAD_HOUR_COUNT)
    throw new Failure("Config_NoHours", `only the next ${AHEAD_HOUR_COUNT} hours are sold on the spot; bid for longer`);
  const { countries } = request;
  const market = await bookOf(context);
  const isListed = [...market.book.series.values()].some(({ hosting }) => hosting?.buyers?.has(buyer) === true);
  const match = await asked(context.api, {
    model,
    gpuCount: gpus,
    hourCount,
    fromAt: span.fromAt,
    countries,
    minInterconnect: interconnect === undefined ? undefined : INTERCONNECTS[Number(interconnect)],
    minEvidenceClass: evidence,
    maxPriceAssets: price,
    minGpuHoursPerMWh: efficiency,
    isOneSite: oneSite,
    isUnbroken: unbroken,
    minAvailabilityBps: request.availability,
    allowsSilent: request.silent,
    isHosted: request.hosted,
    buyer: isListed ? buyer : undefined,
  });
  if (!match.isMatched)
    throw new Failure(
      "Compute_NoMatch",
      `nothing meets this request: ${lackOf(match)}; change the hours, the price or the other conditions`,
    );
  const wanted = match.purchases.map(({ seriesId, fromAt, untilAt, gpuCount, lotRecord }) => ({
    lotRecord,
    seriesId: BigInt(seriesId),
    fromAt: BigInt(fromAt),
    untilAt: BigInt(untilAt),
    gpuCount: BigInt(gpuCount),
  }));
  const fault = await faultOf(context, wanted, { ...request, ...span });
  if (fault !== undefined)
    throw new Failure("Compute_BadMatch", `the API's answer ${fault}, so it is not used; check --api and --deployment`);
  return wanted.map(({ seriesId, ...hours }) => ({
    ...hours,
    series: factsOf(market, seriesOf(market, seriesId)),
    maxPriceAssets: price,
  }));
}

function hasBastion({ hosting }: Series): boolean {
  return hosting !== undefined && bastionIn(hosting.bastion.endpoint, hosting.bastion.hostKey) !== undefined;
}

function lackOf({ seriesCount, mostGpuCount, silentSeriesCount: silentCount, hostGpuCounts: sizes }: Answer) {
  return [
    `${seriesCount} series fit it, with ${mostGpuCount} GPUs free in the tightest hour; ask for less, or allow more`,
    ...(sizes.length > 0 ? [`series with a bastion sell whole hosts of ${sizes.join(" or ")} GPUs`] : []),
    ...(silentCount > 0 ? [`--silent adds ${silentCount} series of lots that send no readings`] : []),
  ].join("; ");
}

/** How some purchases miss a request; undefined if they meet it. Energy and the lots' records are not checked. */
async function faultOf(
  context: ActionContext,
  wanted: readonly Wanted[],
  request: Request & Pick<Wanted, "fromAt" | "untilAt">,
): Promise<string | undefined> {
  const { fromAt, untilAt, model: modelId, interconnect = 0n, evidence = 0n } = request;
  const countries = request.countries?.split(",");
  const { book } = await bookOf(context);
  const siteIds = new Set<bigint>();
  for (const one of wanted) {
    const series = book.series.get(rightOf(one.seriesId).seriesKey);
    if (series?.seriesId !== one.seriesId) return "has an unknown series";
    const { terms } = series;
    if (terms.modelId !== modelId || terms.interconnect < interconnect || terms.minEvidenceClass < evidence)
      return "has GPUs of another grade";
    if (countries?.includes(toUtf8String(terms.country)) === false) return "has GPUs in another country";
    if (request.hosted === true && !hasBastion(series)) return "has GPUs without a bastion";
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

async function asked(api: PortalApi, fields: Record<string, string | bigint | boolean | undefined>): Promise<Answer> {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(fields)) if (value !== undefined) query.set(name, String(value));
  const match = Value.Clean(AnswerSchema, await api.request("GET", `v1/compute/match?${query.toString()}`));
  if (Value.Check(AnswerSchema, match)) return match;
  throw new Failure("Compute_BadMatch", "the API's answer is not a match; check --api");
}
