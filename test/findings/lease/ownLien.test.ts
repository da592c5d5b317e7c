import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { LOT_1, enforcementWorld, settle, signTerms } from "../../contracts/enforcementWorld.ts";
import { DAY, USD } from "../../contracts/facilityWorld.ts";

// The operator is a contract wallet whose fallback answers with a zero word. Impersonation stands for its `execute`.

describe("Finding: an operator's wallet takes a lien on its own lot, and keeps both price and lot", () => {
  for (const hasLien of [false, true])
    it(`gives the lessee the lot or its price back (own lien: ${hasLien})`, async () => {
      const w = await enforcementWorld();
      const { registry, leases, asset, bob, networkHelpers } = w;
      const address = "0x00000000000000000000000000000000000a11ce";
      await networkHelpers.setCode(address, "0x60205ff3");
      await networkHelpers.impersonateAccount(address);
      await networkHelpers.setBalance(address, 10n ** 20n);
      const wallet = await w.ethers.getSigner(address);
      await registry.connect(w.sponsor).passLot(LOT_1, wallet);
      const exit = { ...NO_CLAUSES.exit, minPeriodCount: 0n, purchaseAssets: 600_000n * USD };
      const { terms, signature } = await signTerms(w, bob, { payee: address, exit });
      await leases.connect(wallet).open(terms, signature);
      await networkHelpers.time.increase(2 * DAY);
      if (hasLien) {
        await registry.connect(wallet).offerLien(LOT_1, wallet);
        await registry.connect(wallet).takeLien(LOT_1);
      }
      await leases.connect(bob).purchase(1);
      await leases.connect(wallet).collect(asset);
      await settle(w, 1n, 0n);
      await networkHelpers.time.increase(400 * DAY);
      await leases.connect(bob).endPurchase(1);
      expect((await registry.lot(LOT_1)).operator).to.equal(wallet.address);
      expect(await leases.collectableAssets(bob, asset), `the operator has ${await asset.balanceOf(wallet)}`).to.equal(
        600_000n * USD,
      );
    });
});
