import type { Refusal } from "../../../server/protocol/refusal.ts";
import { Section } from "../../components/Section.tsx";
import { useWords } from "../../language.tsx";
import { proofWords } from "../../parts/fleet/auditProofWords.ts";
import { Notice } from "./Notice.tsx";

/** The verdict on a proof that is refused as a whole, without steps. */
export function Refused({ refusal: { code, facts } }: { refusal: Refusal }) {
  const words = useWords(proofWords);
  const fact = (name: string) => String(facts[name]);
  const reasons: Record<string, string> = {
    Proof_NotJson: words.noProofFile,
    Proof_OtherFile: words.noProofFile,
    Proof_Malformed: words.noProofFile,
    Proof_OtherSystem: words.otherSystem,
    Proof_NoReport: words.otherReport,
    Proof_UnknownLot: words.noLot(fact("lotId")),
    Proof_UnknownGpu: words.noGpu(fact("lotId"), fact("deviceIndex"), fact("lastIndex")),
  };
  return (
    <Section title={words.verdict}>
      <Notice tone="bad" title={words.broken}>
        {reasons[code] ?? words.falseAbsence}
      </Notice>
    </Section>
  );
}
