import { useEffect, useRef } from "react";
import { useLocation, useSearchParams } from "wouter";
import { useApiQuery } from "../../api/api.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Answered } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { recordsWords } from "./auditRecordsWords.ts";
import { Duplicates } from "./duplicates/Duplicates.tsx";
import { Found } from "./Found.tsx";
import { ServiceRecord } from "./record/ServiceRecord.tsx";
import { SearchForm } from "./SearchForm.tsx";

/** Where one GPU is registered, and whether any is registered twice. With `?lot=`, that lot's service record. */
export default function SearchPage() {
  const words = useWords(recordsWords);
  const [path] = useLocation();
  const [link] = useSearchParams();
  const [lotId, anchor] = [link.get("lot") || undefined, link.get("anchor")?.toLowerCase() || undefined];
  const search = useApiQuery("/v1/search/identity/:anchor", anchor === undefined ? null : { params: { anchor } });

  // The shell does this only for another path, but here another query is another page too.
  const shown = useRef(link.toString());
  useEffect(() => {
    if (shown.current === link.toString()) return;
    shown.current = link.toString();
    // The form keeps the focus if it stays, and a GPU's row takes it.
    if (document.activeElement !== document.body) return;
    scrollTo(0, 0);
    document.getElementById("content")?.focus({ preventScroll: true });
  }, [link]);

  if (lotId !== undefined)
    return <ServiceRecord key={`${lotId} ${anchor ?? ""}`} lotId={lotId} anchor={anchor} search={search} />;
  return (
    <>
      <PageHead title={words.search} lead={words.searchLead} />
      <SearchForm />
      {anchor !== undefined && <Answered of={search}>{(data) => <Found search={data} />}</Answered>}
      <Duplicates isAsked={path === "/audit/duplicates"} />
    </>
  );
}
