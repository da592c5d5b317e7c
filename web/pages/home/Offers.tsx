import { Button } from "@mantine/core";
import { Fragment, useState } from "react";
import { Link } from "wouter";
import type { Facility } from "../../../server/schemas/api.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { LOSS_WORDS } from "../../../server/wording/lossWords.ts";
import { Fold } from "../../components/Fold.tsx";
import { Caution } from "../../components/Hint.tsx";
import { bracketed } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { homeWords } from "../../words/home.ts";
import { partsWords } from "../../words/parts.ts";
import { trancheName } from "../../parts/tranche/trancheTexts.ts";
import { trancheWords } from "../../parts/tranche/trancheWords.ts";
import { FacilityTable } from "./FacilityTable.tsx";
import { ROW_COUNT, shownRowsOf, trancheHref, type Tranche } from "../../parts/tranche/offerList.ts";
import { OfferRow } from "./OfferRow.tsx";

const MOST_NAMED = 3;

interface OffersProps {
  facilities: Facility[];
  rows: Tranche[];
  full: Tranche[];
  /** All sell orders were read, so a tranche without one is known not to be offered. */
  isWhole: boolean;
}

/** The tranches that can be bought, and below them the list of all facilities. */
export function Offers({ facilities, rows: all, full, isWhole }: OffersProps) {
  const words = useWords(homeWords);
  const labels = useWords(trancheWords);
  const { more } = useWords(partsWords);
  const { language } = useLanguage();
  const [count, setCount] = useState(ROW_COUNT);
  const rows = isWhole ? shownRowsOf(all) : all;
  const nameOf = ({ facility, of }: Tranche) =>
    shownName(facility.name, language) +
    (rows.some((row) => row.facility === facility) ? ` · ${trancheName(facility, of, language)}` : "");
  const named = [...new Map(full.toReversed().map((one) => [nameOf(one), trancheHref(one)]))].slice(-MOST_NAMED);
  return (
    <>
      <div className="offer-row">
        <h2>{rows[0]?.isOffered === true ? words.onOffer : isWhole ? words.noOffer : words.facilities}</h2>
        {rows.length > 0 &&
          [labels.yield, LOSS_WORDS.Default[language], words.available].map((label) => (
            <b key={label} aria-hidden="true">
              {label}
            </b>
          ))}
      </div>
      <ul>
        {rows.slice(0, count).map((row) => (
          <OfferRow key={row.of.token} row={row} />
        ))}
      </ul>
      {rows.length > count && (
        <Button variant="default" mb="md" onClick={() => setCount(count + ROW_COUNT)}>
          {more}
        </Button>
      )}
      <footer>
        {rows.length > 0 && <Caution lead={words.loseAll}>{words.assumes}</Caution>}
        {named.length > 0 && (
          <small>
            {words.full}
            {named.map(([name, href], place) => (
              <Fragment key={href}>
                {place > 0 && " / "}
                <Link href={href}>{name}</Link>
              </Fragment>
            ))}
          </small>
        )}
        <small style={{ width: "100%" }}>{words.terms}</small>
        <Fold title={words.all + bracketed(String(facilities.length), language)} isOpen={rows.length === 0}>
          <FacilityTable caption={words.all} facilities={facilities} />
        </Fold>
      </footer>
    </>
  );
}
