import { Button, FileButton, Group, Stack, Text } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { useRef } from "react";
import { Refusal } from "../../server/protocol/refusal.ts";
import type { Verdict } from "../../server/wording/papers/verdicts.ts";
import { readDocument } from "../documentFile.ts";
import { useLanguage, useWords } from "../language.tsx";
import { documentWords } from "../words/documents.ts";
import { Hint } from "./Hint.tsx";
import { WalletFailure } from "./WalletFailure.tsx";

/** Lets a reader compare a local file with the hashes that were signed. */
export function DocumentCheck({ verdictOf }: { verdictOf: (hash: string) => Verdict }) {
  const words = useWords(documentWords);
  const { language } = useLanguage();
  const forget = useRef<() => void>(null);
  const { mutate, data, error, isPending } = useMutation({ mutationFn: readDocument, networkMode: "always" });
  const verdict = data && verdictOf(data.hash);
  const choose = (file: File | null) => {
    forget.current?.(); // so that a file of the same name is read again
    if (file !== null) mutate(file);
  };
  return (
    <Stack gap={4} mt={4} data-testid="document-check">
      <Group gap="xs">
        <FileButton resetRef={forget} onChange={choose}>
          {(button) => (
            <Button {...button} size="xs" variant="default" loading={isPending}>
              {words.check}
            </Button>
          )}
        </FileButton>
        <Hint isSmall>{words.staysHere}</Hint>
      </Group>
      <Text size="sm" role="status" className={verdict?.isMatch === true ? "good" : "bad"}>
        {verdict && `${data.title}: ${verdict[language]}`}
      </Text>
      {error !== null && <WalletFailure error={error instanceof Refusal ? error.facts[language] : error} />}
    </Stack>
  );
}
