import { send, type Contracts } from "../protocol/contracts.ts";
import { DOLLAR, codeText, indexSourceOf } from "../protocol/currencies.ts";
import type { Deployment } from "../protocol/deployment.ts";
import type { PlainEvent } from "../protocol/plainEvent.ts";
import type { Turn } from "./action.ts";
import { follower } from "./follower.ts";

/** The currency of each listed token that is no dollar. */
function openForeign() {
  const codes = new Map<string, string>();
  const add = ({ name, args }: PlainEvent<"currencies">) => {
    if (name === "CurrencyListed" && codeText(args.code) !== DOLLAR) codes.set(args.token, codeText(args.code));
  };
  return { codes, add };
}

/** Fixes the rate of each foreign token once a day, and gives a new one its compute index. */
export function currencyKeeper(contracts: Contracts, deployment: Deployment): (turn: Turn) => Promise<void> {
  const { currencies } = contracts;
  if (currencies === undefined) return () => Promise.resolve();
  const follow = follower(currencies.runner!.provider!, deployment, {
    names: ["currencies"],
    events: ["CurrencyListed"],
    open: openForeign,
  });
  return async ({ nowAt, act, isolate }) => {
    for (const [token, code] of (await follow(nowAt, () => true)).codes) {
      const subject = `rate of ${code} ${token}`;
      await isolate(subject, async () => {
        const [isFixable, source] = await Promise.all([
          currencies.isFixable(token),
          indexSourceOf(contracts, { token, code }),
        ]);
        if (isFixable) await act({ verb: "fix", subject }, () => send(currencies.fix(token)));
        if (source !== null) return;
        await act({ verb: "convert", subject: `compute index into ${code} ${token}` }, () =>
          send(currencies.convertIndex(deployment.addresses.computeIndex, token)),
        );
      });
    }
  };
}
