import type * as Released from "../../types/released/index.ts";
import { Refusal } from "./refusal.ts";

// Deployments of 0.10.0 and earlier. They are read with releasedAbi.json, the ABI of 0.10.0, which has every function,
// event and error of all releases before it. That file never changes.

/** The types of the released contracts. The build makes them from the ABI. */
export interface ReleasedHandles {
  authority: Released.Authority;
  registry: Released.Registry;
  telemetry: Released.Telemetry;
  leases: Released.Leases;
  facilities: Released.Facilities;
  gate: Released.Gate;
  valuation: Released.Valuation;
  computeIndex: Released.ComputeIndex;
  markets: Released.Markets;
  bonds: Released.Bonds;
  faults: Released.Faults;
  disputes: Released.Disputes;
  exchange: Released.Exchange;
  leverage: Released.Leverage;
  vault: Released.Vault;
  statements: Released.Statements;
  compute: Released.Compute;
  maintenance: Released.Maintenance;
  power: Released.Power;
  profiles: Released.Profiles;
  currencies: Released.Currencies;
  referenceRates: Released.ReferenceRates;
  facility: Released.Facility;
  classToken: Released.ClassToken;
  classPrice: Released.ClassPrice;
  lotFeed: Released.LotFeed;
  lotValue: Released.LotValue;
  rateModel: Released.RateModel;
}

interface Addresses {
  readonly vault?: string | undefined;
}

/** Whether a system is of 0.10.0 or earlier. Each of those has a vault, and no later one has. */
export function isOlderSystem(addresses: Addresses): boolean {
  return addresses.vault !== undefined;
}

/**
 * The one guard of older deployments: their contracts have known losses, so no new money may enter them. Whatever a
 * running deal needs, and every way out, must not call it.
 */
export function demandNewBusiness({ addresses }: { readonly addresses: Addresses }): void {
  if (isOlderSystem(addresses)) throw new Refusal("Deployment_NoNewBusiness", {});
}
