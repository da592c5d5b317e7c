import { stopEarlyInterest } from "../../../server/actions/operator/loanTiming.ts";
import { casesOf, outlineOf } from "../../worlds/scripted.ts";

describe("the end of a loan's raise, long before its closing", () => {
  const check = casesOf({ "asset.code": "0x01" }, async ({ context, answers }) => {
    const deployment = { ...context.deployment, chainId: answers["chainId"] as number };
    return outlineOf(
      { warnings: [await stopEarlyInterest({ ...context, deployment }, "2027-02-01")] },
      { told: /Wait/ },
    );
  });
  check("is stopped with real money", { chainId: 8_453 }, "stops: earlyInterest");
  check("goes on in a trial", { chainId: 31_337 }, "told");
});
