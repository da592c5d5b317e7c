import { describeError } from "../errorText.ts";
import { withLocalTimes } from "../format.ts";
import { useLanguage } from "../language.tsx";

/** A function that gives any error as a sentence, in the visitor's language if it has one. */
export function useErrorText(): (error: unknown) => string {
  const { language } = useLanguage();
  return (error) => withLocalTimes(describeError(error)[language], language);
}
