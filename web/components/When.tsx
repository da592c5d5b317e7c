import { isFarTime } from "../../server/protocol/calendar.ts";
import { deadlineText, timeText } from "../format.ts";
import { useLanguage } from "../language.tsx";

interface WhenProps {
  /** Unix seconds; null is shown as a dash. */
  at: bigint | number | string | null;
  isDateOnly?: boolean;
  /** For a time that a person acts on, such as a deadline: shows it in the visitor's zone, with UTC beside it. */
  isLocal?: boolean;
}

/** A time. Records and the rules' hours and days are in UTC. */
export function When({ at, isDateOnly = false, isLocal = false }: WhenProps) {
  const { language } = useLanguage();
  if (at === null) return <span>—</span>;
  const text = isLocal ? deadlineText(at, language) : timeText(at, language, isDateOnly);
  if (isFarTime(at)) return <span>{text}</span>;
  // A line may break only before the brackets.
  const [first, inUtc] = text.split(/ (?=\()/);
  return (
    <time dateTime={new Date(Number(at) * 1000).toISOString()} className="figures">
      <span style={{ whiteSpace: "nowrap" }}>{first}</span>
      {inUtc !== undefined && " "}
      {inUtc !== undefined && <span style={{ whiteSpace: "nowrap" }}>{inUtc}</span>}
    </time>
  );
}
