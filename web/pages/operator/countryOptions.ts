import { COUNTRY_CODES, countryName } from "../../../server/wording/countries.ts";
import { bracketed } from "../../format.ts";
import type { Language } from "../../language.tsx";

/** All countries for a list to choose from, sorted by name. The label has the code too, so that either finds one. */
export function countryOptions(language: Language): { value: string; label: string }[] {
  return COUNTRY_CODES.map((value) => ({
    value,
    label: countryName(value, language) + bracketed(value, language),
  })).sort((one, other) => one.label.localeCompare(other.label, language));
}
