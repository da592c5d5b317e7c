import { Button, Group, NativeSelect, SimpleGrid, Stack, Text, TextInput } from "@mantine/core";
import { useState } from "react";
import { MAX_NOTE_LENGTH, type CredentialRequest, type GateFacts } from "../../../server/schemas/credentials.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { sendApiRequest, useApiQuery, useList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { WalletFailure } from "../../components/WalletFailure.tsx";
import { When } from "../../components/When.tsx";
import { useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { useAttempt } from "../../action/useAttempt.ts";
import { HolderFields, type HolderFacts } from "./HolderFields.tsx";
import { permissionWords } from "./permissionWords.ts";

const MONTH_COUNTS = [6, 12, 24, 36];

/** The requests that wait for the visitor's answer, if the visitor is a KYC provider. */
export function RequestsPart() {
  const words = useWords(permissionWords);
  const account = useWallet().account?.toLowerCase();
  const gate = useApiQuery("/v1/gate").data;
  const isProvider = gate?.providers.some((provider) => provider.toLowerCase() === account) === true;
  const requests = useList("/v1/credential-requests", "before", isProvider ? { query: { state: "Requested" } } : null);
  if (!isProvider) return null;
  return (
    <Section title={words.requests} lead={words.requestsLead} isBare>
      <Answered of={requests} empty={<Empty title={words.noRequest} />}>
        {(items) => items.map((request) => <Request key={request.requestId} gate={gate} request={request} />)}
      </Answered>
      {requests.hasMore && (
        <Button variant="default" loading={requests.isLoadingMore} onClick={requests.more}>
          {words.older}
        </Button>
      )}
    </Section>
  );
}

export function Request({ gate, request }: { gate: GateFacts; request: CredentialRequest }) {
  const words = useWords(permissionWords);
  const { holder, contact, country, category, requestedAt } = request;
  const { attempt, busyWith, failure } = useAttempt();
  const [facts, setFacts] = useState<HolderFacts>({ country, category });
  const [monthCount, setMonthCount] = useState(12);
  const [reason, setReason] = useState("");

  const action = planned(words.sign, async (context) => {
    const { planCredential } = await import("../../../server/actions/credentials.ts");
    const plan = await planCredential(context, { ...facts, holder }, monthCount);
    return { ...plan, warnings: [{ en: permissionWords.en.vouches, ja: permissionWords.ja.vouches }] };
  });

  return (
    <Stack className="surface" p="md" gap="sm" data-testid="request">
      <Text component="div" size="sm" style={{ overflowWrap: "anywhere" }}>
        <Text fw={600}>{contact}</Text>
        <AddressText value={holder} isWhole /> · <When at={requestedAt} />
      </Text>
      <SimpleGrid cols={{ base: 1, sm: 3 }}>
        <HolderFields gate={gate} value={facts} onChange={setFacts} />
        <NativeSelect
          label={words.validFor}
          data={MONTH_COUNTS.map((count) => ({ value: String(count), label: words.months(count) }))}
          value={String(monthCount)}
          onChange={(event) => setMonthCount(Number(event.currentTarget.value))}
        />
      </SimpleGrid>
      <Group align="flex-end" gap="sm">
        <ActionButton action={action} disabled={facts.country === ""} />
        <TextInput
          label={words.reason}
          maxLength={MAX_NOTE_LENGTH}
          value={reason}
          onChange={(event) => setReason(event.currentTarget.value)}
          style={{ flex: "1 1 12rem" }}
        />
        <Button
          variant="default"
          disabled={reason.trim() === ""}
          loading={busyWith !== undefined}
          onClick={() =>
            attempt("decline", () => sendApiRequest("POST", "/v1/credential-requests/decline", { holder, reason }))
          }
        >
          {words.decline}
        </Button>
      </Group>
      {failure !== undefined && <WalletFailure error={failure.error} />}
    </Stack>
  );
}
