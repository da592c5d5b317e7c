import { NativeSelect } from "@mantine/core";
import { useMemo } from "react";
import { HOLDER_CATEGORIES, type GateFacts, type HolderCategory } from "../../../server/schemas/credentials.ts";
import { COUNTRY_CODES, countryName } from "../../../server/wording/countries.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { dealWords } from "../../words/deal.ts";
import { permissionWords } from "./permissionWords.ts";

/** What a credential states about its holder. The country is empty until it is chosen. */
export interface HolderFacts {
  country: string;
  category: HolderCategory;
}

/** The categories that the gate takes, the lowest first. */
export function categoriesOf({ minCategory }: GateFacts): HolderCategory[] {
  return HOLDER_CATEGORIES.slice(minCategory === "None" ? 0 : HOLDER_CATEGORIES.indexOf(minCategory));
}

interface HolderFieldsProps {
  gate: GateFacts;
  value: HolderFacts;
  onChange: (value: HolderFacts) => void;
}

export function HolderFields({ gate, value, onChange }: HolderFieldsProps) {
  const words = useWords(permissionWords);
  const deal = useWords(dealWords);
  const { language } = useLanguage();
  const countries = useMemo(() => {
    const named = COUNTRY_CODES.map((code) => ({ value: code, label: countryName(code, language) }));
    return named.sort((a, b) => a.label.localeCompare(b.label, language));
  }, [language]);
  return (
    <>
      <NativeSelect
        label={words.country}
        required
        data={[{ value: "", label: "—" }, ...countries]}
        value={value.country}
        onChange={(event) => onChange({ ...value, country: event.currentTarget.value })}
      />
      <NativeSelect
        label={words.category}
        data={categoriesOf(gate).map((category) => ({ value: category, label: deal.category[category] }))}
        value={value.category}
        onChange={(event) => onChange({ ...value, category: event.currentTarget.value as HolderCategory })}
      />
    </>
  );
}
