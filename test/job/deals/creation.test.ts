import { expect } from "chai";
import { encodeBytes32String, id, Interface, toBeHex } from "ethers";

import { rulesOf } from "../../../server/model/deal/application.ts";
import { creationOf, type Creation } from "../../../server/model/deal/creation.ts";
import { leaseTermsOf, placeholderHashOf } from "../../../server/model/deal/leases.ts";
import { withoutOwner } from "../../../server/model/deal/ownership.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { facilityTermsOf } from "../../../server/model/dealTerms.ts";
import type { Replay } from "../../../server/model/replay.ts";
import { releasedInterfaces } from "../../../server/protocol/contracts.ts";
import type { Addresses } from "../../../server/protocol/deployment.ts";
import { encodeOwnerless } from "../../../server/protocol/financing/creationCall.ts";
import { checkModelled } from "../../../simulate/checks.ts";
import { DEAL_NAMES, readDeal } from "../../../simulate/deal.ts";
import { shippedWithoutCosts } from "../../earlierDeals.ts";

const [ANY, YEN] = [toBeHex(1, 20), toBeHex(2, 20)];
const addresses = { asset: ANY, leases: ANY, registry: ANY, gate: ANY, valuation: ANY, bonds: ANY } as Addresses;

/** The two samples that are loans today were purchases, and one of them was larger. */
const EQUITIES: Record<string, string> = { "crusoe-2023": "82500000.00", ddtl: "4349000000.00" };

/** A sample as version 0.3.0 shipped it, and as a stored application of it is read today. */
function undeclared(name: string) {
  const file = shippedWithoutCosts(name) as { classes: object[] };
  const earlier = {
    ...withoutOwner(file),
    auction: undefined,
    callPricesBps: undefined,
    ...(name in EQUITIES && { residual: { target: EQUITIES[name] } }),
    ...(name === "crusoe-2023" && { classes: [{ ...file.classes[0], target: "200000000.00" }] }),
    ...(name === "xai-2026-balloon" && { classes: [{ ...file.classes[0], balloon: "1060000000.00" }] }),
  };
  return parseDeal(name, earlier, rulesOf({ dealRules: 3 })).content;
}

function callOf(name: string, more: Partial<Creation> = {}) {
  const { deal = undeclared(name) } = more;
  const terms = facilityTermsOf(
    deal,
    deal.fees.map(() => ANY),
  );
  const data = creationOf({ deal, terms, addresses, sponsor: ANY, raiseUntilAt: 1, ...more });
  return releasedInterfaces().facilities.parseTransaction({ data: deal.ownership ? data : encodeOwnerless(data) })!;
}

describe("The calls of a deal", () => {
  it("are those of version 0.3.0, with the same leases, if the file declares no owner and no costs", () => {
    const made = DEAL_NAMES.map((name) => {
      const [deal, { fragment, args }] = [undeclared(name), callOf(name, { asset: YEN })];
      const place = { asset: YEN, lotId: 1n, lessee: ANY, payee: ANY };
      return [
        new Interface([fragment]).encodeFunctionData(fragment, args),
        deal.leases.map((lease) =>
          leaseTermsOf(deal, { ...lease, documentHash: placeholderHashOf(deal, lease) }, place),
        ),
      ];
    });
    // Version 0.3.0 gives this hash for its shipped deals.
    expect(id(JSON.stringify(made))).to.equal("0x2f36137d6aad5e70d8115df23781705b920f5febb8d768c42095a49792b7db89");
  });

  it("make two shipped deals loans, and the others purchases", () => {
    const loans = DEAL_NAMES.filter((name) => !callOf(name, { deal: readDeal(name).content, asset: YEN }).args[3]);
    expect(loans).to.have.members(Object.keys(EQUITIES));
  });

  it("never leave debt terms out", () => {
    expect(callOf("xai-2026").name).to.equal("createWithTerms");
    expect(callOf("ddtl-floating").name).to.equal("createWithDebtTerms");
  });

  it("have their amounts in the decimals of the token, whatever the deal assumed", () => {
    const floating = [[encodeBytes32String("SOFR"), 0n, 800n]];
    expect(callOf("ddtl-floating", { assetDecimalCount: 18 }).args.toArray(true)[2]).to.deep.equal([
      floating,
      320n,
      5n * 10n ** 25n,
      20n,
    ]);
    const place = { asset: YEN, assetDecimalCount: 6 };
    expect(callOf("h200-japan", place).args.toArray(true).flat(4)).to.include(750_000_000_000_000n);
    const deal = readDeal("h200-japan").content;
    const terms = leaseTermsOf(deal, deal.leases[0]!, { ...place, lotId: 1n, lessee: ANY, payee: ANY });
    expect([terms.baseRentAssets, terms.exit.minPeriodCount]).to.deep.equal(["71014400000000", 48]);
  });

  it("never read yen as dollars", () => {
    expect(() => callOf("h200-japan")).to.throw("the deal is in JPY, but its token is the dollar token");
  });
});

describe("A run's comparison with the model", () => {
  it("fails on a difference, and names its date", () => {
    const replayed = { dates: [{ index: 2, differenceCount: 1 }], differenceCount: 1 } as unknown as Replay;
    expect(() => checkModelled({ conserved: 0, seniorFirst: 0, levelPayments: 0 }, replayed)).to.throw(
      "payment date 3",
    );
  });
});
