import { expect } from "chai";
import { id } from "ethers";
import { Payments__factory } from "../../../types/factories/facility/Payments__factory.ts";
import { enforcementWorld, type EnforcementWorld } from "../enforcementWorld.ts";
import type { Ready, Verb } from "../hostileStage.ts";

// Runs every verb of a table against every fault that a settlement token may have.

/** A fault that blocks transfers: how to switch it on and off, and the error that it causes. */
interface Stop {
  readonly what: string;
  readonly error: string;
  readonly set: (w: EnforcementWorld, ready: Ready, isOn: boolean) => Promise<unknown>;
}

const STOPS: readonly Stop[] = [
  {
    what: "a token that returns false",
    error: "SafeERC20FailedOperation",
    set: ({ asset }, _, isOn) => asset.setReturns(false, isOn),
  },
  { what: "a token that is paused", error: "Coin_Paused", set: ({ asset }, _, isOn) => asset.setPaused(isOn) },
  {
    what: "a payer that is blacklisted",
    error: "Coin_Blacklisted",
    set: async ({ asset, mallory }, { from }, isOn) => asset.setBlacklisted(from ?? mallory, isOn),
  },
  {
    what: "a payee that is blacklisted",
    error: "Coin_Blacklisted",
    set: async ({ asset, mallory }, { to }, isOn) => asset.setBlacklisted(to ?? mallory, isOn),
  },
];

const GUARD = id("ReentrancyGuardReentrantCall()").slice(0, 10);
/** The error is defined at file level, so it is in the ABI of any contract that raises it. */
const settlement = { interface: Payments__factory.createInterface() };

/** Declares the tests of each verb against each token fault. The token's callback tries to reenter each of `doors`. */
export function describeOverHostileTokens(
  subject: string,
  verbs: readonly Verb[],
  doors: (w: EnforcementWorld) => readonly string[],
): void {
  for (const verb of verbs) describe(`${subject} over hostile tokens: ${verb.name}`, () => describeVerb(verb, doors));
}

function describeVerb(verb: Verb, doors: (w: EnforcementWorld) => readonly string[]): void {
  let w: EnforcementWorld;
  let ready: Ready;
  let runAt = 0;
  let snapshot: Awaited<ReturnType<EnforcementWorld["networkHelpers"]["takeSnapshot"]>>;

  before(async () => {
    w = await (verb.world ?? enforcementWorld)();
    ready = await verb.ready(w);
    runAt = (await w.networkHelpers.time.latest()) + 600;
    snapshot = await w.networkHelpers.takeSnapshot();
  });
  afterEach(() => snapshot.restore());

  const isBacked = async () =>
    expect(await w.asset.balanceOf(ready.place)).to.be.at.least((await ready.books()).ledger);

  /** Runs the verb, always in the same second, because interest accrues by the second. */
  const run = async () => {
    await w.networkHelpers.time.setNextBlockTimestamp(runAt);
    return ready.run();
  };

  const isNothing = verb.moves === "nothing";
  /** The books that the verb leaves when the token has no fault. */
  const plainly = async () => {
    await run();
    const plain = await ready.books();
    await snapshot.restore();
    return plain;
  };

  for (const { what, error, set } of STOPS) {
    const then = isNothing ? "does not stop it" : "is refused, and then goes on as if nothing had been";
    it(`${what} ${then}`, async () => {
      const before = await ready.books();
      const plain = await plainly();
      await set(w, ready, true);
      if (!isNothing) {
        const contract = error.startsWith("Coin") ? w.asset : ready.place;
        await expect(ready.run()).to.be.revertedWithCustomError(contract, error);
        expect(await ready.books()).to.deep.equal(before);
        await set(w, ready, false);
      }
      await run();
      expect(await ready.books()).to.deep.equal(plain);
      await isBacked();
    });
  }

  it("a token that returns nothing changes nothing", async () => {
    const plain = await plainly();
    await w.asset.setReturns(true, false);
    await run();
    expect(await ready.books()).to.deep.equal(plain);
  });

  it("a fee on transfer is refused on the way in; on the way out the receiver bears it", async () => {
    const before = await ready.books();
    const plain = await plainly();
    await w.asset.setFee(100);
    if (verb.moves === "in") {
      await expect(ready.run()).to.be.revertedWithCustomError(settlement, "Settlement_WrongAmount");
      expect(await ready.books()).to.deep.equal(before);
      return;
    }
    await run();
    expect((await ready.books()).ledger).to.equal(plain.ledger);
    await isBacked();
  });

  it("a rebase up belongs to nobody until it is booked", async () => {
    if (verb.name === "sync") return;
    const plain = await plainly();
    await w.asset.mint(ready.place, 1_000n);
    await run();
    const after = await ready.books();
    expect({ ...after, held: [] }).to.deep.equal({ ...plain, held: [] });
    expect(await w.asset.balanceOf(ready.place)).to.be.at.least(after.ledger + 1_000n);
  });

  it("a rebase down shorts only whoever is paid last", async () => {
    const { ledger } = await ready.books();
    const paid = ledger - (await plainly()).ledger;
    const held = await w.asset.balanceOf(ready.place);
    if (held === 0n) return;
    await w.asset.burn(ready.place, 1n);
    if (paid > held - 1n) {
      await expect(ready.run()).to.be.revertedWithCustomError(w.asset, "ERC20InsufficientBalance");
      expect((await ready.books()).ledger).to.equal(ledger);
      await w.asset.mint(ready.place, 1n);
    }
    await run();
  });

  if (isNothing) return;

  it("a token that calls back finds every money verb closed, and the verb takes effect once", async () => {
    const plain = await plainly();
    for (const data of doors(w)) {
      await w.asset.setHook(ready.place, data);
      await run();
      expect(await w.asset.hookSucceeded(), data.slice(0, 10)).to.equal(false);
      expect(await w.asset.hookResult(), data.slice(0, 10)).to.equal(GUARD);
      expect(await ready.books()).to.deep.equal(plain);
      await snapshot.restore();
    }
  });
}
