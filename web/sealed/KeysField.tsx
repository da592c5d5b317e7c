import { Button, Group, Stack, Text, Textarea } from "@mantine/core";
import { useRef, useState } from "react";
import { FileFault } from "../../server/protocol/files/text.ts";
import { MAX_KEY_FILE_BYTES, readKeyFile } from "../../server/protocol/sealed/keyFile.ts";
import type { ViewingKeys } from "../../server/protocol/sealed/keys.ts";
import { FileChooser } from "../components/FileChooser.tsx";
import { Fault } from "../components/Warning.tsx";
import { countText } from "../format.ts";
import { useLanguage, useWords } from "../language.tsx";
import { sealedWords } from "./sealedWords.ts";

const NAMED_COUNT = 3;

interface KeysFieldProps {
  label: string;
  keys: ViewingKeys | undefined;
  onKeys: (keys: ViewingKeys | undefined) => void;
}

/** Takes keys from a file or the clipboard. Once they are read, it shows only what they open. */
export function KeysField({ label, keys, onKeys }: KeysFieldProps) {
  const words = useWords(sealedWords);
  const { language } = useLanguage();
  const field = useRef<HTMLTextAreaElement>(null);
  const [typed, setTyped] = useState("");
  const [fault, setFault] = useState<FileFault>();
  const take = async (file: Blob) => {
    try {
      // One byte more than the limit is enough for the reader to refuse the file.
      onKeys(readKeyFile(new Uint8Array(await file.slice(0, MAX_KEY_FILE_BYTES + 1).arrayBuffer())));
      setTyped("");
      setFault(undefined);
    } catch (error) {
      onKeys(undefined);
      setFault(error instanceof FileFault ? error : new FileFault(String(error)));
    }
  };
  const paste = (text: string) => {
    setTyped(text);
    if (text === "") setFault(undefined);
    else void take(new Blob([text]));
  };
  const forget = () => {
    onKeys(undefined);
    field.current?.focus();
  };
  return (
    <Stack gap="xs">
      <Textarea
        ref={field}
        label={label}
        description={words.keysHint}
        value={typed}
        onChange={(event) => paste(event.currentTarget.value)}
        rows={2}
        // A browser may store a field's text to restore the page, and send it away to check its spelling.
        autoComplete="off"
        spellCheck={false}
        classNames={{ input: "mono" }}
      />
      {fault !== undefined && keys === undefined && (
        <Fault>
          {words.unreadable} ({fault.line !== undefined && words.atLine(fault.line)}
          {fault.message})
        </Fault>
      )}
      {keys !== undefined && (
        <Text size="sm" role="status" style={{ overflowWrap: "anywhere" }}>
          {words.held(countText(keys.size, language))} {[...keys.keys()].slice(0, NAMED_COUNT).join(", ")}
          {keys.size > NAMED_COUNT && ", …"}
        </Text>
      )}
      <Group gap="xs">
        <FileChooser label={words.choose} onFile={(file) => void take(file)} size="xs" />
        {keys !== undefined && (
          <Button variant="subtle" size="xs" onClick={forget}>
            {words.forget}
          </Button>
        )}
      </Group>
    </Stack>
  );
}
