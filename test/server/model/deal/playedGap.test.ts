import { expect } from "chai";

import { makeOffer } from "../../../../server/model/deal/gap.ts";
import { dealTemplate } from "../../../../server/model/deal/template.ts";
import { amountOf, drawsOf, parseDeal, type Deal } from "../../../../server/model/dealFile.ts";
import { findGaplessDebt, sumSecurity } from "../../../../server/model/debtLimits.ts";
import * as model from "../../../../server/model/facility.ts";
import { deductFees, discountTo } from "../../../../server/model/loanGap.ts";
import { distribute } from "../../../../server/model/payment.ts";
import { poolValue, worthsOf } from "../../../../server/model/risk/value.ts";
import { leftAfter } from "../../../../server/model/schedule.ts";
import { AGENT_SEC } from "../../../../server/model/securityAgent.ts";
import * as triggers from "../../../../server/model/triggers.ts";
import { minus, sum } from "../../../../server/protocol/bigints.ts";
import { DAY_SEC } from "../../../../server/protocol/units.ts";
import { randomOf } from "../../../../world/random.ts";
import { IS_DEEP } from "../../../deep.ts";

// The gap is a formula. Here the facility's own rules play the largest loans that it passes, against a borrower that
// diverts its hourly revenue. Rated rent is paid, the agent is honest, and the lots sell at book value.

const TEMPLATE = dealTemplate("2027-03-01");
const HOURLY = { pricing: "metered", freeMonths: undefined, stepDownPerYear: undefined };

interface Shape {
  /** The eighths of the GPUs that a rated lessee has leased. The others are let by the hour. */
  readonly eighths: number;
  readonly balloon: number;
  readonly termMonths: number;
  readonly changes?: object;
}

function makeLoan({ eighths, balloon, termMonths, changes }: Shape, principal: number): Deal {
  const own = TEMPLATE.lots[0]!;
  const makeLot = (count: number, lease: object) =>
    count === 0 ? [] : { ...own, gpus: 32 * count, cost: String(1_250_000 * count), lease: { ...own.lease, ...lease } };
  const lots = [makeLot(eighths, { lessee: "Anchor" }), makeLot(8 - eighths, { ...HOURLY, lessee: "Spot" })].flat();
  const senior = { principal: String(principal), balloon: String(Math.floor(principal * balloon)) };
  const file = { ...TEMPLATE, ownership: "loan", termMonths, lots, classes: [{ ...TEMPLATE.classes[0], ...senior }] };
  return parseDeal("deal", { ...file, ...changes }).content;
}

const makeLargest = (shape: Shape) => makeLoan(shape, Number(findGaplessDebt(makeOffer(makeLoan(shape, 9.9e6)))) / 1e6);

/** What the lenders lack if the borrower stays `behindCount` instalments behind until date `stopIndex`, and then pays nothing. */
function play(deal: Deal, stopIndex: number, behindCount: number): bigint {
  const { terms, lots, fundedAt } = makeOffer(deal);
  const security = sumSecurity(terms, lots);
  const facility = model.openFacility(terms);
  terms.classes.forEach(({ targetAssets }, index) => model.subscribe(facility, index, "holder", targetAssets));
  model.startFunding(facility, fundedAt);
  for (const [index, assets] of drawsOf(deal).entries())
    model.draw(facility, String(index), amountOf(deal, deal.lots[index]!.cost), assets);
  model.startPerforming(facility, fundedAt);
  let { rents } = security;
  let [nowAt, groundAt] = [fundedAt, undefined as bigint | undefined];

  const runDate = () => {
    const [index, senior] = [facility.nextIndex, facility.classes[0]!];
    const dueAt = model.paymentAt(facility, index);
    if (nowAt < dueAt) return;
    const firmAssets = sum(rents.map(({ endAt, assets }) => (endAt <= dueAt ? assets : 0n)));
    rents = rents.filter(({ endAt }) => endAt > dueAt);
    const principalAssets = minus(senior.outstandingAssets, leftAfter(senior.schedule, index - behindCount));
    const neededAssets = model.accruedAssets(facility, 0, dueAt) + principalAssets;
    let rentAssets = firmAssets;
    while (index < stopIndex && deductFees(terms, rentAssets) < neededAssets)
      rentAssets += neededAssets - deductFees(terms, rentAssets);
    model.collect(facility, rentAssets);
    distribute(facility, nowAt);
  };

  for (; facility.state !== "Enforcement"; nowAt += DAY_SEC) {
    runDate();
    if (model.areSeniorsWhole(facility)) return 0n;
    const worths = worthsOf(deal, facility, Number(nowAt), facility.nextIndex);
    const lotValue = poolValue(worths.map((worth) => ({ worth, lease: "paid", debts: 0 })));
    const valueAssets = BigInt(Math.floor(lotValue)) + model.cashAssets(facility);
    triggers.declareLtv(facility, nowAt, valueAssets);
    triggers.cureLtv(facility, nowAt, valueAssets);
    triggers.declareAmortisation(facility, nowAt, "Ltv", "", triggers.isOverLtv(facility, nowAt, valueAssets));
    triggers.declareInterestDefault(facility, nowAt, 0);
    triggers.declareMaturityDefault(facility, nowAt, 0);
    groundAt = triggers.findGroundToAccelerate(facility, nowAt, valueAssets) ? (groundAt ?? nowAt) : undefined;
    if (groundAt !== undefined && nowAt >= groundAt + BigInt(AGENT_SEC))
      triggers.accelerate(facility, nowAt, valueAssets);
  }
  for (const soldAt = nowAt + terms.auction.durationSec; nowAt < soldAt; nowAt += DAY_SEC) runDate();
  const discount = discountTo(terms, nowAt);
  const rentAssets = sum(rents.map(({ endAt, assets }) => discount(deductFees(terms, assets), endAt)));
  const gotAssets = model.cashAssets(facility) + security.bookAssetsAt(nowAt) + rentAssets;
  return minus(model.seniorOwedAssets(facility, nowAt), gotAssets);
}

describe("The largest loan without a gap, played to its sale", () => {
  it("loses nothing if its firm rent pays just enough to put off the default for years", () => {
    const shape = { eighths: 3, balloon: 0.2, termMonths: 60 };
    expect(play(makeLoan(shape, 7_440_000), 0, 0)).to.be.above(400_000_000_000n);
    expect(play(makeLargest(shape), 0, 0)).to.equal(0n);
  });

  it("loses nothing for any share of firm rent, balloon, term, reserve and day of the stop", function () {
    this.timeout(600_000);
    const random = randomOf(Number(process.env["SUITE_SEED"] ?? 1));
    const pick = <T>(...choices: T[]) => choices[Math.floor(random() * choices.length)]!;
    for (let count = 0; count < (IS_DEEP ? 400 : 20); count++) {
      const changes = { reserveMonths: pick(0, 3, 6, 12), minDscr: pick("0x", "1.35x") };
      const shape = {
        eighths: pick(0, 1, 2, 3, 4, 5, 6, 8),
        balloon: pick(0, 0.1, 0.2, 0.4),
        termMonths: pick(24, 36, 48, 60),
        changes,
      };
      const [stopIndex, behindCount] = [Math.floor(random() * shape.termMonths), pick(0, 5)];
      expect(
        play(makeLargest(shape), stopIndex, behindCount),
        JSON.stringify({ shape, stopIndex, behindCount }),
      ).to.equal(0n);
    }
  });
});
