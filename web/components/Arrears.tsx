import { Alert, Text } from "@mantine/core";
import { roundedColumns, shownDigitCount } from "../../server/wording/shownAmounts.ts";
import type { Facility } from "../../server/schemas/api.ts";
import type { Arrears } from "../../server/schemas/facilities.ts";
import { timeText } from "../format.ts";
import { useLanguage, useWords } from "../language.tsx";
import { trancheName } from "../parts/tranche/trancheTexts.ts";
import { arrearsWords } from "../words/arrears.ts";
import { Money, useMoney } from "./Money.tsx";

/** An amount in arrears, and the payment date since which it is. */
export function ArrearsAmount({ assets, sinceAt }: { assets: string; sinceAt: string }) {
  const words = useWords(arrearsWords);
  const { language } = useLanguage();
  const digitCount = shownDigitCount(BigInt(assets), useMoney().decimalCount);
  return (
    <>
      <Money assets={assets} digitCount={digitCount} /> {words.since(timeText(sinceAt, language, true))}
    </>
  );
}

/** A facility's arrears in all, then each of them. */
export function ArrearsAlert({ arrears, classes }: { arrears: Arrears; classes: Facility["classes"] }) {
  const words = useWords(arrearsWords);
  const { language } = useLanguage();
  const { decimalCount } = useMoney();
  const nameOf = (index: number) => trancheName({ classes }, classes[index]!, language);
  const title = (
    <>
      {words.title}: <ArrearsAmount assets={arrears.totalAssets} sinceAt={arrears.sinceAt} />
    </>
  );
  return (
    <Alert color="red" mb="sm" title={title}>
      {roundedColumns(arrears.parts, ["assets"], decimalCount).map(({ kind, subjectIndex, assets, sinceAt }) => (
        <Text key={`${kind} ${subjectIndex}`} size="sm">
          {words[kind](kind === "Fee" ? String(subjectIndex + 1) : nameOf(subjectIndex))}:{" "}
          <ArrearsAmount assets={assets} sinceAt={sinceAt} />
        </Text>
      ))}
      <Text size="sm" mt={4}>
        {words.hint}
      </Text>
    </Alert>
  );
}
