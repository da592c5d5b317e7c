import { Alert, Button, Group, Stack, Text, Textarea } from "@mantine/core";
import { useState } from "react";
import { batchText, checkedText } from "../../server/protocol/safe.ts";
import { Failure } from "../action/Failure.tsx";
import { useLabels } from "../action/labels.ts";
import { portalApi } from "../action/portalApi.ts";
import { ApiProblem, useApiQuery } from "../api/api.tsx";
import { AddressText } from "../components/AddressText.tsx";
import { Glyph } from "../components/Glyph.tsx";
import { Hint } from "../components/Hint.tsx";
import { Problem } from "../components/States.tsx";
import { Step } from "../components/Step.tsx";
import { useWords } from "../language.tsx";
import { useAttempt } from "../action/useAttempt.ts";
import { saveFile } from "../save.ts";
import { failureOf } from "../wallet/chain.ts";
import { useChain } from "../wallet/useChain.ts";
import { useWallet } from "../wallet/wallet.tsx";
import { partsWords } from "../words/parts.ts";
import type { DeferredCalls, DeferredSignature, DeferredStep } from "./deferred.ts";
import { checkExecution, passStep, sendRequests, takeSignature, type Obstacle, type Resuming } from "./resuming.ts";
import { englishOf, type SavedAction } from "./savedActions.ts";
import { savedWords } from "./savedWords.ts";
import { useSaved } from "./useSaved.ts";

type Work = (on: Resuming, action: SavedAction, pasted: string) => Promise<Obstacle | undefined>;

/** The steps of a saved action, with the files for its signers and the form that takes it further. */
export default function SavedSteps({ action }: { action: SavedAction }) {
  const words = useWords(savedWords);
  const { transaction } = useWords(partsWords);
  const say = useLabels();
  const openChain = useChain();
  const { store } = useSaved();
  const { isNamed } = useWallet();
  const { attempt, busyWith, failure } = useAttempt();
  const [obstacle, setObstacle] = useState<Obstacle>();
  const { steps, doneCount, hasFailed } = action;
  const resume = (name: string, work: Work, pasted: string) =>
    attempt(name, async () => {
      setObstacle(undefined);
      const { provider, account } = await openChain!();
      setObstacle(await work({ provider, account, api: portalApi, store, isNamed }, action, pasted));
    });
  const titleOf = (step: DeferredStep) =>
    step.kind === "calls" ? words.execute : step.kind === "request" ? words.request : say(step.label);
  return (
    <Stack gap="sm">
      {steps.map((step, place) => {
        const state = place < doneCount ? "done" : place === doneCount && hasFailed ? "failed" : "waiting";
        const isPresent = place === doneCount && !hasFailed;
        return (
          <Step key={place} place={place + 1} title={titleOf(step)} state={state}>
            <Stack gap="xs">
              {step.kind === "calls" && <Text size="sm">{step.calls.map(({ label }) => say(label)).join(" → ")}</Text>}
              {step.kind === "calls" && isPresent && action.isQueued !== true && (
                <CallFiles action={action} step={step} />
              )}
              {/* The owners can sign a later message in the same sitting as the calls before it. */}
              {step.kind === "sign" && place >= doneCount && !hasFailed && <Message action={action} step={step} />}
              {isPresent && <StepForm kind={step.kind} {...{ obstacle, busyWith, resume }} />}
            </Stack>
          </Step>
        );
      })}
      {obstacle !== undefined && <Alert color="yellow">{words.obstacles[obstacle]}</Alert>}
      {hasFailed && <Alert color="red">{words.failed}</Alert>}
      {failure?.error instanceof ApiProblem && failure.error.status === 401 && action.expiresAt === undefined ? (
        <Problem problem={failure.error} />
      ) : (
        failure !== undefined && <Failure failure={failureOf(failure.error)} />
      )}
      {action.hashes.map((hash) => (
        <Text key={hash} size="xs" c="dimmed" component="div">
          {transaction} <AddressText value={hash} />
        </Text>
      ))}
    </Stack>
  );
}

interface StepFormProps {
  kind: DeferredStep["kind"];
  obstacle: Obstacle | undefined;
  busyWith: string | undefined;
  resume: (name: string, work: Work, pasted: string) => void;
}

function StepForm({ kind, obstacle, busyWith, resume }: StepFormProps) {
  const words = useWords(savedWords);
  const [text, setText] = useState("");
  const button = (name: string, work: Work, variant = "filled", pasted = text) => (
    <Button
      size="xs"
      variant={variant}
      loading={busyWith === name}
      disabled={busyWith !== undefined}
      onClick={() => resume(name, work, pasted)}
    >
      {name}
    </Button>
  );
  return (
    <>
      {(kind === "calls" || kind === "sign") && (
        <Textarea
          label={kind === "calls" ? words.hashes : words.signature}
          description={kind === "calls" ? words.hashesHint : words.signatureHint}
          classNames={{ input: "mono" }}
          spellCheck={false}
          value={text}
          onChange={(event) => setText(event.currentTarget.value)}
        />
      )}
      <Group gap="xs">
        {kind === "calls" && button(words.check, checkExecution)}
        {kind === "sign" && button(words.useSignature, takeSignature)}
        {kind === "sign" && button(words.signedOnChain, takeSignature, "default", "0x")}
        {kind === "request" && button(words.send, sendRequests)}
        {(kind === "left" || obstacle === "unclear") && button(words.markDone, passStep, "default")}
      </Group>
    </>
  );
}

/** The figures and warnings for those who sign a file. */
function descriptionOf({ summary, savedBlock }: SavedAction, say: ReturnType<typeof useLabels>): string {
  return [...summary, checkedText(savedBlock)].map(say).join("\n");
}

function CallFiles({ action, step: { calls } }: { action: SavedAction; step: DeferredCalls }) {
  const words = useWords(savedWords);
  const say = useLabels();
  const from = useWallet().account!;
  const { chainId } = useApiQuery("/v1/deployment").data!;
  const name = `Rackbond: ${say(action.title)}`;
  const description = descriptionOf(action, say);
  const plain = calls.map(({ to, data, label }) => ({ to, value: "0", data, label: englishOf(label) }));
  return (
    <>
      <Hint>{words.executeHint}</Hint>
      <Group gap="xs">
        <FileButton action={action} kind="batch" text={() => batchText({ chainId, from, calls, name, description })} />
        <FileButton action={action} kind="calls" text={() => jsonText({ chainId, from, description, calls: plain })} />
      </Group>
    </>
  );
}

function Message({ action, step: { request } }: { action: SavedAction; step: DeferredSignature }) {
  const words = useWords(savedWords);
  const say = useLabels();
  // Signing in has no figures.
  const file = action.summary.length === 0 ? request : { description: descriptionOf(action, say), ...request };
  return (
    <>
      <Hint>{words.signHint}</Hint>
      <Group>
        <FileButton action={action} kind="message" text={() => jsonText(file)} />
      </Group>
      <details>
        <summary>{words.showMessage}</summary>
        <Text size="xs" className="mono" style={{ whiteSpace: "pre-wrap", overflowWrap: "anywhere" }}>
          {`${words.safeHash}: ${request.safeHash}\n\n${request.message ?? jsonText(request.typedData)}`}
        </Text>
      </details>
    </>
  );
}

interface FileButtonProps {
  action: SavedAction;
  kind: "batch" | "calls" | "message";
  text: () => string;
}

function FileButton({ action, kind, text }: FileButtonProps) {
  const words = useWords(savedWords);
  const time = new Date(action.savedAt * 1000).toISOString().replace(/:|\.000/g, "");
  const save = () => saveFile(new File([text()], `rackbond-${kind}-${time}.json`, { type: "application/json" }));
  return (
    <Button size="xs" variant="default" leftSection={<Glyph name="download" size={14} />} onClick={save}>
      {words[`${kind}File`]}
    </Button>
  );
}

function jsonText(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}
