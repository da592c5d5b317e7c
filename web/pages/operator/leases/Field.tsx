import { TextInput } from "@mantine/core";
import type { DraftFields, DraftField } from "../../../../server/wording/draftFields.ts";
import { amountWords } from "../../../../server/wording/amountWords.ts";
import { typedInUnit } from "../../../amount.ts";
import { bracketed } from "../../../format.ts";
import { useLanguage } from "../../../language.tsx";
import { useUnitText } from "../../../signs.tsx";
import type { Money } from "../../../parts/fleet/money.ts";

/** The form's state and functions for its fields. */
export interface FormHold {
  readonly fields: DraftFields;
  readonly change: (changed: Partial<DraftFields>) => void;
  /** The error of a field. It is shown only after the first try to send the form. */
  readonly fault: (field: DraftField) => string | undefined;
  readonly money: Money;
}

type TextField = { [K in DraftField]: DraftFields[K] extends string ? K : never }[DraftField];

interface FieldProps {
  hold: FormHold;
  name: TextField;
  label: string;
  isMoney?: boolean;
  description?: string;
}

/** A field for a number or an amount. In English, it says in words how it has read an amount. */
export function Field({ hold, name, label, isMoney = false, description: hint }: FieldProps) {
  const { language } = useLanguage();
  const unitText = useUnitText();
  const { decimalCount, unit } = hold.money;
  const typed = isMoney ? typedInUnit(hold.fields[name], decimalCount, unit) : undefined;
  const isAmount = typed?.kind === "amount" && typed.units > 0n;
  const description = isAmount && language === "en" ? `${amountWords(typed.units, decimalCount)} ${unit}` : hint;
  return (
    <TextInput
      label={isMoney ? label + bracketed(unitText(unit), language) : label}
      inputMode={name === "rentSteps" ? "text" : "decimal"}
      value={hold.fields[name]}
      onChange={(event) => hold.change({ [name]: event.currentTarget.value })}
      error={hold.fault(name)}
      {...(description === undefined ? {} : { description })}
      inputWrapperOrder={["label", "input", "description", "error"]}
    />
  );
}
