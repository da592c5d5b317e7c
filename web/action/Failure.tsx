import { Alert, Stack, Text } from "@mantine/core";
import { Link } from "wouter";
import { useWords } from "../language.tsx";
import type { FailedAction } from "../wallet/chain.ts";
import { walletWords } from "../words/wallet.ts";
import { dialogWords } from "./dialogWords.ts";
import { useExplanation } from "./explanation.ts";
import { useRefusalSentence } from "./refusal.ts";
import { slowWords } from "./slowWords.ts";
import { isUnsettled } from "./unsettled.ts";

/** Why an action failed and what to do about it, or the contract's own error with its numbers. */
export function Failure({ failure, isAfterSteps = false }: { failure: FailedAction; isAfterSteps?: boolean }) {
  const words = useWords(dialogWords);
  const wallet = useWords(walletWords);
  const slow = useWords(slowWords);
  const sentences: Partial<Record<string, string>> = {
    ...words.failures,
    ...wallet.faults,
    Transaction_FailedInside: slow.Transaction_FailedInside,
  };
  const sentence = sentences[failure.code];
  const told = useRefusalSentence(failure);
  const explanation = useExplanation((sentence ?? told) === undefined ? failure : undefined);
  const facts = told === undefined ? Object.entries(failure.facts) : [];
  return (
    <Alert
      color="red"
      title={isUnsettled(failure) ? words.outcomeUnknown : isAfterSteps ? words.stepFailed : words.actionFailed}
      role="alert"
    >
      {sentence ?? (
        <Stack gap={4}>
          {told !== undefined && <Text style={{ overflowWrap: "anywhere" }}>{told}</Text>}
          {explanation !== undefined && !(facts.length === 0 && failure.message.includes(explanation)) && (
            <Text lang="en" style={{ overflowWrap: "anywhere" }}>
              {explanation}
            </Text>
          )}
          {["ERC7943CannotReceive", "Invest_NoCredential", "Credential_CategoryTooLow"].includes(failure.code) && (
            <Link href="/start">{wallet.toPermission}</Link>
          )}
          <Text size="xs" className="mono">
            {failure.code}
          </Text>
          {told === undefined && facts.length === 0 && failure.message !== failure.code && (
            <Text size="sm">{failure.message}</Text>
          )}
          {facts.map(([name, value]) => (
            <Text key={name} size="sm" className="mono" style={{ wordBreak: "break-all" }}>
              {name} {value}
            </Text>
          ))}
        </Stack>
      )}
    </Alert>
  );
}
