import { Badge, Button, Group, Stack, Text } from "@mantine/core";
import { useState } from "react";
import { Link } from "wouter";
import { planFromTexts } from "../../../server/actions/fields.ts";
import { planApproval } from "../../../server/actions/sponsor/approval.ts";
import { dossierOf } from "../../../server/actions/sponsor/dossier.ts";
import { QUEUE_KINDS, type QueueItem } from "../../../server/actions/staff/queueItem.ts";
import type { CredentialRequest } from "../../../server/schemas/credentials.ts";
import { commandLine, ROLE_WORDS } from "../../../server/wording/deadlineWords.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useApiQuery } from "../../api/api.tsx";
import { Hint } from "../../components/Hint.tsx";
import { Opened } from "../../components/Opened.tsx";
import { Answered } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { useSentence } from "../../signs.tsx";
import { ActionForm } from "../../action/ActionForm.tsx";
import { CopyBlock } from "../../parts/fleet/CopyBlock.tsx";
import { Request } from "../../parts/permission/RequestsPart.tsx";
import { formOf } from "./commandForm.ts";
import { DisputeFacts } from "./DisputeFacts.tsx";
import { staffWords } from "./staffWords.ts";

const ROW = { overflowWrap: "anywhere", borderTop: "1px solid var(--line)" } as const;

/** One item. It opens to its forms for an account that can act on it, and to its commands for others. */
export function QueueCard({ item, isOwn }: { item: QueueItem; isOwn: boolean }) {
  const words = useWords(staffWords);
  const { language } = useLanguage();
  const sentence = useSentence();
  const [isOpen, setOpen] = useState(false);
  const { kind, state, role, actByAt, isOverdue = false, what, details, commands } = item;
  return (
    <Stack pt="md" mt="md" gap={6} data-testid={`${kind}-${state}`} style={ROW}>
      <Group justify="space-between" align="flex-start" wrap="nowrap">
        <Group gap="xs">
          <Badge color="gray">{QUEUE_KINDS[kind][language]}</Badge>
          {(state === "waiting" || state === "ready") && (
            <Badge color={state === "ready" ? "green" : "yellow"}>{words.states[state]}</Badge>
          )}
          <Hint>{ROLE_WORDS[role][language]}</Hint>
          {actByAt !== null && (
            <Text size="sm" className={isOverdue ? "bad" : ""}>
              {isOverdue ? words.overdue : words.by} <When at={actByAt} isLocal />
            </Text>
          )}
        </Group>
        {commands.length > 0 && (
          <Button size="xs" variant="default" flex="none" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            {isOpen ? words.fold : words.open}
          </Button>
        )}
      </Group>
      <p className="name">{sentence(what[language])}</p>
      {(isOpen || state !== "later") &&
        details.map((detail) => (
          <Text key={detail.en} c="dimmed" maw={860}>
            {sentence(detail[language])}
          </Text>
        ))}
      {isOpen && (
        <Opened>
          <Stack mt="xs" gap="sm">
            {item.disputeId !== undefined && <DisputeFacts disputeId={item.disputeId} />}
            {isOwn ? (
              <Moves item={item} />
            ) : (
              <CopyBlock title={words.command} text={commands.map(commandLine).join("\n")} />
            )}
          </Stack>
        </Opened>
      )}
    </Stack>
  );
}

function Moves({ item: { request, applicationId, state, commands, blanks } }: { item: QueueItem }) {
  const words = useWords(staffWords);
  if (request !== undefined) return <Admission request={request} />;
  if (applicationId !== undefined)
    return (
      <Group gap="sm">
        {state !== "waiting" && commands.some(([, verb]) => verb === "approve") && (
          <ActionButton
            action={planned(words.approve, async (context) =>
              planApproval(context, await dossierOf(context, applicationId)),
            )}
          />
        )}
        <Button variant="default" component={Link} href={`/sponsor/${applicationId}`}>
          {words.application}
        </Button>
      </Group>
    );
  return commands.map((command) => {
    const line = commandLine(command);
    const form = formOf(command, blanks);
    if (form === undefined) return <CopyBlock key={line} title={words.command} text={line} />;
    const { action, fixed } = form;
    return (
      <Stack key={line} maw={520} gap="sm">
        {Object.keys(action.fields).every((name) => name in fixed) ? (
          <ActionButton
            variant={action.name === "cancel" ? "default" : "filled"}
            action={planned(action.title, (context) => planFromTexts(action, context, fixed))}
          />
        ) : (
          <ActionForm action={action} fixed={fixed} />
        )}
      </Stack>
    );
  });
}

function Admission({ request }: { request: CredentialRequest }) {
  return <Answered of={useApiQuery("/v1/gate")}>{(gate) => <Request gate={gate} request={request} />}</Answered>;
}
