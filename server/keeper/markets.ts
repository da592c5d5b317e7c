import type { Signer } from "ethers";

import type { DueCall, WatchedMarket } from "../actions/due/call.ts";
import { isWindUpDue, keepLoans } from "../actions/due/loans.ts";
import type { Contracts } from "../protocol/contracts.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { MissingHistory } from "../protocol/history.ts";
import type { PlainEvent } from "../protocol/plainEvent.ts";
import { isOlderSystem } from "../protocol/released.ts";
import { HOUR_SEC } from "../protocol/units.ts";
import type { Turn } from "./action.ts";
import { callerOf, type CallerParts } from "./caller.ts";
import { openFollower } from "./follower.ts";

// The keeper's work in the lending markets. It needs no money and no credential.

const EVENTS = ["Borrow", "Repay", "PayOut", "TakeBack", "Recover", "Collect"];

interface OpenLoan {
  shares: bigint;
  mayHaveHeld: boolean;
}

/** By market: the accounts that owe something or may have held money, and whether anybody has collected. */
function openLoanBook() {
  const loans = new Map<string, Map<string, OpenLoan>>();
  const collectedIds = new Set<string>();
  const change = (id: string, account: string, apply: (loan: OpenLoan) => unknown) => {
    const ofMarket = loans.get(id) ?? new Map<string, OpenLoan>();
    const loan = ofMarket.get(account) ?? { shares: 0n, mayHaveHeld: false };
    apply(loan);
    if (loan.shares === 0n && !loan.mayHaveHeld) ofMarket.delete(account);
    else loans.set(id, ofMarket.set(account, loan));
  };
  const add = ({ name, args }: PlainEvent<"markets">) => {
    if (name === "Borrow")
      change(args.id, args.onBehalf, (loan) =>
        Object.assign(loan, { shares: loan.shares + args.shares, mayHaveHeld: true }),
      );
    else if (name === "Repay") change(args.id, args.onBehalf, (loan) => (loan.shares -= args.shares));
    else if (name === "PayOut") change(args.id, args.borrower, (loan) => (loan.mayHaveHeld = false));
    // Money is left after it was taken back only if it has ended the debt.
    else if (name === "TakeBack") change(args.id, args.borrower, (loan) => (loan.mayHaveHeld = loan.shares === 0n));
    else if (name === "Recover") change(args.id, args.lost, (loan) => (loan.mayHaveHeld = false));
    else if (name === "Collect") collectedIds.add(args.id);
  };
  return { loans, collectedIds, add };
}

interface MarketParts extends CallerParts {
  readonly pledgedTo: (facility: string) => Promise<bigint[]>;
}

/** Returns the keeper's turn for the deployment's markets. One that is not created yet has no events, and costs nothing. */
export function marketKeeper(
  contracts: Contracts,
  deployment: Deployment,
  parts: MarketParts,
  follower = openFollower(contracts.markets.runner!.provider!, deployment),
): (turn: Turn) => Promise<void> {
  if (isOlderSystem(deployment.addresses)) return () => Promise.resolve();
  const { markets } = contracts;
  const follow = follower.follow({ names: ["markets"], events: EVENTS, open: openLoanBook });
  const memories = new Map<string, NonNullable<WatchedMarket["memory"]>>();
  /** By market: when the keeper started its wind-up. The event of that is read only minutes later. */
  const startedAt = new Map<string, bigint>();

  /** The keeper has no deposit, so it collects nothing. The call ends the fees on interest that nobody will pay. */
  const windUp = async (market: WatchedMarket, borrowers: readonly string[], turn: Turn) => {
    const [caller, lastAt] = [callerOf(contracts, parts, turn), startedAt.get(market.id)];
    if (lastAt !== undefined && turn.nowAt < lastAt + HOUR_SEC) return;
    if (!(await isWindUpDue(caller, market, borrowers))) return;
    const account = await (markets.runner as Signer).getAddress();
    const obstacle = await caller.attempt({
      method: markets.getFunction<DueCall["method"]>("collect"),
      args: [market.params, account, account],
      verb: "windUp",
      subject: `market ${market.id}`,
      text: `start the wind-up of market ${market.id}`,
    });
    if (obstacle === undefined && !turn.isDryRun) startedAt.set(market.id, turn.nowAt);
  };

  return async (turn) => {
    const places = deployment.facilities.flatMap((one) =>
      one.markets.map((place) => ({ facility: one.address, place })),
    );
    const book = places.length === 0 ? undefined : await follow(turn.nowAt, () => false);
    for (const { facility, place } of places) {
      const { id, lltv, ...rest } = place;
      const borrowers = [...(book?.loans.get(id)?.keys() ?? [])];
      if (borrowers.length === 0) continue;
      if (!memories.has(id)) memories.set(id, {});
      const market: WatchedMarket = {
        id,
        params: { ...rest, lltv: BigInt(lltv) },
        facility,
        lotIds: () => parts.pledgedTo(facility),
        filingOf: (epoch) => parts.recorder.filingOf(epoch),
        memory: memories.get(id)!,
      };
      const subject = `loans in market ${id}`;
      await turn.isolate(subject, async () => {
        try {
          for (const wait of await keepLoans(callerOf(contracts, parts, turn), market, borrowers)) turn.defer(wait);
        } catch (error) {
          // A report that the node does not give must not stop the other markets.
          if (!(error instanceof MissingHistory)) throw error;
          turn.defer({ subject, cause: { kind: "Refused", code: error.code } });
        }
        if (!book!.collectedIds.has(id)) await windUp(market, borrowers, turn);
      });
    }
  };
}
