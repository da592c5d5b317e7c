import { Button, Group, Stack, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { Link } from "wouter";
import type { LotDetail } from "../../../server/schemas/api.ts";
import type { Alert } from "../../../server/schemas/registry.ts";
import { BUDGET_WORDS } from "../../../server/wording/budgetWords.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { useList, type ListAnswer } from "../../api/api.tsx";
import { Amount } from "../../components/Amount.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { epochText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { fleetWords } from "./fleetWords.ts";
import { Mark } from "./Mark.tsx";
import { useMoney } from "./money.ts";
import { useCostOverruns } from "./useCostOverruns.ts";
import { useHostnames } from "./useHostnames.ts";
import { wayOf } from "./way/steps.ts";
import { ROW_COUNT, useFleet } from "./way/useFleet.ts";
import { wayWords } from "./way/wayWords.ts";

const TONES = { critical: "bad", warning: "warn", notice: "plain" } as const;

/** What needs attention now: the alerts, the most serious first, then the steps that are open. */
export function AlertsPart({ operator, lots }: { operator: string | undefined; lots: ListAnswer<LotDetail> }) {
  const words = useWords(fleetWords);
  const way = useWords(wayWords);
  const { language } = useLanguage();
  const alerts = useList("/v1/alerts", "after", { query: { operator, limit: ROW_COUNT } });
  const open = useFleet(operator, alerts.data);
  const overruns = useCostOverruns(lots.data);
  const unread = [alerts, open].find(({ hasMore }) => hasMore);
  const hostnames = useHostnames(alerts.data);
  return (
    <Section title={words.alertsTitle} footer={lots.hasMore && <small>{words.costsOfShown}</small>}>
      <Answered of={alerts} isEmpty={() => false}>
        {(list) => (
          <Answered of={open} isEmpty={(steps) => list.length + overruns.length + steps.length === 0} empty={<Calm />}>
            {(steps) => (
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
                {steps.map(({ kind, lotId }) => (
                  <Line key={`${kind} ${lotId}`} severity="notice" title={words[kind]}>
                    {" · "}
                    <Link href={wayOf(lotId)}>{way.title(lotId)}</Link>
                  </Line>
                ))}
              </Stack>
            )}
          </Answered>
        )}
      </Answered>
      {unread && (
        <Button variant="default" size="xs" mt="md" loading={unread.isLoadingMore} onClick={unread.more}>
          {words.moreAlerts}
        </Button>
      )}
    </Section>
  );
}

function Calm() {
  const words = useWords(fleetWords);
  return (
    <Group gap={8} wrap="nowrap">
      <span className="good" style={{ display: "flex" }}>
        <Glyph name="check" />
      </span>
      <Text size="sm">
        <b>{words.noAlerts}.</b>{" "}
        <Text span inherit c="dimmed">
          {words.noAlertsHint}
        </Text>
      </Text>
    </Group>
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
