import { assetsOf } from "../../../server/model/dealFigures.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { dollarText } from "./books.ts";
import { DEPOSITORS, LENDING_INCIDENTS, loanOf, marketOf, takeDeposit } from "./lending.ts";
import { LENDING } from "./plot.ts";
import type { Stage } from "./stage.ts";

// What must hold around the investor's loan, whether the lessee fails or not.

/** Its checks note in the timeline what the keeper does in the market, and throw if that is wrong or missing. */
export function watchLoan(stage: Stage) {
  const { plot, contracts, provider, addressOf, tell } = stage;
  const { markets } = contracts;
  let [fromBlock, borrowedAt, payOutCount, sweepCount, isWindingUp] = [0, 0, 0, 0, false];

  return {
    isHeld: async () => (await loanOf(stage)).heldAssets > 0n,

    /** Runs after a keeper's turn. */
    async review(): Promise<void> {
      const toBlock = await provider.getBlockNumber();
      const logs = fromBlock > toBlock ? [] : await provider.getLogs({ address: markets.target, fromBlock, toBlock });
      fromBlock = toBlock + 1;
      for (const log of logs) {
        const { name, args } = markets.interface.parseLog(log)!;
        if (name === "TakeBack") throw new Error("a loan was not paid out within seven days");
        if (name === "Borrow") borrowedAt = (await log.getBlock()).timestamp;
        if (!["PayOut", "Repay", "Collect"].includes(name)) continue;
        const isKeepers = (await log.getTransaction()).from === addressOf("keeper");
        const amount = dollarText(args["assets"] as bigint);
        if (name === "Collect") {
          if (isKeepers) await startWindUp();
        } else if (!isKeepers) throw new Error(`the keeper left a ${name} of $${amount} to somebody else`);
        else if (name === "PayOut") {
          payOutCount++;
          const hourCount = Math.round(((await log.getBlock()).timestamp - borrowedAt) / HOUR_SEC);
          await tell(
            "keeper",
            `shows that the GPUs worked, and pays out $${amount}, ${hourCount} hours after the loan`,
          );
        } else {
          sweepCount++;
          const { owedAssets } = await loanOf(stage);
          if (owedAssets === 0n) await tell("keeper", `ends the debt with the shares' income; sweeps: ${sweepCount}`);
          if (owedAssets === 0n) sweepCount = 0;
        }
      }
    },

    async checkEnd(): Promise<void> {
      if (payOutCount !== plot.loansBps.length) throw new Error("a loan was not paid out");
      if (plot.failMonth === undefined) return;
      if (!isWindingUp) throw new Error("the market did not wind up");
      await LENDING_INCIDENTS.leave(stage);
      const [quick, slow] = await Promise.all(
        DEPOSITORS.map((one) => markets.collectedAssets(marketOf(stage).id, addressOf(one))),
      );
      const fairAssets = (quick! * assetsOf(LENDING.deposits.saver)) / assetsOf(LENDING.deposits.lender);
      if (slow! < fairAssets - 1n || slow! > fairAssets + 1n) throw new Error("the depositors did not share evenly");
    },
  };

  /** The lender collects at once, and the saver only in the end. */
  async function startWindUp(): Promise<void> {
    if (plot.failMonth === undefined || isWindingUp) throw new Error("the keeper started a wind-up that was not due");
    isWindingUp = true;
    await tell(
      "keeper",
      `starts the market's wind-up, with a debt of $${dollarText((await loanOf(stage)).owedAssets)}`,
    );
    await takeDeposit(stage, "lender");
  }
}
