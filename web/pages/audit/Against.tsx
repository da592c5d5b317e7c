import { Radio, SimpleGrid, Stack, Text, TextInput } from "@mantine/core";
import { Hint } from "../../components/Hint.tsx";
import { WalletFailure } from "../../components/WalletFailure.tsx";
import { Warning } from "../../components/Warning.tsx";
import { useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { proofWords } from "../../parts/fleet/auditProofWords.ts";
import type { AgainstWhat } from "./comparison.ts";
import type { TypedFacts } from "./evidence.ts";

interface AgainstProps {
  what: AgainstWhat;
  onWhat: (what: AgainstWhat) => void;
  facts: TypedFacts;
  onFacts: (facts: TypedFacts) => void;
  isServerKnown: boolean;
  failure: Error | null;
}

/** Lets the visitor choose what a proof is compared with. */
export function Against({ what, onWhat, facts, onFacts, isServerKnown, failure }: AgainstProps) {
  const words = useWords(proofWords);
  const { wallet } = useWallet();
  const fields: [keyof TypedFacts, string][] = [
    ["readingsRoot", words.factRoot],
    ["dataHash", words.factData],
    ["devicesReportingCount", words.factCount],
    ["publicX", words.factX],
    ["publicY", words.factY],
  ];
  return (
    <Stack gap="sm">
      <Radio.Group value={what} onChange={(value) => onWhat(value)} aria-label={words.against}>
        <Stack gap="xs">
          <Radio value="api" label={words.againstApi} description={words.againstApiHint} />
          <Radio value="wallet" label={words.againstWallet} description={words.againstWalletHint} />
          <Radio value="facts" label={words.againstFacts} description={words.againstFactsHint} />
        </Stack>
      </Radio.Group>
      {what === "wallet" && wallet === undefined && <Warning role="status">{words.noWallet}</Warning>}
      {what === "api" && !isServerKnown && <Warning role="status">{words.noServer}</Warning>}
      {what !== "facts" && failure !== null && (
        <div>
          <Text size="sm" className="bad">
            {words.factsFailed}:
          </Text>
          <WalletFailure error={failure} />
        </div>
      )}
      {what === "facts" && (
        <>
          <Hint>{words.factsHint}</Hint>
          <SimpleGrid cols={{ base: 1, xs: 2 }} spacing="xs">
            {fields.map(([name, label]) => (
              <TextInput
                key={name}
                label={label}
                value={facts[name]}
                classNames={{ input: "mono" }}
                onChange={(event) => onFacts({ ...facts, [name]: event.currentTarget.value.trim() })}
              />
            ))}
          </SimpleGrid>
        </>
      )}
    </Stack>
  );
}
