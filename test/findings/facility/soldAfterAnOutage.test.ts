import { expect } from "chai";
import { id } from "ethers";

import { callsOf, type Plan } from "../../../server/actions/action.ts";
import { drawOnLot, pledgeLot, planStart } from "../../../server/actions/operator/financing.ts";
import { verdictOf } from "../../../server/actions/risks.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import type { Refusal } from "../../../server/protocol/refusal.ts";
import { Pen, idle, later, oracleWallets } from "../../contracts/reports.ts";
import { LOAN, START, twoDealsWorld, type TwoDealsWorld } from "./twoDealsWorld.ts";

// In a purchase the draws are the price. Downtime lowers their limit for four weeks.

const PURCHASE = dealTemplate(START);
const warningsOf = ({ warnings = [] }: Plan) => warnings.map(({ en }) => en).join("\n");

describe("Findings: a draw below the agreed price", function () {
  this.timeout(600_000);
  let w: TwoDealsWorld;
  let back: () => Promise<void>;
  before(async () => {
    w = await twoDealsWorld();
    back = await w.keep();
  });
  afterEach(() => back());

  /** Ends the raise. All hosts start `lateDayCount` days late, and have then reported for two days. */
  async function funded(file: object, lateDayCount: number) {
    const { facility, address, fundedAt } = await w.raise(file);
    await w.registry.connect(w.operator).offerLien(1, facility);
    await w.time.increaseTo(fundedAt);
    await facility.startFunding();
    const pen = new Pen(w.telemetry, oracleWallets(1), w.time);
    pen.epoch = BigInt(w.startAt / 3600);
    let reading = { ...idle(1n, 256n), reportingCount: 0n };
    for (let hour = 0; hour < (lateDayCount + 2) * 24 + 2; hour++) {
      if (hour >= lateDayCount * 24) reading = { ...later(reading), reportingCount: 256n };
      await pen.file([reading]);
    }
    await w.turn();
    const context = await w.exitOf(w.operator);
    return {
      facility,
      draw: (amount?: string) => drawOnLot.plan(context, { lot: 1n, amount }),
      end: () => planStart(context, "startPerforming", { address, asset: w.addresses.asset }),
    };
  }
  async function carryOut(plan: Plan) {
    for (const { to, data } of callsOf(plan)) await w.operator.sendTransaction({ to, data });
  }

  it("refuses the draw and stops the end of the funding, if downtime has lowered the limit", async () => {
    const { facility, draw, end } = await funded(PURCHASE, 5);
    const { code, facts } = (await draw().catch((error: unknown) => error)) as Refusal;
    expect(code).to.equal("Operator_LowPrice");
    expect(facts["en"]).to.match(
      /SELLS the lot for 8,582,1\d\d\..* provides for 10,000,000\..* Downtime.*--amount 85821/,
    );
    await carryOut(await draw("8582000"));
    expect(w.whole(await facility.totalDrawnAssets())).to.equal(8_582_000);
    const [stop] = verdictOf(await end()).stops;
    expect(stop?.en).to.match(/price of the hardware at 8,582,000\..* Another 1,418,000\./);
  });

  it("asks for a typed amount below the price, and for nothing once the whole price is drawn", async () => {
    const { draw, end } = await funded(PURCHASE, 0);
    expect(verdictOf(await draw()).asks).to.equal(false);
    const part = await draw("1000");
    expect(verdictOf(part).asks).to.equal(true);
    expect(warningsOf(part)).to.contain("SELLS the lot for 1,000.00").and.not.contain("Downtime");
    await carryOut(part);
    await carryOut(await draw());
    expect(verdictOf(await end()).stops).to.deep.equal([]);
  });

  it("asks only if the lots that are still to be drawn on cannot take the rest of the price", async () => {
    const lotIds = [1n, await w.letLot(w.operator, w.lessee)];
    await w.registry.attest(2, await w.registry.evidenceClass(1), 2n ** 40n, id("report"));
    await w.bonds.connect(w.operator).post(await w.bonds.lotBondId(2), await w.bonds.requiredLotAssets(2));
    // Each lot may take 10 million, and the price of both is 17.4 million.
    const lots = ["first", "second"].map((name) => ({ ...PURCHASE.lots[0]!, name, cost: "8,700,000" }));
    const { facility, fundedAt } = await w.raise({ ...PURCHASE, lots }, undefined, lotIds);
    for (const lotId of lotIds) await w.registry.connect(w.operator).offerLien(lotId, facility);
    await w.time.increaseTo(fundedAt);
    await facility.startFunding();
    const context = await w.exitOf(w.operator);
    const draw = (lot: bigint, amount: string) => drawOnLot.plan(context, { lot, amount });
    expect(warningsOf(await draw(1n, "7000000"))).to.contain("provides for at least 7,400,000.00");
    const first = await draw(1n, "8700000");
    expect(warningsOf(first)).not.to.contain("SELLS");
    await carryOut(first);
    expect(warningsOf(await draw(2n, "8000000"))).to.contain("provides for 8,700,000.00");
    expect(warningsOf(await draw(2n, "8700000"))).not.to.contain("SELLS");
  });

  it("does not ask a borrower, who only owes less", async () => {
    const { draw, end } = await funded(LOAN, 0);
    const part = await draw("1000");
    await carryOut(part);
    expect([verdictOf(part).asks, verdictOf(await end()).stops]).to.deep.equal([false, []]);
  });

  it("promises a seller no more than the purchase raises", async () => {
    const { address } = await w.raise({ ...PURCHASE, lots: [{ ...PURCHASE.lots[0]!, cost: "8,700,000" }] });
    const offer = await pledgeLot.plan(await w.exitOf(w.operator), { lot: 1n, facility: address });
    expect(warningsOf(offer)).to.contain("at most 8,700,000.00");
  });
});
