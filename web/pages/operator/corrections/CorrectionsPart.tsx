import { Divider, Group, SimpleGrid, Stack, Text, TextInput, Title } from "@mantine/core";
import { useRef, useState } from "react";
import type { LotDetail } from "../../../../server/protocol/api/api.ts";
import type { ReplacedRow } from "../../../../server/protocol/hardware/replacement.ts";
import { ActionButton } from "../../../action/action.tsx";
import { textOfAmount } from "../../../amount.ts";
import { AmountField, useAmountInput } from "../../../components/AmountField.tsx";
import { Section } from "../../../components/Section.tsx";
import { useWords } from "../../../language.tsx";
import type { Money } from "../money.ts";
import { useDayOf } from "../register/LotPart.tsx";
import { useFormatter } from "../useFormatter.ts";
import { correctAction, replaceAction, retireAction, unbondAction, type Correction } from "./correctionActions.ts";
import { correctionWords, replacementWords } from "./correctionWords.ts";

interface CorrectionsPartProps {
  lot: LotDetail;
  money: Money;
  /** Called with the id of the lot that took this one's place. */
  onCorrected: (lotId: string) => void;
}

/** What an operator can change about its lot: a board, a wrong cost or day, or its end. */
export function CorrectionsPart({ lot, money, onCorrected }: CorrectionsPartProps) {
  const words = useWords(correctionWords);
  const correction = { words, format: useFormatter(money), lot };
  return (
    <Section title={words.title(lot.lotId)}>
      <Stack gap="md" data-testid="corrections">
        {!lot.isRetired && (
          <>
            <ReplaceForm correction={correction} />
            <Divider />
          </>
        )}
        <CorrectForm correction={correction} money={money} onCorrected={onCorrected} />
      </Stack>
    </Section>
  );
}

function Heading({ title, lead }: { title: string; lead: string }) {
  return (
    <div>
      <Title order={3} size="h6">
        {title}
      </Title>
      <Text size="sm" c="dimmed">
        {lead}
      </Text>
    </div>
  );
}

const NO_ROW: ReplacedRow = { old: "", uuid: "", serial: "" };

function ReplaceForm({ correction }: { correction: Correction }) {
  const { words } = correction;
  const faults = useWords(replacementWords);
  const [row, setRow] = useState(NO_ROW);
  return (
    <Stack gap="xs">
      <Heading title={words.replaceTitle} lead={words.replaceLead} />
      <SimpleGrid cols={{ base: 1, sm: 3 }} spacing="sm">
        {(["old", "uuid", "serial"] as const).map((name) => (
          <TextInput
            key={name}
            label={words[name]}
            value={row[name]}
            onChange={(event) => setRow({ ...row, [name]: event.currentTarget.value })}
            spellCheck={false}
          />
        ))}
      </SimpleGrid>
      <Group>
        <ActionButton
          variant="default"
          disabled={row.old.trim() === "" || `${row.uuid}${row.serial}`.trim() === ""}
          action={{ ...replaceAction(correction, row, faults), onDone: () => setRow(NO_ROW) }}
        >
          {words.replace}
        </ActionButton>
      </Group>
    </Stack>
  );
}

function CorrectForm({
  correction,
  money,
  onCorrected,
}: Omit<CorrectionsPartProps, "lot"> & { correction: Correction }) {
  const { words, lot } = correction;
  const commissioned = new Date(Number(lot.commissionedAt) * 1000);
  const registeredDay = Number.isNaN(commissioned.getTime()) ? "" : commissioned.toISOString().slice(0, 10);
  const cost = useAmountInput(money.decimalCount, textOfAmount(BigInt(lot.costAssets), money.decimalCount));
  const [day, setDay] = useState(registeredDay);
  const commissionedAt = useDayOf()(day);
  const newId = useRef<string>(undefined);
  const hindrance = lot.lienHolder !== null ? words.pledged : lot.leaseId !== null ? words.leased : undefined;
  if (hindrance !== undefined) return <Heading title={words.correctTitle} lead={hindrance} />;
  const isChanged = lot.isRetired || cost.units !== BigInt(lot.costAssets) || day !== registeredDay;
  const figures = { costAssets: cost.units ?? 0n, commissionedAt: commissionedAt ?? 0n };
  const action = {
    // eslint-disable-next-line react-hooks/refs -- the function is called when the lot is registered, not while rendering
    ...correctAction(correction, figures, (lotId) => (newId.current = lotId)),
    onDone: () => newId.current !== undefined && onCorrected(newId.current),
  };
  return (
    <Stack gap="xs">
      <Heading title={words.correctTitle} lead={lot.isRetired ? words.againLead : words.correctLead} />
      <SimpleGrid cols={{ base: 1, sm: 3 }} spacing="sm">
        <AmountField label={words.cost} input={cost} unit={money.unit} />
        <TextInput
          type="date"
          label={words.day}
          value={day}
          onChange={(event) => setDay(event.currentTarget.value)}
          error={commissionedAt === undefined && words.badDay}
        />
      </SimpleGrid>
      <Group gap="xs">
        <ActionButton
          variant="default"
          disabled={!isChanged || cost.units === undefined || commissionedAt === undefined}
          action={action}
        >
          {lot.isRetired ? words.again : words.correct}
        </ActionButton>
        {!lot.isRetired && (
          <ActionButton variant="default" action={retireAction(correction)}>
            {words.retire}
          </ActionButton>
        )}
        {lot.isRetired && (
          <ActionButton variant="default" action={unbondAction(correction)}>
            {words.unbond}
          </ActionButton>
        )}
      </Group>
    </Stack>
  );
}
