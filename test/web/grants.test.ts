import { registerHooks } from "node:module";

import type { ActionContext, Call, Plan } from "../../server/actions/action.ts";
import { INTERFACES } from "../../server/protocol/contracts.ts";
import { at, casesOf, outlineOf, refused } from "../worlds/scripted.ts";

type Grant = ReturnType<typeof grant>;

// The module's words come by way of a file with JSX, which Node cannot load. That file only checks their types.
const url = "data:text/javascript,export const inBoth = (words) => words";
const hooks = registerHooks({
  resolve: (name, context, next) =>
    name.endsWith("/language.tsx") ? { url, shortCircuit: true } : next(name, context),
});
const { grantsOf, leftOverOf, removalOf } = (await import(import.meta.resolve("../../web/action/grants.ts"))) as {
  grantsOf: (chain: ActionContext, steps: Call[]) => Promise<(Grant | undefined)[]>;
  leftOverOf: (chain: ActionContext, given: Grant[]) => Promise<Grant | undefined>;
  removalOf: (given: Grant) => { plan: (chain: ActionContext) => Promise<Plan> };
};
hooks.deregister();

const grant = (spender: string, units: bigint, earlierUnits: bigint) => {
  return { token: at("asset"), spender: at(spender), units, earlierUnits, text: "" };
};

describe("portal: the allowance that a stopped action leaves", () => {
  casesOf({ "asset.symbol": "USD", "asset.decimals": 6n, "asset.allowance": 3n }, async ({ context }) => {
    const steps = (["approve", "transfer"] as const).map((name) => {
      const data = INTERFACES.classToken.encodeFunctionData(name as "approve", [at("leases"), 1_000_001n]);
      return { label: name, to: at("asset"), data };
    });
    return (await grantsOf(context, steps)).map((one) => one && [one.spender, one.text, one.earlierUnits]);
  })("is noted with the earlier one, and shown rounded up", {}, /^\[leases 1\.01\sUSD 3\], undefined$/);

  const check = casesOf({ "asset.allowance": 4n }, async ({ context, answers }) => {
    return (await leftOverOf(context, answers["given"] as Grant[]))?.spender;
  });
  check(
    "is the last that is above the earlier one",
    { given: [grant("leases", 9n, 0n), grant("markets", 9n, 3n), undefined] },
    "markets",
  );
  check("is none that was used up", { given: [grant("leases", 9n, 4n)] }, "");
  check("is no approval of zero", { given: [grant("leases", 0n, 0n)] }, "");

  const checkRemoval = casesOf({ earlier: 3n }, async ({ context, answers }) => {
    return outlineOf(await removalOf(grant("leases", 9n, answers["earlier"] as bigint)).plan(context));
  });
  const tether = { "asset.approve": refused("Error") };
  checkRemoval("goes back to the earlier one, which open orders may need", {}, "approve(leases 3)");
  checkRemoval("does so by way of zero for Tether", tether, "approve(leases 0), approve(leases 3)");
  checkRemoval("goes to zero only once", { ...tether, earlier: 0n }, "approve(leases 0)");
});
