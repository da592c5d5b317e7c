import { expect } from "chai";

import { hashApplication } from "../../../server/actions/sponsor/applicationHash.ts";
import type { Application } from "../../../server/schemas/applications.ts";
import { FREE, USD } from "../../worlds/market.ts";
import { startFalsePortal, type FalsePortal } from "./falsePortal.ts";
import { STRANGER } from "./variants.ts";

describe("an application that another party has submitted", function () {
  this.timeout(600_000);
  let s: FalsePortal;
  let hash: string;
  before(async () => void (s = await startFalsePortal()));
  beforeEach(async () => {
    await s.clear();
    const out = await s.submit(s.alice, ` --operator ${s.cast.operator.address}`);
    hash = /^applicationHash: (\w+)$/m.exec(out)![1]!;
  });
  after(() => s.stop());

  const changeApplication = (change: (real: Application) => object) =>
    s.lie({ changes: { "GET /v1/applications/1001": (real: Application) => ({ ...real, ...change(real) }) } });
  const lowerRent = (real: Application) => ({ deal: real.deal.replace('"12000"', '"1"') });
  const asOperator = (line: string) => s.run(s.cast.operator, line);

  it("is refused under its hash if the portal changes its deal or a party", async () => {
    const { address } = STRANGER;
    const lies = [{ lessees: [address] }, { payees: [address] }, { sponsor: address }, { operator: address }];
    const others = [...lies, { asset: address }, { dealRules: 2 }, { submittedAt: "1" }].map((lie) => () => lie);
    for (const change of [lowerRent, ...others]) {
      changeApplication(change);
      const { said } = await asOperator(`sponsor draft --application ${hash} --lots ${FREE}`);
      expect(said).to.include("Application_OtherHash");
    }
    expect(await s.api.list("/v1/lease-drafts", s.cast.operator)).to.deep.equal([]);
  });

  it("leads to its own lease by the lines that show prints, each on a new machine", async () => {
    const follow = async (verb: string) => {
      s.forgetAll();
      const { out, said } = await asOperator(`sponsor show --application ${hash}`);
      expect(out, said).to.include(`these parties: ${hash}`);
      s.forgetAll();
      return new RegExp(`Next \\(\\w+\\): rackbond (${verb} .*)`).exec(out)![1]!;
    };
    expect(await follow("sponsor approve")).to.include(`--application ${hash} `);
    await s.done(s.cast.operator, `sponsor draft --application ${hash} --lots ${FREE}`);
    const opening = await follow("operator lease open");
    await s.done(s.bob, `lessee sign --draft ${/--draft (\w+)/.exec(opening)![1]}`);
    await s.done(s.cast.operator, opening);
    const { terms } = await s.contracts.leases.lease(await s.contracts.leases.leaseOf(FREE));
    expect([terms.lessee, terms.baseRentAssets]).to.deep.equal([s.bob.address, 12_000n * USD]);
  });

  it("can be closed under its hash", async () => {
    await s.done(s.alice, `sponsor close --application ${hash} --reason Withdrawn.`);
    expect((await s.api.get<Application>("/v1/applications/1001", s.alice)).closing).not.to.equal(null);
  });
});

describe("the hash of an application", () => {
  it("stays the same in every version, and ends with the id", () => {
    const [sponsor, operator, asset] = ["0xA1", "0xb2", "0xC3"];
    const given = { applicationId: "1001", deal: "{}", dealRules: 3, submittedAt: "5", sponsor, operator, asset };
    expect(hashApplication({ ...given, lessees: [operator], payees: [sponsor] } as Application)).to.equal(
      "0xeb9c749cedb1d430882945e6da603622143412d94fe8c0e700000000000003e9",
    );
  });
});
