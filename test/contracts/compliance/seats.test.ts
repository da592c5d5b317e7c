import { expect } from "chai";
import { US, USD } from "../facilityWorld.ts";
import { createPosted } from "../postedWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

const NO_LOCK_UP = { homeCountry: US, homeLockUpSec: 0, abroadLockUpSec: 0, freeCategory: 0 };

describe("ClassToken's register", () => {
  let w: Awaited<ReturnType<typeof createPosted>>;
  const renewed = setUpOnce(createPosted);
  const limitTo = (maxHolderCount: number) => w.gate.ruleClass(w.token, { ...NO_LOCK_UP, maxHolderCount });
  // Alice has posted shares and given the others to Bob. She, Bob and the market fill the register.
  beforeEach(async () => {
    w = await renewed();
    await w.token.connect(w.alice).transfer(w.bob, await w.token.balanceOf(w.alice));
    await limitTo(3);
  });

  it("keeps the seat of an owner of posted shares, also after a part came back and was sold", async () => {
    const { markets, params, token, alice, bob, carol } = w;
    expect([await token.holderCount(), await token.isSeatKept(alice)]).to.deep.equal([3n, true]);
    await markets.connect(alice).withdrawCollateral(params, USD, alice, alice);
    expect(await token.canTransfer(alice, carol, USD)).to.equal(false);
    await expect(token.connect(alice).transfer(carol, USD)).to.be.revertedWithCustomError(
      token,
      "ClassToken_TooManyHolders",
    );
    await token.connect(alice).transfer(bob, USD);
    expect(await token.canTransfer(bob, alice, 1)).to.equal(true);
    await markets.connect(alice).withdrawCollateral(params, USD, alice, alice);
    expect(await token.holderCount()).to.equal(3n);
  });

  it("gives a seat to an account for which shares are posted, if one is free", async () => {
    const { markets, params, token, bob, carol } = w;
    const post = () => markets.connect(bob).supplyCollateral(params, 1, carol, "0x");
    await expect(post()).to.be.revertedWithCustomError(markets, "Market_MayNotHold");
    await limitTo(4);
    await expect(post()).to.emit(token, "SeatKept").withArgs(carol.address);
    expect(await token.holderCount()).to.equal(4n);
    await markets.connect(carol).withdrawCollateral(params, 1, carol, carol);
    expect(await token.holderCount()).to.equal(4n);
  });

  it("lets the owner or compliance free a seat, and nobody else", async () => {
    const { markets, params, token, alice, bob, carol, mallory } = w;
    await expect(token.connect(mallory).freeSeatOf(alice)).to.be.revertedWithCustomError(
      token,
      "AccessManagedUnauthorized",
    );
    await expect(token.connect(bob).freeSeat())
      .to.be.revertedWithCustomError(token, "ClassToken_NoSeatKept")
      .withArgs(bob.address);
    await expect(token.connect(alice).freeSeat()).to.emit(token, "SeatFreed").withArgs(alice.address);
    expect(await token.holderCount()).to.equal(2n);
    await token.connect(bob).transfer(carol, 1);
    await expect(markets.connect(alice).withdrawCollateral(params, 1, alice, alice)).to.be.revertedWithCustomError(
      token,
      "ClassToken_TooManyHolders",
    );
    await markets.connect(bob).supplyCollateral(params, 1, bob, "0x");
    await token.freeSeatOf(bob); // he has shares, so he stays
    expect([await token.holderCount(), await token.isSeatKept(bob)]).to.deep.equal([3n, false]);
  });

  it("keeps seats only for listed contracts", async () => {
    await expect(w.token.connect(w.bob).keepSeat(w.bob))
      .to.be.revertedWithCustomError(w.token, "ClassToken_NotListed")
      .withArgs(w.bob.address);
  });

  it("passes a lost wallet's seat to its successor", async () => {
    const { token, alice, carol } = w;
    await token.recover(alice, carol);
    const kept = [await token.isSeatKept(alice), await token.isSeatKept(carol)];
    expect([await token.holderCount(), ...kept]).to.deep.equal([3n, false, true]);
  });

  it("says that a transfer is allowed whatever the balance, unless shares are frozen (ERC-7943)", async () => {
    const { token, alice, bob } = w;
    const balance = await token.balanceOf(bob);
    expect(await token.canTransfer(bob, alice, balance + 1n)).to.equal(true);
    await token.setFrozenTokens(bob, 1);
    expect(await token.canTransfer(bob, alice, balance)).to.equal(false);
    expect(await token.canTransfer(bob, alice, balance - 1n)).to.equal(true);
  });
});
