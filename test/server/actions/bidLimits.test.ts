import { figureText } from "../../../server/actions/figures.ts";
import {
  bindStandingBid,
  evidenceEffects,
  evidenceWarnings,
  readEvidence,
} from "../../../server/actions/operator/lotEvidence.ts";
import { codeOf } from "../../../server/base/failure.ts";
import { DAY, LACKING, NOW, casesOf, openMemory, outlineOf, refused, type Answers } from "../../worlds/scripted.ts";
import { USD } from "../../worlds/scriptedLoan.ts";

/** A lot with these levels, whose evidence counts up to a class. */
const attested = (levels: number[], evidenceClass = levels.length) => ({
  "registry.evidenceClass": BigInt(evidenceClass),
  "registry.attestations": (_: bigint, level: number) => ({ expiresAt: levels.includes(level) ? NOW : 0n }),
});
const USUAL = {
  ...attested([1, 2]),
  "registry.isFrozen": false,
  "registry.changeCount": 0n,
  "valuation.bookAssets": 600n * USD,
};

describe("the limits of a bid for a lot", () => {
  describe("for its evidence", () => {
    const KNOWN = { frozen: /is frozen/, void: /has no attestation/, expired: /has expired/ };
    const check = casesOf(USUAL, async ({ context }) => {
      const evidence = await readEvidence(context, 1n);
      return [
        ...evidenceEffects(context, evidence).map(({ after, tone }) => figureText(after) + (tone === "bad" ? "!" : "")),
        ...outlineOf({ warnings: evidenceWarnings(evidence, evidence.isFrozen) }, KNOWN),
      ];
    });
    check("shows the class and the book value", {}, "2, 600.00 USD");
    check("does not warn of the lowest class", attested([1]), "1, 600.00 USD");
    check("stops for a lot whose first level is void", attested([2], 0), "0!, 600.00 USD, stops: uncheckedLot");
    check("tells an expired attestation from that", attested([1], 0), "0!, 600.00 USD, expired");
    check(
      "names a freeze first, which does not stop a bid with a limit",
      { ...attested([], 0), "registry.isFrozen": true },
      "0!, 600.00 USD, frozen",
    );
    for (const [what, answer] of Object.entries({ zero: 0n, lacking: LACKING, refused: refused("Valuation_NoCurve") }))
      check(`calls a book value unknown that is ${what}`, { "valuation.bookAssets": answer }, "2, unknown");
  });

  describe("for a limit that is used again", () => {
    const KNOWN = { changed: /has become void/ };
    /** Each run changes the chain's answers for itself and the later ones. */
    const checkRuns = casesOf(USUAL, async ({ context, answers }) => {
      const machine = { ...context, memory: openMemory() };
      const outcomes = [];
      for (const changes of answers["runs"] as Answers[]) {
        const { limit = "100", lotId = 1n } = Object.assign(answers, changes);
        const outcome = await bindStandingBid(
          machine,
          await readEvidence(context, lotId as bigint),
          limit as string,
        ).then((warnings) => outlineOf({ warnings }, KNOWN).join() || "bids", codeOf);
        outcomes.push(outcome);
      }
      return outcomes;
    });
    const check = (title: string, runs: Answers[], expected: string) => checkRuns(title, { runs }, expected);
    const [revoked, swap] = [attested([1]), { "registry.changeCount": 1n }];
    check("goes on while nothing changes", [{}, {}], "bids, bids");
    check(
      "stops at every run for a lot that had no attestation at the first",
      [attested([], 0), {}],
      "stops: uncheckedLot, stops: uncheckedLot",
    );
    check("refuses after a revocation", [{}, revoked], "bids, Seen_Changed");
    check(
      "refuses after that of the highest level",
      [attested([1, 2, 3, 4]), attested([1, 2, 3])],
      "bids, Seen_Changed",
    );
    check("goes on after an expiry", [{}, attested([1, 2], 0)], "bids, bids");
    check(
      "only warns if the operator has changed the lot",
      [{}, { ...revoked, ...swap }, {}],
      "bids, changed, changed",
    );
    check("is not lifted by a later swap", [{}, revoked, swap, {}], "bids, Seen_Changed, Seen_Changed, Seen_Changed");
    check("is not hidden by an earlier swap", [{}, swap, revoked], "bids, bids, Seen_Changed");
    check("goes on once the lot is attested again", [{}, revoked, attested([1, 2])], "bids, Seen_Changed, bids");
    check(
      "is bound to the first class, and not to a higher one",
      [{}, attested([1, 2, 3]), attested([1, 2])],
      "bids, bids, bids",
    );
    check("begins anew with another limit", [{}, { ...revoked, limit: "99.99" }], "bids, bids");
    check("begins anew for another lot", [{}, { ...revoked, lotId: 2n }], "bids, bids");
    check("ends after 90 idle days", [{}, { ...revoked, nowAt: NOW + 90n * DAY }], "bids, bids");
    check(
      "is prolonged by a refused run",
      [{}, { ...revoked, nowAt: NOW + 90n * DAY - 1n }, { nowAt: NOW + 179n * DAY }],
      "bids, Seen_Changed, Seen_Changed",
    );
    casesOf(USUAL, async ({ context }) => bindStandingBid(context, await readEvidence(context, 1n), "100"))(
      "says nothing in the portal, which has no memory",
      {},
      "",
    );
  });
});
