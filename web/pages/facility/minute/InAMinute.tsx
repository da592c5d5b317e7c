import { List, Stack } from "@mantine/core";
import { useApiQuery } from "../../../api/api.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { useEarlyExit } from "../../../components/LeaseTerm.tsx";
import { useDemo } from "../../../demo/useDemo.ts";
import { useWords } from "../../../language.tsx";
import { explainedOf, risksOf, type Facts } from "../../../parts/tranche/explained.ts";
import { minuteWords } from "../../../parts/tranche/minuteWords.ts";

/** A facility for a newcomer: how it works, its main figures, what can go wrong, and what is simulated. */
export function InAMinute({ facts }: { facts: Facts }) {
  const words = useWords(minuteWords);
  const isLocal = useDemo() !== undefined;
  const pool = useApiQuery("/v1/facilities/:address/pool", { params: { address: facts.facility.address } }).data;
  const exit = useEarlyExit(facts.facility);
  return (
    <Stack gap="md">
      <h3>{words.works}</h3>
      <p>
        {words.kind[facts.facility.ownership ?? "undeclared"]} {words.how}
      </p>
      <Figures perRow={3}>
        {explainedOf(facts).map(({ label, figure, sentence, tone }) => (
          <Figure key={label} label={label} note={sentence} tone={tone}>
            {figure}
          </Figure>
        ))}
      </Figures>
      <h3>{words.risks}</h3>
      <List size="sm" spacing={4}>
        {exit && <List.Item>{exit}</List.Item>}
        {risksOf(facts, pool?.usageLeaseCount).map((risk) => (
          <List.Item key={risk}>{risk}</List.Item>
        ))}
      </List>
      <h3>{words.simulated}</h3>
      {isLocal && <p>{words.onLocalChain}</p>}
      <p>{words.projected}</p>
    </Stack>
  );
}
