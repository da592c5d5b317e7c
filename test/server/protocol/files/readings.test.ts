import { expect } from "chai";
import { decimalReadings, momentReadings, serialOf } from "../../../../server/protocol/files/readings.ts";
import { typedDay } from "../../../../server/wording/typedTime.ts";

describe("input files: the meanings of a text", () => {
  for (const [text, first, second] of [
    ["1234", "1234", "1234"],
    ["-1234.5", "-1234.5", undefined],
    ["1,5", undefined, "1.5"],
    ["0,125", undefined, "0.125"],
    ["1,234", "1234", "1.234"],
    ["1.234", "1.234", "1234"],
    ["1,234.50", "1234.50", undefined],
    ["1.234,50", undefined, "1234.50"],
    ["1 234,5", undefined, "1234.5"],
    ["1\u202f234\u202f567", "1234567", "1234567"],
    ["1'234.5", "1234.5", undefined],
    ["12,34,567", "1234567", undefined],
    ["１５", "15", "15"],
    ["1e3", "1e3", "1e3"],
    ["12 34", undefined, undefined],
    ["1,2,3", undefined, undefined],
    ["1.2.3", undefined, undefined],
    ["about 5", undefined, undefined],
    ["", undefined, undefined],
  ] as const) {
    it(`reads the number ${JSON.stringify(text)} with a decimal point as ${first}, with a comma as ${second}`, () => {
      const readings = decimalReadings(text);
      expect([readings.first, readings.second]).to.deep.equal([first, second]);
    });
  }

  for (const [text, first, second] of [
    ["2026-08-02", "2026-08-02T00:00:00.000Z", "2026-08-02T00:00:00.000Z"],
    ["20260802", "2026-08-02T00:00:00.000Z", "2026-08-02T00:00:00.000Z"],
    ["2026/8/2 7:05:09.25", "2026-08-02T07:05:09.250Z", "2026-08-02T07:05:09.250Z"],
    ["2026-08-02T10:00:00+02:00", "2026-08-02T08:00:00.000Z", "2026-08-02T08:00:00.000Z"],
    ["2026-08-02T10:00:00-0230", "2026-08-02T12:30:00.000Z", "2026-08-02T12:30:00.000Z"],
    ["02.08.2026 10:00", "2026-08-02T10:00:00.000Z", "2026-08-02T10:00:00.000Z"],
    ["2 Aug 2026", "2026-08-02T00:00:00.000Z", "2026-08-02T00:00:00.000Z"],
    ["August 2, 2026", "2026-08-02T00:00:00.000Z", "2026-08-02T00:00:00.000Z"],
    ["02/08/2026", "2026-02-08T00:00:00.000Z", "2026-08-02T00:00:00.000Z"],
    ["8/22/2026 12:00:05 AM", "2026-08-22T00:00:05.000Z", undefined],
    ["22/08/2026", undefined, "2026-08-22T00:00:00.000Z"],
    ["22/08/26", undefined, undefined],
    ["2026-02-30", undefined, undefined],
    ["2026111", undefined, undefined],
    ["00:00.1", undefined, undefined],
    ["46256", undefined, undefined],
  ] as const) {
    it(`reads the time ${text} with the month first as ${first}, with the day first as ${second}`, () => {
      const readings = momentReadings(text);
      const shown = [readings.first, readings.second].map((moment) => moment && new Date(moment.ms).toISOString());
      expect(shown).to.deep.equal([first, second]);
    });
  }

  it("knows a month by its whole name or its abbreviation, and by no other word that begins like it", () => {
    const monthIn = (name: string) => {
      const { first } = momentReadings(`17-${name}-2025`);
      return first && new Date(first.ms).getUTCMonth() + 1;
    };
    for (const locale of ["en", "en-GB", "de", "de-AT", "fr", "fr-CA"])
      for (const month of ["long", "short"] as const)
        for (let at = 0; at < 12; at++) {
          const name = new Date(2025, at, 17).toLocaleString(locale, { month });
          expect(monthIn(name), name).to.equal(at + 1);
        }
    const others = { Mrz: 3, Maerz: 3, marzo: 3, março: 3, maio: 5, augustus: 8, septiembre: 9, noviembre: 11 };
    for (const [name, month] of Object.entries(others)) expect(monthIn(name), name).to.equal(month);
    for (const word of ["marras", "marraskuuta", "market", "Junk", "decade"]) {
      expect(monthIn(word), word).to.equal(undefined);
      expect(momentReadings(`${word} 17, 2025`), word).to.deep.equal({});
    }
  });

  it("refuses a typed day whose time or zone would make it another", () => {
    expect(typedDay("2026-04-01T00:00Z").value).to.equal("2026-04-01");
    for (const text of ["2026-03-31T19:00-05:00", "2026-03-31 24:00", "2026-04-01T00:00+09:00"])
      expect(typedDay(text).fault?.en, text).to.contain("must name a day");
  });

  it("gives a serial number back that a spreadsheet took for a number, and leaves others alone", () => {
    for (const text of [
      "1654923000101",
      "1654923000101.0",
      "1654923000101,00",
      "1.654923000101E12",
      "1,654923000101E+12",
      "1,654,923,000,101",
      "1.654.923.000.101",
      '="1654923000101"',
    ])
      expect(serialOf(text), text).to.equal("1654923000101");
    for (const text of ["PF3ABC12", "12E45678", "GPU-12345678", "123.456", "V1.0", "0324217045012"])
      expect(serialOf(text)).to.equal(text);
  });

  it("refuses a serial number that lost digits, and says what to do", () => {
    for (const text of ["1.65E+12", "1,65492E+12", "1.65492300010E12", "12345678901234568.0"])
      expect(() => serialOf(text), text).to.throw(`${text} is what a spreadsheet left of a serial number; make the`);
  });
});
