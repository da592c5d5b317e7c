import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { TEMPLATE, dealWorld } from "../dealFileWorld.ts";
import { DAY } from "../facilityWorld.ts";

const LOT = TEMPLATE.lots[0]!;
const FILE = {
  ...TEMPLATE,
  lots: [{ ...LOT, lease: { ...LOT.lease, lateFeeBps: "0%" } }],
  fees: [
    { name: "Servicer", fixed: "500", collectionsBps: "10%" },
    { name: "Trustee", collectionsBps: "1%" },
  ],
  callableMonth: 1,
  callPricesBps: [10_000],
};

/** Pays a deal off after its first date. A rest of its first rent comes afterwards, and then it closes. */
async function closeWith(w: Awaited<ReturnType<typeof dealWorld>>, restAssets: bigint) {
  const { facility, leases } = w;
  const start = await w.networkHelpers.takeSnapshot();
  await w.invoice(0);
  await leases.connect(w.lessee).pay(1, 0, (await leases.receivable(1, 0)).assets - restAssets);
  await w.time.increase(20 * DAY);
  await facility.distribute();
  await w.appraise();
  await facility.connect(w.operator).payOff(MaxUint256);
  await w.pay(0);
  const beforeAssets = await facility.claimableAssets(w.servicer);
  await facility.close();
  const charged = await facility.queryFilter(facility.filters.FeesCharged());
  const feeAssets = (await facility.claimableAssets(w.servicer)) - beforeAssets;
  await start.restore();
  return [charged.map(({ args }) => args.rentAssets), feeAssets];
}

describe("Facility: the fees at the close", () => {
  it("are each fee's part of the uncounted rent, rounded down, and no fixed fee", async () => {
    const w = await dealWorld(FILE);
    expect(await closeWith(w, 0n)).to.deep.equal([[], 0n]);
    expect(await closeWith(w, 1n)).to.deep.equal([[1n], 0n]);
    expect(await closeWith(w, 1_000_099n)).to.deep.equal([[1_000_099n], 100_009n + 10_000n]);
  });
});
