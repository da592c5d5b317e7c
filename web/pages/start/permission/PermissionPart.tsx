import { Group, Stack, Text } from "@mantine/core";
import type { CredentialRequest, GateFacts, Permission } from "../../../../server/schemas/credentials.ts";
import { eligibilityOf } from "../../../../server/wording/papers/eligibility.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { useApiQuery } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { Hint } from "../../../components/Hint.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { Warning } from "../../../components/Warning.tsx";
import { deadlineText, timeText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useProfile } from "../../../api/profiles.ts";
import { useWallet } from "../../../wallet/wallet.tsx";
import { permissionWords } from "../../../parts/permission/permissionWords.ts";
import { RequestForm } from "./RequestForm.tsx";

/** Who gives permission to hold shares, and how far the visitor has got with it. */
export function PermissionPart() {
  const words = useWords(permissionWords);
  const { language } = useLanguage();
  const { account } = useWallet();
  const gate = useApiQuery("/v1/gate");
  const permission = useApiQuery(
    "/v1/accounts/:address/permission",
    account === undefined ? null : { params: { address: account } },
  );
  const rule = gate.data && permission.data?.mayReceive !== true ? eligibilityOf(gate.data.minCategory) : undefined;
  return (
    <Section title={words.title} lead={words.lead}>
      <Answered
        of={gate}
        isEmpty={({ providers }) => providers.length === 0}
        empty={<Empty title={words.noProvider}>{words.noProviderHint}</Empty>}
      >
        {(facts) => (
          <Stack gap="md" data-testid="permission">
            {rule !== undefined && <Warning>{rule[language]}</Warning>}
            <Providers providers={facts.providers} />
            {account === undefined ? (
              <Text size="sm">{words.connectFirst}</Text>
            ) : (
              <Answered of={permission}>{(own) => <Standing key={account} gate={facts} permission={own} />}</Answered>
            )}
          </Stack>
        )}
      </Answered>
    </Section>
  );
}

function Providers({ providers }: { providers: string[] }) {
  const words = useWords(permissionWords);
  return (
    <Stack gap={2}>
      <Hint>{words.providers}</Hint>
      {providers.map((provider) => (
        <Provider key={provider} address={provider} />
      ))}
    </Stack>
  );
}

function Provider({ address }: { address: string }) {
  return (
    <Text size="sm" component="div" style={{ overflowWrap: "anywhere" }}>
      <AddressText value={address} /> {useProfile(address)?.website}
    </Text>
  );
}

function Standing({ gate, permission }: { gate: GateFacts; permission: Permission }) {
  const words = useWords(permissionWords);
  const { language } = useLanguage();
  const { mayReceive, isFrozen, presented, requests } = permission;
  const open = requests.filter(({ state }) => state !== "Presented");
  const statusText = () => {
    if (isFrozen) return words.frozen;
    if (presented === null) return mayReceive ? words.listed : words.none;
    return mayReceive ? words.valid(deadlineText(presented.expiresAt, language)) : words.lapsed;
  };
  const form = <RequestForm gate={gate} />;
  return (
    <>
      <Stack gap="xs" role="status">
        <Text fw={600} className={mayReceive ? "good" : ""}>
          {statusText()}
        </Text>
        {open.map((request) => (
          <OpenRequest key={request.provider} request={request} />
        ))}
      </Stack>
      {mayReceive || open.some(({ state }) => state !== "Declined") ? (
        <details>
          <summary>{words.askAgain}</summary>
          {form}
        </details>
      ) : (
        form
      )}
    </>
  );
}

function OpenRequest({ request }: { request: CredentialRequest }) {
  const words = useWords(permissionWords);
  const { language } = useLanguage();
  const { provider, requestedAt, credential, signature, declinedFor } = request;
  const by = <AddressText value={provider} />;
  if (credential === null || signature === null)
    return (
      <Text size="sm" component="div" style={{ overflowWrap: "anywhere" }}>
        {by} {declinedFor === null ? words.waits(timeText(requestedAt, language, true)) : words.declined(declinedFor)}
      </Text>
    );
  const action = planned(words.present, async (context) => {
    const { planPresenting } = await import("../../../../server/actions/credentials.ts");
    return await planPresenting(context, credential, signature);
  });
  return (
    <Group gap="sm">
      <Text size="sm" component="div">
        {by} {words.signed}
      </Text>
      <ActionButton action={action} size="xs" />
    </Group>
  );
}
