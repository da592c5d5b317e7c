import { InvalidArgumentError } from "commander";
import { Check } from "typebox/value";

import { Failure } from "../../base/failure.ts";
import { connectFirst } from "../../chain/provider.ts";
import { energyMonthOf } from "../../model/energy/comparison.ts";
import { contractsAt } from "../../protocol/contracts.ts";
import { Month } from "../../protocol/schemaTypes.ts";
import type { EnergyMonth } from "../../schemas/energy.ts";
import type { PublishedProspectus } from "../../schemas/prospectus.ts";
import { energySections } from "../../wording/energyLines.ts";
import { prospectusDigest } from "../../wording/papers/prospectus.ts";
import { readDeployment, type PlaceOptions } from "../commandContext.ts";
import { isSignedBy } from "../../protocol/signedBy.ts";
import type { VerbResult } from "../verb.ts";
import { chainFactsOf } from "./energyFacts.ts";
import { facilityNamed, openApi } from "./portalApi.ts";

// `rackbond auditor energy`: recomputes a month of budget and meters from the chain and the signed prospectus.

export interface EnergyOptions extends PlaceOptions {
  readonly api: string;
  readonly facility?: string;
  readonly month?: string;
}

export function monthIn(text: string): string {
  if (!Check(Month, text)) throw new InvalidArgumentError("name a month as 2026-01");
  return text;
}

export async function checkEnergy(options: EnergyOptions): Promise<VerbResult> {
  const deployment = readDeployment(options.deployment);
  const api = openApi(options);
  const { address, name } = await facilityNamed(api, options.facility);
  const path = `/v1/facilities/${address}`;
  const { versions } = await api.request<{ versions: PublishedProspectus[] }>("GET", `${path}/prospectus`);
  const { body, headers } = await api.answer(
    "GET",
    `${path}/energy${options.month === undefined ? "" : `?month=${options.month}`}`,
  );
  const block = Number(headers["x-block-number"]);
  const provider = await connectFirst(options.rpc, deployment);
  try {
    const headBlock = await provider.getBlockNumber();
    if (!(block <= headBlock))
      throw new Failure(
        "Energy_NodeBehind",
        `the API answered for block ${block}, and your node is at ${headBlock}; try again when it has caught up`,
      );
    const { sponsor, ...facts } = await chainFactsOf(provider, deployment, address, block);
    const place = { chainId: deployment.chainId, facility: address };
    const prospectuses = versions.map((one) => ({ ...one, digest: prospectusDigest(place, one.prospectus) }));
    const energy = await energyMonthOf({ ...facts, prospectuses }, options.month);
    const used = prospectuses.find(({ digest }) => digest === energy.comparison?.prospectusDigest);
    if (used !== undefined && !(await isSignedBy(provider, sponsor, used.digest, used.signature)))
      throw new Failure(
        "Energy_BudgetNotSigned",
        `version ${used.prospectus.version} of the prospectus that this API serves is not signed by the sponsor ${sponsor}; do not rely on its budget, and ask the sponsor for its copy`,
      );
    const differences = differencesOf(energy, JSON.parse(body.toString()) as EnergyMonth);
    const token = contractsAt(deployment.addresses, provider).classToken(facts.settings.asset);
    const unit = { assetSymbol: await token.symbol(), assetDecimalCount: Number(await token.decimals()) };
    return {
      json: { facility: address, block, ...energy, differences },
      lines: [
        used === undefined
          ? "No lot ran on a signed budget in this month."
          : `The sponsor ${sponsor} signed the budget, with the digest ${used.digest}.`,
        ...energySections(energy, unit).flatMap(({ title, lines }) => [
          title,
          ...lines.map((line) => `  ${line.item}: ${line.value} ${line.unit}`.trimEnd()),
        ]),
        ...differences.map(({ field, computed, served }) => `${field} is ${computed}; THE API HAS ${served}`),
        `${name}, ${energy.month}, at block ${block} of ${headBlock}: differences from the API: ${differences.length}`,
      ],
      isAmiss: differences.length > 0,
    };
  } finally {
    provider.destroy();
  }
}

function differencesOf(own: EnergyMonth, other: EnergyMonth) {
  const [computed, served] = [new Map(fieldsOf(own)), new Map(fieldsOf(other))];
  return [...new Set([...computed.keys(), ...served.keys()])]
    .map((field) => ({ field, computed: computed.get(field) ?? "none", served: served.get(field) ?? "none" }))
    .filter((one) => one.computed !== one.served);
}

function fieldsOf(value: unknown, path: readonly string[] = []): [string, string][] {
  if (typeof value !== "object" || value === null) return [[path.join("."), String(value)]];
  return Object.entries(value).flatMap(([key, inner]) => fieldsOf(inner, [...path, key]));
}
