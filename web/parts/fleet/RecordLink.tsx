import { Link } from "wouter";
import { inBoth, useWords } from "../../language.tsx";

/** The name of a lot's service record, as links and its page give it. */
export const recordNames = inBoth({
  en: { record: "Service record", ofLot: (lotId: string) => `Service record of lot ${lotId}` },
  ja: { record: "稼働履歴", ofLot: (lotId: string) => `ロット${lotId}の稼働履歴` },
});

/** The address of a lot's service record. With an identity anchor, that GPU's row is open. */
export function linkToRecord(lotId: string, anchor?: string): string {
  return `/audit/search?lot=${lotId}${anchor === undefined ? "" : `&anchor=${anchor}`}`;
}

/** The link from a lot's row in a table to its service record. */
export function RecordLink({ lotId }: { lotId: string }) {
  const words = useWords(recordNames);
  return (
    <Link className="link" href={linkToRecord(lotId)} aria-label={words.ofLot(lotId)}>
      {words.record}
    </Link>
  );
}
