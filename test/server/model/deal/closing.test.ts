import { Readable } from "node:stream";

import { expect } from "chai";
import { id, ZeroAddress, ZeroHash } from "ethers";

import { codeOf } from "../../../../server/base/failure.ts";
import { dealIn } from "../../../../server/model/deal/application.ts";
import { callAtOf, closingLines } from "../../../../server/model/deal/closing.ts";
import { withDocuments } from "../../../../server/model/deal/documents.ts";
import { leaseTermsOf } from "../../../../server/model/deal/leases.ts";
import type { Deal } from "../../../../server/model/dealFile.ts";
import { facilityTermsOf } from "../../../../server/model/dealTerms.ts";
import { documentOf } from "../../../../server/wording/papers/documents.ts";
import { dealWith, fileWith } from "./files.ts";

const PLACE = { lotId: 1n, lessee: ZeroAddress, payee: ZeroAddress, asset: ZeroAddress };
const hashesOf = (deal: Deal) => deal.leases.map((lease) => leaseTermsOf(deal, lease, PLACE).documentHash);
const named = (title: string) => ({ title, url: "", hash: id(title) });

describe("the closing choices of a deal", () => {
  it("are no call date and no document, unless the file has them", () => {
    expect(hashesOf(dealWith())).to.deep.equal([ZeroHash]);
    expect(closingLines(dealWith()).join("\n")).to.match(/^Call date: none.* never .*refinance.*\n.*Lot 1: none\n/);
  });

  it("name the call date that the facility gets", () => {
    const deal = dealWith({ start: "2027-08-31", callableMonth: 6 });
    expect(closingLines(deal)[0]).to.contain("Call date: 2028-02-29.");
    expect(BigInt(callAtOf(deal)!)).to.equal(facilityTermsOf(deal, []).callableAt);
  });

  it("hash all pieces of a file, and refuse an empty one", async () => {
    const of = (...pieces: string[]) => documentOf("a\u202e.pdf", Readable.from(pieces.map((one) => Buffer.from(one))));
    expect(await of("a ", "lease")).to.deep.equal({ title: "a .pdf", url: "", hash: id("a lease") });
    expect(await of().catch(codeOf)).to.equal("Document_Empty");
  });

  it("give each lease its own contract, wherever the file writes it", () => {
    const [lot] = fileWith().lots;
    const lots = [{ ...lot, lease: undefined }, { value: lot, mark: "A", source: "an offer" }, lot];
    const text = JSON.stringify(fileWith({ lots, leases: [{ lot: 0, rent: "90k" }] }));
    const deal = dealIn(
      withDocuments(text, { contracts: [named("b"), undefined, named("a")], documents: [named("c")] }),
    );
    expect(deal.leases.map((lease) => lease.lot)).to.deep.equal([1, 2, 0]);
    expect(hashesOf(deal)).to.deep.equal([id("b"), ZeroHash, id("a")]);
    expect(deal.documents).to.deep.equal([{ title: "c", hash: id("c") }]);
  });

  it("never replace the contract that the file names", () => {
    const text = JSON.stringify(fileWith({ lease: { documentHash: id("a") } }));
    expect(() => withDocuments(text, { contracts: [named("b")], documents: [] })).to.throw("Document_Differs");
  });

  it("refuse what a prospectus could not list", () => {
    for (const [key, value] of [
      ["hash", "lease.pdf"],
      ["hash", ZeroHash],
      ["url", "javascript:alert(1)"],
      ["url", "https://example.org@example.com/"],
      ["title", "two\nlines"],
    ] as const)
      expect(() => dealWith({ documents: [{ title: "a", hash: id("a"), [key]: value }] })).to.throw(
        `/documents/0/${key}`,
      );
  });
});
