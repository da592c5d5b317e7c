import { expect } from "chai";

import { CATALOGUE } from "../../server/actions/catalogue.ts";
import { firstText, readFields } from "../../server/actions/fields.ts";
import { order } from "../../server/actions/trading/orders.ts";
import { suggestedTexts } from "../../web/action/formTexts.ts";
import { scripted } from "../worlds/scripted.ts";

describe("the texts with which a page starts", () => {
  const { context } = scripted({ "exchange.feeBps": 0n, "exchange.MAX_FEE_BPS": 100n });
  const { withAccrued, maxFee, days } = order.fields;
  const fields = { withAccrued, maxFee, days };

  it("are the suggested ones, or else the defaults", async () => {
    expect(Object.values(fields).map(firstText)).to.deep.equal(["on", "1", "7"]);
    const input = await readFields(fields, context, { ...suggestedTexts(fields), days: undefined });
    expect(input).to.deep.equal({ withAccrued: true, maxFee: 100n, days: 7n });
  });

  it("change no default of a command", async () => {
    expect(await readFields(fields, context, {})).to.deep.equal({ days: 7n });
  });

  it("are valid, and repeat no default", async () => {
    for (const action of CATALOGUE)
      for (const [name, field] of Object.entries(action.fields)) {
        if (field.suggested === undefined) continue;
        expect(field.suggested, `${action.name} ${name}`).not.to.equal(field.byDefault);
        await field.read(field.suggested, context, {} as never);
      }
  });
});
