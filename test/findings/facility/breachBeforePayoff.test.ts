import { expect } from "chai";

import { Counts } from "../../coalition/history.ts";
import { live, playStory, type Story } from "../../coalition/lives/history.ts";
import { CALL_RISK, cheaperCallAssets } from "../../coalition/lives/risks.ts";
import { lifeStage } from "../../coalition/lives/stage.ts";
import type { Move } from "../../coalition/move.ts";

const DARK: Move = ["go dark", 248, "the last lot", 400];
const LATE: Move = ["move abroad", 820, "all lots", 150];
const PAYOFF: Move = ["pay off", 1071];
const STORY: Story = { file: "quarterly", ownership: "purchase", culprits: ["operator"], moves: [DARK, PAYOFF] };

describe("a breach before a purchase's payoff", () => {
  it("makes the payoff cheaper at the equity's cost, within the bound of that risk", async function () {
    this.timeout(600_000);
    const stage = await lifeStage();
    const lifeWith = (...moves: Move[]) => live(stage, { ...STORY, moves }, new Counts(), 0);
    const [paying, breaching] = [await lifeWith(PAYOFF), await lifeWith(DARK, PAYOFF)];
    const gainedAssets = breaching.worth.operator - paying.worth.operator;
    expect(gainedAssets / 1_000_000n).to.be.closeTo(893_066, 2);
    expect((paying.worth.residualHolder - breaching.worth.residualHolder) / 1_000_000n).to.be.closeTo(678_270, 2);
    expect(cheaperCallAssets(breaching.life, paying.life)).to.be.closeTo(gainedAssets, 1_000_000n);
    // A late breach saves too little interest to make up for the price.
    const counts = new Counts();
    expect(await playStory(stage, { ...STORY, moves: [LATE, PAYOFF] }, { counts })).to.equal(undefined);
    expect(counts.done.get(CALL_RISK)).to.equal(1);
  });
});
