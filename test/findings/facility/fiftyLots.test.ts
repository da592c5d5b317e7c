import { expect } from "chai";
import { id } from "ethers";

import type { ActionContext } from "../../../server/actions/action.ts";
import { drawOnLot } from "../../../server/actions/operator/financing.ts";
import { unitOf } from "../../../server/actions/stablecoin/wallet.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { enforcementWorld } from "../../contracts/enforcementWorld.ts";
import { USD } from "../../contracts/facilityWorld.ts";
import { MODEL, deployTelemetry } from "../../contracts/reports.ts";

// A deal file has at most eight lots, but draws can fill a facility without a listing until it has no gas in reserve.

describe("Findings: a draw on a further lot", () => {
  it("warns from the facility's 51st lot on", async () => {
    const w = await enforcementWorld();
    const [{ provider }, registry] = [w.ethers, w.registry.connect(w.sponsor)];
    const addresses = {
      registry: registry.target,
      facilities: w.facilities.target,
      leases: w.leases.target,
      valuation: w.appraisal.target,
      asset: w.asset.target,
      telemetry: (await deployTelemetry(w.ethers, 1)).telemetry.target,
    };
    const contracts = contractsAt(addresses as never, provider);
    const context = {
      provider,
      deployment: { startBlock: 0, addresses, facilities: [] },
      contracts,
      account: w.sponsor.address,
      asset: await unitOf({ contracts }, await w.asset.getAddress()),
    } as unknown as ActionContext;
    for (let count = 1; count <= 51; count++) {
      await registry.registerLot(1, id(MODEL), 8, 1_000n * USD, 1, id(`lot ${count}`));
      const lot = await registry.lotCount();
      await w.registry.attest(lot, 3, 2n ** 40n, id("report"));
      await registry.offerLien(lot, w.facility);
      await w.appraisal.setLotAssets(lot, 1_000n * USD, 1_000n * USD);
      if (count >= 50) {
        const { warnings = [] } = await drawOnLot.plan(context, { lot, amount: "1" });
        expect(warnings.some(({ en }) => en.includes(`would have ${count} lots`))).to.equal(count > 50);
      }
      await w.facility.connect(w.sponsor).draw(lot, USD);
    }
  });
});
