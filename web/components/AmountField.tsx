import { Button, Group, Text, TextInput } from "@mantine/core";
import type { ReactNode } from "react";
import { amountWords } from "../../server/wording/amountWords.ts";
import { amountFault, type TypedAmount } from "../../server/wording/typedAmount.ts";
import { typedInUnit, textOfAmount } from "../amount.ts";
import { amountText, withSigns } from "../format.ts";
import { useKept } from "../kept.ts";
import { useLanguage, useWords } from "../language.tsx";
import { useSigns, useUnitText } from "../signs.tsx";
import { fieldWords } from "../words/field.ts";

/** The state of a field in which an amount is typed. */
export interface AmountInput {
  text: string;
  /** `unit` is the one that the field shows, which the text may repeat. */
  set: (text: string, unit?: string) => void;
  typed: TypedAmount;
  /** Fills in an amount in base units. `isMost`: the visitor chose the maximum. */
  fill: (units: bigint, isMost?: boolean) => void;
  /** The visitor chose the maximum, whatever it is when the action is sent. */
  isMost: boolean;
  /** The amount in base units; undefined if the field has no amount, or zero. */
  units: bigint | undefined;
  decimalCount: number;
  isMalformed: boolean;
  /** The two amounts that the text can mean. */
  meanings?: readonly [string, string];
}

/** Holds the state of an amount field. `keptAs` is its name in a long form. */
export function useAmountInput(decimalCount: number, first = "", keptAs?: string): AmountInput {
  const [{ text, unit, isMost }, setTyped] = useKept(keptAs, { text: first, unit: "", isMost: false });
  const set = (typed: string, shown = "") => setTyped({ text: typed, unit: shown, isMost: false });
  const fill = (units: bigint, takesMost = false) =>
    setTyped({ text: textOfAmount(units, decimalCount), unit: "", isMost: takesMost });
  const typed = typedInUnit(text, decimalCount, unit);
  return {
    text,
    set,
    typed,
    fill,
    isMost,
    units: typed.kind === "amount" && typed.units > 0n ? typed.units : undefined,
    decimalCount,
    isMalformed: typed.kind === "none" && text.trim() !== "",
    ...(typed.kind === "two" ? { meanings: typed.meanings } : {}),
  };
}

interface AmountFieldProps {
  label: string;
  input: AmountInput;
  unit: string;
  /** The maximum. A higher amount shows an error, but can still be typed. */
  most?: bigint | undefined;
  /** What the button fills in and the label shows, if that is less than the maximum. */
  all?: bigint | undefined;
  /** The label of the maximum. */
  mostLabel?: string;
  hint?: ReactNode;
  /** The text of the button. The hint must then name the maximum. */
  allLabel?: string;
  isDisabled?: boolean;
  /** The field has the focus when it appears. */
  isFocused?: boolean;
  /** The main amount of a form: large digits, in one frame with the label, and the hint or else the maximum. */
  isLarge?: boolean;
}

/** A field for an amount, with its unit and the maximum. It says in words how it has read the amount. */
export function AmountField(props: AmountFieldProps) {
  const { label, input, unit, most, all = most, mostLabel, hint, allLabel, isDisabled, isFocused, isLarge } = props;
  const signs = useSigns();
  const unitText = useUnitText();
  const words = useWords(fieldWords);
  const { language } = useLanguage();
  const { decimalCount, typed } = input;
  const isForeign = typed.kind === "none" && typed.currency !== undefined;
  const malformed = isForeign ? amountFault(typed, decimalCount, unit)[language] : words.malformed(decimalCount);
  const isOver = most !== undefined && input.units !== undefined && input.units > most;
  const textOf = (units: bigint) => withSigns(`${amountText(units, decimalCount, language)} ${unit}`, signs);
  // A large field spells out only an amount whose digits are hard to count, and not the maximum that its button gave.
  const isSpelled = language === "en" && unit !== "%" && (!isLarge || (!input.isMost && /^\d{5}/.test(input.text)));
  const inWords =
    isSpelled && input.units !== undefined ? `${amountWords(input.units, decimalCount)} ${unit}` : undefined;
  const namesAll = all !== undefined && allLabel === undefined && !(isLarge && hint !== undefined && all === most);
  const error =
    input.meanings !== undefined
      ? words.twoMeanings(...input.meanings)
      : input.isMalformed
        ? malformed
        : isOver
          ? words.over(textOf(most))
          : undefined;
  return (
    <TextInput
      label={label}
      autoFocus={isFocused}
      disabled={isDisabled}
      inputMode="decimal"
      autoComplete="off"
      spellCheck={false}
      value={input.text}
      onChange={(event) => input.set(event.currentTarget.value, unit)}
      error={error}
      placeholder={isLarge ? "0" : undefined}
      {...(isLarge && {
        className: "amount-large",
        variant: "unstyled",
        styles: { input: { fontSize: input.text.length > 10 ? "1.5rem" : "2.25rem" } },
      })}
      rightSection={
        <Text
          size={isLarge ? "lg" : "sm"}
          c="dimmed"
          ms="auto"
          pe={isLarge ? 6 : "sm"}
          style={{ whiteSpace: "nowrap" }}
        >
          {unitText(unit)}
        </Text>
      }
      // A large field's `ch` is that of its digits, and would leave them too little room.
      rightSectionWidth={`calc(${Math.max(unit.length, 3) + 3} * ${isLarge ? "0.62rem" : "1ch"})`}
      description={
        all === undefined && hint === undefined && inWords === undefined ? undefined : (
          <Group component="span" gap={6} justify="space-between">
            {inWords !== undefined && <span style={{ width: "100%" }}>{inWords}</span>}
            <span className="grow">
              {namesAll && `${mostLabel ?? words.most}${language === "en" ? ": " : "："}${textOf(all)}`}
              {namesAll && hint !== undefined && " · "}
              {hint}
            </span>
            {all !== undefined && all > 0n && (
              <Button
                variant="subtle"
                size="compact-xs"
                onClick={() => input.fill(all, all === most)}
                aria-label={
                  !namesAll
                    ? `${label}: ${allLabel ?? words.largest}, ${textOf(all)}`
                    : words.takeMost(label, textOf(all))
                }
              >
                {allLabel ?? (namesAll ? words.max : words.largest)}
              </Button>
            )}
          </Group>
        )
      }
      inputWrapperOrder={["label", "input", "error", "description"]}
    />
  );
}
