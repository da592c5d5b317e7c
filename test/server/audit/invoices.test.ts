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

  describe("that repeat", () => {
    const readRows = (...rows: string[]) => read("lot;invoice;vendor;amount", ...rows.map((row) => `4;${row}`));
    const REPEATED = "list.csv:3: line 2 has this invoice for lot 4 too";

    it("are refused in any spelling of the number, whatever their amounts", () => {
      for (const number of [
        "re-2026-0117",
        "RE 2026 / 117",
        "RE2026–00117",
        "ＲＥー２０２６ー０１１７",
        "RE-2026-01\u200b17",
        "#RE-2026-0117",
        "Invoice No. RE-2026-0117",
        "№ RE-2026-0117",
        "'RE-2026-0117",
      ])
        for (const amount of [500, 420])
          expect(() => readRows("RE-2026-0117;One;500", `${number};One;${amount}`), number).to.throw(REPEATED);
    });

    it("are refused with a similar number only if their amounts are equal", () => {
      for (const number of ["2026-0117", "RE20260117", "2026117", "0117", "RE-2026-0117 (copy)", "20260117.0"]) {
        const readWith = (amount: number) => readRows("RE-2026-0117;One;500", `${number};One;${amount}`);
        expect(() => readWith(500), number).to.throw(REPEATED);
        expect(readWith(420).sums.get(4n), number).to.equal(920_000_000n);
      }
    });

    it("are refused in any spelling of the seller, and never with the advice to add them up", () => {
      for (const seller of ["SOCIETE  EXEMPLE", "Société Exemple, S.A.", "株式会社Société Exemple", "Exemple", ""])
        for (const amount of [500, 420])
          expect(() => readRows("7;Société Exemple;500", `7;${seller};${amount}`), seller)
            .to.throw(REPEATED)
            .with.property("message")
            .that.contains("keep one row")
            .and.does.not.match(/\bsum\b|\badd/);
    });

    it("count with a note if they may be instalments of one amount", () => {
      for (const pair of [
        ...[" (2)", "-1", "/2025", " R1"].map((end) => ["INV-0117", `INV-0117${end}`]),
        ["5105600117", "5105600117 2025"],
        ["INV-2025-0117", "INV-25-0117"],
      ])
        for (const [one, other] of [pair, pair.toReversed()]) {
          const { sums, notes } = readRows(`${one};One;500`, `${other};One;500`);
          expect(sums.get(4n)).to.equal(1_000_000_000n);
          expect(notes.join(), other).to.match(/similar numbers.*: line 2 and 3$/);
          expect(readRows(`${one};One;500`, `${other};One;420`).notes).to.deep.equal([]);
        }
    });

    it("count if they are different invoices of one amount", () => {
      for (const [one, other] of [
        ["2026-117", "2026-118"],
        ["2025-117", "2026-117"],
        ["2026-1-11", "2026-11-1"],
        ["117-1", "117-2"],
        ["117A", "117B"],
        ["DE-117", "US-117"],
        ["117", "1170"],
        ["A", "AB"],
        ["117 2026-01-05", "117 2026-02-05"],
      ]) {
        const { sums, notes } = readRows(`${one};One;500`, `${other};One;500`);
        expect([sums.get(4n), notes], one).to.deep.equal([1_000_000_000n, []]);
      }
      expect(readRows("7;One;500", "7;One;-100").sums.get(4n)).to.equal(400_000_000n);
    });

    it("count for two sellers, with a note if the amounts are equal too", () => {
      const { sums, notes } = readRows("7;One;500", "07;Other;500", "7;Third;1");
      expect(sums.get(4n)).to.equal(1_001_000_000n);
      expect(notes).to.have.length(1);
      expect(notes[0]).to.contain("line 2 and 3");
    });
  });

  describe("that name a currency", () => {
    const sumOf = (symbol: string, ...rows: string[]) =>
      readInvoices([fileOf("list.csv", ...rows)], 6, symbol).sums.get(4n);
    /** Each place in which an export writes the currency of an amount of 1,200.50. */
    const listsIn = (currency: string) => [
      [`lot,invoice,Amount (${currency})`, "4,A,1200.50"],
      [`lot,invoice,Total [${currency}]`, "4,A,1200.50"],
      [`lot,invoice,Amount ${currency}`, "4,A,1200.50"],
      [`lot,invoice,Amount in ${currency}`, "4,A,1200.50"],
      [`lot,invoice,${currency} Amount`, "4,A,1200.50"],
      ["lot,invoice,amount", `,,${currency}`, "4,A,1200.50"],
      ["lot,invoice,amount", `4,A,"${currency}1,200.50"`],
      ["lot;invoice;amount", `4;A;1.200,50 ${currency}`],
      ["lot,invoice,amount,Currency Key", `4,A,1200.50,${currency}`],
      ["lot,invoice,amount,Field 7", `4,A,1200.50,${currency}`],
      ...["Invoice Ccy", "Curr Code", "unit"].map((title) => [
        `lot,invoice,amount,${title}`,
        `4,A,1200.50,${currency}`,
      ]),
      [`All amounts in ${currency}`, "lot,invoice,amount", "4,A,1200.50"],
      [`Currency:,${currency}`, "lot,invoice,amount", "4,A,1200.50"],
      [`仕入一覧（単位：${currency}）`, "lot,invoice,amount", "4,A,1200.50"],
    ];

    it("count wherever it is the token's own", () => {
      const own = { USDC: ["USD", "usd", "USDC", "$", "US$", "US dollars", "米ドル"], JPYC: ["JPY", "￥", "円"] };
      for (const [symbol, spellings] of Object.entries(own))
        for (const rows of spellings.flatMap(listsIn))
          expect(sumOf(symbol, ...rows), rows.join(" ")).to.equal(1_200_500_000n);
      expect(sumOf("USDC", "lot,invoice,amount", "4,A,$5", "4,B,($1)", "4,C,-USD 1")).to.equal(3_000_000n);
      for (const cell of ["USD - United States Dollar", "U.S. Dollar", "USA", "840"])
        expect(sumOf("USDC", "lot,invoice,amount,currency", `4,A,1,${cell}`), cell).to.equal(1_000_000n);
    });

    it("are refused wherever it is another", () => {
      for (const rows of ["HUF", "huf", "TRY", "€", "CA$", "euros", "Canadian dollars", "円"].flatMap(listsIn))
        expect(() => sumOf("USDC", ...rows), rows.join(" ")).to.throw(/^list\.csv/);
      expect(() => sumOf("USDC", "Beträge in TEUR", "lot,invoice,amount", "4,A,1")).to.throw('currency "TEUR"');
      for (const cell of ["HUF - Forint", "UYU", "PHP"])
        expect(() => sumOf("USDC", "lot,invoice,amount,K2", `4,A,1,${cell}`)).to.throw(`the column K2 has "${cell}"`);
      for (const rows of listsIn("$")) expect(() => sumOf("JPYC", ...rows), rows.join(" ")).to.throw(/^list\.csv/);
    });

    it("are refused for any other value under the titles that exports give a currency", () => {
      const titles = [
        "Crcy",
        "WAERS",
        "Curr.",
        "DocCur",
        "Currency of document",
        "WKZ Umsatz",
        "Belegwährung",
        "Pénznem",
      ];
      for (const title of [...titles, "取引通貨コード", "币种", "통화"])
        for (const cell of ["Ft", "348"])
          expect(() => sumOf("USDC", `lot,invoice,amount,${title}`, `4,A,1,${cell}`), title).to.throw(
            `list.csv:2: the column ${title} has "${cell}"`,
          );
    });

    it("are refused if another amount shows that theirs is not the token's", () => {
      for (const [title, cell] of [
        ["Tax (HUF)", "20"],
        ["Tax (PEN)", "20"],
        ["AmountEUR", "92"],
        ["Gross", "120 HUF"],
        ["Amount (USD)", "0.27"],
        ["Amount (Foreign Currency)", "840"],
        ["Amount (Foreign Currency)", "$0.27"],
        ["Amount in local currency", "15000"],
        ["Amount in doc. curr.", '"15,000.00"'],
        ["USD equivalent", "0.27"],
        ["Converted amount USD", "0.27"],
        ...['"900,000円"', "6000 Ft", "6000 zł", "6000 Euro"].map((tax) => ["Tax", tax]),
      ])
        expect(() => sumOf("USDC", `lot,invoice,amount,${title}`, `4,A,100,${cell}`), title).to.throw("list.csv:2:");
    });

    it("are refused with a rate other than 1", () => {
      const titles = ["Currency exchange rate", "Exch. Rate", "Exchange rate (to USD)", "Eff.exchange rate"];
      for (const title of [...titles, "KURSF", "Umrechnungskurs", "換算レート"]) {
        const sumAt = (rate: string) => sumOf("USDC", `lot,invoice,amount,${title}`, `4,A,1,${rate}`);
        expect(() => sumAt("150"), title).to.throw(`list.csv:2: the column ${title} has "150"`);
        expect(sumAt("1.00000"), title).to.equal(1_000_000n);
      }
    });

    it("are refused if a unit, an account, a name, a memo or a total names another", () => {
      for (const [title, cell] of [
        ["Unit", "Ft"],
        ["Unit", "kr"],
        ["Account", "Accounts Payable (A/P) - JPY"],
        ["Vendor", "Acme GmbH (EUR)"],
        ["Memo", "Amount in JPY"],
      ])
        expect(() => sumOf("USDC", `lot,invoice,amount,${title}`, `4,A,1,${cell}`), cell).to.throw(
          `list.csv:2: the column ${title} has "${cell}"`,
        );
      const withTotal = (total: string) => sumOf("USDC", "lot,invoice,amount", "4,A,1", `Total,,${total}`);
      expect(() => withTotal("EUR 1")).to.throw('list.csv:3: the column amount has "EUR 1"');
      expect(withTotal("USD 1")).to.equal(1_000_000n);
      expect(() => sumOf("USDC", "lot,invoice,amount,K2", "4,A,1,USD", "4,B,1,MAD")).to.throw('K2 has "MAD"');
    });

    it("are refused under a heading that names another in words", () => {
      const headings = ["単位 円", "日本円", "单位：人民币元", "All amounts are Japanese Yen", "Amounts in Ft"];
      for (const heading of [
        ...headings,
        "Amounts in pounds",
        "Amounts in PEN",
        "Amounts in Swedish kronor",
        "円建て請求書一覧",
        "Bills (euros net)",
      ])
        expect(() => sumOf("USDC", heading, "lot,invoice,amount", "4,A,1"), heading).to.throw("list.csv:1: this head");
    });

    it("count beside names, places and settings that spell one", () => {
      for (const [title, cell] of [
        ...["Contact", "Payee", "Lieferant", "仕入先", "Description"].map((name) => [name, "AMD"]),
        ["Ship To", "MAD"],
        ["Site", "PHP"],
        ["Paid", "All"],
        ["Contact", "Sterling"],
        ["Vendor", "NOK Corporation"],
        ["Description", '"CAD workstation, cable 10 Ft"'],
        ["Unit", "ft"],
        ["Tax (USD)", "0.20"],
        ["Currency Type", "10"],
        ["Currency Rate Type", "Spot"],
        ["Currency Translation Date", "01-Mar-2025"],
      ])
        expect(sumOf("USDC", `lot,invoice,amount,${title}`, `4,A,1,${cell}`), title).to.equal(1_000_000n);
      for (const heading of ["Prepared by: Ron", "Prepared by: Li Yuan", "Currency: All"])
        expect(sumOf("USDC", heading, "lot,invoice,amount", "4,A,1"), heading).to.equal(1_000_000n);
    });

    it("are refused if more than the currency stands beside the number", () => {
      for (const cell of ["100- USD", "USD 100-", "100 USD CR", "$100k", "100 USD/h"])
        expect(() => sumOf("USDC", "lot,invoice,amount", `4,A,${cell}`), cell).to.throw("this row has no amount");
      expect(() => sumOf("USD1", "lot,invoice,amount", "4,A,USD1 100")).to.throw("this row has no amount");
      expect(() => sumOf("USDC", "lot,invoice,Amount (USD '000)", "4,A,1")).to.throw("is unknown");
    });

    it("count beside words that only look like one", () => {
      const rows = [
        "ALL BILLS of Euro Hosting for GPUs (AMD) in MAD",
        "lot,invoice,amount,Amount in local currency,Current status,Tax code,Note,Valuta",
        "4,A,1,1,Paid,STD,TOP,05.01.2026",
        "4,B,2,2.00,Paid,STD,late,06.01.2026",
      ];
      expect(sumOf("USDC", ...rows)).to.equal(3_000_000n);
    });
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
