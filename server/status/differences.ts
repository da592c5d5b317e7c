import type { Deployment } from "../protocol/deployment.ts";
import { readInPages } from "../protocol/pages.ts";
import type { Finding } from "./findings.ts";
import { findDifferences, type Difference } from "./deploymentDifferences.ts";
import { isSameAddress, type Network } from "./network.ts";

const SHOWN_COUNT = 8;
const NOUNS = { contracts: "the contract", facilities: "the facility", markets: "the market", vaults: "the vault in" };

/**
 * How the portal's deployment differs from the file. A file is not renewed for each addition, so only a contract that
 * both name differently is a fault.
 */
export function differenceFindings(
  own: Deployment,
  served: Deployment,
  uncreatedIds: readonly string[] = [],
): Finding[] {
  const isFault = ({ part, name, onlyIn }: Difference) =>
    onlyIn === undefined &&
    (part === "vaults" || part === "contracts") &&
    !(name === "faults" && (hasReplacedFaults(served, own) || hasReplacedFaults(own, served)));
  const all = findDifferences(own, served).filter(({ name }) => !uncreatedIds.includes(name));
  const [faults, rest] = [all.filter(isFault), all.filter((one) => !isFault(one))];
  const others = [...(own.id === served.id ? [] : ["the id"]), ...rest.map(describeDifference)];
  const findings: Finding[] = [];
  if (faults.length > 0)
    findings.push({
      state: "fail",
      text: `it gives its users other addresses than the file for ${shorten(faults.map(describeDifference))}`,
      consequence: "Its users may be sending money to the wrong contracts",
      remedy: "The platform checks at once which is right, and gives the API that deployment file",
      watch: { key: "addresses" },
    });
  if (others.length > 0)
    findings.push({
      state: "warn",
      text: `its deployment differs from the file in ${shorten(others)}`,
      remedy: "Give --deployment the platform's newest file. If this stays, the platform checks the API's file",
    });
  return findings;
}

/** The markets that only one side lists, and that the risk manager has yet to create. They can take nobody's money. */
export async function findUncreatedMarkets(
  own: Deployment,
  served: Deployment,
  network: Network | undefined,
): Promise<string[]> {
  const lone = findDifferences(own, served).filter(({ part, onlyIn }) => part === "markets" && onlyIn !== undefined);
  const found = await readInPages(lone, async ({ name }) => {
    const market = await network?.contracts.markets.market(name).catch(() => undefined);
    return market?.lastUpdateAt === 0n ? [name] : [];
  });
  return found.flat();
}

/** Whether `newer` is `older` after `deploy faults`. That contract gets no user's money. */
function hasReplacedFaults(newer: Deployment, older: Deployment): boolean {
  return newer.replacedFaults?.some(({ address }) => isSameAddress(address, older.addresses.faults)) ?? false;
}

function describeDifference({ part, name, onlyIn }: Difference): string {
  return `${NOUNS[part]} ${name}${onlyIn === undefined ? "" : ` (only the ${onlyIn} has it)`}`;
}

function shorten(texts: readonly string[]): string {
  const more = texts.length > SHOWN_COUNT ? ` and ${texts.length - SHOWN_COUNT} more` : "";
  return `${texts.slice(0, SHOWN_COUNT).join(", ")}${more}`;
}
