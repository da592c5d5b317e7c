import { expect } from "chai";
import { ZeroAddress } from "ethers";
import type { ActionContext, CallStep } from "../../../server/actions/action.ts";
import { payOff } from "../../../server/actions/workout/payoff.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { EXAMPLE_LOAN, keptWorld } from "./coreWorld.ts";

// No command stopped the sale of a loan's lot. A borrower that sent the net debt by hand still lost the lot, because
// that figure leaves out its own token of equity.

describe("Finding: a borrower in enforcement had no command to stop the sale", () => {
  for (const callableMonth of [3, undefined])
    it(`repays a loan ${callableMonth ? "with" : "without"} a call date, and frees its lot; the fee that is due stays a risk`, async () => {
      const w = await keptWorld(JSON.parse(JSON.stringify({ ...EXAMPLE_LOAN, callableMonth })) as object);
      const { facility, operator } = w;
      await w.punctual(0, 3);
      await w.untilEnforced(30);
      await w.pass(10);
      const address = facility.target as string;
      const context = {
        contracts: w.contracts,
        provider: w.admin.provider,
        account: operator.address,
        deployment: { startBlock: 1, addresses: { asset: w.asset.target }, facilities: [{ address, name: "loan" }] },
        asset: { symbol: "USD", decimalCount: 6 },
      } as unknown as ActionContext;
      const plan = () => payOff.plan(context, { facility: address, maxPrice: undefined });
      expect(await accepted(facility.auctionPriceAssets(1)), "the lot is offered").to.equal(true);
      for (const { to, data } of (await plan()).steps as CallStep[]) await operator.sendTransaction({ to, data });
      expect(await plan().catch((error: unknown) => error)).to.include({ code: "Workout_PaidOff" });
      for (let day = 0; day < 40; day += 10) {
        expect(await accepted(facility.auctionPriceAssets(1)), "the lot is still offered").to.equal(false);
        await w.pass(10);
      }
      expect(await facility.owedAssets(0)).to.equal(0n);
      // The price has no fees, and an enforced facility has no cash for them.
      expect((await facility.fees()).map(({ dueAssets }) => w.whole(dueAssets))).to.deep.equal([2_499, 0]);
      expect(await w.registry.lienHolder(1)).to.equal(ZeroAddress);
      expect((await w.registry.lot(1)).operator).to.equal(operator.address);
    });
});
