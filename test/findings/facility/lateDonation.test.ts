import { expect } from "chai";
import { playOnce } from "../../coalition/coalition.ts";

// Two dates were late. The first was paid from the third month's rent; the second had money of its own, and paid what was
// left of it to the residual class while the third month's rent stayed short.

describe("Finding: a late payment date kept what an earlier one had taken of later rent", () => {
  it("takes nothing from anyone", async () => {
    const found = await playOnce([
      ["keep", 2],
      ["let to the tenant", 2],
      ["wait", "a month"],
      ["donate", "trader", 0, "a month"],
      ["wait", "a month"],
    ]);
    expect(found).to.equal(undefined);
  });
});
