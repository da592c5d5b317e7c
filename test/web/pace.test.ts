import { expect } from "chai";
import { READS_CHAIN, isDue, pacedInterval, visit } from "../../web/api/pace.ts";

const BLOCK_COUNT = 7_200;
const own = { queryKey: ["api", "own"], meta: READS_CHAIN };
const gate = { queryKey: ["api", "/v1/gate"] };
const budgeted = [
  own,
  ...["payees/0x1/rent", "accounts/0x1/permission", "compute/match?model=a", "lots/1/financing/0x1"].map((path) => ({
    queryKey: ["api", `/v1/${path}`],
  })),
];

/** How often a visible tab repeats a query in a day of Ethereum's blocks, none of which has an event. */
function countOfDay(asked: { queryKey: string[] }, isUsed = false): number {
  const query = { ...asked, state: { dataUpdatedAt: 0, errorUpdatedAt: 0 } };
  let count = 0;
  for (let block = 1; block <= BLOCK_COUNT; block++) {
    const nowMs = 12_000 * block;
    visit.usedAtMs = isUsed ? nowMs : -Infinity;
    const timerAtMs = query.state.dataUpdatedAt + pacedInterval(30_000)(query, query.state.dataUpdatedAt);
    if (!isDue(query, isUsed, nowMs) && nowMs < timerAtMs) continue;
    query.state.dataUpdatedAt = nowMs;
    count++;
  }
  return count;
}

describe("portal: how often a page repeats its queries", () => {
  beforeEach(() => void Object.assign(visit, { chainId: 1, isNamed: true, eventBlock: 0, hasStream: true }));

  it("spares the server's node while nobody uses the page", () => {
    for (const query of budgeted) {
      expect(countOfDay(query)).to.be.within(90, 100);
      expect(countOfDay(query, true)).to.equal(BLOCK_COUNT / 3);
    }
  });

  it("follows each block while in use, and otherwise each two minutes, on a local chain, through a wallet, and on other routes", () => {
    const countsOf = (query: { queryKey: string[] }) => [countOfDay(query, true), countOfDay(query)];
    visit.isNamed = false;
    for (const query of [own, gate]) expect(countsOf(query)).to.deep.equal([BLOCK_COUNT, 720]);
    Object.assign(visit, { chainId: 31_337, isNamed: true });
    for (const query of budgeted) expect(countsOf(query)).to.deep.equal([BLOCK_COUNT, 720]);
  });

  it("keeps the usual interval in an idle tab that has no stream", () => {
    Object.assign(visit, { usedAtMs: -Infinity, hasStream: false });
    expect(pacedInterval(30_000)({ ...gate, state: { dataUpdatedAt: 0, errorUpdatedAt: 0 } }, 0)).to.equal(30_000);
  });

  it("lets idle tabs ask after the same block, or else at the same moment, whenever each has asked before", () => {
    visit.usedAtMs = -Infinity;
    for (const dataUpdatedAt of [120_001, 150_000, 230_000]) {
      const query = { ...gate, state: { dataUpdatedAt, errorUpdatedAt: 0 } };
      expect([239_999, 240_000].map((nowMs) => isDue(query, false, nowMs))).to.deep.equal([false, true]);
      expect(dataUpdatedAt + pacedInterval(30_000)(query, dataUpdatedAt)).to.equal(275_000);
    }
  });

  it("repeats an idle tab's answer from before the last event, which a busy server may have given", () => {
    Object.assign(visit, { usedAtMs: -Infinity, eventBlock: 8 });
    const isRepeated = (data: unknown) =>
      isDue({ ...gate, state: { data, dataUpdatedAt: 1, errorUpdatedAt: 0 } }, false, 2);
    const answers = [{ blockNumber: "7" }, { pages: [{ blockNumber: "7" }] }, { blockNumber: "8" }, null];
    expect(answers.map(isRepeated)).to.deep.equal([true, true, false, false]);
  });
});
