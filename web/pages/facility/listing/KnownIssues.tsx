import { List, Stack, Text } from "@mantine/core";
import { OLDER_ISSUES } from "../../../../server/older/knownIssues.ts";
import {
  KNOWN_ISSUES,
  SEVERITIES,
  listUses,
  type KnownIssue,
} from "../../../../server/protocol/financing/knownIssues.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import { Fold } from "../../../components/Fold.tsx";
import { inBoth, useLanguage, useWords } from "../../../language.tsx";

const issueWords = inBoth({
  en: {
    title: (numbers: string) => `Known issues of the contracts: ${numbers}`,
    lead: "These defects can hurt a deal with this facility's terms. The manual's page “Known issues” says who can cause each, and the most that it can cost. ",
    older:
      "This facility runs on contracts of version 0.9.0 or earlier, which also have errors that lose money and were fixed later. For example, an operator can put off enforcement while telemetry is halted, or have sound loans liquidated. The manual's page “Upgrading” lists them.",
    more: " and more",
    none: "None",
    further: (use: string, numbers: string) => `With ${use}, also ${numbers}.`,
  },
  ja: {
    title: (numbers) => `コントラクトの既知の問題：${numbers}`,
    lead: "この案件の条件では、次の不具合の影響を受けるおそれがあります。誰が引き起こせるかと損失の上限は、マニュアルの「Known issues」にあります。",
    older:
      "この案件はバージョン0.9.0以前のコントラクトで動作しており、後の版で修正された、損失につながる不具合も残っています。たとえば、GPU事業者は報告の停止中に担保権の実行を遅らせたり、健全な借入を清算させたりできます。一覧はマニュアルの「Upgrading」にあります。",
    more: "ほか",
    none: "なし",
    further: (use, numbers) => `${use}を利用する場合は、さらに：${numbers}`,
  },
});

function IssueList({ issues }: { issues: readonly KnownIssue[] }) {
  const { language } = useLanguage();
  return (
    <List type="ordered" size="sm" spacing={4} mt="xs" withPadding>
      {issues.map(({ number, title }) => (
        <List.Item key={number} value={number}>
          {title[language]}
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
      title={words.title(facility.knownIssues.join(", ") + (facility.isBeforeRevision ? words.more : ""))}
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
            <IssueList issues={group} />
          </div>
        ))}
        {listUses(all).map(({ words: use, issues, numbers }) => (
          <div key={use.en}>
            <Text size="sm">{words.further(use[language], numbers.join(", "))}</Text>
            <IssueList issues={issues} />
          </div>
        ))}
      </Stack>
    </Fold>
  );
}
