import { Badge, Tooltip } from "@mantine/core";
import type { Facility } from "../../server/schemas/api.ts";
import { useWords } from "../language.tsx";
import { arrearsWords } from "../words/arrears.ts";
import { dealWords } from "../words/deal.ts";

type FacilityState = Facility["state"];

const STATE_COLORS: Record<FacilityState, string> = {
  Raising: "blue",
  Funding: "blue",
  Performing: "green",
  CashTrap: "yellow",
  EarlyAmortisation: "red",
  Enforcement: "red",
  Closed: "gray",
  Refunding: "gray",
};

/** The state of a facility, with an explanation. One that is unwound or in arrears says that first, and never looks healthy. */
export function StateBadge({
  state,
  isInArrears = false,
  isUnwound = false,
}: {
  state: FacilityState;
  isInArrears?: boolean;
  isUnwound?: boolean;
}) {
  const words = useWords(dealWords);
  const { title, hint } = useWords(arrearsWords);
  const name = words.state[state];
  const shown = isUnwound
    ? { color: "red", hint: words.mark.unwound, text: words.unwound }
    : isInArrears
      ? { color: "red", hint, text: state === "Performing" ? title : `${title} · ${name}` }
      : { color: STATE_COLORS[state], hint: words.stateHint[state], text: name };
  return (
    <Tooltip label={shown.hint} multiline maw={320}>
      <Badge color={shown.color} className="badge" tabIndex={0}>
        {shown.text}
      </Badge>
    </Tooltip>
  );
}

/** An evidence class with its meaning, from 0 (self-reported) to 4 (audited on site). */
export function EvidenceText({ evidenceClass }: { evidenceClass: number | null }) {
  const words = useWords(dealWords);
  if (evidenceClass === null) return <>—</>;
  const meaning = words.evidence[`c${evidenceClass}` as keyof typeof words.evidence];
  return <span style={{ whiteSpace: "normal" }}>{words.evidenceOf(evidenceClass, meaning)}</span>;
}
