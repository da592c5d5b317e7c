import { Button, Group } from "@mantine/core";
import { proposeCallPrices } from "../../../server/model/call/callPrices.ts";
import { explainUselessTable, warnOfBlockedRefinancing } from "../../../server/model/call/dealTable.ts";
import type { Deal } from "../../../server/model/dealFile.ts";
import { Warning } from "../../components/Warning.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { useDealSentence } from "../../signs.tsx";
import { sponsorWords } from "./sponsorWords.ts";

interface Props {
  readonly deal: Deal;
  /** The deal is refused for a table that is missing or stale. */
  readonly isRefused: boolean;
  readonly onWrite: (table: number[]) => void;
}

/** What a deal's table of call prices rules out or lacks, with a button that writes the proposed one. */
export function CallPriceNotes({ deal, isRefused, onWrite }: Props) {
  const words = useWords(sponsorWords);
  const { language } = useLanguage();
  const sentence = useDealSentence();
  return (
    <>
      {warnOfBlockedRefinancing(deal).map((text) => (
        <Warning key={text.en}>{sentence(text[language])}</Warning>
      ))}
      {isRefused && deal.callPricesAgreed !== true && explainUselessTable(deal) === undefined && (
        <Group>
          <Button variant="default" onClick={() => onWrite(proposeCallPrices(deal))}>
            {words.writeCallPrices}
          </Button>
        </Group>
      )}
    </>
  );
}
