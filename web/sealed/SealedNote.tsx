import { Anchor, Group, Stack, Text } from "@mantine/core";
import { Link } from "wouter";
import type { LotDetail } from "../../server/schemas/api.ts";
import { LEAST_HIDING_HOSTS } from "../../server/protocol/sealed/keys.ts";
import { countText } from "../format.ts";
import { useLanguage, useWords } from "../language.tsx";
import { sealedWords } from "./sealedWords.ts";

type Lot = Pick<LotDetail, "lotId" | "sealedHostCount">;

export function isSealedLot({ sealedHostCount = 0 }: Lot): boolean {
  return sealedHostCount > 0;
}

/** Says in a few words that a lot is sealed, and what that means. */
export function SealedMark({ lot }: { lot: Lot }) {
  const words = useWords(sealedWords);
  return isSealedLot(lot) && <span style={{ display: "block" }}>{words.meaning}</span>;
}

/** Says who sees what of sealed hosts, and warns if they are too few to hide each other. */
export function WhoSees({ hostCount = Infinity }: { hostCount?: number }) {
  const words = useWords(sealedWords);
  return (
    <Text size="sm" maw={720}>
      {words.whoSees} {hostCount < LEAST_HIDING_HOSTS && <span className="warn">{words.few(LEAST_HIDING_HOSTS)}</span>}
    </Text>
  );
}

/** Names the sealed ones among lots, and says what that means. It shows nothing if all are open. */
export function SealedNote({ lots, mt }: { lots: readonly Lot[]; mt?: string }) {
  const words = useWords(sealedWords);
  const { language } = useLanguage();
  const sealed = lots.filter(isSealedLot);
  if (sealed.length === 0) return null;
  return (
    <Stack gap={2} role="note" mt={mt ?? 0}>
      {sealed.map(({ lotId, sealedHostCount = 0 }) => (
        <Group key={lotId} gap="0 12px">
          <Text size="sm" fw={600}>
            {words.title(lotId, countText(sealedHostCount, language))}
          </Text>
          <Anchor component={Link} href={`/audit/sealed?lot=${lotId}`} size="sm">
            {words.verify(lotId)}
          </Anchor>
        </Group>
      ))}
      <WhoSees hostCount={Math.min(...sealed.map(({ sealedHostCount = 0 }) => sealedHostCount))} />
    </Stack>
  );
}
