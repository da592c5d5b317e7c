import { expect } from "chai";

import { rootedLots } from "../../../server/cli/prove/duplicates.ts";
import type { Search } from "../../../server/cli/prove/search.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";

describe("rackbond prove, among 10,000 lots of strangers", () => {
  it("reads the list of every attested lot and of the newest 200 others, and counts the rest", async () => {
    const lotIds = Array.from({ length: 10_001 }, (_, place) => BigInt(place + 1));
    const event = (name: string, args: object) => ({ contract: "registry", name, args, block: 1n });
    const events = [
      ...lotIds.map((lotId) => event("LotRegistered", { lotId, lot: { identityRoot: keccakText(String(lotId)) } })),
      event("Attested", { lotId: 7n, level: 1n }),
    ];
    const search = { events, files: { file: () => Promise.resolve([]) }, provider: {}, unseen: [] };
    const { lots, uncomparedCount } = await rootedLots(search as unknown as Search);
    expect(lots.map(({ lotId }) => lotId)).to.deep.equal([7n, ...lotIds.slice(-200)]);
    expect(uncomparedCount).to.equal(9800);
  });
});
