import { readFileSync } from "node:fs";
import { expect } from "chai";

import { checkPayout } from "../../../server/model/payout/check.ts";
import { isDiffering, replayPayouts, type Payout } from "../../../server/model/payout/payouts.ts";
import { amountOf, ledgerOf, type FacilityEvent } from "../../../server/model/replay.ts";
import { replayFor, rulesFor } from "../../../server/older/replay.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import { STEP_KINDS } from "../../../server/protocol/deal.ts";
import { RAY } from "../../../server/protocol/units.ts";

// Random lives of facilities, as the contracts of versions 0.2.0 and 0.3.0 played them. The events carry what each step was due
// and was paid, and `ledgerAssets` is the contract's own figure at the end.

interface Recorded {
  /** The names of each event's arguments. */
  readonly fields: Record<string, string[]>;
  readonly histories: { title: string; ledgerAssets: string; blocks: [string, [string, ...unknown[]][]][] }[];
}

const recorded = (name: string) =>
  JSON.parse(readFileSync(new URL(`../../vectors/${name}.json`, import.meta.url), "utf8")) as Recorded;
const { fields: olderFields, histories } = recorded("olderFacilities");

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

  describe("with a token that credits the first tranche", () => {
    type Parts = Record<"interest" | "principal", bigint>;
    const PARTS: Record<string, keyof Parts> = { Interest: "interest", Principal: "principal", Turbo: "principal" };

    /** The first date that pays interest and principal, with a credit for each step. `changed` alters such an event. */
    function creditOf(
      partOf = (part: keyof Parts) => part,
      changed = (args: object, _part: keyof Parts): object[] => [args],
    ) {
      const events = eventsOf(histories[0]!);
      const [address] = events[0]!.args["classTokens"] as [string];
      const totalOf = (name: string, field: string) =>
        sum(
          events
            .filter((one) => one.name === name && one.args["classIndex"] === "0")
            .map((one) => amountOf(one, field)),
        );
      const shareCount = totalOf("Subscribed", "assets");
      const paid: Parts = { interest: 0n, principal: totalOf("ClassScheduled", "returnedAssets") };
      const credited = events.flatMap((event) => {
        const step = event.args["step"] as { kind: string; subjectIndex: string } | undefined;
        const part = step?.subjectIndex === "0" ? PARTS[STEP_KINDS[Number(step.kind)]!] : undefined;
        if (part === undefined || amountOf(event, "paidAssets") === 0n) return [event];
        paid[partOf(part)] += amountOf(event, "paidAssets");
        const args = {
          interestAssets: "0",
          principalAssets: "0",
          [`${partOf(part)}Assets`]: event.args["paidAssets"],
          interestPerShareRay: String((paid.interest * RAY) / shareCount),
          principalPerShareRay: String((paid.principal * RAY) / shareCount),
        };
        return [event, ...changed(args, part).map((own) => ({ ...event, name: "Accrued", address, args: { ...own } }))];
      });
      const isPaid = ({ date }: Payout, kind: string) =>
        date.steps.some(({ step, paid }) => step.kind === kind && step.subjectIndex === 0 && paid.onChain > 0n);
      const payout = replayPayouts(credited, rulesFor({ isOlder: true })).payouts.find(
        (one) => isPaid(one, "Interest") && isPaid(one, "Principal"),
      )!;
      const { modelledAssets, differences } = checkPayout(payout, undefined, true).shares[0]!;
      expect(isDiffering(payout)).to.equal(differences.length > 0);
      return modelledAssets === undefined ? "unchecked" : differences.map(({ name }) => name);
    }

    it("finds no difference in its credits", () => expect(creditOf()).to.deep.equal([]));

    it("differs if principal is credited as interest, although the sum is right", () => {
      expect(creditOf(() => "interest"))
        .to.include.members(["interestAssets", "principalAssets"])
        .and.not.include("creditedAssets");
    });

    it("differs if one credit's figure for a share is wrong, although the date's last is right", () => {
      const changed = (args: object, part: keyof Parts) => [
        part === "interest" ? { ...args, interestPerShareRay: "1" } : args,
      ];
      expect(creditOf(undefined, changed)).to.deep.equal(["perShareRay"]);
    });

    for (const lost of ["interest", "principal"])
      it(`leaves the tranche unchecked without the credit of its ${lost}`, () => {
        expect(creditOf(undefined, (args, part) => (part === lost ? [] : [args]))).to.equal("unchecked");
      });
  });

  for (const part of ["spareAssets", "takenAssets", "saleAssets"]) {
    it(`differs from the chain without the ${part} of later dates`, () => {
      const without = (event: FacilityEvent) =>
        event.name === "SetAside" ? { ...event, args: { ...event.args, [part]: "0" } } : event;
      expect(histories.some((history) => replay(eventsOf(history).map(without)).differenceCount > 0)).to.equal(true);
    });
  }
});
