import { useWords } from "../../language.tsx";
import { proofWords } from "../../parts/fleet/auditProofWords.ts";
import { Notice } from "./Notice.tsx";

/** Takes the place of a verdict if the wallet's node lacks the history for one. */
export function NoHistory() {
  const words = useWords(proofWords);
  return (
    <Notice tone="warn" title={words.noHistory}>
      {words.noHistoryHint}
    </Notice>
  );
}
