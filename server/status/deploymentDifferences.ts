import { namedAddresses, type Deployment } from "../protocol/deployment.ts";

// Compares the parts of two deployments that can get a user's money.

const PARTS = ["contracts", "facilities", "markets", "vaults"] as const;
type Part = (typeof PARTS)[number];

export interface Difference {
  readonly part: Part;
  /** A contract's name, a facility's address, a market's id or a vault's currency. */
  readonly name: string;
  /** The only deployment that has it; undefined if both have it, with other addresses or terms. */
  readonly onlyIn: "file" | "portal" | undefined;
}

/** What a portal names otherwise than a file. The order of lists and the case of addresses do not count. */
export function findDifferences(file: Deployment, portal: Deployment): Difference[] {
  const [own, served] = [listEntries(file), listEntries(portal)];
  return PARTS.flatMap((part) => {
    const names = new Set([...own[part], ...served[part]].map(([name]) => name));
    return [...names].flatMap((name): Difference[] => {
      const [inFile, atPortal] = [own, served].map((entries) =>
        entries[part].flatMap(([other, value]) => (other === name ? value.toLowerCase() : [])).join(" "),
      );
      if (inFile === atPortal) return [];
      return [{ part, name, onlyIn: atPortal === "" ? "file" : inFile === "" ? "portal" : undefined }];
    });
  });
}

function listEntries({ addresses, facilities, vaults = [] }: Deployment): Record<Part, [string, string][]> {
  return {
    contracts: namedAddresses(addresses),
    facilities: facilities.map(({ address, classTokens }) => [address.toLowerCase(), [address, ...classTokens].join()]),
    markets: facilities
      .flatMap(({ markets }) => markets)
      .map(({ id, loanToken, collateralToken, oracle, irm, lltv }) => [
        id,
        [loanToken, collateralToken, oracle, irm, lltv].join(),
      ]),
    vaults: vaults.map(({ code, address, asset, assetDecimalCount }) => [
      code,
      [address, asset, assetDecimalCount].join(),
    ]),
  };
}
