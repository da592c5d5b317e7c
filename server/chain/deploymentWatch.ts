import { stat } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";

import type { ContractRunner } from "ethers";

import { messageOf } from "../base/failure.ts";
import { readJsonFile } from "../base/jsonFile.ts";
import { contractsAt } from "../protocol/contracts.ts";
import { parseDeployment, type Deployment } from "../protocol/deployment.ts";
import { marketId } from "../protocol/marketId.ts";
import { isLocalChain } from "./pace.ts";

// Lets a running service take a new deal from its deployment file: added facilities, markets and index feeds. It replaces
// those lists in the service's own deployment, so a reader must not keep them. No history is missing afterwards, because
// the followers find facilities in the factory's events, and not in the file.

type Facility = Deployment["facilities"][number];
type Market = Facility["markets"][number];

export interface WatchOptions {
  readonly file: string;
  /** What the service read from that file at its start. */
  readonly deployment: Deployment;
  readonly provider: ContractRunner;
  readonly log: (line: string) => void;
}

export interface DeploymentWatch {
  /** Takes what was added since the last look. It asks the node only about facilities that it has not taken yet. */
  look(): Promise<void>;
  /** Looks regularly, and returns the function that ends this. */
  start(): () => void;
}

const LOOK_MS = 20_000;
const LOCAL_LOOK_MS = 1_000;

export function watchDeployment({ file, deployment, provider, log }: WatchOptions): DeploymentWatch {
  const factory = contractsAt(deployment.addresses, provider).facilities;
  /** The stamp of the file when nothing in it was left to take. */
  let doneStamp: string | undefined;
  let isUnreadable = false;
  /** The facilities that came from the file. The demo adds others by itself. */
  const listed = new WeakSet(deployment.facilities);
  /** The warnings of the last look, by subject. They are not repeated while they hold. */
  let warned = new Map<string, string>();

  /** Why a facility cannot be taken yet; undefined if the factory knows it. */
  const findObstacle = ({ address }: Facility): Promise<string | undefined> =>
    factory.isFacility(address.toLowerCase()).then(
      (isKnown) => (isKnown ? undefined : "the factory does not know it; if this lasts, check the file and the node"),
      (error: unknown) => `the node did not confirm it (${messageOf(error)})`,
    );

  /** Returns whether a facility has to wait. */
  const takeAdditions = async (given: Deployment, warnings: Map<string, string>): Promise<boolean> => {
    let isWaiting = false;
    for (const one of given.facilities) {
      const known = findFacility(deployment, one);
      const obstacle = known === undefined ? await findObstacle(one) : undefined;
      if (obstacle !== undefined) {
        warnings.set(one.address, `the facility ${one.address} is not served yet, because ${obstacle}`);
        isWaiting = true;
        continue;
      }
      if (known === undefined) log(`${file}: the facility ${one.address} is served from now on`);
      // Tools add fields to older entries, such as the implementations.
      const taken = { ...one, ...known, markets: known?.markets ?? [] };
      for (const market of one.markets) {
        if (taken.markets.some(({ id }) => id === market.id)) continue;
        if (isMarketOf(taken, market)) {
          taken.markets = [...taken.markets, market];
          if (known !== undefined) log(`${file}: the market ${market.id} is served from now on`);
        } else
          warnings.set(
            market.id,
            `the market ${market.id} is not served, because its terms do not fit its id or its facility; correct its entry`,
          );
      }
      listed.add(taken);
      const { facilities } = deployment;
      deployment.facilities =
        known === undefined ? [...facilities, taken] : facilities.map((other) => (other === known ? taken : other));
    }
    const feeds = given.indexFeeds.filter(({ model }) => !deployment.indexFeeds.some((one) => one.model === model));
    deployment.indexFeeds = [...deployment.indexFeeds, ...feeds];
    return isWaiting;
  };

  const read = (): Deployment | undefined => {
    try {
      const given = parseDeployment(readJsonFile(file));
      isUnreadable = false;
      return given;
    } catch (error) {
      if (!isUnreadable)
        log(`warning: ${file} cannot be read, so nothing changes; repair it before a restart (${messageOf(error)})`);
      isUnreadable = true;
      return undefined;
    }
  };

  const look = async (): Promise<void> => {
    // `stat` follows links, so this also sees a ConfigMap's new folder.
    const stamp = await stat(file).then(({ ino, size, ctimeMs }) => `${ino} ${size} ${ctimeMs}`, String);
    if (stamp === doneStamp && !isUnreadable) return;
    const given = read();
    if (given === undefined) return;
    const warnings = new Map<string, string>();
    const isOwn = given.id === deployment.id && given.chainId === deployment.chainId;
    const isWaiting = isOwn && (await takeAdditions(given, warnings));
    const used = { ...deployment, facilities: deployment.facilities.filter((one) => listed.has(one)) };
    const changed = isOwn ? listChanges(used, given).join(", ") : "id or chain";
    if (changed !== "") warnings.set(changed, `a change of its ${changed} takes effect only at a restart`);
    for (const [subject, text] of warnings) if (!warned.has(subject)) log(`warning: ${file}: ${text}`);
    [warned, doneStamp] = [warnings, isWaiting ? undefined : stamp];
  };

  return {
    look,
    start() {
      let looking: Promise<void> | undefined;
      const lookOnce = () => void (looking ??= look().finally(() => (looking = undefined)));
      const timer = setInterval(lookOnce, isLocalChain(deployment.chainId) ? LOCAL_LOOK_MS : LOOK_MS).unref();
      return () => clearInterval(timer);
    },
  };
}

function findFacility({ facilities }: Deployment, { address }: Facility): Facility | undefined {
  return facilities.find((one) => one.address.toLowerCase() === address.toLowerCase());
}

/** The chain is not asked, because a file may name a market whose proposal still waits. The id binds its terms. */
function isMarketOf({ classTokens }: Facility, { id, loanToken, collateralToken, oracle, irm, lltv }: Market): boolean {
  try {
    const isOfClass = classTokens.some((token) => token.toLowerCase() === collateralToken.toLowerCase());
    return isOfClass && marketId([loanToken, collateralToken, oracle, irm, lltv]) === id;
  } catch {
    return false; // a wrong checksum, or too large a number
  }
}

/** The fields of the file in which something that the service uses was changed or removed, or another thing was added. */
function listChanges(used: Deployment, given: Deployment): string[] {
  const areKept = (before: readonly object[], now: readonly object[]) =>
    before.every((one) => now.some((other) => isDeepStrictEqual(one, other)));
  const isKept = (one: Facility) => {
    const now = findFacility(given, one);
    return (
      now !== undefined && areKept(one.markets, now.markets) && isDeepStrictEqual(one, { ...now, markets: one.markets })
    );
  };
  const isSame = (field: keyof Deployment) => {
    if (field === "facilities") return used.facilities.every(isKept);
    if (field === "indexFeeds") return areKept(used.indexFeeds, given.indexFeeds);
    return isDeepStrictEqual(used[field], given[field]);
  };
  return (Object.keys({ ...used, ...given }) as (keyof Deployment)[]).filter((field) => !isSame(field));
}
