import { Button, Stack, Text } from "@mantine/core";
import { useState } from "react";
import { askFile, type ApiProblem } from "../api/api.tsx";
import { markEnglish } from "../format.ts";
import { useLanguage, useWords } from "../language.tsx";
import { saveFile } from "../save.ts";
import { partsWords } from "../words/parts.ts";
import { Glyph } from "./Glyph.tsx";

/** Downloads a list as an Excel workbook with all its rows. */
export function TableLink({ href, ...named }: { href: string; label?: string }) {
  return <FileLink href={workbookHref(href)} {...named} />;
}

/**
 * Downloads a file under the name that the server gives it, and says why if the server refuses. The file is marked as
 * English unless its address asks for the page's language.
 */
export function FileLink({ href, label, isMain = false }: { href: string; label?: string; isMain?: boolean }) {
  const words = useWords(partsWords);
  const { language } = useLanguage();
  const isTranslated = new URLSearchParams(href.split("?")[1]).get("language") === language;
  const mark = (text: string) => (isTranslated ? text : markEnglish(text, language));
  const [isLoading, setLoading] = useState(false);
  const [problem, setProblem] = useState<ApiProblem>();
  const download = async (): Promise<void> => {
    setLoading(true);
    setProblem(undefined);
    await askFile(href).then(saveFile, setProblem);
    setLoading(false);
  };
  return (
    <Stack gap={2} align="flex-end">
      <Button
        variant={isMain ? "filled" : "subtle"}
        size={isMain ? "sm" : "xs"}
        loading={isLoading}
        onClick={() => void download()}
        leftSection={<Glyph name="download" size={14} />}
        aria-label={mark(label ?? words.tableHint)}
      >
        {mark(label ?? words.table)}
      </Button>
      {problem !== undefined && (
        <Text size="xs" className="bad" role="alert" maw={420} ta="end" style={{ overflowWrap: "anywhere" }}>
          {problem.text[language]}
        </Text>
      )}
    </Stack>
  );
}

/** The page's own limit is left out: a download has all rows. */
function workbookHref(href: string): string {
  const [path, query] = href.split("?");
  const asked = new URLSearchParams(query);
  asked.delete("limit");
  asked.set("format", "xlsx");
  return `${path}?${asked.toString()}`;
}
