import { expect } from "chai";
import { encodeBytes32String, id, Interface, toBeHex } from "ethers";

import { creationOf, type Creation } from "../../../server/model/deal/creation.ts";
import { leaseTermsOf, placeholderHashOf } from "../../../server/model/deal/leases.ts";
import { withoutOwner } from "../../../server/model/deal/ownership.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { facilityTermsOf } from "../../../server/model/dealTerms.ts";
import type { Replay } from "../../../server/model/replay.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import type { Addresses } from "../../../server/protocol/deployment.ts";
import { checkModelled } from "../../../simulate/checks.ts";
import { DEAL_NAMES, readDeal } from "../../../simulate/deal.ts";
import { shippedWithoutCosts } from "../../earlierDeals.ts";

const [ANY, YEN] = [toBeHex(1, 20), toBeHex(2, 20)];
const addresses = { asset: ANY, leases: ANY, registry: ANY, gate: ANY, valuation: ANY, bonds: ANY } as Addresses;

const undeclared = (name: string) => parseDeal(name, withoutOwner(shippedWithoutCosts(name))).content;

function callOf(name: string, more: Partial<Creation> = {}) {
  const { deal = undeclared(name) } = more;
  const terms = facilityTermsOf(
    deal,
    deal.fees.map(() => ANY),
  );
  const data = creationOf({ deal, terms, addresses, sponsor: ANY, raiseUntilAt: 1, ...more });
  return INTERFACES.facilities.parseTransaction({ data })!;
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

  it("make each shipped deal a purchase, if its lots are listed", () => {
    for (const name of DEAL_NAMES) {
      const more = { deal: readDeal(name).content, asset: YEN };
      expect(callOf(name, { ...more, listings: [{ lotId: 1n, leaseId: 1n }] }).args[3], name).to.equal(true);
      expect(callOf(name, more).name).to.match(/^createWith(Debt)?Terms$/);
    }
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
