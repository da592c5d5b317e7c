import { expect } from "chai";
import { id, ZeroAddress } from "ethers";

import type { ActionContext } from "../../../server/actions/action.ts";
import {
  planDraftWithdrawal,
  planOpening,
  planSigning,
  listLettingWarnings,
} from "../../../server/actions/operator/drafts.ts";
import { orderOfTerms } from "../../../server/model/offers.ts";
import { termsDigest } from "../../../server/protocol/leaseTerms.ts";
import type { LeaseDraft } from "../../../server/protocol/leasing/drafts.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import type { OrderTerms } from "../../../server/schemas/exchange.ts";
import { FREE } from "../../worlds/market.ts";
import { startFalsePortal, type FalsePortal } from "./falsePortal.ts";

// The encoder reads the text "- -12" as 12, and JavaScript's comparisons read it as NaN.

describe("a draft whose terms could be shown otherwise than they are signed", function () {
  this.timeout(600_000);
  let s: FalsePortal;
  let honest: LeaseDraft;
  const contextOf = (account: string, listed: LeaseDraft[] = []) => {
    const { deployment, provider, contracts } = s;
    const [api, asset] = [{ list: () => Promise.resolve(listed) }, { symbol: "tUSD", decimalCount: 6 }];
    return { deployment, provider, contracts, account, api, asset } as unknown as ActionContext;
  };
  const codeOf = (plan: Promise<unknown>) =>
    plan.then(
      () => "accepted",
      (error: unknown) => (error as { code?: string }).code,
    );

  before(async () => {
    s = await startFalsePortal();
    const line = `operator lease draft --json --lot ${FREE} --lessee ${s.bob.address} --rent 10000 --months 36`;
    const { draftId } = JSON.parse((await s.run(s.cast.operator, line)).out) as LeaseDraft;
    honest = await s.api.get<LeaseDraft>(`/v1/lease-drafts/${draftId}`, s.cast.operator);
  });
  after(() => s.stop());

  const CHANGES: Record<string, (terms: LeaseDraft["terms"]) => object> = {
    "a step from month '- -12'": () => ({ rentSteps: [{ fromPeriodIndex: "- -12", rentBps: 13_000 }] }),
    "a step from month '12'": () => ({ rentSteps: [{ fromPeriodIndex: "12", rentBps: 13_000 }] }),
    "a renewal of '- -204' months": ({ exit }) => ({
      exit: { ...exit, renewalPeriodCount: "- -204", renewalRentBps: "- -1" },
    }),
    "a term of '0x0c' months": () => ({ periodCount: "0x0c" }),
    "a rent of '00'": () => ({ baseRentAssets: "00" }),
    "a rent in a list": () => ({ baseRentAssets: ["1"] }),
    "the text 'false' for a switch": () => ({ tripleNet: "false" }),
    "null for a switch": () => ({ relatedParty: null }),
    "an address without 0x": ({ payee }) => ({ payee: payee.slice(2) }),
    "a further field": ({ index }) => ({ index: { ...index, other: "1" } }),
  };

  for (const [title, change] of Object.entries(CHANGES))
    it(`is refused by each plan with ${title}`, async () => {
      const terms = { ...honest.terms, ...change(honest.terms) };
      const draftId = termsDigest(domainOf(await s.contracts.leases.eip712Domain()), terms);
      const draft = { ...honest, draftId, terms };
      const codes = [
        await codeOf(planSigning(contextOf(s.bob.address), draft)),
        await codeOf(planOpening(contextOf(s.cast.operator.address), draft)),
        await codeOf(planDraftWithdrawal(contextOf(s.bob.address), draft)),
        await codeOf(listLettingWarnings(contextOf(s.cast.operator.address, [draft]), honest.terms)),
      ];
      expect(codes).to.deep.equal(Array(4).fill("Draft_Malformed"));
    });

  it("is told from an honest one, with or without steps", async () => {
    const terms = { ...honest.terms, rentSteps: [{ fromPeriodIndex: 12, rentBps: 13_000 }] };
    const draftId = termsDigest(domainOf(await s.contracts.leases.eip712Domain()), terms);
    for (const draft of [honest, { ...honest, draftId, terms }])
      expect(await codeOf(planSigning(contextOf(s.bob.address), draft))).to.equal("accepted");
  });
});

describe("an order from a portal or a file", () => {
  const address = `0x${"ab".repeat(20)}`;
  const parties = { maker: address, taker: ZeroAddress, shareToken: address, asset: address };
  const amounts = { shares: "1", assets: "1", maxAccruedAssets: "0", maxFeeBps: 0, expiresAt: "1", nonce: "0" };
  const honest: OrderTerms = { ...parties, ...amounts, isSell: false, salt: id("salt") };

  it("is read if it has the API's form", () => {
    expect(orderOfTerms(honest)).to.include({ isSell: false, shares: 1n });
  });

  for (const change of [{ isSell: "false" }, { isSell: 1 }, { isSell: null }, { asset: address.slice(2) }])
    it(`is refused with ${JSON.stringify(change)}`, () => {
      expect(() => orderOfTerms({ ...honest, ...change } as OrderTerms)).to.throw("Order_Malformed");
    });
});
