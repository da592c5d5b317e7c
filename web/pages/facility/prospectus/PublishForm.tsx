import { FileInput, Group } from "@mantine/core";
import { useState } from "react";
import type { ActionContext } from "../../../../server/actions/action.ts";
import { FileFault } from "../../../../server/protocol/files/text.ts";
import { ActionButton, type Action } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { DocumentsInput } from "../../../components/DocumentsInput.tsx";
import { readDocument } from "../../../documentFile.ts";
import { useWords } from "../../../language.tsx";
import { prospectusWords } from "./prospectusWords.ts";

/** Lets the sponsor sign a file as the next version of its prospectus. */
export function PublishForm({ facility }: { facility: string }) {
  const words = useWords(prospectusWords);
  const [documents, setDocuments] = useState<File[]>([]);
  const [file, setFile] = useState<File | null>(null);
  const plan = async (context: ActionContext) => {
    const [{ planNextVersion }, { MAX_PROSPECTUS_BYTES, readProspectus }] = await Promise.all([
      import("../../../../server/actions/prospectuses.ts"),
      import("../../../../server/wording/papers/prospectusFile.ts"),
    ]);
    const next = await planNextVersion(context, facility, async (raise, version, last) => {
      const bytes = new Uint8Array(await file!.slice(0, MAX_PROSPECTUS_BYTES + 1).arrayBuffer());
      try {
        return readProspectus(bytes, raise, version, { last, added: await Promise.all(documents.map(readDocument)) });
      } catch (error) {
        throw error instanceof FileFault && error.line !== undefined ? new FileFault(error.in(file!.name)) : error;
      }
    });
    const isKept = { en: prospectusWords.en.isKept, ja: prospectusWords.ja.isKept };
    return { ...next, warnings: [...(next.warnings ?? []), isKept] };
  };
  const action: Action = {
    ...planned(words.publish, plan),
    onDone() {
      setFile(null);
      setDocuments([]);
    },
  };
  return (
    <Group align="flex-end" gap="sm" mt="md">
      <FileInput label={words.file} accept=".json" value={file} onChange={setFile} style={{ flex: "0 1 20rem" }} />
      <DocumentsInput value={documents} onChange={setDocuments} />
      <ActionButton action={action} disabled={file === null}>
        {words.publish}
      </ActionButton>
    </Group>
  );
}
