import { expect } from "chai";

import { pledgedLots } from "../../../server/actions/pledgedLots.ts";
import type { Contracts } from "../../../server/protocol/contracts.ts";

describe("the lots of a facility", () => {
  it("are found in a long registry, which is searched again only after a change", async () => {
    let pledged = [1n, 250n, 251n, 450n];
    let askedCount = 0;
    const facility = {
      lotCount: () => Promise.resolve(BigInt(pledged.length)),
      isPledged(lotId: bigint) {
        askedCount += 1;
        return Promise.resolve(pledged.includes(lotId));
      },
    };
    const registry = { lotCount: () => Promise.resolve(450n) };
    const lotsOf = pledgedLots({ registry, facility: () => facility } as unknown as Contracts);
    expect([await lotsOf("f"), await lotsOf("f"), askedCount]).to.deep.equal([pledged, pledged, 450 + 4]);
    pledged = [1n, 9n, 251n, 450n];
    expect(await lotsOf("f")).to.deep.equal(pledged);
  });
});
