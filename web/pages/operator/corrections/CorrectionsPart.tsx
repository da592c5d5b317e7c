import { Divider, Group, SimpleGrid, Stack, TextInput } from "@mantine/core";
import { useState } from "react";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import type { ReplacedRow } from "../../../../server/protocol/hardware/replacement.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { useIsOlderSystem } from "../../../api/olderSystem.ts";
import { textOfAmount } from "../../../amount.ts";
import { AmountField, useAmountInput } from "../../../components/AmountField.tsx";
import { Hint } from "../../../components/Hint.tsx";
import { Section } from "../../../components/Section.tsx";
import { dateValue } from "../../../format.ts";
import { useKept } from "../../../kept.ts";
import { useWords } from "../../../language.tsx";
import type { Money } from "../../../parts/fleet/money.ts";
import { useDayOf } from "../register/LotPart.tsx";
import { correctionWords } from "./correctionWords.ts";

const loadLots = () => import("../../../../server/actions/operator/lots.ts");

interface CorrectionsPartProps {
  lot: LotDetail;
  money: Money;
  /** Called with the id of the lot that took this one's place. */
  onCorrected: (lotId: string) => void;
}

/** What an operator can change about its lot: a board, a wrong cost or day, or its end. */
export function CorrectionsPart({ lot, money, onCorrected }: CorrectionsPartProps) {
  const words = useWords(correctionWords);
  return (
    <Section title={words.title(lot.lotId)}>
      <Stack gap="md" data-testid="corrections">
        {!lot.isRetired && (
          <>
            <ReplaceForm lotId={lot.lotId} />
            <Divider />
          </>
        )}
        <CorrectForm lot={lot} money={money} onCorrected={onCorrected} />
      </Stack>
    </Section>
  );
}

function Heading({ title, lead }: { title: string; lead: string }) {
  return (
    <div>
      <h3>{title}</h3>
      <Hint>{lead}</Hint>
    </div>
  );
}

const NO_ROW: ReplacedRow = { old: "", uuid: "", serial: "" };

function ReplaceForm({ lotId }: { lotId: string }) {
  const words = useWords(correctionWords);
  const [row, setRow] = useKept(`replacement/${lotId}`, NO_ROW);
  const action = planned(words.replace, async (context) => {
    const { planReplacing } = await import("./replacing.ts");
    return await planReplacing(context, BigInt(lotId), row);
  });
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
          action={{ ...action, onDone: () => setRow(NO_ROW) }}
        />
      </Group>
    </Stack>
  );
}

function CorrectForm({ lot, money, onCorrected }: CorrectionsPartProps) {
  const words = useWords(correctionWords);
  const registeredDay = dateValue(lot.commissionedAt);
  const cost = useAmountInput(money.decimalCount, textOfAmount(BigInt(lot.costAssets), money.decimalCount));
  const [day, setDay] = useState(registeredDay);
  const commissionedAt = useDayOf()(day);
  const isOlderSystem = useIsOlderSystem();
  const hindrance = lot.lienHolder !== null ? words.pledged : lot.leaseId !== null ? words.leased : undefined;
  if (hindrance !== undefined) return <Heading title={words.correctTitle} lead={hindrance} />;
  const isChanged = lot.isRetired || cost.units !== BigInt(lot.costAssets) || day !== registeredDay;
  const figures = { costAssets: cost.units ?? 0n, commissionedAt: commissionedAt ?? 0n };
  const lotId = BigInt(lot.lotId);
  const action = planned(
    lot.isRetired ? words.again : words.correct,
    async (context) => {
      const [{ planCorrection }, { lotWith }] = await Promise.all([loadLots(), import("../register/enrolAction.ts")]);
      return await planCorrection(context, lotId, figures, () =>
        lotWith(lot.operator, BigInt(lot.siteId), lot.identityRoot),
      );
    },
    (outcome) => onCorrected(String((outcome as { lotId: bigint }).lotId)),
  );
  const retire = planned(words.retire, async (context) => (await loadLots()).retireLot.plan(context, { lot: lotId }));
  const unbond = planned(words.unbond, async (context) => {
    const { takeBondBack } = await import("../../../../server/actions/operator/bonds.ts");
    return await takeBondBack.plan(context, { lot: lotId });
  });
  const ending = <ActionButton variant="default" action={lot.isRetired ? unbond : retire} />;
  // A correction registers a new lot, which an older deployment refuses.
  if (isOlderSystem) return <Group>{ending}</Group>;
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
        />
        {ending}
      </Group>
    </Stack>
  );
}
