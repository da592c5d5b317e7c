import { Group, Select, SimpleGrid, Stack, Text, Textarea, TextInput } from "@mantine/core";
import { useRef, useState } from "react";
import { MAX_FINDINGS_LENGTH } from "../../../server/protocol/api/papers.ts";
import { OPINIONS, signStatement, type Opinion } from "../../../server/protocol/audit/auditStatement.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { ActionButton, type Action, type ActionStep, type Plan } from "../../action/action.tsx";
import { ask, useAnswer } from "../../api/api.tsx";
import type { Chain } from "../../wallet/chain.ts";
import { AddressText } from "../../components/AddressText.tsx";
import { countText, epochText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { recordsWords } from "./auditRecordsWords.ts";
import { found } from "./evidence.ts";
import { epochIn, hourText } from "./hourField.ts";
import { publishFindings } from "./publishFindings.ts";

/** The form in which an auditor writes, signs and records a statement. */
export function StatementForm() {
  const words = useWords(recordsWords);
  const { language } = useLanguage();
  const deployment = useAnswer("/v1/deployment").data;
  const facilities = useAnswer("/v1/facilities", { query: { limit: 200 } }).data?.items ?? [];
  const lastEpoch = useAnswer("/v1/summary").data?.lastEpoch ?? null;
  const [chosen, setSubject] = useState<string | null>(null);
  const [from, setFrom] = useState("");
  const [to, setTo] = useState("");
  const [opinion, setOpinion] = useState<Opinion>("unqualified");
  const [findings, setFindings] = useState("");
  /** The text of a statement that is recorded, but not published yet. It must not be recorded a second time. */
  const unpublished = useRef<string>(undefined);
  const addresses = deployment?.addresses;
  const subjects = [
    ...(addresses === undefined
      ? []
      : [
          { value: addresses.telemetry, label: words.telemetry },
          { value: addresses.vault, label: words.vault },
        ]),
    ...facilities.map(({ address, name }) => ({ value: address, label: words.facilityOf(name) })),
  ];
  const subject = chosen ?? subjects[0]?.value ?? "";
  const toHour = to || (lastEpoch === null ? "" : hourText(BigInt(lastEpoch)));
  const fromHour = from || (lastEpoch === null ? "" : hourText(BigInt(lastEpoch) - 23n));
  const isTooLong = findings.length > MAX_FINDINGS_LENGTH;
  const isWhole = subject !== "" && toHour !== "" && fromHour !== "" && findings.trim() !== "" && !isTooLong;

  const plan = async (chain: Chain): Promise<Plan> => {
    const publish: ActionStep = {
      label: words.publish,
      async run() {
        await publishFindings(findings);
        unpublished.current = undefined;
        return undefined;
      },
    };
    if (unpublished.current === findings) return { effects: [], warnings: [words.unpublished], steps: [publish] };
    const { statements, authority } = chain.contracts;
    const { FailedAction } = await import("../../wallet/chain.ts");
    const [isAuditor] = await authority.hasRole(await statements.auditorRoleId(), chain.account);
    if (!isAuditor) throw new FailedAction("AuditStatements_NotAuditor", {}, words.notAuditor);
    const [fromEpoch, toEpoch] = [epochIn(fromHour), epochIn(toHour)];
    if (fromEpoch > toEpoch) throw new FailedAction("AuditStatements_BadEpochs", {}, words.badHours);
    const head = await found(ask("/v1/epochs/:epoch", { params: { epoch: String(toEpoch) } }));
    if (head === undefined) throw new FailedAction("Statement_NoReport", {}, words.noHead);
    const nowAt = (await chain.provider.getBlock("latest"))?.timestamp ?? 0;
    const statement = {
      auditor: chain.account,
      subject,
      fromEpoch: BigInt(fromEpoch),
      toEpoch: BigInt(toEpoch),
      headHash: head.reportHash,
      findingsHash: keccakText(findings),
      signedAt: BigInt(nowAt),
      opinion: BigInt(OPINIONS.indexOf(opinion)),
    };
    const domain = domainOf(await statements.eip712Domain());
    let signature: Hex = "0x";
    return {
      effects: [
        { label: words.subject, after: subjects.find(({ value }) => value === subject)?.label ?? subject },
        { label: words.fromHour, after: epochText(fromEpoch, language) },
        { label: words.toHour, after: epochText(toEpoch, language) },
        { label: words.opinion, after: words[opinion], ...(opinion !== "unqualified" && { tone: "warn" as const }) },
        { label: words.head, after: <AddressText value={statement.headHash} /> },
        { label: words.findingsHash, after: <AddressText value={statement.findingsHash} /> },
      ],
      steps: [
        {
          label: words.sign,
          async run({ signer }) {
            signature = await signStatement(signer, domain, statement);
            return undefined;
          },
        },
        {
          label: words.send,
          run: () => statements.record(statement, signature),
          onMined: () => (unpublished.current = findings),
        },
        publish,
      ],
    };
  };
  const action: Action = { title: words.record, plan, onDone: () => setFindings("") };

  return (
    <Stack gap="sm">
      <SimpleGrid cols={{ base: 1, sm: 2 }}>
        <Select
          label={words.subject}
          data={subjects}
          value={subject === "" ? null : subject}
          onChange={setSubject}
          allowDeselect={false}
        />
        <Select
          label={words.opinion}
          description={words[`${opinion}Hint`]}
          inputWrapperOrder={["label", "input", "description"]}
          data={OPINIONS.map((value) => ({ value, label: words[value] }))}
          value={opinion}
          onChange={(value) => value !== null && setOpinion(value)}
          allowDeselect={false}
        />
        <TextInput
          type="datetime-local"
          step={3600}
          label={words.fromHour}
          value={fromHour}
          onChange={(event) => setFrom(event.currentTarget.value)}
        />
        <TextInput
          type="datetime-local"
          step={3600}
          label={words.toHour}
          value={toHour}
          onChange={(event) => setTo(event.currentTarget.value)}
        />
      </SimpleGrid>
      <Textarea
        label={words.findings}
        description={words.findingsHint}
        value={findings}
        onChange={(event) => setFindings(event.currentTarget.value)}
        error={isTooLong && words.tooLong(countText(MAX_FINDINGS_LENGTH, language))}
        autosize
        minRows={3}
      />
      {findings !== "" && (
        <Text size="sm" c="dimmed" component="div">
          {words.findingsHash} <AddressText value={keccakText(findings)} />
        </Text>
      )}
      <Group>
        <ActionButton action={action} disabled={!isWhole}>
          {words.signAndRecord}
        </ActionButton>
      </Group>
    </Stack>
  );
}
