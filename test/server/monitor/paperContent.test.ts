import { buffer } from "node:stream/consumers";
import { deflateSync, inflateSync } from "node:zlib";

import { expect } from "chai";
import { strToU8, zipSync } from "fflate";
import PDFDocument from "pdfkit";

import { contentOf } from "../../../server/monitor/paperContent.ts";

describe("the content of a PDF, which a certificate hash covers", () => {
  let pdf: string;
  const content = (text: string) => contentOf("report.pdf", Buffer.from(text, "latin1"));
  /** The file with its page packed anew, and with the lengths and offsets that follow from that. */
  const repacked = (pack: (page: string) => Buffer) => {
    const [, old] = /\nstream\n(.*?)\nendstream/s.exec(pdf)!;
    const packed = pack(inflateSync(Buffer.from(old!, "latin1")).toString()).toString("latin1");
    const text = pdf.replace(old!, () => packed).replace(/Length \d+/, `Length ${packed.length}`);
    let id = 0;
    return text
      .replace(/^\d{10}(?= 00000 n)/gm, () => String(text.indexOf(`\n${++id} 0 obj`) + 1).padStart(10, "0"))
      .replace(/(?<=startxref\n)\d+/, String(text.indexOf("\nxref") + 1));
  };

  before(async () => {
    const document = new PDFDocument();
    document.text("Value 19,000").end();
    pdf = (await buffer(document)).toString("latin1");
  });

  it("does not depend on how it is packed", () => {
    expect(content(repacked((page) => deflateSync(page, { level: 0 })))).to.equal(content(pdf));
    expect(content(pdf)).to.contain("(Value 19,000) Tj");
  });

  const spaced = (digits: string) => () => repacked((page) => deflateSync(page.replace("3139", digits)));
  for (const [title, alter] of Object.entries({
    "spacing prints 19,000 as 91,000": spaced("> -556 <31> 1112 <39> -556 <"),
    "many small spaces put one digit on another": spaced("31> 139 <> 139 <> 139 <> 139 <39"),
    "an object is hidden behind a page's data": () =>
      repacked((page) => Buffer.concat([deflateSync(page), Buffer.from(" endstream endobj 5 0 obj")])),
    "a page is cut short": () => pdf.replace(/Length \d/, "Length 0"),
    "an object is taken from another place": () => pdf.replace(/^\d{10}(?= 00000 n)/m, "0000000001"),
    "another index of objects is used": () => pdf.replace(/(?<=startxref\n)\d+/, "1"),
  }))
    it(`changes if ${title}`, () => {
      expect(content(alter()) === content(pdf)).to.equal(false);
    });
});

describe("the content of a workbook", () => {
  it("is refused if a part is there twice, since a spreadsheet may read the other", () => {
    const packed = Buffer.from(zipSync({ "sheet2.xml": strToU8("91"), "sheet1.xml": strToU8("19") }));
    const twice = Buffer.from(packed.toString("latin1").replaceAll("sheet2", "sheet1"), "latin1");
    expect(() => contentOf("report.xlsx", twice)).to.throw("twice");
  });
});
