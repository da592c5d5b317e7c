import { QueryClient, QueryObserver } from "@tanstack/react-query";
import { expect } from "chai";
import { refresh } from "../../web/api/refresh.ts";

describe("portal: a new block", () => {
  it("repeats a query that had begun before it, and the others once", async () => {
    const client = new QueryClient({ defaultOptions: { queries: { gcTime: Infinity } } });
    const slow = Promise.withResolvers<undefined>();
    const chain = { block: 1 };
    const watch = (path: string, delay?: Promise<void>) => {
      const readBlocks: number[] = [];
      const queryFn = async () => {
        readBlocks.push(chain.block);
        await delay;
        return null;
      };
      new QueryObserver(client, { queryKey: ["api", path], queryFn }).subscribe(() => undefined);
      return readBlocks;
    };
    const [ofSlow, ofQuick] = [watch("/v1/lots", slow.promise), watch("/v1/markets")];
    await new Promise(setImmediate);
    chain.block = 2;
    const refreshing = refresh(client, ["api"], true, false);
    slow.resolve(undefined);
    await refreshing;
    expect({ ofSlow, ofQuick }).to.deep.equal({ ofSlow: [1, 2], ofQuick: [1, 2] });
  });
});
