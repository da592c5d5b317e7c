import { expect } from "chai";

import { parseBundle } from "../../../../server/protocol/telemetry/ballot.ts";
import { parseReading } from "../../../../server/protocol/telemetry/reading.ts";
import { parseReport } from "../../../../server/protocol/telemetry/report.ts";

describe("malformed JSON from a peer", () => {
  for (const [list, parse] of Object.entries({ devices: parseReading, messages: parseBundle, meters: parseReport }))
    it(`is refused without a search through a long list of ${list}`, () => {
      expect(() => parse({ [list]: [0] })).to.throw("must have required properties");
      expect(() => parse({ [list]: Array(20_000).fill(0) })).to.throw("more than 20000 values");
    });
});
