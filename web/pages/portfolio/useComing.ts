import { useQueries } from "@tanstack/react-query";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Position } from "../../../server/schemas/money.ts";
import type { Answers } from "../../api/answers.ts";
import { API_KEY, hrefOf, sharedAnswer } from "../../api/api.tsx";
import { equityPayments, ownPayments, ownShares, scheduledPayments, type Payment } from "./figures.ts";
import { listTranches, type Books } from "./holdings.ts";

interface Held extends Position {
  of: Facility;
}

type Note = "arrears" | "failed" | "equity" | "unscheduled" | "raising";

export interface Coming {
  readonly isLoading: boolean;
  readonly payments: Payment[];
  /** The tranches that bring these payments. */
  readonly payers: Position[];
  /** What makes the payments uncertain or incomplete, with the tranches concerned. */
  readonly notes: ReadonlyMap<Note, Position[]>;
}

const isEquity = ({ of, classIndex }: Held) => of.classes[classIndex]!.kind === "Residual";

function paymentsQuery(held: Held) {
  const asked = { params: { address: held.facility } };
  const path = isEquity(held) ? "/v1/facilities/:address/outcomes" : "/v1/facilities/:address/calendar";
  return {
    queryKey: [API_KEY, hrefOf(path, asked), held.classIndex],
    retry: false,
    async queryFn() {
      const answer = await sharedAnswer<Answers[typeof path]>(hrefOf(path, asked));
      return "items" in answer ? scheduledPayments(answer.items, held.classIndex) : equityPayments(answer.outcomes);
    },
  };
}

/** The payments that the account's tranches in one token are still to bring. */
export function useComing(books: Books): Coming {
  const tranches = listTranches(books).filter(({ position }) => ownShares(position) > 0n);
  const unread = tranches.filter(({ facility }) => facility === undefined).map(({ position }) => position);
  const held = tranches.flatMap(({ position, facility: of }) =>
    of === undefined || of.state === "Closed" || of.state === "Refunding" ? [] : [{ ...position, of }],
  );
  // A raise may fail, so nothing is expected from it. In enforcement the schedule no longer says what will be paid.
  const inState = (state: Facility["state"]) => held.filter(({ of }) => of.state === state);
  const paying = held.filter(({ of }) => of.state !== "Raising" && of.state !== "Enforcement");
  const answers = useQueries({ queries: paying.map(paymentsQuery) });
  const payers = paying.filter((_, place) => answers[place]!.data?.length);
  const notes: [Note, Position[]][] = [
    ["arrears", payers.filter(({ of }) => of.arrears !== null)],
    ["failed", [...unread, ...paying.filter((_, place) => answers[place]!.isLoadingError)]],
    ["equity", payers.filter(isEquity)],
    ["unscheduled", [...inState("Enforcement"), ...paying.filter((_, place) => answers[place]!.data?.length === 0)]],
    ["raising", inState("Raising")],
  ];
  return {
    isLoading: answers.some(({ isPending }) => isPending),
    payments: ownPayments(
      paying.map((one, place) => ({
        payments: answers[place]!.data ?? [],
        shares: ownShares(one),
        totalShares: BigInt(one.of.classes[one.classIndex]!.totalShares),
      })),
    ),
    payers,
    notes: new Map(notes.filter(([, some]) => some.length > 0)),
  };
}
