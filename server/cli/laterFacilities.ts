import { getCreateAddress, type JsonRpcProvider } from "ethers";

import { SINGLE_TRY, apiAt } from "../base/apiClient.ts";
import { messageOf } from "../base/failure.ts";
import { facilitiesOf } from "../exit/places.ts";
import { answerOr, contractsAt, type Contracts } from "../protocol/contracts.ts";
import { parseDeployment, type Deployment } from "../protocol/deployment.ts";
import { readInPages } from "../protocol/pages.ts";
import { isCreationRestricted } from "./govern/lending.ts";
import { plainLines } from "./printer.ts";

// A user gets the deployment file once. Its contracts vouch for the facilities and markets that came after it.

type Place = Deployment["facilities"][number];

interface Chain {
  readonly deployment: Deployment;
  readonly provider: JsonRpcProvider;
  readonly contracts: Contracts;
}

/** The portal may be away or slow, and most commands need no market. */
const LIMITS = { ...SINGLE_TRY, timeoutMs: 10_000 };

/** The deployment with all facilities of its factory, and with the official markets to which a portal points. */
export async function addLaterFacilities(
  deployment: Deployment,
  provider: JsonRpcProvider,
  portal: string | undefined,
): Promise<Deployment> {
  const chain = { deployment, provider, contracts: contractsAt(deployment.addresses, provider) };
  const places = [...deployment.facilities, ...(await findUnlisted(chain))];
  const isAsked = portal !== undefined && places.some(({ markets }) => markets.length === 0);
  const later = isAsked ? await findMarkets(chain, places, portal) : [];
  const facilities = places.map((place) => ({
    ...place,
    markets: [...place.markets, ...later.filter(({ collateralToken }) => place.classTokens.includes(collateralToken))],
  }));
  return { ...deployment, facilities };
}

/**
 * The factory creates each tranche's token, so its nonces lead to all facilities. A portal's list would let the portal
 * choose the facility of a command that names none. Only the platform's own commands read `prices`.
 */
async function findUnlisted(chain: Chain): Promise<Place[]> {
  const { deployment, provider, contracts } = chain;
  const from = deployment.addresses.facilities;
  const known = new Set(
    deployment.facilities
      .flatMap(({ address, classTokens }) => [address, ...classTokens])
      .map((one) => one.toLowerCase()),
  );
  const isNew = (address: string | undefined) => address !== undefined && !known.has(address.toLowerCase());
  const length = (await provider.getTransactionCount(from)) - 1;
  const created = Array.from({ length }, (_, index) => getCreateAddress({ from, nonce: index + 1 })).filter(isNew);
  const named = await readInPages(created, async (address) =>
    (await provider.getCode(address)) === "0x"
      ? undefined
      : answerOr(contracts.classToken(address).facility(), undefined),
  );
  const found = await readInPages([...new Set(named.filter(isNew) as string[])], async (facility) =>
    (await contracts.facilities.isFacility(facility)) ? await facilitiesOf(chain, { facility }) : [],
  );
  return found
    .flat()
    .map(({ address, classTokens }) => ({ address, classTokens: [...classTokens], prices: [], markets: [] }));
}

/** A market's creator chooses its price source, so markets count only where none but the risk manager can create one. */
async function findMarkets(chain: Chain, places: readonly Place[], portal: string): Promise<Place["markets"]> {
  if (!(await isCreationRestricted(chain))) return [];
  const listIds = (all: readonly Place[]) => all.flatMap(({ markets }) => markets.map(({ id }) => id.toLowerCase()));
  const ids = new Set<string>();
  try {
    const served = parseDeployment(await apiAt(portal, LIMITS).request("GET", "v1/deployment"));
    for (const id of listIds(served.facilities)) ids.add(id);
  } catch (error) {
    const note = `Note: Markets that are newer than the deployment file are left out, because the portal does not name them: ${messageOf(error)}`;
    process.stderr.write(plainLines([note]));
  }
  for (const id of listIds(places)) ids.delete(id);
  // The terms of a market that has yet to be created are all zero, so it belongs to no facility.
  return await readInPages([...ids], async (id) => {
    const { loanToken, collateralToken, oracle, irm, lltv } = await chain.contracts.markets.idToMarketParams(id);
    return { id, loanToken, collateralToken, oracle, irm, lltv: String(lltv) };
  });
}
