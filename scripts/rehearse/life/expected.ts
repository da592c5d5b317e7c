import { BONDS } from "../../../server/deploy/parameters.ts";
import { assetsOf } from "../../../server/model/dealFigures.ts";
import { drawsOf } from "../../../server/model/dealFile.ts";
import { facilityTermsOf } from "../../../server/model/dealTerms.ts";
import { close, redemptionPrice } from "../../../server/model/enforcement.ts";
import * as facilities from "../../../server/model/facility.ts";
import * as leases from "../../../server/model/lease.ts";
import { distribute, moveTrap } from "../../../server/model/payment.ts";
import { claim } from "../../../server/model/shares.ts";
import { standstill } from "../../../server/model/standstill.ts";
import type { LeaseTerms } from "../../../server/model/types.ts";
import { payOff } from "../../../server/model/workout.ts";
import { TRIGGERS } from "../../../server/protocol/deal.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { BPS, DAY_SEC } from "../../../server/protocol/units.ts";
import { openLoan } from "./expectedLoan.ts";
import { openSale } from "./expectedSale.ts";
import type { Happening } from "./happening.ts";
import { HOLDERS } from "./opening.ts";
import { DEAL, START_AT, type Plot } from "./plot.ts";
import type { SafeParty } from "./stage.ts";

// Runs the deal file through the independent model. The chain supplies only when things happened, and how much the
// lessee chose to send. Invoices, late fees, payments and the price of the payoff are the model's.

export interface Expected {
  /** What each party has gained or lost in the end. */
  readonly netAssets: Record<SafeParty | "keeper" | "market", bigint>;
  /** The deposit and escrow of a lease that still runs. */
  readonly leaseAssets: bigint;
  /** The cash of a facility that still runs, and what its holders have not claimed or rounding has left. */
  readonly facilityAssets: bigint;
  /** The performance deposit of a lot that is still pledged. */
  readonly bondAssets: bigint;
  readonly dateCount: number;
}

export function expectedOf(happenings: readonly Happening[], { failMonth }: Plot): Expected {
  const facility = facilities.openFacility(facilityTermsOf(DEAL, ["agent", "SPV"]));
  const lease = leases.openLease(leaseTerms(), "facility");
  const netAssets = {
    investor: 0n,
    lessee: -lease.depositAssets,
    SPV: 0n,
    staff: 0n,
    agent: 0n,
    buyer: 0n,
    lender: 0n,
    saver: 0n,
    keeper: 0n,
    market: 0n,
  };
  /** The lease has no credits, so its invoices do not depend on the meters. */
  const meter = emptyMeter(BigInt(DEAL.lots[0]!.gpuCount));

  /** Books the rent that a step brings the facility. Punctual rent belongs to the end of its month. */
  const collecting = ({ at, args }: Happening, step: (period: number) => unknown) => {
    const [period, rentAssets] = [Number(args["periodIndex"]), () => lease.rentAssets.get("facility") ?? 0n];
    const [beforeAssets, endAt] = [rentAssets(), leases.periodEndAt(lease, period)];
    step(period);
    const isPunctual = at <= (lease.receivables[period]?.dueAt ?? at) && at < endAt + leases.RENT_WAIT_SEC;
    facilities.collect(facility, rentAssets() - beforeAssets, isPunctual ? endAt : at);
  };
  const setLtvBreach = ({ at, args }: Happening, openedAt: bigint) => {
    if (TRIGGERS[Number(args["trigger"])] !== "Ltv") return;
    facility.breaches.ltvAt = openedAt;
    moveTrap(facility, at);
  };
  const loan = openLoan(facility.classes[0]!.shares, netAssets);
  const moves: Record<string, (happening: Happening) => unknown> = {
    ...loan.moves,
    ...openSale(facility, netAssets),
    FundingStarted({ at }) {
      for (const [index, holder] of HOLDERS.entries()) {
        const { targetAssets } = facility.terms.classes[index]!;
        facilities.subscribe(facility, index, holder, targetAssets);
        netAssets[holder] -= targetAssets;
      }
      facilities.startFunding(facility, at);
      const drawnAssets = drawsOf(DEAL)[0]!;
      facilities.draw(facility, "1", assetsOf(DEAL.lots[0]!.cost), drawnAssets);
      netAssets.SPV += drawnAssets;
    },
    PerformingStarted: ({ at }) => facilities.startPerforming(facility, at),
    Invoiced: (one) => collecting(one, () => leases.settle(lease, one.at, meter, meter)),
    Paid(one) {
      netAssets.lessee -= one.args["assets"]!;
      collecting(one, (period) => leases.pay(lease, one.at, period, one.args["assets"]!));
    },
    PaidFromEscrow: (one) => collecting(one, (period) => leases.payFromEscrow(lease, one.at, period)),
    Defaulted: (one) =>
      collecting(one, (period) => {
        if (!leases.declareDefault(lease, one.at, period)) throw new Error("the model does not allow the default");
      }),
    CoverTested: ({ at }) => distribute(facility, at),
    BreachOpened: (one) => setLtvBreach(one, one.at),
    BreachCured: (one) => setLtvBreach(one, 0n),
    StandstillSet: ({ at, args }) => standstill(facility, at, args["untilAt"]! - at),
    PaidOff({ at }) {
      const priceAssets = redemptionPrice(facility, at, 0n, 0n, undefined, true);
      if (!payOff(facility, at, priceAssets)) throw new Error("the model does not allow the payoff");
      netAssets.SPV -= priceAssets;
      lease.payee = "SPV";
    },
    FacilityClosed: ({ at }) => close(facility, at),
  };
  for (const happening of happenings) moves[happening.name]?.(happening);

  const endAt = happenings.at(-1)!.at;
  const isClosed = facility.state === "Closed";
  if (failMonth === undefined) {
    if (!isClosed) throw new Error(`the facility is not closed: its state is ${facility.state}`);
    if (leases.isOwing(lease, endAt)) throw new Error("the lessee still owes rent");
  }
  const bondAssets = isClosed ? 0n : (assetsOf(DEAL.lots[0]!.cost) * BONDS.lotBondBps) / BPS;
  netAssets.SPV -= bondAssets;
  netAssets.lessee += leases.refund(lease, endAt) ?? 0n;
  netAssets.SPV += facilities.withdraw(facility, "SPV") + (lease.rentAssets.get("SPV") ?? 0n);
  netAssets.agent += facilities.withdraw(facility, "agent");
  let facilityAssets = facilities.cashAssets(facility) - loan.claimedAssets();
  for (const [index, holder] of HOLDERS.entries()) {
    const { shares, unclaimedAssets } = facility.classes[index]!;
    const assets = claim(shares, holder);
    netAssets[holder] += assets;
    facilityAssets += unclaimedAssets - assets;
  }
  const leaseAssets = lease.depositAssets + lease.escrowAssets;
  return { netAssets, leaseAssets, facilityAssets, bondAssets, dateCount: facility.nextIndex };
}

function leaseTerms(): LeaseTerms {
  const { months, rent, dueDays, cureDays, lateFeeBps, deposit } = DEAL.leases[0]!;
  return {
    dollarAssets: assetsOf("1"),
    pricing: "TakeOrPay",
    startAt: BigInt(START_AT),
    periodCount: months,
    baseRentAssets: assetsOf(rent!),
    gpuHourRateAssets: 0n,
    index: { participationBps: 0n, floorAssets: 0n, capAssets: 0n },
    efficiency: { metric: "None", target: 0n, kWhRateAssets: 0n, sharedBps: 0n, maxBps: 0n },
    payment: {
      dueSec: BigInt(dueDays) * DAY_SEC,
      cureSec: BigInt(cureDays) * DAY_SEC,
      lateFeeBps: BigInt(lateFeeBps),
      depositAssets: assetsOf(deposit),
      prepaidMonthCount: 0,
    },
    exit: {
      minPeriodCount: months,
      noticeSec: 0n,
      terminationFeeAssets: 0n,
      purchaseAssets: 0n,
      renewalPeriodCount: 0,
      renewalRentBps: 0n,
    },
    relatedParty: false,
    sla: [],
  };
}
