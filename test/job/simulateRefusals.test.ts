import { rejects } from "node:assert/strict";

import { expect } from "chai";

import type { Caller, DueCall } from "../../server/actions/due/call.ts";
import { keepFacility } from "../../server/actions/due/duties.ts";
import { parseDeal } from "../../server/model/dealFile.ts";
import { calendarOf } from "../../server/model/dealTerms.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { callerOf, expectedRefusal } from "../../simulate/caller.ts";
import { openChain } from "../../simulate/chain.ts";
import { readScenario } from "../../simulate/scenario.ts";
import { closeDeal, setScene, setStage, type Stage } from "../../simulate/stage.ts";
import { openLeases } from "../../simulate/tenants.ts";
import { SMALL_DEAL } from "./smallDeal.ts";

// These tests need the simulation's own chain, because its errors have another form than those of a node.

describe("a call that fails in a simulation", function () {
  this.timeout(300_000);
  const deal = parseDeal("small.json", SMALL_DEAL).content;
  const { startAt } = calendarOf(deal);
  let stage: Stage;
  let caller: Caller;

  before(async () => {
    const scene = await setScene(deal, readScenario("base").content, await openChain(startAt - DAY_SEC));
    await openLeases(scene, undefined);
    stage = await setStage(scene);
    await closeDeal(stage);
    caller = callerOf(stage, { record: () => Promise.resolve() });
  });
  after(() => stage.chain.close());

  const attempt = (verb: DueCall["verb"], args: unknown[], notDue: string[], address = stage.facility) => {
    const method = caller.contracts.facility(address).getFunction<DueCall["method"]>(verb);
    return caller.attempt({ method, args, verb, subject: address, text: verb, notDue });
  };
  const keepAll = (lotIds: readonly bigint[]) =>
    keepFacility(
      caller,
      { address: stage.facility, isOlder: false, lotIds: () => Promise.resolve(lotIds) },
      () => true,
    );

  it("is passed over without a transaction if the contract says that it is not due", async () => {
    const sentCount = stage.chain.sentCount();
    expect(await attempt("close", [], ["Facility_SeniorsOwed"])).to.equal("Facility_SeniorsOwed");
    await keepAll(stage.lotIds);
    expect(stage.chain.sentCount()).to.equal(sentCount);
  });

  it("ends the run if the contract refuses for another reason", async () => {
    await rejects(keepAll([99n]), /Facility_NotPledged: lotId 99/);
  });

  it("ends the run if the contract reverts without a reason", async () => {
    await rejects(attempt("close", [], ["Facility_SeniorsOwed"], stage.addresses.registry), /revert/);
  });

  it("ends the run if a meter is still missing after it was recorded", async () => {
    await rejects(attempt("declareCoverage", [1n, startAt + DAY_SEC], []), /Telemetry_NotRecorded/);
  });

  it("ends the run if the error is not a contract's, even if its message names an expected refusal", async () => {
    await rejects(attempt("release", ["one"], ["Facility_SeniorsOwed"]), /invalid BigNumberish/);
    const error = new Error("Facility_SeniorsOwed");
    await rejects(expectedRefusal(Promise.reject(error), ["Facility_SeniorsOwed"]), error);
  });
});
