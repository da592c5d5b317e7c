import { expect } from "chai";
import type { Facility } from "../../../server/schemas/api.ts";
import { prospectusDigest } from "../../../server/wording/papers/prospectus.ts";
import { MAX_PROSPECTUS_BYTES, readProspectus } from "../../../server/wording/papers/prospectusFile.ts";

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
const read = (changed: object = {}) =>
  readProspectus(Buffer.from(JSON.stringify({ ...FILE, ...changed })), FACILITY, 2);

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
    ["no risk", { risks: [] }, /^risks /],
    ["too many rows", { dates: Array.from({ length: 21 }, () => FILE.dates[0]) }, /^dates /],
    ["a text that turns what follows", { risks: [{ title: "a\u202eb", text: "c" }] }, /at risks\/0\/title/],
    ["too many bytes", { summary: "a".repeat(MAX_PROSPECTUS_BYTES) }, /at most 262144 bytes/],
  ] as const)
    it(`is refused for ${fault}`, () => {
      expect(() => read(changed)).to.throw(said);
    });

  it("has another digest for another facility, chain, version or risk", () => {
    const place = { chainId: 1, facility: `0x${"1".repeat(40)}` };
    const digests = [
      prospectusDigest(place, read()),
      prospectusDigest({ ...place, facility: `0x${"2".repeat(40)}` }, read()),
      prospectusDigest({ ...place, chainId: 2 }, read()),
      prospectusDigest(place, { ...read(), version: 3 }),
      prospectusDigest(place, read({ risks: [{ title: "One lessee", text: "It will pay." }] })),
    ];
    expect(new Set(digests).size).to.equal(digests.length);
  });
});
