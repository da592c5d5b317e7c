import { useApiQuery } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Answered, Loading } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { facilityWords } from "../../parts/servicing/facilityWords.ts";

/** The contracts whose code a facility and its tokens run. A block explorer may show no source for a clone itself. */
export function CodeFigures({ address }: { address: string }) {
  const words = useWords(facilityWords).code;
  const answer = useApiQuery("/v1/facilities/:address/implementations", { params: { address } });
  return (
    <Answered of={answer} loading={<Loading lineCount={2} />}>
      {({ facilityImplementation, classTokenImplementation }) => (
        <Figures perRow={2}>
          <Figure label={words.facility} isText>
            <AddressText value={facilityImplementation} />
          </Figure>
          <Figure label={words.tokens} note={words.tokensHint} isText>
            <AddressText value={classTokenImplementation} />
          </Figure>
        </Figures>
      )}
    </Answered>
  );
}
