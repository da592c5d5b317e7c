import { Alert, Button, Group, NativeSelect, SimpleGrid, Stack, Text, Textarea, TextInput } from "@mantine/core";
import { useMemo } from "react";
import { writeTableInto } from "../../../server/model/deal/callPricesField.ts";
import type { CurrencyCode } from "../../../server/model/deal/markets.ts";
import { OWNERSHIP_WORDS } from "../../../server/model/deal/ownership.ts";
import { FileChooser } from "../../components/FileChooser.tsx";
import { Fold } from "../../components/Fold.tsx";
import { InEnglish } from "../../components/InEnglish.tsx";
import { Section } from "../../components/Section.tsx";
import { WalletFailure } from "../../components/WalletFailure.tsx";
import { Warning } from "../../components/Warning.tsx";
import { useKept } from "../../kept.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { saveFile } from "../../save.ts";
import { useDealSentence } from "../../signs.tsx";
import { useAttempt } from "../../action/useAttempt.ts";
import { CallPriceNotes } from "./CallPriceNotes.tsx";
import { inCurrency } from "./currencySwitch.ts";
import {
  CHOICES,
  fileText,
  firstTyped,
  GROUPS,
  labelFields,
  readText,
  textOf,
  typedOf,
  type ReadDeal,
  type Typed,
} from "./dealText.ts";
import { SimulationPart } from "./SimulationPart.tsx";
import { sponsorWords } from "./sponsorWords.ts";
import { SubmitPart } from "./SubmitPart.tsx";

const RULED = { borderTop: "1px solid var(--line)" };
const AMOUNTS: readonly (keyof Typed)[] = ["perDollar", "cost", "rentPerGpuHour", "principal"];

/** A deal from a form or a file, with its faults, its simulation and its submission. */
export function NewDeal({ startOn }: { startOn: string }) {
  const words = useWords(sponsorWords);
  const { language } = useLanguage();
  const sentence = useDealSentence();
  const english = useDealSentence("en");
  const [typed, setTyped] = useKept("deal/form", firstTyped(startOn));
  const [file, setFile] = useKept<string | undefined>("deal/file", undefined);
  const { attempt, failure } = useAttempt();
  const text = useMemo(() => file ?? textOf(typed), [file, typed]);
  const read = useMemo(() => readText(text), [text]);
  const { deal, faults, fieldFaults, summary, notes, yieldToWorst, refusals = [], acceptedRisks = [] } = read;
  const asTyped = useMemo(() => (file === undefined ? undefined : typedOf(file)), [file]);
  const toggle = () => {
    if (asTyped !== undefined) setTyped(asTyped);
    setFile(file === undefined ? text : undefined);
  };

  const load = (chosen: File) => attempt("load", async () => setFile(await fileText(chosen, words.tooLong)));

  return (
    <>
      <Section title={words.describe} lead={words.describeLead}>
        <Stack gap="sm">
          {file === undefined ? (
            <DealForm typed={typed} faults={fieldFaults} onChange={setTyped} />
          ) : (
            <Textarea
              label={words.file}
              rows={18}
              resize="vertical"
              spellCheck={false}
              styles={{ input: { fontFamily: "var(--mantine-font-family-monospace)" } }}
              value={file}
              onChange={(event) => setFile(event.currentTarget.value)}
            />
          )}
          {faults.length > 0 && (
            <Alert color="red" title={words.faults} data-testid="faults">
              {file === undefined ? (
                <FieldFaults typed={typed} example={firstTyped(startOn)} faults={fieldFaults} />
              ) : (
                faults.map((fault) => (
                  <Text key={fault} size="sm" lang="en" style={{ overflowWrap: "anywhere" }}>
                    {fault}
                  </Text>
                ))
              )}
            </Alert>
          )}
          {refusals.length > 0 && (
            <Alert color="red" title={words.refused} data-testid="refusals">
              {refusals.map((refusal) => (
                <Text key={refusal.code} size="sm" style={{ overflowWrap: "anywhere" }}>
                  {sentence(refusal[language])}
                </Text>
              ))}
            </Alert>
          )}
          {acceptedRisks.map((risk) => (
            <Warning key={risk.en}>{sentence(risk[language])}</Warning>
          ))}
          {deal?.ownership && <Text size="sm">{OWNERSHIP_WORDS[deal.ownership][language]}</Text>}
          {yieldToWorst && <Warning>{sentence(yieldToWorst.text[language])}</Warning>}
          {deal !== undefined && (
            <CallPriceNotes
              deal={deal}
              isRefused={refusals.some(({ code }) => code.endsWith("CallPrices"))}
              onWrite={(table) => setFile(writeTableInto(text, table))}
            />
          )}
          {notes.map((note, index) => (
            <Warning key={index} lang="en">
              {english(file === undefined ? labelFields(note, sponsorWords.en.fields) : note)}
            </Warning>
          ))}
          {deal !== undefined && (
            <Fold title={words.terms} isOpen={file !== undefined}>
              <Text
                size="sm"
                lang="en"
                mt="xs"
                data-testid="terms"
                style={{ whiteSpace: "pre-wrap", overflowWrap: "anywhere" }}
              >
                {summary
                  .map(english)
                  .join("\n")
                  .replaceAll(/\n(?! )/g, "\n\n")}
              </Text>
            </Fold>
          )}
          <Group gap="xs">
            <FileChooser label={words.load} accept=".json" onFile={load} />
            <Button variant="default" onClick={toggle}>
              {file === undefined ? words.asFile : asTyped === undefined ? words.asForm : words.toForm}
            </Button>
            <Button variant="default" onClick={() => saveFile(new File([text], `${deal?.name ?? "deal"}.json`))}>
              {words.save}
              <InEnglish />
            </Button>
          </Group>
          {failure !== undefined && <WalletFailure error={failure.error} />}
        </Stack>
      </Section>
      <SimulationPart key={text} text={deal && text} />
      <SubmitPart text={text} deal={deal} isRefused={refusals.length > 0} />
    </>
  );
}

interface FormState {
  typed: Typed;
  faults: ReadDeal["fieldFaults"];
}

/** The rules of a deal are in English, so another language gets an example too. */
function FieldFaults({ typed, example, faults = new Map() }: FormState & { example: Typed }) {
  const words = useWords(sponsorWords);
  const { language } = useLanguage();
  const labels = sponsorWords.en.fields;
  return [...faults].map(([name, rule]) => (
    <Text key={name ?? ""} size="sm" style={{ overflowWrap: "anywhere" }}>
      {name !== undefined && language !== "en" && words.checkField(words.fields[name], String(example[name]))}
      <span lang="en">
        {name === undefined ? sponsorWords.en.deal : `${labels[name]} is ${JSON.stringify(typed[name])}`}:{" "}
        {labelFields(rule, labels)}
      </span>
    </Text>
  ));
}

function DealForm({ typed, faults, onChange }: FormState & { onChange: (typed: Typed) => void }) {
  const words = useWords(sponsorWords);
  const labels: Record<string, string> = {
    ...words.owners,
    ...words.frequencies,
    ...words.calendars,
    ...words.costPayers,
  };
  const isForeign = typed.currency !== "USD";
  const isHidden: Partial<Record<keyof Typed, boolean>> = { perDollar: !isForeign };
  const fieldOf = (name: keyof Typed) => {
    const data = CHOICES[name]?.map((value) => ({ value, label: labels[value] ?? value }));
    const input = {
      label: words.fields[name],
      value: typed[name],
      error: faults?.has(name),
      onChange: ({ currentTarget: { value } }: { currentTarget: { value: string } }) =>
        onChange(name === "currency" ? inCurrency(typed, value as CurrencyCode) : { ...typed, [name]: value }),
    };
    const unit = AMOUNTS.includes(name) && <Text size="xs">{typed.currency}</Text>;
    return data === undefined ? (
      <TextInput key={name} rightSection={unit} rightSectionWidth={unit ? 48 : undefined} {...input} />
    ) : (
      <NativeSelect key={name} data={data} {...input} />
    );
  };
  return (Object.keys(GROUPS) as (keyof typeof GROUPS)[]).map((group) => (
    <Group key={group} role="group" aria-label={words.groups[group]} align="flex-start" pt="lg" pb="xs" style={RULED}>
      <h3 style={{ width: 190 }}>{words.groups[group]}</h3>
      <SimpleGrid cols={{ base: 1, xs: 2, md: 3 }} flex="1 1 36rem" miw={0}>
        {GROUPS[group].filter((name) => isHidden[name] !== true).map(fieldOf)}
      </SimpleGrid>
      {group === "deal" && isForeign && <small>{words.converted}</small>}
    </Group>
  ));
}
