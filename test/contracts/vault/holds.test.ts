import { expect } from "chai";
import { MaxUint256 } from "ethers";
import { capitalFixture, type CapitalFixture } from "../capitalFixture.ts";
import { settingsOf } from "../capitalMore.ts";
import { A, DAY, UNIT } from "../capitalStage.ts";
import { raised } from "../capitalRaise.ts";
import { NO_TERMS } from "../facilityWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

describe("IncomeVault's holds", () => {
  let w: CapitalFixture;
  const renewed = setUpOnce(async () => {
    const world = await capitalFixture();
    await world.vault.connect(world.erin).deposit(100_000n * UNIT, world.erin);
    return world;
  });
  beforeEach(async () => {
    w = await renewed();
  });
  const latest = () => w.networkHelpers.time.latest();
  const nextAt = (timeAt: number) => w.networkHelpers.time.setNextBlockTimestamp(timeAt);
  const request = async () =>
    w.vault.connect(w.carol).requestRedeem((await w.vault.balanceOf(w.carol)) / 10n, w.carol, w.carol);
  const expectFilled = async () => {
    await w.vault.fulfil();
    expect(await w.vault.pendingShares()).to.equal(0n);
  };

  describe("a suspension", () => {
    it("stops fills for three days, to the second", async () => {
      const { vault } = w;
      await request();
      expect(await vault.suspendedUntilAt()).to.equal(0n);
      const suspension = await vault.suspend();
      const untilAt = (await latest()) + 3 * DAY;
      await expect(suspension).to.emit(vault, "Suspended").withArgs(untilAt);
      expect(await vault.suspendedUntilAt()).to.equal(untilAt);
      await w.refresh(71);
      await nextAt(untilAt - 1);
      await expect(vault.fulfil()).to.be.revertedWithCustomError(vault, "Vault_Suspended").withArgs(untilAt);
      await nextAt(untilAt);
      await expectFilled();
    });

    it("can follow the last only three days after its end", async () => {
      const { vault } = w;
      await vault.suspend();
      const againAt = (await latest()) + 6 * DAY;
      for (const timeAt of [againAt - 5 * DAY, againAt - 1]) {
        await nextAt(timeAt);
        await expect(vault.suspend()).to.be.revertedWithCustomError(vault, "Vault_SuspensionTooSoon").withArgs(againAt);
      }
      await nextAt(againAt);
      await expect(vault.suspend())
        .to.emit(vault, "Suspended")
        .withArgs(againAt + 3 * DAY);
    });

    it("is refused to a stranger", async () => {
      await expect(w.vault.connect(w.mallory).suspend()).to.be.revertedWithCustomError(
        w.vault,
        "AccessManagedUnauthorized",
      );
    });

    it("leaves deposits, requests and the claims of filled requests open", async () => {
      const { vault, carol } = w;
      await request();
      await w.refresh();
      await expectFilled();
      await vault.suspend();
      await expect(vault.connect(carol).withdraw(UNIT, carol, carol)).to.emit(vault, "Withdraw");
      await expect(vault.connect(carol).deposit(UNIT, carol)).to.emit(vault, "Deposit");
      await expect(request()).to.emit(vault, "RedeemRequest");
    });
  });

  describe("the wait for draws", () => {
    const expectHeld = (token: unknown) =>
      expect(w.vault.fulfil()).to.be.revertedWithCustomError(w.vault, "Vault_NotDrawn").withArgs(token);
    /** A further raise, whose senior class the vault lists and does not hold yet. */
    const listed = async (hasTerms = true) => {
      const { facilities, vault } = w;
      const settings = await settingsOf(w);
      await (hasTerms ? facilities.createWithTerms(settings, NO_TERMS) : facilities.create(settings));
      const [created] = await facilities.queryFilter(facilities.filters.FacilityCreated(), "latest");
      const facility = await w.ethers.getContractAt("Facility", created!.args.facility);
      await w.valuation.appraise(facility, []);
      await vault.list(facility, A, 100_000n * UNIT);
      const token = await w.ethers.getContractAt("ClassToken", await facility.classToken(A));
      return { facility, token, subscribe: () => vault.subscribe(token, 1_000n * UNIT) };
    };

    it("lasts through Raising and Funding, until the facility performs", async () => {
      const { facility, token, draw } = await raised(w, [1_250_000n]);
      await request();
      await w.refresh();
      await expectHeld(token);
      await facility.startFunding();
      await draw(4, 1_000_000n);
      await w.valuation.appraise(facility, [4]);
      await expectHeld(token);
      await facility.connect(w.sponsor).startPerforming();
      await expectFilled();
    });

    for (const laterSec of [0, 1])
      it(
        laterSec === 0 ? "holds a request of the subscription's second" : "spares one of the second before",
        async () => {
          const { token, subscribe } = await listed();
          await request();
          await nextAt((await latest()) + laterSec);
          await subscribe();
          await w.refresh();
          await (laterSec === 0 ? expectHeld(token) : expectFilled());
        },
      );

    it("goes by a batch's last request and the vault's first subscription", async () => {
      const { token, subscribe } = await listed();
      for (const step of [request, subscribe, request, subscribe]) {
        await w.networkHelpers.time.increase(60);
        await step();
      }
      await w.refresh();
      await expectHeld(token);
    });

    it("ends when the raise fails", async () => {
      const { facility, subscribe } = await listed();
      await subscribe();
      await request();
      await w.refresh();
      await facility.connect(w.sponsor).cancel();
      await expectFilled();
    });

    it("ends when the vault has sold its last share of the class, and begins again with a purchase", async () => {
      const { token, subscribe } = await listed();
      const sell = async (shares: bigint) => {
        const { order, signature } = await w.order(w.bob, token, { isSell: false, shares, assets: shares });
        await w.vault.sell(order, signature, shares, 0);
      };
      await subscribe();
      await request();
      await w.refresh();
      await sell(1_000n * UNIT - 1n);
      await expectHeld(token);
      await sell(1n);
      await expectFilled();
      await token.connect(w.bob).approve(w.exchange, MaxUint256);
      await w.buy(w.bob, token, UNIT, UNIT);
      await request();
      await w.refresh();
      await expectHeld(token);
    });

    it("does not apply to a facility without terms", async () => {
      const { subscribe } = await listed(false);
      await subscribe();
      await request();
      await w.refresh();
      await expectFilled();
    });
  });
});
