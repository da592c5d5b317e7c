import { sum } from "../../protocol/bigints.ts";
import { STEP_KINDS } from "../../protocol/deal.ts";
import { sumReceipts, type Facility } from "../facility.ts";
import {
  amountOf,
  replay,
  type ComparedFigure,
  type FacilityEvent,
  type MoneyRules,
  type Replay,
  type ReplayedDate,
} from "../replay.ts";
import { accrue, type ShareBook } from "../shares.ts";
import type { PaidSteps } from "../steps.ts";

// Replays a facility, and keeps of each payment date where its money came from and what it credited to one share.

/** What a payment date credited to the shares of one class. */
export interface ShareCredit {
  readonly classIndex: number;
  readonly shareCount: bigint;
  readonly credited: ComparedFigure;
  /** In 10⁻²⁷ of a token for a whole share. */
  readonly perShare: ComparedFigure;
  /** All figures beside the recomputed ones. It is empty if some of the class token's events are missing. */
  readonly figures: readonly ComparedFigure[];
}

export interface Payout {
  readonly date: ReplayedDate;
  /** Whether the events of all its steps are there. Without them, the date's differences mean nothing. */
  readonly isWhole: boolean;
  /** The rent of the date by the facility's own books. */
  readonly rentAssets: bigint;
  /** What the principal account paid, without what a shrinking reserve gave it. */
  readonly accountAssets: bigint;
  /** The reserve and the trapped cash before the date. */
  readonly reserveAssets: bigint;
  readonly trappedAssets: bigint;
  /** The part of the Residual step that went to operators. */
  readonly recourse: ComparedFigure;
  readonly shares: readonly ShareCredit[];
}

export interface Payouts extends Replay {
  readonly payouts: readonly Payout[];
}

/** The books just before the model pays a date. */
function booksOf({ reserveAssets, trappedAssets, recourses, classes }: Facility) {
  return {
    reserveAssets,
    trappedAssets,
    recourseAssets: sum(recourses.map(({ assets }) => assets)),
    classes: classes.map(({ shares, interestPaidAssets, principalPaidAssets }) => ({
      shares: { ...shares },
      interestPaidAssets,
      principalPaidAssets,
    })),
  };
}

type Books = ReturnType<typeof booksOf>;

export function replayPayouts(events: readonly FacilityEvent[], rules: MoneyRules): Payouts {
  const runs: { before: Books; after: Books; rentAssets: bigint; accountAssets: bigint }[] = [];
  const noted =
    <Run extends PaidSteps & { readonly rentAssets?: bigint }>(pay: (facility: Facility, nowAt: bigint) => Run) =>
    (facility: Facility, nowAt: bigint): Run => {
      const [before, heldAssets] = [booksOf(facility), sumReceipts(facility.receipts, "rent")];
      const run = pay(facility, nowAt);
      const [rentAssets, accountAssets] = [run.rentAssets ?? heldAssets, sum(run.accountAssets ?? [])];
      runs.push({ before, after: booksOf(facility), rentAssets, accountAssets });
      return run;
    };
  /** For each date: the model's run, and the chain's events since the date before. */
  const spans: { run: (typeof runs)[number]; events: FacilityEvent[] }[] = [];
  let open: FacilityEvent[] = [];
  const onEvent = (event: FacilityEvent) => {
    open.push(event);
    if (event.name !== "PaymentMade") return;
    spans.push({ run: runs.at(-1)!, events: open });
    open = [];
  };
  const played = replay(events, onEvent, {
    ...rules,
    distribute: noted(rules.distribute),
    payLast: noted(rules.payLast),
  });

  const payouts = played.dates.map((date, place): Payout => {
    const { run, events: since } = spans[place]!;
    const { before, after, rentAssets } = run;
    // Each step's event precedes what the step credits. Earlier credits are of a redemption, or of undrawn money.
    const own = since.slice(since.findIndex(({ name }) => name === "StepPaid"));
    const total = (among: readonly FacilityEvent[], wanted: string) =>
      sum(among.filter(({ name }) => name === wanted).map((event) => amountOf(event, "assets")));
    const recourseAssets = before.recourseAssets - after.recourseAssets;
    const recourse = { name: "paidAssets", modelled: recourseAssets, onChain: total(own, "OperatorPaid") };
    const shares = played.tokens.flatMap((token, classIndex) => {
      const accrued = own.filter(({ name, address }) => name === "Accrued" && address === token);
      return creditOf(classIndex, run, accrued, creditCountOf(date, classIndex, recourseAssets)) ?? [];
    });
    return {
      date,
      isWhole: hasAllSteps(own.filter(({ name }) => name === "StepPaid")),
      rentAssets,
      accountAssets: run.accountAssets - total(since, "ReserveFreed"),
      reserveAssets: before.reserveAssets,
      trappedAssets: before.trappedAssets,
      recourse,
      shares,
    };
  });
  return { ...played, payouts };
}

/** Whether the payments of a date, or its credits to the shares, differ from the recomputed ones. */
export function isDiffering({ date, isWhole, recourse, shares }: Payout): boolean {
  const figures = [recourse, ...shares.flatMap((credit) => credit.figures)];
  return isWhole && (date.differenceCount > 0 || figures.some(({ modelled, onChain }) => modelled !== onChain));
}

/** Steps are numbered from 0, and each waterfall ends with the Residual step. */
function hasAllSteps(steps: readonly FacilityEvent[]): boolean {
  const last = steps.at(-1)?.args["step"] as { kind: string } | undefined;
  return (
    STEP_KINDS[Number(last?.kind)] === "Residual" &&
    steps.every((event, place) => amountOf(event, "stepIndex") === BigInt(place))
  );
}

/** The steps that paid the holders of a class, both on the chain and in the model. Each has its own `Accrued`. */
function creditCountOf({ steps }: ReplayedDate, classIndex: number, recourseAssets: bigint): number {
  return steps.filter(({ step: { kind, subjectIndex }, paid }) => {
    const leastAssets = kind === "Residual" ? recourseAssets : 0n;
    const isOwn = subjectIndex === classIndex && ["Interest", "Principal", "Turbo", "Residual"].includes(kind);
    return isOwn && paid.onChain > leastAssets && paid.modelled > leastAssets;
  }).length;
}

/** Undefined if the date credited nothing to the class. */
function creditOf(
  classIndex: number,
  books: Record<"before" | "after", Books>,
  accrued: readonly FacilityEvent[],
  leastCount: number,
): ShareCredit | undefined {
  const [before, after] = [books.before.classes[classIndex]!, books.after.classes[classIndex]!];
  const rayOf = ({ interestRay, principalRay }: ShareBook) =>
    interestRay + principalRay - before.shares.interestRay - before.shares.principalRay;
  const [interest, principal] = (["interest", "principal"] as const).map((part) => ({
    name: `${part}Assets`,
    modelled: after[`${part}PaidAssets`] - before[`${part}PaidAssets`],
    onChain: sum(accrued.map((event) => amountOf(event, `${part}Assets`))),
  })) as [ComparedFigure, ComparedFigure];
  const credited = {
    name: "creditedAssets",
    modelled: interest.modelled + principal.modelled,
    onChain: interest.onChain + principal.onChain,
  };
  if (credited.modelled === 0n && credited.onChain === 0n) return undefined;
  // The token's figures must also follow from each single credit.
  const book = { ...before.shares };
  const single = accrued.map((event): ComparedFigure => {
    accrue(book, amountOf(event, "interestAssets"), amountOf(event, "principalAssets"));
    const [interestRay, principalRay] = [
      amountOf(event, "interestPerShareRay"),
      amountOf(event, "principalPerShareRay"),
    ];
    return { name: "perShareRay", modelled: rayOf(book), onChain: rayOf({ ...book, interestRay, principalRay }) };
  });
  const perShare = { name: "perShareRay", modelled: rayOf(after.shares), onChain: single.at(-1)?.onChain ?? 0n };
  const figures = accrued.length < leastCount ? [] : [perShare, credited, interest, principal, ...single];
  return { classIndex, shareCount: before.shares.supply, credited, perShare, figures };
}
