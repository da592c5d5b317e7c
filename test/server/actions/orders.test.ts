import { expect } from "chai";
import type { ActionContext, LateStep } from "../../../server/actions/action.ts";
import { amountsAt, orderPlan } from "../../../server/actions/trading/orders.ts";
import type { SignedOrder } from "../../../server/schemas/exchange.ts";
import { USD } from "../../contracts/facilityWorld.ts";
import { ANY_FACTORY, networkHelpers, stage } from "../../contracts/exchangeWorld.ts";
import { signedDigest } from "../../contracts/signedDigest.ts";

// Checks what an account signs for an order against the contracts. Requests to the API are only recorded.

describe("an order that is placed", () => {
  it("is bound to the principal repaid at its preview if it buys, and unbound if it sells", async () => {
    const s = await networkHelpers.loadFixture(stage);
    await s.pay(100_000n * USD);
    const repaidRay = await s.senior.principalPerShareRay();
    expect(repaidRay > 0n).to.equal(true);
    const [token, asset, exchange] = [s.selling.shareToken, s.selling.asset, await s.exchange.getAddress()];
    const handedIn: SignedOrder[] = [];
    let status: string | undefined;
    const api = {
      request: (_method: string, _path: string, body: SignedOrder) =>
        status === undefined
          ? Promise.resolve(handedIn.push(body))
          : Promise.reject(Object.assign(new Error("refused"), { facts: { status } })),
    };
    for (const [isSell, signer] of [
      [false, s.carol],
      [true, s.alice],
    ] as const) {
      const context = {
        account: signer.address,
        provider: s.ethers.provider,
        deployment: { addresses: { exchange } },
        contracts: {
          exchange: s.exchange,
          facilities: ANY_FACTORY,
          classToken: (at: string) => s.senior.attach(at),
          facility: () => s.facility,
          valuation: {
            classValue: () => Promise.resolve({ computedAt: 0n, exitAssets: 0n, entryAssets: 0n }),
            appraisal: () => Promise.resolve({ entryAssets: 0n }),
          },
        },
        api,
      } as unknown as ActionContext;
      const placement = { shareToken: token, asset, ...amountsAt(USD, 10n ** 18n, isSell, false), dayCount: 1n };
      const { steps, warnings = [] } = await orderPlan(context, placement);
      expect(warnings.some(({ en }) => en.includes("ends when the tranche repays principal"))).to.equal(!isSell);
      await (steps.at(-1) as LateStep).run(signer, []);
      const { order, signature } = handedIn.at(-1)!;
      const signed = signedDigest(s.domain, order as never, signature);
      expect(signed.maxPaidRay).to.equal(isSell ? undefined : repaidRay + (await s.senior.interestPerShareRay()));
      expect(await s.exchange.statusOf(order, signature, s.ethers.ZeroAddress)).to.deep.equal([0n, USD]);

      // A repeated request finds the order in the book, where it may have been filled meanwhile.
      const outcomes = [];
      for (status of ["Filled", "Expired", undefined])
        outcomes.push(await (steps.at(-1) as LateStep).run(signer, []).catch(String));
      expect(outcomes).to.deep.equal([undefined, "Error: refused", undefined]);
    }
  });
});
