import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { dayOf, later } from "../../../../server/model/deal/dates.ts";
import { earlyEndNotes, raiseEndOf } from "../../../../server/model/deal/raiseEnd.ts";
import { dealTemplate } from "../../../../server/model/deal/template.ts";
import { parseDeal, type Deal } from "../../../../server/model/dealFile.ts";
import { calendarOf } from "../../../../server/model/dealTerms.ts";
import { waitingRaiseOf } from "../../../../server/wording/raiseWords.ts";

const DAY = 86_400;
const dealOf = (day: string, more = {}) => parseDeal("deal", { ...dealTemplate(day), ...more }).content;
const QUARTERLY = { paymentFrequency: "quarterly" };

/** The time from the end of the draws until a month's rent can be invoiced. */
function marginSec(deal: Deal, raiseEndAt = raiseEndOf(deal), month = 0) {
  const { startAt, firstPaymentAt } = calendarOf(deal);
  return later(startAt, month + 1) + DAY - Math.min(firstPaymentAt, raiseEndAt + 31 * DAY);
}

describe("the end of a deal's raise", () => {
  it("leaves no time to draw after the first invoice, and comes no earlier than that needs", () => {
    for (const [more, earlyCount] of [
      [{}, 48],
      [QUARTERLY, 155],
    ] as const) {
      const deals = Array.from({ length: 365 }, (_, day) => dealOf(dayOf(Date.UTC(2027, 0, 1 + day) / 1000), more));
      const early = deals.filter((deal) => raiseEndOf(deal) !== calendarOf(deal).fundedAt);
      expect(early.length).to.equal(earlyCount);
      for (const deal of deals) expect(marginSec(deal), deal.startOn).to.be.at.least(DAY / 2);
      for (const deal of early) {
        expect(calendarOf(deal).fundedAt - raiseEndOf(deal), deal.startOn).to.be.within(DAY, 3 * DAY);
        expect(marginSec(deal, raiseEndOf(deal) + DAY), deal.startOn).to.be.below(0);
      }
    }
  });

  it("stays on the first day of the shipped deals, none of which has rent in its time to draw", () => {
    const paths = globSync(join(import.meta.dirname, "../../../../simulate/deals/*.json"));
    expect(paths.length).to.be.above(7);
    for (const path of paths) {
      const deal = parseDeal("deal", JSON.parse(readFileSync(path, "utf8"))).content;
      expect(raiseEndOf(deal), path).to.equal(calendarOf(deal).fundedAt);
      const freeMonthCount = path.endsWith("h200-japan.json") ? 1 : 0;
      expect(marginSec(deal, undefined, freeMonthCount), path).to.be.at.least(DAY / 2);
    }
  });

  it("is told to the sponsor if it is early, which a loan's never is", () => {
    const deal = dealOf("2028-02-01", QUARTERLY);
    expect(earlyEndNotes(deal)[0]?.en).to.contain("The raise ends at 2028-01-30 12:00 UTC");
    expect(earlyEndNotes({ ...deal, ownership: "loan" })).to.deep.equal([]);
  });

  it("is awaited by the subscribers of a raise that is full or over", () => {
    const waitOf = (totalShares: string, nowAt: string, state = "Raising") => {
      const classes = [{ totalShares, targetAssets: "10" }];
      return waitingRaiseOf({ state, raiseUntilAt: "100", classes } as Parameters<typeof waitingRaiseOf>[0], nowAt);
    };
    expect([waitOf("9", "100"), waitOf("10", "100"), waitOf("9", "101"), waitOf("10", "101", "Funding")]).to.deep.equal(
      [undefined, "full", "overdue", undefined],
    );
  });
});
