import { repayableLoans } from "../../../server/actions/shares/claimAll.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Position } from "../../../server/schemas/money.ts";
import { findDepositAlarm, type Defaults, type DepositAlarm } from "../../parts/loans/trouble.ts";
import { ownShares, type Loan } from "./figures.ts";
import { findMarket, listClaims, listLentFacilities, listTranches, type Books } from "./holdings.ts";

// What in a portfolio needs its owner's attention.

export type Task =
  | { readonly kind: "held" | "sweep" | "windUp"; readonly loan: Loan }
  | { readonly kind: "alarm"; readonly loan: Loan; readonly alarm: DepositAlarm }
  | { readonly kind: "trouble" | "refund"; readonly facility: Facility }
  | { readonly kind: "frozen" | "price"; readonly position: Position }
  | { readonly kind: "unchecked" | "claim" };

const WORST_FIRST = ["alarm", "trouble", "windUp", "frozen", "unchecked", "price", "held", "refund", "sweep", "claim"];

/** Whether a facility is behind with its payments, or is being wound down. */
export function isTroubled({ state, arrears, unwoundAt }: Facility): boolean {
  const isWoundDown = state === "EarlyAmortisation" || state === "Enforcement" || unwoundAt !== null;
  return state !== "Closed" && (arrears !== null || isWoundDown);
}

/** The tasks of a portfolio, the worst first. */
export function listTasks(books: Books, defaults: Defaults): Task[] {
  const { loans, facilityLoans = [] } = books.portfolio;
  const held = listTranches(books).filter(({ position }) => ownShares(position) > 0n);
  const stakes = new Set([
    ...held.map(({ position }) => position.facility),
    ...facilityLoans.map(({ facility }) => facility),
    ...listLentFacilities(books).map(({ address }) => address),
  ]);
  const facilities = books.facilities.filter(({ address }) => stakes.has(address));
  const lent = loans
    .filter(({ supplyAssets }) => supplyAssets !== "0")
    .map((loan) => {
      const market = findMarket(books, loan);
      return { loan, market, facility: facilities.find(({ address }) => address === market?.facility) };
    });
  const isUnchecked = [...held, ...lent.filter(({ market }) => market?.facility !== null)].some(
    ({ facility }) => facility === undefined,
  );
  const tasks: (Task | false)[] = [
    ...loans.map((loan): Task | false => loan.heldAssets !== "0" && { kind: "held", loan }),
    ...repayableLoans(loans).map((loan): Task => ({ kind: "sweep", loan })),
    ...lent.map(({ loan, facility }): Task | false => {
      if (loan.isWindingUp) return { kind: "windUp", loan };
      const alarm = facility && findDepositAlarm(facility, defaults);
      // Arrears have the facility's own task.
      return alarm !== undefined && alarm !== "arrears" && { kind: "alarm", loan, alarm };
    }),
    ...facilities.map((facility): Task | false =>
      facility.state === "Refunding"
        ? { kind: "refund", facility }
        : isTroubled(facility) && { kind: "trouble", facility },
    ),
    ...held.flatMap(({ position, facility }): (Task | false)[] => {
      const { frozenShares, valueState } = position;
      const isPriced = valueState === "Usable" || valueState === "Escrow" || facility?.state === "Closed";
      return [frozenShares !== "0" && { kind: "frozen", position }, !isPriced && { kind: "price", position }];
    }),
    isUnchecked && { kind: "unchecked" },
    listClaims(books).length > 0 && { kind: "claim" },
  ];
  const rank = (task: Task) => WORST_FIRST.indexOf(task.kind);
  return tasks.filter((task) => task !== false).sort((one, other) => rank(one) - rank(other));
}
