import { Button, Group, NativeSelect, SimpleGrid, Stack, Text, TextInput } from "@mantine/core";
import { useState } from "react";
import { MAX_NOTE_LENGTH, type CredentialRequest, type GateFacts } from "../../../server/schemas/credentials.ts";
import { addMonths } from "../../../server/protocol/calendar.ts";
import { countryName } from "../../../server/wording/countries.ts";
import { ActionButton, type Action } from "../../action/action.tsx";
import { ask, tell, useAnswer, useList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { WalletFailure } from "../../components/WalletFailure.tsx";
import { When } from "../../components/When.tsx";
import { timeText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { dealWords } from "../../words/deal.ts";
import { useAttempt } from "../../action/useAttempt.ts";
import { HolderFields, type HolderFacts } from "./HolderFields.tsx";
import { permissionWords } from "./permissionWords.ts";

const MONTH_COUNTS = [6, 12, 24, 36];

/** The requests that wait for the visitor's answer, if the visitor is a KYC provider. */
export function RequestsPart() {
  const words = useWords(permissionWords);
  const account = useWallet().account?.toLowerCase();
  const gate = useAnswer("/v1/gate").data;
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
  const deal = useWords(dealWords);
  const { language } = useLanguage();
  const { holder, provider, contact, country, category, requestedAt } = request;
  const { attempt, busyWith, failure } = useAttempt();
  const [facts, setFacts] = useState<HolderFacts>({ country, category });
  const [monthCount, setMonthCount] = useState(12);
  const [reason, setReason] = useState("");

  const action: Action = {
    title: words.sign,
    async plan({ contracts, api }) {
      const { signCredential } = await import("../../../server/wording/papers/credential.ts");
      // The API checks the credential at its own newest block.
      const issuedAt = (await ask("/v1/summary")).chainTimeAt;
      const expiresAt = String(addMonths(BigInt(issuedAt), monthCount));
      const credential = { ...facts, holder, provider, issuedAt, expiresAt };
      return {
        effects: [
          { label: words.holder, after: <AddressText value={holder} /> },
          { label: words.country, after: countryName(facts.country, language) },
          { label: words.category, after: deal.category[facts.category] },
          { label: words.expires, after: timeText(expiresAt, language, true) },
        ],
        summary: [`${words.holder}: ${holder}`],
        warnings: [words.vouches],
        done: {
          en: "You signed the credential. Its holder presents it next.",
          ja: "資格証明に署名しました。次は保有者が提示します。",
        },
        steps: [
          {
            label: words.sign,
            asks: "signature",
            async run(signer) {
              await api.request("POST", "v1/credentials", await signCredential(signer, contracts.gate, credential));
              return undefined;
            },
          },
        ],
      };
    },
  };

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
          onClick={() => attempt("decline", () => tell("POST", "/v1/credential-requests/decline", { holder, reason }))}
        >
          {words.decline}
        </Button>
      </Group>
      {failure !== undefined && <WalletFailure error={failure.error} />}
    </Stack>
  );
}
