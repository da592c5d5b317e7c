import { setImmediate as turn } from "node:timers/promises";
import { expect } from "chai";

import { sharedRead } from "../../../server/base/sharedRead.ts";

describe("a shared read", () => {
  it("gives those who come during one read the next, also if the first fails", async () => {
    const first = Promise.withResolvers<number>();
    let readCount = 0;
    const read = sharedRead(() => (++readCount === 1 ? first.promise : Promise.resolve(readCount)));
    const answers: Promise<unknown>[] = [read().catch(() => "failed")];
    for (let caller = 0; caller < 3; caller++) {
      await turn();
      answers.push(read());
    }
    first.reject(new Error("no connection"));
    expect([...(await Promise.all(answers)), await read()]).to.deep.equal(["failed", 2, 2, 2, 3]);
  });
});
