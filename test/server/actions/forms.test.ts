import { rejects } from "node:assert/strict";

import { expect } from "chai";
import type { Wallet } from "ethers";

import type { Action, Plan } from "../../../server/actions/action.ts";
import { BUY } from "../../../server/actions/compute/buying.ts";
import { planFromTexts } from "../../../server/actions/fields.ts";
import { figureText } from "../../../server/actions/figures.ts";
import { payInvoice, prepayRent } from "../../../server/actions/lessee/paying.ts";
import { postBond } from "../../../server/actions/operator/bonds.ts";
import { START_ACTIONS } from "../../../server/actions/operator/financing.ts";
import { collectRent } from "../../../server/actions/operator/leases.ts";
import { COMMIT } from "../../../server/actions/power/delivering.ts";
import { unitOf } from "../../../server/actions/stablecoin/wallet.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { fieldText } from "../../../web/action/formTexts.ts";
import { FREE, USD, startMarket, type MarketStage } from "../../worlds/market.ts";

// On the page of actions a visitor types every id, and no page around the form shows what it belongs to.

describe("a plan from typed texts", () => {
  let s: MarketStage;
  before(async () => (s = await startMarket()));
  after(() => s.stop());

  async function planOf(action: Action, { address: account }: Wallet, texts: Record<string, string>): Promise<Plan> {
    const { deployment, provider } = s;
    const contracts = contractsAt(deployment.addresses, provider);
    const asset = await unitOf({ contracts }, deployment.addresses.asset);
    return await planFromTexts(action, { deployment, provider, contracts, account, asset }, texts);
  }
  const figuresOf = ({ effects }: Plan) => effects.map(({ after }) => figureText(after)).join("\n");

  it("pays somebody else's lease or deposit only for the account that is named", async () => {
    const [lessee, operator] = [s.cast.lessees[0]!, s.cast.operator];
    const cases: [Action, Wallet, Record<string, string>, string, string][] = [
      [payInvoice, lessee, { lease: "1", month: "1" }, "lessee", "Lease_OtherLessee"],
      [prepayRent, lessee, { lease: "1", amount: "5" }, "lessee", "Lease_OtherLessee"],
      [postBond, operator, { lot: "3", amount: "5" }, "operator", "Operator_OthersLot"],
    ];
    for (const [action, owner, texts, field, code] of cases) {
      for (const named of [{}, { [field]: s.alice.address }])
        await rejects(planOf(action, s.bob, { ...texts, ...named }), { code });
      await planOf(action, s.bob, { ...texts, [field]: owner.address });
      await planOf(action, owner, texts);
    }
  });

  it("refuses hours beside a resale, which is sold for all of its own", async () => {
    const rightId = await s.buy(s.alice, await s.issue({ lotId: FREE }), 4, 8, 1);
    await send(s.marketOf(s.alice).list(rightId, 1, 2n * USD));
    const texts = { listing: "1", price: "2" };
    expect((await planOf(BUY, s.bob, texts)).preview).to.include({ paidAssets: 8n * USD });
    const refusal = await planOf(BUY, s.bob, { ...texts, hours: "1" }).catch((error: unknown) => error);
    expect(refusal).to.be.instanceOf(Refusal).and.include({ code: "Config_NoHours" });
  });

  it("names the facility that it chose by default", async () => {
    for (const action of START_ACTIONS)
      expect(figuresOf(await planOf(action, s.cast.sponsor, {})), action.name).to.include(s.facility);
  });

  it("shows another token than the settlement token with its address", async () => {
    const { asset } = s.deployment.addresses;
    const other = s.deployment.facilities[0]!.classTokens[0]!;
    expect(figuresOf(await planOf(collectRent, s.bob, { asset: other }))).to.include(`(${other})`);
    expect(figuresOf(await planOf(collectRent, s.bob, {}))).not.to.include(asset);
  });

  it("reads energy as it reads money, so that 1.500 is not taken for 1.5 kWh", () => {
    expect(fieldText(COMMIT.fields.kwh, "1.500", "de")).to.deep.equal(["1.500", "1500"]);
    expect(fieldText(COMMIT.fields.kwh, "1.234 kWh", "de")).to.deep.equal(["1.234", "1234"]);
    expect(fieldText(COMMIT.fields.kwh, "1,500", "en")).to.equal("1500");
  });
});
