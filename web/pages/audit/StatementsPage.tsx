import { Stack, Text } from "@mantine/core";
import { useLocation } from "wouter";
import type { Statement } from "../../../server/schemas/access.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { hrefOf, useList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { ListTable } from "../../components/DataTable.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Empty } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { epochText, timeText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { recordsWords } from "./auditRecordsWords.ts";
import { FindingsText } from "./FindingsText.tsx";
import { Papers } from "./papers/Papers.tsx";
import { StatementForm } from "./StatementForm.tsx";

const LISTED = { query: { limit: 50 } };

export default function StatementsPage() {
  const words = useWords(recordsWords);
  const { language } = useLanguage();
  const { account } = useWallet();
  const arePapersFirst = useLocation()[0] === "/audit/papers";
  const statements = useList("/v1/statements", "before", LISTED);
  return (
    <>
      <PageHead title={words.statements} lead={words.statementsLead} />
      {arePapersFirst && <Papers />}
      <Section title={words.list}>
        <ListTable
          of={statements}
          empty={<Empty title={words.noStatements}>{words.noStatementsHint}</Empty>}
          caption={words.list}
          rowKey={({ statementHash }) => statementHash}
          listHref={hrefOf("/v1/statements", LISTED)}
          columns={[
            {
              title: words.subject,
              cell: ({ subject, subjectName }) => (
                <AddressText value={subject} {...(subjectName !== null && { name: subjectName })} />
              ),
            },
            {
              title: words.hours,
              cell: ({ fromEpoch, toEpoch }) => (
                <Stack gap={0}>
                  <span>{epochText(fromEpoch, language)}</span>
                  <span>{epochText(toEpoch, language)}</span>
                </Stack>
              ),
            },
            {
              title: words.opinion,
              cell: ({ opinion }) => (
                <span className={opinion === "unqualified" ? "good" : "warn"}>{words[opinion]}</span>
              ),
            },
            {
              title: words.head,
              wraps: true,
              cell: ({ headHash, isHeadOnChain }) => (
                <Stack gap={0}>
                  <AddressText value={headHash} />
                  <Text size="xs" className={isHeadOnChain ? "good" : "bad"}>
                    {isHeadOnChain ? words.isHere : words.isNotHere}
                  </Text>
                </Stack>
              ),
            },
            { title: words.findings, wraps: true, cell: (statement) => <FindingsText statement={statement} /> },
            {
              title: `${words.auditor} · ${words.signed}`,
              cell: ({ auditor, signedAt }) => (
                <Stack gap={0}>
                  <AddressText value={auditor} />
                  <When at={signedAt} />
                </Stack>
              ),
            },
            {
              title: words.state,
              cell: (statement) =>
                statement.withdrawnAt !== null ? (
                  <span className="bad">{words.withdrawn(timeText(statement.withdrawnAt, language, true))}</span>
                ) : account?.toLowerCase() === statement.auditor.toLowerCase() ? (
                  <WithdrawButton statement={statement} />
                ) : (
                  words.standing
                ),
            },
          ]}
        />
      </Section>
      {!arePapersFirst && <Papers />}
      <Section title={words.record} lead={words.recordLead}>
        <StatementForm />
      </Section>
    </>
  );
}

function WithdrawButton({ statement }: { statement: Statement }) {
  const words = useWords(recordsWords);
  const action = planned(words.withdrawTitle, async (context) => {
    const { withdrawStatement } = await import("../../../server/actions/auditor/statements.ts");
    return await withdrawStatement.plan(context, { statement: statement.statementHash });
  });
  return (
    <ActionButton action={action} size="xs" variant="default">
      {words.withdraw}
    </ActionButton>
  );
}
