import { expect } from "chai";

import { openClosing } from "../../server/base/closing.ts";
import { openQueue } from "../../server/base/queue.ts";

describe("closing", () => {
  it("goes from the newest to the oldest, once, also past one that fails", async () => {
    const closed: string[] = [];
    const closing = openClosing();
    for (const name of ["lock", "database", "chain", "server"])
      closing.add(() => {
        closed.push(name);
        if (name === "chain" || name === "database") throw new Error(`${name} does not close`);
      });
    const error = await closing.close().catch((reason: unknown) => reason);
    expect(String(error)).to.equal("Error: chain does not close");
    await closing.close();
    expect(closed).to.deep.equal(["server", "chain", "database", "lock"]);
  });
});

describe("a queue", () => {
  it("runs one piece of work after the other, also after one that failed", async () => {
    const queue = openQueue();
    const steps: string[] = [];
    const work = async (name: string, isGood: boolean) => {
      steps.push(`${name} begins`);
      await new Promise((resolve) => setTimeout(resolve, 5));
      steps.push(`${name} ends`);
      if (!isGood) throw new Error(name);
      return name;
    };
    const [first, second] = [queue.run(() => work("a", false)), queue.run(() => work("b", true))];
    expect(await first.catch(String)).to.equal("Error: a");
    expect(await second).to.equal("b");
    await queue.ended();
    expect(steps).to.deep.equal(["a begins", "a ends", "b begins", "b ends"]);
  });
});
