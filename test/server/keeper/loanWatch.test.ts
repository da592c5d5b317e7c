import { expect } from "chai";

import { BETWEEN_COUNT, openLoanWatch } from "../../../server/keeper/loanWatch.ts";

/** The transactions of a turn after which it looks at the markets, if each takes a second. */
async function listLooks(lookSec: number, lookSentCount = 0): Promise<number[]> {
  const looks: number[] = [];
  let [elapsedMs, sentCount] = [0, 0];
  const look = async () => {
    looks.push(sentCount);
    for (let count = 0; count < lookSentCount; count++) await noteSent();
    elapsedMs += 1_000 * lookSec;
  };
  const noteSent = openLoanWatch(look, () => elapsedMs);
  while (sentCount++ < 4 * BETWEEN_COUNT) {
    elapsedMs += 1_000;
    await noteSent();
  }
  return looks;
}

describe("a long turn's looks at the markets", () => {
  it("come after every ten transactions, without their own", async () => {
    expect(await listLooks(1, 25)).to.deep.equal([10, 20, 30, 40]);
  });

  it("take at most half of the time, however many borrowers there are", async () => {
    expect(await listLooks(25)).to.deep.equal([10, 35]);
  });
});
