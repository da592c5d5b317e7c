import { expect } from "chai";

import type { ActionContext } from "../../../server/actions/action.ts";
import { keepFacility } from "../../../server/actions/due/duties.ts";
import { lateWarnings } from "../../../server/actions/operator/loanTiming.ts";
import { recordOf } from "../../../server/actions/operator/price.ts";
import { listKeptRentStops } from "../../../server/actions/sponsor/keptRent.ts";
import { raiseEndOf } from "../../../server/model/deal/raiseEnd.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { calendarOf } from "../../../server/model/dealTerms.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { FACILITY_STATES } from "../../../server/protocol/deal.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { eachFrom, keeperWorld, type KeeperWorld } from "./keeperWorld.ts";

// The guarded template with quarterly dates and the real keeper. Its lease begins on 1 February, and the sponsor is the
// operator. Rent that is invoiced before the draw goes to the operator, who still gets the whole price. With a draw on
// day 71 it gained 701,203, and on day 31 it gained 350,601. No oracle runs, so the reporting covenant is off.

const HOUR = 3600;
const FILE = { covenants: { minCoverageBps: 0 }, paymentFrequency: "quarterly" };
const DEAL = parseDeal("deal", { ...dealTemplate("2027-02-01"), ...FILE }).content;
const { fundedAt } = calendarOf(DEAL);
/** With oracles, February can be invoiced from 2 March on. */
const INVOICE_AT = Date.parse("2027-03-02") / 1000;

describe("Finding: a sponsor keeps listed rent by a late draw", function () {
  this.timeout(300_000);
  let w: KeeperWorld;
  before(async () => (w = await keeperWorld(undefined, FILE)));
  eachFrom(
    () => w,
    () => Promise.resolve(),
  );

  const state = async () => FACILITY_STATES[Number(await w.facility.state())];
  const draw = (assets = 10n ** 7n * w.unit) => accepted(w.facility.connect(w.operator).draw(1, assets));
  const chain = async (from = w.admin.address) => {
    const { provider } = w.ethers;
    const contracts = contractsAt(w.addresses, { provider, call: (request) => w.call({ ...request, from }) });
    return { provider, contracts, deployment: await w.deployment() };
  };

  /** Creates the facility and fills its raise. Returns a function that runs the keeper at a time. */
  async function raise(raiseUntilAt = raiseEndOf(DEAL), assetsOf = (targetAssets: bigint) => targetAssets) {
    const { facility, bonds, operator } = await w.create(raiseUntilAt).then(() => w);
    for (const [i, holder] of [w.alice, w.bob].entries())
      await facility.connect(holder).subscribe(i, assetsOf((await facility.classAt(i)).terms.targetAssets));
    await bonds.connect(operator).post(await bonds.lotBondId(1), await bonds.requiredLotAssets(1));
    await w.registry.connect(operator).offerLien(1, facility);
    const turn = await w.keeper();
    return async (at: number) => {
      await w.time.increaseTo(at);
      const { failures, causes } = await turn();
      expect([failures, causes.filter(({ kind }) => kind === "Refused")]).to.deep.equal([[], []]);
      return await state();
    };
  }

  /** February is invoiced and paid. Without oracles, that is possible from 4 March on. */
  async function payFebruary(keep: (at: number) => Promise<unknown>) {
    await w.reach(31);
    await keep((await w.time.latest()) + 1);
    await w.leases.connect(w.lessee).pay(1, 0, (await w.leases.receivable(1, 0)).assets);
  }

  it("has the keeper end the raise at its deadline, and fail it before the first invoice can come", async () => {
    const [keep, endAt] = [await raise(), raiseEndOf(DEAL)];
    expect(await keep(endAt - 10), "a full raise before its deadline").to.equal("Raising");
    expect(await keep(endAt + HOUR)).to.equal("Funding");
    expect(await keep(INVOICE_AT - 13 * HOUR)).to.equal("Funding");
    expect(await keep(INVOICE_AT - 10 * HOUR)).to.equal("Refunding");
    await payFebruary(keep);
    expect(await draw()).to.equal(false);
  });

  it("gives the facility every rent after a draw in the last hour", async () => {
    const keep = await raise();
    await keep(raiseEndOf(DEAL) + HOUR);
    await keep(INVOICE_AT - 12 * HOUR);
    expect(await draw()).to.equal(true);
    const context = (await chain()) as unknown as ActionContext;
    expect(await lateWarnings(context, w.facility.target as string, w.addresses.asset, 1n)).to.deep.equal([]);
    await payFebruary(keep);
    expect(await w.leases.collectableAssets(w.operator, w.asset)).to.equal(0n);
    expect(await w.leases.collectableAssets(w.facility, w.asset)).to.be.above(350_000n * w.unit);
  });

  it("fails a raise that has missed its minimum, and does not start it", async () => {
    const keep = await raise(undefined, () => 1n);
    expect(await keep(raiseEndOf(DEAL) + HOUR)).to.equal("Refunding");
  });

  it("stays a risk of one rent if the raise ends on the first day; the commands stop it", async () => {
    const keep = await raise(fundedAt);
    const address = w.facility.target as string;
    const context = (await chain()) as unknown as ActionContext;
    const { settings } = await recordOf(context, address);
    const [stop] = await listKeptRentStops(context, { ...settings, asset: w.addresses.asset }, [
      { lotId: 1n, leaseId: 1n },
    ]);
    expect(stop?.en).to.match(/until 2027-03-04 12:00 UTC, but rent of lease 1 .* from 2027-03-02/);
    await keep(fundedAt + HOUR);
    await payFebruary(keep);
    const [warning] = await lateWarnings(context, address, w.addresses.asset, 1n);
    expect(warning?.loss).to.equal("keptRent");
    expect(await draw()).to.equal(true);
  });

  describe("and puts off its covenants by leaving the funding open", () => {
    it("has the keeper end a funding with nothing left to draw, after its first week", async () => {
      const [keep, endAt] = [await raise(), raiseEndOf(DEAL)];
      await keep(endAt + HOUR);
      await draw(9n * 10n ** 6n * w.unit);
      const mark = await w.mark();
      expect(await keep(endAt + 8 * DAY), "with money left to draw").to.equal("Funding");
      await mark.restore();
      const turn = await w.keeper();
      await draw(10n ** 6n * w.unit);
      for (const [day, expected] of [
        [7, "Funding"],
        [8, "Performing"],
      ] as const) {
        await w.time.increaseTo(endAt + day * DAY);
        await turn();
        expect(await state()).to.equal(expected);
      }
    });

    it("does not make a sponsor that runs the duties itself give up its draws", async () => {
      const keep = await raise();
      await keep(raiseEndOf(DEAL) + HOUR);
      await draw(9n * 10n ** 6n * w.unit);
      const offered = async () => {
        const verbs: string[] = [];
        const caller = {
          contracts: (await chain(w.operator.address)).contracts,
          nowAt: BigInt(raiseEndOf(DEAL) + 8 * DAY),
          dustAssets: () => Promise.resolve(1n),
          attempt: ({ verb }: { verb: string }) => Promise.resolve(String(verbs.push(verb))),
        };
        const watched = { address: w.facility.target as string, isOlder: false, lotIds: () => Promise.resolve([1n]) };
        await keepFacility(caller, watched, ({ kind }) => kind === "raise");
        return verbs;
      };
      expect(await offered()).not.to.include("startPerforming");
      await draw(10n ** 6n * w.unit);
      expect(await offered()).to.include("startPerforming");
    });
  });
});
