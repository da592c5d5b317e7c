import { Group, Stack, Text } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { Refusal } from "../../server/protocol/refusal.ts";
import type { Verdict } from "../../server/wording/papers/verdicts.ts";
import { readDocument } from "../documentFile.ts";
import { useLanguage, useWords } from "../language.tsx";
import { documentWords } from "../words/documents.ts";
import { FileChooser } from "./FileChooser.tsx";
import { Hint } from "./Hint.tsx";
import { WalletFailure } from "./WalletFailure.tsx";

/** Lets a reader compare a local file with the hashes that were signed. */
export function DocumentCheck({ verdictOf }: { verdictOf: (hash: string) => Verdict }) {
  const words = useWords(documentWords);
  const { language } = useLanguage();
  const { mutate, data, error, isPending } = useMutation({ mutationFn: readDocument, networkMode: "always" });
  const verdict = data && verdictOf(data.hash);
  return (
    <Stack gap={4} mt={4} data-testid="document-check">
      <Group gap="xs">
        <FileChooser label={words.check} onFile={mutate} size="xs" loading={isPending} />
        <Hint isSmall>{words.staysHere}</Hint>
      </Group>
      <Text size="sm" role="status" className={verdict?.isMatch === true ? "good" : "bad"}>
        {verdict && `${data.title}: ${verdict[language]}`}
      </Text>
      {error !== null && <WalletFailure error={error instanceof Refusal ? error.facts[language] : error} />}
    </Stack>
  );
}
