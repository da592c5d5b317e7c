import { expect } from "chai";
import { readFileSync } from "node:fs";
import * as paper from "../../../server/api/papers/report/paper.ts";
import { addMonths, days30360, interestAssets, utcDayText, utcText } from "../../../server/protocol/calendar.ts";
import { dayText } from "../../../server/readmodel/audit/paperTable.ts";

const vectors = JSON.parse(readFileSync("test/vectors/calendar.json", "utf8")) as {
  addMonths: { anchorAt: number; datesAt: number[] }[];
  thirty360: { from: string; to: string; days: number }[];
};
const at = (iso: string) => BigInt(Date.parse(`${iso}T00:00:00Z`) / 1000);

describe("calendar of the protocol", () => {
  it("adds months as the vectors do, at the anchor's time of day", () => {
    for (const { anchorAt, datesAt } of vectors.addMonths) {
      datesAt.forEach((dateAt, index) => {
        expect(addMonths(BigInt(anchorAt), index), `${anchorAt} + ${index}`).to.equal(BigInt(dateAt));
      });
    }
  });

  it("counts days by 30/360 as the vectors do", () => {
    for (const { from, to, days } of vectors.thirty360) {
      expect(days30360(at(from), at(to)), `${from} to ${to}`).to.equal(BigInt(days));
    }
  });

  it("accrues simple interest, rounded down", () => {
    const [from, to] = [at("2026-01-31"), at("2026-03-01")];
    expect(interestAssets(36_000_001n, 1_000n, "Thirty360", from, to)).to.equal(310_000n);
    expect(interestAssets(36_000_001n, 1_000n, "Actual360", from, to)).to.equal(290_000n);
    expect(interestAssets(36_000_000n, 1_000n, "Actual360", from, from + 3600n)).to.equal(416n);
  });
});

describe("times as text", () => {
  const lastAt = at("9999-12-31") + 86_399n;

  it("are dates up to the year 9999", () => {
    expect([utcText(lastAt), utcDayText(lastAt)]).to.deep.equal(["9999-12-31 23:59 UTC", "9999-12-31"]);
  });

  it("are words for every later time that a contract takes", () => {
    for (const farAt of [lastAt + 1n, 2n ** 44n, 2n ** 64n - 1n, 2n ** 256n - 1n])
      for (const text of [utcText, utcDayText, paper.dateText, paper.monthText, paper.timeText, dayText])
        expect(text(farAt), text.name).to.equal("after the year 9999");
  });
});
