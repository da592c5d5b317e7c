import { Alert, Button, Code, Stack, Text } from "@mantine/core";
import type { Facility } from "../../../server/schemas/api.ts";
import type { ScheduledCall } from "../../../server/schemas/workout.ts";
import { commandLine } from "../../../server/wording/deadlineWords.ts";
import { describeScheduledCall, describeVerdict } from "../../../server/wording/scheduledCalls.ts";
import { useList } from "../../api/api.tsx";
import { deadlineText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useAmountText } from "../../signs.tsx";

const en = {
  title: "Scheduled calls of the security agent",
  lead: "Each takes effect only when its proposer executes it. If one would harm you, ask the administrator to cancel it before its time.",
  window: (proposer: string, from: string, until: string) => `${proposer} can execute it from ${from} until ${until}.`,
  cancel: "The administrator should cancel it:",
  others: (count: number) => `${count} more`,
  more: "Show further calls",
  unknown: "The scheduled calls could not be read, so some may be pending. Reload the page.",
};

const ja: typeof en = {
  title: "担保エージェントが予約した呼び出し",
  lead: "提案者が実行するまで効力はありません。不利益を受ける場合は、実行可能になる前に管理者に取り消しを求めてください。",
  window: (proposer, from, until) => `${proposer}は${from}から${until}までこれを実行できます。`,
  cancel: "管理者は次のコマンドで取り消してください。",
  others: (count) => `ほか${count}件`,
  more: "さらに表示",
  unknown: "予約された呼び出しを読み込めなかったため、予約の有無は不明です。ページを再読み込みしてください。",
};

const WORDS = { en, ja };
/** Further calls are folded, so that a stock of them does not push the page away. */
const OPEN_COUNT = 3;

/** The agent's calls that wait or are ready, the likeliest to take effect first. */
export function ScheduledCalls({ facility }: { facility: Facility }) {
  const words = useWords(WORDS);
  const asked = facility.hasAgentPowers ? { params: { address: facility.address } } : null;
  const list = useList("/v1/facilities/:address/scheduled-calls", "after", asked);
  const calls = list.data ?? [];
  if (calls.length === 0 && list.problem === undefined) return null;
  const show = (call: ScheduledCall) => <Call key={call.eventId} facility={facility} call={call} />;
  return (
    <Alert
      color={calls.some(({ mustCancel }) => mustCancel) ? "red" : "yellow"}
      mb="sm"
      title={words.title}
      role="note"
      styles={{ title: { color: "var(--mantine-color-text)" } }}
    >
      <Text size="sm" mb="xs">
        {list.problem === undefined ? words.lead : words.unknown}
      </Text>
      {calls.slice(0, OPEN_COUNT).map(show)}
      {calls.length > OPEN_COUNT && (
        <details>
          <summary>
            {words.others(calls.length - OPEN_COUNT)}
            {list.hasMore && "…"}
          </summary>
          {calls.slice(OPEN_COUNT).map(show)}
          {list.hasMore && (
            <Button variant="default" size="xs" loading={list.isLoadingMore} onClick={list.more}>
              {words.more}
            </Button>
          )}
        </details>
      )}
    </Alert>
  );
}

function Call({ facility, call }: { facility: Facility; call: ScheduledCall }) {
  const { language } = useLanguage();
  const words = useWords(WORDS);
  const amount = useAmountText({ decimalCount: facility.assetDecimalCount, unit: facility.assetSymbol });
  const effect = describeScheduledCall(call, amount);
  const [from, until] = [deadlineText(call.readyAt, language), deadlineText(call.expiresAt, language)];
  return (
    <Stack gap={2} mb="xs" style={{ overflowWrap: "anywhere" }}>
      <Text size="sm" fw={600}>
        {effect[language]}
      </Text>
      <Text size="sm">
        {words.window(call.proposer, from, until)} {describeVerdict(call.verdict, call.refusalCode)[language]}
      </Text>
      {call.mustCancel && (
        <Text size="sm">
          {words.cancel} <Code>{commandLine(["govern", "cancel", call.operationId])}</Code>
        </Text>
      )}
    </Stack>
  );
}
