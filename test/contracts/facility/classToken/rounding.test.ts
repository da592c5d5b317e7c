import { expect } from "chai";
import { createToken } from "../../facilityWorld.ts";
import { setUpOnce } from "../../setUpOnce.ts";

// Figures with a remainder, to the unit. Alice has 600 of 1000 shares, Bob 400.

const RAY = 10n ** 27n;

describe("ClassToken: rounding", () => {
  let w: Awaited<ReturnType<typeof createToken>>;
  const renewed = setUpOnce(createToken);
  beforeEach(async () => {
    w = await renewed();
  });

  it("a holder's part of the repaid principal, and of the loss, is rounded down", async () => {
    await w.issuer.accrue(0, 7);
    await w.issuer.accrueLoss(13);
    const parts = async (holder: string) => [
      await w.token.repaidAssets(holder),
      await w.token.writtenOffAssets(holder),
    ];
    expect(await parts(w.alice.address)).to.deep.equal([4n, 7n]); // 4.2 and 7.8
    expect(await parts(w.bob.address)).to.deep.equal([2n, 5n]); // 2.8 and 5.2
  });

  it("income that exceeds a slot's limit by less than its last digit still fits", async () => {
    // With so many shares, what they earn is 2^151 − 1 millionths of a millionth and 0.97 of another one.
    const shares = 77_035_717_954_538_969_221_371_555_886n;
    const assets = 2_854_495_385_411_919_762_116_571_938_898_991n;
    const perShareRay = (assets * RAY) / shares;
    const mostRay = (2n ** 151n - 1n) * 10n ** 15n;
    expect(shares * perShareRay - mostRay).to.equal(974_500_644_482_492n);
    await w.issuer.mint(w.alice.address, shares - 1000n);
    await w.issuer.accrue(assets, 0);
    expect(await w.token.interestPerShareRay()).to.equal(perShareRay);
  });
});
