import { expect } from "chai";

import { dayOf } from "../../../server/model/deal/dates.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { LOAN, LOT } from "./amendmentStage.ts";
import { withWorld, type CommandWorld } from "./commandWorld.ts";

const figureIn = (text: string, pattern: RegExp) => Number(pattern.exec(text)![1]!.replaceAll(",", ""));

describe("Findings: what a payoff or a move pays", function () {
  this.timeout(900_000);
  let w: CommandWorld;
  withWorld((world) => Promise.resolve((w = world)));

  const raiseSuccessor = async (file: object, lotIds: bigint[]) =>
    await w.raise({ ...file, name: "successor", start: dayOf((await w.time.latest()) + 2 * DAY) }, lotIds);

  it("stops a call at the table's price while a quarter's rent waits, and not after its payment date", async () => {
    // A successor draws at most the lots' cost, so only the second price allows a move.
    const file = {
      ...LOAN,
      ownership: "purchase",
      paymentFrequency: "quarterly",
      callPricesBps: [12_000, 10_000, 9_000],
    };
    const lotIds = await w.addLots(file);
    const old = await w.raise(file, lotIds);
    await old.perform();
    await w.months(lotIds, 0, 2);
    const payOff = `workout pay-off --facility ${old.address} --dry-run`;
    const refusal = /keep [\d,.]+ \w+ of rent that is collected already.*--accept-waiting-rent/;
    expect((await w.run(w.operator, payOff)).text).to.match(refusal);
    await w.done(w.operator, `${payOff} --accept-waiting-rent`);
    await w.months(lotIds, 2, 3);
    await w.turnAt(Number(await old.facility.paymentAt(0)) + 10 * DAY);
    await w.done(w.operator, payOff);

    await w.months(lotIds, 3, 5);
    const next = await raiseSuccessor(
      { ...file, termMonths: 30, classes: [{ principal: "3,000,000", coupon: "9.5%" }] },
      lotIds,
    );
    const move = `exit move --from ${old.address} --to ${next.address} --yes`;
    const { text } = await w.run(w.operator, move);
    expect(text, text).to.match(refusal);
    expect(await next.facility.state()).to.equal(0n);
    await w.done(w.operator, `${move} --accept-waiting-rent`);
    expect(await w.registry.lienHolder(lotIds[0]!)).to.equal(next.address);
  });

  it("does not count the recourse of a sold lot as the equity's money", async () => {
    const lot = { ...LOT, lease: { ...LOT.lease, pricing: "metered" } };
    const classes = [{ principal: "3,000,000", coupon: "9.5%" }];
    const lots = [{ ...lot, name: "small", gpus: 32, cost: "1,250,000" }, lot];
    const file = { ...LOAN, lots, classes };
    const lotIds = await w.addLots(file);
    const loan = await w.raise(file, lotIds);
    await loan.perform();
    await w.time.increaseTo((await loan.facility.paymentAt(8)) + BigInt(16 * DAY));
    while (await accepted(loan.facility.distribute()));
    await loan.facility.declareMaturityDefault(0);
    await loan.facility.startAuction(lotIds[0]!);
    await w.done(w.stranger, `operator buy --lot ${lotIds[0]}`);

    const payOff = `workout pay-off --facility ${loan.address}`;
    const recourse = figureIn((await w.done(w.operator, `${payOff} --dry-run`)).text, /sold lots, .*?([\d,.]{4,})/);
    const next = await raiseSuccessor({ ...LOAN, lots: [lot], classes: [{ ...classes[0], principal: "4,000,000" }] }, [
      lotIds[1]!,
    ]);
    const { text } = await w.run(w.operator, `exit move --from ${loan.address} --to ${next.address} --yes`);
    await w.time.increaseTo(await loan.facility.nextPaymentAt());
    await accepted(loan.facility.distribute());
    const paid = loan.whole(
      sum((await loan.facility.queryFilter(loan.facility.filters.OperatorPaid())).map(({ args }) => args.assets)),
    );
    expect(paid, text).to.be.above(100_000);
    expect([recourse, figureIn(text, /recourses of ([\d,]+)/)].map(Math.floor)).to.deep.equal([paid, paid]);
    const equity = loan.whole(await loan.tokens[1]!.claimableAssets(w.operator));
    expect(figureIn(text, /pays ([\d,.]+) of its cash/)).to.be.closeTo(equity, 2);
  });
});
