import { expect } from "chai";
import { judgeScheduledCall, mustCancel, type TriedChain } from "../../../server/protocol/scheduledCalls.ts";
import { accepted } from "../../contracts/dealFileWorld.ts";
import { DAY, LTV } from "../../contracts/facilityWorld.ts";
import { agentWorld, asLoan, hourly } from "./agentWorld.ts";
import { PURCHASE } from "./coreWorld.ts";

describe("Finding: the administrator was told to cancel an honest acceleration", () => {
  it("keeps it while a stranger's rating has voided the value, but not before the breach has lasted", async () => {
    const w = await agentWorld(
      asLoan({ ...hourly(PURCHASE), minDscr: undefined, covenants: { trapDscr: "0x", maxLtv: "50%" } }),
    );
    const ethCall = (params: unknown[]) => w.ethers.provider.send("eth_call", params);
    const chain = { contracts: { authority: w.manager, facility: () => w.facility }, ethCall } as unknown as TriedChain;
    const judge = async () => {
      const nowAt = await w.time.latest();
      const call = { proposer: w.servicer.address, to: w.facility.target as string, data: w.agent.calls.accelerate };
      const verdict = await judgeScheduledCall(chain, { ...call, readyAt: nowAt }, nowAt);
      return [verdict.kind, mustCancel(verdict)];
    };
    const rateStranger = async () =>
      w.valuation.rate(w.carol, { asOfAt: await w.time.latest(), maxAgeSec: 400 * DAY, lesseeBucket: 4 });
    await w.appraise();
    await w.facility.declareLtv();
    await rateStranger();
    expect(await judge()).to.deep.equal(["Refused", true]);
    await w.months(4);
    await w.appraise();
    expect(await accepted(w.facility.declareAmortisation(LTV, 0))).to.equal(true);
    expect(await judge()).to.deep.equal(["Passes", false]);
    await rateStranger();
    expect(await judge()).to.deep.equal(["StaleValue", false]);
  });
});
