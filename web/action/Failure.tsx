import { Alert, Stack, Text } from "@mantine/core";
import { Link } from "wouter";
import { describeFact } from "../errorText.ts";
import { useLanguage, useWords } from "../language.tsx";
import { useSentence } from "../signs.tsx";
import type { FailedAction } from "../wallet/chain.ts";
import { ERROR_TEXTS } from "../words/errors.ts";
import { walletWords } from "../words/wallet.ts";
import { dialogWords } from "./dialogWords.ts";
import { useExplanation } from "./explanation.ts";
import { useRefusalSentence } from "./refusal.ts";
import { slowWords } from "./slowWords.ts";
import { isUnsettled } from "./unsettled.ts";

/** Why an action failed and what to do about it, or the contract's own error with its numbers. */
export function Failure({ failure, title }: { failure: FailedAction; title?: string | undefined }) {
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
  const { language } = useLanguage();
  const inPageForm = useSentence();
  const facts = told === undefined ? Object.entries(failure.facts) : [];
  // A refusal's own message only repeats its code and facts.
  const said = told === undefined && !failure.message.startsWith(failure.code) ? failure.message : undefined;
  const isExplained = explanation !== undefined && said?.includes(explanation) !== true;
  return (
    <Alert color="red" title={isUnsettled(failure) ? words.outcomeUnknown : (title ?? words.actionFailed)} role="alert">
      {sentence ?? (
        <Stack gap={4} style={{ overflowWrap: "anywhere" }}>
          {told !== undefined && <Text>{told}</Text>}
          {failure.code === "CALL_EXCEPTION" && <Text>{ERROR_TEXTS.callFailed[language]}</Text>}
          {isExplained && <Text lang="en">{inPageForm(explanation)}</Text>}
          {said !== undefined && (facts.length === 0 || explanation === undefined) && (
            <Text size="sm">{inPageForm(said)}</Text>
          )}
          {["ERC7943CannotReceive", "Invest_NoCredential", "Credential_CategoryTooLow"].includes(failure.code) && (
            <Link href="/start">{wallet.toPermission}</Link>
          )}
          {failure.code !== "CALL_EXCEPTION" && (
            <Text size="xs" className="mono">
              {failure.code}
            </Text>
          )}
          {facts.map(([name, value]) => (
            <Text key={name} size="sm">
              {inPageForm(describeFact(name, value))}
            </Text>
          ))}
        </Stack>
      )}
    </Alert>
  );
}
