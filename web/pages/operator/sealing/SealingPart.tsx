import { Button, SimpleGrid, Stack, Text } from "@mantine/core";
import { useState } from "react";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import { keyFileText } from "../../../../server/protocol/sealed/keyFile.ts";
import { newSecret, type ViewingKeys } from "../../../../server/protocol/sealed/keys.ts";
import { useApiQuery, useWholeList } from "../../../api/api.tsx";
import { Hint } from "../../../components/Hint.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered } from "../../../components/States.tsx";
import { useWords } from "../../../language.tsx";
import { saveFile } from "../../../save.ts";
import { KeysField } from "../../../sealed/KeysField.tsx";
import { isSealedLot, SealedNote, WhoSees } from "../../../sealed/SealedNote.tsx";
import { sealingWords } from "./sealingWords.ts";
import { ShareForm } from "./ShareForm.tsx";

/** Makes a lot's secret, and viewing keys from it. */
export function SealingPart({ lot }: { lot: LotDetail }) {
  const words = useWords(sealingWords);
  const { lotId } = lot;
  const [keys, setKeys] = useState<ViewingKeys>();
  const sealing = useApiQuery("/v1/sealing").data;
  const nodes = useWholeList("/v1/nodes", "after", { query: { lotId, limit: 200 } });
  const make = () => {
    const secret = newSecret(BigInt(lotId));
    saveFile(new File([keyFileText(secret)], `lot-${lotId}.secret`, { type: "application/octet-stream" }));
    setKeys(secret);
  };
  return (
    <Section title={words.title(lotId)} lead={words.lead}>
      <Answered of={{ ...nodes, data: nodes.hasMore ? undefined : nodes.data }}>
        {(list) => (
          <SimpleGrid cols={{ base: 1, md: 2 }} spacing="xl">
            <Stack gap="sm">
              {isSealedLot(lot) ? (
                <SealedNote lots={[lot]} />
              ) : (
                <WhoSees hostCount={list.filter(({ isRevoked }) => !isRevoked).length} />
              )}
              {sealing?.hasOracle === false && <Hint>{words.unknown}</Hint>}
              {sealing?.isAccepted === false && sealing.hasOracle !== false && (
                <Text size="sm" className="bad" style={{ overflowWrap: "anywhere" }}>
                  {words.refused} {sealing.reason}
                </Text>
              )}
              <KeysField label={words.secret} keys={keys} onKeys={setKeys} />
              <Hint>
                {words.makeHint} {isSealedLot(lot) && <span className="warn">{words.hasSecret}</span>}
              </Hint>
              <div>
                <Button variant="default" size="xs" disabled={keys !== undefined} onClick={make}>
                  {words.make}
                </Button>
              </div>
            </Stack>
            <ShareForm lotId={lotId} nodes={list} keys={keys} />
          </SimpleGrid>
        )}
      </Answered>
    </Section>
  );
}
