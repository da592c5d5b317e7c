import { useAnswer } from "../../api.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Answered } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { DemoPart } from "./DemoPart.tsx";
import { startWords } from "./startWords.ts";

/** Where a newcomer begins: the demo in the main job. */
export default function StartPage() {
  const words = useWords(startWords);
  const chain = useAnswer("/v1/chain");
  return (
    <>
      <PageHead title={words.title} lead={chain.data?.hasDemo === true ? words.demoLead : undefined} />
      <Answered of={chain}>{({ hasDemo }) => hasDemo === true && <DemoPart />}</Answered>
    </>
  );
}
