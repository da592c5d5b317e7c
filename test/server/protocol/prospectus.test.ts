import { expect } from "chai";
import type { Facility } from "../../../server/schemas/api.ts";
import { prospectusDigest } from "../../../server/wording/papers/prospectus.ts";
import {
  MAX_PROSPECTUS_BYTES,
  readProspectus,
  type BesideFile,
} from "../../../server/wording/papers/prospectusFile.ts";
import { prospectusVerdict } from "../../../server/wording/papers/verdicts.ts";

const FACILITY = {
  assetDecimalCount: 6,
  classes: [{ targetAssets: "700000000" }, { targetAssets: "300000000" }] as Facility["classes"],
};
const FILE = {
  summary: "Servers.",
  gpus: [{ model: "H100", gpuCount: 8, country: "FI" }],
  uses: [
    { purpose: "Servers", amount: "999.5" },
    { purpose: "Cables", amount: "0.50" },
  ],
  risks: [{ title: "One lessee", text: "It may fail." }],
  dates: [{ what: "Delivery", date: "2027-03-31" }],
};
const DEED = { title: "Deed", url: "", hash: `0x${"a".repeat(64)}` };
const OPINION = { title: "Opinion", url: "https://example.org/opinion.pdf", hash: `0x${"b".repeat(64)}` };
const TIE = { vendor: "Maker", kind: "investment", amount: "100" };
const BUDGET = {
  lotId: "1",
  model: "H200",
  gpuCount: 8,
  itW: 5_000,
  pueE4: 12_500,
  mwhPriceAssets: "100",
  colocationAssets: "200",
  otherAssets: "300",
  feeIndex: 0,
};
const read = (changed: object = {}, beside?: BesideFile) =>
  readProspectus(Buffer.from(JSON.stringify({ ...FILE, ...changed })), FACILITY, 2, beside);

describe("a prospectus", () => {
  it("is read with its amounts in base units and its dates in seconds", () => {
    const { version, uses, dates } = read();
    expect([version, uses.map(({ assets }) => assets), dates[0]!.at]).to.eql([
      2,
      ["999500000", "500000"],
      "1806451200",
    ]);
  });

  for (const [fault, changed, said] of [
    ["uses that are not the target", { uses: [{ purpose: "Servers", amount: "999" }] }, /uses 999\b.*target 1000\b/],
    ["an amount that can mean two", { uses: [{ purpose: "Servers", amount: "1.000" }] }, /"1.000" is no amount/],
    ["a day that does not exist", { dates: [{ what: "Delivery", date: "2027-02-30" }] }, /"2027-02-30" is no date/],
    ["a link that is a script", { documents: [{ ...DEED, url: "javascript:alert(1)" }] }, /documents\/0\/url/],
    ["an unknown tie", { vendorTies: [{ ...TIE, kind: "gift" }] }, /kind must be one of investment, /],
    ["a tie of nothing", { vendorTies: [{ ...TIE, amount: "0" }] }, /leave it out/],
    ["a vendor that turns what follows", { vendorTies: [{ ...TIE, vendor: "a\u202eb" }] }, /vendorTies\/0\/vendor/],
    ["no risk", { risks: [] }, /^risks /],
    ["too many rows", { dates: Array.from({ length: 21 }, () => FILE.dates[0]) }, /^dates /],
    ["a text that turns what follows", { risks: [{ title: "a\u202eb", text: "c" }] }, /at risks\/0\/title/],
    ["too many bytes", { summary: "a".repeat(MAX_PROSPECTUS_BYTES) }, /at most 262144 bytes/],
  ] as const)
    it(`is refused for ${fault}`, () => {
      expect(() => read(changed)).to.throw(said);
    });

  it("has the digest of version 0.3.0 if it lists nothing more", () => {
    expect(prospectusDigest({ chainId: 1, facility: `0x${"1".repeat(40)}` }, read())).to.equal(
      "0x5c224a59a2ae8bdf2d671eba052c7ef03506b742b7ee41e39efdf335e1d1ec20",
    );
  });

  it("keeps its earlier digest if it lists documents, but no vendor's tie", () => {
    const place = { chainId: 1, facility: `0x${"1".repeat(40)}` };
    expect(prospectusDigest(place, read({ documents: [DEED] }))).to.equal(
      "0xa195cbc88aef499436282315e50f03d76a7bc24cd5afb5f79a00b861c32fe57f",
    );
  });

  it("signs both languages of an accepted risk, which its file cannot set", () => {
    const [place, risk] = [
      { chainId: 1, facility: `0x${"1".repeat(40)}` },
      { en: "A gap.", ja: "担保不足。" },
    ];
    const lists = [[], [risk], [{ ...risk, en: "None." }], [{ ...risk, ja: "なし。" }]];
    const digests = lists.map((acceptedRisks) => prospectusDigest(place, { ...read(), acceptedRisks }));
    expect([new Set(digests).size, digests[0]]).to.deep.equal([4, prospectusDigest(place, read())]);
    expect(() => read({ acceptedRisks: [] })).to.throw();
  });

  it("keeps the vendors' ties of the version before, unless it has a list of its own", () => {
    const last = read({ vendorTies: [TIE] });
    expect(read({}, { last }).vendorTies).to.eql([{ vendor: "Maker", kind: "investment", assets: "100000000" }]);
    expect(read({ vendorTies: [] }, { last })).to.eql(read());
  });

  it("keeps the documents of the version before, unless it has a list of its own", () => {
    const last = read({ documents: [DEED] });
    expect(read({}, { last, added: [DEED, OPINION] }).documents).to.eql([DEED, OPINION]);
    expect(read({ documents: [] }, { last })).to.eql(read());
    expect(() => read({}, { last, added: [{ ...OPINION, title: "Deed" }] })).to.throw("Document_SameTitle");
  });

  it("keeps the budget of the version before", () => {
    expect(read({}, { last: read({}, { budgets: [BUDGET] }) }).budgets).to.eql([BUDGET]);
  });

  it("has every field of a budget in its digest", () => {
    const place = { chainId: 1, facility: `0x${"1".repeat(40)}` };
    const digestOf = (changed: object) => prospectusDigest(place, read({}, { budgets: [{ ...BUDGET, ...changed }] }));
    for (const [name, value] of Object.entries(BUDGET))
      expect(digestOf({ [name]: typeof value === "string" ? `${value}1` : value + 1 }), name).not.to.equal(
        digestOf({}),
      );
  });

  it("does not vouch for a document that only an earlier version lists", () => {
    const versions = [OPINION, DEED].map((one) => ({ prospectus: read({ documents: [one] }), signature: "0x" }));
    const [current, earlier] = [OPINION, DEED].map(({ hash }) => prospectusVerdict(hash, versions));
    expect([current!.isMatch, earlier!.isMatch]).to.eql([true, false]);
    expect(earlier!.en).to.contain('It was "Deed"');
  });

  it("has another digest for another facility, chain, version, risk, tie or document", () => {
    const place = { chainId: 1, facility: `0x${"1".repeat(40)}` };
    const digests = [
      prospectusDigest(place, read()),
      prospectusDigest({ ...place, facility: `0x${"2".repeat(40)}` }, read()),
      prospectusDigest({ ...place, chainId: 2 }, read()),
      prospectusDigest(place, { ...read(), version: 3 }),
      prospectusDigest(place, read({ risks: [{ title: "One lessee", text: "It will pay." }] })),
      ...[
        {},
        { vendor: "Other" },
        { kind: "offtake" },
        { amount: "1" },
        { amount: undefined },
        { note: "A year." },
      ].map((changed) => prospectusDigest(place, read({ vendorTies: [{ ...TIE, ...changed }] }))),
      ...[{}, { title: "Opinion" }, { url: OPINION.url }, { hash: OPINION.hash }].map((changed) =>
        prospectusDigest(place, read({ documents: [{ ...DEED, ...changed }] })),
      ),
    ];
    expect(new Set(digests).size).to.equal(digests.length);
  });
});
