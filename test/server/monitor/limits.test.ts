import { expect } from "chai";

import { limitWarnings } from "../../../server/monitor/limits.ts";

describe("the monitor's limits", () => {
  const warned = (change: object) =>
    limitWarnings({ lotCount: 2, chainBytes: 5e8, memoryBytes: 16e9, freeDiskBytes: 1e11, ...change }).join();

  it("are announced a year before the chain reaches them, and earlier with more lots or less memory", () => {
    expect(warned({})).to.equal("");
    expect(warned({ chainBytes: 9.5e8 })).to.contain("Before then, begin a new folder");
    expect(warned({ lotCount: 60 })).to.contain("of 60 lots");
    expect(warned({ memoryBytes: 3e9 })).to.contain("add memory");
  });

  it("include the disk", () => {
    expect(warned({ freeDiskBytes: 1e9 })).to.contain("disk");
  });
});
