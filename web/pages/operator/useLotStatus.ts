import { useQuery } from "@tanstack/react-query";
import type { LotDetail } from "../../../server/schemas/api.ts";
import { LOT_STATUS_WORDS, lotStatus } from "../../../server/wording/lotStatus.ts";
import { fetchAnswer, useApiQuery } from "../../api/api.tsx";
import { countText } from "../../format.ts";
import { inBoth, useLanguage, useWords } from "../../language.tsx";

const statusWords = inBoth({
  en: { ...LOT_STATUS_WORDS, attested: (evidenceClass: string) => `attested (level ${evidenceClass} of 4)` },
  ja: {
    registered: "登録済み",
    retired: "除却",
    frozen: "凍結",
    notAttested: "未証明",
    attested: (evidenceClass: string) => `証明済み（レベル${evidenceClass}/4）`,
    reporting: (some: string, all: string) => `${all}基中${some}基が報告中`,
    ReportsFull: "レポートに空きがなく未計測",
    TooManyGpus: "GPUが多すぎるため計測不可",
    leased: "リース中",
    pledged: "担保提供中",
    separator: "、",
  },
});

/** Says in a line how far a lot is. Undefined until the newest report is read. */
export function useLotStatus(lot: LotDetail): string | undefined {
  const words = useWords(statusWords);
  const { language } = useLanguage();
  const epoch = useApiQuery("/v1/summary").data?.lastEpoch;
  const asked = { params: { lotId: lot.lotId }, query: { from: epoch ?? "", to: epoch ?? "" } };
  const { data } = useQuery({
    queryKey: ["newest meter", lot.lotId, asked],
    queryFn: () => fetchAnswer("/v1/lots/:lotId/meters", asked),
    enabled: typeof epoch === "string",
    // The hour before stays while the next one is read, so that the line does not flicker.
    placeholderData: (before, query) => (query?.queryKey[1] === lot.lotId ? before : undefined),
  });
  if (data === undefined && epoch !== null) return undefined;
  const count = data?.items.find(({ state }) => state !== "Skipped")?.meter.reportingCount ?? 0;
  return lotStatus(lot, count, words, (value) => countText(value, language));
}
