import { TextInput } from "@mantine/core";
import type { DraftSaid, SaidField } from "../../../../server/protocol/leasing/draftSaid.ts";
import { amountWords } from "../../../../server/protocol/wording/amountWords.ts";
import { typedAmount } from "../../../amount.ts";
import { useLanguage } from "../../../language.tsx";
import type { Money } from "../money.ts";

/** The form's state and functions for its fields. */
export interface FormHold {
  readonly said: DraftSaid;
  readonly change: (changed: Partial<DraftSaid>) => void;
  /** The error of a field. It is shown only after the first try to send the form. */
  readonly fault: (field: SaidField) => string | undefined;
  readonly money: Money;
}

type TextField = { [K in SaidField]: DraftSaid[K] extends string ? K : never }[SaidField];

interface FieldProps {
  hold: FormHold;
  name: TextField;
  label: string;
  isMoney?: boolean;
  description?: string;
}

/** A field for a number or an amount. It says in words how it has read an amount. */
export function Field({ hold, name, label, isMoney = false, description: hint }: FieldProps) {
  const { language } = useLanguage();
  const { decimalCount, unit } = hold.money;
  const typed = isMoney ? typedAmount(hold.said[name], decimalCount) : undefined;
  const isAmount = typed?.kind === "amount" && typed.units > 0n;
  const description = isAmount ? `${amountWords(typed.units, decimalCount, language)} ${unit}` : hint;
  return (
    <TextInput
      label={isMoney ? `${label} (${unit})` : label}
      inputMode="decimal"
      value={hold.said[name]}
      onChange={(event) => hold.change({ [name]: event.currentTarget.value })}
      error={hold.fault(name)}
      {...(description === undefined ? {} : { description })}
      inputWrapperOrder={["label", "input", "description", "error"]}
    />
  );
}
