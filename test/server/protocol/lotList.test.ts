import { expect } from "chai";

import { MAX_LOT_DEVICES } from "../../../server/protocol/telemetry/identityTree.ts";
import {
  MAX_LOT_COUNT,
  RETIRED_SEC,
  lotList,
  maxLotCountOn,
  type Candidate,
} from "../../../server/protocol/telemetry/lotList.ts";

const HOUR = 3600n;

describe("protocol list of lots", () => {
  const lot = (lotId: number, attestedAt?: bigint, retiredAt?: bigint): Candidate => {
    return { lotId: BigInt(lotId), attestedAt, retiredAt };
  };
  const idsOf = (lots: Candidate[], at: bigint) => lotList(lots, at).map(({ lotId }) => Number(lotId));

  it("is filled only by attested lots, not by merely registered ones", () => {
    const strangers = Array.from({ length: 3 * MAX_LOT_COUNT }, (_, index) => lot(index + 2));
    expect(idsOf([...strangers, lot(9999, HOUR), lot(1, HOUR)], HOUR)).to.deep.equal([1, 9999]);
  });

  it("never drops a live lot for a new one, and frees a place once a lot is long retired", () => {
    const early = Array.from({ length: MAX_LOT_COUNT }, (_, index) => lot(index + 100, HOUR));
    const late = [lot(1, 2n * HOUR), lot(2, 2n * HOUR), lot(3, 3n * HOUR)];
    expect(idsOf([...late, ...early], 3n * HOUR)).to.deep.equal(early.map(({ lotId }) => Number(lotId)));
    early[7] = lot(107, HOUR, 4n * HOUR);
    const freeAt = 4n * HOUR + RETIRED_SEC;
    expect(idsOf([...late, ...early], freeAt - HOUR))
      .to.include(107)
      .and.not.to.include(1);
    const after = idsOf([...late, ...early], freeAt);
    expect(after).to.include(1).and.to.have.length(MAX_LOT_COUNT);
    expect([after.includes(107), after.includes(2)]).to.deep.equal([false, false]);
  });

  const listed = (lots: Candidate[], maxLotCount: number, last: number[] = [], at = 9n * HOUR) =>
    lotList(lots, at, { maxLotCount, lastIds: new Set(last.map(BigInt)) }).map(({ lotId }) => Number(lotId));

  it("has room for 350 lots on a public or unknown network, and for the contract's limit on a local one", () => {
    expect([1, 42_161, undefined, 31_337].map(maxLotCountOn)).to.deep.equal([350, 350, 350, MAX_LOT_COUNT]);
  });

  it("continues a list that is longer than the limit, and never lets it grow", () => {
    const lots = [lot(1, HOUR), lot(2, HOUR, HOUR), lot(3, HOUR), lot(4, 2n * HOUR), lot(5, 2n * HOUR)];
    expect(listed(lots, 2)).to.deep.equal([1, 2]);
    expect(listed(lots, 2, [1, 2, 3])).to.deep.equal([1, 2, 3]);
    expect(listed(lots, 2, [1, 2, 3], HOUR + RETIRED_SEC)).to.deep.equal([1, 3, 4]);
  });

  it("keeps a named lot, even if another one should have had its place", () => {
    expect(listed([lot(1, HOUR), lot(2, 2n * HOUR)], 1, [2])).to.deep.equal([2]);
  });

  it("gives away at most 100 freed places in an hour, and any number that were free before", () => {
    const lots = Array.from({ length: 700 }, (_, index) => lot(index + 1, HOUR, index < 350 ? HOUR : undefined));
    const firstIds = (count: number) => Array.from({ length: count }, (_, index) => index + 1);
    const countsAfter = [350, 200, 0].map((count) => listed(lots, 350, firstIds(count), HOUR + RETIRED_SEC).length);
    expect(countsAfter).to.deep.equal([100, 150, 350]);
  });

  describe("with large lots", () => {
    const sized = (...gpuCounts: number[]) =>
      gpuCounts.map((gpuCount, place) => ({ ...lot(place + 1, HOUR), gpuCount: BigInt(gpuCount) }));

    it("gives no place to one whose identities could not be read, unless a report has named it", () => {
      const lots = sized(MAX_LOT_DEVICES + 1, MAX_LOT_DEVICES, 8);
      expect(listed(lots, 2)).to.deep.equal([2, 3]);
      expect(listed(lots, 2, [1])).to.deep.equal([1, 2]);
    });

    it("admits 5,000,000 GPUs in all, and counts a larger named lot as the longest list", () => {
      const most = Array.from({ length: 5 }, () => MAX_LOT_DEVICES);
      expect(listed(sized(...most, 805_697, 805_696, 1), 350)).to.deep.equal([1, 2, 3, 4, 7]);
      expect(listed(sized(10 ** 9, ...most), 350, [1])).to.deep.equal([1, 2, 3, 4]);
    });

    it("keeps the sum of all GPUs within 32 bits, also beside such a named lot", () => {
      expect(listed(sized(2 ** 32 - 10, 8, 2, 1, 1), 350, [1])).to.deep.equal([1, 2, 4]);
    });
  });
});
