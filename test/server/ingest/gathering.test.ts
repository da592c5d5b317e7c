import { mock } from "node:test";

import { expect } from "chai";

import { openGathering } from "../../../server/ingest/gathering.ts";

describe("requests that wait for each other", () => {
  let gather: ReturnType<typeof openGathering>;
  let passedCount: number;
  beforeEach(() => {
    mock.timers.enable({ apis: ["setTimeout"] });
    [gather, passedCount] = [openGathering(), 0];
  });
  afterEach(() => mock.timers.reset());

  const send = (byteCount: number, nodeCount = 125_000) => void gather(byteCount, nodeCount).then(() => passedCount++);
  const passedAfter = async (ms: number) => {
    mock.timers.tick(ms);
    await Promise.resolve();
    return passedCount;
  };

  it("go on together, a tenth of a second after the first", async () => {
    send(800);
    await passedAfter(60);
    send(800);
    expect([await passedAfter(39), await passedAfter(1)]).to.deep.equal([0, 2]);
  });

  it("go on as soon as there are enough, and the next one waits anew", async () => {
    send(20_000);
    await passedAfter(60);
    send(20_000);
    send(800);
    expect([await passedAfter(0), await passedAfter(99), await passedAfter(1)]).to.deep.equal([2, 2, 3]);
  });

  it("do not wait in a small fleet", async () => {
    send(800, 99);
    expect(await passedAfter(0)).to.equal(1);
  });
});
