import { ROLES } from "../../../server/deploy/governance.ts";
import { assetsOf } from "../../../server/model/dealFigures.ts";
import { answerOrRefusal } from "../../../server/protocol/contracts.ts";
import { FACILITY_STATES } from "../../../server/protocol/deal.ts";
import { dollarText } from "./books.ts";
import type { Letter } from "./inbox.ts";
import { BID } from "./plot.ts";
import { argv, type Stage } from "./stage.ts";

// What must hold from a facility's enforcement to the payout of its lot's price.

/** Who must hear of each call that the agent schedules: a holder, and the administrator. */
const WATCHERS = ["investor", "staff"] as const;

/** Lets the buyer bid. Its checks throw if a call of the agent was not public first, or the lot was not sold. */
export function watchEnforcement(stage: Stage) {
  const { plot, contracts, act, nowAt, tell } = stage;
  const { authority } = contracts;
  const facility = contracts.facility(stage.facility());
  const heard: { readonly to: Letter["to"]; readonly at: number }[] = [];
  let soldDateCount: bigint | undefined;
  const isPaidOut = async () => soldDateCount !== undefined && (await facility.paymentCount()) > soldDateCount;
  const listCalls = async () =>
    (await authority.queryFilter(authority.filters.OperationScheduled(), 0)).filter(
      ({ args }) => args.caller === stage.addressOf("agent"),
    );

  return {
    async hear({ to, notice: { subject, severity, text } }: Letter): Promise<void> {
      if (subject === "CallToCancel") throw new Error(`the ${to} was told to cancel a sound call: ${text}`);
      if (subject !== "CallScheduled") return;
      heard.push({ to, at: await nowAt() });
      await tell(to, `${severity} ${subject}: ${text.replace(/\. .*/, ".")}`);
    },

    /** Runs after a keeper's turn. Returns whether a lot is for sale. */
    async review(): Promise<boolean> {
      if (soldDateCount !== undefined || FACILITY_STATES[Number(await facility.state())] !== "Enforcement")
        return false;
      const priceAssets = await answerOrRefusal(facility.auctionPriceAssets(1));
      if (typeof priceAssets !== "bigint" || priceAssets > assetsOf(BID)) return true;
      await act("buyer", argv`operator buy --lot 1 --max-price ${BID}`);
      const [sale] = await facility.queryFilter(facility.filters.LotSold(), 0);
      await tell("buyer", `buys the lot for $${dollarText(sale!.args.priceAssets)}`);
      soldDateCount = await facility.paymentCount();
      return false;
    },

    /** When the agent's next call is due. Its notice comes within minutes, so the story has a round then. */
    async findDueAt(): Promise<number> {
      const dueAt = Number((await listCalls()).at(-1)?.args.schedule ?? 0);
      return dueAt > (await nowAt()) ? dueAt : Infinity;
    },

    isPaidOut,

    async checkEnd(): Promise<void> {
      if (plot.failMonth === undefined) return;
      if (!(await isPaidOut())) throw new Error("the lot was not sold, or its price was not paid out");
      const calls = await listCalls();
      if (calls.length === 0) throw new Error("the agent made no offer");
      for (const call of calls) {
        const [{ operationId, nonce, schedule }, { timestamp }] = [call.args, await call.getBlock()];
        if (Number(schedule) - timestamp < ROLES.ENFORCER.delaySec) throw new Error("the agent's call had no delay");
        const executed = await authority.queryFilter(authority.filters.OperationExecuted(operationId, nonce), 0);
        if (executed.length === 0) throw new Error("the agent did not execute a call that it had scheduled");
        for (const watcher of WATCHERS)
          if (!heard.some(({ to, at }) => to === watcher && at >= timestamp && at < schedule))
            throw new Error(`the ${watcher} did not hear of the agent's call before it was due`);
      }
      await tell(
        "keeper",
        `pays the price out, and tranche A still lacks $${dollarText(await facility.owedAssets(0))}`,
      );
    },
  };
}
