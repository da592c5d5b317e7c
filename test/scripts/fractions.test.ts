import { expect } from "chai";
import { network } from "hardhat";

describe("closeTo, once the process has connected to a simulated chain", () => {
  before(async () => await (await network.create()).close());

  it("still compares fractions", () => {
    expect(0.776).to.be.closeTo(0.7765, 0.001);
    expect(() => expect(0.776).to.be.closeTo(0.778, 0.001, "ratio")).to.throw("ratio: expected 0.776 to be close to");
  });

  it("compares big integers without rounding them", () => {
    expect(10n ** 30n + 1n).to.be.closeTo(10n ** 30n, 1);
    expect(() => expect(10n ** 30n + 2n).to.be.closeTo(10n ** 30n, 1)).to.throw("to be close to");
  });
});
