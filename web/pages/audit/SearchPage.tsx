import { Button, Group, TextInput } from "@mantine/core";
import { useState, type SyntheticEvent } from "react";
import { useLocation } from "wouter";
import { useAnswer } from "../../api/api.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Answered } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { proofWords } from "../../parts/fleet/auditProofWords.ts";
import { recordsWords } from "./auditRecordsWords.ts";
import { boardIn, type TypedBoard } from "./anchors.ts";
import { Duplicates } from "./duplicates/Duplicates.tsx";
import { Found } from "./Found.tsx";

/** Where one GPU is registered, and whether any is registered twice. */
export default function SearchPage() {
  const words = useWords(recordsWords);
  const proof = useWords(proofWords);
  const [path] = useLocation();
  const [text, setText] = useState("");
  const [anchor, setAnchor] = useState<string>();
  const [fault, setFault] = useState<Extract<TypedBoard, { fault: string }>["fault"]>();
  const search = useAnswer("/v1/search/identity/:anchor", anchor === undefined ? null : { params: { anchor } });
  const find = (event: SyntheticEvent) => {
    event.preventDefault();
    const typed = boardIn(text);
    setFault("fault" in typed ? typed.fault : undefined);
    setAnchor("fault" in typed ? undefined : typed.anchor);
  };
  return (
    <>
      <PageHead title={words.search} lead={words.searchLead} />
      <form onSubmit={find} className="section card">
        <Group align="flex-end">
          <TextInput
            label={words.gpu}
            description={proof.deviceHint}
            value={text}
            onChange={(event) => setText(event.currentTarget.value)}
            error={fault && (fault === "digitsLost" ? proof.digitsLost : proof.deviceBad)}
            classNames={{ input: "mono" }}
            w={{ base: "100%", sm: 560 }}
          />
          <Button type="submit" disabled={text.trim() === ""}>
            {words.find}
          </Button>
        </Group>
        <small style={{ marginTop: 8 }}>{words.privacy}</small>
      </form>
      {anchor !== undefined && <Answered of={search}>{(data) => <Found search={data} />}</Answered>}
      <Duplicates isAsked={path === "/audit/duplicates"} />
    </>
  );
}
