import { expect } from "chai";
import { Game } from "../../coalition/game.ts";
import { play } from "../../coalition/history.ts";
import { UNIT } from "../../coalition/stage.ts";

// An operator has two prices waiting for a hand-over: its tenant's, and one that it paid to itself. A new lease
// releases the second. The coalition's books once assigned the remaining money to that one too, and reported a false
// loss for the tenant.

describe("finding: two prices that wait for one operator", () => {
  it("leaves the tenant's price to the tenant when the other is freed", async () => {
    const game = await Game.create();
    const found = await play(game, [
      ["wait", "a month"],
      ["keep", 1],
      ["keep", 5],
      ["show a missed interest"],
      ["let to the tenant", 4],
      ["keep", 5],
      ["bid", "operator"],
      ["donate", "operator", 0, "all debt"],
      ["tenant buys"],
      ["wait", "a month"],
      ["keep", 1],
      ["release"],
      ["let", 2, "operator", "for show", 240, "all debt", "none"],
      ["purchase"],
      ["keep", 5],
      ["let", 2, "operator", "nothing", 240, "what was drawn", "none"],
    ]);
    expect(found?.message).to.equal(undefined);

    const { leases, asset, people } = game.stage;
    expect(await leases.leaseCount(), "the last lease was opened").to.equal(3);
    expect(await leases.heldAssets(people.operator, asset)).to.equal(400_000n * UNIT);
    await leases.connect(people.tenant).endPurchase(1);
    expect(await leases.collectableAssets(people.tenant, asset)).to.equal(400_000n * UNIT);
  });
});
