import type { Dossier } from "../../../server/actions/sponsor/dossier.ts";
import { findEarlyExit } from "../../../server/actions/sponsor/earlyExit.ts";
import { addMonths } from "../../../server/protocol/calendar.ts";
import { at, by, casesOf } from "../../worlds/scripted.ts";
import { USD } from "../../worlds/scriptedLoan.ts";
import { dealWith } from "../model/deal/files.ts";
import { leaseTerms } from "../model/stage.ts";

// A loan of 600,000 dollars is repaid in the twelve months of its lot's lease, which has a rent of 90,000.

const START_AT = BigInt(Date.UTC(2027, 1, 1) / 1000);

function leasing(exit: object, asset = at("asset"), isInDefault = false) {
  const usual = {
    ...leaseTerms().exit,
    minPeriodCount: 6,
    noticeSec: 0n,
    terminationFeeAssets: 0n,
    purchaseAssets: 0n,
  };
  const terms = { ...leaseTerms({ startAt: START_AT }), baseRentAssets: 90_000n * USD, asset, pricing: 0n };
  const status = { isInDefault, endCount: 12n, endAt: 0n, settledCount: 0n, prepaidAssets: 0n, owedAssets: 0n };
  return { "leases.lease": { terms: { ...terms, payment: { dueSec: 0n }, exit: { ...usual, ...exit } }, status } };
}

describe("the early exit that a first prospectus names", () => {
  const usual = { ...leasing({}), nowAt: START_AT, "leases.leaseOf": by({ 4: 7n }, 0n), decimalCount: 6 };
  const check = casesOf(usual, async ({ context, answers }) => {
    const decimalCount = answers["decimalCount"] as number;
    const dossier = {
      deal: dealWith({ senior: { amortisation: answers["amortisation"] } }),
      lotIds: ["3", "4"],
      asset: at("asset"),
      unit: { decimalCount },
    };
    const exit = await findEarlyExit(context, dossier as unknown as Dossier);
    const inThousands = (assets: string | null) => BigInt(assets!) / 10n ** BigInt(decimalCount + 3);
    if (exit === undefined) return "none";
    return [exit.lotId, exit.leaseId, exit.exitAt === String(addMonths(START_AT, 6)), inThousands(exit.owedAssets)];
  });
  check("has the debt that is left after the firm months", {}, "4, 7, true, 305");
  check("has it in the deal's token", { decimalCount: 18 }, "4, 7, true, 305");
  check("has the base case's debt of a tranche without a schedule", { amortisation: "sequential" }, "4, 7, true, 75");
  check("stays while the fee is less than that debt", leasing({ terminationFeeAssets: 50_000n * USD }), /^4, 7/);
  check("is none if the fee repays it", leasing({ terminationFeeAssets: 52_000n * USD }), "none");
  check("is none if the lease is firm to its end", leasing({ minPeriodCount: 12 }), "none");
  check("is none of a lease in another token", leasing({}, at("yen")), "none");
  check("is none of a lease in default", leasing({}, at("asset"), true), "none");
});
