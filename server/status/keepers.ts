import { messageOf } from "../base/failure.ts";
import { inTurn } from "../chain/events.ts";
import { restrictionsOf } from "../deploy/governance.ts";
import { facilitiesOf } from "../exit/places.ts";
import { FACILITY_STATES, PAYING_STATES } from "../protocol/deal.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { isOlderSystem } from "../protocol/released.ts";
import { PUBLIC_ROLE_ID } from "../protocol/restricted.ts";
import { KEEPER_OBSTACLES, type KeeperAnswer, type KeeperStatus } from "../schemas/status.ts";
import type { Finding } from "./findings.ts";
import { isOfDeployment, type Network } from "./network.ts";

// The keepers that the platform's API asks, and whether they serve every facility.

const IDLE = "Unless another keeper runs, no rent is invoiced, no payment date is run, and prices go stale";
const UNWATCHED = "A facility that no keeper serves goes unnoticed";

/** A keeper as the API last heard it. */
export interface Keeper extends KeeperAnswer {
  /** For a sentence. Several keepers are numbered in the order of RACKBOND_KEEPER_URL. */
  readonly name: string;
}

/** `status` is undefined for a portal without the route. */
export function listKeepers(status: KeeperStatus | undefined): Keeper[] {
  const all = [status ?? { state: "unset" as const, keeper: null }, ...(status?.others ?? [])];
  return all.map(({ state, keeper }, index) => {
    return { state, keeper, name: all.length === 1 ? "the keeper" : `keeper ${index + 1}` };
  });
}

export interface KeeperFacts {
  readonly status: KeeperStatus | undefined;
  /** The deployment that the portal serves. */
  readonly served: Deployment;
  readonly network: Network | undefined;
  /** For each keeper. These are from the chain, and newer than a keeper's word. */
  readonly gasHourCounts: readonly (number | undefined)[];
}

export async function checkKeepers({ status, served, network, gasHourCounts }: KeeperFacts): Promise<Finding[]> {
  if (status === undefined || status.state === "unset")
    return [
      {
        state: "warn",
        text: "not checked, because the API does not ask it",
        consequence: "A stopped keeper goes unnoticed",
        remedy: `The platform ${status === undefined ? "upgrades both, and " : ""}sets RACKBOND_KEEPER_PORT for the keeper and RACKBOND_KEEPER_URL for the API`,
        watch: { key: "unset", unknown: ["Keeper"] },
      },
    ];
  const keepers = listKeepers(status);
  const own = keepers.map((keeper, index) => judgeKeeper(served, keeper, index, gasHourCounts[index]));
  if (network === undefined) return own;
  const unserved = await findUnserved(network, served, keepers).catch((error: unknown): Finding[] => [
    {
      state: "warn",
      text: `its facilities are not checked: ${messageOf(error)}`,
      consequence: UNWATCHED,
      watch: { key: "facilities", needs: ["chain"], unknown: ["facilities"] },
    },
  ]);
  return unserved.length === 0 ? own : [...own.filter(({ state }) => state !== "ok"), ...unserved];
}

function judgeKeeper(
  deployment: Deployment,
  { name, state, keeper }: Keeper,
  index: number,
  gasHourCount?: number,
): Finding {
  const answer = `keeper ${index}`;
  if (state === "silent" || keeper === null)
    return {
      state: "fail",
      text: `${name} does not answer the API, so invoices, payments and deadlines may be waiting`,
      consequence: "Without a keeper no loan is paid out or repaid from its income, and prices go stale",
      remedy: "The platform starts `rackbond keeper`, or checks that RACKBOND_KEEPER_URL leads to its port",
      watch: { key: `${index}/silent`, unknown: [answer] },
    };
  if (!isOfDeployment(deployment, keeper))
    return {
      state: "fail",
      text: `${name} serves another deployment`,
      consequence: IDLE,
      remedy: "The platform gives it the API's deployment file, and restarts it",
      watch: { key: `${index}/deployment`, needs: [answer] },
    };
  const { version, gasAddress } = keeper;
  const isGasRead = gasHourCount !== undefined && (keeper.obstacle === null || keeper.obstacle === "gas");
  const obstacle = isGasRead ? (gasHourCount === 0 ? "gas" : null) : keeper.obstacle;
  if (obstacle === null)
    return { state: "ok", text: `${name === "the keeper" ? "" : `${name} `}runs ${version}, and finishes its turns` };
  return {
    state: obstacle === "starting" ? "warn" : "fail",
    text: `${name} runs, but ${KEEPER_OBSTACLES[obstacle]}`,
    consequence: IDLE,
    remedy:
      obstacle === "gas"
        ? `Send ETH to ${gasAddress}`
        : "If this lasts, the platform reads its log and checks its node",
    // One cause can show as several obstacles in turn.
    watch: { key: `${index}/obstacle`, needs: [answer] },
  };
}

/** A silent keeper has a line of its own, so the facilities that it named last count as served. */
async function findUnserved(network: Network, served: Deployment, keepers: readonly Keeper[]): Promise<Finding[]> {
  const { contracts, deployment } = network;
  const ours = keepers.filter(({ keeper }) => keeper === null || isOfDeployment(deployment, keeper));
  const kept = new Set(ours.flatMap(({ keeper }) => keeper?.facilities ?? []).map((one) => one.toLowerCase()));
  const states = await inTurn(await listUnkept(network, served, kept), async (address) => {
    return { address, state: FACILITY_STATES[Number(await contracts.facility(address).state())]! };
  });
  const open = states.filter(({ state }) => state !== "Closed" && state !== "Refunding");
  if (open.length === 0) return [];

  if (ours.length === 0 || ours.some(({ keeper }) => keeper === null)) {
    const text = `not checked whether a keeper serves ${open.length === 1 ? `the facility ${open[0]!.address}` : `${open.length} facilities`}`;
    return [{ state: "warn", text, watch: { unknown: ["facilities"] } }];
  }
  return open.map(({ address, state }) => {
    const isPaying = PAYING_STATES.includes(state);
    const need = isPaying ? "so its payment dates do not run" : "which needs one before it pays";
    return {
      state: isPaying ? "fail" : "warn",
      text: `no keeper serves the facility ${address}, ${need}`,
      consequence: "Its investors are not paid until a keeper serves it, or somebody sends its calls by hand",
      remedy:
        "The platform gives the keeper the newest deployment file. If another keeper serves it, it adds that one to the API's RACKBOND_KEEPER_URL",
      watch: { key: address.toLowerCase(), needs: ["chain", "facilities"] },
    };
  });
}

/**
 * The platform's facilities that are not in `kept`. They come from the factory, because every file may lack one. Only
 * issuers can create them, unless the administrator has opened that to anybody; then only those of a file count.
 */
async function listUnkept(network: Network, served: Deployment, kept: ReadonlySet<string>): Promise<string[]> {
  const { authority, facilities } = network.contracts;
  const isUnkept = (address: string) => !kept.has(address.toLowerCase());
  const rules = restrictionsOf("facilities", isOlderSystem(network.deployment.addresses));
  const creations = rules.filter(({ role }) => role === "ISSUER");
  const roleIds = await inTurn(creations, ({ selector }) => authority.getTargetFunctionRole(facilities, selector));
  if (!roleIds.includes(PUBLIC_ROLE_ID))
    return (await facilitiesOf(network, {})).map(({ address }) => address).filter(isUnkept);
  const named = [...network.deployment.facilities, ...served.facilities].map(({ address }) => address);
  const unkept = [...new Map(named.filter(isUnkept).map((address) => [address.toLowerCase(), address])).values()];
  const areReal = await inTurn(unkept, (address) => facilities.isFacility(address));
  return unkept.filter((_, index) => areReal[index]);
}
