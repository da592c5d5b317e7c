import { expect } from "chai";
import { concat, id, keccak256, toBeHex } from "ethers";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { COST_1, LOT_1, enforcementWorld, openLease, settle } from "../../contracts/enforcementWorld.ts";
import { MODEL } from "../../contracts/reports.ts";

// Each frame of a call hands back a 64th of its gas. So a facility that ran out of gas deep inside a dear question
// looked like a contract without the function, and the purchase went on with the gas that came back.

describe("Finding: too little gas silenced a facility's release price", () => {
  it("refuses a price of one unit whatever the gas limit is", async function () {
    this.timeout(150_000);
    const w = await enforcementWorld();
    const { facility, leases, registry, sponsor, mallory, unit, networkHelpers } = w;
    const exit = (purchaseAssets: bigint) => ({ ...NO_CLAUSES.exit, purchaseAssets });
    const pledge = async (lotId: bigint, assets: bigint) => {
      await registry.connect(sponsor).offerLien(lotId, facility);
      await facility.connect(sponsor).draw(lotId, assets);
    };
    await pledge(LOT_1, (COST_1 * unit * 8n) / 10n);
    let small = 0n;
    for (let lotId = 3n; lotId <= 101n; ++lotId) {
      await registry.connect(sponsor).registerLot(1, id(MODEL), 1, 10n * unit, 1, id(`root ${lotId}`));
      await registry.attest(lotId, 3, 2n ** 40n, id("report"));
      small = await openLease(w, mallory, { lotId, payee: sponsor.address, exit: exit(10n * unit) });
      await pledge(lotId, 1n);
    }
    await facility.connect(sponsor).startPerforming();
    const leaseId = await openLease(w, mallory, { exit: exit(1n) });
    await networkHelpers.time.increase(2 * 86_400);
    const own = leases.connect(mallory);
    await own.purchase(small); // at its fair price; the sums of held prices are no longer zero
    await expect(own.purchase(leaseId)).to.be.revertedWithCustomError(leases, "Lease_PriceTooLow");
    const needed = await facility.releaseAssets.estimateGas(LOT_1, w.asset);

    // An access list pays in advance for the storage that the purchase touches after the question.
    const slot = (key: bigint | string, base: bigint) =>
      BigInt(keccak256(concat([toBeHex(key, 32), toBeHex(base, 32)])));
    const upTo = (count: number) => Array.from({ length: count }, (_, i) => BigInt(i));
    const [token, book, payee] = [await w.asset.getAddress(), await leases.getAddress(), await facility.getAddress()];
    const keys = (slots: bigint[]) => slots.map((key) => toBeHex(key, 32));
    const ofLeases = upTo(20).flatMap((p) => [
      slot(token, slot(payee, p)),
      ...upTo(32).map((i) => slot(leaseId, p) + i),
    ]);
    const ofToken = upTo(16).flatMap((p) => [
      p,
      slot(book, p),
      slot(mallory.address, p),
      slot(book, slot(mallory.address, p)),
    ]);
    const accessList = [
      { address: book, storageKeys: keys(ofLeases) },
      { address: token, storageKeys: keys(ofToken) },
    ];
    const listGas = BigInt(1900 * (ofLeases.length + ofToken.length) + 4800);
    let gasLimit = listGas + needed + 80_000n;
    for (; gasLimit > listGas + needed - 100_000n; gasLimit -= 4_000n) {
      const isBought = await own.purchase(leaseId, { gasLimit, accessList }).then(
        () => true,
        () => false,
      );
      if (!isBought) continue;
      await settle(w, leaseId, 0n);
      await facility.completePurchase(LOT_1);
      break;
    }
    expect((await registry.lot(LOT_1)).operator, `bought for 1 unit with ${gasLimit} gas`).to.equal(sponsor.address);
  });

  it("refuses a purchase if the facility fails without a reason", async () => {
    const w = await enforcementWorld();
    await w.perform();
    const leaseId = await openLease(w, w.mallory, { exit: { ...NO_CLAUSES.exit, purchaseAssets: 1n } });
    await w.networkHelpers.time.increase(2 * 86_400);
    await w.networkHelpers.setCode(await w.appraisal.getAddress(), "0x5f5ffd"); // reverts at once, with no data
    await expect(w.leases.connect(w.mallory).purchase(leaseId))
      .to.be.revertedWithCustomError(w.leases, "Lease_NoAnswer")
      .withArgs(w.facility);
  });
});
