import { ZeroAddress } from "ethers";

import { unpaidOf } from "../../../server/actions/due/arrears.ts";
import { keepLease } from "../../../server/actions/due/duties.ts";
import { duePeriods } from "../../../server/actions/due/periods.ts";
import { silentFromAtOf } from "../../../server/actions/due/stalledRent.ts";
import { callerOf } from "../../../server/keeper/caller.ts";
import { DAY, HOUR, LACKING, NOW, at, casesOf, refused, type Scripted } from "../../worlds/scripted.ts";

const TERMS = {
  lotId: 7n,
  asset: at("asset"),
  pricing: 0n,
  baseRentAssets: 30_000n,
  gpuHourRateAssets: 0n,
  index: { floorAssets: 0n },
  payment: { cureSec: 5n * DAY },
};
const STATUS = {
  payee: at("facility"),
  purchaser: ZeroAddress,
  isInDefault: false,
  owedAssets: 30_000n,
  prepaidAssets: 0n,
  depositAssets: 0n,
  settledCount: 2n,
  endCount: 12n,
  periodCount: 12n,
};
const NONE = { assets: 0n, dueAt: 0n, lateFeeAssets: 0n };
const OVER = { settledCount: 12n };

const lease = (status: object, terms: object = {}) => ({
  "leases.lease": { terms: { ...TERMS, ...terms }, status: { ...STATUS, ...status } },
});
const invoice = (assets: bigint, more: object = {}) => ({ ...NONE, assets, dueAt: NOW - 5n * DAY, ...more });
const invoices = (byPeriod: Record<number, object>) => ({
  "leases.receivable": (_: bigint, period: bigint) => byPeriod[Number(period)] ?? NONE,
});
const owing = (assets: bigint, status: object = {}, terms: object = {}) => ({
  ...lease({ owedAssets: assets, ...status }, terms),
  ...invoices({ 1: invoice(assets) }),
  "leases.owedAssets": assets,
});

/** The least amount for which the keeper pays gas is 100. */
const duty =
  (name: string, creditors?: string[]) =>
  ({ contracts, turn }: Scripted) => {
    const caller = callerOf(contracts, { recorder: {} as never, dustAssets: () => Promise.resolve(100n) }, turn);
    return keepLease(caller, 1n, (one) => one.name === name, creditors);
  };

describe("the calls that are due for a lease", () => {
  describe("its default", () => {
    const usual = { ...owing(30_000n), "facilities.isFacility": true, "registry.lot": { gpuCount: 8n } };
    const check = casesOf(usual, duty("default"));
    const DECLARED = "declareDefault(1 1)";
    check("is declared when the grace period ends", {}, DECLARED);
    check("waits until that second", { nowAt: NOW - 1n }, "");
    const noGrace = lease({}, { payment: { cureSec: 0n } });
    check("is declared after a day without a grace period", { ...noGrace, nowAt: NOW - 4n * DAY }, DECLARED);
    check("waits for all of that day", { ...noGrace, nowAt: NOW - 4n * DAY - 1n }, "");
    check("is declared only once", lease({ isInDefault: true }), "");
    const withFee = invoices({ 1: invoice(30_000n, { lateFeeAssets: 500n }) });
    check(
      "waits if the escrow covers all but a late fee",
      { ...withFee, ...lease({ ...OVER, prepaidAssets: 30_000n }) },
      "",
    );
    const two = {
      ...owing(60_000n, { prepaidAssets: 20_000n }),
      ...invoices({ 0: invoice(20_000n), 1: invoice(40_000n) }),
    };
    check("names the first invoice that the escrow cannot pay", two, DECLARED);
    check("waits during the payee's standstill", { "facility.standstillUntilAt": NOW + 1n }, "");
    check("is declared when the standstill ends", { "facility.standstillUntilAt": NOW }, DECLARED);
    const noFacility = { "facilities.isFacility": false, "facility.standstillUntilAt": NOW + 1n };
    check("ignores a standstill that a stranger's contract claims", noFacility, DECLARED);
    check("is not declared for a quarter of a month's rent", owing(7_500n), "");
    check("is declared for more than that", owing(7_501n), DECLARED);
    check(
      "leaves late fees out of that rest",
      { ...owing(7_500n), ...invoices({ 1: invoice(7_500n, { lateFeeAssets: 9n }) }) },
      "",
    );
    check("takes the escrow off that rest", owing(7_600n, { prepaidAssets: 100n }), "");
    check("is not declared for a hundredth of the deposit", lease({ depositAssets: 3_000_000n }), "");
    check("is not declared if the payee is owed less than a day's rent", { "leases.owedAssets": 999n }, "");
    check("is declared if the payee is owed a day's rent", { "leases.owedAssets": 1_000n }, DECLARED);
    const hourly = lease({}, { baseRentAssets: 0n, gpuHourRateAssets: 2n, index: { floorAssets: 3n } });
    check("counts a day by the hour with all GPUs and the floor", { ...hourly, "leases.owedAssets": 959n }, "");
    check("is declared for such a day", { ...hourly, "leases.owedAssets": 960n }, DECLARED);
    const stepped = {
      "leases.stepBitsOf": 1n,
      "leases.rentAt": (_: bigint, period: bigint) => (period === 11n ? 120_000n : 1n),
    };
    check("measures a fee by the last step of the rent", { ...stepped, ...invoices({ 12: invoice(30_000n) }) }, "");
    check("is declared for any rest above dust once the lease is over", owing(100n, OVER), DECLARED);
    check("is not declared for dust even then", owing(99n, OVER), "");
    const young = invoices({ 0: invoice(99n), 1: invoice(29_901n, { dueAt: NOW }) });
    check("counts only what is overdue", { ...lease(OVER), ...young }, "");

    const former = {
      ...usual,
      ...lease({ payee: at("operator") }),
      "leases.owedAssets": (_: bigint, payee: string) => (payee === at("facility") ? 30_000n : 0n),
    };
    const checkFormer = casesOf(former, duty("default", [at("facility")]));
    checkFormer("is declared for a debt to an earlier payee", {}, DECLARED);
    checkFormer("waits during that payee's standstill", { "facility.standstillUntilAt": NOW + 1n }, "");
    checkFormer("leaves out that payee's claims on another lease of the lot", { "leases.owedAssets": 30_000n }, "");
    checkFormer(
      "counts the claims that the lease itself names",
      { "leases.owedAssets": 30_000n, "leases.unpaidAssets": [1_000n] },
      DECLARED,
    );
    checkFormer(
      "is not declared if the lot owes that payee nothing",
      { "leases.owedAssets": 0n, "leases.unpaidAssets": [1_000n] },
      "",
    );
  });

  describe("its unpaid invoices", () => {
    const check = casesOf(lease({ owedAssets: 5n }), async ({ contracts }) =>
      (await unpaidOf(contracts, 1n)).map(({ period, assets }) => `${period}: ${assets}`),
    );
    const damages = invoice(3n, { dueAt: 1n, lateFeeAssets: 1n });
    check("include damages and late fees, the oldest first", invoices({ 2: invoice(2n), 12: damages }), "12: 4, 2: 2");
  });

  describe("a payment from its escrow", () => {
    const two = invoices({ 0: invoice(1_000n), 1: invoice(1_000n) });
    const escrow = (prepaidAssets: bigint) => lease({ owedAssets: 2_000n, prepaidAssets });
    const check = casesOf(two, duty("escrow"));
    check(
      "goes on with the next invoice while more than dust is left",
      escrow(1_100n),
      "payFromEscrow(1 0), payFromEscrow(1 1)",
    );
    check("stops at dust", escrow(1_099n), "payFromEscrow(1 0)");
    check("clears a rest however small", owing(5n, { prepaidAssets: 5n }), "payFromEscrow(1 1)");
    check("stops after a failure", { ...escrow(2_000n), "leases.payFromEscrow": refused("No") }, /^failed: No: $/);
  });

  describe("its refund", () => {
    const done = { ...OVER, owedAssets: 0n, prepaidAssets: 40n, depositAssets: 60n };
    const check = casesOf(lease(done), duty("refund"));
    check("frees escrow and deposit from dust on", {}, "refund(1)");
    check("leaves dust", lease({ ...done, depositAssets: 59n }), "");
    check("waits for the last invoice", lease({ ...done, settledCount: 11n }), "");
    check("waits until nothing is owed", lease({ ...done, owedAssets: 1n }), "");
  });

  describe("the end of its purchase", () => {
    const bought = {
      ...lease({ purchaser: at("lessee") }),
      "leases.purchaserOf": at("lessee"),
      "facilities.isFacility": true,
      "registry.lienHolder": ZeroAddress,
      "leases.heldAssets": 1n,
    };
    const check = casesOf(bought, duty("purchase"));
    check("returns a price that is held for a facility without the lien", {}, "endPurchase(1)");
    check("leaves a facility that can hand the lot over", { "registry.lienHolder": at("facility") }, "");
    check("leaves a seller that is no facility", { "facilities.isFacility": false }, "");
    check("leaves a lease that nobody bought", lease({}), "");
    check("leaves a purchase that has ended", { "leases.purchaserOf": ZeroAddress }, "");
    check("leaves a purchase whose price is not held", { "leases.heldAssets": 0n }, "");
    check("says nothing while the hand-over is open", { "leases.endPurchase": refused("Lease_HandOverOpen") }, "");
    check("names any other refusal", { "leases.endPurchase": refused("Other") }, "waits: Other");
  });

  describe("its periods to invoice", () => {
    const periodAt = (_: bigint, period: bigint) => ({ fromAt: 100n * period, untilAt: 100n * period + 100n });
    const check = casesOf({ "leases.periodAt": periodAt, "maintenance.windowsOf": [] }, async ({ contracts, turn }) => {
      const given = { terms: TERMS, status: { ...STATUS, endCount: 4n } } as never;
      const times = [];
      for await (const { meterTimesAt } of duePeriods(contracts, 1n, given, turn.nowAt)) times.push(meterTimesAt);
      return times;
    });
    check("end with the lease", {}, "[200 300], [300 400]");
    check("include one that ends now", { nowAt: 300n }, "[200 300]");
    check("leave out one that still runs", { nowAt: 299n }, "");
    const windows = { nowAt: 300n, "maintenance.windowsOf": [{ fromAt: 290n, untilAt: 310n }] };
    check("read the meter at the edges of maintenance within them", windows, "[200 300 290]");
    check("are metered as far as the oracles came", { "telemetry.filedUntilAt": 250n }, "[200 250], [250]");
  });

  describe("the oracles' silence", () => {
    const usual = {
      "telemetry.SILENCE_SEC": 500n,
      "telemetry.haltedFromEpoch": 0n,
      "telemetry.lastEpoch": 1n,
      "telemetry.resolvedAt": 0n,
      "telemetry.maxDelaySec": 30n,
    };
    const check = casesOf(usual, ({ contracts }) => silentFromAtOf(contracts));
    check("counts from the last report", {}, "7730");
    check("counts from the end of a later halt", { "telemetry.resolvedAt": 3n * HOUR }, "11330");
    check("has no time during a halt", { "telemetry.haltedFromEpoch": 1n }, "");
    check("has none on older contracts", { "telemetry.SILENCE_SEC": LACKING }, "");
  });
});
