import { markEnglish } from "../format.ts";
import { useLanguage } from "../language.tsx";

/** Ends the text of a link or a button that leads to English. The English portal shows nothing. */
export function InEnglish() {
  return markEnglish("", useLanguage().language);
}
