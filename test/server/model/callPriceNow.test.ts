import { ZeroAddress } from "ethers";

import { readCallPrice } from "../../../server/model/call/priceNow.ts";
import { WAD } from "../../../server/protocol/units.ts";
import { DAY, HOUR, NOW, OLDER_DEPLOYMENT, at, by, casesOf } from "../../worlds/scripted.ts";

// A loan has drawn 1,000 on two lots. Its senior tranche is owed 800 and a premium of 9.48, rounded up, and its equity 200, of which 50
// are in cash. So the claims are 960. Its table asks for 130 % before the next date, and the lots are worth 900.

const worth = (evidencedAssets: bigint, exitAssets = 0n, owedAssets = 0n, knownAt = NOW) => ({
  "lotValue.appraise(address,address,uint64[])": [
    ...[0n, exitAssets, 0n, 0n, evidencedAssets],
    ...[0n, 0n, owedAssets, 0n, knownAt, 0n],
  ],
});
const table = (...percents: bigint[]) => {
  const terms = { scheduledWad: percents.map((percent) => (percent * WAD) / 100n) };
  const senior = { outstandingAssets: 790n, terms: { callPremiumBps: 120n } };
  return { "facility.classAt": by({ 0: senior, 1: { token: at("equity"), outstandingAssets: 200n, terms } }) };
};
const sponsorHolds = (shares: bigint) => ({ "equity.balanceOf": by({ sponsor: shares }, 0n) });
const nextDateAt = (dueAt: bigint) => ({ "facility.paymentAt": by({ 1: dueAt }, dueAt + 30n * DAY) });
const USUAL = {
  ...worth(900n),
  ...table(140n, 130n, 120n),
  ...sponsorHolds(199n),
  ...nextDateAt(NOW + 1n),
  "equity.totalSupply": 200n,
  "facility.asset": at("asset"),
  "facility.borrower": at("sponsor"),
  "facility.capitalAssets": 50n,
  "facility.classCount": 2n,
  "facility.drawnAssets": by({ 1: 600n, 2: 400n }),
  "facility.owedAssets": by({ 0: 800n }),
  "facility.paymentCount": 1n,
  "facility.sponsor": at("sponsor"),
  "telemetry.reportedUntilAt": NOW,
  "valuation.lotValue": at("lotValue"),
  "valuation.maxAgeSec": HOUR,
};

describe("the price of a call, before its dates and its appraisal", () => {
  const check = casesOf(USUAL, async ({ contracts }) => {
    const price = await readCallPrice(contracts, at("facility"), [1n, 2n], NOW);
    return [price.binding, price.priceAssets, price.classAssets, price.tableAssets ?? "no table"];
  });
  const [BY_TABLE, BY_CLAIMS] = ["Table, 1300, [810 490], 1300", "Claims, 960, [810 150], no table"];
  const OWN = sponsorHolds(200n);

  check("is the table's while the sponsor lacks one share of the equity", {}, BY_TABLE);
  check("is only the claims if the sponsor of a loan holds them all", { ...OWN, ...worth(2_000n) }, BY_CLAIMS);
  check("is the table's in a purchase all the same", { ...OWN, "facility.borrower": ZeroAddress }, BY_TABLE);
  check("is the next entry's once a date has come", nextDateAt(NOW), "Table, 1200, [810 390], 1200");
  check("is the claims without a table", table(), BY_CLAIMS);
  check("is the claims above a lower table", table(95n), "Claims, 960, [810 150], 950");
  check(
    "leaves out the equity's principal in an older facility that pays no surplus",
    { ...OWN, deployment: OLDER_DEPLOYMENT, "facility.paysSurplus": false },
    "Claims, 810, [810 0], no table",
  );
  check("is a higher value with the best evidence", worth(1_301n), "Appraisal, 1301, [810 491], 1300");
  check("is a higher exit value with the lessees' debts", worth(0n, 1_300n, 1n), "Appraisal, 1301, [810 491], 1300");

  const reported = (ageSec: bigint) => ({ "telemetry.reportedUntilAt": NOW - ageSec });
  check("takes a report of the greatest age", reported(HOUR), BY_TABLE);
  check("refuses an older report", reported(HOUR + 1n), "Facility_StaleValue");
  check("refuses another input of that age", worth(900n, 0n, 0n, NOW - HOUR - 1n), "Facility_StaleValue");
  check("needs no fresh report for the claims alone", { ...OWN, ...reported(DAY) }, BY_CLAIMS);
});
