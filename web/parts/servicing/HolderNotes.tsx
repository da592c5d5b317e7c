import { Alert, Anchor, Stack, Text } from "@mantine/core";
import type { Facility } from "../../../server/schemas/api.ts";
import { HOLDER_WORDS, holderNotesOf, type HolderNote } from "../../../server/wording/holderNotes.ts";
import { useWholeList } from "../../api/api.tsx";
import { deadlineText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useAmountText } from "../../signs.tsx";
import { ActionLink } from "../../action/ActionLink.tsx";
import { tradeHref } from "../tranche/tradeHref.ts";
import { trancheName } from "../tranche/trancheTexts.ts";
import { workoutWords } from "./workoutWords.ts";

/** A facility's trouble, the sale of its lots and its early end, with one box for each subject. */
export function HolderNotes({ facility }: { facility: Facility }) {
  const { language } = useLanguage();
  const words = HOLDER_WORDS[language];
  const { others, orders } = useWords(workoutWords);
  const amount = useAmountText({ decimalCount: facility.assetDecimalCount, unit: facility.assetSymbol });
  const time = (at: string) => deadlineText(at, language);
  const asked = { params: { address: facility.address } };
  const auctions = useWholeList("/v1/facilities/:address/auctions", "after", asked).data ?? [];
  const lotValues =
    useWholeList("/v1/facilities/:address/lot-values", "after", facility.hasWorkout ? asked : null).data ?? [];
  const notes = holderNotesOf({ facility, auctions, lotValues }, { words, amount, time });
  return [...new Set(notes.map(({ subject }) => subject))].map((subject) => {
    const [first, ...rest] = notes.filter((note) => note.subject === subject) as [HolderNote, ...HolderNote[]];
    return (
      <Alert
        key={subject}
        color={subject === "Unwind" ? "red" : first.isPast ? "gray" : "yellow"}

        mb="sm"
        title={words.titles[subject]}
        role="note"
        styles={{ title: { color: "var(--mantine-color-text)" } }}
      >
        <Note note={first} />
        {subject === "Unwind" &&
          facility.classes.map((of) => (
            <Anchor key={of.token} href={tradeHref(facility.address, of.classIndex)} size="sm" mr="md">
              {orders(trancheName(facility, of, language))}
            </Anchor>
          ))}
        {rest.length > 0 && (
          <details>
            <summary>{others(rest.length)}</summary>
            {rest.map((note) => (
              <Note key={note.key} note={note} />
            ))}
          </details>
        )}
      </Alert>
    );
  });
}

function Note({ note: { subject, text, lotId } }: { note: HolderNote }) {
  const { buy } = useWords(workoutWords);
  return (
    <Stack gap={6} mb={4} align="flex-start">
      <Text size="sm">{text}</Text>
      {subject === "LotForSale" && (
        <ActionLink action="operator buy" fields={{ lot: lotId! }}>
          {buy(lotId!)}
        </ActionLink>
      )}
    </Stack>
  );
}
