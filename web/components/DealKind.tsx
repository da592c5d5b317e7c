import type { Facility } from "../../server/schemas/api.ts";
import { useWords } from "../language.tsx";
import { dealWords } from "../words/deal.ts";

/** A sentence that says whether a facility is a loan or a purchase, and what its state alone does not tell. */
export function DealKind({ facility }: { facility: Facility }) {
  const words = useWords(dealWords);
  const { ownership, isOlder, hasWorkout } = facility;
  const marks = [
    facility.unwoundAt && words.mark.unwound,
    facility.unwindableAt && words.mark.unwindable,
    facility.paidOffAt && words.mark.paidOff,
    facility.standstill?.untilAt && words.mark.standstill,
    facility.lowDscr && words.mark.lowDscr,
    !hasWorkout && (isOlder ? words.mark.older : words.mark.noWorkout),
  ].filter((mark) => typeof mark === "string");
  return (
    <>
      <span className={ownership === null ? "warn" : ""}>{words.ownership[ownership ?? "undeclared"]}</span>
      {marks.length > 0 && <span className="warn"> {marks.join(" · ")}</span>}
    </>
  );
}
