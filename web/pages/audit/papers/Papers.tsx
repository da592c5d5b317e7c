import { Button, Group, List, Select, SimpleGrid, Stack, Text, TextInput } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import type { Facility } from "../../../../server/schemas/api.ts";
import { MAX_SAMPLE_COUNT, SAMPLE_COUNT, SEED_PATTERN } from "../../../../server/schemas/papers.ts";
import { typedCount } from "../../../../server/wording/typedAmount.ts";
import { shownName } from "../../../../server/wording/givenNames.ts";
import { askFile, useApiQuery } from "../../../api/api.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { InEnglish } from "../../../components/InEnglish.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { shortHex, dateValue } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { saveFile } from "../../../save.ts";
import { Notice } from "../Notice.tsx";
import { papersWords } from "./papersWords.ts";
import { useErrorText } from "../../../components/useErrorText.ts";

type Form = "zip" | "pdf";

/** Saves the working papers of a facility and a period. */
export function Papers() {
  const words = useWords(papersWords);
  const facilities = useApiQuery("/v1/facilities", { query: { limit: 200 } });
  const summary = useApiQuery("/v1/summary");
  return (
    <Section title={words.title} lead={words.lead}>
      <Stack gap="sm">
        <Answered
          of={facilities}
          isEmpty={({ items }) => items.length === 0}
          empty={<Empty title={words.noFacility} />}
        >
          {({ items }) => (
            <Answered of={summary}>
              {({ chainTimeAt }) => <PapersForm facilities={items} today={dateValue(chainTimeAt)} />}
            </Answered>
          )}
        </Answered>
        <Fold title={words.contents} lead={words.contentsLead}>
          <List size="sm" spacing={4}>
            {Object.entries(words.parts).map(([part, text]) => (
              <List.Item key={part}>{text}</List.Item>
            ))}
          </List>
        </Fold>
      </Stack>
    </Section>
  );
}

function PapersForm({ facilities, today }: { facilities: readonly Facility[]; today: string }) {
  const errorText = useErrorText();
  const { language } = useLanguage();
  const words = useWords(papersWords);
  const [chosen, setChosen] = useState<string | null>(null);
  const [typedFrom, setFrom] = useState<string>();
  const [typedTo, setTo] = useState<string>();
  const [samples, setSamples] = useState(String(SAMPLE_COUNT));
  const [seed, setSeed] = useState("");
  const facility =
    facilities.find(({ address }) => address === chosen) ??
    facilities.find(({ paymentCount }) => paymentCount > 0) ??
    facilities[0]!;
  const firstDay = dateValue(facility.createdAt);
  const [from, to] = [typedFrom ?? firstDay, typedTo ?? today];
  const isPeriod = from !== "" && from <= to && to >= firstDay && from <= today;
  const sampleCount = typedCount(samples, 0, 999) ?? Infinity;
  const isSeed = seed === "" || new RegExp(SEED_PATTERN).test(seed);
  const saving = useMutation({
    networkMode: "always",
    async mutationFn(form: Form) {
      const query = new URLSearchParams({ from, to, samples: String(sampleCount), ...(seed !== "" && { seed }) });
      const file = await askFile(`/v1/facilities/${facility.address}/papers.${form}?${query.toString()}`);
      saveFile(file);
      return file.name;
    },
  });
  const busyForm = saving.isPending ? saving.variables : undefined;
  const buttonOf = (form: Form) => ({
    loading: busyForm === form,
    disabled: !isPeriod || sampleCount > MAX_SAMPLE_COUNT || !isSeed || (busyForm ?? form) !== form,
    onClick: () => saving.mutate(form),
  });
  const below = ["label", "input", "description", "error"] as const;

  return (
    <Stack gap="sm">
      <SimpleGrid cols={{ base: 1, sm: 3 }}>
        <Select
          label={words.facility}
          data={facilities.map(({ address, name }) => ({
            value: address,
            label: `${shownName(name, language)} · ${shortHex(address)}`,
          }))}
          value={facility.address}
          onChange={setChosen}
          allowDeselect={false}
        />
        <TextInput
          type="date"
          label={words.from}
          value={from}
          onChange={(event) => setFrom(event.currentTarget.value)}
          error={!isPeriod && words.periodBad(firstDay, today)}
        />
        <TextInput
          type="date"
          label={words.to}
          description={words.toHint}
          inputWrapperOrder={[...below]}
          value={to}
          onChange={(event) => setTo(event.currentTarget.value)}
        />
        <TextInput
          label={words.samples}
          inputMode="numeric"
          value={samples}
          onChange={(event) => setSamples(event.currentTarget.value)}
          error={sampleCount > MAX_SAMPLE_COUNT && words.samplesBad(String(MAX_SAMPLE_COUNT))}
        />
        <TextInput
          label={words.seed}
          description={words.seedHint}
          inputWrapperOrder={[...below]}
          value={seed}
          onChange={(event) => setSeed(event.currentTarget.value.trim())}
          error={!isSeed && words.seedBad}
        />
      </SimpleGrid>
      <Group>
        <Button {...buttonOf("zip")}>
          {words.save}
          <InEnglish />
        </Button>
        <Button {...buttonOf("pdf")} variant="default">
          {words.savePdf}
          <InEnglish />
        </Button>
      </Group>
      {saving.isSuccess && (
        <Text size="sm" role="status" style={{ overflowWrap: "anywhere" }}>
          {words.saved(saving.data)}
        </Text>
      )}
      {saving.isError && (
        <Notice tone="bad" title={words.failed}>
          {errorText(saving.error)}
        </Notice>
      )}
    </Stack>
  );
}
