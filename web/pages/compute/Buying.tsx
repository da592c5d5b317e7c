import { Alert, Group } from "@mantine/core";
import { useState, type ReactNode } from "react";
import { Redirect } from "wouter";
import { BUY, spotPlan, type Purchase } from "../../../server/actions/compute/buying.ts";
import { RENT, rentPlan } from "../../../server/actions/compute/renting.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useApiQuery } from "../../api/api.tsx";
import { KeyField, useKey } from "../../parts/compute/fields.tsx";
import { useFormatter } from "../../parts/compute/formatter.tsx";
import { AllocationLink } from "../../parts/compute/delivery.tsx";
import { MachineText } from "./MachineText.tsx";

interface BuyingProps {
  /** Empty while nothing can be bought. */
  purchases: readonly Purchase[];
  /** Whether all of them have a bastion. */
  isHosted: boolean;
  /** Stands before the buttons. */
  children?: ReactNode;
}

/** The buttons that pay for hours. Hosts can be rented in one go: bought, and allocated to a key. */
export function Buying({ purchases, isHosted, children }: BuyingProps) {
  const { words } = useFormatter();
  const key = useKey();
  const [allocationIds, setAllocationIds] = useState<readonly bigint[]>([]);
  const renting = planned(
    RENT.title,
    (context) => rentPlan(context, purchases, key.key!),
    (outcome) => setAllocationIds((outcome as { allocationIds: bigint[] }).allocationIds),
  );
  // A single allocation's page opens as soon as the API knows it.
  const only = allocationIds.length === 1 ? { params: { allocationId: String(allocationIds[0]) } } : null;
  const rented = useApiQuery("/v1/compute/allocations/:allocationId", only).data;
  if (rented !== undefined) return <Redirect to={`/compute/allocations/${rented.allocationId}`} />;
  const seriesIds = [...new Set(purchases.map(({ series }) => series.seriesId))];
  return (
    <>
      {seriesIds.map((id) => (
        <MachineText key={id} seriesId={id} isNamed={seriesIds.length > 1} />
      ))}
      {isHosted && <KeyField input={key} />}
      <Group justify="flex-end">
        {children}
        <ActionButton
          action={planned(BUY.title, (context) => spotPlan(context, purchases))}
          variant={isHosted ? "default" : "filled"}
          disabled={purchases.length === 0}
        />
        {isHosted && <ActionButton action={renting} disabled={purchases.length === 0 || key.key === undefined} />}
      </Group>
      {allocationIds.length > 0 && (
        <Alert color="gray" title={words.rented} role="status">
          <Group gap="md">
            {allocationIds.map((id) => (
              <AllocationLink key={id} allocationId={String(id)} />
            ))}
          </Group>
        </Alert>
      )}
    </>
  );
}
