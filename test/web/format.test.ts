import { expect } from "chai";
import type { Market, MarketPoint } from "../../server/schemas/markets.ts";
import {
  amountShort,
  amountText,
  bpsOfWad,
  countText,
  dateText,
  dateValue,
  epochText,
  formatTick,
  isProse,
  localTimeText,
  percentText,
  periodText,
  priceText,
  sentenceText,
  shortHex,
  signsOf,
  spanText,
  splitAmount,
  splitShortAmount,
  timesText,
  timeText,
  withDollarsAs,
  withLocalTimes,
  withSigns,
} from "../../web/format.ts";
import { rateSteps } from "../../web/pages/markets/rateSteps.ts";

describe("what the portal shows", () => {
  describe("of an hour to choose", () => {
    const at = Date.UTC(2026, 10, 1, 5) / 1000;

    it("is the visitor's time with UTC beside it, and UTC's date if that is another", () => {
      expect(localTimeText(at, "ja", "Asia/Tokyo")).to.equal("11月1日 14:00 JST（05:00 UTC）");
      expect(localTimeText(at, "en", "Asia/Kolkata")).to.equal("Nov 1, 10:30 GMT+5:30 (05:00 UTC)");
      expect(localTimeText(at, "en", "America/Los_Angeles")).to.equal("Oct 31, 22:00 PDT (Nov 1 05:00 UTC)");
      expect(localTimeText(at, "en", "Europe/London")).to.equal(timeText(at, "en"));
    });

    it("tells the two hours apart that a clock shows when summer time ends", () => {
      expect([at, at + 3600].map((one) => localTimeText(one, "en", "America/New_York"))).to.deep.equal([
        "Nov 1, 01:00 EDT (05:00 UTC)",
        "Nov 1, 01:00 EST (06:00 UTC)",
      ]);
    });
  });

  describe("of a time to act on", () => {
    it("is local in a sentence, and written like the times beside it", () => {
      const text = "Locked until 2026-12-31 20:00 UTC.";
      expect(withLocalTimes(text, "ja", "Asia/Tokyo")).to.equal(
        "Locked until 2027年1月1日 05:00 JST（12月31日 20:00 UTC）.",
      );
      expect(withLocalTimes(text, "en", "UTC")).to.equal("Locked until Dec 31, 2026, 20:00 UTC.");
      expect(withLocalTimes("2026-99-99 20:00 UTC", "en", "Asia/Tokyo")).to.equal("2026-99-99 20:00 UTC");
    });

    it("names a period's zone once, or twice if the clocks change in it", () => {
      const at = Date.UTC(2026, 10, 1, 5) / 1000;
      expect(["UTC", "America/New_York"].map((zone) => periodText(at, at + 3600, "en", zone))).to.deep.equal([
        "Nov 1, 2026, 05:00 – Nov 1, 2026, 06:00 UTC",
        "Nov 1, 2026, 01:00 EDT – Nov 1, 2026, 01:00 EST",
      ]);
    });
  });

  describe("of a sentence that a command prints too", () => {
    const shown = (text: string, spoken: "en" | "ja" = "en") => sentenceText(text, spoken, new Map(), "UTC");

    it("has the page's percentages, days and months", () => {
      expect(shown("From 2027-04-14 it pays 9.96 %, and ends in 2031-11.")).to.equal(
        "From Apr 14, 2027 it pays 9.96%, and ends in Nov 2031.",
      );
      expect(shown("債務は2027-04-14に完済されます。", "ja")).to.equal("債務は2027年4月14日に完済されます。");
    });

    it("names the token of a credit report's dollars", () => {
      expect(withDollarsAs("Of $6,500,000, it pays $2.50.", "tUSD")).to.equal("Of 6,500,000 tUSD, it pays 2.50 tUSD.");
      expect(withDollarsAs("The $1.5m Fund", "tUSD")).to.equal("The $1.5m Fund");
    });

    it("tells a user's prose from a bare figure", () => {
      const texts = ["5 % is due on 2027-04-14", "2027-04-14に終了", "2027-04-14", "9.96 %", "12.50 tEUR"];
      expect(texts.map(isProse)).to.deep.equal([true, true, false, false, false]);
    });

    it("keeps names, files, commands, quotations and what is to be typed", () => {
      for (const text of [
        "Subscribe to GPU Trust 2027-01.",
        "Keep lease-2027-04-14 and 2027-04-14.pdf.",
        "Run `rackbond fix 2027-04-14`, or add --closing 2027-04-14.",
        'The reason is "5 % late on 2027-04-14".',
        '"1/2/2027": It can mean 2027-01-02 or 2027-02-01.',
        "Write a day, such as 2027-02-01.",
        "There is no 2027-02-30 and no 2027-02-99.",
      ])
        expect(shown(text)).to.equal(text);
    });
  });

  describe("of a currency", () => {
    const listed = (...tokens: [string, string][]) =>
      signsOf(tokens.map(([code, assetSymbol]) => ({ code, assetSymbol })));

    it("is its sign, except for dollars and shares", () => {
      const signs = listed(["USD", "tUSD"], ["EUR", "tEUR"], ["JPY", "JPYC"]);
      expect(withSigns("−1,200.50 tEUR. 2.50万 JPYCは 3 tUSD, 4 tEURO, 5 RB1A", signs)).to.equal(
        "−€1,200.50. ¥2.50万は 3 tUSD, 4 tEURO, 5 RB1A",
      );
    });

    it("has no hundredths of a yen, unless the figure may be a rate or is exact", () => {
      const text = "12,345.67 JPYC, 500.00 JPYC, 1,200.50 JPYC, 12,345.678 JPYC, 1.00M JPYC, 12,345.00 tEUR";
      expect(withSigns(text, listed(["JPY", "JPYC"], ["EUR", "tEUR"]))).to.equal(
        "¥12,345, ¥500, ¥1,200.50, ¥12,345.678, ¥1.00M, €12,345.00",
      );
    });

    it("keeps the symbol where the sign would not tell the token", () => {
      const shared = listed(["EUR", "EURC"], ["EUR", "EURe"]);
      expect(withSigns(withSigns("1,000.00 EURe", shared), shared)).to.equal("€1,000.00 EURe");
      expect(listed(["USD", "X"], ["EUR", "X"], ["E??", "Y"], ["CHF", "Z"]).size).to.equal(0);
    });
  });

  describe("of a market's rate", () => {
    it("draws an accrual's rate over the time before it, and ends with the rate of the list", () => {
      const point = (at: number, borrowRateBps: number, totalSupplyAssets = "1") =>
        ({ accruedAt: String(at), borrowRateBps, totalSupplyAssets }) as MarketPoint;
      const market = { borrowRateBps: 38, totalSupplyAssets: "1" } as Market;
      const points = [point(30, 55), point(20, 400, "0"), point(10, 408, "0")];
      const drawn = (nowAt: number) =>
        rateSteps(market, points, nowAt).map(({ at, borrowRateBps }) => `${at}: ${borrowRateBps}`);
      expect(drawn(40)).to.deep.equal(["20: 55", "30: 38", "40: 38"]);
      expect(drawn(30)).to.deep.equal(["20: 55", "30: 38"]);
    });
  });

  describe("of an amount", () => {
    const signs = signsOf([
      { code: "USD", assetSymbol: "tUSD" },
      { code: "JPY", assetSymbol: "JPYC" },
      { code: "EUR", assetSymbol: "EURC" },
      { code: "EUR", assetSymbol: "EURe" },
    ]);
    const shorten = (assets: string, decimalCount: number, spoken: "en" | "ja") =>
      splitShortAmount(assets, { decimalCount, unit: "tUSD" }, spoken, signs)[0];

    it("is exact, grouped and cut, never rounded up", () => {
      expect(amountText("1787040000000", 6, "en")).to.equal("1,787,040.00");
      expect(amountText("1999999", 6, "en")).to.equal("1.99");
      expect(amountText("999", 6, "en")).to.equal("0.00");
      expect(amountText(2n ** 200n, 18, "en", 18)).to.equal(
        "1,606,938,044,258,990,275,541,962,092,341,162,602,522,202.993782792835301376",
      );
    });

    it("has no minus if only zeros are shown", () => {
      const shown = [amountText("-9999", 6, "en"), shorten("-9999", 6, "en"), percentText(-4, "en", 0)];
      expect(shown).to.deep.equal(["0.00", "0.00", "0%"]);
      expect([amountText("-10000", 6, "en"), shorten("-10000", 6, "en")]).to.deep.equal(["−0.01", "−0.01"]);
    });

    it("keeps a minus, has no point without decimals, and no more places than the token", () => {
      expect(amountText("-1500000", 6, "en")).to.equal("−1.50");
      expect(amountText("42", 0, "en")).to.equal("42");
      expect(amountText("1234", 3, "en", 6)).to.equal("1.234");
    });

    it("is short in its language when it is large", () => {
      expect(shorten("2859264000000", 6, "en")).to.equal("2.86M");
      const japanese = ["25000", "2859264", "10000000", "12345678", "123456789"].map((one) => shorten(one, 0, "ja"));
      expect(japanese).to.deep.equal(["2.5万", "286万", "1,000万", "1,235万", "1.23億"]);
      expect(shorten("-2859264000000", 6, "en")).to.equal("−2.86M");
      expect(shorten("9999990000", 6, "en")).to.equal("9,999");
      expect(shorten("99990000", 6, "en")).to.equal("99.99");
    });

    it("names its currency beside 万 and 億, also on an axis", () => {
      const units = ["tUSD", "JPYC", "EURe"];
      const named = ["119万 tUSD", "¥119万", "€119万 EURe"];
      expect(units.map((unit) => amountShort("1190000", { decimalCount: 0, unit }, "ja", signs))).to.deep.equal(named);
      expect(units.map((unit) => formatTick(1_190_000, unit, "ja", signs))).to.deep.equal(named);
      expect(formatTick(2e8, "tUSD", "ja", signs)).to.equal("2億 tUSD");
      expect([formatTick(500, "tUSD", "ja", signs), formatTick(2e8, "tUSD", "en", signs)]).to.deep.equal([
        "500",
        "200M",
      ]);
    });

    it("is in whole yen from ¥100, unless its places are asked for", () => {
      const shown = (assets: string, unit: string, digitCount?: number) =>
        splitAmount(assets, { decimalCount: 2, unit }, signs, digitCount).join("");
      const yen = ["960439", "-10099", "9999", "1234567"].map((assets) => shown(assets, "JPYC"));
      expect(yen).to.deep.equal(["¥9,604", "−¥100", "¥99.99", "¥12,345"]);
      expect([shown("960439", "JPYC", 2), shown("960439", "tUSD")]).to.deep.equal(["¥9,604.39", "9,604.39tUSD"]);
    });
  });

  it("of a ratio is a percentage or a multiple", () => {
    expect(percentText(950, "en")).to.equal("9.50%");
    expect(percentText(-25, "en")).to.equal("−0.25%");
    expect(timesText(13_500, "en")).to.equal("1.35×");
    expect(timesText(13_500, "ja")).to.equal("1.35倍");
    expect(bpsOfWad("999999999999999999")).to.equal(9999);
    expect(priceText("1034567890000000000", "en")).to.equal("1.0345");
  });

  it("of a count has groups, also beyond what a float holds", () => {
    expect(countText("18446744073709551615", "en")).to.equal("18,446,744,073,709,551,615");
  });

  describe("of a time", () => {
    it("is in UTC and says so", () => {
      expect(timeText("1770076800", "en")).to.equal("Feb 3, 2026, 00:00 UTC");
      expect(timeText("1770076800", "en", true)).to.equal("Feb 3, 2026");
      expect(timeText("1770076800", "ja", true)).to.equal("2026年2月3日");
      expect(epochText("491688", "en")).to.equal("Feb 3, 2026, 00:00 UTC");
    });

    it("can be a part of its date", () => {
      const parts = (["day", "month", "year", "clock"] as const).map((part) => dateText(1_770_076_799, "en", part));
      expect(parts).to.deep.equal(["Feb 2", "Feb 2026", "2026", "23:59"]);
    });

    it("is a span in its two largest units", () => {
      expect(spanText(90_061, "en")).to.equal("1 day 1 hr");
      expect(spanText(2_592_000, "en")).to.equal("30 days");
      expect(spanText(0, "en")).to.equal("0 sec");
      expect(spanText(3665, "ja")).to.equal("1時間1分");
    });
  });

  it("of an address is its beginning and end", () => {
    expect(shortHex("0x688421E20d51A09806Fe276405F465fE47dA5093")).to.equal("0x6884…5093");
    expect(shortHex("0x1234")).to.equal("0x1234");
  });
});

describe("a time after the year 9999", () => {
  const FAR_TIMES = ["253402300800", String(2n ** 44n), String(2n ** 64n - 1n)];

  it("is put into words by every formatter, in both languages", () => {
    for (const at of FAR_TIMES) {
      const texts = (spoken: "en" | "ja") =>
        new Set([dateText(at, spoken, "month"), timeText(at, spoken), localTimeText(at, spoken, "Asia/Tokyo")]);
      expect([...texts("en"), ...texts("ja")]).to.deep.equal(["after the year 9999", "9999年より後"]);
      expect(periodText(0, at, "en", "UTC")).to.equal("Jan 1, 1970, 00:00 UTC – after the year 9999");
    }
  });

  it("leaves a date field empty", () => {
    expect(["253402300799", ...FAR_TIMES].map(dateValue)).to.deep.equal(["9999-12-31", "", "", ""]);
  });
});
