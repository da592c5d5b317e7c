import { expect } from "chai";

import { revertWhenSettled } from "../worlds/reverting.ts";

describe("a revert of a test's chain", () => {
  it("waits until a mined transaction has left the pool, but not for one that is not mined", async () => {
    const pooled: Record<number, { hash: string }> = { 0: { hash: "mined" }, 1: { hash: "waiting" } };
    let askedCount = 0;
    const answers: Record<string, (params: unknown[]) => unknown> = {
      txpool_content() {
        if (++askedCount === 3) delete pooled[0];
        return { pending: { sender: pooled } };
      },
      eth_getTransactionReceipt: ([hash]) => (hash === "mined" ? {} : null),
      evm_revert: () => Object.values(pooled),
    };
    const node = { send: (method: string, params: unknown) => Promise.resolve(answers[method]!(params as unknown[])) };
    revertWhenSettled(node);
    expect(await node.send("evm_revert", ["0x0"])).to.deep.equal([{ hash: "waiting" }]);
  });
});
