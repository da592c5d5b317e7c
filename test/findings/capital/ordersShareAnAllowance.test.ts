import { expect } from "chai";
import { MaxUint256, ZeroAddress } from "ethers";

import type { ActionContext, Plan } from "../../../server/actions/action.ts";
import { verdictOf } from "../../../server/actions/risks.ts";
import { fillsPlan } from "../../../server/actions/trading/fills.ts";
import { amountsAt, orderPlan } from "../../../server/actions/trading/orders.ts";
import { orderOfTerms } from "../../../server/model/offers.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import type { Addresses } from "../../../server/protocol/deployment.ts";
import { WAD } from "../../../server/protocol/units.ts";
import type { SignedOrder } from "../../../server/schemas/exchange.ts";
import { ANY_FACTORY, CURRENT_LEASES, STATUS, networkHelpers, stage } from "../../contracts/exchangeWorld.ts";
import { USD } from "../../contracts/facilityWorld.ts";

/** A maker without an allowance, who trades at a price of 1. Its book lags: it calls every order open. */
async function makerOf(isSell: boolean, hasBook: boolean) {
  const s = await networkHelpers.loadFixture(stage);
  const [signer, coin] = isSell ? [s.alice, s.senior.connect(s.alice)] : [s.carol, s.asset.connect(s.carol)];
  await coin.approve(s.exchange, 0);
  const book: SignedOrder[] = [];
  const addresses = { exchange: s.exchange.target } as Addresses;
  const unappraised = () => Promise.resolve({ computedAt: 0n, exitAssets: 0n, entryAssets: 0n });
  const { exchange, classToken, facility } = contractsAt(addresses, signer);
  const api = {
    request: () => Promise.resolve(),
    list: () => Promise.resolve(book.map((one) => ({ ...one, status: "Open" }))),
  };
  const context = {
    account: signer.address,
    provider: s.ethers.provider,
    deployment: { addresses },
    contracts: {
      exchange,
      classToken,
      facility,
      leases: CURRENT_LEASES,
      facilities: ANY_FACTORY,
      valuation: { classValue: unappraised, appraisal: unappraised },
    },
    api: hasBook ? api : undefined,
  } as unknown as ActionContext;
  const carryOut = async ({ steps }: Plan) => {
    for (const step of steps)
      await ("run" in step ? step.run(signer, []) : signer.sendTransaction({ to: step.to, data: step.data }));
  };
  const place = async (count: bigint) => {
    const { shareToken, asset } = s.selling;
    const placement = { shareToken, asset, dayCount: 7n, ...amountsAt(count * USD, WAD, isSell, false) };
    const plan = await orderPlan(context, placement, { onSigned: (one) => book.push(one) });
    await carryOut(plan);
    const { order, signature } = book.at(-1)!;
    return { ...plan, order: orderOfTerms(order), signature, said: plan.warnings!.map(({ en }) => en).join() };
  };
  const allowed = async () => (await coin.allowance(signer, s.exchange)) / USD;
  return { s, coin, context, carryOut, place, allowed };
}

describe("Finding: one trade used up the allowance that a maker's other orders needed", () => {
  for (const isSell of [true, false])
    describe(isSell ? "asks" : "bids", () => {
      for (const hasBook of [true, false])
        it(`can all be filled, ${hasBook ? "with" : "without"} a book`, async () => {
          const { s, place, allowed } = await makerOf(isSell, hasBook);
          for (const { order, signature } of [await place(100n), await place(100n), await place(30n)])
            await s.fill(order, {}, signature);
          expect(await allowed()).to.equal(0n);
        });

      it("stay open after their maker has filled another's order", async () => {
        const { s, context, carryOut, place } = await makerOf(isSell, false);
        const own = await place(100n);
        const order = { ...(isSell ? s.buying : s.selling), maxAccruedAssets: 0n };
        const offer = { order, signature: await s.sign(order) };
        await carryOut(await fillsPlan(context, [{ offer, fillShares: order.shares }]));
        const state = await s.exchange.statusOf(own.order, own.signature, ZeroAddress);
        expect(state).to.deep.equal([STATUS.Open, 100n * USD]);
      });

      it("get no allowance for what is filled or cancelled", async () => {
        const { s, context, place, allowed } = await makerOf(isSell, true);
        const [partly, cancelled] = [await place(100n), await place(50n)];
        await s.fill(partly.order, { shares: 40n * USD }, partly.signature);
        await context.contracts.exchange.cancel(cancelled.order);
        expect((await place(200n)).said).not.to.contain("old price");
        expect(await allowed()).to.equal(260n);
      });

      it("get no new allowance once it was withdrawn, and are named before an approval revives them", async () => {
        const { s, coin, place, allowed } = await makerOf(isSell, true);
        const old = await place(1_000n);
        await coin.approve(s.exchange, 0);
        const { said, ...plan } = await place(10n);
        expect(said).to.contain(old.orderHash).and.contain("old price");
        expect([verdictOf(plan).stops[0]?.loss, await allowed()]).to.deep.equal(["oldOrders", 10n]);
      });
    });

  it("leaves an unlimited allowance as it is", async () => {
    const { s, coin, place } = await makerOf(true, false);
    await coin.approve(s.exchange, MaxUint256);
    expect((await place(10n)).steps).to.have.length(1);
  });
});
