import { expect } from "chai";
import { id } from "ethers";

import { energyMonthOf } from "../../../server/model/energy/comparison.ts";
import type { EnergyEvent, EnergyFacts } from "../../../server/model/energy/facts.ts";
import { emptyMeter, packMeter } from "../../../server/protocol/telemetry/meter.ts";
import { meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import type { LotBudget } from "../../../server/schemas/energy.ts";
import type { Prospectus } from "../../../server/schemas/prospectus.ts";

// April has 720 hours. A lot of 8 GPUs is budgeted with 5 kW at a PUE of 1.25, draws 6 kW at 1.5, and is half allocated.
// Amounts are cents, and a kWh costs 10.

const at = (day: string) => BigInt(Date.parse(`2027-${day}T00:00Z`) / 1000);
const ROW: LotBudget = {
  lotId: "1",
  model: "H200",
  gpuCount: 8,
  itW: 5_000,
  pueE4: 12_500,
  mwhPriceAssets: "10000",
  colocationAssets: "150000",
  otherAssets: "30000",
  feeIndex: 1,
};
const event = (name: EnergyEvent["name"], day: string, args: object) => ({ name, at: at(day), args }) as EnergyEvent;
const pledged = (day: string, lotId = "1", gpuCount = "8", model = "H200") => [
  event("LotRegistered", day, { lotId, lot: { modelId: id(model), gpuCount } }),
  event("Pledged", day, { lotId }),
];
const leased = (terms: object = {}, lotId = "1") =>
  event("Opened", "01-01", {
    leaseId: lotId,
    lotId,
    terms: {
      asset: "token",
      pricing: "0",
      startAt: String(at("01-01")),
      periodCount: "12",
      baseRentAssets: "1200000",
      exit: { renewalRentBps: "5000" },
      ...terms,
    },
  });
const invoiced = (periodIndex: number, statement: object, payee = "facility") =>
  event("Invoiced", "05-02", {
    leaseId: "1",
    periodIndex,
    payee,
    statement: { baseAssets: "0", meteredAssets: "0", ...statement },
  });
const signed = (version: number, day: string, budgets: LotBudget[]) => ({
  prospectus: { version, budgets } as Prospectus,
  digest: id(day),
  receivedAt: String(at(day)),
});
const feeOf = (collectionsBps: string, fixedAssets = "0") => ({
  payee: "",
  collectionsBps,
  fixedAssets,
  capAssets: "0",
});

function metersUntil(day: string): EnergyFacts["meterWordsAt"] {
  return (epoch) => {
    const hours = BigInt(Math.min(Number(epoch) + 1, Number(at(day)) / 3600)) - at("01-01") / 3600n;
    const meter = {
      ...emptyMeter(8n),
      availableGpuSec: hours * 7n * 3600n,
      curtailedGpuSec: hours * 3600n,
      allocatedGpuSec: hours * 4n * 3600n,
      itEnergyWh: hours * 6_000n,
      facilityEnergyWh: hours * 9_000n,
    };
    return Promise.resolve(meterWordsOf([packMeter(1n, 700n, meter)]));
  };
}

const factsOf = (change: Partial<EnergyFacts>): EnergyFacts => ({
  address: "facility",
  settings: { asset: "token", fees: [feeOf("100", "999"), feeOf("2000")] },
  datesAt: null,
  prospectuses: [signed(1, "01-01", [ROW])],
  events: [...pledged("01-01"), leased()],
  filedUntilAt: at("06-01"),
  meterWordsAt: metersUntil("12-01"),
  ...change,
});
const april = async (change: Partial<EnergyFacts> = {}) =>
  (await energyMonthOf(factsOf(change), "2027-04")).comparison!;
const withEvents = (...events: EnergyEvent[]) => april({ events: [...pledged("01-01"), ...events] });

describe("a month's budget beside its meters", () => {
  it("has both sides in energy and money, and splits their difference into load and PUE", async () => {
    expect(await april()).to.deep.include({
      budgeted: {
        itEnergyWh: "3600000",
        facilityEnergyWh: "4500000",
        pueE4: 12_500,
        powerAssets: "45000",
        costAssets: "225000",
      },
      metered: {
        itEnergyWh: "4320000",
        facilityEnergyWh: "6480000",
        pueE4: 15_000,
        powerAssets: "64800",
        costAssets: "244800",
      },
      loadVarianceAssets: "9000",
      pueVarianceAssets: "10800",
      pueTenthAssets: "4320",
      feeAssets: "240000",
    });
  });

  it("raises the alert only for a cost above the fee, over at least seven days", async () => {
    expect((await withEvents(leased({ baseRentAssets: "1224000" }))).isOverFee).to.equal(false);
    expect((await withEvents(leased({ baseRentAssets: "1223995" }))).isOverFee).to.equal(true);
    expect((await april({ filedUntilAt: at("04-08") - 3600n })).isOverFee).to.equal(false);
    expect((await april({ filedUntilAt: at("04-08") })).isOverFee).to.equal(true);
  });

  it("is by default the newest month that has a week, or the first or last one of the facility", async () => {
    const monthOf = async (change: Partial<EnergyFacts>) => (await energyMonthOf(factsOf(change))).month;
    expect(await monthOf({ filedUntilAt: at("04-08") - 3600n })).to.equal("2027-03");
    expect(await monthOf({ filedUntilAt: at("04-08") })).to.equal("2027-04");
    expect(await monthOf({ filedUntilAt: at("01-02") })).to.equal("2027-01");
    expect(await monthOf({ events: [...pledged("01-01"), event("Released", "02-20", { lotId: "1" })] })).to.equal(
      "2027-02",
    );
  });

  it("charges hours without a reading at the budget", async () => {
    const half = await april({ meterWordsAt: metersUntil("04-16") });
    expect([half.budgeted.powerAssets, half.unmeasuredPowerAssets, half.metered.costAssets]).to.deep.equal([
      "22500",
      "22500",
      "234900",
    ]);
    const dropped = await april({
      meterWordsAt: async (epoch) => (epoch < at("04-16") / 3600n ? await metersUntil("12-01")(epoch) : []),
    });
    expect(dropped.metered).to.include({ pueE4: null, costAssets: "225000" });
  });

  it("counts a lot only while it is pledged and in service", async () => {
    for (const events of [
      [leased(), ...pledged("04-11"), event("LotSold", "04-21", { lotId: "1" })],
      [leased(), ...pledged("01-01"), event("Released", "04-06", { lotId: "1" }), ...pledged("04-26")],
      [leased({ startAt: String(at("04-21")) }), ...pledged("01-01")],
    ]) {
      const { metered, feeAssets } = await april({ events });
      expect([metered.costAssets, feeAssets]).to.deep.equal(["81600", "80000"]);
    }
  });

  it("scales a model's row to a lot without its own, and names the lots whose costs are left out", async () => {
    const events = [
      ...pledged("01-01"),
      ...pledged("01-01", "2", "16"),
      ...pledged("01-01", "3"),
      ...pledged("01-01", "4", "8", "B200"),
      leased({ tripleNet: true }, "3"),
    ];
    const prospectuses = [signed(1, "01-01", [{ ...ROW, lotId: "0", colocationAssets: "1000" }, ROW])];
    const { lots, comparison } = await energyMonthOf(factsOf({ events, prospectuses }), "2027-04");
    expect(lots.map(({ basis }) => basis)).to.deep.equal(["Budget", "Budget", "TripleNet", "NoBudget"]);
    expect(comparison).to.include({ colocationAssets: "152000", unmeasuredPowerAssets: "90000", feeAssets: "240000" });
    expect(await april({ prospectuses: [] })).to.equal(null);
  });

  it("keeps the budget that was in force at the month's end", async () => {
    const prospectuses = [
      signed(4, "05-01", [ROW]),
      signed(3, "04-30", []),
      signed(2, "04-20", [ROW]),
      signed(1, "01-01", [ROW]),
    ];
    expect((await april({ prospectuses })).prospectusVersion).to.equal(2);
    expect((await april({ prospectuses: prospectuses.slice(0, 1) })).prospectusVersion).to.equal(4);
  });

  const indexed = leased({ pricing: "2", index: { floorAssets: "100" } });
  const remitted = (day: string) =>
    event("Remitted", day, { lotId: "1", payee: "facility", asset: "token", assets: "700", dayAt: at(day) });
  for (const [what, rentAssets, ...events] of [
    ["periods that begin within the month", 1_200_000, leased({ startAt: String(at("01-16")) })],
    [
      "a free month",
      0,
      leased(),
      event("RentStepped", "01-01", { leaseId: "1", steps: [{ fromPeriodIndex: "0", rentBps: "0" }] }),
    ],
    ["a default", 400_000, leased(), event("Defaulted", "04-11", { leaseId: "1", endAt: String(at("04-11")) })],
    ["a renewal", 600_000, leased({ periodCount: "3" }), event("Renewed", "03-01", { leaseId: "1", periodCount: "6" })],
    ["a credit", 900_000, leased(), invoiced(3, { baseAssets: "1200000", dueAssets: "900000" })],
    ["another payee's invoice", 0, leased(), invoiced(3, { baseAssets: "1", dueAssets: "1" }, "operator")],
    ["metered hours", 576_000, leased({ pricing: "1", gpuHourRateAssets: "200" })],
    ["an index before any invoice", 288_000, indexed],
    ["an index after an invoice", 864_000, indexed, invoiced(2, { rateAssets: "300" })],
    ["sold hours", 500, event("RentCapped", "04-01", { assets: "200" }), remitted("04-01"), remitted("05-01")],
  ] as const)
    it(`has the rent of ${what}`, async () => {
      expect((await withEvents(...events)).rentAssets).to.equal(String(rentAssets));
    });

  it("sets part of a fixed fee against part of a month", async () => {
    const settings = { asset: "token", fees: [feeOf("100"), feeOf("0", "240000")] };
    expect(await april({ settings, filedUntilAt: at("04-11") })).to.include({ feeAssets: "80000", isOverFee: true });
  });

  it("spreads a quarterly fixed fee over its months, and shows what was paid of it", async () => {
    const paid = (day: string, kind: string, subjectIndex: string) =>
      event("StepPaid", day, { step: { kind, subjectIndex }, paidAssets: "5" });
    const comparison = await april({
      settings: { asset: "token", fees: [feeOf("100"), feeOf("0", "900000")] },
      datesAt: ["04-15", "07-15", "10-15"].map((day) => String(at(day))),
      events: [
        ...pledged("01-01"),
        paid("04-15", "0", "1"),
        paid("04-15", "6", "1"),
        paid("04-15", "0", "0"),
        paid("04-15", "1", "1"),
        paid("05-01", "0", "1"),
      ],
    });
    expect(comparison).to.include({ feeAssets: "300000", feePaidAssets: "10" });
  });
});
