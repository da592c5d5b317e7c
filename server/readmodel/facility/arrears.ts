import type { EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { isScheduled } from "../../model/outlook.ts";
import { leftAfter, scheduleOf } from "../../model/schedule.ts";
import { classTermsOf } from "../../model/settings.ts";
import type { ClassTerms } from "../../model/types.ts";
import { min, minus } from "../../protocol/bigints.ts";
import type { Arrears, ArrearsPart } from "../../schemas/facilities.ts";
import { STEP_KINDS } from "../../protocol/deal.ts";
import type { Created } from "./deals.ts";
import { principalOf } from "./income.ts";

// Arrears: the fees, interest and scheduled principal that the last payment date left unpaid. Every page, report and
// paper takes them from here.
//
// What a date leaves unpaid is part of the next date's dues (docs/rules/deal.md §4), so the arrears of two dates are
// never added. A reserve below its target is no debt. Neither is principal that a date would have repaid ahead of its
// schedule: by a turbo step, in early amortisation or enforcement, in an empty facility, or to a sequential class before its last date.

/** The arrears from an event on: a payment date, the redemption of a class, or the facility's close. */
export interface ArrearsChange {
  readonly fromAt: bigint;
  /** The payment date, if the event is one. */
  readonly date?: { readonly index: number; readonly dueAt: bigint };
  readonly parts: readonly ArrearsPart[];
}

const EVENT_NAMES = [
  "ClassScheduled",
  "ClassPrepaid",
  "StepPaid",
  "PaymentMade",
  "ClassRedeemed",
  "FacilityClosed",
] as const;
type Name = (typeof EVENT_NAMES)[number];
type Row = { [Each in Name]: { name: Each; args: EventArgs<"facility", Each>; time: bigint } }[Name];

/** A class's terms, its principal at the start of performing, and what payment dates have repaid of it. */
interface Principal {
  readonly terms: ClassTerms;
  startAssets: bigint;
  repaidAssets: bigint;
  /** The scale of its schedule, if it was prepaid. */
  scaleRay?: bigint;
}

/** All changes of a facility's arrears up to the head, the oldest first. */
export async function arrearsHistory(view: View, { address, settings }: Created): Promise<ArrearsChange[]> {
  const { rows } = await view.db.query<Row>(
    `select e.name, e.args, b.time from events e join blocks b on b.number = e.block
     where e.address = $1 and e.name = any($2) and e.block <= $3 order by e.block, e.log_index`,
    [address, EVENT_NAMES, view.head.number],
  );
  if (!rows.some(({ name, args }) => name === "StepPaid" && args.paidAssets !== args.dueAssets)) return [];
  const raised = await principalOf(view, address);
  const classes = settings.classes.map(({ terms }, classIndex): Principal => {
    return { terms: classTermsOf(terms), startAssets: raised.get(classIndex) ?? 0n, repaidAssets: 0n };
  });
  return changesOf(rows, classes);
}

/** The changes of the arrears that these events make. `classes` has the principal that was raised, and is updated. */
export function changesOf(rows: readonly Row[], classes: Principal[]): ArrearsChange[] {
  const history: ArrearsChange[] = [];
  const steps: EventArgs<"facility", "StepPaid">[] = [];
  for (const { name, args, time: fromAt } of rows) {
    const before = history.at(-1)?.parts ?? [];
    switch (name) {
      case "ClassScheduled":
        classes[Number(args.classIndex)]!.startAssets -= BigInt(args.returnedAssets);
        break;
      case "ClassPrepaid":
        classes[Number(args.classIndex)]!.scaleRay = BigInt(args.scaleRay);
        break;
      case "StepPaid":
        steps.push(args);
        break;
      case "PaymentMade": {
        const date = { index: Number(args.paymentIndex), dueAt: BigInt(args.dueAt) };
        const parts = unpaidOf(steps.splice(0), date.index, classes).map(({ kind, subjectIndex, assets }) => {
          const sinceAt = partOf(before, kind, subjectIndex)?.sinceAt ?? args.dueAt;
          return { kind, subjectIndex, assets: String(assets), sinceAt };
        });
        history.push({ fromAt, date, parts });
        break;
      }
      case "ClassRedeemed": {
        const classIndex = Number(args.classIndex);
        history.push({ fromAt, parts: before.filter((one) => one.kind === "Fee" || one.subjectIndex !== classIndex) });
        break;
      }
      case "FacilityClosed":
        history.push({ fromAt, parts: [] }); // what is left is a loss, and no longer owed
        break;
    }
  }
  return history;
}

/** The arrears after the last change, or after the last one before a time; null if there are none. */
export function arrearsOf(history: readonly ArrearsChange[], untilAt?: bigint): Arrears | null {
  const parts = history.findLast(({ fromAt }) => untilAt === undefined || fromAt < untilAt)?.parts ?? [];
  if (parts.length === 0) return null;
  return {
    totalAssets: String(parts.reduce((sum, { assets }) => sum + BigInt(assets), 0n)),
    sinceAt: String(parts.map(({ sinceAt }) => BigInt(sinceAt)).reduce(min)),
    parts: [...parts],
  };
}

/** The arrears that a payment date left in one of its steps; undefined if it left none there. */
export function arrearsOfStep(
  history: readonly ArrearsChange[],
  paymentIndex: number,
  { kind, subjectIndex }: { kind: StepKind; subjectIndex: number },
): ArrearsPart | undefined {
  return partOf(history.find(({ date }) => date?.index === paymentIndex)?.parts ?? [], OWED[kind], subjectIndex);
}

type StepKind = (typeof STEP_KINDS)[number];
type Kind = ArrearsPart["kind"];

/** The debt that a step pays. The other steps only take what is left. */
const OWED: Partial<Record<StepKind, Kind>> = {
  Fee: "Fee",
  FeeExcess: "Fee",
  Interest: "Interest",
  Principal: "Principal",
};

function partOf<Part extends Pick<ArrearsPart, "kind" | "subjectIndex">>(
  parts: readonly Part[],
  kind: Kind | undefined,
  subjectIndex: number,
): Part | undefined {
  return parts.find((part) => part.kind === kind && part.subjectIndex === subjectIndex);
}

/** The debts that the steps of a date left unpaid, in their order. Adds the principal that they repaid to `classes`. */
function unpaidOf(steps: readonly EventArgs<"facility", "StepPaid">[], paymentIndex: number, classes: Principal[]) {
  const unpaid: { kind: Kind; subjectIndex: number; assets: bigint }[] = [];
  for (const { step, dueAssets, paidAssets } of steps) {
    const [stepKind, subjectIndex] = [STEP_KINDS[Number(step.kind)]!, Number(step.subjectIndex)];
    if (stepKind === "Principal" || stepKind === "Turbo") classes[subjectIndex]!.repaidAssets += BigInt(paidAssets);
    const kind = OWED[stepKind];
    let assets = BigInt(dueAssets) - BigInt(paidAssets);
    if (kind === "Principal") assets = min(assets, behindSchedule(classes[subjectIndex]!, paymentIndex));
    if (kind === undefined || assets === 0n) continue;
    const known = partOf(unpaid, kind, subjectIndex);
    if (known === undefined) unpaid.push({ kind, subjectIndex, assets });
    else known.assets += assets;
  }
  return unpaid;
}

/** The principal of a class beyond what its schedule leaves outstanding after a date. */
function behindSchedule({ terms, startAssets, repaidAssets, scaleRay }: Principal, paymentIndex: number): bigint {
  if (!isScheduled(terms) && paymentIndex < terms.termMonthCount - 1) return 0n;
  return minus(startAssets - repaidAssets, leftAfter(scheduleOf(terms, startAssets, scaleRay), paymentIndex));
}
