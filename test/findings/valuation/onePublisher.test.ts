import { expect } from "chai";
import { id } from "ethers";
import { fixArguments, signQuote, type SignedQuote } from "../../../server/actions/marketData/quotes.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { guardedWorld } from "../../contracts/guardedWorld.ts";

// Whoever fixes a day chooses the quotes. This tries every choice on the deployed index, with five publishers.

const CENT = 10n ** 16n;
const DAY = 86_400n;

describe("Findings: dishonest publishers who also fix the day", function () {
  this.timeout(300_000);

  /** The lowest and the highest rate, in cents, that any set of quotes fixes. */
  async function reach(honestCents: readonly number[], falseCents: readonly number[]) {
    const { ethers, addresses, startAt, admin, operator, lessee, alice, bob } = await guardedWorld();
    const index = await ethers.getContractAt("ComputeIndex", addresses.computeIndex);
    const publishers = [admin, operator, lessee, alice, bob];
    for (const publisher of publishers) await index.listPublisher(publisher, true);
    const domain = domainOf(await index.eip712Domain());
    const day = { modelId: id("NVIDIA H200"), dayAt: BigInt(startAt) - 5n * DAY };
    const rates: number[] = [];
    for (const lie of falseCents) {
      const quotes: SignedQuote[] = [];
      for (const [i, signer] of publishers.entries()) {
        const rateWad = BigInt(honestCents[i] ?? lie) * CENT;
        quotes.push(await signQuote(signer, domain, { ...day, publisher: signer.address, rateWad }));
      }
      for (let bits = 1; bits < 32; bits++) {
        const chosen = quotes.filter((_, i) => (bits >> i) & 1);
        const fixedWad = await index.fix.staticCall(...fixArguments(chosen)).catch(() => undefined);
        if (fixedWad !== undefined) rates.push(Number(fixedWad / CENT));
      }
    }
    return [Math.min(...rates), Math.max(...rates)];
  }

  it("one cannot leave the range of the honest quotes", async () => {
    expect(await reach([190, 195, 205, 210], [1, 150, 165, 190, 200, 210, 240, 260, 9_000])).to.deep.equal([190, 210]);
  });

  it("two move the rate by a sixth down or a quarter up", async () => {
    expect(await reach([200, 200, 200], [100, 166, 167, 250, 251, 400])).to.deep.equal([167, 250]);
  });
});
