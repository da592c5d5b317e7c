import { Type, type Static } from "typebox";

import { assetsOf, parseMarked, refuse, type Marked } from "../../server/model/dealFigures.ts";
import { DAY_SEC, HOUR_SEC } from "../../server/protocol/seconds.ts";
import { readNamed } from "../named.ts";

export const MARKET_SCENARIO = "spot-market";

// A run is February 2027: four whole weeks that are also one period of a lease.
export const FROM_AT = Date.UTC(2027, 1, 1) / 1000;
export const DAY_COUNT = 28;
export const DAY_HOUR_COUNT = DAY_SEC / HOUR_SEC;
export const HOUR_COUNT = DAY_COUNT * DAY_HOUR_COUNT;

/** The start of an hour of the run. */
export const timeOf = (hourIndex: number): number => FROM_AT + hourIndex * HOUR_SEC;

/** The most hours of maintenance that the market allows a series. */
const MAX_MAINTENANCE_HOURS = 72;

/** The most energy for a GPU-hour that the floor counts in a run: 1.5 × design power, until a day is metered. */
const MOST_GPU_HOUR_WH = 1050n;
/** Cents in a dollar × Wh in a MWh. */
const CENT_MWH_SCALE = 100n * 1_000_000n;

const strict = { additionalProperties: false };
const between = (minimum: number, maximum: number) => Type.Integer({ minimum, maximum });
const Price = Type.String({ pattern: "^\\d{1,3}(\\.\\d{1,6})?$", description: "dollars for a GPU-hour" });

const MarketScenarioSchema = Type.Object(
  {
    name: Type.String({ pattern: "^[a-z0-9][a-z0-9-]{0,40}$" }),
    about: Type.String(),
    /** The number of GPUs in each of the two lots. */
    gpuCount: between(8, 1024),
    leaseRate: Price,
    pricing: Type.Object(
      { start: Price, least: Price, cap: Price, targetBps: between(1, 9_999), stepBps: between(0, 500) },
      strict,
    ),
    centsPerMWh: between(0, 1_000_000),
    service: Type.Object(
      {
        availabilityBps: between(0, 10_000),
        flexibilityBps: between(0, 5_000),
        refundCapBps: between(10_000, 20_000),
        penaltyBps: between(0, 10_000),
      },
      strict,
    ),
    /**
     * The part of the lot that buyers want on average at the market's rent, how they answer to another price, and the
     * hours of each purchase.
     */
    demand: Type.Object(
      { loadBps: between(0, 100_000), elasticityBps: between(0, 500_000), hourCount: between(1, 168) },
      strict,
    ),
    /** Hours in which a part of both lots is not available, in the order of time. */
    incidents: Type.Array(
      Type.Object(
        {
          kind: Type.Enum(["outage", "curtailment", "maintenance"]),
          fromHour: between(0, HOUR_COUNT - 1),
          hourCount: between(1, HOUR_COUNT),
          lostBps: between(1, 10_000),
        },
        strict,
      ),
      { maxItems: 64 },
    ),
  },
  strict,
);

export type MarketScenario = Static<typeof MarketScenarioSchema>;

/** Reads the project's scenario of the market, or a user's file of the same form. */
export function readMarketScenario(name: string): Marked<MarketScenario> {
  return parseMarketScenario(...readNamed("scenarios", name, "scenario", [MARKET_SCENARIO]));
}

export function parseMarketScenario(file: string, json: unknown): Marked<MarketScenario> {
  if (typeof json === "object" && json !== null && "bidBps" in json)
    throw new Error(`${file} is a scenario of a deal; name the deal with --deal`);
  const marked = parseMarked(MarketScenarioSchema, file, json);
  const { pricing, leaseRate, incidents } = marked.content;
  if (assetsOf(leaseRate) === 0n) throw refuse(file, "/leaseRate", leaseRate, "must be above 0");
  if (assetsOf(pricing.least) === 0n) throw refuse(file, "/pricing/least", pricing.least, "must be above 0");
  if (assetsOf(pricing.start) < assetsOf(pricing.least) || assetsOf(pricing.start) > assetsOf(pricing.cap))
    throw refuse(
      file,
      "/pricing/start",
      pricing.start,
      `must be from least (${pricing.least}) to cap (${pricing.cap})`,
    );
  if (powerAssets(marked.content, MOST_GPU_HOUR_WH) >= assetsOf(pricing.cap))
    throw refuse(file, "/centsPerMWh", marked.content.centsPerMWh, "puts the floor above the cap, so nothing is sold");
  let freeHour = 0;
  for (const [index, { fromHour, hourCount }] of incidents.entries()) {
    if (fromHour < freeHour)
      throw refuse(file, `/incidents/${index}/fromHour`, fromHour, "must be after the incident before it");
    freeHour = fromHour + hourCount;
    if (freeHour > HOUR_COUNT)
      throw refuse(file, `/incidents/${index}/hourCount`, hourCount, `must end by hour ${HOUR_COUNT}`);
  }
  const { maintenanceCount, maintenanceSec } = maintenanceOf(marked.content);
  if (maintenanceCount * maintenanceSec > MAX_MAINTENANCE_HOURS * HOUR_SEC) {
    const rule = `the windows of maintenance × the longest of them must be at most ${MAX_MAINTENANCE_HOURS} hours`;
    throw refuse(file, "/incidents", incidents, rule);
  }
  return marked;
}

/** What the power of a GPU-hour costs. */
export function powerAssets({ centsPerMWh }: MarketScenario, gpuHourWh: bigint): bigint {
  return (gpuHourWh * BigInt(centsPerMWh) * assetsOf("1")) / CENT_MWH_SCALE;
}

/** The windows of maintenance, and the terms of a series that allow them. */
export function maintenanceOf({ incidents }: MarketScenario) {
  const windows = incidents.filter(({ kind }) => kind === "maintenance");
  const maintenanceSec = Math.max(0, ...windows.map(({ hourCount }) => hourCount)) * HOUR_SEC;
  return { windows, maintenanceCount: windows.length, maintenanceSec };
}
