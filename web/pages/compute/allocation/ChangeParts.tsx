import { Checkbox, Group, Stack, Text } from "@mantine/core";
import { useState } from "react";
import { EXTEND, STOP } from "../../../../server/actions/compute/renting.ts";
import { firstText } from "../../../../server/actions/fields.ts";
import type { AllocationDetail } from "../../../../server/schemas/compute/allocation.ts";
import { AHEAD_HOUR_COUNT } from "../../../../server/protocol/compute/sale.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { Section } from "../../../components/Section.tsx";
import { useWords } from "../../../language.tsx";
import { CountField, Fields, useCount } from "../../../parts/compute/fields.tsx";
import { Form } from "../../../parts/compute/Form.tsx";
import { useFormatter } from "../../../parts/compute/formatter.tsx";
import { allocationWords } from "./allocationWords.ts";

// How the user of an allocation keeps it longer, or leaves it.

export function ExtendPart({ allocation: { allocationId, deviceIndexes } }: { allocation: AllocationDetail }) {
  const words = useWords(allocationWords);
  const hours = useCount(firstText(EXTEND.fields.hours), AHEAD_HOUR_COUNT);
  const hasDevices = deviceIndexes.length > 0;
  const action = planned(EXTEND.title, (context) =>
    EXTEND.plan(context, { allocation: BigInt(allocationId), hours: BigInt(hours.count!) }),
  );
  return (
    <Section title={words.extend} lead={hasDevices ? words.extendLead : words.extendLater}>
      <Form action={action} disabled={!hasDevices || hours.count === undefined}>
        <Fields>
          <CountField label={words.moreHours} input={hours} />
        </Fields>
      </Form>
    </Section>
  );
}

interface StopProps {
  allocation: AllocationDetail;
  cost: NonNullable<AllocationDetail["stopNow"]>;
}

export function StopPart({ allocation: { allocationId, isWaived, nextAllocationId }, cost }: StopProps) {
  const { cash } = useFormatter();
  const words = useWords(allocationWords);
  const [isComplaint, setComplaint] = useState(false);
  const action = planned(STOP.title, (context) =>
    STOP.plan(context, { allocation: BigInt(allocationId), complain: isComplaint || undefined }),
  );
  return (
    <Section title={words.stop} lead={words.stopLead}>
      <Stack data-testid="stop">
        <Figures perRow={2}>
          <Figure label={words.stopRefund}>{cash(cost.refundAssets)}</Figure>
          <Figure label={words.stopFee} note={isWaived && BigInt(cost.feeAssets) === 0n ? words.waived : undefined}>
            {cash(cost.feeAssets)}
          </Figure>
        </Figures>
        {nextAllocationId !== null && <Text size="sm">{words.withExtensions}</Text>}
        <Checkbox
          label={words.complain}
          description={words.complainHint}
          checked={isComplaint}
          onChange={(event) => setComplaint(event.currentTarget.checked)}
        />
        <Group>
          <ActionButton action={action} color="red" />
        </Group>
      </Stack>
    </Section>
  );
}
