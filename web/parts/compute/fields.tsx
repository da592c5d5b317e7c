import { Button, NativeSelect, SimpleGrid, Stack, Textarea, TextInput } from "@mantine/core";
import { concat, encodeBase64, randomBytes, toUtf8Bytes } from "ethers";
import { useMemo, useState, type ReactNode } from "react";
import { accessKeyIn, KEY_FAULTS } from "../../../server/actions/compute/accessKey.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { typedCount } from "../../../server/wording/typedAmount.ts";
import type { AmountInput } from "../../components/AmountField.tsx";
import { useDemo } from "../../demo/useDemo.ts";
import { countText, localTimeText } from "../../format.ts";
import { useKept } from "../../kept.ts";
import { useLanguage } from "../../language.tsx";
import { useFormatter } from "./formatter.tsx";

// The fields of the compute market's forms. Each has a hook that holds its state, as `AmountField` has.

const BELOW = ["label", "input", "error", "description"] satisfies ("label" | "input" | "error" | "description")[];

/** Fields side by side; on a phone, one below the other. */
export function Fields({ children }: { children: ReactNode }) {
  return <SimpleGrid cols={{ base: 1, xs: 2, md: 4 }}>{children}</SimpleGrid>;
}

/** The amount of a field in which zero is allowed; `otherwise` if the field is empty, undefined if it has no amount. */
export function unitsOr({ text, typed }: AmountInput, otherwise?: bigint): bigint | undefined {
  if (text.trim() === "") return otherwise;
  return typed.kind === "amount" ? typed.units : undefined;
}

export function useCount(first: number | string, most: number, least = 1, keptAs?: string) {
  const [text, set] = useKept(keptAs, String(first));
  const count = typedCount(text, least, most);
  return { text, set, least, most, count, isMalformed: count === undefined && text !== "" };
}

export function CountField(props: { label: string; input: ReturnType<typeof useCount>; hint?: string }) {
  const { label, input, hint } = props;
  const { words } = useFormatter();
  const { language } = useLanguage();
  return (
    <TextInput
      label={label}
      inputMode="numeric"
      autoComplete="off"
      value={input.text}
      onChange={(event) => input.set(event.currentTarget.value)}
      error={input.isMalformed && words.countBetween(countText(input.least, language), countText(input.most, language))}
      description={hint}
      inputWrapperOrder={BELOW}
    />
  );
}

/** An hour from one to another, both included. A choice that falls out of the range moves to its nearest end. */
export function useHour(firstAt: number, lastAt: number, preferredAt = firstAt) {
  const [chosenAt, set] = useState<number>();
  return { firstAt, lastAt, set, at: Math.max(firstAt, Math.min(lastAt, chosenAt ?? preferredAt)) };
}

/** The hours are those of UTC. In some time zones they begin at half past. */
export function HourField({ label, input }: { label: string; input: ReturnType<typeof useHour> }) {
  const { language } = useLanguage();
  const { firstAt, lastAt } = input;
  const hours = useMemo(
    () =>
      Array.from({ length: Math.max(1, (lastAt - firstAt) / HOUR_SEC + 1) }, (_, place) => {
        const at = firstAt + place * HOUR_SEC;
        return { value: String(at), label: localTimeText(at, language) };
      }),
    [firstAt, lastAt, language],
  );
  return (
    <NativeSelect
      label={label}
      data={hours}
      value={String(input.at)}
      onChange={(event) => input.set(Number(event.currentTarget.value))}
    />
  );
}

export function useKey() {
  const [text, set] = useState("");
  return { text, set, ...accessKeyIn(text) };
}

/** A public key whose private key nobody has. Each of its two parts follows its length. */
function sampleKey(): string {
  return `ssh-ed25519 ${encodeBase64(concat(["0x0000000b", toUtf8Bytes("ssh-ed25519"), "0x00000020", randomBytes(32)]))}`;
}

export function KeyField({ input }: { input: ReturnType<typeof useKey> }) {
  const { words } = useFormatter();
  const { language } = useLanguage();
  const isDemo = useDemo() !== undefined;
  return (
    <Stack gap={4}>
      <Textarea
        label={words.accessKey}
        description={words.accessKeyHint}
        rows={2}
        spellCheck={false}
        classNames={{ input: "mono" }}
        value={input.text}
        onChange={(event) => input.set(event.currentTarget.value)}
        error={input.text !== "" && input.fault !== undefined && KEY_FAULTS[input.fault][language]}
        inputWrapperOrder={BELOW}
      />
      {isDemo && (
        <Button size="compact-sm" variant="default" me="auto" onClick={() => input.set(sampleKey())}>
          {words.sampleKey}
        </Button>
      )}
    </Stack>
  );
}
