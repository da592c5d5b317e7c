import { useParams } from "wouter";
import { useApiQuery } from "../../api/api.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Answered, Loading } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { marketsWords } from "./marketsWords.ts";
import { MarketView } from "./MarketView.tsx";

/** One lending market, by its id. */
export default function MarketPage() {
  const { id } = useParams<{ id: string }>();
  const words = useWords(marketsWords);
  const answer = useApiQuery("/v1/markets/:id", { params: { id } });
  return (
    <>
      {answer.data === undefined && <PageHead title={words.title} />}
      <Answered of={answer} loading={<Loading lineCount={6} />}>
        {(market) => <MarketView key={id} market={market} />}
      </Answered>
    </>
  );
}
