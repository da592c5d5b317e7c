import type { LotDetail } from "../../../server/schemas/api.ts";
import { useApiQuery } from "../../api/api.tsx";

/** The live lot that a page's address names. A page's list may lack it, because anyone can register thousands. */
export function useAskedLot(lotId: string | null): LotDetail | undefined {
  const lot = useApiQuery(
    "/v1/lots/:lotId",
    lotId !== null && /^\d{1,18}$/.test(lotId) ? { params: { lotId } } : null,
  ).data;
  return lot?.lotId === lotId && !lot.isRetired ? lot : undefined;
}
