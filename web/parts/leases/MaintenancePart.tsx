import { Group, NativeSelect, Stack, Text, TextInput } from "@mantine/core";
import { useInputState } from "@mantine/hooks";
import { useState } from "react";
import { firstText } from "../../../server/actions/fields.ts";
import { agreeToMaintenance, announceMaintenance } from "../../../server/actions/operator/leases.ts";
import type { Lease } from "../../../server/schemas/leases.ts";
import type { Maintenance } from "../../../server/schemas/operators.ts";
import {
  MAINTENANCE_REASON_WORDS,
  MAINTENANCE_REASONS,
  WINDOW_FAULT_WORDS,
  MAX_MAINTENANCE_HOUR_COUNT,
  leftHourCount,
  periodIndexAt,
  windowFaultText,
  windowFrom,
  type MaintainedLease,
} from "../../../server/protocol/leasing/maintenance.ts";
import { typedCount } from "../../../server/wording/typedAmount.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useApiQuery } from "../../api/api.tsx";
import { DataTable } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { Fault } from "../../components/Warning.tsx";
import { When } from "../../components/When.tsx";
import { deadlineText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useIsOwn } from "../fleet/whose.ts";
import { maintenanceWords } from "./maintenanceWords.ts";

/** The maintenance of a lease: the lessee agrees to hours, the operator announces windows, and both see them. */
export function MaintenancePart({ lease }: { lease: Lease }) {
  const words = useWords(maintenanceWords);
  const { language } = useLanguage();
  const isOwn = useIsOwn();
  const { leaseId, lotId, endCount } = lease;
  const maintenance = useApiQuery("/v1/leases/:leaseId/maintenance", { params: { leaseId } });
  const operator = useApiQuery("/v1/lots/:lotId", { params: { lotId } }).data?.operator;
  const nowAt = BigInt(useApiQuery("/v1/summary").data?.chainTimeAt ?? 0);
  if (maintenance.data?.isPossible === false) return null;
  const isRunning = lease.state === "Running";
  return (
    <Section title={words.title} lead={words.lead}>
      <Answered of={maintenance}>
        {({ agreedHourCount, windows }) => {
          const maintained: MaintainedLease = {
            startAt: BigInt(lease.startAt),
            endCount,
            agreedHourCount,
            windows: windows.map((one) => ({ ...one, fromAt: BigInt(one.fromAt), untilAt: BigInt(one.untilAt) })),
          };
          const left = leftHourCount(maintained, periodIndexAt(maintained.startAt, nowAt, endCount));
          return (
            <Stack gap="sm" data-testid="maintenance">
              <Text size="sm">
                {agreedHourCount === 0 ? words.notAgreed : words.agreed(String(agreedHourCount), String(left))}
              </Text>
              {isRunning && isOwn(lease.lessee) && <AgreeForm leaseId={leaseId} agreedHourCount={agreedHourCount} />}
              {isRunning && isOwn(operator) && agreedHourCount > 0 && (
                <AnnounceForm leaseId={leaseId} lease={maintained} nowAt={nowAt} />
              )}
              <DataTable<Maintenance["windows"][number]>
                caption={words.title}
                rows={windows}
                rowKey={({ fromAt }) => fromAt}
                empty={agreedHourCount > 0 ? <Empty title={words.noWindows} /> : <></>}
                columns={[
                  { title: words.from, cell: ({ fromAt }) => <When at={fromAt} isLocal /> },
                  { title: words.until, cell: ({ untilAt }) => <When at={untilAt} isLocal /> },
                  { title: words.reason, cell: ({ reason }) => MAINTENANCE_REASON_WORDS[reason][language] },
                  { title: words.announcedAt, cell: ({ announcedAt }) => <When at={announcedAt} /> },
                ]}
              />
            </Stack>
          );
        }}
      </Answered>
    </Section>
  );
}

function wholeOf(text: string): number {
  return typedCount(text, 0, 999_999) ?? Number.NaN;
}

function AgreeForm({ leaseId, agreedHourCount }: { leaseId: string; agreedHourCount: number }) {
  const words = useWords(maintenanceWords);
  const [hours, setHours] = useInputState("");
  const hourCount = wholeOf(hours);
  const isSound = hourCount > agreedHourCount && hourCount <= MAX_MAINTENANCE_HOUR_COUNT;
  const action = planned(words.agreeTitle(leaseId), (context) =>
    agreeToMaintenance.plan(context, { lease: BigInt(leaseId), hours: BigInt(hourCount) }),
  );
  return (
    <Group align="flex-start" gap="sm">
      <TextInput
        label={words.hoursAYear}
        inputMode="numeric"
        value={hours}
        onChange={setHours}
        error={hours !== "" && !isSound && words.badHours(String(agreedHourCount), String(MAX_MAINTENANCE_HOUR_COUNT))}
        w={220}
      />
      <ActionButton mt={25} disabled={!isSound} action={{ ...action, onDone: () => setHours("") }}>
        {words.agree}
      </ActionButton>
    </Group>
  );
}

function AnnounceForm({ leaseId, lease, nowAt }: { leaseId: string; lease: MaintainedLease; nowAt: bigint }) {
  const words = useWords(maintenanceWords);
  const { language } = useLanguage();
  const [from, setFrom] = useInputState("");
  const [hours, setHours] = useInputState("");
  const [reason, setReason] = useState(firstText(announceMaintenance.fields.reason));
  const fromMs = Date.parse(from);
  const hourCount = wholeOf(hours);
  const found =
    hours === "" || !(fromMs > 0) ? undefined : windowFrom(lease, BigInt(Math.floor(fromMs / 1000)), hourCount, nowAt);
  const window = found === undefined || "code" in found ? undefined : found;
  const time = (at: bigint) => deadlineText(at, language);
  const action = planned(words.announceTitle(leaseId), (context) =>
    announceMaintenance.plan(context, {
      lease: BigInt(leaseId),
      from: window!.fromAt,
      hours: BigInt(hourCount),
      reason,
    }),
  );
  return (
    <Stack gap={4}>
      <Group align="flex-end" gap="sm">
        <TextInput
          type="datetime-local"
          label={words.fromField(new Intl.DateTimeFormat().resolvedOptions().timeZone)}
          value={from}
          onChange={setFrom}
        />
        <TextInput label={words.hours} inputMode="numeric" value={hours} onChange={setHours} w={100} />
        <NativeSelect
          label={words.reason}
          data={MAINTENANCE_REASONS.map((value) => ({
            value: value.toLowerCase(),
            label: MAINTENANCE_REASON_WORDS[value][language],
          }))}
          value={reason}
          onChange={(event) => setReason(event.currentTarget.value)}
        />
        <ActionButton disabled={window === undefined} action={{ ...action, onDone: () => setHours("") }}>
          {words.announce}
        </ActionButton>
      </Group>
      {found !== undefined && "code" in found && (
        <Fault>{windowFaultText(found, WINDOW_FAULT_WORDS[language], time)}</Fault>
      )}
    </Stack>
  );
}
