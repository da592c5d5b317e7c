import { Group, NativeSelect, Stack, TextInput } from "@mantine/core";
import type { ReactNode } from "react";
import type { FleetLot } from "../../../../server/schemas/fleet.ts";
import { wholeIn } from "../../../../server/wording/typedAmount.ts";
import { useApiQuery, type ListAnswer } from "../../../api/api.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { Opened } from "../../../components/Opened.tsx";
import { gpuWords } from "../../../gpus/gpuWords.ts";
import { useWords } from "../../../language.tsx";
import { SealedNote } from "../../../sealed/SealedNote.tsx";
import { BondsPart } from "../BondsPart.tsx";
import { ComparisonPart } from "../ComparisonPart.tsx";
import { CorrectionsPart } from "../corrections/CorrectionsPart.tsx";
import { fleetWords } from "../../../parts/fleet/fleetWords.ts";
import { useMoney } from "../../../parts/fleet/money.ts";
import { NodesPart } from "../NodesPart.tsx";
import { SitesPart } from "../SitesPart.tsx";
import { TelemetryPart } from "../TelemetryPart.tsx";
import { useIsOwn } from "../../../parts/fleet/whose.ts";
import { lotWords } from "./lotWords.ts";

interface DetailsProps {
  operator: string | undefined;
  lots: ListAnswer<FleetLot>;
  lotId: string;
  onChoose: (lotId: string) => void;
  /** How often a row has asked for its lot's hours. Each time, their fold opens and takes the focus. */
  askedCount: number;
}

/** The folds at the foot of the fleet. Three of them are about the chosen lot. */
export function Details({ operator, lots, lotId, onChoose, askedCount }: DetailsProps) {
  const words = useWords(lotWords);
  const money = useMoney();
  const isOwn = useIsOwn();
  const lot = useApiQuery("/v1/lots/:lotId", { params: { lotId } }).data;
  const ofLot = (part: ReactNode) => (
    <Stack gap="md">
      <LotChoice lots={lots} lotId={lotId} onChoose={onChoose} />
      {part}
    </Stack>
  );
  return (
    <div>
      <Fold key={askedCount} title={words.hours} isSection isOpen={askedCount > 0}>
        <Opened takesFocus={askedCount > 0}>
          {ofLot(
            <>
              <TelemetryPart lotId={lotId} />
              <SealedNote lots={lot ? [lot] : []} />
            </>,
          )}
        </Opened>
      </Fold>
      <Fold title={words.comparison} isSection>
        {ofLot(money && <ComparisonPart lotId={lotId} money={money} />)}
      </Fold>
      <Fold title={words.places} isSection>
        <NodesPart operator={operator} />
        <SitesPart operator={operator} />
        <BondsPart operator={operator} />
      </Fold>
      {(operator !== undefined || isOwn(lot?.operator)) && (
        <Fold title={words.changes} isSection>
          {ofLot(
            money && lot && isOwn(lot.operator) && (
              <CorrectionsPart key={lotId} lot={lot} money={money} onCorrected={onChoose} />
            ),
          )}
        </Fold>
      )}
    </div>
  );
}

/** A choice among the lots of the table, or by number if the table has not all of them. */
function LotChoice({ lots, lotId, onChoose }: Pick<DetailsProps, "lots" | "lotId" | "onChoose">) {
  const words = useWords(fleetWords);
  const { lot: nameOf } = useWords(gpuWords);
  const lotIds = [...new Set([...(lots.data ?? []).map((lot) => lot.lotId), lotId])];
  if (lotIds.length === 1) return null;
  return (
    <Group gap="xs">
      <NativeSelect
        aria-label={words.lot}
        data={lotIds.map((value) => ({ value, label: nameOf(value) }))}
        value={lotId}
        onChange={({ target }) => onChoose(target.value)}
      />
      {lots.hasMore && (
        <TextInput
          aria-label={words.lotNumber}
          placeholder={words.lotNumber}
          inputMode="numeric"
          w={140}
          onChange={({ currentTarget }) => onChoose(wholeIn(currentTarget.value)?.toString() ?? lotIds[0]!)}
        />
      )}
    </Group>
  );
}
