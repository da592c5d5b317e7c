import { Group, Select, SimpleGrid, Stack, Text, Textarea, TextInput } from "@mantine/core";
import { useInputState } from "@mantine/hooks";
import { useRef, useState } from "react";
import type { ActionContext } from "../../../server/actions/action.ts";
import { MAX_FINDINGS_LENGTH } from "../../../server/schemas/papers.ts";
import { OPINIONS, type Opinion } from "../../../server/protocol/auditStatement.ts";
import { max } from "../../../server/protocol/bigints.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { fetchAnswer, useApiQuery, useWholeList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { countText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { recordsWords } from "./auditRecordsWords.ts";
import { found } from "./evidence.ts";
import { epochIn, hourText } from "./hourField.ts";
import { areTooLarge, invoiceFilesOf, InvoicesField } from "./InvoicesField.tsx";

/** The form in which an auditor writes, signs and records a statement. */
export function StatementForm() {
  const words = useWords(recordsWords);
  const { language } = useLanguage();
  const deployment = useApiQuery("/v1/deployment").data;
  const facilities = useWholeList("/v1/facilities", "after", { query: { limit: 200 } }).data ?? [];
  const lastEpoch = useApiQuery("/v1/summary").data?.lastEpoch ?? null;
  const [chosen, setSubject] = useState<string | null>(null);
  const [from, setFrom] = useInputState("");
  const [to, setTo] = useInputState("");
  const [opinion, setOpinion] = useState<Opinion>("unqualified");
  const [findings, setFindings] = useInputState("");
  const [invoices, setInvoices] = useState<File[]>([]);
  /** A statement that is recorded, but whose whole text is not published yet. It must not be recorded a second time. */
  const unpublished = useRef<{ findings: string; text: string }>(undefined);
  const addresses = deployment?.addresses;
  const subjects = [
    ...(addresses === undefined ? [] : [{ value: addresses.telemetry, label: words.telemetry }]),
    ...(addresses?.vault === undefined ? [] : [{ value: addresses.vault, label: words.vault }]),
    ...facilities.map(({ address, name }) => ({ value: address, label: words.facilityOf(name) })),
  ];
  const subject = chosen ?? subjects[0]?.value ?? "";
  const toHour = to || (lastEpoch === null ? "" : hourText(BigInt(lastEpoch)));
  const createdEpoch = BigInt(facilities.find(({ address }) => address === subject)?.createdAt ?? 0) / BigInt(HOUR_SEC);
  const fromHour = from || (lastEpoch === null ? "" : hourText(max(BigInt(lastEpoch) - 23n, createdEpoch)));
  const isTooLong = findings.length > MAX_FINDINGS_LENGTH;
  const isWhole = subject !== "" && toHour !== "" && fromHour !== "" && findings.trim() !== "" && !isTooLong;

  const plan = async (context: ActionContext) => {
    const { planPublishing, planStatement } = await import("../../../server/actions/auditor/statements.ts");
    const { findingsWithCosts } = await import("../../../server/actions/auditor/costs.ts");
    if (unpublished.current?.findings === findings) return planPublishing(context, unpublished.current.text);
    const files = await invoiceFilesOf(invoices);
    const text =
      files === undefined ? findings : await findingsWithCosts(context, { subject, opinion, findings }, files);
    const head = await found(fetchAnswer("/v1/epochs/:epoch", { params: { epoch: String(epochIn(toHour)) } }));
    return await planStatement(context, {
      subject,
      subjectName: subjects.find(({ value }) => value === subject)?.label ?? subject,
      fromEpoch: BigInt(epochIn(fromHour)),
      toEpoch: BigInt(epochIn(toHour)),
      headHash: head?.reportHash,
      opinion,
      findings: text,
      onRecorded: () => (unpublished.current = { findings, text }),
    });
  };
  const onDone = () => {
    unpublished.current = undefined;
    setFindings("");
    setInvoices([]);
  };
  // eslint-disable-next-line react-hooks/refs -- the plan is made when the dialog opens, not while rendering
  const action = { ...planned(words.record, plan), onDone };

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
        <TextInput type="datetime-local" step={3600} label={words.fromHour} value={fromHour} onChange={setFrom} />
        <TextInput type="datetime-local" step={3600} label={words.toHour} value={toHour} onChange={setTo} />
      </SimpleGrid>
      <Textarea
        label={words.findings}
        description={words.findingsHint}
        value={findings}
        onChange={setFindings}
        error={isTooLong && words.tooLong(countText(MAX_FINDINGS_LENGTH, language))}
        autosize
        minRows={3}
      />
      <InvoicesField files={invoices} onChange={setInvoices} />
      {findings !== "" && invoices.length === 0 && (
        <Text size="sm" c="dimmed" component="div">
          {words.findingsHash} <AddressText value={keccakText(findings)} />
        </Text>
      )}
      <Group>
        <ActionButton action={action} disabled={!isWhole || areTooLarge(invoices)}>
          {words.signAndRecord}
        </ActionButton>
      </Group>
    </Stack>
  );
}
