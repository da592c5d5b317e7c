import { Alert, Button, Text } from "@mantine/core";
import { inBoth, useWords } from "../language.tsx";
import type { LongSearches } from "../wallet/useLongSearches.ts";

const longSearchWords = inBoth({
  en: {
    searching: (percent: number) => `Your wallet's node is searching the chain's history: ${percent}%`,
    failed: "Your wallet's node could not search the chain's history",
    offer:
      "This portal can answer from its own records instead. You then rely on it, because nothing would show a missing or false event. To avoid that, choose another node in the wallet, or use the command line.",
    choose: "Use the portal's answer",
    markTitle: "Based on the portal's answer",
    mark: "The chain's history comes from this portal's records. Your wallet's node has not confirmed it.",
  },
  ja: {
    searching: (percent) => `ウォレットのノードがチェーンの履歴を検索しています：${percent}%`,
    failed: "ウォレットのノードはチェーンの履歴を検索できませんでした",
    offer:
      "代わりに、このポータルが自身の記録から回答できます。その場合、イベントの欠落や誤りは検出できないため、ポータルを信頼することになります。避けるには、ウォレットで別のノードを選ぶか、コマンドラインを使ってください。",
    choose: "ポータルの回答を使う",
    markTitle: "ポータルの回答に基づいています",
    mark: "チェーンの履歴は、このポータルの記録によるものです。ウォレットのノードでは確認していません。",
  },
});

interface LongSearchProps {
  of: LongSearches;
  /** Repeats the work whose search has failed. Without it, nothing is offered. */
  onAgain: (() => void) | undefined;
  mb?: string;
}

/** Offers the portal's answer while a search runs and after it has failed, and marks what is based on that answer. */
export function LongSearch({ of, onAgain, mb = "0" }: LongSearchProps) {
  const words = useWords(longSearchWords);
  const { percent, hasFailed, isPortals } = of;
  if (isPortals)
    return (
      <Alert color="yellow" role="note" mb={mb} title={words.markTitle}>
        {words.mark}
      </Alert>
    );
  if (onAgain === undefined || (percent === undefined && !hasFailed)) return null;
  const choose = () => {
    of.choosePortal();
    if (hasFailed) onAgain();
  };
  return (
    <Alert color="yellow" role="note" mb={mb} title={hasFailed ? words.failed : words.searching(percent!)}>
      <Text size="sm">{words.offer}</Text>
      <Button mt="sm" variant="default" onClick={choose}>
        {words.choose}
      </Button>
    </Alert>
  );
}
