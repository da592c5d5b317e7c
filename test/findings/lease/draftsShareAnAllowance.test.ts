import { expect } from "chai";
import { id } from "ethers";

import { callsOf } from "../../../server/actions/action.ts";
import { prepayRent } from "../../../server/actions/lessee/paying.ts";
import { planDraftWithdrawal, planSigning } from "../../../server/actions/operator/drafts.ts";
import type { ApiClient } from "../../../server/base/apiClient.ts";
import { leaseTermsOf } from "../../../server/model/deal/leases.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import {
  contractTerms,
  countryBytes,
  openingAssets,
  openingData,
  signTerms,
  termsDigest,
} from "../../../server/protocol/leaseTerms.ts";
import type { LeaseDraft } from "../../../server/protocol/leasing/drafts.ts";
import type { Domain } from "../../../server/protocol/typed.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { domainOf } from "../../contracts/leasesStage.ts";
import { TEMPLATE, withWorld, type CommandWorld } from "../facility/commandWorld.ts";

// A signed draft waits for its opening as an order waits for its fill, so it needs its part of the allowance until then.

describe("Findings: a lessee that signs two drafts", function () {
  this.timeout(900_000);
  let w: CommandWorld;
  let domain: Domain;
  /** Of the lots 2 and 3, with the usual month of advance rent. */
  const drafts: LeaseDraft[] = [];

  const draftOf = async (terms: LeaseDraft["terms"], signer = w.lessee) =>
    ({ draftId: termsDigest(domain, terms), terms, signature: await signTerms(signer, domain, terms) }) as LeaseDraft;
  const opening = ({ terms, signature }: LeaseDraft) =>
    accepted(w.operator.sendTransaction({ to: w.leases, data: openingData(terms, signature!) }));
  const approveFor = async (draft: LeaseDraft) => {
    for (const { to, data } of callsOf(await planSigning(await w.exitOf(w.lessee), draft)))
      await w.lessee.sendTransaction({ to, data });
  };
  const listing = (listed: LeaseDraft[]) => ({ list: () => Promise.resolve(listed) }) as unknown as ApiClient;
  /** How many openings the signing of a draft approves, beside a portal that lists these drafts. */
  const approvedCount = async (draft: LeaseDraft, listed: LeaseDraft[]) => {
    const context = { ...(await w.exitOf(w.lessee)), account: draft.terms.lessee, api: listing(listed) };
    const { data } = callsOf(await planSigning(context, draft)).at(-1)!;
    return Number(BigInt(`0x${data.slice(-64)}`)) / Number(openingAssets(draft.terms));
  };

  withWorld(async (world) => {
    w = world;
    const { registry, leases, operator, lessee } = w;
    const deal = parseDeal("deal", TEMPLATE).content;
    domain = (await domainOf(leases)) as Domain;
    await w.asset.connect(lessee).approve(leases, 0);
    for (const lotId of [2n, 3n]) {
      await registry.connect(operator).registerSite(countryBytes("US"), id(`site ${lotId}`));
      await registry
        .connect(operator)
        .registerLot(lotId, id("NVIDIA H200"), 256, 10n ** 13n, w.startAt, id(`${lotId}`));
      const place = { lotId, lessee: lessee.address, payee: operator.address, asset: w.addresses.asset };
      const plain = leaseTermsOf(deal, deal.leases[0]!, place);
      drafts.push(await draftOf({ ...plain, payment: { ...plain.payment, prepaidMonthCount: 1 } }));
    }
  });

  it("lets the operator open both", async () => {
    for (const draft of drafts) await approveFor(draft);
    expect([await opening(drafts[0]!), await opening(drafts[1]!)]).to.deep.equal([true, true]);
  });

  it("lets it open the second after prepayments for the first", async () => {
    for (const draft of drafts) await approveFor(draft);
    await opening(drafts[0]!);
    const lease = await w.leases.leaseOf(2);
    // The portal's dialog lists the drafts. A command without a portal pays more than the allowance.
    const context = { ...(await w.exitOf(w.lessee)), api: listing(drafts) };
    for (const { to, data } of callsOf(await prepayRent.plan(context, { lease, amount: 1000n })))
      await w.lessee.sendTransaction({ to, data });
    await w.done(w.lessee, `lessee prepay --lease ${lease} --amount 1000000`);
    expect(await opening(drafts[1]!)).to.equal(true);
    expect(await w.asset.allowance(w.lessee, w.leases)).to.equal(0n);
  });

  it("approves each listed draft once, and none that the lessee has not signed or that cannot be opened", async () => {
    const [own, other] = drafts as [LeaseDraft, LeaseDraft];
    const like = (changes: object, signer = w.lessee) => draftOf({ ...other.terms, ...changes }, signer);
    const voided = await like({ salt: id("voided") });
    await w.leases.connect(w.lessee).withdrawTerms(contractTerms(voided.terms));
    const uncounted = [
      own,
      voided,
      { ...other, terms: { ...other.terms, salt: id("changed") } },
      await like({ salt: id("forged") }, w.stranger),
      await like({ lessee: w.stranger.address }, w.stranger),
      await like({ asset: await w.yen.getAddress() }),
      await like({ startAt: "86400" }),
    ];
    expect(await approvedCount(own, uncounted)).to.equal(1);
    expect(await approvedCount(own, [...uncounted, other, other])).to.equal(2);
  });

  it("counts a Safe's draft once the Safe has signed it, and then voids it whatever the portal says", async () => {
    const safe = await w.newSafe();
    const [own, other] = drafts.map((one) => {
      const terms = { ...one.terms, lessee: safe.address };
      return { draftId: termsDigest(domain, terms), terms, signature: "0x", signedAt: null, state: "Drafted" };
    }) as [LeaseDraft, LeaseDraft];
    const context = { ...(await w.exitOf(w.lessee)), account: safe.address };
    const counts = async () => [
      await approvedCount(own, [other]),
      callsOf(await planDraftWithdrawal(context, other)).length,
    ];
    expect(await counts()).to.deep.equal([1, 0]);
    await safe.signOnChain(other.draftId);
    expect(await counts()).to.deep.equal([2, 1]);
  });
});
