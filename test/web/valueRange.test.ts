import { expect } from "chai";

import { valueRange } from "../../web/components/valueRange.ts";

describe("a chart's value axis", () => {
  it("has room for ticks, although shares at par differ only by rounding", () => {
    for (const [lowest, highest] of [
      [1 - 3e-9, 1],
      [0, 1e-8],
      [1, 1],
    ] as const)
      for (const isFilled of [false, true]) {
        const [low, high] = valueRange(lowest, highest, isFilled) as [number, number];
        expect([low <= lowest, high >= highest, high - low > 1e-4], `${low} to ${high}`).to.not.include(false);
      }
  });
});
