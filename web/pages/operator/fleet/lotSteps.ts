import type { Facility } from "../../../../server/schemas/api.ts";
import type { FleetLot } from "../../../../server/schemas/fleet.ts";
import { agentsOf, wayOf } from "../way/steps.ts";

// A lot's five steps and its next action. They follow from facts, and are stored nowhere.

export const LOT_STEPS = ["registered", "attested", "reporting", "leased", "financed"] as const;
export type LotStep = (typeof LOT_STEPS)[number];
/** `next`: the first step that is open. `fault`: it was met, and no longer is, or it cannot be met. */
export type LotStepState = "met" | "next" | "later" | "fault";

export interface NextAction {
  readonly name: "setUp" | "seeSetUp" | "agents" | "lease" | "finance" | "raise" | "payment" | "invoice" | "seeLease";
  readonly href: string;
  /** The operator need not wait for anybody. */
  readonly isOwnTurn: boolean;
}

type Lot = Pick<
  FleetLot,
  | "lotId"
  | "stage"
  | "gpuCount"
  | "hostCount"
  | "reportingCount"
  | "availabilityBps"
  | "evidenceClass"
  | "isFrozen"
  | "leaseId"
  | "lease"
  | "lienHolder"
  | "noRoom"
>;
export type Lender = Pick<Facility, "address" | "state" | "listedLotIds">;

/** The facility that holds a lot, or else one that is raising money for it. */
export function lenderOf<F extends Lender>(lot: Lot, facilities: readonly F[]): F | undefined {
  if (lot.lienHolder !== null) return facilities.find(({ address }) => address === lot.lienHolder);
  const isOpen = ({ state }: Lender) => state === "Raising" || state === "Funding";
  return facilities.find((one) => isOpen(one) && one.listedLotIds.includes(lot.lotId));
}

export function lotStepsOf(lot: Lot): Record<LotStep, LotStepState> {
  const { stage, lease, reportingCount } = lot;
  const isRunning = stage === "Running";
  const hasReported = reportingCount > 0 || (lot.availabilityBps ?? 0) > 0;
  const stateOf = (isMet: boolean, isFault = false): LotStepState => (isFault ? "fault" : isMet ? "met" : "later");
  const isReporting = isRunning && reportingCount === lot.gpuCount;
  const isSilent = isRunning && !isReporting && (hasReported || lot.lienHolder !== null);
  const steps = {
    registered: stateOf(lot.hostCount > 0 || stage === "Planned" || hasReported),
    attested: stateOf(lot.evidenceClass > 0, lot.isFrozen || (isRunning && lot.evidenceClass === 0)),
    reporting: stateOf(isReporting, isSilent || (stage === "Starting" && lot.noRoom !== undefined)),
    leased: stateOf(lease !== null, lease?.isInDefault),
    financed: stateOf(lot.lienHolder !== null),
  };
  const open = LOT_STEPS.find((step) => steps[step] !== "met");
  // Nobody can take a step for hardware that is not delivered.
  const isAtHand = stage !== "Planned" && stage !== "Retired";
  return open !== undefined && isAtHand && steps[open] === "later" ? { ...steps, [open]: "next" } : steps;
}

/** The action of the first step that is not met; a financed lot leads to its money. Undefined for a retired lot. */
export function nextActionOf(lot: Lot, lender: Lender | undefined, isOwn: boolean): NextAction | undefined {
  if (lot.stage === "Retired") return undefined;
  const { lotId, leaseId } = lot;
  const see = (name: NextAction["name"], href: string) => ({ name, href, isOwnTurn: false });
  const [setUp, leasePage] = [see("seeSetUp", wayOf(lotId)), `/operator/leases?lease=${leaseId}`];
  const own = (name: NextAction["name"], href: string) => ({ name, href, isOwnTurn: true });
  const financing = `/operator/financing?lot=${lotId}`;
  const raise = lot.lienHolder === null && lender !== undefined && see("raise", `/facilities/${lender.address}`);
  const steps = lotStepsOf(lot);
  switch (lot.stage === "Planned" ? "planned" : LOT_STEPS.find((step) => steps[step] !== "met")) {
    case "planned":
      return raise || setUp;
    case "registered":
      return isOwn ? own("setUp", wayOf(lotId)) : setUp;
    case "attested":
      return setUp;
    case "reporting":
      if (!isOwn || lot.noRoom !== undefined) return setUp;
      return steps.reporting === "fault" ? own("agents", agentsOf(lotId)) : own("setUp", wayOf(lotId));
    case "leased":
      if (leaseId !== null) return see("seeLease", leasePage);
      return isOwn ? own("lease", `/operator/leases?lot=${lotId}`) : setUp;
    case "financed":
      return raise || (isOwn ? own("finance", financing) : see("seeLease", leasePage));
    case undefined:
      if (lot.lease?.pricing !== "TakeOrPay" || lender === undefined) return see("invoice", leasePage);
      return see("payment", isOwn ? financing : `/facilities/${lender.address}`);
  }
}
