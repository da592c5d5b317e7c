import { Group, TextInput } from "@mantine/core";
import { useState } from "react";
import { ALLOW } from "../../../../server/actions/power/delivering.ts";
import { typedCount } from "../../../../server/wording/typedAmount.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import type { Answers } from "../../../api/answers.ts";
import { useApiQuery, useWholeList } from "../../../api/api.tsx";
import { clearing } from "../../../components/clearing.ts";
import { DataTable } from "../../../components/DataTable.tsx";
import { Section } from "../../../components/Section.tsx";
import { useWords } from "../../../language.tsx";
import { powerWords } from "./powerWords.ts";

interface LeasedLot {
  readonly lotId: string;
  readonly leaseId: string;
}

/** The hours that lessees allow, for the leases of an account: as the lessee, who sets them, and as the operator. */
export function ConsentPart({ account }: { account: string }) {
  const words = useWords(powerWords);
  const taken =
    useWholeList("/v1/leases", "after", { query: { lessee: account, state: "Running", limit: 200 } }).data ?? [];
  const lots =
    useWholeList("/v1/lots", "after", { query: { operator: account, isCounted: "true", limit: 200 } }).data ?? [];
  const isTaken = (id: string) => taken.some(({ leaseId }) => leaseId === id);
  const given = lots.flatMap(({ lotId, leaseId }) => (leaseId === null || isTaken(leaseId) ? [] : { lotId, leaseId }));
  const allowances = useApiQuery("/v1/power/allowances", { query: { limit: 200 } }).data;
  if (taken.length + given.length === 0) return null;
  return (
    <Section title={words.consent} lead={words.consentLead}>
      <DataTable<LeasedLot>
        caption={words.consent}
        rows={[...taken, ...given]}
        rowKey={({ leaseId }) => leaseId}
        columns={[
          { title: words.lot, cell: ({ lotId }) => lotId },
          { title: words.lease, cell: ({ leaseId }) => leaseId },
          {
            title: words.allowed,
            isFigure: true,
            cell: ({ leaseId }) => <Allowed leaseId={leaseId} newest={allowances} />,
          },
          { title: "", cell: ({ leaseId }) => isTaken(leaseId) && <AllowForm leaseId={leaseId} /> },
        ]}
      />
    </Section>
  );
}

/** A lease is asked for by itself only if the first page of all allowances may have left it out. */
function Allowed({ leaseId, newest }: { leaseId: string; newest: Answers["/v1/power/allowances"] | undefined }) {
  const isCut = newest !== undefined && newest.next !== null;
  const own = useApiQuery("/v1/power/allowances", isCut ? { query: { lease: leaseId } } : null).data;
  const items = (isCut ? own : newest)?.items;
  return items === undefined ? "…" : (items.find((one) => one.leaseId === leaseId)?.hourCount ?? 0);
}

function AllowForm({ leaseId }: { leaseId: string }) {
  const words = useWords(powerWords);
  const [text, set] = useState("");
  const hourCount = typedCount(text, 0, 999_999);
  const isCount = hourCount !== undefined;
  const action = planned(words.allowTitle(leaseId), (context) =>
    ALLOW.plan(context, { lease: BigInt(leaseId), hours: BigInt(hourCount ?? 0) }),
  );
  return (
    <Group gap="xs" wrap="nowrap" align="flex-start" justify="flex-end">
      <TextInput
        size="xs"
        w="11rem"
        inputMode="numeric"
        aria-label={words.allowTitle(leaseId)}
        title={words.allowHint}
        value={text}
        onChange={({ currentTarget }) => set(currentTarget.value)}
        error={text !== "" && !isCount && words.notHours}
      />
      <ActionButton size="xs" disabled={!isCount} action={clearing(action, { set })}>
        {words.allow}
      </ActionButton>
    </Group>
  );
}
