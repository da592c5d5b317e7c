import { expect } from "chai";
import { declareDefault } from "../../../server/actions/due/arrears.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { PURCHASE, keptWorld } from "./coreWorld.ts";

// The leases count a rest without its late fee, and less the escrow. A default that they refuse is a failure of the
// keeper, which it would repeat on every turn.

describe("Finding: the keeper counted late fees and escrow towards a quarter of a rent", () => {
  it("declares a default from the same base unit on as the leases", async () => {
    const w = await keptWorld(PURCHASE);
    await w.invoice(0);
    const { assets } = await w.leases.receivable(1, 0);
    await w.leases.connect(w.lessee).pay(1, 0, assets - assets / 4n - 1n);
    await w.time.increase(60 * DAY);
    const outcome = async () => {
      const calls: string[] = [];
      const attempt = ({ verb }: { verb: string }) => Promise.resolve(void calls.push(verb));
      const nowAt = BigInt(await w.time.latest());
      await declareDefault({ contracts: w.contracts, nowAt, attempt, dustAssets: () => Promise.resolve(1n) }, 1n);
      return [calls, await accepted(w.leases.declareDefault.staticCall(1, 0))];
    };
    expect(await outcome()).to.deep.equal([["default"], true]);
    await w.leases.connect(w.lessee).prepay(1, 1);
    expect(await outcome()).to.deep.equal([[], false]);
  });
});
