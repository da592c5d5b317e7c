import { expect } from "chai";
import { concat, getCreateAddress, id, ZeroAddress, ZeroHash } from "ethers";

import { signStatement } from "../../../server/protocol/auditStatement.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { signOrder, signPaidOrder } from "../../../server/protocol/order.ts";
import { domainOf, structOf } from "../../../server/protocol/typed.ts";
import { ComputeIndex__factory } from "../../../types/factories/valuation/ComputeIndex__factory.ts";
import {
  enforcementWorld,
  LOT_1,
  openLease,
  signTerms,
  type EnforcementWorld,
} from "../../contracts/enforcementWorld.ts";
import { at, DAY, FOREVER, USD } from "../../contracts/facilityWorld.ts";
import { setUpOnce } from "../../contracts/setUpOnce.ts";

// An account with EIP-7702 code counted as a contract. Nobody could claim for it, what its key had signed became void,
// and it got the trust that is meant for code which cannot change.

/** The code of a wallet that answers every unknown call with an error of its own. */
const REFUSING = "0x60046000fd";

describe("smart accounts", () => {
  let w: EnforcementWorld;
  const fresh = setUpOnce(async () => {
    const world = await enforcementWorld();
    const [refusing, actor] = [`0x${"77".repeat(20)}`, await world.ethers.deployContract("MockActor")];
    await world.networkHelpers.setCode(refusing, REFUSING);
    return { ...world, codes: { refusing, accepting: await actor.getAddress() } };
  });
  let codes: Record<"refusing" | "accepting", string>;
  beforeEach(async () => {
    ({ codes, ...w } = await fresh());
  });
  const delegate = ({ address }: { address: string }, to = codes.refusing) =>
    w.networkHelpers.setCode(address, concat(["0xef0100", to]));
  const earn = async (holder: string) => {
    await w.perform();
    const senior = w.tokens[0]!;
    await senior.connect(w.alice).transfer(holder, 100_000n * USD);
    await w.deposit(100_000n * USD);
    await w.distributeAt(0);
    return { senior, assets: await senior.claimableAssets(holder) };
  };

  it("one that is not deployed yet receives shares and income, and can spend both once it is deployed", async () => {
    const address = getCreateAddress({ from: w.mallory.address, nonce: await w.mallory.getNonce() });
    await w.admit(address);
    const { senior, assets } = await earn(address);
    await senior.claimFor(address);
    const account = await w.ethers.deployContract("MockActor", w.mallory);
    const giving = senior.interface.encodeFunctionData("transfer", [w.carol.address, assets]);
    for (const token of [w.asset, senior])
      await expect(account.act(token, giving)).to.changeTokenBalance(w.ethers, token, w.carol, assets);
  });

  it("a contract whose code is as long as a delegation is still a contract", async () => {
    await w.networkHelpers.setCode(w.carol.address, `0x${"5b".repeat(23)}`);
    await expect(w.senior.claimFor(w.carol)).to.be.revertedWithCustomError(w.senior, "ClassToken_HolderIsContract");
  });

  describe("an account with EIP-7702 code", () => {
    it("receives shares, and anyone can claim for it", async () => {
      await delegate(w.carol);
      const { senior, assets } = await earn(w.carol.address);
      await expect(senior.claimFor(w.carol)).to.changeTokenBalance(w.ethers, w.asset, w.carol, assets);
    });

    it("cannot be listed as a holder, which nobody could freeze", async () => {
      await delegate(w.mallory);
      await expect(w.gate.listHolder(w.mallory, true)).to.be.revertedWithCustomError(w.gate, "Gate_NoCode");
    });

    it("signs a credential with its key", async () => {
      await delegate(w.provider);
      await w.admit(w.mallory.address);
      expect(await w.gate.isVerified(w.mallory)).to.equal(true);
    });

    it("signs a lease with its key or by its code, and no other key signs for it", async () => {
      await delegate(w.bob);
      const { terms, signature } = await signTerms(w, w.mallory, { lessee: w.bob.address, payee: w.sponsor.address });
      const { open } = w.leases.connect(w.sponsor);
      await expect(open(terms, signature)).to.be.revertedWithCustomError(w.leases, "Lease_BadSignature");
      await delegate(w.bob, codes.accepting);
      expect(await open.staticCall(terms, "0x")).to.equal(1n);
      await delegate(w.bob);
      expect(await openLease(w, w.bob, { payee: w.sponsor.address })).to.equal(1n);
    });

    it("lets its own lot, whatever its code says to questions that are meant for facilities", async () => {
      await delegate(w.sponsor);
      expect(await openLease(w, w.bob, { payee: w.sponsor.address })).to.equal(1n);
    });

    for (const code of ["refusing", "accepting"] as const)
      it(`as a lien holder with ${code} code, neither blocks a purchase nor keeps both price and lot`, async () => {
        await w.registry.connect(w.sponsor).offerLien(LOT_1, w.mallory);
        await w.registry.connect(w.mallory).takeLien(LOT_1);
        const exit = { ...NO_CLAUSES.exit, purchaseAssets: 1000n * USD };
        const leaseId = await openLease(w, w.bob, { payee: w.mallory.address, exit });
        await delegate(w.mallory, codes[code]);
        await w.networkHelpers.time.increase(2 * DAY);
        await expect(w.leases.connect(w.bob).purchase(leaseId)).to.emit(w.leases, "PriceHeld");
        await w.networkHelpers.time.increase(30 * DAY);
        await w.leases.endPurchase(leaseId);
        expect(await w.leases.collectableAssets(w.bob, w.asset)).to.equal(exit.purchaseAssets);
      });

    it("signs orders with its key", async () => {
      const senior = w.tokens[0]!;
      const valuation = await w.ethers.deployContract("MockValuation");
      const exchange = await w.ethers.deployContract("ShareExchange", [w.manager, valuation, w.admin]);
      await senior.connect(w.alice).approve(exchange, 2n * USD);
      await w.asset.connect(w.carol).approve(exchange, 2n * USD);
      await delegate(w.alice);
      const order = {
        maker: w.alice.address,
        taker: ZeroAddress,
        shareToken: await senior.getAddress(),
        asset: await w.asset.getAddress(),
        isSell: true,
        shares: 2n * USD,
        assets: 2n * USD,
        maxAccruedAssets: 0n,
        maxFeeBps: 0n,
        expiresAt: BigInt(FOREVER),
        nonce: 0n,
        salt: ZeroHash,
      };
      const domain = domainOf(await exchange.eip712Domain());
      for (const signature of [
        await signOrder(w.alice, domain, order),
        await signPaidOrder(w.alice, domain, order, 0n),
      ]) {
        await exchange.connect(w.carol).fill(order, signature, USD, USD, w.carol);
      }
      expect(await senior.balanceOf(w.carol)).to.equal(2n * USD);
    });

    it("signs an audit statement with its key", async () => {
      const statements = await w.ethers.deployContract("AuditStatements", [w.manager, 0]);
      await delegate(w.admin);
      const statement = {
        auditor: w.admin.address,
        subject: w.target,
        fromEpoch: 1n,
        toEpoch: 2n,
        headHash: id("head"),
        findingsHash: id("findings"),
        opinion: 1n,
        signedAt: BigInt(await w.networkHelpers.time.latest()),
      };
      const signature = await signStatement(w.admin, domainOf(await statements.eip712Domain()), statement);
      await expect(statements.record(statement, signature)).not.to.revert(w.ethers);
    });

    it("signs a quote of the index with its key", async () => {
      const index = await w.ethers.deployContract("ComputeIndex", [w.manager, 3, 2000, 5000]);
      const { types } = structOf(ComputeIndex__factory.abi, "fix", "quotes");
      const quotes = [];
      const signatures = [];
      await delegate(w.bob);
      for (const one of [w.alice, w.bob, w.carol].sort((a, b) => (BigInt(a.address) < BigInt(b.address) ? -1 : 1))) {
        await index.listPublisher(one, true);
        const quote = { publisher: one.address, modelId: id("model"), dayAt: at("2026-12-30"), rateWad: 10n ** 18n };
        quotes.push(quote);
        signatures.push(await one.signTypedData(domainOf(await index.eip712Domain()), types, quote));
      }
      await expect(index.fix(quotes, signatures)).to.emit(index, "Fixed");
    });
  });
});
