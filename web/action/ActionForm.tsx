import { Autocomplete, Checkbox, Code, Select, Text, TextInput } from "@mantine/core";
import { useState } from "react";
import type { Action, Field } from "../../server/actions/action.ts";
import { planFromTexts } from "../../server/actions/fields.ts";
import { ActionButton } from "./action.tsx";
import { contextOf, planned } from "./planned.tsx";
import { browserLocale } from "../amount.ts";
import { Hint } from "../components/Hint.tsx";
import { describeFact } from "../errorText.ts";
import { useLanguage, useWords } from "../language.tsx";
import { useOwn } from "../own.ts";
import { useSentence } from "../signs.tsx";
import { fieldWords } from "../words/field.ts";
import { actionsWords } from "./actionsWords.ts";
import { fieldText, formTexts, isRequired, suggestedTexts } from "./formTexts.ts";

interface ActionFormProps {
  action: Action;
  /** The texts that it starts with. */
  given?: Record<string, string>;
  /** The texts of fields that the page has filled in. They get no input. */
  fixed?: Record<string, string>;
}

/** The form of an action, made from its fields. */
export function ActionForm({ action, given = {}, fixed = {} }: ActionFormProps) {
  const words = useWords(actionsWords);
  const [typed, setTyped] = useState({ ...suggestedTexts(action.fields), ...given });
  const sentence = useSentence();
  const [outcome, setOutcome] = useState<object>({});
  const texts = formTexts(action.fields, { ...typed, ...fixed }, browserLocale());
  const sending = planned(action.title, (context) => planFromTexts(action, context, texts ?? {}), setOutcome);
  const asked = Object.entries(action.fields).filter(([name]) => !(name in fixed));
  const results = Object.entries(outcome).filter(([, value]) => typeof value !== "object" || Array.isArray(value));
  return (
    <>
      <Hint>
        {words.command}
        <Code>{`rackbond ${action.group === "lease" ? "operator lease" : action.group} ${action.name}`}</Code>
      </Hint>
      {asked.map(([name, field]) => (
        <FieldInput
          key={name}
          id={`${action.group} ${action.name} ${name}`}
          field={field}
          value={typed[name] ?? ""}
          onChange={(text) => setTyped((all) => ({ ...all, [name]: text }))}
        />
      ))}
      {/* A form that stayed filled would invite a second payment. */}
      <ActionButton
        action={{ ...sending, onDone: () => setTyped(suggestedTexts(action.fields)) }}
        disabled={texts === undefined}
      >
        {words.preview}
      </ActionButton>
      {results.length > 0 && (
        <Text size="sm" role="status" style={{ overflowWrap: "anywhere" }}>
          {words.outcome}
          {sentence(results.map(([name, value]) => describeFact(name, String(value))).join(" · "))}
        </Text>
      )}
    </>
  );
}

interface FieldInputProps {
  /** Tells this field's suggestions from those of others. */
  id: string;
  field: Field;
  value: string;
  onChange: (text: string) => void;
}

function FieldInput({ id, field, value, onChange }: FieldInputProps) {
  const words = useWords(actionsWords);
  const { twoMeanings } = useWords(fieldWords);
  const { language } = useLanguage();
  const { byDefault = "", choices, kind } = field;
  const label = field.label[language];
  if (kind === "switch")
    return <Checkbox label={label} checked={value !== ""} onChange={() => onChange(value === "" ? "on" : "")} />;
  const text = fieldText(field, value, browserLocale());
  const ifEmpty = isRequired(field) ? undefined : byDefault === "" ? words.optional : words.byDefault(byDefault);
  const shared = {
    label,
    description: field.hint?.[language] ?? ifEmpty,
    error: typeof text === "string" ? undefined : twoMeanings(...text),
    autoComplete: "off",
    spellCheck: false,
  };
  const options = choices?.map((choice, at) => ({
    value: choice,
    label: field.choiceLabels?.[at]?.[language] ?? choice,
  }));
  if (options !== undefined)
    return <Select {...shared} data={options} value={value || null} onChange={(choice) => onChange(choice ?? "")} />;
  if (field.suggest !== undefined) return <Suggesting {...{ id, field, value, onChange }} look={shared} />;
  return <TextInput {...shared} value={value} onChange={(event) => onChange(event.currentTarget.value)} />;
}

function Suggesting({ id, field, value, onChange, look }: FieldInputProps & { look: object }) {
  const suggestions = useOwn(["suggestions", id], async (chain) => field.suggest?.(await contextOf(chain)));
  return <Autocomplete {...look} data={[...new Set(suggestions)]} value={value} onChange={onChange} />;
}
