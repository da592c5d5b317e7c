import { expect } from "chai";
import type { LeaseTermsJson } from "../../../server/protocol/leasing/drafts.ts";
import { TERMS } from "../../../server/protocol/leaseTerms.ts";
import { downGpuSecOf, windowFrom, type MaintainedLease } from "../../../server/protocol/leasing/maintenance.ts";
import { TERM_WORDS, exactSpan, termLines } from "../../../server/wording/termLines.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { comparedLot } from "../../../server/readmodel/operator/comparison.ts";

const address = (digit: number) => `0x${String(digit).repeat(40)}`;
const hash = (digit: number) => `0x${String(digit).repeat(64)}`;

describe("the terms that a lessee is shown", () => {
  const terms: LeaseTermsJson = {
    lotId: "7",
    lessee: address(1),
    payee: address(2),
    asset: address(3),
    pricing: "IndexLinked",
    startAt: "1767225600",
    periodCount: 36,
    baseRentAssets: "0",
    gpuHourRateAssets: "0",
    index: { source: address(4), participationBps: 9000, floorAssets: "1000000", capAssets: "3000000" },
    efficiency: { metric: "Pue", targetUnits: 12_500, sharedBps: 5000, maxBps: 1000, kWhRateAssets: "80000" },
    payment: { dueSec: 864_000, lateFeeBps: 1200, cureSec: 2_592_000, prepaidMonthCount: 0, depositAssets: "0" },
    exit: {
      minPeriodCount: 12,
      noticeSec: 0,
      renewalPeriodCount: 0,
      renewalRentBps: 0,
      terminationFeeAssets: "0",
      purchaseAssets: "0",
    },
    tripleNet: false,
    relatedParty: false,
    lesseeBucket: 2,
    countries: ["US"],
    sla: [{ availabilityBps: 9900, creditBps: 1000 }],
    documentHash: hash(5),
    salt: hash(6),
  };
  const look = {
    words: TERM_WORDS.en,
    amount: String,
    time: String,
    country: String,
    span: (sec: number) => exactSpan(sec, "en"),
  };

  /** The path of every field that the contract's ABI has in what is signed. */
  const pathsOf = (type: string): string[][] =>
    TERMS.types[type]!.flatMap(({ name, type: own }) => {
      const path = own.endsWith("[]") ? [name, "0"] : [name];
      const inner = own.replace("[]", "");
      return inner in TERMS.types ? pathsOf(inner).map((rest) => [...path, ...rest]) : [path];
    });

  /** The nearest other value. */
  const nextTo = (value: unknown): unknown => {
    if (typeof value === "boolean") return !value;
    if (typeof value === "number") return value + 1;
    expect(value, "a field that these terms do not have").to.be.a("string");
    const others: Record<string, string> = { IndexLinked: "Metered", Pue: "WhPerGpuHour", US: "FI" };
    return others[value as string] ?? `${(value as string).slice(0, -1)}9`;
  };

  const paths = pathsOf(TERMS.primaryType);
  it("are those of the contract", () => {
    expect(paths.length).to.be.at.least(37);
  });
  for (const path of paths)
    it(`change with the least change of ${path.join(".")}`, () => {
      const changed = structuredClone(terms);
      const holder = path.slice(0, -1).reduce<object>((part, name) => Reflect.get(part, name) as object, changed);
      Reflect.set(holder, path.at(-1)!, nextTo(Reflect.get(holder, path.at(-1)!)));
      expect(termLines(changed, look)).not.to.deep.equal(termLines(terms, look));
    });
});

describe("a window of maintenance", () => {
  const at = (month: number, day: number, hour = 0) => BigInt(Date.UTC(2026, month - 1, day, hour) / 1000);
  const lease: MaintainedLease = {
    startAt: at(1, 15),
    endCount: 14,
    agreedHourCount: 10,
    windows: [{ periodIndex: 0, fromAt: at(1, 20), untilAt: at(1, 20, 4) }],
  };
  const nowAt = at(2, 1) + 1n;

  it("belongs to the period that has it, and to that period's year", () => {
    expect(windowFrom(lease, at(2, 15), 6, nowAt)).to.deep.equal({
      periodIndex: 1,
      fromAt: at(2, 15),
      untilAt: at(2, 15, 6),
    });
    expect(windowFrom(lease, at(13, 15), 10, nowAt)).to.include({ periodIndex: 12 });
  });

  it("is refused with the time or the hours that would be right", () => {
    expect(windowFrom(lease, at(2, 3), 1, nowAt)).to.deep.equal({ code: "TooSoon", at: at(2, 3, 1) });
    expect(windowFrom(lease, at(2, 14, 23), 2, nowAt)).to.deep.equal({ code: "OverPeriod", at: at(2, 15) });
    expect(windowFrom(lease, at(15, 15), 1, nowAt)).to.deep.equal({ code: "AfterLease", at: at(15, 15) });
    expect(windowFrom(lease, at(2, 15), 7, nowAt)).to.deep.equal({ code: "NotAgreed", leftHourCount: 6 });
    expect(windowFrom(lease, at(2, 15) + 60n, 1, nowAt)).to.deep.equal({ code: "NotWhole" });
  });

  it("is no downtime in an invoice", () => {
    expect(downGpuSecOf({ gpuCount: 2, periodSec: "100", availableGpuSec: "150", curtailedGpuSec: "30" })).to.equal(
      20n,
    );
  });
});

describe("a lot beside others", () => {
  const lot = { lotId: "1", operator: address(1), country: "FI", gpuCount: 10 };
  const hours = (count: number) => BigInt(count * 3600);
  const growth = {
    ...emptyMeter(10n),
    availableGpuSec: hours(72),
    curtailedGpuSec: hours(20),
    allocatedGpuSec: hours(36),
    smActiveGpuSec: hours(18),
    itEnergyWh: 30_000n,
    facilityEnergyWh: 36_000n,
  };

  it("has figures that do not depend on its size, and curtailed time is no downtime", () => {
    const earned = { invoice: { dueAssets: 14_400n, gpuSec: hours(7200) }, otherAssets: 300n };
    expect(comparedLot(lot, growth, 10n, earned)).to.include({
      availabilityBps: 9000,
      allocationBps: 5000,
      smActiveBps: 2500,
      pueE4: 12_000,
      whPerGpuHour: "1000",
      gpuHourAssets: "5",
    });
  });

  it("has no figure where nothing is known", () => {
    expect(comparedLot(lot, emptyMeter(10n), 10n, {})).to.include({
      availabilityBps: 0,
      whPerGpuHour: null,
      gpuHourAssets: null,
    });
  });
});
