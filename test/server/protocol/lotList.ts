import { expect } from "chai";

import { MAX_LOT_COUNT, RETIRED_SEC, lotList, type Candidate } from "../../../server/protocol/telemetry/lotList.ts";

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
});
