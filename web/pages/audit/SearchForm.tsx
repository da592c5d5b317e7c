import { Button, Group, TextInput } from "@mantine/core";
import { useRef, useState, type SyntheticEvent } from "react";
import { useLocation, useSearchParams } from "wouter";
import type { IdentitySearch } from "../../../server/schemas/registry.ts";
import { hrefOf, sharedAnswer } from "../../api/api.tsx";
import { useWords } from "../../language.tsx";
import { proofWords } from "../../parts/fleet/auditProofWords.ts";
import { linkToRecord } from "../../parts/fleet/RecordLink.tsx";
import { boardIn, findOnlyPlace, readLotId, type TypedBoard } from "./anchors.ts";
import { recordsWords } from "./auditRecordsWords.ts";

/** Leads to a lot's service record, or to a GPU's row in it. An address has only the hash of a GPU's name. */
export function SearchForm({ isCompact = false }: { isCompact?: boolean }) {
  const words = useWords(recordsWords);
  const proof = useWords(proofWords);
  const [path, navigate] = useLocation();
  const [link] = useSearchParams();
  const field = useRef<HTMLInputElement>(null);
  const [text, setText] = useState("");
  const [fault, setFault] = useState<Extract<TypedBoard, { fault: string }>["fault"]>();
  const [isSearching, setSearching] = useState(false);
  const find = async (event: SyntheticEvent) => {
    event.preventDefault();
    const [lotId, typed] = [readLotId(text), boardIn(text)];
    setFault(lotId === undefined && "fault" in typed ? typed.fault : undefined);
    if (lotId !== undefined) navigate(linkToRecord(lotId));
    if (lotId !== undefined || "fault" in typed) return;
    setSearching(true);
    const [from, href] = [location.href, hrefOf("/v1/search/identity/:anchor", { params: typed })];
    // If the search fails, the page of registrations asks again and says why.
    const place = await sharedAnswer<IdentitySearch>(href).then(findOnlyPlace, () => undefined);
    setSearching(false);
    if (location.href !== from || field.current?.value !== text) return;
    navigate(place ? linkToRecord(place.lotId, place.anchor) : `/audit/search?anchor=${typed.anchor}`);
  };
  const edit = (next: string) => {
    setText(next);
    // The result below the form is about the name that was there before.
    if (!isCompact && link.has("anchor")) navigate(path);
  };
  const named = isCompact
    ? { "aria-label": words.lotOrGpu, placeholder: words.lotOrGpuShort }
    : { label: words.lotOrGpu, description: words.lotOrGpuHint, classNames: { input: "mono" } };
  return (
    <form role="search" onSubmit={(event) => void find(event)} className={isCompact ? "service-find" : "section card"}>
      <Group align={isCompact ? "flex-start" : "flex-end"} gap="xs" wrap={isCompact ? "nowrap" : "wrap"}>
        <TextInput
          {...named}
          value={text}
          ref={field}
          onChange={(event) => edit(event.currentTarget.value)}
          error={fault && (fault === "digitsLost" ? proof.digitsLost : words.lotOrGpuBad)}
          w={{ base: "100%", sm: isCompact ? 290 : 560 }}
        />
        <Button
          type="submit"
          variant={isCompact ? "default" : "filled"}
          flex="none"
          loading={isSearching}
          disabled={text.trim() === ""}
        >
          {words.find}
        </Button>
      </Group>
      {!isCompact && <small style={{ marginTop: 8 }}>{words.privacy}</small>}
    </form>
  );
}
