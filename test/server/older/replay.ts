import { readFileSync } from "node:fs";
import { expect } from "chai";

import { checkPayout } from "../../../server/model/payout/check.ts";
import { replayPayouts } from "../../../server/model/payout/payouts.ts";
import { ledgerOf, type FacilityEvent } from "../../../server/model/replay.ts";
import { replayFor, rulesFor } from "../../../server/older/replay.ts";
import { sum } from "../../../server/protocol/bigints.ts";

// Random lives of facilities, as the contracts of versions 0.2.0 and 0.3.0 played them. The events carry what each step was due
// and was paid, and `ledgerAssets` is the contract's own figure at the end.

interface Recorded {
  /** The names of each event's arguments. */
  readonly fields: Record<string, string[]>;
  readonly histories: { title: string; ledgerAssets: string; blocks: [string, [string, ...unknown[]][]][] }[];
}

const recorded = (name: string) =>
  JSON.parse(readFileSync(new URL(`../../vectors/${name}.json`, import.meta.url), "utf8")) as Recorded;
const { fields: olderFields, histories } = recorded("older-facilities");

function eventsOf({ blocks }: Recorded["histories"][number], fields = olderFields): FacilityEvent[] {
  return blocks.flatMap(([blockAt, events]) =>
    events.map(([name, ...values]) => {
      const args = Object.fromEntries(fields[name]!.map((field, place) => [field, values[place]]));
      const address = typeof args["token"] === "string" ? args["token"] : "facility";
      return { contract: "facility", name, address, args, blockAt, transactionHash: "0x" };
    }),
  );
}

describe("the replay of a facility of 0.3.0", () => {
  it("amortises on the first date with a low DSCR, also if the API is of that version", () => {
    const {
      fields,
      histories: [history],
    } = recorded("facility-0.3.0");
    const events = eventsOf(history!, fields);
    for (const version of [{ isOlder: false, hasWorkout: false }, { isOlder: false }]) {
      const { differenceCount, facility } = replayFor(version)(events);
      expect(differenceCount).to.equal(0);
      expect(String(sum(Object.values(ledgerOf(facility))))).to.equal(history!.ledgerAssets);
    }
    expect(replayFor({ isOlder: false, hasWorkout: true })(events).differenceCount).to.be.above(0);
  });
});

describe("the replay of an older facility", () => {
  const replay = replayFor({ isOlder: true });

  for (const history of histories) {
    it(`computes every payment and the ledger to the unit: ${history.title}`, () => {
      const { dates, differenceCount, facility } = replay(eventsOf(history));
      expect(dates.length).to.be.above(5);
      expect(differenceCount).to.equal(0);
      expect(String(sum(Object.values(ledgerOf(facility))))).to.equal(history.ledgerAssets);
    });
  }

  it("finds no difference in a payout, and leaves the shares unchecked without their token's events", () => {
    const payouts = histories.flatMap(
      (history) => replayPayouts(eventsOf(history), rulesFor({ isOlder: true })).payouts,
    );
    const checks = payouts.map((payout) => checkPayout(payout, undefined, true));
    for (const { payout, first, sources, uses } of checks) {
      expect([payout.isWhole, first]).to.deep.equal([true, undefined]);
      expect(sum(sources.map(({ assets }) => assets))).to.equal(sum(uses.map(({ assets }) => assets)));
    }
    expect(checks.map(({ states }) => states.shares))
      .to.include("unchecked")
      .and.not.include("checked");
  });

  for (const part of ["spareAssets", "takenAssets", "saleAssets"]) {
    it(`differs from the chain without the ${part} of later dates`, () => {
      const without = (event: FacilityEvent) =>
        event.name === "SetAside" ? { ...event, args: { ...event.args, [part]: "0" } } : event;
      expect(histories.some((history) => replay(eventsOf(history).map(without)).differenceCount > 0)).to.equal(true);
    });
  }
});
