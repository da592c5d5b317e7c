import { Button, NativeSelect, Stack } from "@mantine/core";
import { useState } from "react";
import { COMMIT } from "../../../../server/actions/power/delivering.ts";
import type { PowerEvent } from "../../../../server/schemas/power.ts";
import { KWH_DECIMAL_COUNT, mostOfferedWh } from "../../../../server/protocol/power/amounts.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { AmountField, useAmountInput } from "../../../components/AmountField.tsx";
import { clearing } from "../../../components/clearing.ts";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { Warning } from "../../../components/Warning.tsx";
import { useWords } from "../../../language.tsx";
import { isSealedLot } from "../../../sealed/SealedNote.tsx";
import { sealedWords } from "../../../sealed/sealedWords.ts";
import { useOwnLots } from "../useOwnLots.ts";
import { Hours } from "./Figures.tsx";
import { powerWords } from "./powerWords.ts";

/** Commits one of the account's lots at the event's site. */
export function CommitForm({ event, onClose }: { event: PowerEvent; onClose: () => void }) {
  const words = useWords(powerWords);
  const { curtailing } = useWords(sealedWords);
  const own = useOwnLots();
  const lots = own.data?.filter(({ siteId, isRetired }) => siteId === event.siteId && !isRetired) ?? [];
  const [chosenId, choose] = useState<string>();
  const lot = lots.find(({ lotId }) => lotId === chosenId) ?? lots[0];
  const offer = useAmountInput(KWH_DECIMAL_COUNT);
  const mostWh = lot === undefined ? 0n : mostOfferedWh(lot, event);
  const action = planned(words.commitTitle(event.eventId), (context) =>
    COMMIT.plan(context, { event, lot: BigInt(lot!.lotId), kwh: offer.units! }),
  );
  return (
    <Section
      title={words.commitTitle(event.eventId)}
      lead={<Hours {...event} />}
      actions={
        <Button size="xs" variant="default" onClick={onClose}>
          {words.close}
        </Button>
      }
    >
      <Answered of={own} isEmpty={() => lot === undefined} empty={<Empty title={words.noLots} />}>
        {() => (
          <Stack maw={420}>
            <NativeSelect
              label={words.lot}
              value={lot!.lotId}
              onChange={({ currentTarget }) => choose(currentTarget.value)}
              data={lots.map((one) => ({
                value: one.lotId,
                label: words.lotChoice(one.lotId, one.gpuCount, one.modelName),
              }))}
            />
            {isSealedLot(lot!) && <Warning>{curtailing}</Warning>}
            <AmountField label={words.offer} input={offer} unit="kWh" most={mostWh} mostLabel={words.most} />
            <ActionButton action={clearing(action, offer)} disabled={offer.units === undefined || offer.units > mostWh}>
              {words.preview}
            </ActionButton>
          </Stack>
        )}
      </Answered>
    </Section>
  );
}
