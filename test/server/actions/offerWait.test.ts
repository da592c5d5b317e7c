import { expect } from "chai";
import { ZeroAddress } from "ethers";

import { previewWait } from "../../../server/actions/workout/offer.ts";

const [DAY, NOW] = [86_400n, 1_800_000_000n];

describe("the wait before an offer of a lot whose auction runs", () => {
  it("has an unknown price and end if the node does not show the auction's start", async () => {
    const facility = {
      getAddress: () => Promise.resolve(ZeroAddress),
      filters: { AuctionStarted: () => ({ getTopicFilter: () => Promise.resolve([]) }) },
      standstillUntilAt: () => Promise.resolve(0n),
    };
    const provider = { getBlockNumber: () => Promise.resolve(10), getLogs: () => Promise.resolve([]) };
    const context = { provider, deployment: { startBlock: 0 }, contracts: { facility: () => facility } };
    const occasion = { facility: ZeroAddress, call: { lotId: 1n }, nowAt: NOW, waitsUntilAt: NOW + 7n * DAY };
    const { priceAssets, warnings } = await previewWait(context as never, occasion as never, 100n, 30n * DAY);
    expect(JSON.stringify(warnings)).to.contain("start was not found").and.not.contain("The auction ends before");
    expect(priceAssets).to.equal(undefined);
  });
});
