import type { Api } from "../http.ts";
import type { CapitalSources } from "../../readmodel/capital.ts";
import { accessRoutes } from "./access.ts";
import { credentialRoutes } from "./credentials.ts";
import { draftRoutes } from "./drafts.ts";
import { exchangeRoutes } from "./exchange.ts";
import { marketRoutes } from "./markets.ts";
import { operatorRoutes } from "./operators.ts";
import { registryRoutes } from "./registry.ts";
import { vaultRoutes } from "./vault.ts";

/** Markets, exchange, vault, registry, access and lease drafts. */
export function capitalRoutes(app: Api, capital: CapitalSources): void {
  for (const add of [
    marketRoutes,
    exchangeRoutes,
    vaultRoutes,
    registryRoutes,
    accessRoutes,
    credentialRoutes,
    draftRoutes,
  ]) {
    add(app, capital);
  }
  operatorRoutes(app, capital);
}
