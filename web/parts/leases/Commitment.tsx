import { Box } from "@mantine/core";
import type { commitmentSummary } from "../../../server/actions/lessee/commitment.ts";
import { Figure, Figures } from "../../components/Figure.tsx";
import { useLanguage } from "../../language.tsx";
import { useSentence } from "../../signs.tsx";

/** What a lease's terms amount to. Its operator and its lessee read the same lines. */
export function Commitment({ effects, mt }: Pick<ReturnType<typeof commitmentSummary>, "effects"> & { mt?: string }) {
  const { language } = useLanguage();
  const sentence = useSentence();
  return (
    <Box mt={mt}>
      <Figures perRow={4}>
        {effects.map(({ label, after }) => (
          <Figure key={label.en} label={label[language]} isText>
            {sentence(after[language])}
          </Figure>
        ))}
      </Figures>
    </Box>
  );
}
