import type { ComputeSources } from "../../../readmodel/compute/sources.ts";
import type { Api } from "../../http.ts";
import { allocationRoutes } from "./allocations.ts";
import { holdingRoutes } from "./holdings.ts";
import { incomeRoutes } from "./income.ts";
import { priceRoutes } from "./prices.ts";
import { seriesRoutes } from "./series.ts";

/** The compute market, and the income that it adds to rent. */
export function computeRoutes(app: Api, sources: ComputeSources): void {
  for (const add of [seriesRoutes, allocationRoutes, priceRoutes, holdingRoutes, incomeRoutes]) add(app, sources);
}
