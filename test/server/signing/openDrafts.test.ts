import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { send } from "../../../server/protocol/contracts.ts";
import { openingData } from "../../../server/protocol/leaseTerms.ts";
import type { LeaseDraft } from "../../../server/protocol/leasing/drafts.ts";
import { FREE } from "../../worlds/market.ts";
import { startFalsePortal, type FalsePortal } from "./falsePortal.ts";

describe("a draft that can still be opened", function () {
  this.timeout(600_000);
  let s: FalsePortal;
  before(async () => void (s = await startFalsePortal()));
  beforeEach(() => s.clear());
  after(() => s.stop());

  const draft = async (rent: number) => {
    const line = `operator lease draft --json --lot ${FREE} --lessee ${s.bob.address} --rent ${rent} --months 36`;
    const { out, said } = await s.run(s.cast.operator, line);
    return { said, draftId: (JSON.parse(out) as LeaseDraft).draftId };
  };

  describe("beside another of its lot", () => {
    it("is named when the other is drafted, and the other when it is opened", async () => {
      const [mistaken, corrected] = [await draft(1_400), await draft(14_000)];
      expect(mistaken.said).not.to.include("another open draft");
      expect(corrected.said).to.include(mistaken.draftId).and.include("1,400.00");
      await s.done(s.bob, `lessee sign --draft ${mistaken.draftId}`);
      expect(await s.done(s.cast.operator, `operator lease open --draft ${mistaken.draftId}`)).to.include(
        corrected.draftId,
      );
    });

    it("is named when an application's lease is drafted, until it is withdrawn", async () => {
      const { draftId } = await draft(1_400);
      await s.submit(s.cast.operator);
      const line = `sponsor draft --application 1001 --lots ${FREE}`;
      expect(await s.done(s.cast.operator, line)).to.include(draftId);
      await s.done(s.cast.operator, `operator lease withdraw --draft ${draftId}`);
      expect(await s.done(s.cast.operator, line)).not.to.include("another open draft");
    });
  });

  describe("is voided on the machine that signed it", () => {
    const sign = async () => {
      const { draftId } = await draft(14_000);
      await s.done(s.bob, `lessee sign --draft ${draftId}`);
      return await s.api.get<LeaseDraft>(`/v1/lease-drafts/${draftId}`, s.cast.operator);
    };
    const expectVoid = async ({ terms, signature }: LeaseDraft) => {
      const opening = { to: s.deployment.addresses.leases, data: openingData(terms, signature!) };
      await send(s.cast.operator.connect(s.provider).sendTransaction(opening)).catch(() => undefined);
      expect(await s.contracts.leases.leaseOf(FREE)).to.equal(0n);
    };
    const FAULTS = { "has lost it": () => s.restorePortal(), "does not answer": () => s.lie({ isDown: true }) };

    for (const [title, cause] of Object.entries(FAULTS))
      it(`although the portal ${title}`, async () => {
        const signed = await sign();
        await cause();
        const { code, said } = await s.run(s.bob, `lessee withdraw --draft ${signed.draftId}`);
        expect([code, said.includes("the portal may still show the draft")], said).to.deep.equal([0, true]);
        await expectVoid(signed);
      });

    it("and withdrawn at a portal that works", async () => {
      const signed = await sign();
      await s.done(s.bob, `lessee withdraw --draft ${signed.draftId}`);
      expect(await s.api.get(`/v1/lease-drafts/${signed.draftId}`, s.bob)).to.include({ state: "Withdrawn" });
      await expectVoid(signed);
    });

    it("by the portal's terms, if its own copy is damaged", async () => {
      const signed = await sign();
      const [file] = globSync(join(s.folder, ".rackbond", "seen", "*", "*signed%20terms*"));
      writeFileSync(file!, readFileSync(file!, "utf8").replace("lotId", "other"));
      await s.done(s.bob, `lessee withdraw --draft ${signed.draftId}`);
      await expectVoid(signed);
    });
  });
});
