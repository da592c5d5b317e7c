import { expect } from "chai";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { domainOf, STEPPED_TYPES, type Terms } from "../leasesStage.ts";
import { at, DAY } from "../facilityWorld.ts";
import { COST_1, LOT_1, LOT_2, RENT, enforcementWorld, signTerms, type EnforcementWorld } from "../enforcementWorld.ts";
import { setUpOnce } from "../setUpOnce.ts";

// A facility's rules for lettings bind its sponsor. The sponsor can neither let a pledged lot on terms that break them,
// nor pledge a lot that is let on such terms.

const RULES = { minRentBps: 2_000, minPurchaseBps: 5_000, maxMonthCount: 36, maxUnpaidSec: 30 * DAY };

describe("Facility: rules for lettings", () => {
  let w: EnforcementWorld;
  let yearAssets: bigint; // a fifth of the lot's cost

  /** A funded facility with rules for lettings. */
  const ruled = async () => {
    const now = await w.networkHelpers.time.latest();
    const facility = await w.subscribed(await w.createdWith({ letting: RULES }, { raiseUntilAt: now + DAY }));
    const [published] = await w.facilities.queryFilter(w.facilities.filters.LettingRuled(facility));
    expect([...published!.args[1]]).to.deep.equal(Object.values(RULES));
    await facility.startFunding();
    w.facility = facility;
  };
  const draw = async (lotId: bigint = LOT_1) => {
    await w.registry.connect(w.sponsor).offerLien(lotId, w.facility);
    return w.facility.connect(w.sponsor).draw(lotId, w.unit);
  };
  const open = async (changed: Partial<Terms>) => {
    const { terms, signature } = await signTerms(w, w.mallory, changed);
    return w.leases.connect(w.sponsor).open(terms, signature);
  };

  const renewed = setUpOnce(enforcementWorld);
  beforeEach(async () => {
    w = await renewed();
    yearAssets = (COST_1 * w.unit) / 5n;
    await ruled();
  });

  const exit = NO_CLAUSES.exit;
  const sla = (availabilityBps: number) => [{ availabilityBps, creditBps: 5_000 }];
  const efficiency = { metric: 1n, targetUnits: 1n, sharedBps: 10_000n, maxBps: 5_000n, kWhRateAssets: 10n ** 9n };
  const cases: [string, string, () => Partial<Terms>][] = [
    ["a rent below its part of the cost", "Facility_RentTooLow", () => ({ baseRentAssets: yearAssets / 12n - 1n })],
    [
      "a rent that is low once the lessee renewed",
      "Facility_RentTooLow",
      () => ({ exit: { ...exit, renewalPeriodCount: 12n, renewalRentBps: 1n } }),
    ],
    [
      "a rent that is credited on a lot that delivers",
      "Facility_RentTooLow",
      () => ({ baseRentAssets: yearAssets / 12n, sla: sla(10_000) }),
    ],
    [
      "a rent that an efficiency nobody reaches halves",
      "Facility_RentTooLow",
      () => ({ baseRentAssets: yearAssets / 12n, efficiency }),
    ],
    [
      "a rent by the hour below it",
      "Facility_RentTooLow",
      () => ({ pricing: 1, baseRentAssets: 0n, gpuHourRateAssets: yearAssets / (8n * 8760n) }),
    ],
    [
      "an option for less than half of the cost",
      "Facility_OptionTooLow",
      () => ({ exit: { ...exit, purchaseAssets: (COST_1 * w.unit) / 2n - 1n } }),
    ],
    ["a term beyond the facility's", "Facility_LeaseTooLong", () => ({ periodCount: 37 })],
    [
      "one that the lessee may prolong to there",
      "Facility_LeaseTooLong",
      () => ({ exit: { ...exit, renewalPeriodCount: 25n, renewalRentBps: 10_000n } }),
    ],
    [
      "patience with an unpaid rent",
      "Facility_UnpaidTooLong",
      () => ({ payment: { ...NO_CLAUSES.payment, dueSec: BigInt(30 * DAY), cureSec: 1n } }),
    ],
  ];
  for (const [what, error, terms] of cases) {
    it(`lets no pledged lot, and draws on none that is let, for ${what}`, async () => {
      const before = await w.networkHelpers.takeSnapshot();
      await draw();
      await expect(open(terms())).to.be.revertedWithCustomError(w.facility, error);
      await before.restore();
      await open({ ...terms(), payee: w.sponsor.address });
      await expect(draw()).to.be.revertedWithCustomError(w.facility, error);
    });
  }

  it("lets, and draws on, a lot at the edge of every rule", async () => {
    const edge = {
      baseRentAssets: (yearAssets * 10n) / 120n + 1n,
      periodCount: 36,
      sla: sla(9_900),
      payment: { ...NO_CLAUSES.payment, dueSec: BigInt(20 * DAY), cureSec: BigInt(10 * DAY) },
      exit: { ...exit, purchaseAssets: (COST_1 * w.unit) / 2n },
    };
    await draw();
    await open(edge);
    const gpuHourRateAssets = yearAssets / (8n * 8760n) + 1n;
    const metered = { ...edge, pricing: 1, baseRentAssets: 0n, gpuHourRateAssets };
    await open({ ...metered, lotId: LOT_2, payee: w.sponsor.address });
    await draw(LOT_2);
  });

  it("takes a lease that ends with the last of the months agreed on, and none that ends a second later", async () => {
    const endAt = at("2030-01-31");
    const letting = {
      lotId: LOT_1,
      asset: w.asset,
      endAt,
      unpaidSec: 0,
      yearRentAssets: yearAssets,
      purchaseAssets: 0,
    };
    await w.facility.requireLetting(letting);
    await expect(w.facility.requireLetting({ ...letting, endAt: endAt + 1 }))
      .to.be.revertedWithCustomError(w.facility, "Facility_LeaseTooLong")
      .withArgs(LOT_1, endAt + 1, endAt);
  });

  it("tests a rent with steps by its mean step, and rounds both down", async () => {
    const { terms } = await signTerms(w, w.mallory, { payee: w.sponsor.address, baseRentAssets: 1_000_001n });
    const steps = [{ fromPeriodIndex: 11, rentBps: 10_100 }];
    const signature = await w.mallory.signTypedData(await domainOf(w.leases), STEPPED_TYPES, { terms, steps });
    await w.leases.connect(w.sponsor).openWithSteps(terms, steps, signature);
    // The mean is 10,008.33 bps, and 10,008 bps of the rent are 1,000,801.0008.
    await expect(draw())
      .to.be.revertedWithCustomError(w.facility, "Facility_RentTooLow")
      .withArgs(LOT_1, 12n * 1_000_801n, yearAssets);
  });

  it("names the numbers", async () => {
    await draw();
    const baseRentAssets = RENT / 4n;
    await expect(open({ baseRentAssets }))
      .to.be.revertedWithCustomError(w.facility, "Facility_RentTooLow")
      .withArgs(LOT_1, 12n * baseRentAssets, yearAssets);
  });

  it("has none unless they were agreed on", async () => {
    const plain = await enforcementWorld();
    expect([...(await plain.facility.lettingRules())]).to.deep.equal([0n, 0n, 0n, 0n]);
  });
});

describe("Facilities: units", () => {
  it("must match those of the first facility, or a cost in other units would carry any draw", async () => {
    const w = await enforcementWorld();
    const coin = await w.ethers.deployContract("MockCoin", [18]);
    const now = await w.networkHelpers.time.latest();
    const dates = { raiseUntilAt: now + DAY, firstPaymentAt: at("2027-01-31") };
    const classes = w.dealSettings.classes.map(({ terms, ...names }) => ({
      ...names,
      terms: { ...terms, targetAssets: 10n ** 18n, minimumAssets: 10n ** 18n },
    }));
    await expect(w.created({ ...dates, classes, asset: await coin.getAddress() }))
      .to.be.revertedWithCustomError(w.facilities, "Facilities_OtherUnit")
      .withArgs(await coin.getAddress(), 18, 6);
    const other = await w.ethers.deployContract("MockCoin", [6]);
    await w.created({ ...dates, asset: await other.getAddress() });
  });
});
