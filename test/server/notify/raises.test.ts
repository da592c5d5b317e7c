import { expect } from "chai";

import { subscriberNotices } from "../../../server/notify/raises.ts";
import type { Contracts } from "../../../server/protocol/contracts.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import { deadlinesAt, DEAL, FACILITY, LESSEE } from "../api/sampleDeadlines.ts";

describe("notify: a full raise that waits for its funding", () => {
  const told = async (hourCount: number, shares: bigint) => {
    const deadlines = deadlinesAt(DEAL.raiseUntilAt + hourCount * HOUR_SEC, { deals: [{ ...DEAL, state: "Raising" }] });
    const list = <T>(_path: string, _pages: string, query: Record<string, string> = {}) =>
      Promise.resolve(deadlines.filter(({ kind, role }) => kind === query["kind"] && role === query["role"]) as T[]);
    const contracts = { classToken: () => ({ balanceOf: () => Promise.resolve(shares) }) } as unknown as Contracts;
    const facility = { address: FACILITY, state: "Raising", workoutEvents: [], classes: [{}] } as unknown as Facility;
    const api = new URL("https://portal.example");
    const watched = { api, account: LESSEE, facilities: [], rpc: undefined, agents: [], marginBps: 0 };
    const notices = await subscriberNotices({ list }, contracts, watched, [facility]);
    return notices.map(({ severity, task }) => `${severity}: ${task!.command!.join(" ")}`);
  };

  it("gives a subscriber the command once the keeper should have sent it", async () => {
    expect(await told(1, 1n)).to.deep.equal([]);
    expect(await told(2, 1n)).to.deep.equal([`warning: sponsor start-funding --facility ${FACILITY}`]);
  });

  it("leaves others alone", async () => {
    expect(await told(2, 0n)).to.deep.equal([]);
  });
});
