import { SimpleGrid, TextInput } from "@mantine/core";
import { powerCentsIn } from "../../../../server/actions/compute/fields.ts";
import { textOfAmount } from "../../../amount.ts";
import { Fold } from "../../../components/Fold.tsx";
import { amountText } from "../../../format.ts";
import { useKept } from "../../../kept.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { sellingWords } from "./sellingWords.ts";

const CENT_DIGIT_COUNT = 2;
const MAX_CENTS = 0xffff_ffffn;

/** The 24 power prices of a floor. `centsPerMWh` is undefined while one of them cannot be read. */
export function usePowerPrices(first: readonly number[], keptAs: string) {
  const words = useWords(sellingWords);
  const { language } = useLanguage();
  const [texts, set] = useKept(
    keptAs,
    first.map((cents) => textOfAmount(BigInt(cents), CENT_DIGIT_COUNT)),
  );
  const read = texts.map(centsOf);
  const centsPerMWh = read.every((cents) => cents !== undefined) ? read : undefined;
  const dollars = (cents: number) => amountText(BigInt(cents), CENT_DIGIT_COUNT, language);
  const rangeText =
    centsPerMWh && words.powerRange(dollars(Math.min(...centsPerMWh)), dollars(Math.max(...centsPerMWh)));
  return { texts, set, centsPerMWh, rangeText };
}

type PowerInput = ReturnType<typeof usePowerPrices>;

function centsOf(text: string): number | undefined {
  const cents = powerCentsIn(text);
  return cents !== undefined && cents <= MAX_CENTS ? Number(cents) : undefined;
}

/** One price for all hours. It is empty while the hours differ. */
export function PowerPriceField({ input: { texts, set, centsPerMWh, rangeText } }: { input: PowerInput }) {
  const words = useWords(sellingWords);
  return (
    <TextInput
      label={`${words.powerPrice} (USD/MWh)`}
      inputMode="decimal"
      autoComplete="off"
      value={new Set(texts).size === 1 ? texts[0] : ""}
      placeholder={rangeText}
      onChange={({ currentTarget: { value } }) => set(texts.map(() => value))}
      error={centsPerMWh === undefined && words.badPower}
      description={words.powerHint}
      inputWrapperOrder={["label", "input", "error", "description"]}
    />
  );
}

export function HourlyPowerFields({ input: { texts, set } }: { input: PowerInput }) {
  const words = useWords(sellingWords);
  return (
    <Fold title={words.powerByHour}>
      <SimpleGrid cols={{ base: 3, sm: 6, md: 8 }} spacing="xs">
        {texts.map((text, hour) => (
          <TextInput
            key={hour}
            size="xs"
            label={`${String(hour).padStart(2, "0")}:00`}
            inputMode="decimal"
            value={text}
            onChange={(event) => set(texts.with(hour, event.currentTarget.value))}
            error={centsOf(text) === undefined}
          />
        ))}
      </SimpleGrid>
    </Fold>
  );
}
