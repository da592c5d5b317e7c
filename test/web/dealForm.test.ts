import { expect } from "chai";
import { inCurrency } from "../../web/pages/sponsor/currencySwitch.ts";
import { firstTyped, labelFields, readText, textOf, typedOf } from "../../web/pages/sponsor/dealText.ts";
import { OWN_TERMS } from "../drawnDeals.ts";

const FIRST = firstTyped("2027-02-01");

describe("portal: the form of a deal", () => {
  it("converts its amounts and its calendar with the currency, and back", () => {
    const [yen, euro] = [inCurrency(FIRST, "JPY"), inCurrency(inCurrency(FIRST, "JPY"), "EUR")];
    expect(yen).to.include({ cost: "1,500,000,000", rentPerGpuHour: "360", principal: "975,000,000", calendar: "JP" });
    for (const typed of [FIRST, yen, euro]) expect(readText(textOf(typed))).to.deep.include({ faults: [], notes: [] });
    expect(inCurrency(euro, "USD")).to.deep.equal(FIRST);
  });

  it("refuses a file with draws, and says how to get the file of one", () => {
    const { deal, faults } = readText(JSON.stringify(OWN_TERMS));
    expect([deal, typedOf(JSON.stringify(OWN_TERMS))]).to.deep.equal([undefined, undefined]);
    expect(faults.join("\n")).to.match(/^\/draws is .*rackbond deal FILE --draw N.*$/);
  });

  it("converts by the typed rate, and empties what it cannot read", () => {
    const typed = {
      ...inCurrency(FIRST, "JPY"),
      perDollar: "160",
      cost: "a lot",
      principal: "$5m",
      rentPerGpuHour: "340円",
    };
    expect(inCurrency(typed, "USD")).to.include({ cost: "", principal: "5,000,000", rentPerGpuHour: "2.1250" });
  });

  it("gets every field back from its file, and takes no file that says more", () => {
    const changes = { ownership: "loan", costPayer: "lessee", calendar: "none", callableMonth: "12" };
    const typed = { ...inCurrency(FIRST, "EUR"), ...changes };
    expect(typedOf(textOf(typed).replace("9.5%", "8%"))).to.deep.equal({ ...typed, coupon: "8%" });
    for (const more of ['"balloon": "1m", "coupon"', '"coupon": "1%", "coupon"', "]"])
      expect(typedOf(textOf(typed).replace('"coupon"', more)), more).to.equal(undefined);
    expect(typedOf(textOf({ ...typed, model: "H100" }))).to.equal(undefined);
  });

  it("gives a callable purchase the proposed table, and shows why a deal may not be created", () => {
    const callable = readText(textOf({ ...FIRST, callableMonth: "12" }));
    expect([callable.deal!.callPricesBps!.length > 30, callable.refusals]).to.deep.equal([true, []]);
    const { deal, refusals } = readText(textOf({ ...FIRST, rentPerGpuHour: "1.20" }));
    expect([deal !== undefined, refusals!.map(({ code }) => code)]).to.deep.equal([true, ["Deal_UnlistedRent"]]);
  });

  it("limits later leases by the typed term", () => {
    const { deal } = readText(textOf({ ...FIRST, calendar: "none", termMonths: "84" }));
    expect(deal?.letting?.maxMonths).to.equal(131);
  });

  it("refuses a file that gives a field two values", () => {
    const text = textOf(FIRST).replace('"coupon"', '"coupon": "1%", "coupon"');
    expect(readText(text).faults.join()).to.contain("is written twice");
  });

  it("gives each fault to the field that was typed", () => {
    const typed = { ...inCurrency(FIRST, "JPY"), callableMonth: "12" };
    const names = ["title", "perDollar", "start", "termMonths", "gpus", "country", "cost", "rentPerGpuHour"];
    names.push(
      "freeMonths",
      "stepDownPerYear",
      "dueDays",
      "principal",
      "coupon",
      "callableMonth",
      "reserveMonths",
      "minDscr",
    );
    for (const name of names) {
      const { fieldFaults } = readText(textOf({ ...typed, [name]: "x".repeat(99) }));
      expect([...fieldFaults!.keys()]).to.deep.equal([name]);
    }
    expect(readText(textOf({ ...FIRST, principal: "x" })).fieldFaults!.get("principal")).to.contain("an amount");
    const labels = { coupon: "Coupon" } as Parameters<typeof labelFields>[1];
    expect(labelFields("/classes/0/coupon is high for 30/360", labels)).to.equal("Coupon is high for 30/360");
  });

  it("says when punctual rent would trip a covenant", () =>
    expect(readText(textOf({ ...FIRST, minDscr: "2x" })).notes.join()).to.contain("on 2027-05-03, below the covenant"));
});
