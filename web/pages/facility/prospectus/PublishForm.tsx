import { FileInput, Group } from "@mantine/core";
import { useState } from "react";
import type { Facility } from "../../../../server/schemas/api.ts";
import { ActionButton, type Action } from "../../../action/action.tsx";
import { tell } from "../../../api/api.tsx";
import { useWords } from "../../../language.tsx";
import { prospectusWords } from "./prospectusWords.ts";

/** Lets the sponsor sign a file as the next version of its prospectus. */
export function PublishForm({ facility, version }: { facility: Facility; version: number }) {
  const words = useWords(prospectusWords);
  const [file, setFile] = useState<File | null>(null);
  const action: Action = {
    title: words.publish,
    async plan({ chainId }) {
      const [{ signProspectus }, { MAX_PROSPECTUS_BYTES, readProspectus }] = await Promise.all([
        import("../../../../server/wording/papers/prospectus.ts"),
        import("../../../../server/wording/papers/prospectusFile.ts"),
      ]);
      const bytes = new Uint8Array(await file!.slice(0, MAX_PROSPECTUS_BYTES + 1).arrayBuffer());
      const prospectus = readProspectus(bytes, facility, version);
      return {
        effects: [{ label: words.versions, after: version }],
        warnings: [words.isKept],
        steps: [
          {
            label: words.publish,
            async run({ signer }) {
              const signed = await signProspectus(signer, { chainId, facility: facility.address }, prospectus);
              await tell("POST", `/v1/facilities/${facility.address}/prospectus`, signed);
              return undefined;
            },
          },
        ],
      };
    },
    onDone: () => setFile(null),
  };
  return (
    <Group align="flex-end" gap="sm" mt="md">
      <FileInput label={words.file} accept=".json" value={file} onChange={setFile} style={{ flex: "0 1 20rem" }} />
      <ActionButton action={action} disabled={file === null}>
        {words.publish}
      </ActionButton>
    </Group>
  );
}
