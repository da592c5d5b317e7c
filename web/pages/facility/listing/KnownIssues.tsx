import { List, Stack, Text } from "@mantine/core";
import { lazy, Suspense } from "react";
import { OLDER_ISSUES } from "../../../../server/older/knownIssues.ts";
import {
  KNOWN_ISSUES,
  SEVERITIES,
  listUses,
  type KnownIssue,
} from "../../../../server/protocol/financing/knownIssues.ts";
import { counted } from "../../../../server/protocol/plural.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import { Fold } from "../../../components/Fold.tsx";
import { InEnglish } from "../../../components/InEnglish.tsx";
import { inBoth, useLanguage, useWords } from "../../../language.tsx";

const IssueText = lazy(() => import("./IssueText.tsx"));

// The build copies these pages of the manual beside the portal.
const ISSUES_PAGE = new URL("../../../../docs/rules/known-issues.md", import.meta.url).href;
const UPGRADING_PAGE = new URL("../../../../docs/guide/running/upgrading.md", import.meta.url).href;

const issueWords = inBoth({
  en: {
    title: (count: number, isMore: boolean) =>
      `${isMore ? "More than " : ""}${counted(count, "known issue")} of the contracts`,
    lead: "These defects can hurt a deal with this facility's terms.",
    issuesPage: "The manual's page “Known issues”",
    upgradingPage: "The manual's page “Upgrading”, on older contracts",
    older:
      "This facility runs on contracts of version 0.9.0 or earlier, which also have errors that lose money and were fixed later. For example, an operator can put off enforcement while telemetry is halted, or have sound loans liquidated.",
    none: "None",
    further: (use: string) => `Only with ${use}`,
  },
  ja: {
    title: (count, isMore) => `コントラクトの既知の問題（${count}件${isMore ? "ほか" : ""}）`,
    lead: "この案件の条件では、次の不具合の影響を受けるおそれがあります。",
    issuesPage: "マニュアルの「Known issues」",
    upgradingPage: "旧版のコントラクトに関するマニュアルの「Upgrading」",
    older:
      "この案件はバージョン0.9.0以前のコントラクトで動作しており、後の版で修正された、損失につながる不具合も残っています。たとえば、GPU事業者は報告の停止中に担保権の実行を遅らせたり、健全な借入を清算させたりできます。",
    none: "なし",
    further: (use) => `${use}を利用する場合に限る`,
  },
});

function ManualLink({ href, text }: { href: string; text: string }) {
  return (
    <a href={href} target="_blank" rel="noreferrer">
      {text}
      <InEnglish />
    </a>
  );
}

/** The texts describe the present contracts, so an older facility's issues have only their titles. */
function IssueList({ issues, hasTexts }: { issues: readonly KnownIssue[]; hasTexts: boolean }) {
  const { language } = useLanguage();
  return (
    <List type="ordered" size="sm" spacing="xs" mt="xs" withPadding>
      {issues.map(({ number, title }) => (
        <List.Item key={number} value={number}>
          <b>{title[language]}</b>
          <Suspense>{hasTexts && <IssueText number={number} />}</Suspense>
        </List.Item>
      ))}
    </List>
  );
}

/** The known defects of the contracts that a facility's terms expose it to. */
export function KnownIssues({ facility }: { facility: Facility }) {
  const words = useWords(issueWords);
  const { language } = useLanguage();
  const all = facility.hasAgentPowers ? KNOWN_ISSUES : OLDER_ISSUES;
  const groups = Object.entries(SEVERITIES)
    .filter(([name]) => all.some(({ severity }) => severity === name))
    .map(([name, heading]) => ({
      heading: heading[language],
      group: all.filter(({ number, severity }) => severity === name && facility.knownIssues.includes(number)),
    }));
  return (
    <Fold
      id="known-issues"
      title={words.title(facility.knownIssues.length, facility.isBeforeRevision)}
      isOpen={facility.isBeforeRevision}
      lead={words.lead}
      isSection
    >
      <Stack gap="md">
        {facility.isBeforeRevision && (
          <Text size="sm" className="warn">
            {words.older}
          </Text>
        )}
        {groups.map(({ heading, group }) => (
          <div key={heading}>
            <h3>{heading}</h3>
            {group.length === 0 && <Text size="sm">{words.none}</Text>}
            <IssueList issues={group} hasTexts={facility.hasAgentPowers} />
          </div>
        ))}
        {listUses(all).map(({ words: use, issues }) => (
          <div key={use.en}>
            <h3>{words.further(use[language])}</h3>
            <IssueList issues={issues} hasTexts={facility.hasAgentPowers} />
          </div>
        ))}
        <ManualLink href={ISSUES_PAGE} text={words.issuesPage} />
        {!facility.hasAgentPowers && <ManualLink href={UPGRADING_PAGE} text={words.upgradingPage} />}
      </Stack>
    </Fold>
  );
}
