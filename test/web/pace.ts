import { expect } from "chai";
import { READS_CHAIN, isDue, pacedInterval, visit } from "../../web/api/pace.ts";

const BLOCK_COUNT = 7_200;
const own = { queryKey: ["api", "own"], meta: READS_CHAIN };
const budgeted = [
  own,
  { queryKey: ["api", "list", "/v1/vault/requests?controller=0x1"] },
  ...["payees/0x1/rent", "accounts/0x1/permission", "compute/match?model=a", "lots/1/financing/0x1"].map((path) => ({
    queryKey: ["api", `/v1/${path}`],
  })),
];

/** How often a visible tab repeats a query in a day of Ethereum's blocks. */
function countOfDay(asked: { queryKey: string[] }, isUsed = false): number {
  const query = { ...asked, state: { dataUpdatedAt: 0, errorUpdatedAt: 0 } };
  let count = 0;
  for (let block = 1; block <= BLOCK_COUNT; block++) {
    const nowMs = 12_000 * block;
    visit.usedAtMs = isUsed ? nowMs : 0;
    if (!isDue(query, nowMs) && nowMs - query.state.dataUpdatedAt < pacedInterval(30_000)(query)) continue;
    query.state.dataUpdatedAt = nowMs;
    count++;
  }
  return count;
}

describe("portal: how often a page repeats its queries", () => {
  beforeEach(() => void Object.assign(visit, { chainId: 1, isNamed: true }));

  it("spares the server's node while nobody uses the page", () => {
    for (const query of budgeted) {
      expect(countOfDay(query)).to.be.within(90, 100);
      expect(countOfDay(query, true)).to.equal(BLOCK_COUNT / 3);
    }
  });

  it("follows each block on a local chain, through a wallet, and on other routes", () => {
    visit.isNamed = false;
    for (const query of [own, { queryKey: ["api", "/v1/gate"] }]) expect(countOfDay(query)).to.equal(BLOCK_COUNT);
    Object.assign(visit, { chainId: 31_337, isNamed: true });
    for (const query of budgeted) expect(countOfDay(query)).to.equal(BLOCK_COUNT);
  });
});
