import { expect } from "chai";
import { leaseTermsOf } from "../../server/model/deal/leases.ts";
import { parseDeal } from "../../server/model/dealFile.ts";
import { NO_NOTICE_SEC, termsFaults } from "../../server/protocol/leaseTerms.ts";
import type { LeaseTermsJson } from "../../server/protocol/leasing/drafts.ts";
import { USUAL, fieldOf, termsFromFields, type DraftFields } from "../../server/wording/draftFields.ts";

const [LESSEE, PAYEE, ASSET, INDEX] = ["11", "22", "33", "44"].map((pair) => `0x${pair.repeat(20)}`) as [
  string,
  string,
  string,
  string,
];
const SALT = `0x${"55".repeat(32)}`;
const place = { payee: PAYEE, asset: ASSET, assetDecimalCount: 6, indexSource: INDEX, salt: SALT };
const contract = {
  nowAt: BigInt(Date.UTC(2026, 1, 1) / 1000),
  payee: PAYEE,
  country: "US",
  isRetired: false,
  assetDecimalCount: 6,
};
const FIELDS: DraftFields = {
  ...USUAL,
  lotId: "7",
  lessee: ` ${LESSEE} `,
  startDay: "2026-02-15",
  baseRent: "12,500.25",
};

const made = (fields: Partial<DraftFields>): LeaseTermsJson => {
  const terms = termsFromFields({ ...FIELDS, ...fields }, place, "en-US");
  if (Array.isArray(terms)) throw new Error(JSON.stringify(terms));
  return terms;
};

describe("portal: the form of a lease", () => {
  it("gives the lessee no exit, also in the month of an option and in a renewal", () => {
    const exitOf = (fields: Partial<DraftFields>) => made({ months: "48", ...fields }).exit;
    expect(exitOf({ terminationFee: "7" })).to.include({ minPeriodCount: 48, terminationFeeAssets: "0" });
    expect(exitOf({ purchase: "50,000" })).to.include({ minPeriodCount: 47, noticeSec: NO_NOTICE_SEC });
    expect(exitOf({ renewalMonths: "12", renewalRent: "90" })).to.include({ noticeSec: NO_NOTICE_SEC });
  });

  it("has the exit of a deal file's lease, with the last rent in the price of an option", () => {
    const option = [{ purchase: "100000" }, { purchase: "100000" }] as const;
    const renewal = [{ renewalMonths: "12", renewalRent: "90" }, { renewal: { months: 12, rent: "90%" } }] as const;
    const steps = [{ rentSteps: "13:90" }, { steps: [{ fromMonth: 12, rentBps: 9_000 }] }] as const;
    for (const clauses of [[], [option], [renewal], [option, renewal, steps]]) {
      const merge = (side: 0 | 1) => Object.assign({}, ...clauses.map((both) => both[side])) as object;
      const lots = [{ model: "H200", gpus: 8, country: "US", cost: "280000", lease: { rent: "14000", ...merge(1) } }];
      const classes = [{ principal: "50000", coupon: "9%" }];
      const file = { name: "own", ownership: "loan", start: "2026-02-15", termMonths: 36, lots, classes };
      const deal = parseDeal("deal", file).content;
      const filed = leaseTermsOf(deal, deal.leases[0]!, { ...place, lotId: 7n, lessee: LESSEE });
      expect(made({ baseRent: "14000", ...merge(0) }).exit, JSON.stringify(clauses)).to.deep.equal(filed.exit);
    }
    expect(made({ baseRent: "14000", purchase: "100000", rentSteps: "13:90" }).exit).to.include({
      purchaseAssets: "112600000000",
      terminationFeeAssets: "12600000000",
    });
  });

  it("gives the lessee the exit that is written", () => {
    const { exit } = made({ minMonths: "12", terminationFee: "7", purchase: "9" });
    expect(exit.purchaseAssets).to.equal("9000000");
    expect(exit).to.include({ minPeriodCount: 12, noticeSec: 2_592_000, terminationFeeAssets: "7000000" });
  });

  it("reads steps of the rent with either decimal mark, and in full-width signs", () => {
    for (const rentSteps of [
      "1:0,2:92.5,13:110",
      "1:0,2:92,5,13:110",
      " 1: 0 %; 2: 92,5 % 13:110%",
      "１：０、２：９２．５、１３：１１０％",
    ])
      expect(made({ rentSteps }).rentSteps, rentSteps).to.deep.equal([
        { fromPeriodIndex: 0, rentBps: 0 },
        { fromPeriodIndex: 1, rentBps: 9_250 },
        { fromPeriodIndex: 12, rentBps: 11_000 },
      ]);
    for (const rentSteps of ["0:50", "13", "13:", "13:-5", "13:656", "2:50 90"])
      expect(() => made({ rentSteps }), rentSteps).to.throw('"what":"steps"');
  });

  it("refuses the steps that the contract would refuse", () => {
    const codes = (fields: Partial<DraftFields>) => termsFaults(made(fields), contract).map(({ code }) => code);
    const ten = Array.from({ length: 10 }, (_, place) => `${27 + place}:90`).join(" ");
    expect(codes({ rentSteps: ten })).to.deep.equal([]);
    for (const rentSteps of [`1:0 ${ten}`, "37:90", "2:100 2:100", "2:0", "1:0 8:100", "5:89.99"])
      expect(codes({ rentSteps }), rentSteps).to.deep.equal(["Lease_BadSteps"]);
    expect(codes({ rentSteps: "13:90", pricing: "Metered", gpuHourRate: "2" })).to.deep.equal(["Lease_BadSteps"]);
  });

  it("is the terms that the contract takes: percent as basis points, days as seconds, amounts exact", () => {
    const terms = made({ deposit: "0.000001", sla: [{ availability: "99.5", credit: "10" }], countries: "us, Canada" });
    expect(terms).to.deep.equal({
      lotId: "7",
      lessee: LESSEE,
      payee: PAYEE,
      asset: ASSET,
      pricing: "TakeOrPay",
      startAt: String(Date.UTC(2026, 1, 15) / 1000),
      periodCount: 36,
      baseRentAssets: "12500250000",
      gpuHourRateAssets: "0",
      index: { source: `0x${"0".repeat(40)}`, participationBps: 0, floorAssets: "0", capAssets: "0" },
      efficiency: { metric: "None", targetUnits: 0, sharedBps: 0, maxBps: 0, kWhRateAssets: "0" },
      payment: {
        dueSec: 864_000,
        lateFeeBps: 1200,
        cureSec: 1_728_000,
        prepaidMonthCount: 0,
        depositAssets: "1",
      },
      exit: {
        minPeriodCount: 36,
        noticeSec: 0,
        renewalPeriodCount: 0,
        renewalRentBps: 0,
        terminationFeeAssets: "0",
        purchaseAssets: "0",
      },
      tripleNet: false,
      relatedParty: false,
      lesseeBucket: 4,
      countries: ["US", "CA"],
      sla: [{ availabilityBps: 9950, creditBps: 1000 }],
      documentHash: `0x${"0".repeat(64)}`,
      salt: SALT,
    });
    expect(termsFaults(terms, contract)).to.deep.equal([]);
  });

  it("leaves out what its pricing does not use, whatever stands in the fields", () => {
    const linked = made({
      pricing: "IndexLinked",
      indexFloor: "1",
      indexCap: "3",
      gpuHourRate: "9",
      prepaidMonths: "x",
    });
    expect([linked.baseRentAssets, linked.gpuHourRateAssets, linked.payment.prepaidMonthCount]).to.deep.equal([
      "0",
      "0",
      0,
    ]);
    expect(linked.index).to.deep.equal({
      source: INDEX,
      participationBps: 9000,
      floorAssets: "1000000",
      capAssets: "3000000",
    });
    const metered = made({ pricing: "Metered", gpuHourRate: "1.7", metric: "Pue", target: "1.25", kWhRate: "0.08" });
    expect(metered.efficiency).to.include({
      targetUnits: 12_500,
      sharedBps: 5000,
      maxBps: 1000,
      kWhRateAssets: "80000",
    });
    const net = made({ isTripleNet: true, metric: "WhPerGpuHour", target: "900", kWhRate: "0.08" });
    expect([net.sla, net.efficiency.targetUnits]).to.deep.equal([[], 900]);
    for (const terms of [linked, metered]) expect(termsFaults(terms, contract)).to.deep.equal([]);
    expect(termsFaults(net, contract).map(({ at, code }) => [fieldOf(at), code])).to.deep.equal([
      ["isTripleNet", "Lease_NotNet"],
    ]);
  });

  it("has decimal commas, and names both amounts that a text can mean", () => {
    const fields = { ...FIELDS, pricing: "Metered", gpuHourRate: "1,70", lateFee: "12,5" } as const;
    const terms = termsFromFields(fields, place, "de-DE") as LeaseTermsJson;
    expect([terms.gpuHourRateAssets, terms.payment.lateFeeBps]).to.deep.equal(["1700000", 1250]);
    expect(termsFromFields({ ...fields, gpuHourRate: "1,700", months: "1,5" }, place, "de-DE")).to.deep.equal([
      { at: "months", what: "whole" },
      { at: "gpuHourRate", what: "number", meanings: ["1700", "1.700"] },
    ]);
  });

  it("names every field that cannot be read", () => {
    const faults = termsFromFields(
      {
        ...FIELDS,
        lotId: "",
        lessee: "0x12",
        startDay: "2026-02-31T",
        months: "1.5",
        baseRent: "1.0000001",
        lateFee: "-1",
        sla: [{ availability: "99,9,x", credit: "10" }],
        countries: "Atlantis",
        documentHash: "0x12",
        bucket: "256",
      },
      place,
    );
    expect((faults as { at: string }[]).map(({ at }) => at).sort()).to.deep.equal([
      "baseRent",
      "bucket",
      "countries",
      "documentHash",
      "lateFee",
      "lessee",
      "lotId",
      "months",
      "sla",
      "startDay",
    ]);
  });

  it("shows the contract's refusals at the fields they are about", () => {
    const codes = (fields: Partial<DraftFields>) =>
      termsFaults(made(fields), contract).map(({ at, code }) => `${fieldOf(at)} ${code}`);
    expect(codes({ startDay: "2026-01-31" })).to.deep.equal(["startDay Lease_StartPassed"]);
    expect(codes({ baseRent: "0" })).to.deep.equal(["baseRent Lease_BadRent"]);
    expect(codes({ prepaidMonths: "37" })).to.deep.equal(["prepaidMonths Lease_BadPayment"]);
    expect(codes({ renewalMonths: "1", renewalRent: "0" })).to.deep.equal(["renewalRent Lease_BadExit"]);
    expect(codes({ countries: "DE" })).to.deep.equal(["countries Lease_WrongCountry"]);
    expect(codes({ sla: ["95", "99"].map((availability) => ({ availability, credit: "10" })) })).to.deep.equal([
      "sla Lease_SlaUnsorted",
    ]);
  });
});
