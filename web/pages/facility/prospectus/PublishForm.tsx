import { FileInput, Group } from "@mantine/core";
import { useState } from "react";
import type { Facility } from "../../../../server/schemas/api.ts";
import type { Prospectus } from "../../../../server/schemas/prospectus.ts";
import { ActionButton, type Action } from "../../../action/action.tsx";
import { DocumentsInput } from "../../../components/DocumentsInput.tsx";
import { readDocument } from "../../../documentFile.ts";
import { useWords } from "../../../language.tsx";
import { documentWords } from "../../../words/documents.ts";
import { prospectusWords } from "./prospectusWords.ts";

/** Lets the sponsor sign a file as the next version of its prospectus. */
export function PublishForm({ facility, last }: { facility: Facility; last: Prospectus | undefined }) {
  const words = useWords(prospectusWords);
  const { title, none } = useWords(documentWords);
  const version = (last?.version ?? 0) + 1;
  const [documents, setDocuments] = useState<File[]>([]);
  const [file, setFile] = useState<File | null>(null);
  const action: Action = {
    title: words.publish,
    async plan({ chainId, api }) {
      const [{ signProspectus }, { MAX_PROSPECTUS_BYTES, readProspectus }] = await Promise.all([
        import("../../../../server/wording/papers/prospectus.ts"),
        import("../../../../server/wording/papers/prospectusFile.ts"),
      ]);
      const bytes = new Uint8Array(await file!.slice(0, MAX_PROSPECTUS_BYTES + 1).arrayBuffer());
      const added = await Promise.all(documents.map(readDocument));
      const prospectus = readProspectus(bytes, facility, version, { last, added });
      return {
        effects: [
          { label: words.versions, after: version },
          { label: title, after: prospectus.documents?.map((one) => one.title).join("; ") ?? none },
        ],
        warnings: [words.isKept],
        done: { en: "You signed and published the prospectus.", ja: "目論見書に署名し、公開しました。" },
        steps: [
          {
            label: words.publish,
            asks: "signature",
            async run(signer) {
              const signed = await signProspectus(signer, { chainId, facility: facility.address }, prospectus);
              await api.request("POST", `v1/facilities/${facility.address}/prospectus`, signed);
              return undefined;
            },
          },
        ],
      };
    },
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
