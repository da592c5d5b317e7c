import { expect } from "chai";
import fc from "fast-check";

import { addressIn, amountOf } from "../../../../server/actions/fields.ts";
import { parseWithRepeats } from "../../../../server/model/deal/repeats.ts";
import { parseDeal } from "../../../../server/model/dealFile.ts";
import { formatAssets } from "../../../../server/protocol/units.ts";
import { countryCodesOf } from "../../../../server/wording/countries.ts";
import { typedAccount } from "../../../../server/wording/typedAddress.ts";
import { amountIn, numberIn, typedNumber } from "../../../../server/wording/typedAmount.ts";
import { bpsIn, rateIn } from "../../../../server/wording/typedRate.ts";
import { typedDay } from "../../../../server/wording/typedTime.ts";
import { dealWith, fileWith, read } from "./files.ts";

const withDeposit = (deposit: string, currency = "EUR", coupon = "9.5%") => ({
  currency,
  lease: { deposit },
  senior: { coupon },
});

describe("a value in a deal file, a command and the portal", () => {
  const AMOUNTS: [currency: string, amount: number, texts: string][] = [
    ["EUR", 10_500_000, "10,5 Mio. €|EUR 10,5 Millionen|10.500.000,- Euro|TEUR 10500|10500 T€|0,0105 Mrd. EUR"],
    ["EUR", 10_500_000, "10\u202f500\u202f000,00\u00a0€|10,5 M€|10,5 millions d’euros|10 500 k€|MEUR 10.5"],
    ["EUR", 1_500_000, "1’500’000.–|EUR 1'500'000.00|1.5 Mio."],
    [
      "USD",
      1_500_000,
      "US$1.5m|U.S.$1,500,000|$1.5MM|USD 1.5 mn| $ 1,500,000.00 |$1,500k|\u202a$1.5 million USD\u202c",
    ],
    ["USD", 15_000_000, "1,50,00,000|USD 1,50,00,000/-|1.5 crore|150 lakh|1,500万米ドル"],
    ["JPY", 1_250_000_000, "12億5000万円|12億5,000万円|12億5千万|1,250百万円|1,250,000千円|１２．５億円|0.00125兆円"],
    ["JPY", 1_250_000, "金1,250,000円也|￥1,250,000-|JP¥1.25m|125万 円|.0125億円|+125万"],
  ];
  for (const [currency, amount, texts] of AMOUNTS)
    it(`is the amount ${amount} for ${texts.split("|")[0]!} and its like`, () => {
      const [units, symbol] = [BigInt(amount) * 1_000_000n, `${currency}C`];
      for (const text of texts.split("|")) {
        expect(Number(dealWith(withDeposit(text, currency)).leases[0]!.deposit), text).to.equal(amount);
        expect(amountOf(text, 6, symbol), text).to.equal(units);
        for (const locale of ["en", "de"]) expect(amountIn(text, 6, locale, symbol), text).to.include({ units });
      }
    });

  it("is refused with both readings if its decimals may be thousands", () => {
    const doubts = {
      "900.000 €": "900 or 900000",
      "24.500": "24.500 or 24500",
      "12.345 €": "12.345 or 12345",
      "1,250 Mio. €": "1250000000 or 1250000",
      "1.255 Mio.": "1255000 or 1255000000",
    };
    for (const [text, both] of Object.entries(doubts)) {
      expect(() => read(withDeposit(text)), text).to.throw(`can mean ${both};`);
      expect(() => amountOf(text, 6, "EURC"), text).to.throw(`can mean ${both};`);
      expect(amountIn(text, 6, "en", "EURC").kind, text).to.equal("two");
    }
    const price = { currency: "EUR", lease: { rent: undefined, rentPerGpuHour: "2,125 €" } };
    expect(() => read(price)).to.throw("can mean 2125 or 2.125;");
    expect(() => read(withDeposit("900,000", "EUR", "9,5%"))).to.throw("can mean 900000 or 900;");
  });

  it("gets a note if the file's other numbers decide an unusual one", () => {
    expect(read(withDeposit("2,125")).notes.join()).to.contain("deposit: 2,125 is read as 2125.");
    expect(read(withDeposit("900.000", "EUR", "9,5%")).notes.join()).to.contain("900.000 is read as 900000.");
    expect(read(withDeposit("1,250 €")).notes.join()).to.contain("1,250 € is read as 1250.");
    expect(read(withDeposit("448,512")).notes.join()).not.to.contain("is read as");
  });

  it("keeps three decimals, with a note, in a file's price or millions", () => {
    const lease = { rent: undefined, rentPerGpuHour: "2.400" };
    const { content, notes } = read({ lease, lot: { cost: "$1.250m" }, senior: { coupon: "9.5%" } });
    expect([content.leases[0]!.rent, content.lots[0]!.cost]).to.deep.equal(["14016", "1250000"]);
    expect(notes.join()).to.contain("2.400 is read as 2.4").and.contain("$1.250m is read as 1250000.");
  });

  it("is no amount with a footnote, a sign, units out of order or another currency", () => {
    for (const text of [
      "500¹",
      "(500)",
      "500-",
      "-1,500k",
      "5万3億",
      "1億5千",
      "1万5",
      "5 tEUR",
      "1億20000万",
      "1.5t",
      "k€ 5m",
      "$5 EUR",
      "€5 USD",
      "$5",
      "CHF 5",
      "5%",
      "1-2m",
    ]) {
      expect(() => read(withDeposit(text)), text).to.throw(/deposit is .*: must be/);
      expect(() => amountOf(text, 6, "EURC"), text).to.throw("Amount_Malformed");
    }
    expect(() => amountOf("5 €", 6, "USDC")).to.throw("It names EUR, and nothing is converted");
    expect(numberIn("36m", 0).kind).to.equal("none");
  });

  it("is the same amount after a program printed it", () => {
    const isSame = (thousandths: bigint) => amountOf(formatAssets(thousandths, 3), 3) === thousandths;
    fc.assert(fc.property(fc.bigInt(0n, 2_000_000n), isSame), { seed: 7, examples: [[1_005n], [24_125n]] });
    expect(amountOf("24,000.50 RB1-A", 2, "RB1-A")).to.equal(2_400_050n);
    expect(amountOf("100 tUSD", 0, "tUSD")).to.equal(100n);
    expect(typedNumber("−5,5", -14, 14).value).to.equal(-5.5);
  });

  it("is a rate", () => {
    for (const coupon of [
      "+4.5%",
      "4,500 % p.a.",
      "4.500%",
      "4.50 per cent. per annum",
      "450 basis points",
      "450 pb",
      "年率４．５％",
      "0.045:1.00",
    ]) {
      expect(dealWith({ senior: { coupon } }).classes[0]!.couponBps, coupon).to.equal(450);
      expect(rateIn(coupon, 5), coupon).to.include({ units: 450_000n });
    }
    expect(rateIn("▲0.05%", 2)).to.include({ units: -5n });
    expect(bpsIn("-0.05").kind).to.equal("none");
    expect(rateIn("1,250bp", 5)).to.deep.include({ meanings: ["1250", "1.250"] });
    for (const text of ["4.5", "1% per month", "4-5%"]) expect(rateIn(text, 2).kind, text).to.equal("none");
  });

  it("is a day", () => {
    for (const start of [
      "1. März 2027",
      "1er mars 2027",
      "1. 3. 2027",
      "01-Mar-27",
      "Monday, March 1, 2027",
      "令和9年3月1日（月）",
      "R9.3.1",
      "2027‑03‑01",
    ])
      expect([dealWith({ start }).startOn, typedDay(start).value], start).to.deep.equal(["2027-03-01", "2027-03-01"]);
    expect(typedDay("14 juillet 2027").value).to.equal("2027-07-14");
    expect(typedDay("01/03/2027").meanings).to.deep.equal(["2027-01-03", "2027-03-01"]);
    for (const text of ["2027-02-30", "Friday, March 1, 2027", "01.03.27", "46447"])
      expect(typedDay(text).value, text).to.equal(undefined);
  });

  it("is a country", () => {
    expect(countryCodesOf("CH AD")).to.deep.equal(["CH", "AD"]);
    for (const text of ["US -CN", "US, !CN", "US no CN"]) expect(countryCodesOf(text), text).to.equal(undefined);
    expect(countryCodesOf("XK, EL")).to.deep.equal(["XK", "GR"]);
    const names = { UK: "GB", Deutschland: "DE", Suisse: "CH", "U.S.": "US", 日本: "JP" };
    for (const [country, code] of Object.entries(names))
      expect(dealWith({ lot: { country } }).lots[0]!.country).to.equal(code);
    expect(() => read({ lot: { country: "EU" } })).to.throw("must be a country's name");
    expect(["us ca", "United Kingdom、JP", " ", "US,XX"].map(countryCodesOf)).to.deep.equal([
      ["US", "CA"],
      ["GB", "JP"],
      [],
      undefined,
    ]);
  });

  it("is an index or a day count", () => {
    for (const [floating, index] of Object.entries({ "€STR": "ESTR", "sofr ": "SOFR" }))
      expect(dealWith({ senior: { floating } }).classes[0]!.floating!.index).to.equal(index);
    for (const floating of ["SOFR + 3%", "SOFR - 0.25", "SOFR plus 3"])
      expect(() => read({ senior: { floating } })).to.throw("without its spread");
    for (const [dayCount, usual] of Object.entries({ "Actual/365 (Fixed)": "actual/365", "A/360": "actual/360" }))
      expect(dealWith({ senior: { dayCount } }).classes[0]!.dayCount).to.equal(usual);
  });

  it("is an address, or is refused with the cause", () => {
    const address = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed";
    expect(addressIn(` ${address.toLowerCase()}\u200b`)).to.equal(address);
    expect(typedAccount(`0x${"0".repeat(40)}`).fault?.en).to.contain("zero address");
    expect(() => addressIn(`arb1:${address}`)).to.throw('The prefix "arb1:" names a chain');
    expect(() => addressIn(address.replace("5a", "6a"))).to.throw("checksum is wrong");
  });

  it("is refused if its field comes again after a nested object", () => {
    const text = JSON.stringify(fileWith({})).replace(/}$/, ',"start":"2027-03-01"}');
    expect(() => parseDeal("deal", parseWithRepeats(text))).to.throw("is written twice");
  });

  it("keeps its meaning in a deal that an earlier version stored", () => {
    const file = fileWith({ lot: { country: "uk" }, lease: { deposit: "2.400" }, senior: { floating: "Sofr" } });
    const { lots, leases, classes } = parseDeal("stored", file, { isOlder: true }).content;
    expect([lots[0]!.country, leases[0]!.deposit, classes[0]!.floating!.index]).to.deep.equal(["UK", "2.400", "Sofr"]);
  });
});
