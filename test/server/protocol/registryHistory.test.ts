import { expect } from "chai";

import { keccakText } from "../../../server/protocol/keccak.ts";
import { registryClock, type ContractEvent } from "../../../server/audit/registryHistory.ts";

const HOUR = 3600n;

describe("protocol registry history", () => {
  const root = keccakText("root");
  const lot = { gpuCount: 8n, tdpW: 700n, identityRoot: root };
  let block = 0n;
  const at = (blockAt: bigint, name: string, args: Record<string, unknown>): ContractEvent => {
    return { contract: "registry", name, args, blockAt, block: ++block, txHash: keccakText(String(block)) };
  };
  const registered = at(0n, "LotRegistered", { lotId: 1n, siteId: 1n, lot });
  const attested = (from: bigint, until: bigint, level = 1n) =>
    at(from, "Attested", { lotId: 1n, level, expiresAt: until });

  /** The hours at whose end the lot is among those that a report has. */
  const reportedAt = (events: ContractEvent[], hours = 6): number[] => {
    const clock = registryClock(events);
    return Array.from({ length: hours }, (_, hour) => hour + 1).filter((hour) => {
      clock.moveTo(BigInt(hour) * HOUR);
      return clock.reportedLots().length > 0;
    });
  };

  it("a lot is reported from the first end of an hour at which it is attested, for good", () => {
    const cases: [string, ContractEvent[], number[]][] = [
      ["never attested", [], []],
      ["at the end itself", [attested(2n * HOUR, 9n * HOUR)], [2, 3, 4, 5, 6]],
      ["a second after an end", [attested(2n * HOUR + 1n, 9n * HOUR)], [3, 4, 5, 6]],
      ["and expired meanwhile", [attested(0n, 2n * HOUR)], [1, 2, 3, 4, 5, 6]],
      ["between two ends", [attested(HOUR + 1n, 2n * HOUR)], []],
      ["until after an end", [attested(HOUR + 1n, 2n * HOUR + 1n)], [2, 3, 4, 5, 6]],
      ["at another level", [attested(0n, 9n * HOUR, 2n)], []],
      ["voided before an end", [attested(HOUR + 1n, 9n * HOUR), voided(HOUR + 2n, 1n)], []],
      ["another level voided", [attested(HOUR + 1n, 9n * HOUR), voided(HOUR + 2n, 2n)], [2, 3, 4, 5, 6]],
      ["swapped before an end", [attested(HOUR + 1n, 9n * HOUR), swapped(HOUR + 2n)], []],
      ["and again", [attested(HOUR + 1n, HOUR + 2n), attested(4n * HOUR, 9n * HOUR)], [4, 5, 6]],
    ];
    for (const [name, events, hours] of cases) expect(reportedAt([registered, ...events]), name).to.deep.equal(hours);
  });

  it("a retired lot is reported for 32 days more, and after that by a report that names it", () => {
    const clock = registryClock([registered, attested(0n, 9999n * HOUR), at(5n * HOUR, "LotRetired", { lotId: 1n })]);
    const isReported = (hour: bigint, ...namedIds: bigint[]) => {
      clock.moveTo(hour * HOUR);
      return clock.reportedLots(new Set(namedIds)).length === 1;
    };
    const last = 5n + 32n * 24n - 1n;
    expect([isReported(5n), isReported(last), isReported(last + 1n), isReported(last + 1n, 1n)]).to.deep.equal([
      true,
      true,
      false,
      true,
    ]);
  });

  it("a lot stands where it was moved to, with the devices it was swapped to, at that time and no sooner", () => {
    const clock = registryClock([registered, at(HOUR, "LotMoved", { lotId: 1n, siteId: 2n }), swapped(2n * HOUR)]);
    const seen = [0n, HOUR - 1n, HOUR, 2n * HOUR].map((time) => {
      clock.moveTo(time);
      return [clock.lot(1n)?.siteId, clock.lot(1n)?.identityRoot === root];
    });
    expect(seen).to.deep.equal([
      [1n, true],
      [1n, true],
      [2n, true],
      [2n, false],
    ]);
    expect(clock.lot(2n)).to.equal(undefined);
  });

  it("a node is there from its registration, and revoked from then on", () => {
    const [publicX, publicY] = [keccakText("x"), keccakText("y")];
    const node = { nodeId: 1n, siteId: 1n, publicX, publicY };
    const clock = registryClock([at(HOUR, "NodeRegistered", node), at(2n * HOUR, "NodeRevoked", { nodeId: 1n })]);
    const seen = [0n, HOUR, 2n * HOUR].map((time) => {
      clock.moveTo(time);
      return clock.node(1n)?.isRevoked;
    });
    expect(seen).to.deep.equal([undefined, false, true]);
    expect(clock.node(1n)).to.include({ x: publicX, y: publicY });
  });

  describe("with more lots than a report has room for", () => {
    /** The lots that are expected of a report. All are attested, in the order of their ids. */
    const expected = (gpuCounts: bigint[], named: number[], last: number[] = []) => {
      const clock = registryClock(
        gpuCounts.flatMap((gpuCount, place) => [
          at(0n, "LotRegistered", { lotId: BigInt(place + 1), siteId: 1n, lot: { ...lot, gpuCount } }),
          at(0n, "Attested", { lotId: BigInt(place + 1), level: 1n, expiresAt: 9n * HOUR }),
        ]),
      );
      clock.moveTo(HOUR);
      const room = { maxLotCount: 2, lastIds: new Set(last.map(BigInt)) };
      return clock.reportedLots(new Set(named.map(BigInt)), room).map(({ lotId }) => Number(lotId));
    };

    it("accepts the first lots up to the limit, and the longer list of older oracles", () => {
      expect(expected([8n, 8n, 8n], [1, 2])).to.deep.equal([1, 2]);
      expect(expected([8n, 8n, 8n], [1, 2, 3])).to.deep.equal([1, 2, 3]);
    });

    it("finds a list that is too short, and one that passes over a waiting lot, but only once", () => {
      expect(expected([8n, 8n, 8n], [1])).to.deep.equal([1, 2]);
      expect(expected([8n, 8n, 8n], [1, 3], [1])).to.deep.equal([1, 2]);
      expect(expected([8n, 8n, 8n], [1, 3], [1, 3])).to.deep.equal([1, 3]);
    });

    it("expects a lot of more than 1,048,576 GPUs only where a report names it", () => {
      expect(expected([2n ** 21n, 8n], [2])).to.deep.equal([2]);
      expect(expected([2n ** 21n, 8n], [1, 2])).to.deep.equal([1, 2]);
    });

    it("finds such a lot in the place of one that waits", () => {
      expect(expected([8n, 8n, 2n ** 21n], [1, 3], [1])).to.deep.equal([1, 2]);
    });
  });

  function voided(time: bigint, level: bigint): ContractEvent {
    return at(time, "AttestationVoided", { lotId: 1n, level });
  }
  function swapped(time: bigint): ContractEvent {
    return at(time, "DevicesSwapped", { lotId: 1n, identityRoot: keccakText("another root") });
  }
});
