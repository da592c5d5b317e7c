import { Anchor, Button, CopyButton, Group, Stack, Text } from "@mantine/core";
import { Link } from "wouter";
import { checkCommand } from "../../server/schemas/deadlineCommands.ts";
import type { Deadline, RoleFilter } from "../../server/schemas/deadlines.ts";
import { commandLine, ROLE_WORDS } from "../../server/wording/deadlineWords.ts";
import { hrefOf, useList, useWholeList } from "../api/api.tsx";
import { useLanguage, useWords } from "../language.tsx";
import { useSentence } from "../signs.tsx";
import { deadlineWords } from "../words/deadlines.ts";
import { AddressText } from "./AddressText.tsx";
import { DataTable, type Column } from "./DataTable.tsx";
import { Fold } from "./Fold.tsx";
import { Glyph } from "./Glyph.tsx";
import { Hint } from "./Hint.tsx";
import { Section } from "./Section.tsx";
import { Answered, Empty } from "./States.tsx";
import { FileLink } from "./TableLink.tsx";
import { When } from "./When.tsx";

interface DeadlinesProps {
  account?: string | undefined;
  role?: RoleFilter | undefined;
  facility?: string | undefined;
  title?: string;
  /** How many are shown at first. An account's are all read, because its own come first. */
  limit?: number;
  /** Leaves out what others must do for `account`, until it needs attention. */
  isOwnOnly?: boolean;
}

const TONES = { critical: "bad", warning: "warn", notice: "" };

/** The deadlines of an account, a role or a facility, with their calendar. */
export function Deadlines({ title, limit = 10, isOwnOnly = false, ...filter }: DeadlinesProps) {
  const words = useWords(deadlineWords);
  const { language } = useLanguage();
  const account = filter.account?.toLowerCase();
  const paged = useList("/v1/deadlines", "after", account === undefined ? { query: { ...filter, limit } } : null);
  const whole = useWholeList(
    "/v1/deadlines",
    "after",
    account === undefined ? null : { query: { ...filter, limit: 200 } },
  );
  const deadlines = account === undefined ? paged : whole;
  const isOwn = (one: Deadline) => account === undefined || one.accounts.some((who) => who.toLowerCase() === account);
  const others = deadlines.data?.filter((one) => !isOwn(one)) ?? [];
  const urgent = isOwnOnly ? others.filter(({ severity }) => severity !== null) : [];
  const data = deadlines.data?.filter(isOwn).concat(urgent);
  const feed = hrefOf("/v1/deadlines", { query: { ...filter, language } }).replace("?", ".ics?");
  const columns: Column<Deadline>[] = [
    {
      title: words.what,
      wraps: true,
      cell: (one) => <Task deadline={checkCommand(one, { portal: location.origin, account })} />,
    },
    { title: words.actBy, cell: (one) => <Due deadline={one} /> },
    {
      title: words.who,
      cell: ({ role, accounts }) => (
        <Stack gap={2}>
          {ROLE_WORDS[role][language]}
          {accounts.map((account) => (
            <AddressText key={account} value={account} />
          ))}
        </Stack>
      ),
    },
  ];
  const actions = (
    <>
      <Copy value={location.origin + feed} label={words.copyFeed} />
      <FileLink href={feed} label={words.saveFeed} />
    </>
  );
  return (
    <Section title={title ?? words.title} lead={words.feedHint} actions={actions}>
      <Answered
        of={{ ...deadlines, data }}
        isEmpty={({ length }) => length === 0 && !deadlines.hasMore}
        empty={<Empty title={words.none}>{words.noneHint}</Empty>}
      >
        {(items) => (
          <DataTable
            caption={words.title}
            columns={columns}
            rows={items}
            rowKey={({ deadlineId }) => deadlineId}
            more={deadlines}
          />
        )}
      </Answered>
      {!isOwnOnly && others.length > 0 && (
        <Fold title={words.ofOthers(others.length)} isOpen={others.some(({ severity }) => severity === "critical")}>
          <DataTable
            caption={words.ofOthers(others.length)}
            columns={columns}
            rows={others}
            rowKey={({ deadlineId }) => deadlineId}
          />
        </Fold>
      )}
    </Section>
  );
}

function Due({ deadline: { actByAt, severity, isOverdue, isChoice } }: { deadline: Deadline }) {
  const { marks } = useWords(deadlineWords);
  return (
    <Stack gap={2} style={{ whiteSpace: "normal" }}>
      <When at={actByAt} isLocal />
      {severity !== null && (
        <Text size="xs" fw={600} className={TONES[severity]}>
          {marks[isOverdue ? "overdue" : severity]}
        </Text>
      )}
      {isChoice && <Hint isSmall>{marks.choice}</Hint>}
    </Stack>
  );
}

function Task({ deadline: { what, otherwise, command, blanks, page } }: { deadline: Deadline }) {
  const words = useWords(deadlineWords);
  const { language } = useLanguage();
  const sentence = useSentence();
  return (
    <Stack gap={4} ta="start" style={{ overflowWrap: "anywhere" }}>
      <Anchor component={Link} href={`/${page}`} size="sm" fw={600}>
        {withCommands(sentence(what[language]))}
      </Anchor>
      <Hint>{withCommands(sentence(otherwise[language]))}</Hint>
      {command !== null && (
        <details>
          <Text component="summary" size="xs" py={4} style={{ cursor: "pointer" }}>
            {words.command}
          </Text>
          <Group gap="xs">
            <Text component="code" size="xs" className="mono">
              {commandLine(command)}
            </Text>
            <Copy value={commandLine(command)} label={words.copy} />
          </Group>
          {blanks.length > 0 && <Text size="xs">{words.replace(blanks.join(", "))}</Text>}
        </details>
      )}
    </Stack>
  );
}

function Copy({ value, label }: { value: string; label: string }) {
  const words = useWords(deadlineWords);
  return (
    <CopyButton value={value}>
      {({ copied, copy }) => (
        <Button
          variant="subtle"
          size="xs"
          onClick={copy}
          leftSection={<Glyph name={copied ? "check" : "copy"} size={14} />}
        >
          {copied ? words.copied : label}
        </Button>
      )}
    </CopyButton>
  );
}

/** A text whose commands stand between backticks. */
function withCommands(text: string) {
  return text.split("`").map((part, place) => (place % 2 === 0 ? part : <code key={part}>{part}</code>));
}
