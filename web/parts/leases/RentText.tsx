import type { Lease } from "../../../server/schemas/leases.ts";
import { TERM_WORDS } from "../../../server/wording/termLines.ts";
import { Amount } from "../../components/Amount.tsx";
import { percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { leasesWords } from "./leasesWords.ts";
import type { Money } from "../fleet/money.ts";

type Priced = Pick<Lease, "pricing" | "baseRentAssets" | "rentSteps" | "gpuHourRateAssets"> & {
  index: Pick<Lease["index"], "participationBps">;
};

/** The price of a lease in one line. */
export function RentText({ terms, money }: { terms: Priced; money: Money }) {
  const words = useWords(leasesWords);
  const { language } = useLanguage();
  switch (terms.pricing) {
    case "TakeOrPay":
      return (
        <>
          <Amount assets={terms.baseRentAssets} {...money} /> <span className="unit">{words.aMonth}</span>
          {terms.rentSteps !== undefined && <span className="unit">{TERM_WORDS[language].inSteps}</span>}
        </>
      );
    case "Metered":
      return (
        <>
          <Amount assets={terms.gpuHourRateAssets} {...money} digitCount={4} />{" "}
          <span className="unit">{words.anHour}</span>
        </>
      );
    case "IndexLinked":
      return words.ofIndex(percentText(terms.index.participationBps, language, 0));
  }
}
