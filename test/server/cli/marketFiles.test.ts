import { expect } from "chai";
import { formatEther, parseEther } from "ethers";

import { agreeingQuotes } from "../../../server/actions/marketData/quotes.ts";
import { newestFedRate, type Average } from "../../../server/cli/marketData/fedFile.ts";
import { pricesOf, type PriceQuery } from "../../../server/cli/marketData/priceFile.ts";

const at = (day: string) => Date.parse(day) / 1000;

describe("a publisher's price file", () => {
  const read = (text: string, changed: Partial<PriceQuery> = {}) =>
    pricesOf(Buffer.from(text), {
      dayAt: BigInt(at("2026-08-22")),
      isDayNamed: false,
      models: new Map([["H100", ["h100-sxm"]]]),
      where: new Map(),
      titles: {},
      ...changed,
    });
  const priceOf = (text: string, changed?: Partial<PriceQuery>) => formatEther(read(text, changed).prices[0]!.rateWad);

  it("gives the median of one model's rows of one UTC day, and notes what it leaves out", () => {
    const text = [
      "date,gpu,price",
      "2026-08-21,h100-sxm,9",
      "2026-08-22,h100-sxm,12",
      "2026-08-22,H100 SXM,2.1",
      "2026-08-23T08:00+09:00,h100-sxm,3.9492000000000003",
      "2026-08-22,h100-sxm,",
      "2026-08-22,h100-pcie,1",
    ].join("\n");
    expect(priceOf(text)).to.equal("3.9492");
    expect(read(text).notes).to.deep.equal([
      "rows without a price are not used: line 6",
      'these models are not used: "h100-pcie"',
    ]);
  });

  it("takes the days that a column of days names, in whichever zone they begin", () => {
    for (const [title, end] of [
      ["date", "T00:00:00+09:00"],
      ["Date (JST)", ""],
    ])
      expect(priceOf(`${title},gpu,price\n2026-08-22${end},h100-sxm,2\n2026-08-23${end},h100-sxm,3`)).to.equal("2.0");
  });

  it("gives the range of its rows, and warns of a count unless the prices are those of one GPU", () => {
    const textOf = (title: string) => `date,gpu,GPU count,${title}\n2026-08-22,h100-sxm,8,24\n2026-08-22,h100-sxm,1,3`;
    const { prices, notes } = read(textOf("price"));
    expect([prices[0]!.lowestWad, prices[0]!.highestWad].map(formatEther)).to.deep.equal(["3.0", "24.0"]);
    expect(notes.join()).to.include('add --where "GPU count=1"');
    expect(read(textOf("price"), { where: new Map([["GPU count", ["1"]]]) }).notes).to.deep.equal([]);
    expect(read(textOf("per GPU")).notes.join()).not.to.include("--where");
  });

  it("may come from a European spreadsheet, or have other titles and no dates", () => {
    expect(priceOf("Prices\r\nDatum;GPU;Price (USD/h)\r\n22.08.2026;h100-sxm;2,95\r\n")).to.equal("2.95");
    expect(priceOf("gpu,price,Net\nh100-sxm,24,$3", { isDayNamed: true, titles: { price: "Net" } })).to.equal("3.0");
  });

  it("may name the dollar in any way, and have other currencies in rows that do not count", () => {
    const text = "date,gpu,price,currency,concurrency\n2026-08-22,h100-sxm,3,US Dollar,8\n2026-08-22,h200,4,EUR,8";
    expect(priceOf(text)).to.equal("3.0");
  });

  for (const [what, text, message] of [
    ["old rows only", "date,gpu,price\n2026-08-20,h100-sxm,3", "the newest is of 2026-08-20"],
    ["no dates and no --day", "gpu,price\nh100-sxm,3", "with --day"],
    ["a row without a date", "date,gpu,price\n2026-08-22,h100-sxm,3\n,h100-sxm,4", "this row has no date"],
    ["euros in a cell", "date,gpu,price\n2026-08-22,h100-sxm,€3", "is no price of one GPU-hour"],
    ["euros in a column", "date,gpu,price,currency\n2026-08-22,h100-sxm,3,EUR", "not in USD"],
    ["forints under another title", "date,gpu,price,Crcy\n2026-08-22,h100-sxm,900,HUF", "not in USD"],
    ["euros in a heading", "Prices in euros\ndate,gpu,price\n2026-08-22,h100-sxm,3", "names the currency"],
    ["euros in the title", "date,gpu,Price €\n2026-08-22,h100-sxm,3", "names the currency"],
    ["a price of zero", "date,gpu,price\n2026-08-22,h100-sxm,0", "is no price of one GPU-hour"],
    ["prices of hosts and of GPUs", "date,gpu,price,per gpu\n2026-08-22,h100-sxm,24,3", "mean the same, but differ"],
  ] as const)
    it(`is refused with ${what}`, () => void expect(() => read(text)).to.throw(message));
});

describe("the quotes that fix a day", () => {
  const chosen = (...rates: number[]) =>
    agreeingQuotes(
      rates.map((rate) => ({ rate, rateWad: parseEther(String(rate)) })),
      { neededCount: 3, maxSpreadBps: 2_000n },
    )?.map(({ rate }) => rate);

  it("are all that agree, up to the contract's exact limit", () => {
    expect(chosen(3.3, 3, 2.7, 3, 30)).to.deep.equal([2.7, 3, 3, 3.3]);
    expect(chosen(3.300001, 3, 2.7)).to.equal(undefined);
  });

  it("are the set that is nearest to the median of all", () => {
    expect(chosen(2.5, 2.75, 3, 3.25, 3.5)).to.deep.equal([2.75, 3, 3.25]);
  });
});

describe("the New York Fed's file", () => {
  const CSV = [
    "Effective Date,Rate Type,Rate (%),1st Percentile (%),25th Percentile (%),75th Percentile (%),99th Percentile (%),Volume ($Billions),Target Rate From (%),Target Rate To (%),Intra Day - Low (%),Intra Day - High (%),Standard Deviation (%),30-Day Average SOFR,90-Day Average SOFR,180-Day Average SOFR,SOFR Index,Revision Indicator (Y/N),Footnote ID",
    "03/05/2026,SOFRAI,,,,,,,,,,,,4.31234,4.28765,4.25001,1.21000000,,",
    "03/04/2026,EFFR,4.33,4.30,4.32,4.34,4.40,100,4.25,4.50,,,,,,,,,",
    "03/03/2026,SOFR,4.29,4.25,4.28,4.35,4.41,2900,,,,,,,,,,,",
    "03/04/2026,SOFR,4.35,4.25,4.28,4.36,4.42,3000,,,,,,,,,,,",
  ].join("\n");
  const JSON_TEXT = JSON.stringify({
    refRates: [
      { effectiveDate: "2026-03-05", type: "SOFRAI", average30day: 4.31234, average90day: 4.28765 },
      { effectiveDate: "2026-03-04", type: "ＳＯＦＲ", percentRate: 4.35 },
      { effectiveDate: "2026-03-03", type: "SOFR", percentRate: 4.29 },
    ],
  });
  const read = (text: string, index = "SOFR", today = "2026-03-05", average?: Average) =>
    newestFedRate(Buffer.from(text), index, at(today), average);

  for (const [format, text] of Object.entries({ CSV, JSON: JSON_TEXT })) {
    it(`gives the newest rate of the index, or its average, as ${format}`, () => {
      expect(read(text)).to.deep.equal({ dayAt: at("2026-03-04"), rateE7: 435_000n });
      expect(read(text, "SOFR 90D", "2026-03-05", "90").rateE7).to.equal(428_765n);
    });

    it(`is refused as ${format} if it is old, from the future, or of another index`, () => {
      expect(read(text, "SOFR", "2026-03-11").rateE7).to.equal(435_000n);
      expect(() => read(text, "SOFR", "2026-03-12")).to.throw("more than a week old");
      expect(() => read(text, "SOFR", "2026-03-03")).to.throw("in the future");
      expect(() => read(text, "TONA")).to.throw("no rate of the type TONA");
      expect(() => read(text, "TONA", "2026-03-05", "30")).to.throw("no averages of TONA");
      expect(() => read(text, "TERM SOFR 1M", "2026-03-05", "30")).to.throw("no averages of TERM SOFR");
    });
  }

  it("takes the effective date that a row names, whatever its time and zone", () => {
    const text = "Effective Date,Rate Type,Rate (%)\n2026-08-20T20:00-04:00,SOFR,4.3";
    expect(newestFedRate(Buffer.from(text), "SOFR", at("2026-08-22")).dayAt).to.equal(at("2026-08-20"));
  });

  it("gives the average in the index's name, and no other", () => {
    const rates = ["SOFR 30D", "90-DAY AVERAGE SOFR", "SOFR180"].map((index) => read(CSV, index).rateE7);
    expect(rates).to.deep.equal([431_234n, 428_765n, 425_001n]);
    for (const index of ["SOFR 3M", "SOFR AVG"]) {
      expect(read(CSV, index, "2026-03-05", "90").rateE7).to.equal(428_765n);
      expect(() => read(CSV, index)).to.throw("no rate of the type");
    }
    for (const index of ["SOFR", "SOFR 30D", "SOFR 3M"])
      expect(() => read(CSV, index, "2026-03-05", "180")).to.throw(`180-day average is not ${index};`);
    expect(() => read(CSV, "TERM SOFR 30D")).to.throw("no rate of the type");
  });

  it("is refused if its newest day has no rate or two", () => {
    expect(() => read(CSV.replace("SOFR,4.35", "SOFR,"))).to.throw("is not a percentage");
    expect(() => read(JSON_TEXT.replace("4.35", "null"))).to.throw("is not a percentage");
    expect(() => read(CSV.replace("03/03", "03/04"))).to.throw("two different rates");
  });
});
