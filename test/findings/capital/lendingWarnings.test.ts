import { expect } from "chai";
import { lendingWarnings } from "../../../server/actions/lending/lendingRisks.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import type { Addresses, PublicDeployment } from "../../../server/protocol/deployment.ts";
import { template } from "./capitalWorld.ts";
import { lending, type World } from "./lendingWorld.ts";

/** The warnings of the world's market, as one text. */
async function readWarnings(w: World) {
  const places = Object.entries({ registry: w.registry, leases: w.leases, valuation: w.valuation, markets: w.markets });
  const addresses = Object.fromEntries(places.map(([name, { target }]) => [name, target])) as Addresses;
  const markets = [{ id: w.marketId, ...w.market }];
  const place = { address: w.facility.target, classTokens: [w.market.collateralToken], prices: [], markets };
  const deployment = { addresses, facilities: [place] } as unknown as PublicDeployment;
  const source = { contracts: contractsAt(addresses, w.ethers.provider), deployment, provider: w.ethers.provider };
  return (await lendingWarnings(source, { id: w.marketId, params: w.market })).map(({ en }) => en).join("\n");
}

describe("Findings: the warnings of a deposit", function () {
  this.timeout(3_600_000);

  for (const party of ["sponsor", "lessee"] as const)
    it(`name a tranche that the ${party} holds most of, counting what it has posted`, async () => {
      const w = await lending(template(), 1);
      const insider = party === "sponsor" ? w.sponsor : w.lessees[0]!;
      const half = (await w.token.totalSupply()) / 2n;
      await w.admit(insider.address);
      await w.token.connect(w.alice).transfer(insider, half);
      expect(await readWarnings(w)).to.equal("");
      await w.markets.connect(w.alice).supplyCollateral(w.market, half / 5n, insider, "0x");
      expect(await readWarnings(w)).to.contain("hold 60.0 % of this tranche");
    });
});
