import { expect } from "chai";

import { HOLDER_WORDS, holderNotesOf, type HolderFacts } from "../../../server/wording/holderNotes.ts";

// A holder's bid is the only protection against an operator that bids alone, wherever the price falls.

describe("Findings: the note on a lot that is for sale", () => {
  const calm = { standstill: null, lowDscr: null, paidOffAt: null, unwindableAt: null, unwoundAt: null };
  const auction = { lotId: "1", startedAt: "1", priceAssets: "9", floorAssets: "1", endsAt: "2", stoppedUntilAt: null };
  const cases = [
    ["loan", "Enforcement", true],
    [null, "Enforcement", true],
    ["purchase", "Performing", true],
    ["loan", "Performing", false],
  ] as const;

  for (const [ownership, state, isAsked] of cases)
    it(`${isAsked ? "asks" : "does not ask"} for bids: ${ownership ?? "no declared owner"}, ${state}`, () => {
      const facility = { ...calm, workoutEvents: [], ownership, state };
      const facts = { facility, auctions: [auction], lotValues: [] } as unknown as HolderFacts;
      const [note] = holderNotesOf(facts, { words: HOLDER_WORDS.en, amount: String, time: String });
      expect(note!.text.includes("Bid, or find a buyer")).to.equal(isAsked);
    });
});
