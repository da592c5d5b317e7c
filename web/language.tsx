import { createContext, use, useEffect, useMemo, useState, type ReactNode } from "react";

// Every text of the portal is written in both languages, in web/words/ or in a …Words.ts file beside its pages. A text
// that is missing in one language does not compile.

export type Language = "en" | "ja";

type Names = Readonly<Record<string, string>>;
export type Phrase = string | ((...about: never[]) => string) | Names;
export type Translated<W> = {
  [K in keyof W]: W[K] extends string ? string : W[K] extends Names ? { [N in keyof W[K]]: string } : W[K];
};

/** The texts of an area in both languages. */
export interface Words<W> {
  readonly en: W;
  readonly ja: Translated<W>;
}

/**
 * Defines the texts of an area, with the same keys in both languages. A text with variable parts is a function; the
 * names of a kind of thing are a record.
 */
export function inBoth<W extends Record<string, Phrase>>(words: { en: W; ja: NoInfer<Translated<W>> }): Words<W> {
  return words;
}

const KEPT = "rackbond.language";

interface LanguageChoice {
  language: Language;
  choose: (language: Language) => void;
}

const LanguageContext = createContext<LanguageChoice>({ language: "en", choose: () => undefined });

function firstLanguage(): Language {
  const kept = localStorage.getItem(KEPT);
  if (kept === "en" || kept === "ja") return kept;
  return navigator.language.startsWith("ja") ? "ja" : "en";
}

/** Provides the portal's language and remembers the visitor's choice. */
export function LanguageProvider({ children }: { children: ReactNode }) {
  const [language, setLanguage] = useState(firstLanguage);
  useEffect(() => {
    document.documentElement.lang = language;
  }, [language]);
  const choice = useMemo(
    () => ({
      language,
      choose: (chosen: Language) => {
        localStorage.setItem(KEPT, chosen);
        setLanguage(chosen);
      },
    }),
    [language],
  );
  return <LanguageContext value={choice}>{children}</LanguageContext>;
}

/** The present language, and a function to choose another. */
export function useLanguage(): LanguageChoice {
  return use(LanguageContext);
}

/** The texts of an area in the present language. */
export function useWords<W>(words: Words<W>): Translated<W> {
  const { language } = use(LanguageContext);
  return language === "ja" ? words.ja : (words.en as Translated<W>);
}
