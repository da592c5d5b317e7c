import { AuditStatements__factory } from "../../types/factories/audit/AuditStatements__factory.ts";
import { Bonds__factory } from "../../types/factories/bond/Bonds__factory.ts";
import { Disputes__factory } from "../../types/factories/bond/Disputes__factory.ts";
import { Faults__factory } from "../../types/factories/bond/Faults__factory.ts";
import { Gate__factory } from "../../types/factories/compliance/Gate__factory.ts";
import { ComputeMarket__factory } from "../../types/factories/compute/ComputeMarket__factory.ts";
import { Markets__factory } from "../../types/factories/credit/Markets__factory.ts";
import { ShareExchange__factory } from "../../types/factories/exchange/ShareExchange__factory.ts";
import { Facilities__factory } from "../../types/factories/facility/Facilities__factory.ts";
import { Authority__factory } from "../../types/factories/governance/Authority__factory.ts";
import { Leases__factory } from "../../types/factories/lease/Leases__factory.ts";
import { Maintenance__factory } from "../../types/factories/lease/Maintenance__factory.ts";
import { Power__factory } from "../../types/factories/power/Power.sol/Power__factory.ts";
import { Currencies__factory } from "../../types/factories/facility/Currencies.sol/Currencies__factory.ts";
import { ReferenceRates__factory } from "../../types/factories/facility/ReferenceRates__factory.ts";
import { Profiles__factory } from "../../types/factories/registry/Profiles__factory.ts";
import { Registry__factory } from "../../types/factories/registry/Registry__factory.ts";
import { Telemetry__factory } from "../../types/factories/telemetry/Telemetry__factory.ts";
import { ComputeIndex__factory } from "../../types/factories/valuation/ComputeIndex__factory.ts";
import { Valuation__factory } from "../../types/factories/valuation/Valuation__factory.ts";
import { Refusal } from "./refusal.ts";

/** The contracts that a deployment of an older version does not have. Their addresses and handles may be missing. */
const OPTIONAL_FACTORIES = {
  compute: ComputeMarket__factory,
  maintenance: Maintenance__factory,
  power: Power__factory,
  profiles: Profiles__factory,
  currencies: Currencies__factory,
  referenceRates: ReferenceRates__factory,
} as const;

/**
 * The table of the contracts that a system has exactly one of. Their addresses, interfaces and handles are derived from
 * it, and the read model follows their events. Add a new contract to the optional ones.
 */
export const SYSTEM_FACTORIES = {
  authority: Authority__factory,
  registry: Registry__factory,
  telemetry: Telemetry__factory,
  leases: Leases__factory,
  facilities: Facilities__factory,
  gate: Gate__factory,
  valuation: Valuation__factory,
  computeIndex: ComputeIndex__factory,
  markets: Markets__factory,
  bonds: Bonds__factory,
  faults: Faults__factory,
  disputes: Disputes__factory,
  exchange: ShareExchange__factory,
  statements: AuditStatements__factory,
  ...OPTIONAL_FACTORIES,
} as const;

/** The contracts that only a deployment of an older version has. */
const RETIRED_CONTRACTS = ["leverage", "vault"] as const;
export type RetiredContract = (typeof RETIRED_CONTRACTS)[number];

export type SystemContract = keyof typeof SYSTEM_FACTORIES | RetiredContract;
export const SYSTEM_CONTRACTS = [...Object.keys(SYSTEM_FACTORIES), ...RETIRED_CONTRACTS] as SystemContract[];

export type OptionalContract = keyof typeof OPTIONAL_FACTORIES | RetiredContract;
export type RequiredContract = Exclude<SystemContract, OptionalContract>;

export function isOptional(name: SystemContract): name is OptionalContract {
  return name in OPTIONAL_FACTORIES || !(name in SYSTEM_FACTORIES);
}

/** The contracts that a deployment has, each with its address. */
export function deployedContracts(addresses: Partial<Record<SystemContract, string>>): [SystemContract, string][] {
  return SYSTEM_CONTRACTS.flatMap((name) => (addresses[name] === undefined ? [] : [[name, addresses[name]]]));
}

/** The handle or the address of an optional contract. Refuses if the deployment does not have the contract. */
export function demandContract<All extends Partial<Record<Name, unknown>>, Name extends OptionalContract>(
  all: All,
  name: Name,
): NonNullable<All[Name]> {
  const one = all[name];
  if (one !== undefined && one !== null) return one;
  throw new Refusal("Deployment_NoContract", {
    contract: name,
    remedy: "an older version made this deployment; use one that this version made",
  });
}
