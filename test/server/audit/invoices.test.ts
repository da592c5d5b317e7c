import { expect } from "chai";
import { concat, id, keccak256, ZeroHash } from "ethers";

import { inventoryEvidence } from "../../../server/audit/inventory.ts";
import { costsText, readInvoices } from "../../../server/audit/invoices.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";

const fileOf = (name: string, ...rows: string[]) => ({ name, bytes: Buffer.from(rows.join("\n")) });
const read = (...rows: string[]) => readInvoices([fileOf("list.csv", ...rows)], 6);

describe("an auditor's invoices", () => {
  it("are added up by lot, exactly, as a spreadsheet saves them", () => {
    const { sums } = read(
      "Lot ID;Supplier;Invoice No.;Amount",
      "4;One;7;9.007.199.254.740.993,01",
      "4;Other;7;1.000",
      "4;One;credit 1;-0,02",
      "5;One;7;2",
    );
    expect([...sums]).to.deep.equal([
      [4n, 9_007_199_254_741_992_990_000n],
      [5n, 2_000_000n],
    ]);
  });

  it("are refused with the file, the line and a remedy", () => {
    const HEADER = "lot,invoice,amount";
    expect(() => read(HEADER, "4,A,1", ",B,1")).to.throw("list.csv:3: this row names no lot");
    expect(read(HEADER, "4,A,1", ",Total,1").notes).to.deep.equal(["list.csv: rows of totals are not used: line 3"]);
    expect(() => read(HEADER, "4,,1")).to.throw("list.csv:2: this row names no invoice");
    expect(() => read(HEADER, "4,A,100 EUR")).to.throw("list.csv:2: this row has no amount");
    expect(() => read(HEADER, "4,A,1", "4,a,1")).to.throw("list.csv:3: line 2 has this invoice for lot 4 too");
    expect(() => read("lot;invoice;amount", "4;A;240.000")).to.throw("can mean 240.000 or 240000");
    expect(() => read("lot,invoice", "4,A")).to.throw("list.csv: no column amount");
    for (const files of [[fileOf("a.pdf", "")], [fileOf("a.csv", ""), fileOf("b.CSV", "")]])
      expect(() => readInvoices(files, 6)).to.throw("exactly one file");
  });

  describe("with further columns of an accounting program", () => {
    const readIn = (symbol: string, ...rows: string[]) => readInvoices([fileOf("list.csv", ...rows)], 6, symbol);
    const readWith = (title: string, cell: string, amount = "100", symbol = "tUSD") =>
      readIn(symbol, `lot,invoice,amount,${title}`, "4,A,1,", `4,B,${amount},${cell}`);

    it("are refused if a row is not a plain amount of the settlement token", () => {
      for (const [title, cell, remedy] of [
        ["Currency", "CAD", "give the amount in tUSD"],
        ["Document Currency Code", "amd", "give the amount in tUSD"],
        ["通貨", "円", "give the amount in tUSD"],
        ["Waluta", "PLN", "give the amount in tUSD"],
        ["Unit", "€", "give the amount in tUSD"],
        ["Exchange Rate", "0.73", "give the amount in tUSD"],
        ["Unit", "cents", "in whole units"],
        ["Scale", "0.01", "in whole units"],
        ["Share", "50%", "the lot's own part"],
        ["Amount Credited", "40.00", "a row of its own"],
        ["Status", "VOIDED", "delete the row"],
        ["Document", "Pro forma", "delete the row"],
        ["Is cancelled", "TRUE", "delete the row"],
        ["Type", "Vendor Credit Note", "as a negative amount"],
        ["Beleg", "Gutschrift", "as a negative amount"],
        ["Dr/Cr", "CR", "as a negative amount"],
      ] as const)
        expect(() => readWith(title, cell), `${title} ${cell}`)
          .to.throw(`list.csv:3: the column ${title} has "${cell}"`)
          .with.property("message")
          .that.contains(remedy);
      expect(() => readWith("Currency", "USD", "100", "JPYC")).to.throw("give the amount in JPYC");
    });

    it("are refused under a heading that names another currency or a scale", () => {
      const under = (heading: string) => readIn("USDC", heading, "lot,invoice,amount", "4,A,1");
      for (const heading of ["All amounts in CAD", "Bills (in thousands)"])
        expect(() => under(heading)).to.throw("list.csv:1: this heading");
      expect(under("Bills of 2025 in USD").sums.get(4n)).to.equal(1_000_000n);
    });

    it("count if those columns change nothing", () => {
      for (const [title, cell] of [
        ["Currency", "usd"],
        ["Currency", "tUSD"],
        ["Currency", "US Dollar"],
        ["Exchange Rate", "1.00"],
        ["Share", "100 %"],
        ["Amount Credited", "0.00"],
        ["Status", "Paid"],
        ["Is cancelled", "no"],
        ["Type", "Bill"],
        ["Payment type", "Credit card"],
        ["Maker", "AMD"],
        ["Site", "MAD"],
      ] as const)
        expect(readWith(title, cell).sums.get(4n), `${title} ${cell}`).to.equal(101_000_000n);
      expect(readWith("Type", "Credit note", "-0.5").sums.get(4n)).to.equal(500_000n);
      expect(readWith("Currency", "JPY", "100", "JPYC").notes).to.deep.equal([]);
    });
  });

  it("have one hash for the list and the documents, whatever their names and order", () => {
    const text = "lot,invoice,amount\n4,A,1";
    const expected = keccak256(concat([id(text), id("%PDF")].sort()));
    for (const files of [
      [fileOf("list.csv", text), fileOf("a.pdf", "%PDF")],
      [fileOf("b.pdf", "%PDF"), fileOf("c.pdf", "%PDF"), fileOf("other.csv", text)],
    ])
      expect(readInvoices(files, 6)).to.include({ hash: expected, fileCount: 2 });
  });

  it("are told in a statement lot by lot, so that one lot's surplus hides no other's lack", () => {
    const invoices = read("lot,invoice,amount", "4,A,1");
    const checks = [
      { lotId: 4n, costAssets: 1_000_000n, invoicedAssets: 1_000_000n },
      { lotId: 5n, costAssets: 1_000_000n, invoicedAssets: 2_500_000n },
      { lotId: 6n, costAssets: 1_000_000n, invoicedAssets: 999_999n },
    ];
    expect(costsText(invoices, checks, { symbol: "USD", decimalCount: 6 }).split("\n")).to.deep.equal([
      `Invoices: hash ${invoices.hash}, files 1`,
      "All lots: invoiced 4.499999 USD, cost 3 USD",
      "Lot 4: invoiced 1 USD, cost 1 USD",
      "Lot 5: invoiced 2.5 USD, cost 1 USD",
      "Lot 6: invoiced 0.999999 USD, cost 1 USD, NOT SUPPORTED",
      "",
    ]);
  });

  it("leave the evidence of an inventory without them as it always was", () => {
    const seen = { identityRoot: ZeroHash as Hex, siteId: 1n, changeCount: 0n };
    expect(inventoryEvidence(3n, seen, [{ line: 2, names: ["S-1"] }])).to.equal(
      `{"version":1,"kind":"inventory","lotId":"3","identityRoot":"${ZeroHash}","siteId":"1","changeCount":"0","boardCount":1}\n{"names":["S-1"]}\n`,
    );
  });
});
