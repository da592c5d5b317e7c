import { Button, Group, Skeleton, Stack, Text } from "@mantine/core";
import type { ReactNode } from "react";
import type { Answer, ApiProblem } from "../api/api.tsx";
import { useWords } from "../language.tsx";
import { partsWords } from "../words/parts.ts";
import { Glyph } from "./Glyph.tsx";
import { Hint } from "./Hint.tsx";
import { SignInButton } from "./SignInButton.tsx";
import { useErrorText } from "./useErrorText.ts";

/** Grey lines that are shown while content is loading. */
export function Loading({ lineCount = 4 }: { lineCount?: number }) {
  const words = useWords(partsWords);
  return (
    <Stack gap="xs" role="status" aria-busy="true" aria-label={words.loading} py="xs">
      {Array.from({ length: lineCount }, (_, line) => (
        <Skeleton key={line} height={18} width={`${[92, 100, 78, 88, 64][line % 5]}%`} />
      ))}
    </Stack>
  );
}

/** Says that there is nothing to show, and what would change that. */
export function Empty({ title, children }: { title?: string; children?: ReactNode }) {
  const words = useWords(partsWords);
  return (
    <Stack gap={4} py="lg" px="md" align="center" ta="center">
      <Text fw={600}>{title ?? words.nothing}</Text>
      {children !== undefined && (
        <Text size="sm" c="dimmed" maw={520} component="div">
          {children}
        </Text>
      )}
    </Stack>
  );
}

/** An error in the API's words, with what the visitor can do. */
export function Problem({ problem, onRetry }: { problem: ApiProblem; onRetry?: () => void }) {
  const words = useWords(partsWords);
  const errorText = useErrorText();
  if (problem.status === 401)
    return (
      <Empty title={words.needsSignIn}>
        {words.needsSignInHint}
        <SignInButton />
      </Empty>
    );
  if (problem.status === 403) return <Empty title={words.notYours}>{words.notYoursHint}</Empty>;
  return (
    <Group role="alert" align="flex-start" wrap="nowrap" gap="xs" py="xs">
      <span className="bad" style={{ paddingTop: 3 }}>
        <Glyph name="warn" />
      </span>
      <Stack gap={6} align="flex-start" style={{ minWidth: 0 }}>
        <Text fw={600} className="bad">
          {problem.code === "Api_Unreachable" ? words.unreachable : words.failed}
        </Text>
        <Text size="sm" style={{ overflowWrap: "anywhere" }}>
          {errorText(problem)}
        </Text>
        <Hint isSmall>
          {words.requestCode}: <span className="mono">{problem.code}</span>
        </Hint>
        {onRetry !== undefined && problem.code !== "Request_Invalid" && (
          <Button size="xs" variant="default" onClick={onRetry}>
            {words.retry}
          </Button>
        )}
      </Stack>
    </Group>
  );
}

/** Says that the figures below belong to an earlier block. */
export function Stale({ blockNumber }: { blockNumber: string | undefined }) {
  const words = useWords(partsWords);
  return (
    <Group gap={6} wrap="nowrap" className="warn" role="status" py={4}>
      <Glyph name="warn" />
      <Text size="sm">{blockNumber === undefined ? words.staleUnknown : words.staleAt(blockNumber)}</Text>
    </Group>
  );
}

interface AnsweredProps<T> {
  of: Answer<T>;
  /** Whether the answer counts as empty. By default an empty list does. */
  isEmpty?: (data: T) => boolean;
  empty?: ReactNode;
  loading?: ReactNode;
  children: (data: T) => ReactNode;
}

/** Shows an answer in its present state: loading, failed, empty, stale or complete. */
export function Answered<T>({ of: answer, isEmpty = isEmptyList, empty, loading, children }: AnsweredProps<T>) {
  const { data, problem } = answer;
  if (data === undefined) {
    if (problem !== undefined) return <Problem problem={problem} onRetry={answer.retry} />;
    return loading ?? <Loading />;
  }
  return (
    <>
      {answer.isStale && <Stale blockNumber={answer.blockNumber} />}
      {isEmpty(data) ? (empty ?? <Empty />) : children(data)}
    </>
  );
}

function isEmptyList(data: unknown): boolean {
  return Array.isArray(data) && data.length === 0;
}
