import { Spoiler, Stack, Text } from "@mantine/core";
import type { Statement } from "../../../server/schemas/access.ts";
import { MAX_FINDINGS_LENGTH } from "../../../server/schemas/papers.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { portalApi } from "../../action/portalApi.ts";
import { useAttempt } from "../../action/useAttempt.ts";
import { readChosenText } from "../../chosenText.ts";
import { AddressText } from "../../components/AddressText.tsx";
import { FileChooser } from "../../components/FileChooser.tsx";
import { Fault } from "../../components/Warning.tsx";
import { useWords } from "../../language.tsx";
import { recordsWords } from "./auditRecordsWords.ts";
import { useErrorText } from "../../components/useErrorText.ts";

/** A statement's text, if it has the recorded hash. If the server has no text, anyone who has it can hand it in. */
export function FindingsText({ statement: { findings, findingsHash } }: { statement: Statement }) {
  const errorText = useErrorText();
  const words = useWords(recordsWords);
  const { attempt, failure } = useAttempt();
  const handIn = async (file: File) => {
    const text = await readChosenText(file, 4 * MAX_FINDINGS_LENGTH);
    // An editor may have changed the line ends of a text that was typed into the form.
    const plain = text.replaceAll("\r\n", "\n");
    const signed = [text, plain, plain.trimEnd()].find((one) => keccakText(one) === findingsHash);
    if (signed === undefined) throw new Error(words.otherText);
    const { publishFindings } = await import("../../../server/actions/auditor/statements.ts");
    await publishFindings(portalApi, signed);
  };
  return (
    <Stack gap={4} align="flex-start" miw={220} maw={420}>
      {findings !== null && keccakText(findings) === findingsHash ? (
        <Spoiler maxHeight={88} showLabel={words.wholeText} hideLabel={words.shortText} fz="sm">
          <Text size="sm" style={{ whiteSpace: "pre-wrap", overflowWrap: "anywhere" }}>
            {findings}
          </Text>
        </Spoiler>
      ) : (
        <FileChooser
          label={words.handIn}
          accept=".txt,.md,text/plain"
          onFile={(file) => attempt("hand in", () => handIn(file))}
          size="xs"
        />
      )}
      {failure !== undefined && <Fault size="xs">{errorText(failure.error)}</Fault>}
      <AddressText value={findingsHash} />
    </Stack>
  );
}
