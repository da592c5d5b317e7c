import { Button, Group } from "@mantine/core";
import { Section } from "../../../components/Section.tsx";
import { useWords } from "../../../language.tsx";
import { useOwn } from "../../../own.ts";
import { saveFile } from "../../../save.ts";
import { attestWords } from "./attestWords.ts";
import { listEvidence } from "./keptEvidence.ts";

/** Offers the evidence files of this browser whose hashes are on the chain. */
export function EvidenceFiles() {
  const words = useWords(attestWords);
  const attested = useOwn(["evidence files"], async ({ contracts: { registry } }) => {
    const kept = await listEvidence();
    const attestations = await Promise.all(kept.map(({ lotId }) => registry.attestations(lotId, 1)));
    return kept.filter(({ evidenceHash }, place) => attestations[place]!.evidenceHash === evidenceHash);
  });
  if (attested === undefined || attested.length === 0) return null;
  return (
    <Section title={words.keptTitle} lead={words.keptLead}>
      <Group gap="xs">
        {attested.map(({ lotId, file }) => (
          <Button key={lotId} variant="default" onClick={() => saveFile(file)}>
            {words.saveOf(lotId)}
          </Button>
        ))}
      </Group>
    </Section>
  );
}
