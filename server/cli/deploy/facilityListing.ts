import { ZeroAddress, id } from "ethers";

import { Failure } from "../../base/failure.ts";
import { inTurn } from "../../chain/events.ts";
import { amountIn } from "../../deploy/parameters.ts";
import { assetsOf } from "../../model/dealFigures.ts";
import { dollarCostOf, type Deal } from "../../model/dealFile.ts";
import { countryText } from "../../protocol/bytes.ts";
import { CAUTION_WORDS, cautionsOf, type Caution } from "../../protocol/financing/cautions.ts";
import { listableLeaseOf, type Listing } from "../../protocol/financing/listing.ts";
import { idsUpTo, readInPages } from "../../protocol/pages.ts";
import { facilitySizeWarnings } from "../../wording/facilitySize.ts";
import type { Governance } from "../govern/authority.ts";

// The part of `rackbond facility` that faces subscribers: what the facility lists, and which protections it lacks.

type Chain = Pick<Governance, "contracts" | "deployment">;

/** The named lots, or else the deal's own, each with its take-or-pay lease. */
export async function chooseListings(
  governance: Chain,
  deal: Deal,
  asset: string,
  namedIds: readonly bigint[] | undefined,
): Promise<Listing[]> {
  const { contracts } = governance;
  const lotCount = await contracts.registry.lotCount();
  for (const lotId of namedIds ?? [])
    if (lotId > lotCount || (await contracts.registry.isRetired(lotId)))
      throw new Failure(
        "Config_Lots",
        `--lots names lot ${lotId}, which is ${lotId > lotCount ? "not registered" : "retired"}; name the ids that \`rackbond operator register\` printed`,
      );
  const lotIds = namedIds ?? (await lotsOfDeal(governance, deal, lotCount));
  return await inTurn(lotIds, async (lotId) => ({
    lotId,
    leaseId: await listableLeaseOf(contracts, lotId, asset),
  }));
}

/**
 * The attested lots without a lien that have the model, GPUs, cost and country of the deal's. Empty unless there is
 * exactly one for each: a facility cannot draw on a lot that its list leaves out.
 */
async function lotsOfDeal({ contracts, deployment }: Chain, deal: Deal, count: bigint): Promise<bigint[]> {
  const assetDecimalCount = Number(await contracts.classToken(deployment.addresses.asset).decimals());
  const { registry } = contracts;
  const wanted = deal.lots.map(({ model, gpuCount, cost, country }) =>
    [id(model), gpuCount, amountIn(dollarCostOf(deal, { cost }), assetDecimalCount), country].join(),
  );
  const matches = await readInPages(idsUpTo(count), async (lotId): Promise<[bigint, string][]> => {
    const [lot, country] = await Promise.all([registry.lot(lotId), registry.country(lotId)]);
    const key = [lot.modelId, lot.gpuCount, lot.costAssets, countryText(country)].join();
    if (!wanted.includes(key) || (await registry.lienHolder(lotId)) !== ZeroAddress) return [];
    return (await registry.evidenceClass(lotId)) > 0n ? [[lotId, key]] : [];
  });
  const found = new Map(matches.flat());
  return [...found.values()].sort().join() === wanted.toSorted().join() ? [...found.keys()] : [];
}

/** Listings as the state file keeps them. Later runs must make exactly the call of the first. */
export function listingsText(listings: readonly Listing[]): string {
  return listings.map(({ lotId, leaseId }) => `${lotId}:${leaseId}`).join();
}

export function listingsIn(text: string | undefined): Listing[] {
  return (text?.split(",") ?? []).map((pair) => {
    const [lotId = "", leaseId = ""] = pair.split(":");
    return { lotId: BigInt(lotId), leaseId: BigInt(leaseId) };
  });
}

const REMEDIES: Partial<Record<Caution, string>> = {
  NoReserve: "Set reserve.initial in the deal file.",
  NoLtvCovenant: "Set covenants.maxLtvBps in the deal file.",
};

/** What the facility would lack. */
export function warningsOf(deal: Deal, listings: readonly Listing[]): string[] {
  const cautions = cautionsOf({
    isOlder: false,
    needsBonds: true,
    hasWorkout: true,
    hasOwner: true,
    listedLotCount: listings.length,
    hasReserve: assetsOf(deal.reserve.initial) > 0n,
    hasLtvCovenant: deal.covenants.maxLtvBps > 0,
  });
  const lacks = cautions.map((caution) => `${CAUTION_WORDS[caution].en} ${REMEDIES[caution]!}`);
  return [...lacks, ...facilitySizeWarnings(listings.length).map(({ en }) => en)];
}
