import { expect } from "chai";

import { openTimeShares } from "../../../server/ingest/timeShares.ts";

describe("a thread that addresses share", () => {
  let [done, nowMs] = ["", 0];
  beforeEach(() => {
    done = "";
    Object.defineProperty(performance, "now", { value: () => nowMs, configurable: true });
  });
  afterEach(() => Reflect.deleteProperty(performance, "now"));

  /** A job with a step of one millisecond for each letter. */
  function* job(letters: string) {
    for (const letter of letters) {
      if (letter === "!") throw new Error("broken");
      [done, nowMs] = [done + letter, nowMs + 1];
      yield;
    }
    return letters;
  }

  it("gives each a turn by its nodes, however many jobs it has", async () => {
    const run = openTimeShares();
    const stranger = { address: "stranger", nodeCount: 0 };
    await Promise.all([
      run(job("aa"), stranger),
      run(job("bb"), stranger),
      run(job("GGGGGG"), { address: "site", nodeCount: 20 }),
    ]);
    expect(done).to.equal("aGGGaGGGbb");
  });

  it("goes on after a job that failed, and after it was idle", async () => {
    const run = openTimeShares();
    expect(await run(job("a!")).catch(String)).to.equal("Error: broken");
    expect(await run(job("b"))).to.equal("b");
  });
});
