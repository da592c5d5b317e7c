import { expect } from "chai";

import { openFacts, type IncomeEvent } from "../../../server/model/income/facts.ts";
import { RENT_RULES, rentAuditor } from "../../../server/model/income/rent.ts";
import { OLDER_RENT_RULES } from "../../../server/older/rent.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";

const at = (date: string) => BigInt(Date.parse(date) / 1000);
const ASSET = "0x00000000000000000000000000000000000000a1";

describe("the audit of rent, by version", () => {
  /** The damages that the audit expects of a default at the end of the second of six months, of which four are firm. */
  function damagesBy(rules: typeof RENT_RULES): unknown[] {
    const exit = { ...NO_CLAUSES.exit, minPeriodCount: 4n, terminationFeeAssets: 10n };
    const terms = {
      ...NO_CLAUSES,
      asset: ASSET,
      startAt: at("2030-01-01"),
      periodCount: 6n,
      baseRentAssets: 1_000n,
      exit,
    };
    const expected: unknown[] = [];
    const findings = { compare: (_: string, fields: object) => void expected.push(fields), earn: () => undefined };
    const take = rentAuditor(openFacts([], 1n), findings, { asset: ASSET, computeIndex: ASSET, oneAssets: 1n }, rules);
    const endAt = at("2030-03-01");
    for (const [name, args] of Object.entries({
      Opened: { terms },
      Defaulted: { endAt, endCount: 2n },
      FeeInvoiced: {},
    }))
      take({ contract: "leases", name, args: { leaseId: 1n, ...args }, blockAt: endAt - 1n } as unknown as IncomeEvent);
    return expected;
  }

  it("expects the firm months of a default, but of older leases the fee alone", () => {
    expect(damagesBy(RENT_RULES)).to.deep.equal([{ dueAssets: 2_020n }]);
    expect(damagesBy(OLDER_RENT_RULES)).to.deep.equal([{ dueAssets: 40n }]);
  });

  it("excuses hours without a report, but not under older leases", () => {
    const secBy = (rules: typeof RENT_RULES) => rules.skippedSec(openFacts([], 1n), 0n, 7_200n);
    expect([secBy(RENT_RULES), secBy(OLDER_RENT_RULES)]).to.deep.equal([7_200n, 0n]);
  });
});
