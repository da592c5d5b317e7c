import { Button, Group, NativeSelect, SimpleGrid, Stack, TextInput } from "@mantine/core";
import { useInputState } from "@mantine/hooks";
import { useState } from "react";
import { MAX_NOTE_LENGTH, type GateFacts } from "../../../../server/schemas/credentials.ts";
import { ApiProblem, sendApiRequest } from "../../../api/api.tsx";
import { WalletFailure } from "../../../components/WalletFailure.tsx";
import { useWords } from "../../../language.tsx";
import { useAttempt } from "../../../action/useAttempt.ts";
import { categoriesOf, HolderFields, type HolderFacts } from "../../../parts/permission/HolderFields.tsx";
import { permissionWords } from "../../../parts/permission/permissionWords.ts";

/** The form in which a holder asks a KYC provider for a credential. */
export function RequestForm({ gate }: { gate: GateFacts }) {
  const words = useWords(permissionWords);
  const { attempt, busyWith, failure } = useAttempt();
  const [provider, setProvider] = useInputState(gate.providers[0]);
  const [contact, setContact] = useInputState("");
  const [facts, setFacts] = useState<HolderFacts>({ country: "", category: categoriesOf(gate)[0]! });
  const sentences: Partial<Record<string, string>> = words.refusals;
  const sentence = failure?.error instanceof ApiProblem ? sentences[failure.error.code] : undefined;
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        attempt("request", () => sendApiRequest("POST", "/v1/credential-requests", { ...facts, provider, contact }));
      }}
    >
      <Stack gap="sm" pt="xs">
        {gate.providers.length > 1 && (
          <NativeSelect label={words.provider} data={gate.providers} value={provider} onChange={setProvider} />
        )}
        <TextInput
          label={words.contact}
          description={words.contactHint}
          required
          maxLength={MAX_NOTE_LENGTH}
          value={contact}
          onChange={setContact}
        />
        <SimpleGrid cols={{ base: 1, sm: 2 }}>
          <HolderFields gate={gate} value={facts} onChange={setFacts} />
        </SimpleGrid>
        <Group>
          <Button type="submit" loading={busyWith !== undefined}>
            {words.ask}
          </Button>
        </Group>
        {failure !== undefined && <WalletFailure error={sentence ?? failure.error} />}
      </Stack>
    </form>
  );
}
