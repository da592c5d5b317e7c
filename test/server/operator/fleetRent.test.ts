import { expect } from "chai";
import { periodAt, rentSoFar, rentsByToken, type Payees } from "../../../server/readmodel/operator/fleetRent.ts";
import type { Lease } from "../../../server/schemas/leases.ts";

const at = (day: string) => BigInt(Date.parse(day) / 1000);
const lease = (changes: Partial<Lease> = {}) =>
  ({
    asset: "usd",
    payee: "facility",
    pricing: "TakeOrPay",
    startAt: String(at("2026-01-01")),
    endAt: null,
    settledCount: 1,
    endCount: 4,
    baseRentAssets: "3000",
    gpuHourRateAssets: "2",
    index: { participationBps: 10_000, floorAssets: "1", capAssets: "9" },
    exit: { renewalRentBps: 5000 },
    ...changes,
  }) as Lease;
const NOW_AT = at("2026-04-10");
const rentOf = (changes: Partial<Lease>, isRenewed = false) =>
  rentSoFar(lease(changes), periodAt(lease(changes), NOW_AT)!, isRenewed, 100n * 3600n);

describe("a fleet's rent", () => {
  it("is that of the period that runs, also while earlier ones lack their invoice", () => {
    expect(periodAt(lease(), NOW_AT)).to.include({ index: 3, fromAt: at("2026-04-01") });
    const others = [
      { endCount: 3 },
      { startAt: String(at("2026-05-01")), settledCount: 0 },
      { endAt: String(at("2026-04-05")) },
    ];
    expect(others.map((changes) => periodAt(lease(changes), NOW_AT))).to.deep.equal([undefined, undefined, undefined]);
  });

  it("follows steps, a renewal, an early end, the hours used and an index's floor", () => {
    expect([
      rentOf({}),
      rentOf({ rentSteps: [{ fromPeriodIndex: 3, rentBps: 9000 }] }),
      rentOf({}, true),
      rentOf({ endAt: String(at("2026-04-21")) }),
      rentOf({ pricing: "Metered" }),
      rentOf({ pricing: "IndexLinked" }),
    ]).to.deep.equal([3000n, 2700n, 1500n, 2000n, 200n, 100n]);
  });

  it("is added up by token, and divided between the operator, its fee and the facility", () => {
    const rent = (rentAssets: bigint, changes: Partial<Lease> = {}) => {
      const one = lease(changes);
      return { operator: "operator", lease: one, period: periodAt(one, NOW_AT)!, rentAssets };
    };
    const fees = [
      { payee: "servicer", collectionsBps: "0", fixedAssets: "30" },
      { payee: "operator", collectionsBps: "2500", fixedAssets: "0" },
    ];
    const payees = new Map([["facility", { settings: { fees }, datesAt: null }]]) as unknown as Payees;
    const rents = [
      rent(7n, { asset: "yen" }),
      rent(3000n),
      rent(200n, { pricing: "Metered" }),
      rent(50n, { payee: "operator" }),
    ];
    const [usd, yen] = rentsByToken(rents, payees);
    expect(usd).to.deep.include({
      fixedAssets: "3050",
      usedAssets: "200",
      directAssets: "50",
      payees: [{ payee: "facility", rentAssets: "3200", ownFeeAssets: "800", otherFeeAssets: "30" }],
    });
    expect(yen!.payees).to.deep.equal([{ payee: "facility", rentAssets: "7", ownFeeAssets: "0", otherFeeAssets: "7" }]);
  });
});
