import { expect } from "chai";
import type { Facility } from "../../server/schemas/api.ts";
import type { OrderRecord } from "../../server/schemas/exchange.ts";
import { featuredOf, isInTrouble, offerListOf, shortModelOf, shownRowsOf } from "../../web/parts/tranche/offerList.ts";

const NOW_AT = 1000;
const SOUND = {
  state: "Performing",
  ownership: "purchase",
  asset: "usd",
  gpuCount: "8",
  paymentCount: 1,
  raiseUntilAt: "1000",
  lotIds: ["1"],
  cautions: [],
  breaches: [],
  plantedLeaseIds: [],
  unwoundAt: null,
  paidOffAt: null,
};

/** The tokens of facility A are A0, A1 and so on, and the last one is the equity. */
function facility(name: string, changes: object = {}, tranches: object[] = [{}, {}]): Facility {
  const usual = { targetAssets: "100", totalShares: "100", owedAssets: "100", lossAssets: "0" };
  const classes = tranches.map((own, classIndex) => {
    const kind = classIndex < tranches.length - 1 ? "Senior" : "Residual";
    return { ...usual, classIndex, token: `${name}${classIndex}`, kind, ...own };
  });
  return { ...SOUND, name, classes, ...changes } as unknown as Facility;
}
const ask = (shareToken: string, changes = {}) =>
  ({ order: { shareToken, asset: "usd", taker: "0x0", ...changes }, fillableShares: "1" }) as OrderRecord;
const listed = (facilities: Facility[], asks: OrderRecord[] = []) =>
  Object.values(offerListOf(facilities, asks, NOW_AT)).map((list) => list.map(({ of }) => of.token).join(" "));

describe("the first page's offers", () => {
  it("are ranked by being on offer, by protections, by seniority and then by size", () => {
    const unprotected = facility("U", { gpuCount: "999", cautions: [{ code: "NothingListed" }] });
    const all = [unprotected, facility("A"), facility("B", { gpuCount: "64" }, [{}, {}, {}])];
    const asks = ["U0", "A0", "A1", "B0", "B1"].map((token) => ask(token));
    expect(listed(all, asks)).to.deep.equal(["B0 A0 B1 A1 U0 B2 U1", ""]);
  });

  it("leave out a loan of which nothing is on offer, unless nothing else is", () => {
    const shown = (asks: OrderRecord[]) =>
      shownRowsOf(offerListOf([facility("A"), facility("L")], asks, NOW_AT).rows).map(({ of }) => of.token);
    expect(shown([ask("A0")])).to.deep.equal(["A0", "A1"]);
    expect(shown([])).to.have.length(4);
  });

  it("count no order for a named buyer or in another currency", () => {
    const { rows } = offerListOf([facility("A")], [ask("A0", { taker: "0x1" }), ask("A1", { asset: "yen" })], NOW_AT);
    expect(rows.map(({ isOffered }) => isOffered)).to.deep.equal([false, false]);
  });

  it("have a raise until it is full or its last second has passed", () => {
    const raise = (raiseUntilAt: string) =>
      facility("R", { state: "Raising", raiseUntilAt }, [{ totalShares: "99" }, {}]);
    expect(listed([raise("1000"), facility("F", { state: "Funding" })], [ask("F1")])).to.deep.equal(["R0 F1", "R1 F0"]);
    expect(listed([raise("999")])).to.deep.equal(["", "R1"]);
  });

  it("leave out a borrower's stake, repaid debt, ended facilities and contracts with known errors", () => {
    const others = [{ state: "Closed" }, { state: "Refunding" }, { paidOffAt: "1" }, { isOlder: true }].map((changes) =>
      facility("X", changes),
    );
    const loan = facility("L", { ownership: "loan" }, [{ owedAssets: "0" }, {}, {}]);
    expect(listed([loan, ...others])).to.deep.equal(["L1", ""]);
    expect(others.filter(isInTrouble)).to.deep.equal([]);
  });

  it("never advertise a facility in trouble", () => {
    const troubles = [
      ...["CashTrap", "EarlyAmortisation", "Enforcement"].map((state) => ({ state })),
      { arrears: {} },
      { lowDscr: {} },
      { breaches: [{}] },
      { plantedLeaseIds: ["1"] },
      { standstill: { untilAt: "1" } },
      { unwindableAt: "1" },
      { state: "Closed", unwoundAt: "1" },
    ].map((changes) => facility("T", changes));
    troubles.push(facility("T", { state: "Closed" }, [{ lossAssets: "1" }, {}]));
    expect(troubles.filter((one) => !isInTrouble(one))).to.deep.equal([]);
    expect(listed(troubles, [ask("T0")])).to.deep.equal(["", ""]);
    expect(featuredOf(troubles)).to.equal(undefined);
  });

  it("stand below the GPUs of the largest facility that has paid", () => {
    const all = [facility("A"), facility("B", { gpuCount: "64" }), facility("C", { gpuCount: "99", paymentCount: 0 })];
    expect(featuredOf(all)?.name).to.equal("B");
  });

  it("name a model only if all GPUs have it", () => {
    expect(shortModelOf(["NVIDIA H100 80GB HBM3", "NVIDIA H100 PCIe"])).to.equal("H100");
    expect(shortModelOf(["AMD Instinct MI300X"])).to.equal("MI300X");
    expect(shortModelOf(["NVIDIA H100 PCIe", "NVIDIA GeForce RTX 4090"])).to.equal(undefined);
  });
});
