import { Button, Group, Stack, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { Link } from "wouter";
import type { LotDetail } from "../../../server/schemas/api.ts";
import type { Alert } from "../../../server/schemas/registry.ts";
import { BUDGET_WORDS } from "../../../server/wording/budgetWords.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { useList } from "../../api/api.tsx";
import { Amount } from "../../components/Amount.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { epochText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { fleetWords } from "../../parts/fleet/fleetWords.ts";
import { Mark } from "../../parts/fleet/Mark.tsx";
import { useMoney } from "../../parts/fleet/money.ts";
import { useCostOverruns } from "./useCostOverruns.ts";
import { useHostnames } from "./useHostnames.ts";
import { ROW_COUNT } from "./way/useUnfinished.ts";

const TONES = { critical: "bad", warning: "warn", notice: "plain" } as const;

/** The alerts of a fleet, and the facilities whose fee does not pay for running the lots that are shown. */
export function useAttention(operator: string | undefined, lots: readonly LotDetail[] | undefined) {
  const alerts = useList("/v1/alerts", "after", { query: { operator, limit: ROW_COUNT } });
  const overruns = useCostOverruns(lots);
  const isAlarming = overruns.length > 0 || alerts.data?.some(({ severity }) => severity !== "notice") === true;
  return { alerts, overruns, isAlarming };
}

interface AlertsPartProps {
  attention: ReturnType<typeof useAttention>;
  hasMoreLots: boolean;
}

/** What needs attention now, the most serious first. It shows nothing while all is well. */
export function AlertsPart({ attention: { alerts, overruns }, hasMoreLots }: AlertsPartProps) {
  const words = useWords(fleetWords);
  const { language } = useLanguage();
  const hostnames = useHostnames(alerts.data);
  if (alerts.problem === undefined && (alerts.data?.length ?? 0) + overruns.length === 0) return null;
  return (
    <Section title={words.alertsTitle} footer={hasMoreLots && <small>{words.costsOfShown}</small>}>
      <Answered of={alerts} isEmpty={() => false}>
        {(list) => (
          <Stack gap="sm" component="ul" m={0} p={0} style={{ listStyle: "none" }} data-testid="alerts">
            {list.map((alert) => (
              <AlertLine key={alert.alertId} alert={alert} hostname={hostnames.get(alert.nodeId ?? "")} />
            ))}
            {overruns.map(({ address, name }) => (
              <Line key={address} severity="warning" title={BUDGET_WORDS[language].overFeeTitle}>
                {" · "}
                <Link href={`/facilities/${address}`}>{shownName(name, language)}</Link>
              </Line>
            ))}
          </Stack>
        )}
      </Answered>
      {alerts.hasMore && (
        <Button variant="default" size="xs" mt="md" loading={alerts.isLoadingMore} onClick={alerts.more}>
          {words.more}
        </Button>
      )}
    </Section>
  );
}

function Line({ severity, title, children }: { severity: Alert["severity"]; title: string; children: ReactNode }) {
  const words = useWords(fleetWords);
  return (
    <Group component="li" gap="sm" align="flex-start" wrap="nowrap">
      <div style={{ minWidth: 72, flex: "none" }}>
        <Mark tone={TONES[severity]}>{words[severity]}</Mark>
      </div>
      <div className="dim">
        <b>{title}</b>
        {children}
      </div>
    </Group>
  );
}

function AlertLine({ alert, hostname }: { alert: Alert; hostname: string | undefined }) {
  const words = useWords(fleetWords);
  const { language } = useLanguage();
  const money = useMoney();
  const { kind, severity, lotId, nodeId, disputeId, level, epoch, assets, sinceAt, deadlineAt } = alert;
  const about = [
    lotId !== null && words.ofLot(lotId),
    hostname ?? false,
    nodeId !== null && words.ofNode(nodeId),
    disputeId !== null && words.ofDispute(disputeId),
    level !== null && words.ofLevel(String(level)),
    epoch !== null && epochText(epoch, language),
  ].filter((part) => part !== false);
  return (
    <Line severity={severity} title={words[kind]}>
      {about.map((part) => ` · ${part}`)}
      <Text size="xs" c="dimmed" component="div">
        {assets !== null && money !== undefined && (
          <>
            <Amount assets={assets} {...money} />
            {" · "}
          </>
        )}
        {sinceAt !== null && (
          <>
            {words.since} <When at={sinceAt} />
          </>
        )}
        {deadlineAt !== null && (
          <>
            {sinceAt !== null && " · "}
            {words.until} <When at={deadlineAt} isLocal />
          </>
        )}
      </Text>
    </Line>
  );
}
