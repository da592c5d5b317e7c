import type { LotDetail } from "../../../server/schemas/api.ts";
import { useWords } from "../../language.tsx";
import { isSealedLot } from "../../sealed/SealedNote.tsx";
import { sealedWords } from "../../sealed/sealedWords.ts";
import { proofWords } from "./auditProofWords.ts";

/** Names a lot in a list to choose from. */
export function useLotOption(): (lot: LotDetail) => { value: string; label: string } {
  const { lotOf } = useWords(proofWords);
  const { sealed } = useWords(sealedWords);
  return (lot) => ({
    value: lot.lotId,
    label: `${lotOf(lot.lotId, lot.modelName, String(lot.gpuCount))}${isSealedLot(lot) ? ` · ${sealed}` : ""}`,
  });
}
