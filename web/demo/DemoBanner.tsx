import { Badge, Group, Text } from "@mantine/core";
import { Link } from "wouter";
import type { Demo } from "../../server/schemas/demo.ts";
import { timeText } from "../format.ts";
import { useLanguage, useWords } from "../language.tsx";
import { useWallet } from "../wallet/wallet.tsx";
import { shellWords } from "../words/shell.ts";
import { demoWords } from "./demoWords.ts";

/** Says on every page that this is the demo, whose wallet is in use, and whether time runs fast. */
export function DemoBanner({ demo: { time }, isAtStart }: { demo: Demo; isAtStart: boolean }) {
  const words = useWords(demoWords);
  const shell = useWords(shellWords);
  const { language } = useLanguage();
  const { demoRole } = useWallet();
  const dateOf = (at: string) => timeText(at, language, true);
  return (
    <Group component="aside" aria-label={words.demo} gap="xs" mb="md" px="sm" py={6} className="surface no-print">
      <Badge variant="default" visibleFrom="xs">
        {words.demo}
      </Badge>
      <Text size="sm" style={{ flex: "1 1 11rem" }}>
        {demoRole === undefined ? words.simulated : words.inUse(shell[demoRole])}{" "}
        {time.pace === "Racing" && (
          <span className="warn">{words.racing(dateOf(time.nowAt), dateOf(time.untilAt))}</span>
        )}
      </Text>
      {!isAtStart && (
        <Text size="sm" fw={600}>
          <Link href="/start">{demoRole === undefined ? words.tryIt : words.toSteps}</Link>
        </Text>
      )}
    </Group>
  );
}
