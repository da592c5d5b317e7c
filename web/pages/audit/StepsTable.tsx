import { Stack, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { formulaText } from "../../../server/model/formulas.ts";
import type { ComparedFigure, ReplayedDate, ReplayedStep } from "../../../server/model/replay.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import { exactDigitCount, exactText } from "../../../server/audit/exactAmounts.ts";
import { Amount } from "../../components/Amount.tsx";
import { DataTable } from "../../components/DataTable.tsx";
import { Hint } from "../../components/Hint.tsx";
import { shortHex } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { trancheName } from "../facility/offer/trancheTexts.ts";
import { booksWords } from "./auditBooksWords.ts";
import type { Replayed } from "./replayed.ts";

interface StepsTableProps {
  date: ReplayedDate;
  replayed: Replayed;
  facility: Facility;
}

/** A row: a step with its formula, or a sum, which has only a paid amount. */
interface Line {
  readonly name: ReactNode;
  readonly due?: ComparedFigure;
  readonly paid: ComparedFigure;
}

/** The steps of a payment date. No digit is cut off, so the paid amounts add up to the cash in the last row. */
export function StepsTable({ date: { steps, cashAssets }, replayed, facility }: StepsTableProps) {
  const words = useWords(booksWords);
  const { assetDecimalCount: decimalCount, assetSymbol: unit } = facility;
  const paidOf = (side: "modelled" | "onChain") => steps.reduce((sum, { paid }) => sum + paid[side], 0n);
  const keptAssets = cashAssets - paidOf("modelled");
  const sumOf = (name: ReactNode, modelled: bigint, onChain: bigint): Line => ({
    name,
    paid: { name: "paidAssets", modelled, onChain },
  });
  const lines: Line[] = [
    ...steps.map((step) => ({
      ...step,
      name: <StepName step={step} replayed={replayed} facility={facility} />,
    })),
    ...(keptAssets === 0n ? [] : [sumOf(words.kept, keptAssets, keptAssets)]),
    sumOf(<strong>{words.cash}</strong>, cashAssets, paidOf("onChain") + keptAssets),
  ];
  const amounts = lines.flatMap(({ paid, due = paid }) => [due.modelled, due.onChain, paid.modelled, paid.onChain]);
  const digitCount = exactDigitCount(amounts, decimalCount);
  const money = (beside: ComparedFigure | undefined, side: "modelled" | "onChain") =>
    beside !== undefined && (
      <span className={side === "onChain" ? toneOf(beside) : undefined}>
        <Amount assets={beside[side]} decimalCount={decimalCount} digitCount={digitCount} unit={unit} />
      </span>
    );
  return (
    <DataTable
      caption={words.steps}
      rows={lines.map((line, place) => ({ ...line, place }))}
      rowKey={({ place }) => String(place)}
      columns={[
        { title: words.line, wraps: true, cell: ({ name }) => name },
        { title: `${words.due} · ${words.computed}`, isFigure: true, cell: ({ due }) => money(due, "modelled") },
        { title: words.onChain, isFigure: true, cell: ({ due }) => money(due, "onChain") },
        { title: `${words.paid} · ${words.computed}`, isFigure: true, cell: ({ paid }) => money(paid, "modelled") },
        { title: words.onChain, isFigure: true, cell: ({ paid }) => money(paid, "onChain") },
        { title: words.check, cell: ({ paid, due = paid }) => <Mark beside={toneOf(due) === "bad" ? due : paid} /> },
      ]}
    />
  );
}

type NameProps = Omit<StepsTableProps, "date"> & { step: ReplayedStep };

function StepName({ step, replayed, facility }: NameProps) {
  const words = useWords(booksWords);
  const { formula } = step;
  return (
    <Stack gap={0} miw={240}>
      <LineName step={step} replayed={replayed} facility={facility} />
      <Hint isSmall>{words.formulas[formula.kind]}</Hint>
      {formula.kind !== "none" && (
        <Text size="xs">
          {formulaText(formula, (assets) => exactText(assets, facility.assetDecimalCount)).replaceAll(" %", "%")}
        </Text>
      )}
    </Stack>
  );
}

function LineName({ step: { step }, replayed, facility }: NameProps) {
  const { language } = useLanguage();
  const words = useWords(booksWords);
  const { kind, subjectIndex } = step;
  if (kind === "Reserve" || kind === "Trap") return words[kind];
  const { fees } = replayed.settings;
  if (kind === "Fee" || kind === "FeeExcess") return words[kind](shortHex(fees[subjectIndex]?.payee ?? ""));
  return words[kind](trancheName(facility, facility.classes[subjectIndex]!, language));
}

/** The tone of a figure that differs from the chain's. */
export function toneOf({ modelled, onChain }: ComparedFigure<bigint | string>): "bad" | undefined {
  return modelled === onChain ? undefined : "bad";
}

/** Says whether a figure equals the chain's. */
export function Mark({ beside }: { beside: ComparedFigure<bigint | string> }) {
  const words = useWords(booksWords);
  const isEqual = beside.modelled === beside.onChain;
  return <span className={isEqual ? "good" : "bad"}>{isEqual ? words.matchesMark : words.differsMark}</span>;
}
