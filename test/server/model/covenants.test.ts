import { debtObstacles } from "../../../server/model/financing/covenants.ts";
import { RAY, YEAR_SEC } from "../../../server/protocol/units.ts";
import { NOW, at, by, casesOf } from "../../worlds/scripted.ts";

// A lot draws half of a facility of 2,000, whose senior tranche repays 1,200 in a year without interest. Its half of that
// needs a net rent of 720 at a cover of 1.2, and a value of 1,000 at a loan to value of 60 %. Two fees take 5 % each.

const SENIOR = { targetAssets: 1_200n, balloonAssets: 0n, couponBps: 0n, termMonthCount: 12n };
const classesWith = (senior: object) => ({
  "facility.classAt": by({ 0: { terms: { ...SENIOR, ...senior } }, 1: { terms: { ...SENIOR, targetAssets: 800n } } }),
});
const valuedAt = (exitAssets: bigint, entryAssets = 2_000n) => ({
  "lotValue.hardwareOf(uint64)": [exitAssets, entryAssets],
});
const USUAL = {
  ...classesWith({}),
  ...valuedAt(1_000n),
  rent: 800n,
  "facility.covenants": { trapDscrBps: 12_000n, maxLtvBps: 6_000n },
  "facility.classCount": 2n,
  "facility.fees": [{ terms: { collectionsBps: 500n } }, { terms: { collectionsBps: 500n } }],
  "facility.paymentAt": by({ 0: NOW, 1: NOW + YEAR_SEC / 12n }),
  "facility.asset": at("asset"),
  "currencies.rateOf": by({ asset: { rateRay: RAY }, yen: { rateRay: 150n * RAY } }),
  "valuation.lotValue": at("lotValue"),
  "leases.leaseOf": 0n,
};

describe("the covenants that a lot must carry alone", () => {
  const check = casesOf(USUAL, async ({ contracts, answers }) => {
    const lot = { lotId: 1n, drawAssets: 1_000n, yearRentAssets: answers["rent"] as bigint };
    const obstacles = await debtObstacles(contracts, at("facility"), lot, NOW);
    return obstacles.map(({ code, found, needed }) => `${code}: ${found} of ${needed}`);
  });

  check("hold if cover and value meet their limits exactly", {}, "");

  describe("for the cover", () => {
    check("count the rent after all fees", { rent: 799n }, "CoverTooLow: 719 of 720");
    check(
      "count only the interest of a balloon",
      { ...classesWith({ balloonAssets: 1_200n, couponBps: 1_000n }), rent: 0n },
      "CoverTooLow: 0 of 72",
    );
    check(
      "count four instalments a year if the dates are quarterly",
      { "facility.paymentAt": by({ 0: NOW, 1: NOW + YEAR_SEC / 4n }), rent: 0n },
      "CoverTooLow: 0 of 240",
    );
  });

  describe("for the value", () => {
    const LOW = "ValueTooLow: 999 of 1000";
    const leased = (asOfAt: bigint, relatedParty = false) => ({
      ...valuedAt(999n),
      "leases.leaseOf": 1n,
      "leases.lease": { terms: { lessee: at("lessee"), relatedParty } },
      "valuation.ratingOf": { asOfAt, maxAgeSec: 10n },
    });
    check("count the hardware after haircuts", valuedAt(999n), LOW);
    check("convert it into the facility's token", { ...valuedAt(6n), "facility.asset": at("yen") }, /: 900 of 1000$/);
    check("do not take an unknown value for a low one", valuedAt(0n, 0n), "");
    check(
      "test nothing without a limit",
      { ...valuedAt(0n), "facility.covenants": { trapDscrBps: 0n, maxLtvBps: 0n } },
      "",
    );
    check("leave room for the rent of a rated lessee", leased(NOW - 10n), "");
    check("leave none once its rating has expired", leased(NOW - 11n), LOW);
    check("leave none for a related lessee", leased(NOW, true), LOW);
  });
});
