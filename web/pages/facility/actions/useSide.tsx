import { SegmentedControl } from "@mantine/core";
import { useState } from "react";
import { useSearchParams } from "wouter";
import { useWords } from "../../../language.tsx";
import { buyWords } from "../../../parts/tranche/buyWords.ts";

/** The choice of Buy or Sell. The address keeps it, so that a seller who changes to another form is not made a buyer. */
export function useSide() {
  const words = useWords(buyWords);
  const [search, setSearch] = useSearchParams();
  const [chosen, setChosen] = useState<string>();
  const side = (search.get("side") ?? chosen) === "sell" ? "sell" : "buy";
  const choose = (value: string) => {
    setChosen(value);
    setSearch({ ...Object.fromEntries(search), side: value }, { replace: true });
  };
  const data = Object.entries(words.sides).map(([value, label]) => ({ value, label }));
  const control = <SegmentedControl flex="none" aria-label={words.side} value={side} onChange={choose} data={data} />;
  return { isBuying: side === "buy", isLinked: chosen === undefined && !search.has("form"), control };
}
