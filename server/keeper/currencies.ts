import { send, type Contracts } from "../protocol/contracts.ts";
import { DOLLAR, codeText, indexSourceOf, listingOf } from "../protocol/currencies.ts";
import type { Deployment } from "../protocol/deployment.ts";
import type { PlainEvent } from "../protocol/plainEvent.ts";
import type { Turn } from "./action.ts";
import { openFollower } from "./follower.ts";

/** The currency of each listed token that is no dollar. */
function openForeign() {
  const codes = new Map<string, string>();
  const add = ({ name, args }: PlainEvent<"currencies">) => {
    if (name === "CurrencyListed" && codeText(args.code) !== DOLLAR) codes.set(args.token, codeText(args.code));
  };
  return { codes, add };
}

/** Fixes the rate of each foreign token once a day, and gives a new one its compute index. */
export function currencyKeeper(
  contracts: Contracts,
  deployment: Deployment,
  follower = openFollower(contracts.leases.runner!.provider!, deployment),
): (turn: Turn) => Promise<void> {
  const { currencies } = contracts;
  if (currencies === undefined) return () => Promise.resolve();
  const follow = follower.follow({
    names: ["currencies"],
    events: ["CurrencyListed"],
    open: openForeign,
  });

  /** The foreign tokens of the deployment's facilities, which are known without events. */
  const usedCodes = async (): Promise<Map<string, string>> => {
    const assets = await Promise.all(deployment.facilities.map(({ address }) => contracts.facility(address).asset()));
    const tokens = new Set(assets);
    const listed = await Promise.all([...tokens].map((token) => listingOf(contracts, deployment, token)));
    return new Map(listed.flatMap((one) => (one === undefined || one.code === DOLLAR ? [] : [[one.token, one.code]])));
  };

  return async ({ nowAt, act, isolate }) => {
    for (const [token, code] of (await follow(nowAt, () => true))?.codes ?? (await usedCodes())) {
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
